-- Written by pgrx-tests/releases/tools/upgrade-script. Do not edit.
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
CREATE OR REPLACE FUNCTION audit_after_ddl(target regclass) RETURNS void
LANGUAGE c AS 'MODULE_PATHNAME', 'audit_after_ddl_wrapper';
COMMENT ON FUNCTION audit_after_ddl(regclass) IS 'Removed. Use seal_audit_shape.';
CREATE OR REPLACE FUNCTION audit_before_ddl(target regclass) RETURNS void
LANGUAGE c AS 'MODULE_PATHNAME', 'audit_before_ddl_wrapper';
COMMENT ON FUNCTION audit_before_ddl(regclass) IS 'Removed. Use seal_audit_shape.';
CREATE OR REPLACE FUNCTION run_maintenance_batch(task text) RETURNS bool
LANGUAGE c AS 'MODULE_PATHNAME', 'run_maintenance_batch_wrapper';
COMMENT ON FUNCTION run_maintenance_batch(text) IS 'Removed. Use maintain.';
CREATE OR REPLACE FUNCTION undo_changes(target regclass, entry text DEFAULT NULL, context text DEFAULT NULL, keep_later text[] DEFAULT '{}', skip text[] DEFAULT '{}')
RETURNS TABLE (table_name text, key text, operation text, kept text[])
LANGUAGE c AS 'MODULE_PATHNAME', 'undo_changes_wrapper';
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS 'Removed. Use revert_changes.';
COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Audits the specified tables, or all tables of a schema, in one audit log.

For a newly audited table, entries are erasable, and an UPDATE logs only the changed columns (`record = changes`). Rollups
and columns whose names suggest a secret are excluded. Write all names as PostgreSQL stores them, without quotes:
`'{User}'` refers to the table `"User"`.

Unless you list them in `tables`, the call skips internal tables and the tables of extensions, modules, migration tools
and other owners. It also skips partitions, inheritance children, unlogged tables, tables without a primary key, and tables
that appear to store secrets. The last applies if the primary key's name suggests a secret, or if the table's name ends in
session, token, credential, authenticator or confirmation, or a plural of these. If you list a table without a primary
key, its entries are not erasable, so it must not have rows of declared people. A table that Citus manages is skipped even if you list it. A listed
table that appears to store secrets is audited too, but a secret primary key must be in the log's option `accepted`.

Repeat the call after each migration. It audits new tables, and excludes new rollups and secrets. A table that is already
audited keeps its log and all other settings, including any columns that you included with `audit_changes`. If nothing has
changed, the call blocks no writes and logs nothing. After a call without `tables`, `status()` warns about the schema's new
tables, and tables without a primary key, until you audit or skip them.

Exclusions are remembered when auditing stops and restarts. A new table inherits the exclusions of an audited table that
had the same name, or whose columns all exist in the new table. Excluding a column does not remove it from existing entries,
so the call warns if the table has any.

Arguments:
- tables: The tables to audit. NULL means all tables of the schema. If auditing of a table was stopped or its triggers were
  disabled, it restarts only if you list the table here. Listing a table also replaces its missing log, and starts to
  fill a column such as `tenant_id` that was added to the log, unless `exclude` has a column of that table.
- schema: The schema of the tables. NULL means the current one.
- skip: Tables not to audit. If they are being audited, that stops. Later calls skip them too, also in a database
  that is loaded from a schema dump. The first call stores that choice in a trigger on the table, and blocks its writers.
- exclude: Additional columns to exclude from the log, each as `table.column`.
- log: The log for newly audited tables. NULL means the one that your tables in the schema use. If there is none, the call creates
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`.
  It also gets `compact_seals`, unless `set_option` would reject that option.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also reports a
foreign key to a table that uses another log, and a name that suggests a cache or a `verification` table. A table whose
log is missing, or that has an unaudited parent or inheritance child, is not `recorded`. The note reports that, and each column of the log that listing the table would fill.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is in both `tables` and `skip`, or an exclusion refers to a table that the call does not cover. A partition
  would have different settings from its table. The schema's tables use several logs, or the log cannot erase records.
  A listed table is an audit log, has a parent that is not audited, or has a primary key that looks like a secret.
  A listed table has rows of declared people, and no primary key.
- 3F000: The schema does not exist.
- 42501: The caller does not own a named table, or may not create a new log's schema or its trigger on `auth.users`.
- 42622: The name `<schema>_audit` is too long.
- 42703: A column does not exist.
- 42P01: A table does not exist.
- 55P03: Concurrent transactions kept the tables from being free together. Pass one table per transaction.
- 55000: `log` is not an audit log.

Example:
SELECT * FROM community_core.audit_tables(tables => '{accounts}');
$$;
COMMENT ON FUNCTION audit_feed(regclass, text, text, text, text, timestamptz, text, text, integer) IS
$$Lists the changes in an audited table or in a whole log, newest first.

It reads the log with the caller's grants and policies. The order is that in which the entries were written. If a trigger
writes the same row again, its entry can be the older one; `audit_history` orders such changes by their values.

The default log has indexes for paging through the whole log, for `key`, for `since`, for `context`,
and for a table's deleted rows. `status()` offers the last two to a large log that lacks them. Each other filter reads the log
backwards until the page is full. For a rare value in a large log, create the matching index: `(table_name, id)` for one
table, `(actor_id, id)`, `(operation, id)` or `(transaction_id, id)`. A row with many entries needs
`(record_id, table_name, id)`.

The index for `context` contains a hash, which a reader who is subject to row-level security cannot use. For such a log,
`status()` offers an index on contexts of up to 1000 bytes.

A log whose primary key is not a number is ordered by its timestamp column. It needs an index that begins with that
column, and entries without a timestamp are omitted.

Arguments:
- target: An audited table, or a log. A log also lists the tables that were dropped or are no longer audited. It omits
  those on which row-level security limits the caller, unless the log has policies or accepts the caller.
- key: A row's primary key as text, or a JSON array for a composite key. It needs a table as `target`.
- actor, context, transaction_id: Return only entries with exactly this value. An actor's uuid may be in upper case. An
  empty string raises a warning; pass NULL to disable the filter.
- operation: `INSERT`, `UPDATE`, `DELETE` or `TRUNCATE`.
- since: Return only entries whose `changed_at` is this time or later.
- before: The last `entry` of the previous page.
- page_size: The number of rows. NULL means all. An entry is never split, so a bulk entry can make a page longer.

Returns: One row for each change of a row, and one for each TRUNCATE. `changed_at` is the start of the transaction.
`version_at` is the time of its last entry, from which `audit_row_at` and `audit_table_at` show the change. `table_name` is the
current name, qualified and quoted. `changes` has `[old, new]` for each changed column, under the name that the column had
then. An INSERT gives `[null, new]` and a DELETE `[old, null]` for all columns. An erased entry has NULL.

Errors:
- 22004: `target` is NULL.
- 22023: The table is a partition or is not audited, an argument is invalid, or the log has no column for a filter.
- 42501: The caller lacks SELECT on the log, or USAGE on its schema.
- 55000: No index orders the log.

Example:
SELECT table_name, key, operation, changes FROM community_core.audit_feed('audit_log', page_size => 2);
$$;
CREATE OR REPLACE FUNCTION "create_bracket_view"(
	"name" TEXT,
	"target" regclass,
	"subject" TEXT,
	"value" TEXT,
	"consent" TEXT,
	"edges" NUMERIC[] DEFAULT NULL,
	"dimensions" text[] DEFAULT '{}',
	"k" INT DEFAULT 5
) RETURNS TABLE (
	"state" TEXT,
	"people" bigint
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_bracket_view_wrapper';
CREATE OR REPLACE FUNCTION "declare_personal_data"(
	"target" regclass,
	"column_name" TEXT,
	"erasure" TEXT DEFAULT NULL,
	"holds" TEXT DEFAULT NULL,
	"exported" bool DEFAULT true,
	"exclude" text[] DEFAULT '{}',
	"condition" TEXT DEFAULT NULL,
	"covers" text[] DEFAULT '{}',
	"stays" bool DEFAULT false,
	"dated_by" TEXT DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'declare_personal_data_wrapper';
CREATE OR REPLACE FUNCTION "erase_audit_record_entries"(
	"target" regclass,
	"key" TEXT,
	"log" regclass,
	"entries" text[]
) RETURNS bigint
LANGUAGE c
AS 'MODULE_PATHNAME', 'erase_audit_record_entries_wrapper';
CREATE EVENT TRIGGER community_core_after_create_trigger ON ddl_command_end
    WHEN TAG IN ('CREATE TRIGGER', 'ALTER TRIGGER') EXECUTE FUNCTION @extschema@.after_ddl();
ALTER EVENT TRIGGER community_core_after_create_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
COMMENT ON FUNCTION forget_rules(regclass) IS
$$Dismisses the `rule_lost` warning for a table that no longer needs the features it has lost.

Use it when a new table reuses the name of an unrelated one, for example. It removes no triggers. Features that the table
still has, and features that moved with a renamed table, continue to be monitored.

It also ends the 30 days in which a new benchmark of the table's columns stays empty after `drop_benchmark`. Do that only if
nobody has read the dropped benchmark.

Arguments:
- target: A table owned by the caller.

Returns: The number of lost features that were dismissed.

Errors:
- 22004: The argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
DROP TABLE likes;
CREATE TABLE likes (food text);
SELECT community_core.forget_rules('likes');
$$;
CREATE OR REPLACE FUNCTION "rebuild_mutual_choice"(
	"choices" regclass,
	"make_matches" bool DEFAULT false
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'rebuild_mutual_choice_wrapper';
COMMENT ON FUNCTION signup_field(jsonb, text) IS
$$Internal. Returns the trimmed text under a key of the sign-up metadata, or NULL if it is blank or not a string.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- key: The key.

Errors: None.

Example:
SELECT community_core.signup_field('{"name": " Ada "}', 'name');
$$;
COMMENT ON FUNCTION signup_text(jsonb, text[]) IS
$$Internal. Returns the first text in the sign-up metadata that is not blank, or NULL.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- keys: The keys, in the order in which they are tried.

Errors: None.

Example:
SELECT community_core.signup_text('{"name": "Ada"}', '{full_name,name}');
$$;
COMMENT ON FUNCTION signup_name(jsonb) IS
$$Internal. Returns the name that a person gave at sign-up, truncated to 100 characters, or NULL.

A value that contains an email address is ignored.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_name('{"full_name": "Ada"}');
$$;
COMMENT ON FUNCTION signup_picture(jsonb) IS
$$Internal. Returns the URL of the picture that a person gave at sign-up, or NULL if there is none or it would run code.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_picture('{"avatar_url": "https://example.org/a.png"}');
$$;
COMMENT ON FUNCTION is_service() IS
$$Internal. Checks whether the caller has the privileges of `service_role` or of the modules' owner.

Within a SECURITY DEFINER function it still checks the original caller.

Errors: None.

Example:
SET ROLE authenticated;
SELECT community_core.is_service();
$$;
COMMENT ON FUNCTION request_user() IS
$$Internal. Returns the claim `sub` of the request if it is a uuid in the format of RFC 9562, or else NULL.

Errors: None.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
SELECT community_core.request_user();
$$;
COMMENT ON FUNCTION refuse(oid, text, text) IS
$$Internal. Raises an error with your own message, instead of PostgreSQL's generic row-level security error.

Write `WITH CHECK (… OR community_core.refuse(tableoid, …))`.

Arguments:
- table_id: The policy's table. If it has another policy for INSERT that may accept the row, the function returns false.
- rule: The error message. It should not reveal information about other people.
- hint: The error's hint, which should suggest one action.

Errors:
- 42501: The row is refused.

Example:
-- This fails:
SELECT community_core.refuse(0, 'only admins add customers', 'Ask an admin.');
$$;
CREATE OR REPLACE FUNCTION refuse_other_person(table_id oid, column_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE WHEN @extschema@.request_user() IS NULL OR @extschema@.is_anonymous_guest()
                THEN @extschema@.refuse(table_id, 'nobody is signed in', 'Sign in first.')
                ELSE @extschema@.refuse(table_id, format('column "%s" must be the id of the person who is signed in', column_name),
                                        'Leave the column out: the database fills it in.') END;
$$;
COMMENT ON FUNCTION refuse_other_person(oid, text) IS
$$Internal. Rejects a row that references someone other than the caller, as `refuse` does.

Arguments:
- table_id: As for `refuse`.
- column_name: The column that references the person.

Errors:
- 42501: The row is refused.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
-- This fails:
SELECT community_core.refuse_other_person(0, 'author_id');
$$;
COMMENT ON FUNCTION forum_setting(text) IS
$$Internal. Returns a setting of the forum or the founders module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address`, `trusted_proxies` or `checkin_days_back`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
$$;
COMMENT ON FUNCTION linkup_setting(text) IS
$$Internal. Returns a setting of the linkup module.

