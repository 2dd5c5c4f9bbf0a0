-- Erases the values in the audit log of an organization that was deleted. The entries stay, so that
-- the log still verifies.
--
-- The trigger on organizations fires before the cascade has logged the deleted customers, sales and
-- activities. So it only records the organization, and a job of maintain() lists the entries.

CREATE TABLE @private@.closed_organizations (
    organization_id uuid    NOT NULL,
    is_pending      boolean NOT NULL DEFAULT true,
    CONSTRAINT closed_organizations_pkey PRIMARY KEY (organization_id)
);
COMMENT ON TABLE @private@.closed_organizations IS
    'The deleted organizations. maintain() erases the logged values of the pending ones, and status() reports those that are missing here.';
CREATE INDEX closed_organizations_pending_idx ON @private@.closed_organizations (organization_id)
    WHERE is_pending;

CREATE OR REPLACE FUNCTION @private@.record_closed_organization() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @private@.closed_organizations (organization_id) VALUES (OLD.id)
    ON CONFLICT (organization_id) DO UPDATE SET is_pending = true;
    RETURN NULL;
END
$$;
COMMENT ON FUNCTION @private@.record_closed_organization() IS
    'Internal. Trigger: adds a deleted organization to closed_organizations.';
CREATE OR REPLACE TRIGGER organizations_record_closing
    AFTER DELETE ON organizations
    FOR EACH ROW EXECUTE FUNCTION @private@.record_closed_organization();

-- erase_audit_record would also erase the history of a customer whom the server has copied to another
-- organization under the same id. The queue postponed_erasure names single entries, and waits for the
-- end of a legal hold.
CREATE OR REPLACE FUNCTION erase_closed_organizations() RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    audit_log CONSTANT regclass := $name$@schema@.audit_logs$name$;
    closed_id uuid;
    queued    bigint;
BEGIN
    UPDATE @private@.closed_organizations c SET is_pending = false
    WHERE c.organization_id = (SELECT p.organization_id FROM @private@.closed_organizations p
                               WHERE p.is_pending LIMIT 1 FOR UPDATE SKIP LOCKED)
    RETURNING c.organization_id INTO closed_id;
    IF FOUND THEN
        -- An organization that has been inserted again keeps its log.
        INSERT INTO community_state.postponed_erasure AS p (log, subject, entries)
        SELECT audit_log, 'record:' || l.record_id, array_agg(l.id::text) FROM @schema@.audit_logs l
        WHERE l.organization_id = closed_id AND l.record_id IS NOT NULL
          AND NOT EXISTS (SELECT FROM @schema@.organizations o WHERE o.id = closed_id)
        GROUP BY l.record_id
        ON CONFLICT (log, subject) DO UPDATE SET entries = p.entries || excluded.entries;
        RETURN true;
    END IF;

    -- maintain() has listed its tasks before these erasures were queued, so run their next batch here.
    SELECT count(*) INTO queued FROM community_state.postponed_erasure p WHERE p.log = audit_log AND p.entries IS NOT NULL;
    IF queued = 0 OR NOT community_core.has_due_erasures() THEN
        RETURN false;
    END IF;
    PERFORM community_core.repeat_erasures();
    RETURN (SELECT count(*) BETWEEN 1 AND queued - 1 FROM community_state.postponed_erasure p
            WHERE p.log = audit_log AND p.entries IS NOT NULL);
END
$$;
COMMENT ON FUNCTION erase_closed_organizations() IS
    'Internal. Does one batch of erasing the logged values of deleted organizations, and returns whether there is more to do. Volatile. For community_core.maintain().';

-- The recursive query reads one index entry for each organization, instead of the whole log.
CREATE OR REPLACE FUNCTION check_closed_organizations()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH RECURSIVE logged (id) AS (
        (SELECT l.organization_id FROM @schema@.audit_logs l ORDER BY 1 LIMIT 1)
        UNION ALL
        SELECT (SELECT l.organization_id FROM @schema@.audit_logs l WHERE l.organization_id > logged.id ORDER BY 1 LIMIT 1)
        FROM logged WHERE logged.id IS NOT NULL
    ), gone AS MATERIALIZED (
        SELECT g.id FROM logged g
        WHERE NOT EXISTS (SELECT FROM @schema@.organizations o WHERE o.id = g.id)
          AND NOT EXISTS (SELECT FROM @private@.closed_organizations c WHERE c.organization_id = g.id)
    ), reported AS (
        SELECT g.id FROM gone g
        WHERE (SELECT true FROM @schema@.audit_logs l
               WHERE l.organization_id = g.id AND (l.old_data IS NOT NULL OR l.new_data IS NOT NULL) LIMIT 1)
        ORDER BY g.id LIMIT 1000
    )
    SELECT $name$@schema@.audit_logs$name$, 'warn', count(*)::numeric, 'rows',
           'the log still has the customers, sales and activities of these deleted organizations',
           format('SELECT organization_id, count(*) AS entries FROM %s.audit_logs WHERE organization_id = ANY (%L) GROUP BY 1',
                  $name$@schema@$name$, array_agg(r.id))
               || @private@.sql_comment(format(
                      'to let maintain() erase their values, which cannot be undone: INSERT INTO %s.closed_organizations SELECT unnest(%L::uuid[]), true;',
                      $name$@private@$name$, array_agg(r.id)))
               || @private@.sql_comment(format(
                      'to keep their values: INSERT INTO %s.closed_organizations SELECT unnest(%L::uuid[]), false;',
                      $name$@private@$name$, array_agg(r.id)))
    FROM reported r HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_closed_organizations() IS
    'Internal. Reports up to 1,000 organizations that were deleted without the trigger that erases their logged values. Stable. For community_core.status().';
