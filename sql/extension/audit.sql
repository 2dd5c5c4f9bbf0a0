-- The comments of the functions that create, verify, export and erase audit logs.

COMMENT ON FUNCTION create_audit_log(regclass, text[], text[]) IS
$$Turns a table into an append-only audit log. Each entry is sealed (linked into a hash chain) before its transaction
commits.

Existing rows are sealed in their physical order. Calling it again repairs the log, without sealing any entries.
After `drop_audit_log`, it continues the existing chains. Deleting a person's row in `auth.users` erases the person from the log.

Your own row triggers, defaults and constraints on the log's `_seal` and `_head` tables run at commit, after deferred triggers.
A trigger that a transaction creates after its last entry may not fire until the next transaction.

Arguments:
- log: An ordinary table owned by the caller, with a primary key of one uuid, integer or text column. A `timestamptz`
  column that defaults to `now()` must keep microseconds.
- chain_by: Columns of type uuid, integer or text. Each combination of their values gets its own hash chain. NULL keeps the
  current setting, which is a single chain for a new log.
- erasable: Nullable columns that `erase_audit_subject` may clear. A uuid column in this list identifies a person, and the
  columns listed after it belong to that person. A text or integer column identifies a person only if it comes first.
  `column.key` refers to the ids under a key of a JSON column. NULL keeps the current list. No such column may be generated,
  or feed a generated column.

Errors:
- 22004: `log` is NULL.
- 22023: The table is audited.
- 42501: The caller does not own the table, or may not create the trigger on `auth.users` that a new log with `erasable` needs.
- 42703: A column does not exist.
- 42804: A `chain_by` column has an unsupported type.
- 42P16: The table or an erasable column does not meet the requirements above.
- 55000: The log has another `chain_by`, or more erasable columns.

Example:
CREATE TABLE logins (id bigint PRIMARY KEY, user_id uuid, address inet);
SELECT community_core.create_audit_log('logins', erasable => '{user_id,address}');
-- This fails:
DELETE FROM logins WHERE id = 1;
$$;

COMMENT ON FUNCTION verify_audit(regclass, text, text) IS
$$Checks a log for tampering. Returns one row for each verification failure (fault), or no rows if the log is intact.

It needs no transaction id, so it can run on a standby.

Arguments:
- log: A log that the caller owns or audits. NULL means every log, with the fault `unreadable` for each other one.
- chain: The name of one chain, including its parallel lanes. NULL means every chain.
- checkpoint: A string that `audit_checkpoint` returned earlier. A chain that does not extend it is reported.

Returns: The log, the chain, the entry's number in it (from 1) and its primary key, the kind of fault, and a
description.

Errors:
- 22023: The checkpoint is invalid or empty.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT log, sequence, entry, fault FROM community_core.verify_audit('imported_actions');
$$;

COMMENT ON FUNCTION audit_checkpoint(regclass) IS
$$Returns a checkpoint: a digest of each hash chain, which you can later pass to `verify_audit` to detect a rewritten log.

Store it where the database's administrators cannot change it.

Arguments:
- log: A log that the caller owns or audits. NULL means every log of the database.

Returns: One line of JSON for each chain and lane, with log, chain, size, hash and date, and the options `keep` and
`hold` if they are set.

Errors:
- 42501: The caller neither owns nor audits one of the logs.
- 55000: The table is not an audit log, or a log is damaged.

Example:
SELECT community_core.audit_checkpoint('staff_actions') AS checkpoint \gset
SELECT count(*) AS faults FROM community_core.verify_audit('staff_actions', checkpoint => :'checkpoint');
$$;

COMMENT ON FUNCTION erase_audit_subject(uuid) IS
$$Erases a person's id, and the log columns that belong to it, from every audit log that the caller owns.

It does not erase the logged values of the rows that the person changed; use `erase_audit_record` for those. Other
people's data is retained too. The erasure is recorded in the hash chain, so the log still passes
verification. A log that cannot be written to, or that belongs to another role, is skipped. If the call
can therefore erase nothing, it fails, except in a trigger. It also covers the later entries of its transaction.

Arguments:
- person: The person's id. NULL erases nothing.

