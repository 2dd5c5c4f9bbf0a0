-- Written by scripts/upgrade-script. Do not edit.
SELECT pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
DO $$
DECLARE
    stranger text;
BEGIN
    SELECT CASE r.role WHEN 0 THEN 'public' ELSE pg_get_userbyid(r.role) END INTO stranger
    FROM pg_namespace n CROSS JOIN LATERAL (
        SELECT n.nspowner UNION SELECT grantee FROM aclexplode(n.nspacl) WHERE privilege_type = 'CREATE'
        UNION SELECT proowner FROM pg_proc WHERE pronamespace = n.oid
        UNION SELECT oprowner FROM pg_operator WHERE oprnamespace = n.oid
    ) AS r (role)
    WHERE n.nspname = '@extschema@' AND r.role <> current_user::regrole
      AND NOT EXISTS (SELECT FROM pg_roles s WHERE s.oid = r.role AND s.rolsuper)
    LIMIT 1;
    IF stranger IS NOT NULL THEN
        RAISE EXCEPTION 'role % can create objects in schema @extschema@, which would run with the rights of every caller', stranger
            USING ERRCODE = 'insufficient_privilege', HINT = 'DROP SCHEMA @extschema@, then create the extension again.';
    END IF;
END
$$;
DO $$
DECLARE
    role text;
BEGIN
    FOREACH role IN ARRAY ARRAY['anon', 'authenticated', 'service_role'] LOOP
        IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = role) THEN
            BEGIN
                EXECUTE format('CREATE ROLE %I NOLOGIN NOINHERIT', role);
            EXCEPTION WHEN duplicate_object OR unique_violation THEN
                NULL; -- another database of this cluster was a moment faster
            END;
        END IF;
    END LOOP;
END
$$;
SELECT pg_catalog.set_config('search_path', '@extschema@, pg_temp', true);
COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Records the changes of the named tables, or of all tables of a schema, in one audit log.

A new recording is erasable, has the option `record` set to `changes`, and excludes rollups and the columns that look like
secrets. Give all names as PostgreSQL stores them, without quotes: `'{User}'` names the table `"User"`.

Unless you name them in `tables`, the call skips the tables of extensions, modules, engines, migration tools and other
owners. It also skips partitions, tables that inherit, unlogged tables, tables without a primary key, and tables that look
secret. A table looks secret if its key does, or if its name ends in session, token, credential, authenticator or
confirmation, also in the plural. A named table without a primary key is recorded, but its entries are not erasable.

Repeat the call after each migration. It records new tables, and excludes new rollups and secrets. An existing recording
keeps its log and every other choice, including the columns that you accepted by calling `audit_changes`. With nothing to
do, the call blocks no writer and seals nothing. After a call without `tables`, `status()` warns of the schema's new tables,
and of those without a primary key, until they are recorded or in `skip`.

A restarted recording keeps its exclusions. A new table takes those of a recorded table that had its name, or whose columns
it all has. Older entries keep their values, so a further exclusion raises a warning if the table has entries.

Arguments:
- tables: The tables to record. NULL means all tables of the schema. Only naming a table here restarts a stopped
  recording, or enables its triggers again.
