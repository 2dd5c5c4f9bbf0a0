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
CREATE OR REPLACE FUNCTION "audit_feed"(
	"target" regclass,
	"key" text DEFAULT NULL,
	"actor" text DEFAULT NULL,
	"context" text DEFAULT NULL,
	"operation" text DEFAULT NULL,
	"since" timestamp with time zone DEFAULT NULL,
	"transaction_id" text DEFAULT NULL,
	"before" text DEFAULT NULL,
	"page_size" INT DEFAULT 50
) RETURNS TABLE (
	"entry" TEXT,
	"changed_at" timestamp with time zone,
	"version_at" timestamp with time zone,
	"actor" text,
	"context" text,
	"transaction_id" TEXT,
	"table_name" TEXT,
	"key" text,
	"operation" TEXT,
	"changes" jsonb
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_feed_wrapper';
CREATE OR REPLACE FUNCTION "audit_tables"(
	"tables" text[] DEFAULT NULL,
	"schema" TEXT DEFAULT NULL,
	"skip" text[] DEFAULT '{}',
	"exclude" text[] DEFAULT '{}',
	"log" regclass DEFAULT NULL
) RETURNS TABLE (
	"table_name" TEXT,
	"recorded" bool,
	"log" TEXT,
	"excluded" TEXT[],
	"note" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_tables_wrapper';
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
do, the call blocks no writer and seals nothing.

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
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it.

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

The ready-made log has the indexes for a page of the whole log, for `key` and for `since`. Each other filter reads the log
backwards until the page is full. For a rare value in a large log, create the matching index: `(table_name, id)` for one
table, `(actor_id, id)`, `(context, id)`, `(operation, id)` or `(transaction_id, id)`. A row with many entries needs
`(record_id, table_name, id)`.

A log whose key is no number is ordered by its time column. It needs an index that begins with that column, and entries
without a time are left out.

Arguments:
- target: A recorded table, or a log. A log also lists the tables that were dropped or are no longer recorded.
- key: A row's primary key as text, or a JSON array for a key of several columns. It needs a table as `target`.
- actor, context, transaction_id: Keep the entries with exactly this value.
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
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
CREATE OR REPLACE FUNCTION "restore_row"(
	"target" regclass,
	"key" text,
	"entry" text,
	"overrides" jsonb DEFAULT '{}',
	"before" bool DEFAULT false
) RETURNS jsonb
LANGUAGE c
AS 'MODULE_PATHNAME', 'restore_row_wrapper';
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
COMMENT ON FUNCTION forum_setting(text) IS
$$Returns a setting of the forum or the founders module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address`, `trusted_proxies` or `checkin_days_back`. NULL gives NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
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
restored row, and each other log with entries of the transaction.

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
  choice again. The entry was erased, or a needed value was erased, cut or stored as a hash. A gap or a TRUNCATE lies in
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
`lock_version` rises by one. The database computes rollups and generated columns again.

Arguments:
- target: A recorded table with a primary key. The caller needs SELECT on its log, and the rights for the write.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- entry: An `entry` of `audit_history` or `audit_feed` for this row.
- overrides: An object from column names to values, which supply or replace those of the version.
- before: True means the row as the entry found it, and false as the entry left it. The entry of a DELETE gives the deleted
  row in both cases.

Returns: The row, with the recorded columns that the caller may read.

Errors:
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
CREATE OR REPLACE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
    expected  bigint;
    told      timestamptz := '-infinity';
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('validate_rollups');
    END IF;
    LOOP
        COMMIT;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        SELECT * INTO step FROM community_core.validate_rollups_step(parent, place);
        EXIT WHEN NOT FOUND;
        place := step.next;
        checked := checked + step.checked;
        corrected := corrected + step.corrected;
        IF place IS NULL THEN
            RAISE NOTICE 'validated %: replaced % stored figures in % parents', step.rollups, corrected, checked;
            checked := 0;
            corrected := 0;
        ELSIF step.checked > 0 AND cardinality(place) > 1 AND told < clock_timestamp() - interval '1 second' THEN
            -- The name of a rollup begins with its parent's. A table that was never analyzed has no reltuples.
            SELECT sum(CASE WHEN leaf.reltuples > 0 THEN leaf.reltuples::bigint ELSE pg_stat_get_live_tuples(leaf.oid) END)
            INTO expected
            FROM pg_class p, pg_class leaf
            WHERE p.relkind IN ('r', 'p') AND starts_with(step.rollups, format('%s.%I.', p.relnamespace::regnamespace, p.relname))
              AND leaf.oid = ANY (p.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(p.oid))) AND leaf.relkind = 'r';
            RAISE NOTICE 'validating %: this call has checked % of about % parents', step.rollups, checked, greatest(expected, checked);
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

If it replaces stored figures, a NOTICE says how many. Calling it again repairs or changes the rollup. Child and parent have
one owner, who makes the call. Clients need no right to the parent.

A WARNING names a missing index, a trigger that writes the column too, and a trigger of the parent without a search path.
It also names a unique index on the column, a foreign key on it without ON DELETE SET NULL or SET DEFAULT, a circle of
tables, an average in an integer column, and a rollup of the same parent with another `at_commit`.

Arguments:
- parent: The table that stores the figure.
- column: The parent's column for the figure. Without children, a count or a sum is 0. Any other figure is then the
  column's default if that is a constant, or else NULL.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `parent_key` defaults to the primary key.
- filter: A condition on the child's columns. Only rows for which it is true count. NULL counts all rows.
- protect: Ignore the values that an INSERT or UPDATE gives the column, the owner's too. The actions of foreign keys pass.
- at_commit: Apply a transaction's changes right before it commits. Until then the transaction reads the old figure.
  It gains nothing where each statement is its own transaction.
- validate: Count the existing rows now, while writers wait. With false, `validate_rollups` counts them later. Until
  then each write recounts its own parents, `status()` names the rollup, and `verify_counters` skips it.

Errors:
- 0A000: The aggregate is not in the list, the child is a partition, or a table takes part in inheritance or has ON COMMIT
  DELETE ROWS.
- 22004: A required argument is NULL.
- 22023: The column's default is not 0 for a count or a sum, or a NOT NULL column has no constant default.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables, or a partition of the child has another owner.
- 42703: A column does not exist.
- 42710: The column already aggregates other rows.
- 42804: A column or a value has the wrong type.
- 42830: The tables do not have exactly one foreign key, or the parent's key is not unique.
- 42P17: An expression is not immutable.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
$$;
COMMENT ON PROCEDURE validate_rollups(regclass) IS
$$Counts the existing rows of the rollups that were created with `validate => false`, while other sessions go on writing.

It commits after each 1,000 parents and reports its progress in NOTICEs, with an estimated total. After an interruption, the next call goes on
where it stopped. A batch that meets a lock gives way and tries again. The last step cancels an autovacuum of the child.

Arguments:
- parent: The table that stores the figures. NULL means each table that the caller owns.

Errors:
- 2D000: The call is inside a transaction block.
- 42501: The caller does not own the table.
- 55P03: Another transaction has held a lock for about a minute.

Example:
CALL community_core.validate_rollups('topics');
SELECT id, reply_count FROM topics ORDER BY id;
$$;
COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases the copies of a person's rows from erasable recordings, while the person's row stays.

Call it after the application has blanked the account. It changes no table of the application. For 30 days, `maintain()`
also erases the person's rows that are deleted later, within a day. A role with EXECUTE on this function can erase every
person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the entries that lost their values, and those that keep them. Entries are kept if they are not
erasable, or belong to a live child that is not exported.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A log is on hold.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.erase_person('members', '77');
$$;
COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It looks for the id in the columns of the map and in those that look like them. It counts with the caller's rights, and
warns of each table that the caller may not read or that row security filters. A table's owner sees all its rows,
even under FORCE ROW LEVEL SECURITY. Rows behind deleted parents are found only in the
30 days after the erasure; without that note it warns.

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
COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
$$Erases a person whose id is a number or a text, as `erase_audit_subject` does for a uuid.

Arguments:
- actor: The person's id, as text.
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
setting. The end of an exclusion raises a warning.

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
- 42501: The caller lacks SELECT on the log.
- 55000: The entries hold only changed columns, and neither a whole entry nor the live row supplies the others.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of a recorded table that differ from their latest entry, or are gone without one.

It compares the columns that both have, and skips rows without entries. A TRUNCATE, a cut or an erasure explains a missing
row. So does a partition that left the table, for the rows within its bounds. If the log has no note of its bounds, or it
left before the recording's last start, it explains every missing row whose latest entry is older.

Arguments:
- target: A recorded table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If the row is gone, or that
entry removed it, these are all columns.

Errors:
- 22004: `target` is NULL.
- 22023: The table is not recorded or has no key, or its log lacks the new rows.
- 42501: The caller lacks SELECT on the table or the log, or row security filters one of them.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
$$;
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and adds a sealed record of the erasure.

Key, time and actor stay. Delete the row first, because the deletion writes an entry too.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- log: One log to erase from. NULL means the table's log and those that it used before, with a warning for each of
  another role.

Returns: The number of entries that were `erased`, and of those `kept` because they were sealed without the option
`erasable` of `audit_changes`.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A log is on hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark, or repairs or changes the one of that name.

With other dimensions, another rounding or category, or a larger k, its published people rest for 30 days. So they do
if the source gains or loses the column `series`. The call warns if another benchmark publishes the same column.

A series that stays readable for more than 30 days can reveal the answers of people who leave. Publish each closed round
of a survey once, as the guide "Surveys" shows.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table. Without a schema, the call refuses to replace a benchmark of another schema's tables, so
  each tenant needs its own side schema.
- source: A SELECT that returns `subject` (a uuid, an integer or a text), `value` (a number), `observed_at timestamptz`
  and a column for each dimension. The latest value of each subject counts. With a column `series`, such as a question,
  each series has values and figures of its own, and rows without a series do not count.
- dimensions: Up to 4 columns of the source to group by.
- consent_category: The category in the consent table or view.
- k: The fewest people in a figure, at least `community_core.min_k`.
- consent: A table or view with `user_id`, `category text` and `enabled boolean`. A person consents who has a true
  `enabled` in the category, and no false one. Create a view `WITH (security_invoker)`, as the owner of its tables. NULL
  means `consent_preferences` in the benchmark's schema.
- watch: The tables of the source and of a consent view, as `{"table": "column with the person's id"}`. Without it, every refresh reads the
  whole source, and only a withdrawn consent takes effect before the next refresh. A change in a table that it leaves
  out takes effect at the first refresh of the next day.
- minimum, maximum: The range of the value. Figures are rounded to 1 % of it, and values outside it do not count.
- band: The number of contributors is rounded down to a multiple of it. NULL means k.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid. Or the consent view reads no watched table, or is open to app roles without
  `security_invoker`.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the tables, or they and the consent view have different owners.
- 42601: The source is no query.
- 42703: A column does not exist.
- 42804: A column has the wrong type.
- 42P01: A table does not exist.
- 42710, 42P07: The name is taken.

Example:
SELECT community_core.create_benchmark('public.overall',
    'SELECT user_id AS subject, score AS value, created_at AS observed_at FROM scores',
    watch => '{"scores": "user_id"}', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('public.overall');
SELECT contributors, average FROM community_core.benchmark('public.overall');
$$;
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It says how many people the source has in several groups or with several equally late rows, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again. The first refresh of each day (UTC) does so by itself if the source reads the clock,
  a function that is not immutable, or a table that `watch` leaves out, or if the consent is a view. With such a source, so does a refresh that meets a
  new series, or twice the people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It turns the existing rows, and warns that they lose their direction. It also warns of columns that are named after one
side, and of a missing unique key. It sets both columns NOT NULL, but for one whose foreign key is ON DELETE SET NULL or
SET DEFAULT, or deferrable without an action. An error about existing rows has a statement that lists them as its hint.
Calling it again repairs the pair.

Arguments:
- table: An ordinary or partitioned table of the caller.
- a, b: Two columns of one type that has an order.

Errors:
- 22004: A required argument is NULL.
- 23505: A pair exists in both orders and must be unique.
- 23514: A row pairs a person with themself.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The columns have different types.
- 42883: The type has no order.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The match appears in the transaction of the second yes. A yes can be taken back until then, and a match is never undone.
Existing choices count. Open choices are kept in a side table that only the owner reads. Calling it again repairs the
engine, also after a rename, and brings no deleted match back.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table of the caller, unique on (scope, chooser, target).
- scope: Columns of both tables within which a match is made. The list may be empty.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  keep a below b.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The types do not fit.
- 42P07: The name of the side table is taken.
- 42P16: A column may be NULL.
- 55000: A constraint is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Builds the side table of a mutual choice again from the choices.

The event triggers call it after a change of types.

Arguments:
- choices: A table of the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Names a column that says whose a row is, such as `user_id`, so that the row is exported and erased with that person.

An entry replaces the column's whole default. The call warns of exported columns that look like secrets, and accepts them.
It also warns of a column with neither a foreign key nor the name of an id, until the call is repeated.

Arguments:
- target: A table of the caller.
- column_name: The column that holds a person's id or leads to a person's row. It is never a column of personal values.
- erasure: A sentence on what an erasure does. The default follows from the column's foreign key.
- holds: `person` (an id), `address` (an e-mail address), `parent` (a foreign key to a person's row), `owned` (a foreign key
  to a row that belongs to this one, such as an order's address), `copy` (a text
  or document that may name people, and is never exported) or `nobody`. `nobody` exports and erases nothing, and on the
  primary key it says so of the whole table, until that gains a key to people. Index `lower(column)` for an address.
- exported: Includes the rows in the export.
- exclude: Columns that the export leaves out.
- condition: An SQL condition that exported rows must meet.
- covers: Further columns that `erasure` describes.
- stays: Marks columns that can still name the person after the erasure. `erasure` then gives the reason.
- dated_by: For an address, the column with the time of the row. With it, former addresses find the rows of their time.
  Without it, or where it is NULL, only the present address counts.

Errors:
- 22004: A required argument is NULL.
- 22023: The arguments do not fit together.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42809: The relation is not a table.

Example:
SELECT community_core.declare_personal_data('notes', 'user_id', exclude => '{id}');
SELECT column_name, exclude, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION undeclare_personal_data(regclass, text) IS
$$Takes a declared column off the map of personal data, and changes no row.

Arguments:
- target: A table of the caller.
- column_name: The declared column.

Returns: True if the column was declared, or if the map remembered it from before a migration.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
SELECT community_core.undeclare_personal_data('notes', 'user_id');
$$;
CREATE OR REPLACE PROCEDURE apply_retention(
    batch int DEFAULT 10000, now timestamptz DEFAULT now(), INOUT counts jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    run     CONSTANT uuid := pg_catalog.gen_random_uuid();
    policy  record;
    treated bigint;
    refused bigint;
    last    text;
    failure text;
    total   bigint;
    stayed  bigint;
    reason  text;
    -- The rows that each policy has to treat. Only a call that fills a batch counts them, and only once.
    due     jsonb;
    label   text;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    counts := '{}';
    FOR policy IN SELECT * FROM community_core.retention_policies() LOOP
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('apply_retention');
        END IF;
        label := policy.table_name || ' ' || policy.policy;
        total := 0;
        stayed := 0;
        reason := NULL;
        last := NULL;
        LOOP
            BEGIN
                SELECT b.* INTO treated, refused, last, failure
                FROM community_core.apply_retention_batch(policy.target, policy.policy, batch, now, run, last) AS b;
            EXCEPTION WHEN OTHERS THEN
                -- The table was dropped meanwhile, or its log cannot be written.
                treated := 0;
                refused := 0;
                last := NULL;
                failure := SQLERRM;
            END;
            COMMIT;
            PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            total := total + treated;
            stayed := stayed + refused;
            reason := coalesce(reason, failure);
            EXIT WHEN last IS NULL;
            CONTINUE WHEN total + stayed < batch;
            IF due IS NULL THEN
                BEGIN
                    PERFORM set_config('lock_timeout', '100ms', true);
                    SELECT jsonb_object_agg(d.key, d.rows + CASE d.key WHEN label THEN total ELSE 0 END) INTO due
                    FROM (SELECT r.table_name || ' ' || r.policy AS key, r.rows FROM community_core.retention_due(now) r) AS d;
                EXCEPTION WHEN OTHERS THEN
                    -- The table of another policy is locked or broken. The work goes on without a total.
                    due := '{}';
                END;
                COMMIT;
                PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            END IF;
            RAISE NOTICE 'retention policy % of %: % rows', policy.policy, policy.table_name,
                concat_ws(' of about ', total, due ->> label);
        END LOOP;
        IF stayed > 0 THEN
            RAISE WARNING 'retention policy % of %: % rows that are due stayed', policy.policy, policy.table_name, stayed
                USING DETAIL = reason,
                      HINT = 'Change the foreign key or trigger that keeps them, or the condition of the policy.';
        ELSIF reason IS NOT NULL THEN
            RAISE WARNING 'retention policy % of % failed: %', policy.policy, policy.table_name, reason;
        END IF;
        -- One policy that fails keeps no other from being applied.
        counts := counts || pg_catalog.jsonb_build_object(label,
            CASE WHEN failure IS NULL THEN pg_catalog.to_jsonb(total) ELSE pg_catalog.to_jsonb(failure) END);
    END LOOP;
END;
$$;
COMMENT ON PROCEDURE apply_retention(int, timestamptz, jsonb) IS
$$Applies the retention policies of the caller's tables, with one transaction for each batch of rows.

Each batch adds an entry to the policy's log. A policy that fills a batch reports its progress in notices, with an
estimated total. Rows that cannot be changed stay, with a warning.
After a crash, the next call continues the work.

Arguments:
- batch: The number of rows in a transaction.
- now: The time by which rows are due.
- counts: Returns the number of rows of each policy, or the reason why it failed.

Errors:
- 2D000: The call is inside a transaction block.

Example:
CALL community_core.apply_retention();
$$;
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of a recorded table, of a benchmark, of an adopted table, or of a table's retention policies.

A dump carries the option, and a repeated create call keeps it. The undo call removes it. The call waits for the
transactions that are writing the relation.

Arguments:
- relation: A log, a benchmark's view, an adopted table, or a table with a recording or a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones.
- 42501: The caller does not own the relation, or `module_access` would show the addresses of accounts to strangers.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
$$;
COMMENT ON FUNCTION options(regclass) IS
$$Lists the options that a relation has, with their values.

Arguments:
- relation: A log, a benchmark's view, an adopted table, or a table with a recording or a retention policy. Any other relation has no options.

Returns: One row for each option. `value` is the value in force, `is_set` is false if that is the default, and `accepts`
names the valid values.

Errors: None.

Example:
SELECT name, value, is_set FROM community_core.options('staff_actions');
$$;
COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. A table that exists under a name of the module is adopted with its rows,
and the roles that could use it keep their access to all rows. If objects prevent the installation, one error names them
all. A warning names each danger to the application. `plan_module` lists both beforehand.

If an adopted table has columns of your own, the module gives app roles no access to it until you set its option
`module_access` to `on`.

Arguments:
- module: `founders`, `forum`, `spaces`, `linkup` or `tenancy`.
- schema: The schema, which is created if it is missing. NULL means the module's name.
- part: For a module with parts, the last part wanted. NULL means the installed parts, or else all.

Returns: The schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.
- 23502, 23503, 23505, 23514: Stored rows break a rule of the module.
- 42501: Another role can create objects in the schema, or strangers could read the addresses that `tenancy` copies into `profiles`.
- 42710, 42804, 42809: Objects are in the way.
- 55000: The schema holds another module, or schema `auth` lacks something that the module needs.

Example:
SELECT community_core.install_module('founders', schema => 'tenant_a');
$$;
COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Lists what `install_module` would add, replace, overwrite, leave out or be stopped by, and changes nothing.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it needs the
primary.

Arguments:
- module, schema, part: As for `install_module`.

Returns: One row for each object. `effect` is `stop` for an obstacle, `warn` for a danger to the application, `overwrite` for
stored values that change, `omit` for a policy or grant that would open your own columns, `replace` or `add`.
`kind`, `relation` and `name` name the object as in `verify_module`. The row
of a new table stands for its parts, too.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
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
