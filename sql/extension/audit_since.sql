-- The comments of the functions that verify or export a log from a checkpoint onwards, and of
-- seal_audit_note.

COMMENT ON FUNCTION verify_audit_since(text) IS
$$Verifies the entries added since a checkpoint (an externally stored digest), and that the hash chains extend it.

Its running time depends on the number of new entries, not on the size of the logs. It does not read older entries, and
does not search for entries that are missing from the hash chains.

Arguments:
- checkpoint: A string that `audit_checkpoint` returned earlier. The caller must own or audit the logs in it.

Returns: One row for each fault, as `verify_audit` does.

Errors:
- 22004: `checkpoint` is NULL.
- 22023: The checkpoint is invalid or empty.

Example:
SELECT community_core.audit_checkpoint('staff_actions') AS checkpoint \gset
INSERT INTO staff_actions VALUES (3, NULL, 'refund');
SELECT count(*) AS faults FROM community_core.verify_audit_since(:'checkpoint');
$$;

COMMENT ON FUNCTION export_audit_since(regclass, text) IS
$$Exports the entries added since a checkpoint, in the format of `export_audit`.

Each chain and lane is exported from its position in the checkpoint, or from its start if the checkpoint does not list it.
The function does not read older entries, and does not search for entries that are missing from the hash chains.

Arguments:
- log: A log that the caller owns or audits.
- checkpoint: A string that `audit_checkpoint` returned earlier.

Errors:
- 22004: A required argument is NULL.
- 22023: The checkpoint is invalid, or has no line about the log.
- 42501: The caller neither owns nor audits the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_checkpoint('staff_actions') AS checkpoint \gset
SELECT count(*) AS lines FROM community_core.export_audit_since('staff_actions', :'checkpoint');
$$;

COMMENT ON FUNCTION seal_audit_note(regclass, text) IS
$$Adds your own note to an audit log's hash chain, for example to explain commits that were lost in a failover.

A checkpoint that does not match the log still fails, but both verifiers quote the latest note written since that
checkpoint. The call also advances the log's id sequence past the existing entries, which is necessary after logical
replication. A note cannot be erased.

Arguments:
- log: A log owned by the caller.
- note: The text, of at most 10,000 bytes.

Errors:
- 22004: A required argument is NULL.
- 22023: The note is empty or too long.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, or is still subscribed to another one.

Example:
SELECT community_core.seal_audit_note('staff_actions', 'The standby was promoted, and lacked the last 3 seconds.');
SELECT erasure ->> 'text' AS note FROM staff_actions_seal WHERE chain = '~notes';
$$;