Returns: Each log that had entries about the person, and their number. Each skipped log is listed with NULL.

Errors:
- 42501: Logs with erasable columns exist, and the caller owns none of them.
- 55000: A legal hold defers a log's erasures, or a log failed and nothing was erased.

Example:
SELECT * FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111');
$$;

COMMENT ON FUNCTION seal_audit(regclass) IS
$$Appends the entries that `verify_audit` reports as unsealed to their hash chains.

Review the entries first, because they will pass verification afterwards. The log records who sealed them, and how many.

Arguments:
- log: A log owned by the caller.

Returns: The number of entries that were sealed.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.seal_audit('imported_actions');
$$;

COMMENT ON FUNCTION audit_logs() IS
$$Lists the audit logs that the caller owns.

Returns: The name, the number of chains without their lanes, the number of sealed entries that have not been pruned, and in `problem` anything that weakens the log's
protection.

Errors: None.

Example:
SELECT * FROM community_core.audit_logs() WHERE log = 'public.staff_actions';
$$;

COMMENT ON FUNCTION export_audit(regclass, text, bigint) IS
$$Exports an audit log as JSON Lines, which `examples/verify_export` checks outside the database.

Arguments:
- log: A log that the caller owns or audits.
- chain: The name of one chain, including its parallel lanes. NULL means every chain.
- since: Exports only entries with a higher number.

Errors:
- 22004: `log` is NULL.
- 22023: `since` is negative, or is positive for a chain with lanes.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT count(*) AS lines FROM community_core.export_audit('staff_actions');
$$;

COMMENT ON FUNCTION audit_append() IS
'Trigger AFTER INSERT on an audit log: has the new entries sealed before the transaction commits. Made by create_audit_log.';
COMMENT ON FUNCTION audit_append_only() IS
'Trigger on an audit log: refuses UPDATE, DELETE and TRUNCATE (42501). Made by create_audit_log.';
COMMENT ON FUNCTION audit_protect() IS
'Trigger on the side tables of an audit log: refuses UPDATE, DELETE and TRUNCATE (42501). Made by create_audit_log.';
COMMENT ON FUNCTION audit_time() IS
'Trigger BEFORE INSERT on an audit log: replaces a forged timestamp with the time of the transaction. Made by create_audit_log.';
COMMENT ON FUNCTION audit_erase_person() IS
'Trigger AFTER DELETE on auth.users: erases the person from every audit log of the database, with the privileges of its owner. Made by create_audit_log.';

COMMENT ON FUNCTION drop_audit_log(regclass) IS
$$Turns an audit log back into an ordinary table, and records that fact in its hash chain.

The entries and their hashes are retained. A later `create_audit_log` continues the chains, so `verify_audit` reports what was changed in
between.

Erasures that wait for their deadline, or that an ended legal hold has deferred, are first carried out in this log.

Arguments:
- log: A log owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 2BP01: A table is still recorded in the log.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, or a legal hold defers its erasures.

Example:
SELECT community_core.drop_audit_log('staff_actions');
DELETE FROM staff_actions WHERE id = 1 RETURNING action;
$$;

COMMENT ON FUNCTION seal_audit_shape(regclass) IS
$$Records a log's column definitions (its shape) after columns were added while the event triggers were disabled or not yet installed.

Arguments:
- log: A log owned by the caller. NULL means all of them, with a warning for a log that cannot be written to.

Errors:
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.seal_audit_shape();
SELECT count(*) AS faults FROM community_core.verify_audit('staff_actions');
$$;

COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
$$Erases a person whose id is a number or a string, as `erase_audit_subject` does for a uuid.

Arguments:
- actor: The id that the entries have as their actor, as text. If a person has a separate login, it is the login's id.
- log: A log owned by the caller. NULL means all of them.

Returns: Each log that had entries about the person, and their number. Each skipped log is listed with NULL.

Errors:
- 22004: `actor` is NULL.
- 42501: The caller does not own `log`. Or logs with erasable columns exist, and the caller owns none of them.
- 55000: The table is not an audit log, a legal hold defers a log's erasures, or a log failed and nothing
  was erased.

Example:
SELECT * FROM community_core.erase_audit_actor('7');
$$;