Arguments:
- name: The name after `community_core.linkup_`, such as `minimum_age`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.linkup_setting('otp_attempts');
$$;
COMMENT ON FUNCTION spaces_setting(text) IS
$$Internal. Returns a setting of the spaces module.

Arguments:
- name: The name after `community_core.spaces_`, such as `half_life_days`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.spaces_setting('comment_depth');
$$;
COMMENT ON FUNCTION consent_gated(text) IS
$$Internal. Checks whether a consent category needs an explicit yes, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.consent_gated('benchmarks');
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
CREATE UNLOGGED SEQUENCE IF NOT EXISTS @extschema@.last_value_keeper MINVALUE -9223372036854775808 START 1 CYCLE;
DO $$
DECLARE
    grantee text;
BEGIN
    -- Default privileges must not open the sequence, or a dump would name their roles.
    REVOKE ALL ON SEQUENCE @extschema@.last_value_keeper FROM PUBLIC;
    FOR grantee IN SELECT DISTINCT a.grantee::regrole::text
                   FROM pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
                   WHERE c.oid = '@extschema@.last_value_keeper'::regclass AND a.grantee <> c.relowner LOOP
        EXECUTE 'REVOKE ALL ON SEQUENCE @extschema@.last_value_keeper FROM ' || grantee || ' CASCADE';
    END LOOP;
END
$$;
GRANT SELECT ON SEQUENCE @extschema@.last_value_keeper TO PUBLIC;
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
COMMENT ON FUNCTION revert_changes(regclass, text, text, boolean, text[]) IS
$$Reverts a request or a transaction, keeps all later changes, and reports what stays.

It decides each value alone, and each key of a `jsonb` object. An id stays together with its type column, its content type, and
copies such as `author_name`. An UPDATE omits only the columns of a constraint that it would violate. A restored row gets NULL for
a missing parent only under ON DELETE SET NULL. If a row is not removed or not restored, neither are its children.
A column without a foreign key counts as one if the personal data map declares it, or its name or type column suggests a table, the log shows that the reference
was written or its parent deleted since the request began, and the log's option `ignore_references` does not list it.
One warning lists the undeclared columns that make something stay.
A partial revert raises a warning. If the result could differ from the former state in a way that the log cannot repair, the
call needs the confirmation `inexact <table>`, and the refusal's DETAIL says why.

It writes with the caller's privileges and under row-level security. Its writes are audited, so a revert can be reverted. Their
context begins with `undo of`, unless the session has set one. Rollups and generated columns are recomputed, and identity keys
get their former values. Bookkeeping columns, such as `updated_at` and `lock_version`, never cause a conflict, and each UPDATE
increases `lock_version`. The rows of a deleted and erased person stay deleted, as do the rows that reference them.

Arguments:
- target: The table that the request was about. If none of a transaction's changes to it can be reverted, the whole
  transaction stays, and the same holds for the whole call. If rows were inserted or deleted there, only these count. Its inserted
  rows and their descendants are removed even if another parent of theirs stays, such as a tag or a parent page. Pass the audit log to disable
  these rules.
- entry: An `entry` of `audit_feed` or `audit_history`, which selects its transaction, or a list such as `'{7,8,12}'`, whose
  transactions are reverted as one request. Pass either `entry` or `context`.
- context: A value of `community_core.audit_context`. Its transactions are reverted in all tables of the log, newest first.
- dry_run: If true, the call writes, rolls back, and returns the same result as a real call. It needs no confirmation.
  If nothing is left to revert, it raises the real call's error as a warning. It also checks deferred constraints, and raises
  the error with which the commit would fail.
- confirm: Must contain each value of the result's column `confirm_with`. An item that is not needed is ignored.
  An item such as `set null pages.updated_by_id` treats that key as ON DELETE SET NULL, also in a dry run.
  An item such as `skip jobs` ignores the entries of that table, which may have been dropped.

Returns: For each changed row and transaction, a line for each reason why something stays, and a line for what is written. What
stays comes first. `action` is `restore`, `remove` or `update`, and `columns` lists the columns that the line is about.
`outcome` is `reverted`, `partly reverted`, `already reverted`, `changed since`, `deleted since`, `value taken`,
`still referenced`, `parent missing`, `check violated`, `erased`, `erasure waiting`, `consent`, `person`, `not audited`, `stays with parent`,
`stays with transaction`, or `inexact` for a row that is not written and needs a confirmation. Later releases may add values. `later_entry`, `later_actor` and `later_context` describe the last
entry that is responsible, as far as the caller may select it from the log. `confirm_with` is `partial` if the line's change
stays, a count such as `11 consents` or `1 consent` if it restores a consent, `tree public.pages` if that tree breaks, or
`inexact public.posts`.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `dry_run`, `confirm` or one of its elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The entry or context is unknown, or the request did not change
  `target`. A list of entries is empty or malformed. An item of `confirm` is not a confirmation, or its column is no nullable key.