- schema: The schema of the tables. NULL means the current one.
- skip: Tables not to record. Their recordings stop. A sealed note makes later calls skip them too.
- exclude: Further columns that never reach the log, each as `table.column`.
- log: The log for new recordings. NULL means the one that your tables in the schema use. If there is none, the call creates
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`,
  and `on_hold` set to `wait`.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also names
another log to which a foreign key leads, and points out a table that is named like `verification` or a cache.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is both named and skipped, or an exclusion names no table of the call. A partition is to differ from its
  table. The schema's tables use several logs, or the log cannot erase records.
- 3F000: The schema does not exist.
- 42501: The caller does not own a named table, or may not create the log's schema.
- 42622: The name `<schema>_audit` is too long.
- 42703: A column does not exist.
- 42P01: A table does not exist.
- 55000: `log` is not an audit log.

Example:
SELECT * FROM community_core.audit_tables(tables => '{accounts}');
$$;
COMMENT ON FUNCTION audit_feed(regclass, text, text, text, text, timestamptz, text, text, integer) IS
$$Lists the changes of a recorded table or of a whole log, the newest first.

It reads the log with the caller's grants and policies. The order is that in which the entries were written. If a trigger
writes the same row again, its entry can be the older one; `audit_history` orders such changes by their values.

The ready-made log has the indexes for a page of the whole log, for `key`, for `since`, for a `context` of up to 1000
bytes, and for a table's deleted rows. `status()` offers the last two to a large log that lacks them. Each other filter reads the log
backwards until the page is full. For a rare value in a large log, create the matching index: `(table_name, id)` for one
table, `(actor_id, id)`, `(operation, id)` or `(transaction_id, id)`. A row with many entries needs
`(record_id, table_name, id)`.

A log whose key is no number is ordered by its time column. It needs an index that begins with that column, and entries
without a time are left out.

Arguments:
- target: A recorded table, or a log. A log also lists the tables that were dropped or are no longer recorded.
- key: A row's primary key as text, or a JSON array for a key of several columns. It needs a table as `target`.
- actor, context, transaction_id: Keep the entries with exactly this value. An actor's uuid may be in capitals. An empty
  text raises a warning. Only NULL means all entries.
- operation: `INSERT`, `UPDATE`, `DELETE` or `TRUNCATE`.
- since: Keeps the entries whose `changed_at` is this time or later.
- before: The last `entry` of the previous page.
- page_size: The number of rows. NULL means all. A page holds whole entries, so a bulk entry can make it longer.

Returns: One row for each change of a row, and one for each TRUNCATE. `changed_at` is the start of the transaction.
`version_at` is the time of its last entry, from which `audit_row_at` and `audit_table_at` show the change. `table_name` is the
present name, qualified and quoted. `changes` has `[old, new]` for each changed column, under the name that the column had
then. An INSERT gives `[null, new]` and a DELETE `[old, null]` for all columns. An erased entry has NULL.

Errors:
- 22004: `target` is NULL.
- 22023: The table is not recorded, an argument is invalid, or the log has no column for a filter.
- 42501: The caller lacks SELECT on the log, or USAGE on its schema.
- 55000: No index orders the log.

Example:
SELECT table_name, key, operation, changes FROM community_core.audit_feed('audit_log', page_size => 2);
$$;
CREATE OR REPLACE FUNCTION "forget_rules"(
	"target" regclass
) RETURNS bigint
LANGUAGE c
AS 'MODULE_PATHNAME', 'forget_rules_wrapper';
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
COMMENT ON FUNCTION forget_rules(regclass) IS
$$Ends the warning `rule_lost` of a table that does not need the rules of an earlier table with its name.

It detaches nothing. The rules that the table has stay remembered, and so do those that a renamed table took along.

Arguments:
- target: A table of the caller.

Returns: The number of rules that the table lacked.

Errors:
- 22004: The argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is no table.

Example:
DROP TABLE likes;
CREATE TABLE likes (food text);
SELECT community_core.forget_rules('likes');
$$;
CREATE OR REPLACE FUNCTION protect_row() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'protect_row_wrapper';
CREATE OR REPLACE FUNCTION "settle_leftovers"(
	"table_name" TEXT,
	"action" TEXT
) RETURNS bigint
LANGUAGE c
AS 'MODULE_PATHNAME', 'settle_leftovers_wrapper';
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
COMMENT ON FUNCTION status() IS
$$Lists the checks that an administrator watches, one row each.

They cover versions, missing or disabled rules, publications that stop writes, queues, audit logs, benchmarks,
retention, counters and the last maintenance. Objects that the caller does not own are left out. It runs on a standby,
and skips a check whose table stays locked for 250 ms. After that, the other checks wait only 5 ms for a lock.

Returns: `check_name` and `object` name the subject. `level` is `ok`, `warn` or `error`. `value` and `unit` give the
figure, and `detail` gives it in words. `hint` is one thing to do.

Errors: None.

Example:
ALTER TABLE likes DISABLE TRIGGER USER;
SELECT check_name, object, level FROM community_core.status() WHERE level = 'error';
$$;
CREATE UNLOGGED TABLE IF NOT EXISTS @extschema@.deferred_work (relation oid, key bigint, PRIMARY KEY (relation, key));
DO $$
DECLARE
    grantee text;
BEGIN
    -- An update runs this file again.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_trigger
                   WHERE tgrelid = '@extschema@.deferred_work'::regclass AND tgname = 'deferred_work') THEN
        CREATE CONSTRAINT TRIGGER deferred_work AFTER INSERT ON @extschema@.deferred_work
            DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION @extschema@.run_deferred_work();
        ALTER TABLE @extschema@.deferred_work ENABLE ALWAYS TRIGGER deferred_work;
    END IF;
    -- Default privileges must not open the table: a stored row would block its key, and a dump would name their roles.
    REVOKE ALL ON @extschema@.deferred_work FROM PUBLIC;
    FOR grantee IN SELECT DISTINCT a.grantee::regrole::text
                   FROM pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
                   WHERE c.oid = '@extschema@.deferred_work'::regclass AND a.grantee <> c.relowner LOOP
        EXECUTE 'REVOKE ALL ON @extschema@.deferred_work FROM ' || grantee || ' CASCADE';
    END LOOP;
END
$$;
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes what one transaction did to the tables that are recorded in the same log.

It applies the net change of each row in reverse, with the caller's rights and under row security, and changes everything or
nothing. Its writes are recorded, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back.

The database computes rollups and generated columns again, and identity keys return as they were. Bookkeeping columns, such
as `updated_at` and `lock_version`, refuse nothing. In a restored row, a column that was added since gets the value that its
migration gave to the other rows. The rows of an erased person who is gone are left out, with the rows that refer to them.

Warnings count those rows. They also name each column that may not return exactly, each unrecorded table that refers to a
restored row, the excluded secrets that updated rows keep, and each other log with entries of the transaction.

Arguments:
- target: A recorded table. The caller needs SELECT on its log, and the rights for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the running transaction has undone this transaction already, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column. The error of any other constraint passes unchanged.
- 42501: The caller lacks a right, or row security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: A column that it would write has changed since, a primary key is taken, a row that it would delete has gained
  rows that refer to it, or a trigger changed what it wrote. A person would consent to a benchmark or say yes in a mutual
  choice again. The entry was erased, or a needed value was erased, cut, converted or stored as a hash. A gap or a TRUNCATE lies in
  between. The transaction dropped a column, changed a GENERATED ALWAYS key, inserted into a table of people, wrote a table of
  a module, or inserted or updated a row without a primary key. The log lacks `transaction_id`. A `json[]` or `jsonb[]` that it
  would write has an array as an element.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;
COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Puts one row back to the version of an entry, whatever happened to it since.

It updates the live row or inserts a missing one, with the caller's rights and under row security, and writes no other row.
The write is recorded with the context `restore of entry <entry>`, unless the session has set one. Without `overrides`, a row
that has this version already is not written.

A column that is excluded, was added since, or has only a hash in the log keeps its live value. A missing row fills such a
column as in `undo_transaction`, and needs an override for a hash. A time such as `updated_at` becomes the present, and
`lock_version` rises by one. The database computes rollups and generated columns again. Any other column that a
migration has converted since needs an override.

It warns of a version that was never committed, of the excluded secrets that a live row keeps, and of a deleted row that
returns although the triggers were disabled for a while.

Arguments:
- target: A recorded table with a primary key. The caller needs SELECT on its log, and the rights for the write.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- entry: An `entry` of `audit_history` or `audit_feed` for this row.
- overrides: An object from column names to values, which supply or replace those of the version.
- before: True means the row as the entry found it, and false as the entry left it. The entry of a DELETE gives the deleted
  row in both cases.

Returns: The row, with the recorded columns that the caller may read.

Errors:
- 22001: The text of `overrides` has more than 16 MB.
- 22004: An argument is NULL.
- 22023: The table is not recorded, the key is invalid, the entry is not of this row, or the row did not exist `before` it.
  `overrides` is no object, or names a column of the key or one that the database computes.
- 23502: A missing row has no value for a NOT NULL column. The error of any other constraint passes unchanged.
- 42501: The caller lacks a right, or row security hides the row or one of its entries.
- 42703: `overrides` names an unknown column.
- 55000: The version was erased, lies before a gap, or lacks a needed value. A trigger changed what was written. A person would
  consent to a benchmark or say yes in a mutual choice again. The table belongs to a module.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Protects columns of a table from clients, which may still send whole rows.

Calling it again replaces the lists, and a call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column. On a module's table, a warning names the module's columns that lose their protection.

A primary key of one column keeps its value on UPDATE without being listed, so an upsert by another unique key can send
it. A generated column may be listed; PostgreSQL itself keeps clients from writing it.

Arguments:
- table: An ordinary or partitioned table of the caller.
- maintained: Columns that only the owner writes, such as counters. An INSERT gets the default and an UPDATE keeps the
  value, without an error.
- immutable: Columns whose change after the INSERT is an error.
- server: Columns that `service_role` writes. For other roles they are maintained.
- initial: Columns that start at their default, except for `service_role`, and may change later.
- functions: An object from columns to the calls that change them. `service_role` may change them directly; other roles
  get an error whose hint names the call. A client's new row must have the default. If a trigger chooses the first
  value, list the column in `server` too. An upsert may send the default, which is ignored.

Errors:
- 22004: A required argument is NULL.
- 22023: A column is listed twice.
- 42501: The caller does not own the table.
- 42703: A column does not exist.

Example:
SELECT community_core.protect_columns('posts', maintained => '{like_count}', immutable => '{author_id}');
SET ROLE authenticated;
UPDATE posts SET title = 'Peas', like_count = 1000 WHERE id = 1 RETURNING title, like_count;
$$;
COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It looks for the id in the columns of the map and in those that look like them. It counts with the caller's rights, and
warns of each table that the caller may not read or that row security filters. A table's owner sees all its rows,
even under FORCE ROW LEVEL SECURITY. Rows behind deleted parents are found only in the
30 days after the erasure; without that note it warns.

One warning names the tables whose rows were deleted in the person's transaction and keep their values in the log.
These rows may be other people's.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Texts such as an address. They are found inside any text column, array or JSON string, in any case.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that hold values,
`key` for entries whose key holds the id beside other columns, and `actor` for entries that the person made.

Errors:
- 22004: An argument or a text is NULL.
- 22023: The table is not declared, or a text is empty.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION settle_leftovers(text, text) IS
$$Erases or accepts the leftover entries of a table, which `status()` reports as `personal_data_in_log`.

A leftover entry keeps values of a row that is gone, and no erasure will take it. The call searches the log anew. Do not
call it during a reload: people who are still missing count as departed, and an erasure cannot be undone.

Arguments:
- table_name: The name of a table on the map of personal data. The table may have been dropped.
- action: `erase_departed` erases the entries that lead to a person who is gone. `erase_unknown` erases those whose
  person nothing tells, and who may be living. `accept_unknown` keeps these, and later searches leave them out.

Returns: The number of erased or accepted entries.

Errors:
- 22004: An argument is NULL.
- 22023: The action is unknown, or the table is not on the map with an erasable recording.
- 42501: The caller does not own the log.
- 55000: The action erases, and the log is on hold.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
BEGIN;
ALTER TABLE members DISABLE TRIGGER USER;
DELETE FROM members WHERE id = 77;
ALTER TABLE members ENABLE TRIGGER USER;
COMMIT;
SELECT community_core.settle_leftovers('members', 'erase_departed');
$$;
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
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. This function is for a mapping of your own,
and changes the choices of one recording.

Entries are written with the rights of the table's owner. An UPDATE that changes no recorded column writes none. A value
of more than 1,000,000 bytes is recorded as its SHA-256 and its length. Virtual columns are left out.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` keeps its
setting. The end of an exclusion raises a warning. So does a further exclusion if the table has entries, which keep their
values. After `stop_audit_changes`, this call starts without the former exclusions.

