-- Adds the column of docs/details/audit-recording.md for the details of a request to a log of costs.sql.
ALTER TABLE ours_narrow_audit.audit_log ADD details text;
SELECT community_core.create_audit_log('ours_narrow_audit.audit_log', erasable => '{actor_id,context,old_data,new_data,details}');
ALTER TABLE ours_narrow_audit.audit_log ALTER details SET DEFAULT CASE
    WHEN current_setting('request.jwt.claims', true) ~ '"sub"\s*:\s*("[^"]|\d)'
    THEN left(nullif(current_setting('request.audit_details', true), ''), 2000)
END;