- 23502: A deleted row has no value for a NOT NULL column.
- 23514: The restored rows would violate a CHECK constraint on a rollup.
- 40001: A concurrent transaction has erased an entry of the request. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the request, or limits
  the caller on a changed table but not on the log.
- 42P01: The table of a `skip` item is unknown.
- 54000: The call would need more than 4 GB of memory.
- 55000: A confirmation is missing. Something stays, and nothing else is left to revert. The context shares a transaction with
  another context. A consent would be restored, and the caller does not own its table, or a rollup or trigger restores it. A required
  value was pruned or stored as a hash, or its column was converted or replaced. The table was truncated or had unaudited changes
  since. The transaction dropped a column, changed a GENERATED ALWAYS key, wrote a table of a module, or inserted or updated a row
  without a primary key. The log lacks `transaction_id`. A `json[]` or `jsonb[]` to write has an array as an element.

Example:
SET community_core.audit_context = 'request 5f2c';
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
RESET community_core.audit_context;
SELECT table_name, key, action, outcome
FROM community_core.revert_changes('customers', context => 'request 5f2c');
$$;
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes the changes that one transaction made to the tables of an audit log.

It is `revert_changes` without confirmations: it reverts the whole transaction exactly, or raises an error and changes nothing.
The error lists what is in the way, and its hint is the call of `revert_changes` to continue with.

Arguments:
- target: An audited table. The caller needs SELECT on its log, and the privileges for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the current transaction has already undone this transaction, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column.
- 23503: A row would reference a deleted row.
- 23505: Another row has taken a unique value.
- 23514: A row would violate a CHECK constraint.
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: Something else would stay, such as a value that has changed since, or `revert_changes` would need a confirmation or
  raise this error.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;
COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Restores one row to the version of an entry, and overwrites any later changes.

It updates the existing row or inserts a deleted one, with the caller's privileges and under row-level security, and writes no
other row. The write is audited with the context `restore of entry <entry>`, unless the session has set one. Without
`overrides`, a row that already has this version is not written.

A column keeps its current value if it is excluded, was added since, or has only a hash in the log. A timestamp such as
`updated_at` gets the current time, and `lock_version` increases by one. Rollups and generated columns are recomputed.
A column requires an override if its former value cannot be restored exactly: a migration has converted, replaced or backfilled
it, a deleted row had a hash or an excluded secret there, a restored column is named after that secret, or it
references a key that another row has taken since.

It warns if the version was never committed, if excluded secrets remain unchanged in an existing row, and if it restores a
deleted row although the audit triggers were disabled for a while.

Arguments:
- target: An audited table with a primary key. The caller needs SELECT on its log, and the privileges for the write.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- entry: An `entry` of `audit_history` or `audit_feed` for this row.
- overrides: An object that maps column names to values, which supply or replace those of the version.
- before: True restores the row as it was before the entry's change, and false as it was afterwards. The entry of a DELETE
  restores the deleted row in both cases.

Returns: The row, with the audited columns that the caller may read.

Errors:
- 22001: The text of `overrides` has more than 16 MB.
- 22004: An argument is NULL.
- 22023: The table is not audited, the key is invalid, the entry belongs to another row, or the row did not exist `before` it.
  `overrides` is not an object, or changes a column of the key, or specifies one that the database computes.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 40001: A concurrent transaction has erased one of the entries. Repeat the call.
- 42501: The caller lacks a privilege, or row-level security hides the row or one of its entries, or limits
  the caller on the table but not on the log.
- 42703: `overrides` specifies an unknown column.
- 55000: The version was erased, belongs to another row of a person whose erasure is waiting, precedes unaudited changes, or a column requires an override. A trigger changed a written value. The
  call would restore a consent to group statistics, or a yes in a mutual choice. The table belongs to a module.
  The write would break a tree, and `overrides` has neither `lft` nor `path`.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Makes columns read-only for clients, while still allowing clients such as ORMs to send whole rows.

Calling it again replaces the lists, and a call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column, and so can the table's triggers. On a module's table, the module's lists remain.

A client's UPDATE that changes a primary key of one column fails, unless `maintained` or `server` lists it. An upsert by another
unique key can send a new value, which is ignored. An upsert on a `maintained` or `server` key finds its row, if the client can read it.
It fails with 23505 if a trigger of yours ends that conflict, because the client's key would then be stored.
A generated column may be listed; PostgreSQL itself keeps clients from writing it.

If a protected column is dropped or renamed, a later column with its name is protected too.
On a partitioned table, that table's owner is exempt, and a row keeps its values when it moves to another partition.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- maintained: Columns that only the owner writes, such as counters. An INSERT gets the default and an UPDATE keeps the
  value, without an error.
- immutable: Columns that cannot be changed after the INSERT. A change raises an error.
- server: Columns that `service_role` writes. For other roles, they behave like `maintained` columns.
- initial: Columns that start at their default, except for `service_role`, and may change later.
- functions: An object that maps columns to the calls that change them. `service_role` may change them directly; other roles
  get an error whose hint suggests that call. A client's new row must have the default. If a trigger chooses the first
  value, list the column in `server` too. An upsert may send the default, which is ignored.

Errors:
- 22004: A required argument is NULL.
- 22023: A column is listed twice.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 55000: An inheritance child of the table has no protection.

Example:
SELECT community_core.protect_columns('posts', maintained => '{like_count}', immutable => '{author_id}');
SET ROLE authenticated;
UPDATE posts SET title = 'Peas', like_count = 1000 WHERE id = 1 RETURNING title, like_count;
$$;
COMMENT ON FUNCTION unprotect_columns(regclass) IS
$$Undoes `protect_columns`, so clients can write every column that their grants allow.

On a module's table, the module's own protection remains.

Arguments:
- table: A table owned by the caller.

Returns: True if the table was protected.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.unprotect_columns('posts');
$$;
COMMENT ON FUNCTION protect_row() IS
'Row trigger of protect_columns. Errors: 42501 for a column that cannot be changed, 23505 for a new row with a client''s protected key, 23514 for a new row that does not start at a default.';
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a function used by the parent that needs a search
path. It also warns if the column has a unique index or a foreign key that can block a deletion, if rollups form a cycle
of tables, or if the parent's rollups differ in `at_commit`.

Arguments:
- parent: The table that stores the value.
- column: The parent's column that stores the value. Without child rows, a count or sum is 0. Other aggregates use the
  column's default if it is a constant, and NULL otherwise.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties. Each aggregate can have `FILTER (WHERE …)`.
  Except for `first` and `last`, it can be wrapped in `coalesce(…, constant)`, if the constant equals the value without child rows.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `child_key` is required, and `parent_key` defaults to the primary key.
  If that key is an identity or has a volatile default, as in `user_stats (id serial, user_id UNIQUE REFERENCES users)`, a
  unique foreign key to the columns that `child_key` references is used instead. In other cases,
  `parent_key` is required if another unique key could be meant.
  To copy a value from a referenced row, pass that row's table as the child, and both keys. `parent_key` need not be unique
  for `min`, `max`, `first` and `last`, if `child_key` is unique, and the parent has a primary key that is not deferrable
  and excludes the column. Such a copy compares the keys under the collation of `child_key`.
- filter: A condition on the child's columns. Only matching rows are included. NULL includes all rows. If the
  aggregate has FILTER too, a row must match both conditions.
- protect: Ignore any value that an INSERT or UPDATE assigns to the column, even from the owner. Foreign key actions
  still apply.
- at_commit: Defer the parent's update until the transaction commits. Until then, the transaction sees the old value.
  This has no benefit if each statement is its own transaction.
- validate: Count the existing rows now, blocking writes, and also row locks and foreign key checks on the parent. For
  large tables, pass false and call `validate_rollups` later. Until then, each write
  recounts the parent rows that it affects, `status()` reports the rollup, and `verify_counters` skips it.

Errors:
- 0A000: The aggregate is not in the list, `coalesce` has another constant, the child is a partition, or a table takes part in inheritance or has ON COMMIT
  DELETE ROWS. Or a column is virtual, or a comparison such as IS DISTINCT FROM cannot use the operator of its type.
- 22004: A required argument is NULL.
- 22023: The column's default is not 0 for a count or a sum, or a NOT NULL column has no constant default.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables, or a partition of the child has another owner.
- 42703: A column does not exist.
- 42710: The column already aggregates other rows.
- 42804: A column or a value has the wrong type. An average needs `numeric(10, 0)` instead of `integer` to be rounded.
- 42830: The tables do not have exactly one foreign key, or the parent's key is ambiguous, or it is not unique and the
  rollup cannot copy a value. Or the column has a foreign key with ON DELETE CASCADE.
