-- Cuts audit logs. It is a procedure, because only a procedure can commit between batches.

CREATE PROCEDURE cut_audit_log(log regclass, before timestamptz DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    is_unfinished boolean;
BEGIN
    LOOP
        SELECT b.has_more INTO is_unfinished FROM community_core.cut_audit_batch(log, before) AS b;
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('cut_audit_log');
        END IF;
        COMMIT;
        EXIT WHEN NOT is_unfinished;
    END LOOP;
END;
$$;

COMMENT ON PROCEDURE cut_audit_log(regclass, timestamptz) IS
$$Prunes (cuts) the entries of an audit log that are older than its retention period, the option `keep`.

Each transaction verifies up to 10,000 entries, deletes them, and records the deletion. In each hash chain, pruning stops
at the first entry that is too recent. The hashes are retained, so older checkpoints still match. `maintain` prunes every
log that has `keep` automatically.

Arguments:
- log: A log owned by the caller.
- before: Delete the entries of transactions that began before this time. NULL means the time that `maintain` would choose.

Errors:
- 22004: `log` is NULL.
- 22023: `before` is more recent than `keep` allows.
- 25000: The isolation level is not READ COMMITTED.
- 2D000: The call is inside a transaction block.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, has no `keep`, is on `hold`, or the entries to delete fail verification.

Example:
SELECT community_core.set_option('staff_actions', 'keep', '7 years');
CALL community_core.cut_audit_log('staff_actions', now() - interval '8 years');
SELECT count(*) AS younger_entries FROM staff_actions;
$$;

COMMENT ON FUNCTION cut_audit_batch(regclass, timestamptz) IS
'Internal. Does one batch of cut_audit_log in the caller''s transaction. Returns the number of deleted entries, and whether to commit and call again.';
COMMENT ON FUNCTION audit_logs_to_cut() IS
'Internal. Lists the audit logs of the caller that have the option keep and no hold. For maintain().';
