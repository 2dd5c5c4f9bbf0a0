-- Report cases. All reports of one thing form one case, which moderators claim and resolve
-- together.

CREATE OR REPLACE VIEW report_cases WITH (security_invoker = true) AS
SELECT r.target_type, r.target_id, r.space_id, r.reported_id, count(*) AS reports,
       min(r.created_at) AS first_reported_at,
       array_agg(DISTINCT r.reason) AS reasons, max(r.handled_by::text)::uuid AS claimed_by,
       (array_agg(r.id ORDER BY r.id))[1] AS report_id
FROM reports r
WHERE r.status IN ('open', 'claimed')
GROUP BY r.target_type, r.target_id, r.space_id, r.reported_id;
COMMENT ON VIEW report_cases IS
    'One row for each reported item with unresolved reports, which summarizes those that the caller may read. Pass its report_id to claim_report or resolve_report.';
GRANT SELECT ON report_cases TO authenticated, service_role;

CREATE OR REPLACE FUNCTION lock_case(report_id uuid) RETURNS reports
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    found_one @schema@.reports;
BEGIN
    SELECT r.* INTO found_one FROM @schema@.reports r WHERE r.id = lock_case.report_id;
    PERFORM FROM @schema@.reports r
    WHERE r.target_id = found_one.target_id AND r.target_type = found_one.target_type
    ORDER BY r.id FOR NO KEY UPDATE;
    SELECT r.* INTO found_one FROM @schema@.reports r WHERE r.id = lock_case.report_id;
    IF NOT FOUND OR found_one.reported_id = auth.uid()
       OR NOT (@schema@.is_staff()
               OR coalesce(@schema@.may_moderate(found_one.space_id), false)) THEN
        RAISE EXCEPTION 'there is no report % for you to handle', lock_case.report_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Moderators of the space handle reports, except those about themselves.';
    END IF;
    IF found_one.status IN ('upheld', 'dismissed') THEN
        RAISE EXCEPTION 'report % is % already', lock_case.report_id, found_one.status
            USING ERRCODE = 'check_violation', HINT = 'A case is resolved once. Look for open ones in report_cases.';
    END IF;
    RETURN found_one;
END;
$$;
COMMENT ON FUNCTION lock_case(uuid) IS
    'A report, locked with all others of the same thing until the end of the transaction. Volatile. Errors: 23514 it is resolved, 42501 the caller does not moderate there or is whom it is about. For claim_report and resolve_report.';

CREATE OR REPLACE FUNCTION claim_report(report_id uuid) RETURNS reports
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    claimed @schema@.reports := @schema@.lock_case(claim_report.report_id);
BEGIN
    IF claimed.status = 'claimed' AND claimed.handled_by IS DISTINCT FROM auth.uid() THEN
        RAISE EXCEPTION 'report % is claimed by %', claim_report.report_id, claimed.handled_by
            USING ERRCODE = 'check_violation', HINT = 'Claim another report; any moderator can resolve this one.';
    END IF;
    UPDATE @schema@.reports r SET status = 'claimed', handled_by = auth.uid(), handled_at = now()
    WHERE r.target_id = claimed.target_id AND r.target_type = claimed.target_type
      AND r.space_id IS NOT DISTINCT FROM claimed.space_id AND r.status IN ('open', 'claimed');
    SELECT r.* INTO claimed FROM @schema@.reports r WHERE r.id = claim_report.report_id;
    RETURN claimed;
