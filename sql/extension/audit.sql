-- The comments of the functions that create, verify, export and erase audit logs.

COMMENT ON FUNCTION create_audit_log(regclass, text[], text[]) IS
$$Makes a table an audit log: its entries cannot be changed, and each is sealed into a hash chain before its transaction
commits.

Existing rows are sealed in the order in which they are stored. Calling it again repairs the log and seals no entry.
After `drop_audit_log` it continues the chains. Deleting a person's row in `auth.users` erases the person from the log.

Your own row triggers, defaults and constraints on the tables of seals and heads run at the commit, after deferred triggers.
A trigger that a transaction creates after its last entry may not fire until the next transaction.

Arguments:
- log: An ordinary table of the caller, with a primary key of one uuid, integer or text column.
- chain_by: Columns of these types. Each combination of their values has a chain. NULL keeps what the log has; a new log
  gets one chain.
- erasable: Nullable columns that `erase_audit_subject` may empty. A uuid column names a person, as does a text or
  integer column that comes first. The columns after it belong to that person. `column.key` names the ids under a key of
  a document. NULL keeps the log's list.

Errors:
- 22004: `log` is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: A column's type cannot name a chain.
- 42P16: The table or an erasable column does not fit.
- 55000: The log has another `chain_by`, or more erasable columns.

Example:
CREATE TABLE logins (id bigint PRIMARY KEY, user_id uuid, address inet);
SELECT community_core.create_audit_log('logins', erasable => '{user_id,address}');
-- This fails:
DELETE FROM logins WHERE id = 1;
$$;

COMMENT ON FUNCTION verify_audit(regclass, text, text) IS
$$Returns one row for each fault of a log, and none if it is intact.

It takes no transaction id, so it runs on a standby.

Arguments:
- log: A log that the caller owns or audits. NULL means all of them, with a warning for each other log.
- chain: The name of one chain, which includes its lanes. NULL means every chain.
- checkpoint: A text that `audit_checkpoint` returned earlier. A chain that does not continue it is a fault.

Returns: The log, the chain, the entry's number in it (from 1) and its primary key, the kind of the fault, and a
sentence about it.

Errors:
- 22023: The checkpoint is invalid or empty.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT log, sequence, entry, fault FROM community_core.verify_audit('imported_actions');
$$;

COMMENT ON FUNCTION audit_checkpoint(regclass) IS
$$Returns the present end of each chain, to be passed to `verify_audit` later.

Store it where the database's administrators cannot change it.

Arguments:
- log: A log that the caller owns or audits. NULL means all of them, with a warning for each other log.

Returns: One line of JSON for each chain and lane, with log, chain, size, hash and date, and the options `keep` and
`hold` if they are set.

Errors:
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_checkpoint('staff_actions') AS checkpoint \gset
SELECT count(*) AS faults FROM community_core.verify_audit('staff_actions', checkpoint => :'checkpoint');
$$;

COMMENT ON FUNCTION erase_audit_subject(uuid) IS
$$Erases a person from every audit log of the caller.

The erasure adds a sealed record of itself, so every chain still verifies. Data of other people stays, and so do the
rows that the person changed. A log that cannot be written to, or that belongs to another role, raises a warning.

Arguments:
- person: The person's id. NULL erases nothing.

Returns: Each log that had entries about the person, and their number.

Errors:
- 55000: A log is on hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111');
$$;

COMMENT ON FUNCTION seal_audit(regclass) IS
$$Seals the entries that `verify_audit` reports as unsealed, as the latest of their chains.

Check the entries first, because the seal vouches for them. A note in the log says who sealed how many.

Arguments:
- log: A log of the caller.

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

Returns: The name, the number of chains without their lanes, the number of sealed entries that were not cut, and in `problem` anything that weakens the log's
protection.

Errors: None.

Example:
SELECT * FROM community_core.audit_logs() WHERE log = 'public.staff_actions';
$$;

COMMENT ON FUNCTION export_audit(regclass, text, bigint) IS
$$Exports an audit log as JSON Lines, which `examples/verify_export` checks outside the database.

Arguments:
- log: A log that the caller owns or audits.
- chain: The name of one chain, which includes its lanes. NULL means every chain.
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
'Trigger BEFORE INSERT on an audit log: gives an entry with an invented time the time of the transaction. Made by create_audit_log.';
COMMENT ON FUNCTION audit_erase_person() IS
'Trigger AFTER DELETE on auth.users: erases the person from every audit log of the database, with the rights of its owner. Made by create_audit_log.';

COMMENT ON FUNCTION drop_audit_log(regclass) IS
$$Makes an audit log an ordinary table again, and seals a note of it.

Rows and seals stay. A later `create_audit_log` continues the chains, so `verify_audit` reports what was changed in
between.

Arguments:
- log: A log of the caller.

Errors:
- 22004: A required argument is NULL.
- 2BP01: A table is still recorded in the log.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.drop_audit_log('staff_actions');
DELETE FROM staff_actions WHERE id = 1 RETURNING action;
$$;

COMMENT ON FUNCTION seal_audit_shape(regclass) IS
$$Seals the columns of a log that were added while the event triggers were off or not yet installed.

Arguments:
- log: A log of the caller. NULL means all of them, with a warning for a log that cannot be written to.

Errors:
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT community_core.seal_audit_shape();
SELECT count(*) AS faults FROM community_core.verify_audit('staff_actions');
$$;

COMMENT ON FUNCTION audit_before_ddl(regclass) IS
'Internal. Remembers a log or a recorded table before DDL. For the event triggers. target: of the caller''s. Volatile. Errors: 42501. Example: SELECT community_core.audit_before_ddl(''staff_actions'')';
COMMENT ON FUNCTION audit_after_ddl(regclass) IS
'Internal. Seals what has changed since audit_before_ddl, or refuses it. For the event triggers. target: of the caller''s. Volatile. Errors: 0A000, 42501. Example: SELECT community_core.audit_after_ddl(''staff_actions'')';

COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
$$Erases a person whose id is a number or a text, as `erase_audit_subject` does for a uuid.

Arguments:
- actor: The id that the entries have as their actor, as text. If a person has a separate login, it is the login's id.
- log: A log of the caller. NULL means all of them.

Returns: Each log that had entries about the person, and their number.

Errors:
- 22004: `actor` is NULL.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, or a log is on hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_actor('7');
$$;