- 42P01: An expression refers to another table.
- 42P17: An expression is not immutable, or has a subquery or a literal such as `'now'`.
- 55000: The column's first rollup is a count or sum, and would remove more than half of the stored total.
- 55P03: Concurrent transactions kept the tables from being free together.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
$$;
COMMENT ON FUNCTION declare_rows(regclass, text, text) IS
$$Answers the question of `doctor()` whether the rows of a table are a person's.

The call derives the arguments of `declare_personal_data` from the schema: `holds`, the `condition` of a polymorphic
key, and the columns that look like secrets, which are not exported. It also stores the defaults of the table's other
open keys, so that only a later key raises a question. A second answer for a column replaces the first.

Arguments:
- target: A table of the caller.
- column_name: The column that leads to the person, directly or through a parent row. Or a foreign key that references
  the table, such as `public.orders.address_id` for `addresses`. Or a column with personal values, such as `signature`.
- answer: `own` exports the rows, and erases their log entries with the person. `shared` exports them too, but erases only
  the entries of deleted rows, and those with former values of personal columns. `no` exports nothing, and erases at
  most what the column's default does. For a referencing key, `no` declares
  that the table has nobody's rows.
  `personal` is for a column that is no key: its former values are erased from the log with the row's person, even if
  the row stays. For such a column, `no` declares that it is not personal, even if a removal overwrites it.

Errors:
- 22004: An argument is NULL.
- 22023: The answer is unknown, the column cannot lead to a person or fits several tables of people, the answer for a key is
  `personal`, or that for a person's id without a foreign key is `no`. Or the column has no foreign key, and is not named like an id.
- 42501: The caller does not own the table, or that of the referencing key.
- 42703: The column or key does not exist.
- 42809: The relation is not a table.
- 55000: As for `declare_personal_data`.

Example:
SELECT community_core.declare_rows('notes', 'member_id', 'shared');
SELECT exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION declare_parent(regclass, text, regclass) IS
$$Declares that a column without a foreign key contains the primary key of a parent row.

The rows are exported and erased with their parents, but those of a polymorphic key only once it has a condition.
`undeclare_personal_data` removes the declaration.

Arguments:
- target: A table of the caller.
- column_name: The column that refers to the parent.
- parent: A table of the same owner, with a primary key of one column.

Errors:
- 22004: An argument is NULL.
- 22023: The tables have different owners.
- 42501: The caller does not own the table.
- 42703: The column does not exist.
- 42804: The column cannot be compared with the parent's key.
- 55000: The parent has no primary key of one column, or as for `declare_personal_data`.

Example:
CREATE TABLE carts (id int PRIMARY KEY, member_id bigint REFERENCES members);
CREATE TABLE cart_lines (cart_id int, title text);
SELECT community_core.declare_parent('cart_lines', 'cart_id', 'carts');
SELECT column_name, holds FROM community_core.personal_data() WHERE table_name = 'public.cart_lines';
$$;
COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases a person's values from the audit logs, without deleting the person's row.

Call it in the transaction that anonymizes the account, or afterwards. If that transaction writes more entries, its
commit repeats the erasure. Later updates are erased automatically only if the person meets `deleted_if`. A repeated call
within 30 days erases them, also in rows that have lost their key by SET NULL and have no new owner. The option
`erase_after` delays neither this call, nor a deletion of the person in the next 30 days.

In rows that outlive the person, the call erases the entries with former values of personal columns. If the table has the
option `is_actor`, it also erases the person as the actor.

The call changes none of your tables, and applies only to tables
that are audited as erasable. If more of the person's rows are deleted in the next 30 days, `maintain()` erases their
entries within a day. A role with EXECUTE on this function can erase every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the numbers of erased and of retained log entries. Entries are kept if they are not
erasable, or belong to a live row that is shared, even if its key is NULL by now, or to a live child that is not exported.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A log is under a legal hold, at the call or when the commit repeats it.

Example:
SELECT community_core.audit_changes('members', erasable => true);
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.erase_person('members', '77');
$$;
COMMENT ON FUNCTION verify_erasure(regclass, text, text[]) IS
$$Searches all tables and audit logs for what is left of a person.

It searches for the id in the columns of the personal data map, and in columns with similar names. It uses the caller's
privileges, and warns about each table that the caller cannot read or that row-level security filters. A table's owner
sees all its rows, even under FORCE ROW LEVEL SECURITY. Children of deleted parents can only be found for 30 days after
the erasure. Outside that period, the call warns.

It also warns about tables whose rows were deleted in the same transaction as the person, but still have values in the
log. These rows may belong to other people. While `erase_after` or `deleted_if` delays the person's erasure, the call lists
their entries, and warns with the deadline.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Strings such as an email address. They are matched case-insensitively inside any text column, array or JSON string.
  Columns of type `bytea` are not searched.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that contain values,
`key` for entries whose composite key contains the id, and `actor` for entries that the person made.

Errors:
- 22004: An argument or a string is NULL.
- 22023: The table is not declared, or a string is empty.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE. Or nothing was found, but the caller cannot read all rows, or all log entries, of a
  table on the personal data map.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION looks_like_card_number(text) IS
$$Internal. Checks whether a text contains a number that looks like that of a payment card.

The number has the start and length of a card network, passes the Luhn check (ISO/IEC 7812-1), and is written together
or grouped as on a card. Times, dated references, hashes and UUIDs do not match.

Arguments:
- text: The text. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.looks_like_card_number('paid with 4111 1111 1111 1111');
$$;
COMMENT ON FUNCTION uuid_v7() IS
$$Internal. Returns a new time-ordered id (RFC 9562, version 7).

The ids of one session are strictly increasing.

Errors: None.

Example:
SELECT community_core.uuid_v7() AS earlier \gset
SELECT community_core.uuid_v7() > :'earlier' AS is_later;
$$;
COMMENT ON FUNCTION automod_config_fault(text, text) IS
$$Internal. Returns the first error in the config of an automod rule, with its path, or NULL if there is none.

Arguments:
- rule_type: `rate_limit` (with the keys `count` and `seconds`), `first_post` (`count`), `banned_domain` (`domains`) or
  `trust_score` (`minimum`).
- config: JSON text. Every type also accepts `action` (`refuse` or `hold`), `message`, and `content` (a list of `post`,
  `answer` and `comment`). If NULL, the result is NULL.

Errors:
- 22001: `config` has more than 4 MB.

Example:
SELECT community_core.automod_config_fault('rate_limit', '{"count": 5}');
$$;
COMMENT ON FUNCTION automod_verdict(text[], text[], float8[], text, text[]) IS
$$Internal. Checks a text against automod rules.

A rule that rejects the text takes precedence over one that holds it for review. A NULL argument gives no row.

Arguments:
- rule_types, configs: The rules, as for `automod_config_fault`.
- facts: A number for each rule: the author's writes within the seconds of a `rate_limit`, published texts for
  `first_post`, or points for `trust_score`. NULL counts as 0.
- content_type: `post`, `answer` or `comment`.
- texts: The parts of the text.

Returns: The position of the deciding rule (from 1), `refuse` or `hold`, and its message. There is no row if no rule is
broken.

Errors:
- 22023: A config is invalid, or the lists have different lengths.

Example:
SELECT * FROM community_core.automod_verdict('{first_post}', '{"{}"}', '{0}', 'post', '{Hello}');
$$;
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
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. Use this function to specify a custom mapping,
or to change the settings of one table's audit triggers (its recording).

Entries are written with the privileges of the table's owner. An UPDATE that changes only excluded columns is not logged.
A value larger than 1,000,000 bytes, or with more than 32 MB of JSON text or 1,000 levels, is logged as its SHA-256 hash and
its length. Virtual columns are not logged. Columns that look like secrets are excluded, also those that a migration adds,
until the log's option `accepted` lists them and the call is repeated.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` leaves that
setting unchanged. An exclusion ends only if the log's option `accepted` lists the column, also after `stop_audit_changes`.
Adding one raises a warning if the table has entries, because they retain the column's values.

Arguments:
- target: A table owned by the caller. Its owner needs INSERT on the log. Its partitions are audited too.
  The parent of a partition or an inheritance child must be audited first.
