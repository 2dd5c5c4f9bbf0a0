-- The comments of the functions that work from a checkpoint on, and of the note that explains a failing one.

COMMENT ON FUNCTION verify_audit_since(text) IS
$$Verifies what was sealed after a checkpoint, and that the chains continue it.

The time depends on the number of new entries, and not on the size of the logs. It does not read older entries, and does
not look for entries without a seal.

Arguments:
- checkpoint: A text that `audit_checkpoint` returned earlier. The caller must own or audit the logs that it names.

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
$$Exports what was sealed after a checkpoint, in the format of `export_audit`.

Each chain and lane begins behind its line of the checkpoint, or at its start if it has none.

Arguments:
- log: A log that the caller owns or audits.
- checkpoint: A text that `audit_checkpoint` returned earlier.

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
$$Seals a note in your own words into an audit log, such as the reason why commits were lost.

A checkpoint that the log does not continue still fails, and both verifiers quote the latest note since its date. The call
also moves the sequence of the log's key behind its entries, as a logical copy needs. A note cannot be erased.

Arguments:
- log: A log of the caller.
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