Arguments:
- target: A table of the caller. Its owner needs INSERT on the log. Its partitions are recorded too.
- log: A log made by `create_audit_log`. NULL means the table's present log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` names another schema for a new one.
- mapping: An object from log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` fills the columns by their names.
- exclude: Columns that never reach the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. NULL keeps the setting, which is false at first.
  An entry that was written without it can never be erased. If the table holds rows of declared people, this call and
  `status()` warn until you pass true or false.

Errors:
- 22004: `target` or `exclude` is NULL.
- 22023: The mapping is invalid, or the table is its own log.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_changes('accounts', exclude => '{password_hash}');
INSERT INTO accounts VALUES (1, 'ada', 'secret');
SELECT operation, new_data FROM audit_log WHERE table_name = 'accounts';
$$;
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if a gap in the recording lies between that time and the entry that answers, or if a cut may have removed
entries that it needs.

The row has the columns of that time. A column that no entry holds comes from the live row, if the caller may read all
rows of the table and the log. Otherwise a column that was added with a volatile default can be missing. A column
that was dropped since and that no entry holds is left out, with a warning.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- at: The time. At an entry's `changed_at`, the start of its transaction, the row does not have that change yet. At the
  `version_at` of `audit_feed`, it has.
- log: The log. It is needed only after the recording has ended.

Returns: The row, or NULL if it did not exist then, was erased, or has no entry that the caller may read.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row security hides some of the row's entries.
- 55000: The entries hold only changed columns, and neither a whole entry nor the live row supplies the others.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION redact_document(jsonb, text[], text[], text, text) IS
$$Redacts the values of a JSON document as `redact` does.

Keys stay. A value that is the person's uuid becomes null.

Arguments:
- content: The document. PostgreSQL writes out its numbers before the limit on its length applies, so huge exponents take much memory.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document('{"by": "Jo"}', '{Jo}');
$$;
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of a recorded table, of a benchmark, of an adopted table, or of a table's retention policies.

A dump carries the option, and a repeated create call keeps it. The undo call removes it. The call waits for the
transactions that are writing the relation. New writers wait behind it for a little longer than `deadlock_timeout`.
It then lets them pass and tries again, except for `module_access`.

Arguments:
- relation: A log, a benchmark's view, an adopted table, or a table with a recording or a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones.
- 42501: The caller does not own the relation, or `module_access` would show the addresses of accounts to strangers.
- 55P03: The relation was not free within `lock_timeout`.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
$$;
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    routine regprocedure;
    -- Release 0.4.0 brought this function, together with the grants to PUBLIC.
    lacks_public_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.benchmark_shares(text)'::regprocedure AND g.grantee = 'pg_database_owner'::regrole);
    -- Release 0.6.0 brought this function, together with the grants of log_functions.
    lacks_log_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.audit_feed'::regproc AND g.grantee = 'pg_database_owner'::regrole);
    -- Every role may call these. They act with the caller's rights on the log and the table.
    log_functions CONSTANT text[] := ARRAY[
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording', 'undo_transaction', 'restore_row'
    ];
    opened record;
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'k_anonymous_count', 'k_anonymous_avg', 'k_anonymous_percentile',
        'linkup_setting', 'linkup_document_fault', 'forum_setting', 'spaces_setting', 'uuid_v7',
        'export_person', 'export_person_as_text',
        'is_anonymous_guest', 'canonical_pair', 'memoized', 'refuse', 'refuse_other_person'
    ];
BEGIN
    FOR routine IN
        SELECT p.oid FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_proc'::regclass AND d.objid = p.oid
        JOIN pg_catalog.pg_extension e
             ON d.refclassid = 'pg_catalog.pg_extension'::regclass AND d.refobjid = e.oid
        WHERE e.extname = 'community_core' AND n.nspname = '@extschema@'
          -- An update leaves the grants of existing functions alone.
          AND NOT EXISTS (SELECT FROM pg_catalog.aclexplode(p.proacl) g WHERE g.grantee = 'pg_database_owner'::regrole)
    LOOP
        EXECUTE pg_catalog.format(
            'REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC, anon, authenticated, service_role',
            routine);
        EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO pg_database_owner', routine);
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) = ANY (app_functions || log_functions) THEN
            EXECUTE pg_catalog.format(
                'GRANT EXECUTE ON ROUTINE %s TO anon, authenticated, service_role', routine);
        END IF;
    END LOOP;
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace n, pg_catalog.aclexplode(n.nspacl) g
                   WHERE n.nspname = '@extschema@' AND g.grantee = 'pg_database_owner'::regrole) THEN
        GRANT USAGE ON SCHEMA @extschema@ TO pg_database_owner, anon, authenticated, service_role;
    END IF;
    IF lacks_public_grants THEN
        -- Indexes call this pure function as the role that writes the row, which may be any role of the application.
        GRANT EXECUTE ON FUNCTION @extschema@.search_vector(text, text, text, boolean) TO PUBLIC;
        -- These check SELECT on the benchmark's view, and answer about groups only.
        GRANT EXECUTE ON FUNCTION @extschema@.benchmark(text), @extschema@.benchmark_coverage(text),
            @extschema@.benchmark_shares(text) TO PUBLIC;
    END IF;
    FOR opened IN
        SELECT o.*, i.initprivs
        FROM (SELECT tableoid, oid, proowner, 'EXECUTE', 'FUNCTION ' || oid::regprocedure, pg_catalog.has_function_privilege('anon', oid, 'EXECUTE')
              FROM pg_catalog.pg_proc WHERE pronamespace = '@extschema@'::regnamespace AND proname = ANY (log_functions)
              UNION ALL
              SELECT tableoid, oid, nspowner, 'USAGE', 'SCHEMA @extschema@', pg_catalog.has_schema_privilege('anon', oid, 'USAGE')
              FROM pg_catalog.pg_namespace WHERE nspname = '@extschema@') AS o (classoid, objoid, owner, privilege, object, anon_has_it)
        LEFT JOIN pg_catalog.pg_init_privs i USING (classoid, objoid)
        WHERE lacks_log_grants
    LOOP
        IF opened.anon_has_it THEN
            EXECUTE pg_catalog.format('GRANT %s ON %s TO PUBLIC', opened.privilege, opened.object);
        END IF;
        -- GRANT in this script copies the application's own grants to pg_init_privs, and dumps would then leave them out.
        -- A skipped grant is listed too, so that a dump revokes it from the new installation.
        UPDATE pg_catalog.pg_init_privs i
        SET initprivs = pg_catalog.array_remove(opened.initprivs, item) || item
        FROM pg_catalog.makeaclitem(0, opened.owner, opened.privilege, false) AS item
        WHERE (i.classoid, i.objoid) = (opened.classoid, opened.objoid);
    END LOOP;
END
$$;
DO $$
DECLARE
    routine CONSTANT regprocedure := '@extschema@.benchmark_position(text)';
    item    CONSTANT aclitem := (
        SELECT g FROM pg_catalog.pg_init_privs i, pg_catalog.unnest(i.initprivs) g
        WHERE i.classoid = 'pg_catalog.pg_proc'::regclass AND i.objoid = routine AND pg_catalog.starts_with(g::text, '=') LIMIT 1);
BEGIN
    IF item IS NULL THEN
        RETURN;
    END IF;
    UPDATE pg_catalog.pg_init_privs SET initprivs = pg_catalog.array_remove(initprivs, item)
    WHERE classoid = 'pg_catalog.pg_proc'::regclass AND objoid = routine;
    UPDATE pg_catalog.pg_proc SET proacl = pg_catalog.array_remove(proacl, item) WHERE oid = routine AND item = ANY (proacl);
    IF FOUND THEN
        RAISE WARNING 'PUBLIC may no longer call @extschema@.benchmark_position, which tells about the person in the claim sub'
            USING DETAIL = 'The roles anon, authenticated and service_role, and the database owner, keep the privilege.',
                  HINT = 'If your application has a role of its own: GRANT EXECUTE ON FUNCTION @extschema@.benchmark_position(text) TO your_role';
    END IF;
END
$$;
SELECT @extschema@.upgrade_modules();
