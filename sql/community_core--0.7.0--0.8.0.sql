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
COMMENT ON FUNCTION publish_realtime(regclass[]) IS
$$Adds tables to the publication `supabase_realtime`, if it exists.

If the caller lacks the necessary privileges, it raises a warning.

Arguments:
- tables: Tables owned by the caller.

Returns: The number of tables that were added.

Errors: None.

Example:
SELECT community_core.publish_realtime('posts', 'replies');
$$;
COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Audits the specified tables, or all tables of a schema, in one audit log.

For a newly audited table, entries are erasable, and an UPDATE logs only the changed columns (`record = changes`). Rollups
and columns whose names suggest a secret are excluded. Write all names as PostgreSQL stores them, without quotes:
`'{User}'` refers to the table `"User"`.

Unless you list them in `tables`, the call skips internal tables and the tables of extensions, modules, migration tools
and other owners. It also skips partitions, inheritance children, unlogged tables, tables without a primary key, and tables
that appear to store secrets. The last applies if the primary key's name suggests a secret, or if the table's name ends in
session, token, credential, authenticator or confirmation, or a plural of these. If you list a table without a primary
key, it is audited, but its entries are not erasable.

Repeat the call after each migration. It audits new tables, and excludes new rollups and secrets. A table that is already
audited keeps its log and all other settings, including any columns that you included with `audit_changes`. If nothing has
changed, the call blocks no writes and logs nothing. After a call without `tables`, `status()` warns about the schema's new
tables, and tables without a primary key, until you audit or skip them.

Exclusions are remembered when auditing stops and restarts. A new table inherits the exclusions of an audited table that
had the same name, or whose columns all exist in the new table. Excluding a column does not remove it from existing entries,
so the call warns if the table has any.

Arguments:
- tables: The tables to audit. NULL means all tables of the schema. If auditing of a table was stopped or its triggers were
  disabled, it restarts only if you list the table here.
- schema: The schema of the tables. NULL means the current one.
- skip: Tables not to audit. If they are being audited, that stops. Later calls skip them too.
- exclude: Additional columns to exclude from the log, each as `table.column`.
- log: The log for newly audited tables. NULL means the one that your tables in the schema use. If there is none, the call creates
  `audit_log` in the schema that `community_core.side_schema` names, or else in `<schema>_audit`. That log has 16 `lanes`,
  and `on_hold` set to `wait`. It also gets `compact_seals`, unless `set_option` would reject that option.

Returns: One row for each table, ordered by name: the qualified `table_name`, whether it is `recorded`, its `log`, and its
`excluded` columns. The `note` says why it was skipped, or what an undo or an erasure cannot do for it. It also reports a
foreign key to a table that uses another log, and a name that suggests a cache or a `verification` table.

Errors:
- 22004: `skip` or `exclude` is NULL, or an array contains NULL.
- 22023: A table is in both `tables` and `skip`, or an exclusion refers to a table that the call does not cover. A partition
  would have different settings from its table. The schema's tables use several logs, or the log cannot erase records.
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
- target: An audited table, or a log. A log also lists the tables that were dropped or are no longer audited.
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
- 22023: The table is not audited, an argument is invalid, or the log has no column for a filter.
- 42501: The caller lacks SELECT on the log, or USAGE on its schema.
- 55000: No index orders the log.