- log: A log made by `create_audit_log`. NULL means the table's current log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` specifies another schema for a new log.
- mapping: An object that maps log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` chooses each column's contents by its name. Any other mapping must list every column to fill.
- exclude: Columns to exclude from the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. An entry that was written without it can never be erased.
  NULL keeps the current setting. For a new recording, it means true if the table's key and the log allow that.

Errors:
- 22004: `target` or `exclude` is NULL.
- 22023: The mapping is invalid, or the table is an audit log or one of its internal tables. Its parent is not audited, its
  primary key looks like a secret, or it has rows of declared people that could never be erased and `erasable` is NULL.
  The call would log an excluded column that the log has not accepted.
- 42501: The caller does not own the table, or a new log needs a trigger on `auth.users` that the caller may not create.
- 42703: A column does not exist.
- 55000: The table is not an audit log.

Example:
SELECT community_core.audit_changes('accounts');
INSERT INTO accounts VALUES (1, 'ada', 'secret');
SELECT operation, new_data FROM audit_log WHERE table_name = 'accounts';
$$;
COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
$$Lists the recorded changes of one row, oldest first.

It reads the log with the caller's grants and policies.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: The log. It is required only if the table is no longer audited.

Returns: One row for each change. A column that the log does not record is NULL.

Errors:
- 22004: `target` or `key` is NULL.
- 22023: The table is a partition or is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row-level security limits the caller on the table but not on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It computes the row forwards from its earlier entries, or backwards from the later ones and the current row. It reads the
current row only if the caller may select it.

The result has the columns that existed at that time. A column that has since been dropped or excluded, and whose value no
entry has, is omitted with a warning.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- at: The point in time. Pass an entry's `changed_at` (the start of its transaction) to get the row before that change, or
  its `version_at` from `audit_feed` to get the row afterwards.
- log: The log. It is required only if the table is no longer audited.

Returns: The row, or NULL if it did not exist then or was erased. Also NULL if `key` is NULL, or if the log's policies show
the caller no entry of a row that the caller cannot select either.

Errors:
- 22004: `target` or `at` is NULL.
- 22023: The table is a partition or is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row-level security hides some of the row's entries, or it limits the caller
  on the table but not on the log.
- 55000: The row is not certain. Unaudited changes (a gap), a conversion, a TRUNCATE or pruning lie on both sides of the time,
  the caller may not select the current row, or nothing shows the order of one transaction's changes.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and records the erasure in the hash chain.

It also erases the row's entries under its former keys, but not those of other rows that had such a key.
The key, time and actor are retained. The commit also erases the entries that the transaction writes about the row after
the call, but not those of a new row with the same key. Delete or overwrite the row by then, because a later transaction
would log its values again.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: One log to erase from. NULL means the table's log and those that it used before.

Returns: The number of entries that were `erased`, and of those `kept` because they were written without the option
`erasable` of `audit_changes`, or because unaudited changes leave open whether those under a former key are this row's.
`kept` is NULL if the call skipped a log of another role.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is a partition or is not audited, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A legal hold defers a log's erasures. The commit raises this if it has more to erase, and the
  hold was placed after the call.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;
COMMENT ON FUNCTION erase_audit_record_entries(regclass, text, regclass, text[]) IS
'Internal. Works like erase_audit_record, but only on the listed entries. The hint for expired values calls it.';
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
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table or view with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns of missing statistics. It blocks writes to
the table until the transaction ends.

For a view, the call creates triggers on each table whose rows it can trace to one person, by the person's id or through one unique key. It
refuses the view if another table can end a consent or remove a person's row. Such a table may supply the value or a dimension, and a notice
reports that it is read only once a day. A later error in the view fails no write, but hides the benchmark until a refresh succeeds.
The call warns of a subquery that groups by another key than the person's id, because each write would read its whole table.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table or view, which the caller must own. A view and all relations that it reads must have one owner.
- subject: The column with the person's id: a uuid, an integer or a string. In a table, it needs a unique index of its own.
- value: A column, or an expression over the row, that gives a number or a boolean. It runs as the table's owner.
  Each divisor that is not a constant is wrapped in `NULLIF(divisor, 0)`, so that a division by zero gives NULL.
- consent: A boolean column or expression, which is treated in the same way. NULL means no.
- dimensions: Up to 4 columns to group by. None may be named `subject`, `value` or `observed_at`. People with NULL in a
  dimension count only in wider groups, and a notice reports the column if there are at least k of them.
- k: The minimum group size, at least `community_core.min_k`.
- minimum, maximum: The range of the value, which defaults to 0 and 1 for a boolean. Statistics are rounded to steps of at
  most 1 % of the range, and values outside it are excluded. A range that spans at most 100 disables the protection of dominant values.
- dry_run: Changes nothing and blocks no writer, but requires a read-write transaction. The call returns the states after
  all cooldowns. It warns if the real call would start a 30-day cooldown, and reports if former values would stay published.

Returns: The number of people in each `state` that occurs: `included`, `no consent`, `no value`, `outside the range`,
`waiting`, `in cooldown`, `equal or dominant values` or `not eligible`.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, or an expression may read other rows. Or the view could miss a
  withdrawal, has several rows for one person, or lacks `security_invoker` although `anon` or `authenticated` may use it.
  Or the table has inheritance children, or a dimension compares without case.
- 2BP01: The dimensions change while a view reads the benchmark.
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
- 42501: The caller does not own the target, or the view reads a relation of another owner.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710: Another benchmark or bracket view publishes the same column.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.benchmark_table('pay', 'staff', 'id', 'salary', 'shares');
$$;
COMMENT ON FUNCTION create_bracket_view(text, regclass, text, text, text, numeric[], text[], integer) IS
$$Creates a view of group statistics for a small site, which depend only on the bracket of each person's value.

The view is not anonymous: a reader who compares its rows, or reads it repeatedly, can learn a person's bracket. It has the
dimensions, `contributors`, `average` and `median`, follows each write at once, and belongs to the table's owner. Readers
need only SELECT on it, and see the groups of all tenants, whatever the table's policies. A group is hidden if more than a tenth of its
people are beyond the edges, or if their brackets are too wide for an accurate average.

A repeated call replaces the view and keeps its grants. DROP VIEW removes it, and must precede a change of the dimensions or of
the types of the columns that it reads. The call may extend or merge the brackets, but not split one.

A migration that replaces the table, or a column that the view reads, must repeat the call in the same transaction. `status()`
reports a view that CASCADE has dropped.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table, which the caller must own.
- subject: The column with the person's id: a uuid, an integer or a string. It needs a unique index of its own.
- value: A stored column of an integer, float or numeric type, by its name or as SQL spells it. For an expression, add a
  stored generated column.
- consent: A boolean column or a leakproof condition, such as `agreed_at IS NOT NULL`. NULL means no.
- edges: 3 to 21 ascending numbers from -1e30 to 1e30. A bracket includes its lower edge, and the last one also its upper edge. A
  value beyond the edges counts in the nearest bracket. Each bracket of an integer column must contain three integers.
  NULL means brackets that grow by a quarter each, and so reveal a value within about 12 %.
- dimensions: Up to 4 stored columns to group by, other than the value. None may be named `contributors`, `average` or
  `median`. NULL marks a total, so people with NULL in a dimension count only in wider groups.
- k: The minimum group size, at least `community_core.min_k`. `contributors` is rounded down to a multiple of it.

Returns: The number of people in each `state` that occurs: `included`, `beyond the edges`, `no consent`, `no value` or
`not eligible`. The statistics contain the first two.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, the consent is not leakproof, or it or a dimension reads a
  virtual column. Or the edges split a published bracket, or the table forces row-level security that can hide rows from its owner.
- 42501: The caller does not own the table, or the view has another owner.
- 42703: A column does not exist, or the value is an expression.
- 42804: The subject, the value or the consent has the wrong type, or the value is a virtual column.
- 42809: The target is not a table.
- 42710: Another bracket view or a benchmark publishes the same column.
- 42710, 42P07: The name belongs to another tenant's view, or to a relation that is not a bracket view.
- 42P16: The dimensions differ from those of the existing view.
- 55000: A benchmark has published the column in the last 30 days.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.create_bracket_view('pay', 'staff', 'id', 'salary', 'shares');
SELECT * FROM pay;
$$;
COMMENT ON FUNCTION benchmark_once(text, text[], integer, double precision, double precision, text) IS
$$Returns k-anonymous group statistics for a closed survey round or another one-off query.

Each group is returned with all of its consenting people, or hidden. Store the result, and never publish the same values
again. A notice lists the hidden groups with their reasons; do not show it to readers.

Arguments:
- source: A query that returns `subject` (an id of any sortable type), `value` (a number or a boolean), `consent` (a
  boolean), the dimensions, and optionally `series`, such as the question. It runs once, with the caller's privileges. Only
  rows with a value and a true consent are included, and a false consent excludes all rows of that person.
- dimensions: Up to 4 other columns of the source to group by. The groups of earlier dimensions take precedence. The
  call warns if the sizes of other groups hide a group of at least 10 times k people in a later dimension.
- k: The minimum group size, at least `community_core.min_k`. Even if that setting is lower, a group needs 3 people.
- minimum, maximum: The ends of a scale, which default to 0 and 1 for a boolean. A range that spans at most 100
  disables the protection of dominant values.
- unanimous: `hide` or `show`, for groups whose members all give the same answer, or all but one.

Returns: The columns of `benchmark`. Averages have at least three significant digits, and quantiles at least two.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, a value is outside the range, a subject or series is NULL, or a person has several rows in one series.
- 42601: The source is not a query.
- 42703: The source lacks a column.
- 42804: The value or the consent has the wrong type.
- 53200: The answers do not fit into memory.

Example:
SELECT dimensions, contributors, average FROM community_core.benchmark_once(
    'SELECT n AS subject, 1 + n % 5 AS value, true AS consent, n % 2 AS team FROM generate_series(1, 14) AS n',
    dimensions => '{team}', minimum => 1, maximum => 5);
$$;
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark from any query, or repairs or changes the benchmark of that name.

Changing the dimensions, the rounding or the category, or increasing k, excludes the published people for a cooldown of 30 days.
So does adding or removing the column `series`, or a subject with other ids. After a change of the value, a row can keep
the former values, or be hidden, for a month or longer. If a dropped benchmark has published the same column, the new one stays empty for 30 days.

A series that remains readable for more than 30 days can reveal the answers of people who leave. Publish closed survey
rounds with `benchmark_once` instead.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table. Without a schema, the call refuses to replace a benchmark of another schema's tables, so
  each tenant needs its own side schema.
- source: A SELECT that returns `subject` (a uuid, an integer or a string), `value` (a number), `observed_at timestamptz`
  and a column for each dimension. The latest value of each subject is used, and none if the latest rows differ. With a column `series`, such as a question,
  each series has values and statistics of its own, and rows without a series are ignored.
- dimensions: Up to 4 columns of the source to group by.
- consent_category: The category in the consent table or view.
- k: The minimum group size, at least `community_core.min_k`.
- consent: A table or view with `user_id`, `category text` and `enabled boolean`. A person consents who has a true
  `enabled` in the category, and no false one. Create a view `WITH (security_invoker)`, as the owner of its tables. NULL
  means `consent_preferences` in the benchmark's schema.
- watch: The tables of the source and of a consent view, as `{"table": "column with the person's id"}`. Without it, every refresh reads the
  whole source, and only a withdrawn consent takes effect before the next refresh. A change in an unlisted
  table takes effect at the first refresh of the next day.
- minimum, maximum: The range of the value. Statistics are rounded to steps of at most 1 % of it, and values outside it are excluded.
- band: The number of contributors is rounded down to a multiple of it. NULL means k.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid. Or the consent view reads no watched table, or is open to app roles without
  `security_invoker`. Or `watch` omits a table with people's ids that the consent view reads, or an inheritance child.
  Or a dimension or the series compares without case.
- 2BP01: The dimensions change while a view reads the benchmark.
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
- 42501: The caller does not own the tables, or they and the consent view have different owners.
- 42601: The source is not a query.
- 42703: A column does not exist.
- 42804: A column has the wrong type.
- 42P01: A table does not exist.
- 42710: Another benchmark or bracket view publishes the same column.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
SELECT community_core.create_benchmark('public.overall',
    'SELECT user_id AS subject, score AS value, created_at AS observed_at FROM scores',
    watch => '{"scores": "user_id"}', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('public.overall');
SELECT contributors, average FROM community_core.benchmark('public.overall');
$$;
COMMENT ON FUNCTION drop_benchmark(text) IS
$$Drops a benchmark with its triggers, views and tables.

If it has published anybody, a new benchmark of the same column stays empty for 30 days. `forget_rules` on the table of that
column ends the wait, which is safe only if no reader has seen the statistics.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Errors:
- 2BP01: A view reads the benchmark.
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.drop_benchmark('public.by_stage');
SELECT count(*) FROM community_core.benchmarks();
$$;
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It reports how many people are in several groups or have several rows with the same latest time, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again, and warns of missing statistics. The first refresh of each day (UTC) reads the whole source
  automatically if the consent is a view, or if the source uses the clock, a function that is not immutable, or a table that is
  missing from `watch`. For such a source, so does a refresh that finds a new series or doubles the number of people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone. If the target of `benchmark_table` is a view, a refresh that fails also returns false with a warning, and hides the benchmark.
Any other benchmark raises the error.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

A withdrawal suppresses the person's block, a set of at least k people who are published together, in the same transaction.
A group is hidden if it includes a smaller share of its people than the option `min_coverage`, or if its margin of error exceeds `max_error`.
If a consent can expire without a write, all groups are hidden two days after the last refresh.
With the option `brackets`, each call reads the whole source instead, and returns only `contributors`, `average` and `median`.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` contains the series and the values of the group; a total has no such values. `contributors` is
rounded down, and the statistics are rounded. A quantile is NULL if fewer than k people are beyond it, and the median if
fewer than k are outside its window. `released_at` is the day (UTC) on which the oldest values in the group were
current.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, contributors, average, median FROM community_core.benchmark('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_coverage(text) IS
$$Returns the reason why each group of a benchmark is not published.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `reason` is NULL for a published group. `people rest` means the 30-day cooldown, which ends for enough people
on `back_on`. Only the owner sees `people` (who consent), `published` (who are in the statistics), and the groups with another
reason: `too few people`, `too few people for a total`, `equal values`, `a value dominates`, `people are in wider groups`,
`waiting for the monthly deal`, `below min_coverage`, `margin of error above max_error`, `brackets are too wide`,
`values are beyond the edges`, `not refreshed for two days`, or `this transaction has withdrawn a member`.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, reason, people FROM community_core.benchmark_coverage('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's position in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row.

Any role can set that claim, and so ask about any person. Grant EXECUTE only to a role whose claims your server sets.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks EXECUTE, or SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000039"}';
SELECT * FROM community_core.benchmark_position('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
$$Compares the published statistics of each group with the true ones, for the benchmark's owner.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source, including values outside the range. False uses the values of the last refresh, which are all within the range.

Returns: `people` is the number who consent and have a value, and `covered` is the share of them that is published. The
published statistics of a hidden group are NULL. `is_far` marks an average whose difference exceeds the option `max_error`
times the true average, and five rounding steps.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
$$Declares how the columns of a table are validated and normalized.

Calling it again replaces the declaration. On a module's table, the module's rules and quota remain. If a column is dropped or
renamed, a later column with its name gets its rule.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- columns: An object that maps columns to rules. A rule is a kind with an optional limit, such as `text 300`. The kinds are
  `text`, `name`, `code`, `slug`, `tag`, `currency`, `zone`, `email`, `phone`, `link`, `list`, `json` and `finite`.
- checks: An object that maps CHECK constraints to error messages, each beginning with a column name. Messages for
  value lists, ranges and lengths are generated automatically.
- quota: The daily quota that a member's new rows count against. The table must be in a module's schema.

Errors:
- 22004: A required argument is NULL.
- 22023: A rule or the quota is unknown, or would weaken that of the table's module.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: A rule does not fit the column's type.
- 428C9: A column is generated.
- 42P01: The table has a quota and is outside a module's schema.
- 55000: An inheritance child of the table has no rules.

Example:
SELECT community_core.create_value_rules('contacts', '{"email": "email", "note": "text 500"}');
-- This fails:
INSERT INTO contacts (id, email) VALUES (1, 'ada');
$$;
COMMENT ON FUNCTION drop_value_rules(regclass) IS
$$Removes the value rules and the quota of a table, except those of its module.

Arguments:
- table: A table owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_value_rules('contacts');
SELECT count(*) FROM community_core.value_rules('contacts');
$$;
COMMENT ON FUNCTION email_spellings(text) IS
$$Internal. Returns the spellings of an e-mail address that reach the same mailbox: as given, and with its domain in Unicode and in
ASCII.

Arguments:
- address: The address. If NULL, the result is NULL.

Errors:
- 22001: `address` has more than 64 kB.

Example:
SELECT community_core.email_spellings('ada@xn--bcher-kva.example');
$$;
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It swaps the ids of existing rows where necessary, and warns that their direction is lost. It also warns about a missing
unique key, and about a column whose name may refer to one side of the pair.

It sets both columns NOT NULL, unless the column's
foreign key is ON DELETE SET NULL or SET DEFAULT, or is deferrable without an action. If existing rows cause an error, its
hint contains a query that lists them. Calling it again repairs the trigger and the constraint.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- a, b: Two columns of the same sortable type.

Errors:
- 22004: A required argument is NULL.
- 23505: A pair exists in both orders and must be unique.
- 23514: A row pairs a person with themself.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The columns have different types.
- 42883: The type is not sortable.
- 42P16: The table has a column for each side, such as `user1_note` and `user2_note`, or the ids reference different tables.
  Or it looks like a symmetrical many-to-many table of Django, and has no CHECK on both ids. Or the ids have roles such as
  `blocker_id`, and no valid CHECK orders them.
- 55000: Swapping existing rows would repeat a pair, or the table has a column that may depend on their direction: any
  except times and keys. Or an inheritance child is no canonical pair.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. If you delete one while both yeses stand, both people must withdraw and say yes again to renew it.
Choices that already exist are included. Each pair in which somebody says yes has a row in the internal
table `<choices>_mutual` (the side table), which only the owner can read.

Calling it again repairs the triggers, including after a rename. Like a migration that rewrites the choices, it also
creates the matches that the side table has not recorded, for example after a bulk load that bypassed the triggers.
Deleted matches do not return, unless the side table is lost or the ids have changed. The call never moves the side table.
To move it to another schema, call `drop_mutual_choice` first.

If the side table is in the same schema as the choices, PostgreSQL refuses to drop it separately. A dump does not preserve
this protection, so after a restore `doctor()` reports the table until `maintain()` or `protect_side_tables()` has run.
In a separate schema, only DROP with CASCADE can remove the side table. That raises a warning, and no matches are created
until you repeat this call.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table owned by the caller, unique on (scope, chooser, target).
- scope: Columns of both tables that must be equal in the two choices, such as an event's id. Pass `'{}'` for none.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  enforce a < b. Its other columns need a default or must allow NULL.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The column types are incompatible.
- 42P07: The name of the side table is taken.
- 42P16: A column is nullable, or `chooser` and `target` reference different tables.
- 55000: A constraint or default is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Rebuilds the internal side table of a mutual choice from the choices.

Call it if the side table is damaged. The event triggers call it after a change of types.

Arguments:
- choices: A table owned by the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.
  By default, no match is inserted.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
CREATE OR REPLACE FUNCTION create_counter(
    child regclass, child_keys text[], parent regclass, counter text, parent_keys text[], filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, counter, 'count(*)', child, child_keys, parent_keys, filter)
$$;
CREATE OR REPLACE FUNCTION create_counter(
    child regclass, child_key text, parent regclass, counter text, filter text DEFAULT NULL, parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter,
                                         pg_catalog.string_to_array(parent_key, ''), filter)
$$;
CREATE OR REPLACE FUNCTION create_sum(
    child regclass, child_keys text[], value text, parent regclass, sum text, parent_keys text[], filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, sum, pg_catalog.format('sum(t.%I)', value), child, child_keys, parent_keys, filter)
$$;
CREATE OR REPLACE FUNCTION create_sum(
    child regclass, child_key text, value text, parent regclass, sum text, filter text DEFAULT NULL,
    parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_sum(child, pg_catalog.string_to_array(child_key, ''), value, parent, sum,
                                     pg_catalog.string_to_array(parent_key, ''), filter)
$$;
CREATE OR REPLACE FUNCTION create_average(
    child regclass, child_keys text[], value text, parent regclass, average text, parent_keys text[],
    count text DEFAULT NULL, filter text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_rollup(parent, count, pg_catalog.format('count(t.%I)', value), child, child_keys, parent_keys, filter)
    WHERE count IS NOT NULL;
    SELECT community_core.create_rollup(parent, average, pg_catalog.format('avg(t.%I)', value), child, child_keys, parent_keys, filter)
$$;
CREATE OR REPLACE FUNCTION create_average(
    child regclass, child_key text, value text, parent regclass, average text, count text DEFAULT NULL,
    filter text DEFAULT NULL, parent_key text DEFAULT NULL)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_average(child, pg_catalog.string_to_array(child_key, ''), value, parent, average,
                                         pg_catalog.string_to_array(parent_key, ''), count, filter)
$$;
CREATE OR REPLACE FUNCTION drop_counter(child regclass, child_keys text[], parent regclass, counter text)
RETURNS void STRICT LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF EXISTS (SELECT FROM community_core.rollups(drop_counter.parent) r
               WHERE r.column_name = counter AND (r.child::regclass, r.child_key) <> (drop_counter.child, child_keys)) THEN
        RAISE undefined_object USING
            MESSAGE = format('column "%s" of %s counts no rows of %s by this key', counter, parent, child),
            HINT = 'SELECT * FROM community_core.rollups()';
    END IF;
    PERFORM community_core.drop_rollup(parent, counter);
END
$$;
COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the number of its child rows.

It calls `create_rollup` with the aggregate `count(*)` and the default options, so direct writes to the column are
ignored. Calling it again repairs the counter.

Arguments:
- child: The table whose rows are counted.
- child_key: The child's column that refers to the parent.
- parent: The table that stores the value.
- counter: The parent's column for the count.
- filter: A condition on the child's columns. Only matching rows are counted. NULL counts all rows.
- parent_key: The unique column of the parent that `child_key` refers to. NULL means the column that the foreign key
  references, or else `id`.

Errors: Those of `create_rollup`.

Example:
SELECT community_core.create_counter('comments', 'post_id', 'posts', 'comment_count', filter => 'deleted_at IS NULL');
INSERT INTO comments (id, post_id) VALUES (4, 2);
SELECT id, comment_count FROM posts ORDER BY id;
$$;
COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
$$Removes a counter, sum or average. The column keeps its last values.

It calls `drop_rollup`. A call with a NULL argument does nothing.

Arguments:
- child, child_key, parent: As in the call that created it.
- counter: The parent's column.

Errors:
- 42501: The caller does not own the table.
- 42704: The counter does not exist.

Example:
SELECT community_core.drop_counter('likes', 'post_id', 'posts', 'like_count');
SELECT count(*) FROM community_core.counters('posts');
$$;
COMMENT ON FUNCTION maintain_counter() IS
'Trigger function of a counter''s child. create_rollup attaches it.';
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, which protects rollup columns and recounts rows that are new or have a new key. create_rollup attaches it.';
COMMENT ON FUNCTION declare_people(regclass) IS
$$Declares the table that contains your users, so that their data can be exported and erased.

Each column that references the table is added to the personal data map, including those of later migrations. A key whose
rows may be somebody else's is an open question, which blocks the export until `declare_rows` answers it. One notice gives
their number, and `doctor()` prints one statement with the tables that need your decision.

Seven days after the deletion of a person, `maintain()` erases the values of their rows from the audit logs. This applies
to tables that are audited as erasable, and to those that were until you skipped or stopped them. The log option
`erase_after` changes that time. The table's option `deleted_if` makes an UPDATE count as the deletion, and with `is_actor` the person is
erased as the actor too.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The mapped columns that lead to these people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42804: The primary key has another type.
- 42809: The relation is not a table.
- 55000: The table has no primary key of one column, or an audited table with these people's rows is not erasable and
  was not given `erasable => false`.

Example:
SELECT * FROM community_core.declare_people('members');
$$;
COMMENT ON FUNCTION undeclare_people(regclass) IS
$$Undoes `declare_people`, and changes no row.

Declarations made with `declare_rows` or `declare_personal_data` are retained.

Arguments:
- table: A table of the caller.

Returns: True if it was a table of people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.
- 55000: At the commit, if erasures of the table's people are waiting and it has not been declared again.

Example:
SELECT community_core.undeclare_people('members');
$$;
COMMENT ON FUNCTION export_person_of(regclass, text) IS
$$Returns the rows of one person of a declared table of people.

It reads each table as its owner, and omits the columns that look like secrets. A role with EXECUTE on this function can export every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text. An unknown id gives no rows.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared, or a declared column cannot be followed to the person.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A question about these people's rows is open. The hint has the questions.

Example:
SELECT * FROM community_core.export_person_of('members', '42');
$$;
COMMENT ON FUNCTION person_deleted() IS
'Trigger function of declare_people. It queues the erasure of a deleted or marked person.';
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Declares a column that links rows to a person, such as `user_id`, so that the rows are exported and erased with that person.

A declaration replaces the column's default entirely. Columns that look like secrets are never exported, unless
`covers` has them.

Arguments:
- target: A table of the caller.
- column_name: The column that contains a person's id or references a person's row. It is never a column of personal values.
- erasure: A sentence that describes what an erasure does. The default is derived from the column's foreign key.
- holds: What the column contains: `person` (an id), `address` (an email address), `parent` (a foreign key to a person's
  row), `owned` (a foreign key to a row that belongs to this one, such as an order's address), `copy` (a string or
  document that may mention people, and is never exported) or `nobody`. `nobody` exports and erases nothing. On the
  primary key it applies to the whole table, until the table gets a new key to people. Index `lower(column)` for an address.
  The default is `person`, unless the column has no foreign key, is no uuid and is not named like an id.
- exported: Includes the rows in the export.
- exclude: Columns to exclude from the export.
- condition: An SQL condition that exported rows must meet.
- covers: Further columns that `erasure` describes. They are exported even if they look like secrets.
- stays: Marks columns that can still identify the person after the erasure. `erasure` then gives the reason.
- dated_by: For an address, the column with the row's timestamp. A former address then matches the rows from the time when
  the person had it. Without this column, or where it is NULL, only the current address matches.

Errors:
- 22004: A required argument is NULL.
- 22023: The arguments do not fit together, the column fits several tables of people, or it needs `holds`.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42809: The relation is not a table.
- 55000: The call would add an audited table to the map that is not erasable and was not given `erasable => false`. Or a
  polymorphic key is already declared for another table.

Example:
SELECT community_core.declare_personal_data('notes', 'user_id', exclude => '{id}');
SELECT column_name, exclude, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION account_identifiers(jsonb) IS
$$Internal. Returns the identifiers in a row of `auth.users`.

Arguments:
- account: The row, as a document.

Returns: Each identifier with its kind: name, address, unconfirmed address or number.

Errors: None.

Example:
SELECT * FROM community_core.account_identifiers('{"email": "ada@example.org"}');
$$;
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Creates a policy that deletes, clears, anonymizes or summarizes rows after a retention period.

Calling it again changes the policy. To change its condition or its columns, pass its `name`. A new policy also erases the
expired values from the table's audit log, unless the table has the option `erase_log`.

Arguments:
- target: An ordinary or partitioned table owned by the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. Rows in which it is NULL never expire.
- keep: The retention period. Without days or months, it must be a whole number of minutes, and at least ten.
- action: `delete`, `null`, `anonymize` or `summarize`.
- columns: For `null`, a list of columns. For `anonymize`, an object that maps columns to SQL expressions. For `summarize`,
  an object that maps columns of `summary` to SQL expressions: count, sum, min and max are accumulated, and the others are
  the unique key.
- summary: The table that `summarize` writes.
- condition: An SQL condition that a row must also meet. Names in expressions are resolved by this call.
- log: The audit log, in the table's schema, that records each batch. It is created if it is missing.
- name: The policy's name, 1 to 53 bytes long and unique within the table. NULL means `<action>_<age_column>`.

Returns: The policy's name.

Errors:
- 0A000: A comparison such as IS DISTINCT FROM cannot use the operator of its type, as with `citext`.
- 22004: A required argument is NULL.
- 22023: The combination of arguments is invalid. Or an `anonymize` expression such as `now()` would rewrite the rows in every
  run: it reads the current time but not its own column, and the policy writes neither its age column nor one of its condition.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42710: The call has no `name`, and would replace a policy with other columns or another condition.
- 42804: The age column has an unsupported type.
- 42809: The relation is not a table.
- 42P17: An expression has a literal such as `'now'`, which would become a fixed time.
- 55000: The table is an audit log, or a summary would miss rows that a cascade deletes from the same table.

Example:
SELECT community_core.create_retention_policy('messages', 'created_at', '90 days', 'null', '["body"]');
$$;
COMMENT ON FUNCTION has_retention_policy(regclass, text) IS
$$Internal. Checks whether a table has a retention policy of the given name.

Arguments:
- target: The table. If NULL, the result is NULL.
- policy: The name that `create_retention_policy` returned.

Errors: None.

Example:
SELECT community_core.has_retention_policy('magic_links', 'delete_expires_at');
$$;
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    -- Granted to anon, authenticated and service_role.
    for_app_roles CONSTANT text[] := ARRAY[
        -- The current user, and the helpers of policies.
        'request_claims', 'request_user', 'is_service', 'is_anonymous_guest', 'memoized', 'refuse', 'refuse_other_person',
        -- Benchmarks. benchmark_position trusts the claim sub, which any role can set, so PUBLIC must not get it.
        'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'k_anonymous_count', 'k_anonymous_avg', 'k_anonymous_percentile',
        -- Audit logs and undo.
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording',
        'revert_changes', 'undo_transaction', 'undo_changes', 'restore_row', 'json_changes',
        -- Personal data.
        'export_person', 'export_person_as_text',
        -- Input, search and keys.
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt', 'canonical_pair', 'uuid_v7',
        -- The modules.
        'linkup_setting', 'linkup_document_fault', 'forum_setting', 'spaces_setting'
    ];
    -- Granted to authenticated and service_role. Views call these with the reader's privileges.
    for_members CONSTANT text[] := ARRAY['signup_field', 'signup_name_field', 'signup_name', 'signup_picture'];
    -- Granted to PUBLIC, and thus to an application's own roles.
    for_every_role CONSTANT text[] := ARRAY[
        -- These act with the caller's privileges on the audit log and the audited table.
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording',
        'revert_changes', 'undo_transaction', 'undo_changes', 'restore_row',
        -- These check SELECT on the benchmark's view, and return only statistics of groups.
        'benchmark', 'benchmark_coverage', 'benchmark_shares',
        -- A bracket view calls this as its reader. It reads only the caller's own claims.
        'is_anonymous_guest',
        -- These read only their arguments. Indexes call search_vector as the role that writes the row.
        'json_changes', 'search_vector', 'search_query', 'search_excerpt'
    ];
    app_roles CONSTANT oid[] := '{anon, authenticated, service_role}'::regrole[];
    object record;
    grantees oid[];
    initial aclitem[];
BEGIN
    FOR object IN
        SELECT p.tableoid AS class, p.oid, 'ROUTINE ' || p.oid::regprocedure::text AS target, p.proname::text AS name,
               p.proowner AS owner, p.proacl AS acl, 'EXECUTE' AS privilege
        FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_proc'::regclass AND d.objid = p.oid
        JOIN pg_catalog.pg_extension e
             ON d.refclassid = 'pg_catalog.pg_extension'::regclass AND d.refobjid = e.oid
        WHERE e.extname = 'community_core' AND n.nspname = '@extschema@'
        UNION ALL
        SELECT n.tableoid, n.oid, 'SCHEMA @extschema@', NULL, n.nspowner, n.nspacl, 'USAGE'
        FROM pg_catalog.pg_namespace n WHERE n.nspname = '@extschema@'
    LOOP
        -- Every role may use the schema, which has no name here. The grantee 0 is PUBLIC.
        grantees := 'pg_database_owner'::regrole::oid
            || CASE WHEN object.name IS NULL OR object.name = ANY (for_app_roles) THEN app_roles
                    WHEN object.name = ANY (for_members) THEN app_roles[2:] ELSE '{}' END
            || CASE WHEN object.name IS NULL OR object.name = ANY (for_every_role) THEN '{0}'::oid[] END;

        -- An update skips what an earlier release granted, so that a DBA's revocations stay.
        -- pg_init_privs still shows such a grant after it was revoked.
        SELECT i.initprivs INTO initial FROM pg_catalog.pg_init_privs i
        WHERE i.classoid = object.class AND i.objoid = object.oid;
        IF NOT EXISTS (SELECT FROM pg_catalog.aclexplode(object.acl || initial) g
                       WHERE g.grantee = 'pg_database_owner'::regrole) THEN
            IF object.name IS NOT NULL THEN
                EXECUTE pg_catalog.format('REVOKE EXECUTE ON %s FROM PUBLIC, anon, authenticated, service_role', object.target);
            END IF;
            EXECUTE pg_catalog.format('GRANT %s ON %s TO %s', object.privilege, object.target,
                (SELECT pg_catalog.string_agg(CASE g WHEN 0 THEN 'PUBLIC' ELSE g::regrole::text END, ', ')
                 FROM pg_catalog.unnest(grantees) AS g));
        END IF;

        initial := CASE WHEN object.name IS NULL THEN pg_catalog.acldefault('n', object.owner)
                        ELSE ARRAY[pg_catalog.makeaclitem(object.owner, object.owner, 'EXECUTE', false)] END
            || ARRAY(SELECT pg_catalog.makeaclitem(g, object.owner, object.privilege, false)
                     FROM pg_catalog.unnest(grantees) AS g WHERE g <> object.owner);
        UPDATE pg_catalog.pg_init_privs i SET initprivs = initial
        WHERE i.classoid = object.class AND i.objoid = object.oid AND i.initprivs <> initial;
        -- From PostgreSQL 17 on, each role in pg_init_privs has a dependency that prevents DROP ROLE.
        IF FOUND THEN
            DELETE FROM pg_catalog.pg_shdepend s USING pg_catalog.pg_database b
            WHERE b.datname = pg_catalog.current_database() AND s.dbid = b.oid AND s.classid = object.class
              AND s.objid = object.oid AND s.deptype = 'i' AND s.refobjid <> ALL (grantees || object.owner);
        END IF;
    END LOOP;
END
$$;
SELECT @extschema@.upgrade_modules();
