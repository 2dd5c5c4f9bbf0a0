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
CREATE OR REPLACE FUNCTION "is_living_caller"() RETURNS bool
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'is_living_caller_wrapper';
CREATE OR REPLACE FUNCTION "is_living_account"(
	"account_id" uuid
) RETURNS bool
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'is_living_account_wrapper';
CREATE OR REPLACE FUNCTION "bracket_statistics"(
	"bounds" double precision[],
	"brackets" INT[],
	"people" bigint[]
) RETURNS NUMERIC[]
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'bracket_statistics_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_position_of"(
	"name" text,
	"subject" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"position" TEXT
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_position_of_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_histogram"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"lower_bound" NUMERIC,
	"upper_bound" NUMERIC,
	"contributors" bigint
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_histogram_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_brackets"(
	"name" TEXT,
	"target" regclass,
	"subject" TEXT,
	"value" TEXT,
	"consent" TEXT,
	"dimensions" text[] DEFAULT '{}',
	"k" INT DEFAULT 5,
	"minimum" double precision DEFAULT NULL,
	"maximum" double precision DEFAULT NULL,
	"dry_run" bool DEFAULT false,
	"edges" NUMERIC[] DEFAULT NULL,
	"period" TEXT DEFAULT NULL
) RETURNS TABLE (
	"state" TEXT,
	"people" bigint
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_brackets_wrapper';
CREATE OR REPLACE FUNCTION "audit_logs_of"(
	"target" regclass
) RETURNS SETOF oid
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_logs_of_wrapper';
COMMENT ON FUNCTION revert_changes(regclass, text, text, boolean, text[]) IS
$$Reverts a request or a transaction, keeps all later changes, and reports what stays.

It decides each value alone, and each key of a `jsonb` object. An id stays together with its type column, its content type, and
copies such as `author_name`. An UPDATE omits only the columns of a constraint that it would violate. A restored row gets NULL for
a missing parent only under ON DELETE SET NULL. If a row is not removed or not restored, neither are its children.
A column without a foreign key counts as one if the personal data map declares it, or its name or type column suggests a table, the log shows that the reference
was written or its parent deleted since the request began, and the log's option `ignore_references` does not list it.
One warning lists the undeclared columns that make something stay.
A partial revert raises a warning. If the result could differ from the former state in a way that the log cannot repair, the
call needs the confirmation `inexact <table>`, and the refusal's DETAIL says why. That applies if a trigger makes a change that was not
planned, if the log lacks an excluded value or unaudited children, if a number or a deleted row may only look reverted, or if a
number would go back while an inserted row stays.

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
  An item such as `skip jobs` ignores the entries of that table, which may have been dropped, and whatever triggers do to it.

Returns: For each changed row and transaction, a line for each reason why something stays, and a line for what is written. What
stays comes first. `action` is `restore`, `remove` or `update`, and `columns` lists the columns that the line is about.
`outcome` is `reverted`, `partly reverted`, `already reverted`, `changed since`, `deleted since`, `value taken`,
`still referenced`, `parent missing`, `check violated`, `erased`, `erasure waiting`, `consent`, `person`, `not audited`, `stays with parent`,
`stays with transaction`, or `inexact` for a row that is not written and needs a confirmation. A last line `can be skipped` offers the
item `skip <table_name>` instead of its `confirm_with`. Later releases may add values. `later_entry`, `later_actor` and `later_context` describe the last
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
  value was pruned or stored as a hash, or its column was converted or replaced. The table was truncated or its auditing was stopped
  since, or its audit triggers are disabled. The transaction dropped a column, changed a GENERATED ALWAYS key, wrote a table of a module, or inserted or updated a row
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
COMMENT ON FUNCTION restore_row(regclass, text, text, jsonb, boolean) IS
$$Restores one row to the version of an entry, and overwrites any later changes.

It updates the existing row or inserts a deleted one, with the caller's privileges and under row-level security, and writes no
other row. The write is audited with the context `restore of entry <entry>`, unless the session has set one. Without
`overrides`, a row that already has this version is not written.

A column keeps its current value if it is excluded, was added since, or has only a hash in the log. A timestamp such as
`updated_at` gets the current time, and `lock_version` increases by one. Rollups and generated columns are recomputed.
A column requires an override if its former value cannot be restored exactly: a migration has converted, replaced or backfilled
it, a deleted row had a hash or an excluded value there, it is excluded and an UPDATE changed it together with a restored column, or it
references a key that another row has taken since. A required password gets a random value instead.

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
COMMENT ON FUNCTION consent_gated(text) IS
$$Internal. Checks whether a consent category needs an explicit yes, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. An unknown one needs a yes. If NULL, the result is NULL.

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
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
COMMENT ON FUNCTION is_living_account(uuid) IS
'Internal. Returns true for an account in `auth.users`, false if it is soft-deleted, and NULL if there is none. The caller needs SELECT on that table. For the modules.';
COMMENT ON FUNCTION is_living_caller() IS
'Internal. Returns true only if the claim `sub` is a living account that is no anonymous guest. It can be false for such an account, so a policy uses it only to skip a slower check.';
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
    hint    text;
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
                -- The transaction cannot safely continue after a failed allocation. A full lock table and our own
                -- refusals have the same SQLSTATE, but they have a hint.
                GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                IF SQLSTATE = '53200' AND hint = '' THEN
                    RAISE;
                END IF;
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
                    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
                    IF SQLSTATE = '53200' AND hint = '' THEN
                        RAISE;
                    END IF;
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
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Creates a policy that deletes, clears, anonymizes or summarizes rows after a retention period.

Calling it again changes the policy. To change its condition or its columns, pass its `name`. A new policy also erases the
expired values from the table's audit log, unless the table has the option `erase_log`. If that log records whole rows,
a policy that clears or anonymizes columns erases nothing without the option.

Arguments:
- target: An ordinary or partitioned table owned by the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. Rows in which it is NULL never expire.
- keep: The retention period. It must be at least an hour, and a whole number of minutes if it is under a day.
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
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Makes columns read-only for clients, while still allowing clients such as ORMs to send whole rows.

A further call adds to the lists: a column that it names gets only its new protection, and a notice names the other columns,
which keep theirs. A call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column, and so can the table's triggers. On a module's table, the module's lists remain.

A client's UPDATE that changes a primary key of one column fails, unless `maintained` or `server` lists it. An upsert by another
unique key can send a new value, which is ignored. An upsert on a `maintained` or `server` key finds its row, if the client can read it.
If there is no such row, an upsert that sends the key and cannot conflict on another one fails with 42501.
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
COMMENT ON FUNCTION protect_row() IS
'Row trigger of protect_columns. Errors: 42501 for a column that cannot be changed or an upsert on an unknown protected key, 23505 for a new row with a client''s protected key, 23514 for a new row that does not start at a default.';
COMMENT ON FUNCTION declare_rows(regclass, text, text) IS
$$Answers the question of `doctor()` whether the rows of a table are a person's.

The call derives the arguments of `declare_personal_data` from the schema: `holds`, the `condition` of a polymorphic
key, and the columns that look like secrets, which are not exported. It also stores `no` for the table's other
open keys, so that only a later key raises a question. A second answer for a column replaces the first.
In a table without its own key to people, a polymorphic key covers the rows whose type and id fit any exported row.

Arguments:
- target: A table of the caller.
- column_name: The column that leads to the person, directly or through a parent row. Or a foreign key that references
  the table, such as `public.orders.address_id` for `addresses`. Or a column with personal values, such as `signature`.
- answer: `own` exports the rows, and erases their log entries with the person. `shared` exports them too, but erases only
  the entries of deleted rows, and those with former values of personal columns. `no` exports nothing, and erases at
  most the entries of deleted rows, or nothing if the column has no foreign key. For a referencing key, `no` declares
  that the table has nobody's rows.
  `personal` is for a column that is no key: its former values are erased from the log with the row's person, even if
  the row stays. For such a column, `no` declares that it is not personal, even if a removal overwrites it.

Errors:
- 22004: An argument is NULL.
- 22023: The answer is unknown, the column cannot lead to a person or fits several tables of people, the answer for a key is
  `personal`, or the call names several keys. Or the column has no foreign key, and is not named like an id.
- 42501: The caller does not own the table, or that of the referencing key.
- 42703: The column or key does not exist.
- 42809: The relation is not a table.
- 55000: As for `declare_personal_data`.

Example:
SELECT community_core.declare_rows('notes', 'member_id', 'shared');
SELECT exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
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
- id: The person's primary key, as text. With NULL, the call searches only for `texts`, so no rows mean a clean erasure.
- texts: Strings such as an email address. They are matched case-insensitively inside any text column, array or JSON string.
  Columns of type `bytea` are not searched. Together the strings can have 2,000 characters.

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that contain values,
`key` for entries whose composite key contains the id, and `actor` for entries that the person made.

Errors:
- 22001: The strings are too long.
- 22004: An argument or a string is NULL, except for an `id` beside `texts`.
- 22023: The table is not declared, or a string is empty.
- 22P02: `id` is not a value of the key's type.
- 42501: The caller lacks EXECUTE. Or nothing was found, but the caller cannot read all rows, or all log entries, of a
  table on the personal data map.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION declare_people(regclass) IS
$$Declares the table that contains your users, so that their data can be exported and erased.

Only a stored answer exports rows. The first call stores the plain answers: for the people's own row, and for a table's
only key to people if it cascades or is NOT NULL, and has an exact name such as `user_id` or `author_id`. A repeated call
stores nothing. Every other key, and each key of a later migration, is an open question until `declare_rows` answers it.
One notice gives their number, and `doctor()` prints one statement with the tables that need your decision.

Seven days after the deletion of a person, `maintain()` erases the values of their rows from the audit logs. This applies
to tables that are audited as erasable, and to those that were until you skipped or stopped them. The log option
`erase_after` changes that time. The table's option `deleted_if` makes an UPDATE count as the deletion, and with `is_actor` the person is
erased as the actor too.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The columns through which these people's rows are exported. At first, these are the plain answers.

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

The plain answers of `declare_people` are removed. Declarations made with `declare_rows` or `declare_personal_data` are retained.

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
- 55000: The export would lack rows of this person, because a question is open. The hint has that question.

Example:
SELECT * FROM community_core.export_person_of('members', '42');
$$;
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
- exclude: Columns to exclude from the export. Only `covers` or `undeclare_personal_data` ends an exclusion.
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
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It changes no existing row. It warns about a missing unique key. It ignores the names of the columns in the table's
option `accepted`, which can be set before this call.

It sets both columns NOT NULL, unless the column's
foreign key is ON DELETE SET NULL or SET DEFAULT, or is deferrable without an action. If existing rows cause an error, its
hint contains a statement that lists or swaps them. Calling it again repairs the trigger and the constraint.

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
- 42P16: The table has a column for one side, such as `user1_note` beside `user1_id`, or the ids reference different tables.
  Or the ids have roles such as `blocker_id` or `from_id`, and no valid CHECK orders them.
- 55000: An existing row has the larger id first, or an inheritance child is no canonical pair.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. If one person withdraws in the transaction that deletes a match, that person can renew it alone.
Otherwise each yes that stood must be withdrawn and given again.

Choices that already exist are matched only if `matches` is empty. Otherwise two yeses without a match count as an ended
match, and a warning shows how to match them. Each pair in which somebody says yes has a row in the internal
table `<choices>_mutual` (the side table), which only the owner can read.

Calling it again repairs the triggers, including after a rename. Like a migration that rewrites the choices, it also
creates the matches that the side table has not recorded, for example after a bulk load that bypassed the triggers.
Deleted matches do not return, unless `matches` is empty and the side table is lost or the ids have changed. The call never moves the side table.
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
COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
$$Declares how the columns of a table are validated and normalized.

A further call adds to the declaration. The columns, checks and quota that it omits keep their rules, and a notice names them.
To end a rule, call `drop_value_rules`. On a module's table, the module's rules and quota remain. If a column is dropped or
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
COMMENT ON FUNCTION benchmark_brackets(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean, numeric[], text) IS
$$Creates and refreshes a benchmark whose statistics depend only on the bracket of each value, such as 44,669 to 56,234.

It is `benchmark_table` with the option `brackets`, which is set before anything is published. The view follows each write at once, and has
`average`, `median`, and from 4 times k people `p25` and `p75`. A statistic is NULL if the brackets leave it uncertain by more than a quarter.
The benchmark is not anonymous: a reader can learn a person's bracket, and with the default edges of a fractional type, whether the value is zero.

A repeated call changes the benchmark. It may extend or merge the brackets, but not split one. If the benchmark has
published blocks, their members are excluded for 30 days.

Arguments:
- name, target, value, consent, dimensions, k, dry_run: As in `benchmark_table`.
- subject: The column with the id of a person or a company. In a table, it needs a unique index, together with the period if there is one.
- minimum, maximum: The ends of a scale, such as 0 and 100. Values outside this range are excluded, and hide a group if over an
  eighth of its people have one. Omit both for amounts, and for rates that are mostly near zero.
- edges: 3 to 21 ascending numbers from -1e30 to 1e30. A bracket includes its lower edge, and the last one also its upper edge. Each bracket of
  an integer value must contain three integers. NULL keeps the edges of an existing benchmark. A new one gets the ninths of its range, which must
  span at least 30, or else brackets that grow by about a quarter each.
- period: A column such as a month, if the target has one row for each subject and period. The view then has this column, and a row for each
  period and group. A row without a true consent removes its subject from all periods. Such a benchmark cannot return to blocks.

Returns: The number of people in each `state`, as in `benchmark_table`. With a period, each row of the target counts.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, as in `benchmark_table`. Or the edges split a published bracket, or are too narrow for integers. Or
  the subject and the period have no unique index.
- 2BP01: The dimensions change while a view reads the benchmark.
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
- 42501: The caller does not own the target, or the view reads a relation of another owner.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710: Another benchmark or bracket view publishes the same column.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 30) AS n;
SELECT * FROM community_core.benchmark_brackets('pay', 'staff', 'id', 'salary', 'shares');
SELECT contributors, average, p25, median, p75 FROM pay;
$$;
COMMENT ON FUNCTION benchmark_histogram(text) IS
$$Returns the bars of a histogram for each published group of a benchmark with brackets.