Example:
SELECT table_name, key, operation, changes FROM community_core.audit_feed('audit_log', page_size => 2);
$$;
CREATE OR REPLACE FUNCTION "benchmark_once"(
	"source" TEXT,
	"dimensions" text[] DEFAULT '{}',
	"k" INT DEFAULT 5,
	"minimum" double precision DEFAULT NULL,
	"maximum" double precision DEFAULT NULL,
	"unanimous" TEXT DEFAULT 'hide'
) RETURNS TABLE (
	"dimensions" jsonb,
	"contributors" bigint,
	"average" NUMERIC,
	"median" NUMERIC,
	"p25" NUMERIC,
	"p75" NUMERIC,
	"p90" NUMERIC,
	"released_at" timestamp with time zone
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_once_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_table"(
	"name" TEXT,
	"target" regclass,
	"subject" TEXT,
	"value" TEXT,
	"consent" TEXT,
	"dimensions" text[] DEFAULT '{}',
	"k" INT DEFAULT 5,
	"minimum" double precision DEFAULT NULL,
	"maximum" double precision DEFAULT NULL,
	"dry_run" bool DEFAULT false
) RETURNS TABLE (
	"state" TEXT,
	"people" bigint
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_table_wrapper';
CREATE OR REPLACE FUNCTION "doctor"() RETURNS SETOF TEXT
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'doctor_wrapper';
CREATE EVENT TRIGGER community_core_after_create_view ON ddl_command_end
    WHEN TAG IN ('CREATE VIEW') EXECUTE FUNCTION @extschema@.after_ddl();
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
COMMENT ON FUNCTION before_ddl() IS
'Event trigger function. Records which objects the features of the affected tables reference. Errors: 0A000 DETACH PARTITION CONCURRENTLY, 2BP01 the statement would break a feature.';
COMMENT ON FUNCTION after_ddl() IS
'Event trigger function. Updates the names stored in triggers, adds triggers to new partitions and corrects stored values. Error at commit: 2BP01 the transaction leaves a feature broken.';
COMMENT ON FUNCTION attachments(regclass) IS
$$Lists the features that are configured on a table (its attachments), such as rollups and audit triggers.

Tables owned by other roles are omitted. The function needs no transaction id.

Arguments:
- table: The table. NULL means all tables of the caller.

Returns: `table_name` is the table that has the triggers, and `engine` is the type of feature. `name` is the counter's
column, the log, the matches table, the policy or the benchmark. `undo` is the statement that removes the feature without
deleting rows. `problem` is NULL, or the reason why the feature cannot work.

Errors: None.

Example:
SELECT engine, name, undo, problem FROM community_core.attachments('likes');
$$;
COMMENT ON FUNCTION forget_rules(regclass) IS
$$Dismisses the `rule_lost` warning for a table that no longer needs the features it has lost.

Use it when a new table reuses the name of an unrelated one, for example. It removes no triggers. Features that the table
still has, and features that moved with a renamed table, continue to be monitored.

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
COMMENT ON FUNCTION linkup_document_fault(text, text) IS
$$Validates a JSON document against the schema for its kind. Returns the error and its location, or NULL if it is valid.

Arguments:
- kind: `fingerprint`, `activity_patterns`, `boundaries` or `brief`.
- document: JSON text. NULL is invalid.

Errors:
- 22001: `document` has more than 4 MB.
- 22004: `kind` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.linkup_document_fault('boundaries', '{"no_thanks": "bars"}');
$$;
COMMENT ON FUNCTION memoized(regprocedure, uuid) IS
$$Returns `condition(key)`, and calls the condition once for each distinct key in a query.

Use it in a row-level security policy to avoid repeating the same check for rows that share a parent.

Arguments:
- condition: A stable or immutable function from uuid to boolean.
- key: A column, or an expression with one. If NULL, the result is NULL.

Errors:
- 22023: The condition is another kind of function.
- 42501: The caller cannot call the condition by its name.

Example:
SELECT count(*) FROM posts WHERE community_core.memoized('is_open(uuid)', space_id);
$$;
COMMENT ON FUNCTION search_vector(text, text, text, boolean) IS
$$Returns a `tsvector` to match against `search_query`, ignoring accents and Unicode normalization.

Arguments:
- language: A text search configuration of `pg_catalog`, such as `english` or `simple`.
- title, body: The text. Words in the title have a higher weight. NULL is treated as empty.
- has_names: Treats the title as a name, so that prefixes of its words also match.

Errors:
- 22004: `language` is NULL.
- 42704: The language is unknown.

Example:
SELECT community_core.search_vector('english', 'Beans', 'They want water.');
$$;
COMMENT ON FUNCTION search_query(text, text, boolean) IS
$$Converts the contents of a search box to a `tsquery`.

Arguments:
- language, has_names: As for `search_vector`.
- query: Words, `"a phrase"`, `or` and `-without`. Only the first 500 characters are used.

Returns: NULL for NULL, and for a query without words.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_query('english', 'beans -coffee');
$$;
COMMENT ON FUNCTION search_excerpt(text, text, text, boolean) IS
$$Returns up to 30 words of a text around the matches of a query.

Arguments:
- language: As for `search_vector`.
- body: The text. If NULL, the result is NULL.
- query: As for `search_query`.
- is_html: Escapes the text and puts the matches in `<b>`. False returns plain text, with U+27E6 and U+27E7 around the
  matches.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_excerpt('english', 'They want water.', 'watering');
$$;
COMMENT ON FUNCTION signup_field(jsonb, text) IS
$$Returns the trimmed text under a key of the sign-up metadata, or NULL if it is blank or not a string.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- key: The key.

Errors: None.

Example:
SELECT community_core.signup_field('{"name": " Ada "}', 'name');
$$;
COMMENT ON FUNCTION signup_name(jsonb) IS
$$Returns the name that a person gave at sign-up, truncated to 100 characters, or NULL.

A value that contains an email address is ignored.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_name('{"full_name": "Ada"}');
$$;
COMMENT ON FUNCTION signup_picture(jsonb) IS
$$Returns the URL of the picture that a person gave at sign-up, or NULL if there is none or it would run code.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_picture('{"avatar_url": "https://example.org/a.png"}');
$$;
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
COMMENT ON FUNCTION is_service() IS
$$Checks whether the caller has the privileges of `service_role` or of the modules' owner.

Within a SECURITY DEFINER function it still checks the original caller.

Errors: None.

Example:
SET ROLE authenticated;
SELECT community_core.is_service();
$$;
COMMENT ON FUNCTION request_user() IS
$$Returns the claim `sub` of the request if it is a uuid in the format of RFC 9562, or else NULL.

Errors: None.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
SELECT community_core.request_user();
$$;
COMMENT ON FUNCTION refuse(oid, text, text) IS
$$Raises an error with your own message, instead of PostgreSQL's generic row-level security error.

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
COMMENT ON FUNCTION refuse_other_person(oid, text) IS
$$Rejects a row that references someone other than the caller, as `refuse` does.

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
$$Returns a setting of the forum or the founders module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address`, `trusted_proxies` or `checkin_days_back`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
$$;
COMMENT ON FUNCTION linkup_setting(text) IS
$$Returns a setting of the linkup module.

Arguments:
- name: The name after `community_core.linkup_`, such as `minimum_age`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.linkup_setting('otp_attempts');
$$;
COMMENT ON FUNCTION spaces_setting(text) IS
$$Returns a setting of the spaces module.

Arguments:
- name: The name after `community_core.spaces_`, such as `half_life_days`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.spaces_setting('comment_depth');
$$;
COMMENT ON FUNCTION consent_gated(text) IS
$$Checks whether the database enforces consent of a category, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.consent_gated('benchmarks');
$$;
COMMENT ON PROCEDURE @extschema@.maintain(interval) IS
$$Does the recurring work that is due, with one transaction for each task or batch.

It ends expired offers, holds and sanctions, runs refreshes and applies retention. Then it checks counters and audit
logs: the new rows, and enough of the others to cover them in a day. A task that fails or never finishes becomes a row of
`status()`. While another session runs it, the call returns at once with a notice.

Arguments:
- time_limit: The running step is rolled back after this time. The next call begins with the tasks that were not reached.
  NULL means no limit.

Errors:
- 2D000: The call is inside a transaction block.
- 25006: The server is a standby.
- 55000: A restore is running or incomplete.

Example:
CALL community_core.maintain();
SELECT count(*) AS errors FROM community_core.status() WHERE level = 'error';
$$;
COMMENT ON FUNCTION doctor() IS
$$Returns a health report for people, one row for each line.

It runs the checks of `status()`, with the same privileges, and describes each problem once, errors first. Only SQL is
indented by four spaces or more, and it can be copied from psql. Read the line above a statement before you run it, because
some statements are alternatives. The wording may change between releases, so programs should read `status()`.

Returns: The lines of the report. A healthy database has the single line `No problems found.`

Errors: None.

Example:
CALL community_core.maintain();
CREATE TABLE visits (page text);
CREATE PUBLICATION analytics FOR TABLE visits;
SELECT community_core.doctor();
$$;
COMMENT ON FUNCTION status() IS
$$Runs the health checks, and returns one row for each check and object.

The checks cover versions, missing or disabled triggers, publications that make writes fail, queues, audit logs, benchmarks,
retention, counters and maintenance. Objects that the caller does not own are omitted. The function also runs on a standby.
It skips a table that remains locked for 250 ms, and from then on waits only 5 ms for each lock.

Returns: `check_name` and `object` identify the subject. `level` is `ok`, `warn` or `error`. `value` and `unit` are the
measurement, and `detail` describes it. `hint` is SQL that is safe to run unchanged, one statement at a time. Its comments
contain advice, and the statements that need your decision.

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
CREATE OR REPLACE FUNCTION "undo_changes"(
	"target" regclass,
	"entry" text DEFAULT NULL,
	"context" text DEFAULT NULL,
	"keep_later" text[] DEFAULT '{}',
	"skip" text[] DEFAULT '{}'
) RETURNS TABLE (
	"table_name" TEXT,
	"key" TEXT,
	"operation" TEXT,
	"kept" TEXT[]
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'undo_changes_wrapper';
CREATE OR REPLACE FUNCTION json_changes(old jsonb, new jsonb) RETURNS TABLE (path text[], old_value jsonb, new_value jsonb)
LANGUAGE sql IMMUTABLE PARALLEL SAFE ROWS 10 SET search_path = pg_catalog, pg_temp SET jit = off AS $$
    WITH RECURSIVE difference (path, old_value, new_value, descends) AS (
        SELECT '{}'::text[], $1, $2, jsonb_typeof($1) = 'object' AND jsonb_typeof($2) = 'object'
        WHERE $1 IS DISTINCT FROM $2
        UNION ALL
        SELECT d.path || member.key, member.old_value, member.new_value,
               jsonb_typeof(member.old_value) = 'object' AND jsonb_typeof(member.new_value) = 'object' AND cardinality(d.path) + 1 < 32
        FROM difference d, LATERAL (
            SELECT key, o.value, n.value FROM jsonb_each(d.old_value) o FULL JOIN jsonb_each(d.new_value) n USING (key)
            OFFSET 0) AS member (key, old_value, new_value)
        WHERE d.descends AND member.old_value IS DISTINCT FROM member.new_value)
    SELECT d.path, d.old_value, d.new_value FROM difference d WHERE d.descends IS NOT TRUE ORDER BY d.path
$$;
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes the changes that one transaction made to the tables of an audit log.

It reverts the net change of each row, with the caller's privileges and under row-level security, and changes everything or
nothing. Its writes are audited, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back. If later changes conflict with it, the error lists them, and `undo_changes` can
undo the rest.

Rollups and generated columns are recomputed, and identity keys get their former values. Bookkeeping columns, such as
`updated_at` and `lock_version`, never cause a conflict. In a restored row, a column that was added since gets the value that
its migration gave to the other rows. The rows of a deleted and erased person are excluded, as are the rows that reference them.

A warning counts the excluded rows. Other warnings report columns that may not be restored exactly, unaudited tables that
reference a restored row, secrets that remain unchanged in updated rows, and other logs with entries of the transaction.

Arguments:
- target: An audited table. The caller needs SELECT on its log, and the privileges for each write on each table.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. It is not the key of a row.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied. A table without
a primary key has a NULL `key`. If the current transaction has already undone this transaction, there are no rows.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or has no such entry.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 42501: The caller lacks a privilege, or row-level security hides an entry or a row of the transaction.
- 54000: The undo would need more than 4 GB of memory.
- 55000: A column to write has changed since, a primary key is in use, newer rows reference a row to delete, or a trigger
  changed a written value. The undo would restore a consent to a benchmark, or a yes in a mutual choice. The entry was erased,
  or a required value was erased, pruned or stored as a hash, or its column was converted or replaced. The table was truncated
  or had unaudited changes since. The transaction dropped a column, changed a GENERATED ALWAYS key, inserted into a table of
  people, wrote a table of a module, or inserted or updated a row without a primary key. The log lacks `transaction_id`. A
  `json[]` or `jsonb[]` to write has an array as an element.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT * FROM community_core.undo_transaction('customers',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE'));
$$;
COMMENT ON FUNCTION undo_changes(regclass, text, text, text[], text[]) IS
$$Undoes a transaction or a whole request, and can keep later values in the columns and tables that you specify.

It follows the rules of `undo_transaction`. The DETAIL of a conflict lists all conflicts of that transaction. Its last line is
`Arguments for undo_changes: ` and a JSON object with the arrays `keep_later` and `skip` that resolve them. A total that keeps its
later value does not reflect the undo, so recount it.

Arguments:
- target: An audited table. With `context`, it can be any table of the log, or the log itself.
- entry: An `entry` of `audit_history` or `audit_feed` for this table. Pass either `entry` or `context`.
- context: A value of `community_core.audit_context`. Its transactions are undone in all tables of the log, newest first. The
  writes get the context `undo of context <context>`, unless the session has set one.
- keep_later: Columns as `table.column`, without quotes. If one of them has changed since in a row, or its former value references
  a deleted row, none of them is updated in that row. In a restored row, a nullable foreign key to a deleted row becomes NULL,
  unless it has ON DELETE CASCADE or a legal hold defers erasures. A row that was edited since is never deleted.
- skip: Tables whose entries are ignored, without quotes. They need not be audited any more.

Returns: The columns of `undo_transaction`, and in `kept` the columns that did not get their logged values. `operation` is NULL
if nothing was left to write in the row. A row appears once for each transaction that changed it.

Errors:
- 22001: An argument is too long.
- 22004: `target`, `keep_later`, `skip` or one of their elements is NULL.
- 22023: The call has both `entry` and `context`, or neither. The context is empty or unknown. `keep_later` contains a column of
  a primary key.
- 23503: A row would reference a deleted row.
- 42501: Row-level security hides some entries of the context.
- 42703: A column in `keep_later` is unknown.
- 42P01: A table in `skip` is unknown.
- 55000: The context shares a transaction with another context, or a table of the log records no context. The errors of
  `undo_transaction` apply too.

Example:
SET community_core.audit_context = 'request 5f2c';
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
RESET community_core.audit_context;
SELECT * FROM community_core.undo_changes('customers', context => 'request 5f2c');
$$;
COMMENT ON FUNCTION json_changes(jsonb, jsonb) IS
$$Lists the differences between two JSON documents, such as the old and the new value of a column.

It descends only where both values are objects, and at most 32 keys deep. All other values, including arrays, are compared
as a whole with the `=` operator of `jsonb`.

Arguments:
- old, new: The documents. NULL means that the document is missing.

Returns: One row for each difference, ordered by `path`, which is empty for the document itself. A missing `old_value` or
`new_value` is SQL NULL, which differs from JSON's null.

Errors: None.

Example:
SELECT * FROM community_core.json_changes('{"seo": {"title": "Lamp", "index": true}}', '{"seo": {"title": "Desk lamp", "index": true}}');
$$;
COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Restores one row to the version of an entry, and overwrites any later changes.

It updates the existing row or inserts a deleted one, with the caller's privileges and under row-level security, and writes no
other row. The write is audited with the context `restore of entry <entry>`, unless the session has set one. Without
`overrides`, a row that already has this version is not written.

A column keeps its current value if it is excluded, was added since, or has only a hash in the log. In a deleted row, such a
column is filled as in `undo_transaction`, and a hash requires an override. A timestamp such as `updated_at` gets the current
time, and `lock_version` increases by one. Rollups and generated columns are recomputed. Any other column that a migration has
converted or replaced since requires an override.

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
  `overrides` is not an object, or specifies a column of the key or one that the database computes.
- 23502: A deleted row has no value for a NOT NULL column. Any other constraint raises its usual error.
- 42501: The caller lacks a privilege, or row-level security hides the row or one of its entries.
- 42703: `overrides` specifies an unknown column.
- 55000: The version was erased, precedes unaudited changes, or lacks a required value. A trigger changed a written value. The
  call would restore a consent to a benchmark, or a yes in a mutual choice. The table belongs to a module.

Example:
SELECT community_core.restore_row('customers', '42',
    (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'INSERT'));
$$;
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Makes columns read-only for clients, while still allowing clients such as ORMs to send whole rows.

Calling it again replaces the lists, and a call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column. On a module's table, a warning lists the module's columns that lose their protection.

A primary key of one column keeps its value on UPDATE without being listed, so an upsert by another unique key can send
it. A generated column may be listed; PostgreSQL itself keeps clients from writing it.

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

Example:
SELECT community_core.protect_columns('posts', maintained => '{like_count}', immutable => '{author_id}');
SET ROLE authenticated;
UPDATE posts SET title = 'Peas', like_count = 1000 WHERE id = 1 RETURNING title, like_count;
$$;
COMMENT ON FUNCTION unprotect_columns(regclass) IS
$$Undoes `protect_columns`, so clients can write every column that their grants allow.

Arguments:
- table: A table owned by the caller.

Returns: True if the table was protected.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.unprotect_columns('posts');
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a trigger on the parent that needs a search
path. It also warns if the column has a unique index, has a foreign key without ON DELETE SET NULL or SET DEFAULT, or is an
integer column that stores an average. Finally, it warns if rollups form a cycle of tables, or if the parent's rollups
differ in `at_commit`.

Arguments:
- parent: The table that stores the value.
- column: The parent's column that stores the value. Without child rows, a count or sum is 0. Other aggregates use the
  column's default if it is a constant, and NULL otherwise.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `parent_key` defaults to the primary key.
- filter: A condition on the child's columns. Only matching rows are included. NULL includes all rows.
- protect: Ignore any value that an INSERT or UPDATE assigns to the column, even from the owner. Foreign key actions
  still apply.
- at_commit: Defer the parent's update until the transaction commits. Until then, the transaction sees the old value.
  This has no benefit if each statement is its own transaction.
- validate: Count the existing rows now, blocking writes. If false, call `validate_rollups` later. Until then, each write
  recounts the parent rows that it affects, `status()` reports the rollup, and `verify_counters` skips it.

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
COMMENT ON FUNCTION compare_rollup(regclass, text, text, regclass, text[], text[], text) IS
$$Returns the parents whose stored value `create_rollup` would replace.

It changes nothing and blocks no writer.

Arguments:
- parent, column, aggregate, child, child_key, parent_key, filter: As for `create_rollup`.

Returns: The parent's key, the stored value and the correct value, as strings.

Errors: Those of `create_rollup` about its arguments.

Example:
SELECT * FROM community_core.compare_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
$$;
COMMENT ON FUNCTION drop_rollup(regclass, text) IS
$$Removes a rollup, counter, sum or average. The column keeps its last values and becomes writable again.

Arguments:
- parent, column: The table and the column that store the value.

Errors:
- 22004: An argument is NULL.
- 42501: The caller does not own the table.
- 42704: The column is not a rollup.

Example:
SELECT community_core.drop_rollup('topics', 'reply_count');
SELECT count(*) FROM community_core.rollups('topics');
$$;
COMMENT ON FUNCTION rollups(regclass) IS
$$Lists the rollups of a table, including its counters, sums and averages.

Arguments:
- parent: The table that stores the values. NULL means all tables.

Returns: The arguments of each rollup. In expressions, `t` is the child table. `problem` is NULL, or the reason why the rollup
cannot work. `definition` is the statement that recreates it, restoring its triggers and its values.

Errors: None.

Example:
SELECT column_name, aggregate, child, protect, at_commit, validated FROM community_core.rollups('topics');
$$;
COMMENT ON PROCEDURE validate_rollups(regclass) IS
$$Backfills the rollups that were created with `validate => false`, while other sessions continue to write.

It commits after every 1,000 parent rows and reports its progress in notices, with an estimated total. After an
interruption, the next call resumes where it stopped. A batch that is blocked by a lock backs off and retries. The last
step cancels any autovacuum that is running on the child table.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.

Errors:
- 2D000: The call is inside a transaction block.
- 42501: The caller does not own the table.
- 55P03: Another transaction has held a lock for about a minute.

Example:
CALL community_core.validate_rollups('topics');
SELECT id, reply_count FROM topics ORDER BY id;
$$;
COMMENT ON FUNCTION validate_rollups_step(regclass, text[]) IS
'Internal. Runs one batch of validate_rollups, in its own transaction. For after, pass next from the previous batch, or NULL to resume at the stored position. A batch that is blocked by a lock returns the same position. Returns no row when all rollups are validated.';
COMMENT ON FUNCTION declare_parent(regclass, text, regclass) IS
$$Declares that a column without a foreign key contains the primary key of a parent row.

The rows are exported and erased with their parents. `undeclare_personal_data` removes the declaration.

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
- 55000: The parent has no primary key of one column.

Example:
CREATE TABLE carts (id int PRIMARY KEY, member_id bigint REFERENCES members);
CREATE TABLE cart_lines (cart_id int, title text);
SELECT community_core.declare_parent('cart_lines', 'cart_id', 'carts');
SELECT column_name, holds FROM community_core.personal_data() WHERE table_name = 'public.cart_lines';
$$;
COMMENT ON FUNCTION erase_person(regclass, text) IS
$$Erases a person's values from the audit logs, without deleting the person's row.

Call it after the application has anonymized the account. It changes none of your tables, and applies only to tables
that are audited as erasable. If more of the person's rows are deleted in the next 30 days, `maintain()` erases their
entries within a day. A role with EXECUTE on this function can erase every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the numbers of erased and of retained log entries. Entries are kept if they are not
erasable, or belong to a live child that is not exported.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.
- 55000: A log is under a legal hold.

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
log. These rows may belong to other people.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.
- texts: Strings such as an email address. They are matched case-insensitively inside any text column, array or JSON string.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that contain values,
`key` for entries whose composite key contains the id, and `actor` for entries that the person made.

Errors:
- 22004: An argument or a string is NULL.
- 22023: The table is not declared, or a string is empty.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION settle_leftovers(text, text) IS
$$Erases or accepts the leftover entries of a table, which `status()` reports as `personal_data_in_log`.

A leftover is a log entry of a deleted row that an erasure may have missed. The call repeats the search. Do not call it
during a reload: people who are not loaded yet are treated as departed, and an erasure cannot be undone.

Arguments:
- table_name: The name of a table on the personal data map. The table may have been dropped.
- action: `erase_departed` erases the entries of deleted people. `erase_unknown` erases the entries whose person cannot be
  determined, and may be a current user. `accept_unknown` retains those entries, and excludes them from later searches.

Returns: The number of erased or accepted entries.

Errors:
- 22004: An argument is NULL.
- 22023: The action is unknown, or the table is not both mapped and audited as erasable.
- 42501: The caller does not own the log.
- 53200: There is not enough memory.
- 55000: The action erases, and the log is under a legal hold.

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
COMMENT ON FUNCTION looks_like_card_number(text) IS
$$Checks whether a text contains a number that looks like that of a payment card.

The number has the start and length of a card network, passes the Luhn check (ISO/IEC 7812-1), and is written together
or grouped as on a card. Times, dated references, hashes and UUIDs do not match.

Arguments:
- text: The text. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.looks_like_card_number('paid with 4111 1111 1111 1111');
$$;
COMMENT ON FUNCTION uuid_v7() IS
$$Returns a new time-ordered id (RFC 9562, version 7).

The ids of one session are strictly increasing.

Errors: None.

Example:
SELECT community_core.uuid_v7() AS earlier \gset
SELECT community_core.uuid_v7() > :'earlier' AS is_later;
$$;
COMMENT ON FUNCTION automod_config_fault(text, text) IS
$$Returns the first error in the config of an automod rule, with its path, or NULL if there is none.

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
$$Checks a text against automod rules.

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
COMMENT ON FUNCTION webhook_signature(text, bigint, text) IS
$$Returns the signature of a webhook.

The receiver should recompute and compare the signature, and reject old timestamps. A NULL argument gives NULL.

Arguments:
- secret: The secret that sender and receiver share.
- timestamp: The time of sending, in seconds since 1970.
- body: The body as it is sent.

Returns: HMAC-SHA256 over the timestamp in decimal digits, a full stop and the body in UTF-8, as 64 lower-case
hexadecimal digits.

Errors: None.

Example:
SELECT community_core.webhook_signature('a secret of the two', 1767225600, '{"type": "post.created"}');
$$;
COMMENT ON FUNCTION create_audit_log(regclass, text[], text[]) IS
$$Turns a table into an append-only audit log. Each entry is sealed (linked into a hash chain) before its transaction
commits.

Existing rows are sealed in their physical order. Calling it again repairs the log, without sealing any entries.
After `drop_audit_log`, it continues the existing chains. Deleting a person's row in `auth.users` erases the person from the log.

Your own row triggers, defaults and constraints on the log's `_seal` and `_head` tables run at commit, after deferred triggers.
A trigger that a transaction creates after its last entry may not fire until the next transaction.

Arguments:
- log: An ordinary table owned by the caller, with a primary key of one uuid, integer or text column.
- chain_by: Columns of type uuid, integer or text. Each combination of their values gets its own hash chain. NULL keeps the
  current setting, which is a single chain for a new log.
- erasable: Nullable columns that `erase_audit_subject` may clear. A uuid column in this list identifies a person, and the
  columns listed after it belong to that person. A text or integer column identifies a person only if it comes first.
  `column.key` refers to the ids under a key of a JSON column. NULL keeps the current list.

Errors:
- 22004: `log` is NULL.
- 42501: The caller does not own the table.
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
- log: A log that the caller owns or audits. NULL means all of them, with a warning for each other log.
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
$$Erases a person's id, and the log columns that belong to it, from every audit log that the caller owns.

It does not erase the logged values of the rows that the person changed; use `erase_audit_record` for those. Other
people's data is retained too. The erasure is recorded in the hash chain, so the log still passes
verification. A log that cannot be written to, or that belongs to another role, raises a warning.

Arguments:
- person: The person's id. NULL erases nothing.

Returns: Each log that had entries about the person, and their number.

Errors:
- 55000: A log is under a legal hold with `on_hold = wait`.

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
COMMENT ON FUNCTION audit_time() IS
'Trigger BEFORE INSERT on an audit log: replaces a forged timestamp with the time of the transaction. Made by create_audit_log.';
COMMENT ON FUNCTION audit_erase_person() IS
'Trigger AFTER DELETE on auth.users: erases the person from every audit log of the database, with the privileges of its owner. Made by create_audit_log.';
COMMENT ON FUNCTION drop_audit_log(regclass) IS
$$Turns an audit log back into an ordinary table, and records that fact in its hash chain.

The entries and their hashes are retained. A later `create_audit_log` continues the chains, so `verify_audit` reports what was changed in
between.

Arguments:
- log: A log owned by the caller.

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
COMMENT ON FUNCTION audit_before_ddl(regclass) IS
'Internal. Remembers a log or an audited table before DDL. For the event triggers. target: of the caller''s. Volatile. Errors: 42501. Example: SELECT community_core.audit_before_ddl(''staff_actions'')';
COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
$$Erases a person whose id is a number or a string, as `erase_audit_subject` does for a uuid.

Arguments:
- actor: The id that the entries have as their actor, as text. If a person has a separate login, it is the login's id.
- log: A log owned by the caller. NULL means all of them.

Returns: Each log that had entries about the person, and their number.

Errors:
- 22004: `actor` is NULL.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, or a log is under a legal hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_actor('7');
$$;
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

For an application's tables, call `audit_tables`, which has better defaults. Use this function to specify a custom mapping,
or to change the settings of one table's audit triggers (its recording).

Entries are written with the privileges of the table's owner. An UPDATE that changes only excluded columns is not logged.
A value larger than 1,000,000 bytes is logged as its SHA-256 hash and its length. Virtual columns are not logged.

Calling it again with `log` replaces `mapping` and `exclude`. Without `log`, an empty `mapping` or `exclude` leaves that
setting unchanged. Removing an exclusion raises a warning. Adding one also does if the table has entries, because they
retain the column's values. After `stop_audit_changes`, this call does not restore the former exclusions.

Arguments:
- target: A table owned by the caller. Its owner needs INSERT on the log. Its partitions are audited too.
- log: A log made by `create_audit_log`. NULL means the table's current log, or else `audit_log` in its schema, which is
  created if it is missing. The setting `community_core.side_schema` specifies another schema for a new log.
- mapping: An object that maps log columns to their contents: `operation`, `table`, `schema`, `old`, `new`, `old.changed`,
  `new.changed`, `user`, `role`, `key`, `old.key`, `transaction`, `context`, `row.<column>` or `default.<text>`. NULL or
  `{}` chooses each column's contents by its name. Any other mapping must list every column to fill.
- exclude: Columns to exclude from the log.
- erasable: Lets `erase_audit_record` erase the entries of one row. NULL keeps the current setting, initially false.
  An entry that was written without it can never be erased. If the table contains rows of declared people, this call and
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
COMMENT ON FUNCTION stop_audit_changes(regclass) IS
$$Stops auditing a table and its partitions, and records that fact in the log.

Existing entries are retained.

Arguments:
- target: An audited table owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited.
- 42501: The caller does not own the table.

Example:
SELECT community_core.stop_audit_changes('customers');
SELECT count(*) AS engines FROM community_core.attachments('customers');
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
- 22023: The table is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if unaudited changes (a gap) may have occurred between that time and the entry that it uses, or if entries that
it needs may have been pruned.

The result has the columns that existed at that time. A column that appears in no entry is read from the current row,
provided that the caller can read all rows of the table and the log. Otherwise, a column that was added with a volatile
default can be missing. A column that has since been dropped and appears in no entry is omitted, with a warning.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- at: The point in time. Pass an entry's `changed_at` (the start of its transaction) to get the row before that change, or
  its `version_at` from `audit_feed` to get the row afterwards.
- log: The log. It is required only if the table is no longer audited.

Returns: The row, or NULL if it did not exist then, was erased, or has no entry that the caller may read.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, or the key is invalid.
- 42501: The caller lacks SELECT on the log, or row-level security hides some of the row's entries.
- 55000: The entries contain only changed columns, and neither a complete entry nor the current row supplies the others.

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION audit_table_at(regclass, timestamptz) IS
$$Returns the rows that an audited table had at a given time, including rows created before auditing began.

It starts from the current rows and reverses the later changes. Each row has the columns that existed at that time, except
for excluded columns. Columns that have since been dropped, and rows whose history was erased, are omitted with a warning.

Arguments:
- target: An audited table with a primary key.
- at: The time.

Returns: One object for each row, in no particular order.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited or has no key, or its log lacks the times or the old rows.
- 40001: Another transaction rewrote the table or the log after this one took its snapshot.
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them.
- 55000: The time is before the start of auditing, an unaudited change (a gap), a TRUNCATE or the pruning of entries.

Example:
SELECT * FROM community_core.audit_table_at('customers', now());
$$;
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of an audited table that differ from their latest entry, or whose deletion was not logged.

It compares the columns that exist in both the row and the entry, and skips rows without entries. A missing row is not
reported if a TRUNCATE, pruning or an erasure explains it, or if it is within the bounds of a detached or dropped partition.
If those bounds were not logged, or the partition was removed before auditing last started, all missing rows whose latest
entry predates the removal are ignored.

Arguments:
- target: An audited table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If the row is gone, or that
entry removed it, these are all columns.

Errors:
- 22004: `target` is NULL.
- 22023: The table is not audited or has no key, or its log lacks the new rows.
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
$$;
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
$$Erases the values of one row from its entries, and records the erasure in the hash chain.

The key, time and actor are retained. Delete the row first, because the deletion writes an entry too.

Arguments:
- target: An audited table with a primary key.
- key: The row's primary key as text, or a JSON array for a composite key.
- log: One log to erase from. NULL means the table's log and those that it used before, with a warning for any that
  another role owns.

Returns: The number of entries that were `erased`, and of those `kept` because they were written without the option
`erasable` of `audit_changes`.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not audited, the key is invalid, or the log cannot erase records.
- 42501: The caller does not own the log.
- 55000: A log is under a legal hold with `on_hold = wait`.

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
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
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns if a total is wrong. It blocks writes to
the table until the transaction ends.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table, which the caller must own.
- subject: The column with the person's id: a uuid, an integer or a string. It needs a unique index of its own.
- value: A column, or an expression over the row, that gives a number or a boolean. It runs as the table's owner.
- consent: A boolean column or expression, which also runs as the table's owner. NULL means no.
- dimensions: Up to 4 columns to group by. None may be named `subject`, `value` or `observed_at`.
- k: The minimum group size, at least `community_core.min_k`.
- minimum, maximum: The range of the value, which defaults to 0 and 1 for a boolean. Statistics are rounded to steps of at
  most 1 % of the range, and values outside it are excluded.
- dry_run: Changes nothing and blocks no writer, but requires a read-write transaction. The call returns the states after
  all cooldowns, and warns if the real call would start a 30-day cooldown.

Returns: The number of people in each `state` that occurs: `included`, `no consent`, `no value`, `outside the range`,
`waiting`, `in cooldown`, `equal or dominant values` or `not eligible`.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, or an expression may read other rows.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.benchmark_table('pay', 'staff', 'id', 'salary', 'shares');
$$;
COMMENT ON FUNCTION benchmark_once(text, text[], integer, double precision, double precision, text) IS
$$Returns k-anonymous group statistics for a closed survey round or another one-off query.

Each group is returned with all of its consenting people, or hidden. Store the result, and never publish the same values
again. A notice lists the hidden groups with their reasons; do not show it to readers.

Arguments:
- source: A query that returns `subject` (an id of any sortable type), `value` (a number or a boolean), `consent` (a
  boolean), the dimensions, and optionally `series`, such as the question. It runs once, with the caller's privileges. Only
  rows with a value and a true consent are included, and a false consent excludes all rows of that person.
- dimensions: Up to 4 other columns of the source to group by. The groups of earlier dimensions take precedence.
- k: The minimum group size, at least `community_core.min_k`. Even if that setting is lower, a group needs 3 people.
- minimum, maximum: The ends of a scale, which default to 0 and 1 for a boolean. A range disables the protection of
  dominant values, so give none for amounts.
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
So does adding or removing the column `series`. The call warns if another benchmark publishes the same column.

A series that remains readable for more than 30 days can reveal the answers of people who leave. Publish closed survey
rounds with `benchmark_once` instead.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table. Without a schema, the call refuses to replace a benchmark of another schema's tables, so
  each tenant needs its own side schema.
- source: A SELECT that returns `subject` (a uuid, an integer or a string), `value` (a number), `observed_at timestamptz`
  and a column for each dimension. The latest value of each subject is used. With a column `series`, such as a question,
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
  `security_invoker`.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the tables, or they and the consent view have different owners.
- 42601: The source is not a query.
- 42703: A column does not exist.
- 42804: A column has the wrong type.
- 42P01: A table does not exist.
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

The record of the people who were published in the last 30 days is dropped too.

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
- full: Reads the whole source again, and warns if a total is wrong. The first refresh of each day (UTC) reads the whole source
  automatically if the consent is a view, or if the source uses the clock, a function that is not immutable, or a table that is
  missing from `watch`. For such a source, so does a refresh that finds a new series or doubles the number of people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION rest_benchmarks() IS
'Internal. After lost commits, suppresses all blocks of the caller''s benchmarks and forms none for 30 days. Returns the number of benchmarks.';
COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

A withdrawal suppresses the person's block, a set of at least k people who are published together, in the same transaction.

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
`waiting for the monthly deal`, `below min_coverage`, or `this transaction has withdrawn a member`.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, reason, people FROM community_core.benchmark_coverage('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_shares(text) IS
$$Returns the share of each published group's people that its statistics include.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `share` is rounded down to tenths, and counts the group's people at the last refresh. A share that changes can
reveal that somebody has taken part.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, share FROM community_core.benchmark_shares('public.by_stage') ORDER BY dimensions;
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
- full: Reads the whole source, including values outside the range. False uses the values of the last refresh, which is much
  faster. These are all within the range, and are rounded if there are more than 20,000 people.

Returns: `people` is the number who consent and have a value, and `covered` is the share of them that is published. The
published statistics of a hidden group are NULL. `is_far` marks a total that differs by more than 5 % or 5 rounding steps;
the option `max_error` changes this tolerance. It marks a group that also differs by more than 5 steps, or 15 % without a
range, and by twice that below 100 people. Up to two absurd values are ignored.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON AGGREGATE k_anonymous_count(uuid, integer) IS
$$Counts distinct people, and returns NULL for fewer than k people.

Arguments:
- subject: The person's id. Rows without a subject are ignored.
- k: The minimum group size, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, community_core.k_anonymous_count(user_id, 5) FROM scores GROUP BY stage ORDER BY stage;
$$;
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer) IS
$$Averages the largest value of each person, and returns NULL for fewer than k people with a value.

Arguments:
- subject: The person's id.
- value: Any number.
- k: The minimum group size, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, round(community_core.k_anonymous_avg(user_id, score, 5), 1) FROM scores GROUP BY stage ORDER BY stage;
$$;
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer, timestamptz) IS
$$Averages the latest value of each person, and returns NULL for fewer than k people with a value.

Arguments:
- subject: The person's id.
- value: Any number.
- k: The minimum group size, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT round(community_core.k_anonymous_avg(user_id, score, 5, created_at), 1) FROM scores;
$$;
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
$$Returns the mean of the k values around a percentile, from the largest value of each person.

The median is NULL if fewer than k people are outside its window. Other windows move outward until they no longer overlap the
median's.

Arguments:
- subject: The person's id.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The minimum group size, at least `community_core.min_k`.

Returns: NULL if fewer than k people have a value or are beyond the percentile, or if the window has no room to move.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5), 1) FROM scores;
$$;
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer, timestamptz) IS
$$Returns the same percentile from the latest value of each person.

Arguments:
- subject: The person's id.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The minimum group size, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5, created_at), 1) FROM scores;
$$;
COMMENT ON FUNCTION apply_value_rules() IS
'Row trigger of create_value_rules: normalizes new and changed values. Errors: 23514 for a value that breaks its rule.';
COMMENT ON FUNCTION explain_checks() IS
'Row trigger of create_value_rules: reports a violated CHECK constraint with its column and a readable message. Errors: 23514.';
COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
$$Declares how the columns of a table are validated and normalized.

Calling it again replaces the declaration.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- columns: An object that maps columns to rules. A rule is a kind with an optional limit, such as `text 300`. The kinds are
  `text`, `name`, `code`, `slug`, `tag`, `currency`, `zone`, `email`, `phone`, `link`, `list`, `json` and `finite`.
- checks: An object that maps CHECK constraints to error messages, each beginning with a column name. Messages for
  value lists, ranges and lengths are generated automatically.
- quota: The daily quota that a member's new rows count against. The table must be in a module's schema.

Errors:
- 22004: A required argument is NULL.
- 22023: A rule or the quota is unknown.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: A rule does not fit the column's type.
- 42P01: The table has a quota and is outside a module's schema.

Example:
SELECT community_core.create_value_rules('contacts', '{"email": "email", "note": "text 500"}');
-- This fails:
INSERT INTO contacts (id, email) VALUES (1, 'ada');
$$;
COMMENT ON FUNCTION drop_value_rules(regclass) IS
$$Removes the value rules and the quota of a table.

Arguments:
- table: A table owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_value_rules('contacts');
SELECT count(*) FROM community_core.value_rules('contacts');
$$;
COMMENT ON FUNCTION value_rules(regclass) IS
$$Lists a table's value rules with their kinds and limits, and the CHECK constraints that have readable error messages.

Arguments:
- table: The table. If NULL, no rows are returned.

Errors:
- 42809: The relation is not a table.

Example:
SELECT column_name, kind, requirement FROM community_core.value_rules('contacts');
$$;
COMMENT ON FUNCTION clean_value(text, text) IS
$$Normalizes a value according to a rule. Returns NULL if the rule rejects the value.

Arguments:
- rule: A rule of `create_value_rules`.
- value: The text. If NULL, the result is NULL.

Errors:
- 22001: `value` has more than 4 MB.
- 22023: The rule is unknown.

Example:
SELECT community_core.clean_value('phone', '+351 910 000 004');
$$;
COMMENT ON FUNCTION email_spellings(text) IS
$$Returns the spellings of an e-mail address that reach the same mailbox: as given, and with its domain in Unicode and in
ASCII.

Arguments:
- address: The address. If NULL, the result is NULL.

Errors:
- 22001: `address` has more than 64 kB.

Example:
SELECT community_core.email_spellings('ada@xn--bcher-kva.example');
$$;
COMMENT ON FUNCTION canonical_pair(uuid, uuid) IS
$$Returns two uuids in the order of a canonical pair, `low` before `high`.

Arguments:
- a, b: The two ids. If NULL, the result is NULL.

Errors: None.

Example:
SELECT * FROM community_core.canonical_pair('22222222-2222-4222-8222-222222222222', '11111111-1111-4111-8111-111111111111');
$$;
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It swaps the ids of existing rows where necessary, and warns that their direction is lost. It also warns about a missing
unique key, about columns whose names refer to one side of the pair, and about ids that are named like those of Django's
symmetrical many-to-many tables.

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

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. Choices that already exist are included. The state of each pair is stored in an internal table (the side
table) that only the owner can read. Calling it again repairs the triggers, including after a rename, and does not
recreate deleted matches.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table owned by the caller, unique on (scope, chooser, target).
- scope: Columns of both tables that must be equal in the two choices, such as an event's id. Pass `'{}'` for none.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  enforce a < b.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The column types are incompatible.
- 42P07: The name of the side table is taken.
- 42P16: A column is nullable.
- 55000: A constraint is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;
COMMENT ON FUNCTION drop_canonical_pair(regclass) IS
$$Drops the trigger and the CHECK that `create_canonical_pair` added.

The rows and the NOT NULL constraints are retained.

Arguments:
- table: A table owned by the caller.

Returns: True if the table had a canonical pair.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_canonical_pair('contacts');
$$;
COMMENT ON FUNCTION drop_mutual_choice(regclass) IS
$$Drops the triggers and the side table of `create_mutual_choice`.

The choices and matches are retained.

Arguments:
- choices: A table owned by the caller.

Returns: True if the table had a mutual choice.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_mutual_choice('choices');
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Rebuilds the internal side table of a mutual choice from the choices.

The event triggers call it after a change of types.

Arguments:
- choices: A table owned by the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the number of its child rows.

Existing rows are counted too. Calling it again repairs the counter. Unlike `create_rollup`, it does not protect the column
from direct writes.

Arguments:
- child: The table whose rows are counted.
- child_key: The child's column that refers to the parent.
- parent: The table that stores the value.
- counter: The parent's column for the count.
- filter: A condition on the child's columns. Only matching rows are counted. NULL counts all rows.
- parent_key: The unique column of the parent that `child_key` refers to.

Errors:
- 0A000: A table takes part in inheritance, or has ON COMMIT DELETE ROWS.
- 22004: A required argument is NULL.
- 22023: The column does not start at 0.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables.
- 42703: A column does not exist.
- 42710: The column already counts other rows.
- 42804: A column has the wrong type.
- 42830: The parent's key is not unique.
- 42P17: The filter is not immutable.

Example:
SELECT community_core.create_counter('comments', 'post_id', 'posts', 'comment_count', filter => 'deleted_at IS NULL');
INSERT INTO comments (id, post_id) VALUES (4, 2);
SELECT id, comment_count FROM posts ORDER BY id;
$$;
COMMENT ON FUNCTION create_counter(regclass, text[], regclass, text, text[], text) IS
$$Maintains a count for a composite key.

Arguments:
- child, parent, counter, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides. A child with a NULL in its key has
  no parent.

Errors: Those of `create_counter` for a single-column key.

Example:
SELECT community_core.create_counter('points', ARRAY['org', 'person'], 'members', 'awards', ARRAY['org', 'person']);
SELECT org, person, awards FROM members;
$$;
COMMENT ON FUNCTION create_sum(regclass, text, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the sum of a column of its child rows.

NULL values are ignored. Without child rows, the sum is 0.

Arguments:
- child, child_key, parent, filter, parent_key: As for `create_counter`.
- value: The child's column to add up: smallint, integer, bigint or numeric.
- sum: The parent's column for the sum.

Errors: Those of `create_counter`. A value of another type raises 42804.

Example:
SELECT community_core.create_sum('ratings', 'post_id', 'stars', 'posts', 'stars');
SELECT id, stars FROM posts ORDER BY id;
$$;
COMMENT ON FUNCTION create_sum(regclass, text[], text, regclass, text, text[], text) IS
$$Maintains a sum for a composite key.

Arguments:
- child, value, parent, sum, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum` for a single-column key.

Example:
SELECT community_core.create_sum('points', ARRAY['org', 'person'], 'amount', 'members', 'total', ARRAY['org', 'person']);
SELECT org, person, total FROM members;
$$;
COMMENT ON FUNCTION create_average(regclass, text, text, regclass, text, text, text, text) IS
$$Keeps a column of a parent table equal to the average of a column of its child rows.

If there are no values, the average is the column's default. Each change rereads the parent's child rows, unless the
parent also stores their sum and count.

Arguments:
- child, child_key, parent, filter, parent_key: As for `create_counter`.
- value: The child's column to average: smallint, integer, bigint or numeric.
- average: The parent's column for the average.
- count: The parent's column for the number of values. If NULL, no count is stored.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('ratings', 'post_id', 'stars', 'posts', 'rating', count => 'rating_count');
SELECT id, rating, rating_count FROM posts ORDER BY id;
$$;
COMMENT ON FUNCTION create_average(regclass, text[], text, regclass, text, text[], text, text) IS
$$Maintains an average for a composite key.

Arguments:
- child, value, parent, average, count, filter: As for a single-column key.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('points', ARRAY['org', 'person'], 'amount', 'members', 'mean', ARRAY['org', 'person']);
SELECT org, person, mean FROM members;
$$;
COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
$$Removes a counter, sum or average. The column keeps its last values.

A call with a NULL argument does nothing.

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
COMMENT ON FUNCTION drop_counter(regclass, text[], regclass, text) IS
$$Removes a counter, sum or average that has a composite key.

Arguments:
- child, child_keys, parent: As in the call that created it.
- counter: The parent's column.

Errors:
- 42501: The caller does not own the table.
- 42704: The counter does not exist.

Example:
SELECT community_core.drop_counter('points', ARRAY['org', 'person'], 'members', 'entries');
SELECT count(*) FROM community_core.counters('members');
$$;
COMMENT ON FUNCTION counters(regclass) IS
$$Lists the counters, sums, averages and other rollups of a table.

Arguments:
- parent: The table that stores the values. NULL means all tables.

Returns: The tables and their keys, the column, its kind, value and filter. `problem` is NULL, or the reason why the
counter cannot work.

Errors: None.

Example:
SELECT child, child_key, counter, kind, problem FROM community_core.counters('posts');
$$;
COMMENT ON FUNCTION verify_counters(regclass) IS
$$Returns one row for each stored value that differs from a recount, or no rows if all values are correct.

It skips rollups that have not been validated, and tables that `catch_up` has yet to recount. `stored` and `actual` are
NULL if the value is not a number.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.

Errors:
- 42501: The caller does not own the table.

Example:
SELECT * FROM community_core.verify_counters('posts');
$$;
COMMENT ON FUNCTION counter_drift(integer) IS
$$Checks a sample of parent rows for monitoring, and counts those whose stored value is wrong.

The sample consists of whole table pages, and each call chooses different pages.

Arguments:
- parents: The approximate sample size for each of the caller's counters. The sample is smaller if parents average more
  than 100 child rows. Nothing is checked if one parent's child rows exceed 10,000 times this number.

Errors:
- 22004: A required argument is NULL.
- 22023: `parents` is below 1.

Example:
SELECT * FROM community_core.counter_drift() WHERE wrong > 0;
$$;
COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
$$Corrects the values that `verify_counters` reports, while other sessions continue to write.

It locks only the parent rows with wrong values, until the transaction ends. If there are many, call it repeatedly with
`at_most` until it returns 0.

Arguments:
- parent: The table that stores the values. NULL means each table that the caller owns.
- at_most: The maximum number of parent rows to lock. NULL means all.

Returns: The number of corrected parents.

Errors:
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own the table.

Example:
SELECT community_core.recount_counters('posts', 10000);
$$;
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, which protects rollup columns and recounts rows that are new or have a new key. create_counter attaches it.';
COMMENT ON FUNCTION declare_people(regclass) IS
$$Declares the table that contains your users, so that their data can be exported and erased.

Each column that references the table is added to the personal data map, including those of later migrations. The export
excludes columns that look like secrets, and rows on which the person only acted or that reference several people. A
notice reports such rows, and `declare_personal_data` overrides these defaults. `status()` reports the columns and tables
that need your decision.

When the deletion of a person commits, the values of their rows are erased from the audit logs. This applies to tables
that are audited as erasable, and to those that were until you skipped or stopped them.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The mapped columns that lead to these people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42804: The primary key has another type.
- 42809: The relation is not a table.
- 55000: The table has no primary key of one column.

Example:
SELECT * FROM community_core.declare_people('members');
$$;
COMMENT ON FUNCTION undeclare_people(regclass) IS
$$Undoes `declare_people`, and changes no row.

Declarations made with `declare_personal_data` are retained.

Arguments:
- table: A table of the caller.

Returns: True if it was a table of people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
SELECT community_core.undeclare_people('members');
$$;
COMMENT ON FUNCTION export_person_of(regclass, text) IS
$$Returns the rows of one person of a declared table of people.

It reads each table as its owner. A role with EXECUTE on this function can export every person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text. An unknown id gives no rows.

Errors:
- 22004: An argument is NULL.
- 22023: The table is not declared, or a declared column cannot be followed to the person.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
SELECT * FROM community_core.export_person_of('members', '42');
$$;
COMMENT ON FUNCTION export_person(uuid) IS
$$Returns a person's rows in all tables on the personal data map.

Members export their own data, and the service exports anybody's.

Arguments:
- person: The id of an account or of a linkup user. NULL means the caller. An unknown id gives no rows.

Errors:
- 22004: `person` is NULL and the request has no user.
- 42501: A member asks for another person.
- 55000: A module lacks its entries on the map.

Example:
SELECT * FROM community_core.export_person('00000000-0000-4000-8000-000000000001') WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Declares a column that links rows to a person, such as `user_id`, so that the rows are exported and erased with that person.

A declaration replaces the column's default entirely. The call warns about exported columns that look like secrets, but
exports them. It also warns about a column that has no foreign key and is not named like an id, until you repeat the call.

Arguments:
- target: A table of the caller.
- column_name: The column that contains a person's id or references a person's row. It is never a column of personal values.
- erasure: A sentence that describes what an erasure does. The default is derived from the column's foreign key.
- holds: What the column contains: `person` (an id), `address` (an email address), `parent` (a foreign key to a person's
  row), `owned` (a foreign key to a row that belongs to this one, such as an order's address), `copy` (a string or
  document that may mention people, and is never exported) or `nobody`. `nobody` exports and erases nothing. On the
  primary key it applies to the whole table, until the table gets a new key to people. Index `lower(column)` for an address.
- exported: Includes the rows in the export.
- exclude: Columns to exclude from the export.
- condition: An SQL condition that exported rows must meet.
- covers: Further columns that `erasure` describes.
- stays: Marks columns that can still identify the person after the erasure. `erasure` then gives the reason.
- dated_by: For an address, the column with the row's timestamp. A former address then matches the rows from the time when
  the person had it. Without this column, or where it is NULL, only the current address matches.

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
$$Removes a declared column from the personal data map, and changes no row.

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
COMMENT ON FUNCTION personal_data_entry() IS
'Trigger function of the personal data map. The trigger''s argument stores an entry. It fires before TRUNCATE and does nothing.';
COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
$$Replaces a person's names and contacts in a string, as whole words.

Arguments:
- content: The text. NULL gives NULL.
- names: The person's names.
- contacts: The person's addresses, phone numbers and ids.
- kind: `shared` replaces only the given names and contacts. `own` also replaces every address and international number.
  `record` is `shared` with case-insensitive names. `evidence` is `shared`, but the text keeps its substance.
- mark: The replacement.

Errors:
- 22001: `content` or a list has more than 4 MB, a list more than 10,000 elements, or `mark` more than 100 bytes.
- 22004: `kind` or `mark` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.redact('Ask Jo or Joe', '{Jo}');
$$;
COMMENT ON FUNCTION redact_document(jsonb, text[], text[], text, text) IS
$$Redacts the values of a JSON document as `redact` does.

Keys are unchanged. A value that is the person's uuid becomes null.

Arguments:
- content: The document. PostgreSQL writes out its numbers before the limit on its length applies, so huge exponents need a lot of memory.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document('{"by": "Jo"}', '{Jo}');
$$;
COMMENT ON PROCEDURE delete_due_accounts(interval, bigint, jsonb) IS
$$Deletes the accounts whose `deleted_at` is old enough, each in its own transaction.

Arguments:
- keep: How long an account is retained after its `deleted_at`.
- deleted: Returns the number of deleted accounts.
- refused: Returns the accounts that cannot be deleted, with the reasons. Each also raises a warning.

Errors:
- 22023: `keep` is NULL or negative.
- 2D000: The call is inside a transaction block.
- 42501: The caller lacks privileges on `auth.users`.

Example:
CALL community_core.delete_due_accounts('30 days');
$$;
COMMENT ON FUNCTION delete_next_due_account(timestamptz, uuid) IS
$$Deletes one due account, as a step of `delete_due_accounts`.

It makes the transaction's constraints immediate.

Arguments:
- cutoff: An account is due if its `deleted_at` is before this time.
- after: The account of the previous step. NULL begins with the first account.

Returns: The account, with the reason if it cannot be deleted. There is no row if no account is due.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller lacks privileges on `auth.users`.

Example:
SELECT * FROM community_core.delete_next_due_account('2021-01-01');
$$;
COMMENT ON PROCEDURE apply_retention(int, timestamptz, jsonb) IS
$$Applies the retention policies of the caller's tables, with one transaction for each batch of rows.

Each batch adds an entry to the policy's log. If a policy has at least a full batch of rows, notices report its progress and
an estimated total. Rows that cannot be processed are retained, with a warning.
After a crash, the next call continues the work.

Arguments:
- batch: The number of rows in a transaction.
- now: The time used to decide which rows have expired.
- counts: Returns the number of rows of each policy, or the reason why it failed.

Errors:
- 2D000: The call is inside a transaction block.

Example:
CALL community_core.apply_retention();
$$;
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Creates a policy that deletes, clears, anonymizes or summarizes rows after a retention period.

Calling it again with the same name changes the policy. It warns if that changes the condition or the columns,
and if `keep` is under an hour.

Arguments:
- target: An ordinary or partitioned table owned by the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. Rows in which it is NULL never expire.
- keep: The retention period.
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
- 22004: A required argument is NULL.
- 22023: The combination of arguments is invalid.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The age column has an unsupported type.
- 42809: The relation is not a table.
- 55000: The table is an audit log.

Example:
SELECT community_core.create_retention_policy('messages', 'created_at', '90 days', 'null', '["body"]');
$$;
COMMENT ON FUNCTION drop_retention_policy(regclass, text) IS
$$Drops a retention policy. Its log is retained.

Arguments:
- target: A table owned by the caller.
- policy: The name that `create_retention_policy` returned.

Returns: True if the policy existed.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_retention_policy('magic_links', 'delete_expires_at');
$$;
COMMENT ON FUNCTION has_retention_policy(regclass, text) IS
$$Checks whether a table has a retention policy of the given name.

Arguments:
- target: The table. If NULL, the result is NULL.
- policy: The name that `create_retention_policy` returned.

Errors: None.

Example:
SELECT community_core.has_retention_policy('magic_links', 'delete_expires_at');
$$;
COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
$$Counts the rows that are past their retention period, for each retention policy of the caller's tables.

Arguments:
- now: The time used to decide which rows have expired.
- at_most: Stop counting at this number of rows. NULL counts all.

Errors:
- 22004: `now` is NULL.
- 2201W: `at_most` is negative.

Example:
SELECT table_name, policy, rows, oldest FROM community_core.retention_due();
$$;
COMMENT ON FUNCTION apply_retention_batch(regclass, text, int, timestamptz, uuid, text) IS
$$Applies a retention policy to one batch of rows and records it, in the caller's transaction.

Rows that other sessions have locked are skipped until the next run.

Arguments:
- target: A table owned by the caller.
- policy: The name that `create_retention_policy` returned.
- batch: The maximum number of rows to process.
- now: The time used to decide which rows have expired.
- run: An id that groups the log entries of one run.
- after: The result `last` of the previous batch. NULL begins with the oldest row.

Returns: The number of rows that were deleted or changed, and the number that could not be. `last` is NULL if no row had
expired. `failure` explains why rows were retained or the policy failed.

Errors:
- 22004: A required argument is NULL.
- 22023: `batch` is below 1.
- 42501: The caller does not own the table.
- 42704: The policy does not exist.
- 55000: The table is an audit log.

Example:
SELECT treated, stayed, failure
FROM community_core.apply_retention_batch('magic_links', 'delete_expires_at', 1000, now(), gen_random_uuid());
$$;
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of an audited table, of a benchmark, of an adopted table, or of a table's retention policies.

Options are included in dumps, and are preserved when you repeat a feature's create call. Removing the feature removes
its options.

The call waits for transactions that are writing to the relation. It blocks new writers for slightly longer than
`deadlock_timeout`, then lets them proceed and retries. Setting `module_access` does not back off in this way.

Arguments:
- relation: A log, a benchmark's view, an adopted table, an audited table, or a table with a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones.
- 42501: The caller does not own the relation, or `module_access` would show the addresses of accounts to strangers.
- 55000: `compact_seals` is enabled before `ALTER EXTENSION UPDATE`, or while a session that is older than the library is
  connected.
- 55P03: The relation could not be locked within `lock_timeout`.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
$$;
COMMENT ON FUNCTION options(regclass) IS
$$Lists the options that a relation has, with their values.

Arguments:
- relation: A log, a benchmark's view, an adopted table, an audited table, or a table with a retention policy. Any other relation has no options.

Returns: One row for each option. `value` is the effective value, `is_set` is false if that is the default, and `accepts`
describes the valid values.

Errors: None.

Example:
SELECT name, value, is_set FROM community_core.options('staff_actions');
$$;
COMMENT ON FUNCTION known_options() IS
'Internal. Lists the options of all features, for the reference.';
COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. An existing table with the same name as one of the module's is adopted: it
keeps its rows, and roles that could use it keep their access to all rows. If any objects prevent the installation, a single
error lists them all. Each risk to your application raises a warning. `plan_module` previews both.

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
- 23502, 23503, 23505, 23514: Stored rows violate a constraint of the module.
- 42501: Another role can create objects in the schema, or strangers could read the addresses that `tenancy` copies into `profiles`.
- 42710, 42804, 42809: Existing objects conflict with the module's.
- 55000: The schema contains another module, or schema `auth` lacks something that the module needs.

Example:
SELECT community_core.install_module('founders', schema => 'tenant_a');
$$;
COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Performs a dry run of `install_module`: lists what it would add, replace, overwrite or omit, and what would prevent it.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it cannot
run on a standby.

Arguments:
- module, schema, part: As for `install_module`.

Returns: One row for each object. `effect` is `stop` for an obstacle, `warn` for a danger to the application, `overwrite` for
stored values that change, `omit` for a policy or grant that would expose your own columns, `replace` or `add`.
`kind`, `relation` and `name` identify the object as in `verify_module`. A new table has a single row, which also covers
the objects that belong to it.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
$$;
COMMENT ON FUNCTION remove_module(text, boolean, text) IS
$$Removes the triggers, policies, views and functions of a module, and on request its tables.

Adopted tables are left as they were before the installation. Other tables lose the defaults, CHECK constraints and indexes
that call a function of the module or the extension, so that they work without either. Their new ids are then random. A
notice lists what is dropped.

Arguments:
- schema: A schema that contains a module.
- drop_data: Also drops the tables, and the schema if it is then empty. Otherwise the tables are retained, and app roles see
  none of their rows. NULL is false.
- part: Removes only this part, which must be the last installed one. NULL means the whole module.

Errors:
- 22004: `schema` is NULL.
- 22023: The module has no such part.
- 2BP01: Other objects, modules or parts need it.
- 42704: The module or part is not installed there.

Example:
SELECT community_core.remove_module('tenant_b', drop_data => true);
SELECT to_regnamespace('tenant_b');
$$;
COMMENT ON FUNCTION verify_module(text) IS
$$Lists the differences between a module's definition and its schema.

It finds missing or changed tables, columns, constraints, indexes, triggers, policies, views, functions and grants, as
well as disabled triggers and rewrite rules. Objects that the application added, and extended lists of allowed values, are
ignored. It only reads the catalogue.

Arguments:
- schema: A schema that contains a module. NULL means all of them.

Errors:
- 25006: The definition is recorded for another version; `migrate_modules()` records it again.
- 42704: The schema contains no module.

Example:
ALTER TABLE tenant_b.customers DISABLE ROW LEVEL SECURITY;
SELECT kind, relation, name, difference FROM community_core.verify_module('tenant_b');
$$;
COMMENT ON FUNCTION migrate_modules() IS
$$Upgrades every installed module to this version of the extension, and records its new definition.

It changes only what the release changed. Privileges, policies, defaults and feature settings that you customized are
preserved. A warning reports each object that both you and the release have changed. Work that grows with the amount of
data is left for `catch_up()`.

In a copy of a template, the modules can belong to a role other than the database owner. A superuser's call then first
transfers them to the database owner, together with your own objects in their schemas. None of their code runs as a
superuser. Nothing is transferred if the database owner is a superuser.

Returns: One row for each module. A module that fails is left unchanged, and its row has the error.

Errors:
- 55P03: A table could not be locked within `lock_timeout`, and nothing has changed.

Example:
SELECT module, schema, error FROM community_core.migrate_modules();
$$;
COMMENT ON PROCEDURE @extschema@.catch_up() IS
$$Runs the recounts and backfills that remain after an upgrade, while other sessions continue to read and write.

Then it validates the caller's rollups that were created with `validate => false`.

It commits after each batch, so an interrupted call loses nothing and the next one resumes. `maintain()` does the same
work, and `status()` lists what is left. A batch that is blocked by a lock releases its own locks, and retries after a pause.

Errors:
- 2D000: Work is left, and the call is inside a transaction block.
- 42501: The caller does not own the modules.
- 55P03: Another transaction has held a needed lock for a minute.

Example:
CALL community_core.catch_up();
SELECT count(*) AS steps FROM community_core.status() WHERE check_name = 'catch_up';
$$;
COMMENT ON FUNCTION update_updated_at_column() IS
'Row trigger BEFORE UPDATE: sets updated_at to now(), unless a rollup made the update. Error: 42703.';
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
COMMENT ON FUNCTION after_create() IS
'Event trigger function. In a restore, revokes default privileges on a new object of a feature or a module. Errors: None.';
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
        -- Every role may call these too. One acts with the caller's privileges, and the other reads only its arguments.
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) IN ('undo_changes', 'json_changes') THEN
            EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC, anon, authenticated, service_role', routine);
        END IF;
        -- In an update, undo_changes must not give back what the owner has revoked on undo_transaction. REVOKE would also
        -- change pg_init_privs, and dumps would then leave the revocation out.
        IF routine = '@extschema@.undo_changes'::regproc AND NOT lacks_log_grants THEN
            UPDATE pg_catalog.pg_proc p
            SET proacl = ARRAY(
                SELECT item FROM pg_catalog.unnest(p.proacl) AS item, pg_catalog.aclexplode(ARRAY[item]) g
                WHERE pg_catalog.has_function_privilege(
                    CASE WHEN g.grantee <> 0 THEN pg_catalog.pg_get_userbyid(g.grantee) ELSE 'public' END,
                    '@extschema@.undo_transaction'::regproc, 'EXECUTE'))
            WHERE p.oid = routine;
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