END;
$$;
COMMENT ON FUNCTION claim_report(uuid) IS
$$Claims a case for the caller, so that other moderators see who handles it, and returns the report.
Arguments:
- report_id: Any report of the case.
Errors:
- 23514: The case is resolved, or another person has claimed it.
- 42501: The report does not exist, the caller does not moderate its space, or the case is about the caller.
Example:
-- As Ada:
SELECT status FROM claim_report(:'report');$$;
GRANT EXECUTE ON FUNCTION claim_report(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION resolve_report(report_id uuid, resolution text, notes text DEFAULT NULL)
RETURNS reports
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    resolved  @schema@.reports := @schema@.lock_case(resolve_report.report_id);
    automatic text;
    state     text;
BEGIN
    IF resolution NOT IN ('upheld', 'dismissed') OR resolution IS NULL THEN
        RAISE EXCEPTION 'a report cannot be resolved as "%"', resolution
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Resolve it as upheld or dismissed.';
    END IF;
    WITH closed AS (
        UPDATE @schema@.reports r
        SET status = resolution, handled_by = auth.uid(), handled_at = now(), resolution_notes = notes
        WHERE r.target_id = resolved.target_id AND r.target_type = resolved.target_type
          AND r.space_id IS NOT DISTINCT FROM resolved.space_id AND r.status IN ('open', 'claimed')
        RETURNING r.reason, r.automatic)
    SELECT max(c.reason) FILTER (WHERE c.automatic) INTO automatic FROM closed c;
    SELECT r.* INTO resolved FROM @schema@.reports r WHERE r.id = resolve_report.report_id;
    -- Content that automod held for review is decided with the case.
    IF automatic IS NOT NULL AND EXISTS (SELECT FROM @schema@.content_of(resolved.target_type, resolved.target_id) c
                                         WHERE c.space_id = resolved.space_id) THEN
        SELECT c.state INTO state FROM @schema@.lock_content(resolved.target_type, resolved.target_id) c;
        IF resolution = 'dismissed' AND state = 'held' THEN
            PERFORM @schema@.set_content_state(resolved.target_type, resolved.target_id, 'published');
        ELSIF resolution = 'dismissed' THEN
            PERFORM @private@.apply_sanctions(resolved.target_type, resolved.target_id);
        -- The author can restore deleted content, and other sanctions end, so both need the removal too.
        ELSIF state <> 'published' AND NOT EXISTS (
                  SELECT FROM @schema@.active_sanctions s
                  WHERE s.target_id = resolved.target_id AND s.target_type = resolved.target_type AND s.type = 'removal' AND s.expires_at IS NULL) THEN
            PERFORM @schema@.sanction_content(resolved.target_type, resolved.target_id, 'removal',
                                              coalesce(nullif(btrim(notes), ''), automatic));
        END IF;
    END IF;
    RETURN resolved;
END;
$$;
COMMENT ON FUNCTION resolve_report(uuid, text, text) IS
$$Ends a case with all its reports, and returns the report.

If an automatic rule held the content for review, `dismissed` publishes it and `upheld` removes it. For any other action, call
`sanction_content` or `sanction`.
Arguments:
- report_id: Any report of the case.
- resolution: `upheld` or `dismissed`.
- notes: The explanation, which the reporters read.
Errors:
- 22023: `resolution` has another value.
- 23514: The case is already resolved.
- 42501: The report does not exist, the caller does not moderate its space, or the case is about the caller.
Example:
-- As Ada:
SELECT status, resolution_notes FROM resolve_report(:'report', 'upheld', 'No advertisements');$$;
GRANT EXECUTE ON FUNCTION resolve_report(uuid, text, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION tell_moderators() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- One notification for a case.
    IF NOT EXISTS (SELECT FROM @schema@.reports r
                   WHERE r.target_id = NEW.target_id AND r.target_type = NEW.target_type AND r.id <> NEW.id
                     AND r.space_id = NEW.space_id AND r.status IN ('open', 'claimed')) THEN
        PERFORM @schema@.notify_people(array_agg(m.profile_id), 'report.created',
            jsonb_build_object('report_id', NEW.id, 'target_type', NEW.target_type, 'target_id', NEW.target_id), NEW.space_id)
        FROM @schema@.space_members m
        WHERE m.space_id = NEW.space_id AND m.role IN ('owner', 'moderator')
          AND m.profile_id IS DISTINCT FROM NEW.reported_id AND m.profile_id IS DISTINCT FROM NEW.reporter_id;
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION tell_moderators() IS
    'Trigger: notifies the moderators of the space of a new case (report.created), except one whom it is about.';
CREATE OR REPLACE TRIGGER reports_tell_moderators
    AFTER INSERT ON reports FOR EACH ROW EXECUTE FUNCTION tell_moderators();