Brackets are merged upwards until each bar has k people, and a remainder joins the last bar.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` is as in `benchmark`. A group's bars are in ascending order, and each includes its `lower_bound`. The first
lower bound and the last `upper_bound` are NULL. `contributors` is rounded down, so the bars can add up to fewer people than the group has.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.
- 55000: The benchmark publishes blocks, of which two bars could differ by one person. Or the source query fails.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, true FROM generate_series(1, 30) AS n;
SELECT * FROM community_core.benchmark_brackets('pay', 'staff', 'id', 'salary', 'shares');
SELECT lower_bound, upper_bound, contributors FROM community_core.benchmark_histogram('pay');
$$;
COMMENT ON FUNCTION bracket_statistics(double precision[], integer[], bigint[]) IS
'Internal. Returns the average and the median for a bracket view, from the ends of its brackets, the numbers of the occupied ones, and their people.';
COMMENT ON FUNCTION create_bracket_view(text, regclass, text, text, text, numeric[], text[], integer) IS
$$Creates a view of group statistics for a small site, which depend only on the bracket of each person's value.

The view is not anonymous: a reader who compares its rows, or reads it repeatedly, can learn a person's bracket. It has the
dimensions, `contributors`, `average` and `median`, follows each write at once, and belongs to the table's owner. Readers
need only SELECT on it, and see the groups of all tenants, whatever the table's policies. A statistic is NULL if the brackets
leave it uncertain by more than a quarter, and a group with neither statistic is hidden. For quartiles, a histogram or faster reads, use `benchmark_brackets`.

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
  value beyond the edges makes its groups' averages NULL. Each bracket of an integer column must contain three integers.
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
COMMENT ON FUNCTION benchmark_table(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean) IS
$$Creates and refreshes a benchmark, a view of k-anonymous group statistics, from a table or view with one row per person.

A repeated call changes the benchmark, as with `create_benchmark`. The call warns of missing statistics. It blocks writes to
the table until the transaction ends.

For a view, the call creates triggers on each table whose rows it can trace to one person, by the person's id or through one unique key. It
refuses the view if another table can end a consent or remove a person's row. Such a table may supply the value or a dimension, and a notice
reports that it is read only once a day. A later error in the view fails no write, but readers get an error until a refresh succeeds.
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
COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

A withdrawal suppresses the person's block, a set of at least k people who are published together, in the same transaction.
A group is hidden if it includes a smaller share of its people than the option `min_coverage`, or if its margin of error exceeds `max_error`.
If a consent can expire without a write, all groups are hidden two days after the last refresh.
With the option `brackets`, it follows each write at once. Any statistic may then be NULL, and `p90` and `released_at` always are.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` contains the series and the values of the group; a total has no such values. `contributors` is
rounded down, and the statistics are rounded. A quantile is NULL if fewer than k people are beyond it, and the median if
fewer than k are outside its window. Either is also NULL at the edge of a value that many share, such as 0, or if one
value would make up nearly all of it. `released_at` is the day (UTC) on which the oldest values in the group were current.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.
- 55000: The source query fails.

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
- 55000: The source query fails.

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
- 55000: The source query fails.

Example:
SELECT dimensions, share FROM community_core.benchmark_shares('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's position in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row.

Any role can set that claim, and so ask about any person. Grant EXECUTE only to a role whose claims your server sets.

Unless the subjects are uuids, the owner must confirm with the option `subjects_are_users` that the claim is the id of a subject.
For other subjects, such as companies, use `benchmark_position_of`.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks EXECUTE, or SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.
- 55000: The subjects are not uuids, and the option `subjects_are_users` is off. Or the source query fails.

Example:
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000039"}';
SELECT * FROM community_core.benchmark_position('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark_position_of(text, text) IS
$$Returns a subject's position in each published group that it belongs to, for the owner and `service_role`.

To show members the position of their company, call it in a SECURITY DEFINER function that looks up the caller's company.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- subject: The subject's id, as text. A subject without consent or value gets no row.

Returns: The columns of `benchmark_position`.

Errors:
- 22023: The subject is not an id of the benchmark's type.
- 42501: The current user has the privileges of neither the owner nor `service_role`.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.
- 55000: The source query fails.

Example:
SELECT * FROM community_core.benchmark_position_of('public.by_stage', '00000000-0000-4000-8000-000000000039');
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
- 55000: The source query fails.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
$$Returns the mean of the k values around a percentile, from the largest value of each person.

The median is NULL if fewer than k people are outside its window. Other windows move outward until they no longer overlap the
median's. A value that k people share, such as 0, is the result if it fills most of the window. If it fills less, the result is NULL
unless the window's values are within a factor of two. It is also NULL if one of them is over 20 times as large as each other.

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
COMMENT ON FUNCTION audit_tables(text[], text, text[], text[], regclass) IS
$$Audits the specified tables, or all tables of a schema, in one audit log.

For a newly audited table, entries are erasable, and an UPDATE logs only the changed columns (`record = changes`). Rollups
and columns whose names suggest a secret are excluded. Write all names as PostgreSQL stores them, without quotes:
`'{User}'` refers to the table `"User"`.

Unless you list them in `tables`, the call skips internal tables and the tables of extensions, modules, migration tools
and other owners. It also skips partitions, inheritance children, unlogged tables, tables without a primary key, and tables
that appear to store secrets. The last applies if the primary key's name suggests a secret, or if the table is named like
one of sessions, tokens, verifications, password resets or OAuth grants, or like a cache. If you list a table without a primary
key, its entries are not erasable, so it must not have rows of declared people. A table that Citus manages is skipped even if you list it. A listed
table that appears to store secrets is audited too, but a secret primary key must be in the log's option `accepted`.

Repeat the call after each migration. It audits new tables, and excludes new rollups and secrets. A table that is already
audited keeps its log and all other settings, including any columns that you included with `audit_changes`. If nothing has
changed, the call blocks no writes and logs nothing. After a call without `tables`, `status()` warns about the schema's new
tables, tables without a primary key, and tables that appear to store secrets, until you audit or skip them.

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
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of an audited table that differ from their latest entry, or whose deletion was not logged.

It compares the columns that exist in both the row and the entry, and skips rows without entries. A missing row is not
reported if a TRUNCATE, pruning or an erasure explains it, or if it is within the bounds of a detached or dropped partition.
If those bounds were not logged, or the partition was removed before auditing last started, all missing rows whose latest
entry predates the removal are ignored. The bounds are used only if the log's owner has the privileges of the table's owner.

Arguments:
- target: An audited table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If the row is gone, or that
entry removed it, these are all columns.

Errors:
- 22004: `target` is NULL.
- 22023: The table is a partition, is not audited or has no key, or its log lacks the new rows.
- 42501: The caller lacks SELECT on the table or the log, or row-level security filters one of them. The log's policies do not
  apply to its owner here, even if they are forced.

Example:
SET session_replication_role = replica;
UPDATE customers SET plan = 'free' WHERE id = 42;
SELECT key, columns FROM community_core.verify_recording('customers');
$$;
COMMENT ON FUNCTION audit_logs_of(regclass) IS
'Internal. Returns the log of an audited table, and the logs in which its auditing was stopped. For the erasure of linkup.';
ALTER EVENT TRIGGER community_core_after_create_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
DO $$
DECLARE
    -- Granted to anon, authenticated and service_role.
    for_app_roles CONSTANT text[] := ARRAY[
        -- The current user, and the helpers of policies.
        'request_claims', 'request_user', 'is_service', 'is_anonymous_guest', 'is_living_caller',
        'memoized', 'refuse', 'refuse_other_person',
        -- Benchmarks. benchmark_position trusts the claim sub, which any role can set, so PUBLIC must not get it.
        'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position', 'benchmark_histogram',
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
    -- Granted to service_role.
    for_service CONSTANT text[] := ARRAY['benchmark_position_of'];
    -- Granted to PUBLIC, and thus to an application's own roles.
    for_every_role CONSTANT text[] := ARRAY[
        -- These act with the caller's privileges on the audit log and the audited table.
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording',
        'revert_changes', 'undo_transaction', 'undo_changes', 'restore_row',
        -- These check SELECT on the benchmark's view, and return only statistics of groups.
        'benchmark', 'benchmark_coverage', 'benchmark_shares', 'benchmark_histogram',
        -- A bracket view calls these as its reader. They read only the caller's own claims, and their arguments.
        'is_anonymous_guest', 'bracket_statistics',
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
                    WHEN object.name = ANY (for_members) THEN app_roles[2:]
                    WHEN object.name = ANY (for_service) THEN app_roles[3:] ELSE '{}' END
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
