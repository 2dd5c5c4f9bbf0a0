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
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
CREATE OR REPLACE FUNCTION "benchmark"(
	"name" text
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
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_accuracy"(
	"name" TEXT,
	"full" bool DEFAULT true
) RETURNS TABLE (
	"dimensions" jsonb,
	"people" bigint,
	"covered" NUMERIC,
	"published_average" NUMERIC,
	"true_average" NUMERIC,
	"published_median" NUMERIC,
	"true_median" NUMERIC,
	"is_far" bool
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_accuracy_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_coverage"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"reason" TEXT,
	"back_on" date,
	"people" bigint,
	"published" bigint
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_coverage_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_position"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"position" TEXT
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_position_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_shares"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"share" NUMERIC
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_shares_wrapper';
CREATE OR REPLACE FUNCTION "benchmarks"() RETURNS TABLE (
	"name" TEXT,
	"k" bigint,
	"consent_category" TEXT,
	"dimensions" TEXT[],
	"refreshed_at" timestamp with time zone
)
STRICT STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmarks_wrapper';
CREATE OR REPLACE FUNCTION "declare_parent"(
	"target" regclass,
	"column_name" TEXT,
	"parent" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'declare_parent_wrapper';
CREATE OR REPLACE FUNCTION "erase_person"(
	"people" regclass,
	"id" TEXT
) RETURNS TABLE (
	"table_name" TEXT,
	"erased" bigint,
	"kept" bigint
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'erase_person_wrapper';
CREATE OR REPLACE FUNCTION "has_due_erasures"() RETURNS bool
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'has_due_erasures_wrapper';
CREATE OR REPLACE FUNCTION "repeat_erasures"() RETURNS void
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'repeat_erasures_wrapper';
CREATE OR REPLACE FUNCTION "require_commits"(
	"procedure" TEXT
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'require_commits_wrapper';
CREATE OR REPLACE FUNCTION resume_deferred_work() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', 'resume_deferred_work_wrapper';
CREATE OR REPLACE FUNCTION run_deferred_work() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'run_deferred_work_wrapper';
CREATE OR REPLACE FUNCTION "signup_name"(
	"metadata" jsonb
) RETURNS text
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'signup_name_wrapper';
CREATE OR REPLACE FUNCTION "signup_picture"(
	"metadata" jsonb
) RETURNS text
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'signup_picture_wrapper';
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
CREATE OR REPLACE PROCEDURE @extschema@.maintain(time_limit interval DEFAULT '10 minutes')
LANGUAGE plpgsql AS $$
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('maintain');
    END IF;
    -- Inside a transaction block, this fails before the run takes its lock.
    COMMIT;
    PERFORM @extschema@.begin_maintenance(time_limit);
    LOOP
        COMMIT;
        EXIT WHEN NOT @extschema@.continue_maintenance();
    END LOOP;
END;
$$;
CREATE OR REPLACE FUNCTION suspend_deferred_work() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', 'suspend_deferred_work_wrapper';
CREATE UNLOGGED TABLE IF NOT EXISTS @extschema@.deferred_work (relation oid, key bigint, PRIMARY KEY (relation, key));
DO $$
BEGIN
    -- An update runs this file again.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_trigger
                   WHERE tgrelid = '@extschema@.deferred_work'::regclass AND tgname = 'deferred_work') THEN
        CREATE CONSTRAINT TRIGGER deferred_work AFTER INSERT ON @extschema@.deferred_work
            DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION @extschema@.run_deferred_work();
        ALTER TABLE @extschema@.deferred_work ENABLE ALWAYS TRIGGER deferred_work;
        -- Default privileges must not open the table: a stored row would block its key.
        REVOKE ALL ON @extschema@.deferred_work FROM PUBLIC, anon, authenticated, service_role;
    END IF;
END
$$;
CREATE EVENT TRIGGER community_core_before_drop_extension ON ddl_command_start
    WHEN TAG IN ('DROP EXTENSION') EXECUTE FUNCTION @extschema@.suspend_deferred_work();
CREATE EVENT TRIGGER community_core_after_drop_extension ON ddl_command_end
    WHEN TAG IN ('DROP EXTENSION') EXECUTE FUNCTION @extschema@.resume_deferred_work();
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
COMMENT ON TABLE @extschema@.deferred_work IS
'Always empty. Its deferred trigger applies rollups, recounts after a migration and erases people at the commit. Its index locks the keys of missing parents.';
COMMENT ON FUNCTION run_deferred_work() IS
'Trigger function. Runs the work that waits for the commit, after all other deferred triggers.';
COMMENT ON FUNCTION suspend_deferred_work() IS
'Event trigger function. Applies waiting rollups before DROP EXTENSION, and lets the table deferred_work be dropped.';
COMMENT ON FUNCTION resume_deferred_work() IS
'Event trigger function. Has the remaining work run at the commit, after another extension was dropped.';
CREATE OR REPLACE FUNCTION "undo_transaction"(
	"target" regclass,
	"entry" text
) RETURNS TABLE (
	"table_name" TEXT,
	"key" TEXT,
	"operation" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'undo_transaction_wrapper';
CREATE OR REPLACE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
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
            RAISE NOTICE 'validating %: % parents so far', step.rollups, checked;
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

A NOTICE says how many stored figures it replaced. Calling it again repairs or changes the rollup. Child and parent have
one owner, who makes the call. Clients need no right to the parent.

A WARNING names a missing index, a trigger that writes the column too, and a trigger of the parent without a search path.
It also names a unique index on the column, a foreign key on it without ON DELETE SET NULL or SET DEFAULT, a circle of
tables, and a rollup of the same parent with another `at_commit`.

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

It commits after each 1,000 parents and reports its progress in NOTICEs. After an interruption, the next call goes on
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
COMMENT ON FUNCTION validate_rollups_step(regclass, text[]) IS
'Internal. Takes one step of validate_rollups, in a transaction of its own. after is NULL, or next of the step before. NULL goes on at the stored place. A step that meets a lock returns its place again. Returns no row when all rollups are validated.';
COMMENT ON FUNCTION require_commits(text) IS
'Internal. Raises 2D000 unless the calling procedure can commit. A role with the grants of an earlier release lacks EXECUTE on it, so the procedures check that first.';
CREATE OR REPLACE FUNCTION "verify_erasure"(
	"people" regclass,
	"id" TEXT,
	"texts" text[] DEFAULT '{}'
) RETURNS TABLE (
	"table_name" TEXT,
	"column_name" TEXT,
	"found_in" TEXT,
	"count" bigint
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_erasure_wrapper';
COMMENT ON FUNCTION declare_parent(regclass, text, regclass) IS
$$Declares that a column without a foreign key holds the primary key of a parent row.

The rows are exported and erased with their parents. `undeclare_personal_data` removes the entry.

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
$$Erases the copies of a person's rows from erasable recordings, while the person's row stays.

Call it after the application has blanked the account. It changes no table of the application. For 30 days, `maintain()`
also erases the person's rows that are deleted later, within a day. A role with EXECUTE on this function can erase every
person of every declared table.

Arguments:
- people: A table of `declare_people`.
- id: The person's primary key, as text.

Returns: For each table, the entries that lost their values, and those that keep them because they are not erasable.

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

Returns: The number of rows for each column. `found_in` is `table` for live rows, `log` for entries that hold values, and
`actor` for entries that the person made.

Errors:
- 22004: An argument or a text is NULL.
- 22023: The table is not declared, or a text is empty.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
INSERT INTO members (id) VALUES (77);
SELECT * FROM community_core.verify_erasure('members', '77', '{jo@example.org}');
$$;
COMMENT ON FUNCTION has_due_erasures() IS
'Internal. Checks whether maintain() has to search for erased people.';
COMMENT ON FUNCTION repeat_erasures() IS
'Internal. Erases the rows of recently erased people that were deleted since, from erasable recordings.';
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
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if a gap in the recording lies between that time and the entry that answers, or if a cut may have removed
entries that it needs.

The row has the columns of that time. A column that no entry holds comes from the live row, if the caller may read all
rows of the table and the log. Otherwise a column that was added with a volatile default can be missing.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- at: The time.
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
COMMENT ON FUNCTION audit_table_at(regclass, timestamptz) IS
$$Returns the rows that a recorded table had at a given time, also those that are older than the recording.

It undoes the later entries on the live rows. Each row has the columns of that time. Excluded columns are left out. So
are columns that were dropped since and rows whose past was erased, with a warning.

Arguments:
- target: A recorded table with a primary key.
- at: The time.

Returns: One object for each row, in no particular order.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded or has no key, or its log lacks the times or the old rows.
- 40001: Another transaction rewrote the table or the log after this one took its snapshot.
- 42501: The caller lacks SELECT on the table or the log, or row security filters one of them.
- 55000: The recording started later, or a gap, TRUNCATE or cut came later.

Example:
SELECT * FROM community_core.audit_table_at('customers', now());
$$;
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the rows of a recorded table that differ from their latest entry, or are gone without one.

It compares the columns that both have, and skips rows without entries. A TRUNCATE, a cut or an erasure explains a missing
row. So does a partition that left the table, for the rows within its bounds. If it left before release 0.5.0 or before the
recording's last start, it explains every missing row whose latest entry is older.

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
COMMENT ON FUNCTION undo_transaction(regclass, text) IS
$$Undoes what one transaction did to the tables that are recorded in the same log.

It applies the net change of each row in reverse, with the caller's rights and under row security, and changes everything or
nothing. Its writes are recorded, so an undo can be undone. Their context is `undo of entry <entry>`, unless the session has
set one. To preview an undo, roll it back. It needs about 5 KB of memory for each narrow row.

The database computes rollups and generated columns again, and identity keys return as they were. A match of a mutual
choice that the transaction made stays. A time column that a trigger sets to the present keeps that time, and its later
changes refuse nothing. Entries hold `json` as `jsonb` and do not tell JSON's null from NULL, so a nullable column gets NULL.
An array returns with subscripts from 1 and a warning, since entries hold no subscripts. A floating-point -0 returns as 0.

A restored row has the default in each column that is excluded or was added since, with a warning. Another warning names
each table that a cascade may have reached and that the log did not record.

Arguments:
- target: A recorded table. The caller needs SELECT on its log, and the rights for each write on each table.
- entry: An `entry` of `audit_history` for this table.

Returns: One row for each row that it wrote: the `table_name`, the `key`, and the `operation` that it applied.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded, or has no such entry.
- 42501: The caller lacks a right, or row security hides an entry or a row of the transaction.
- 55000: A column that it would write has changed since, a primary key is taken, a row that it would delete has gained
  rows that refer to it, or a trigger changed what it wrote. A value was erased, cut or stored as a hash. A gap or a
  TRUNCATE lies in between. The transaction changed a GENERATED ALWAYS key, inserted into a table of people, or wrote a
  table of a module or one without a primary key. The log lacks `transaction_id`. A `json[]` or `jsonb[]` that it
  would write has an array as an element. The error of any other constraint
  passes unchanged.

Example:
BEGIN;
DELETE FROM customers WHERE id = 42;
COMMIT;
SELECT undone.*
FROM (SELECT entry FROM community_core.audit_history('customers', '42') WHERE operation = 'DELETE') AS deletion,
     community_core.undo_transaction('customers', deletion.entry) AS undone;
$$;
CREATE OR REPLACE PROCEDURE cut_audit_log(log regclass, before timestamptz DEFAULT NULL)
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
- consent_category: The category in the consent table.
- k: The fewest people in a figure, at least `community_core.min_k`.
- consent: A table with `user_id`, `category text` and `enabled boolean`. NULL means `consent_preferences` in the
  benchmark's schema.
- watch: The tables of the source, as `{"table": "column with the person's id"}`. Without it, every refresh reads the
  whole source, and only a withdrawn consent takes effect before the next refresh. A change in a table that it leaves
  out takes effect at the first refresh of the next day.
- minimum, maximum: The range of the value. Figures are rounded to 1 % of it, and values outside it do not count.
- band: The number of contributors is rounded down to a multiple of it. NULL means k.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the tables.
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
COMMENT ON FUNCTION drop_benchmark(text) IS
$$Drops a benchmark with its triggers, views and tables.

The record of the people who were published in the last 30 days is dropped too.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Errors:
- 2BP01: A view reads the benchmark.
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT community_core.drop_benchmark('public.by_stage');
SELECT count(*) FROM community_core.benchmarks();
$$;
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It says how many people the source has in several groups or with several equally late rows, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again. The first refresh of each day (UTC) does so by itself if the source reads the clock,
  a function that is not immutable, or a table that `watch` leaves out. With such a source, so does a refresh that meets a
  new series, or twice the people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

The block of a person who withdraws is hidden in the same transaction.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` holds the series and the values of the group, and has no values for everybody. `contributors` is
rounded down, and the figures are rounded. A quantile is NULL if fewer than k people lie beyond it, and the median if
fewer than k lie outside its window. `released_at` is the day (UTC) on which the oldest values in the figure were
current.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, contributors, average, median FROM community_core.benchmark('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_coverage(text) IS
$$Returns the reason why each group of a benchmark is not published.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `reason` is NULL for a published group. With `people rest`, `back_on` is the day by which enough people have
rested. Only the owner sees `people` (who consent), `published` (who are in the figures), and the groups with another
reason: `too few people`, `too few people for a total`, `equal values`, `a value dominates`, `people are in wider groups`,
`waiting for the monthly deal`, `below min_coverage`, or `this transaction has withdrawn a member`.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, reason, people FROM community_core.benchmark_coverage('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_shares(text) IS
$$Returns the share of each published group's people that is in its figure.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `share` is rounded down to tenths, and counts the group's people at the last refresh. A share that changes can
tell that somebody has taken part.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, share FROM community_core.benchmark_shares('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's place in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row.

Any role can set that claim, and so ask about any person. Grant EXECUTE only to a role whose claims your server sets.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks EXECUTE, or SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000039"}';
SELECT * FROM community_core.benchmark_position('public.by_stage');
$$;
COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
$$Compares the published figures of each group with the true ones, for the benchmark's owner.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source. False uses the rounded values of the last refresh, which is much faster.

Returns: `people` consent and have a value, and the share `covered` of them is in the figure. The published figures of a
hidden group are NULL. `is_far` marks averages that differ by more than 5 rounding steps, or 15 % without a range; below
100 people, by twice that. Without a range, it ignores one or two values that would dominate any block.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the number of its child rows.

Existing rows are counted too. Calling it again repairs the counter. Unlike `create_rollup`, it does not protect the column.

Arguments:
- child: The table whose rows are counted.
- child_key: The child's column that refers to the parent.
- parent: The table that stores the figure.
- counter: The parent's column for the count.
- filter: A condition on the child's columns. Only rows for which it is true count. NULL counts all rows.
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
COMMENT ON FUNCTION counter_drift(integer) IS
$$Counts the parents with a wrong figure in a sample, for monitoring.

The sample consists of whole pages of the table, and of other pages each time.

Arguments:
- parents: About how many parents to check for each counter of the caller. It checks fewer if they have over 100
  children on average, and none if one parent has over 10,000 times this number.

Errors:
- 22004: A required argument is NULL.
- 22023: `parents` is below 1.

Example:
SELECT * FROM community_core.counter_drift() WHERE wrong > 0;
$$;
COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
$$Corrects the figures that `verify_counters` returns, while other sessions go on writing.

It locks only the wrong parents, until its transaction ends. With very many, repeat it with `at_most` until it returns 0.

Arguments:
- parent: The table that stores the figures. NULL means each table that the caller owns.
- at_most: The most parents to lock. NULL means all.

Returns: The number of corrected parents.

Errors:
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own the table.

Example:
SELECT community_core.recount_counters('posts', 10000);
$$;
COMMENT ON FUNCTION declare_people(regclass) IS
$$Makes a table a table of people, so that its foreign keys supply the map of personal data.

Each column that refers to the table is on the map, also one that a later migration adds. The export leaves out columns
that look like secrets, and rows in which the person only acted or is one of several parties. A notice names each, and
`declare_personal_data` decides otherwise. Deleting a person erases their rows' values in erasable recordings, when the
transaction commits. `status()` names the columns and tables about which the map is unsure.

Arguments:
- table: A table of the caller, with a primary key of one column of type uuid, integer or text.

Returns: The entries of the map that lead to these people.

Errors:
- 22004: `table` is NULL.
- 42501: The caller does not own the table.
- 42804: The primary key has another type.
- 42809: The relation is not a table.
- 55000: The table has no primary key of one column.

Example:
SELECT * FROM community_core.declare_people('members');
$$;
CREATE OR REPLACE PROCEDURE delete_due_accounts(keep interval DEFAULT '30 days', INOUT deleted bigint DEFAULT NULL, INOUT refused jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    account pg_catalog.uuid;
    refusal pg_catalog.text;
    before  bigint;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    IF keep IS NULL OR keep < interval '0' THEN
        RAISE EXCEPTION 'accounts cannot be kept for %', quote_nullable(keep)
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass a period such as ''30 days''.';
    END IF;
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('delete_due_accounts');
    END IF;
    deleted := 0;
    -- A last admin can go once the other members have gone, so refused accounts get another try.
    LOOP
        before := deleted;
        refused := '{}';
        LOOP
            SELECT d.* INTO account, refusal FROM community_core.delete_next_due_account(now() - keep, account) d;
            COMMIT;
            PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            EXIT WHEN account IS NULL;
            IF refusal IS NULL THEN
                deleted := deleted + 1;
            ELSE
                refused := refused || jsonb_build_object(account, refusal);
            END IF;
        END LOOP;
        EXIT WHEN refused = '{}' OR deleted = before;
    END LOOP;
    FOR account, refusal IN SELECT * FROM jsonb_each_text(refused) LOOP
        RAISE WARNING 'account % cannot be deleted: %', account, refusal;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Puts a column on the map of personal data, or changes its entry.

An entry replaces the column's whole default. The call warns of exported columns that look like secrets, and accepts them.

Arguments:
- target: A table of the caller.
- column_name: The column that refers to a person.
- erasure: A sentence on what an erasure does. The default follows from the column's foreign key.
- holds: `person` (an id), `address` (an e-mail address), `parent` (a foreign key to a person's row), `copy` (a text
  or document that may name people, and is never exported) or `nobody`. `nobody` exports and erases nothing, and on the
  primary key it says so of the whole table. Index `lower(column)` for an address.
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
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    counts := '{}';
    FOR policy IN SELECT * FROM community_core.retention_policies() LOOP
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('apply_retention');
        END IF;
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
            RAISE NOTICE 'retention policy % of %: % rows', policy.policy, policy.table_name, total;
        END LOOP;
        IF stayed > 0 THEN
            RAISE WARNING 'retention policy % of %: % rows that are due stayed', policy.policy, policy.table_name, stayed
                USING DETAIL = reason,
                      HINT = 'Change the foreign key or trigger that keeps them, or the condition of the policy.';
        ELSIF reason IS NOT NULL THEN
            RAISE WARNING 'retention policy % of % failed: %', policy.policy, policy.table_name, reason;
        END IF;
        -- One policy that fails keeps no other from being applied.
        counts := counts || pg_catalog.jsonb_build_object(policy.table_name || ' ' || policy.policy,
            CASE WHEN failure IS NULL THEN pg_catalog.to_jsonb(total) ELSE pg_catalog.to_jsonb(failure) END);
    END LOOP;
END;
$$;
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of a recorded table, of a benchmark, or of a table's retention policies.

A dump carries the option, and a repeated create call keeps it. The undo call removes it. The call waits for the
transactions that are writing the relation.

Arguments:
- relation: A log, a benchmark's view, or a table with a recording or a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones.
- 42501: The caller does not own the relation.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
$$;
COMMENT ON FUNCTION options(regclass) IS
$$Lists the options that a relation has, with their values.

Arguments:
- relation: A log, a benchmark's view, or a table with a recording or a retention policy. Any other relation has no options.

Returns: One row for each option. `value` is the value in force, `is_set` is false if that is the default, and `accepts`
names the valid values.

Errors: None.

Example:
SELECT name, value, is_set FROM community_core.options('staff_actions');
$$;
COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Lists what `install_module` would add, replace, overwrite or be stopped by, and changes nothing.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it needs the
primary.

Arguments:
- module, schema, part: As for `install_module`.

Returns: One row for each object. `effect` is `stop` for an obstacle, `warn` for a danger to the application, `overwrite` for
stored values that change, `replace` or `add`. `kind`, `relation` and `name` name the object as in `verify_module`. The row
of a new table stands for its parts, too.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
$$;
COMMENT ON FUNCTION migrate_modules() IS
$$Brings every installed module to this version of the extension, and records its definition again.

It changes only what the release changed. Rights, policies, defaults and engine calls that you changed stay as they are.
A warning names each object that both you and the release have changed. `catch_up()` does the work that grows with the data.

If the modules belong to another role than the database, as in a copy of a template, a superuser's call first gives them to
the owner of the database. Your own objects in their schemas go along, and none of their code runs as a superuser. An owner
who is a superuser gets nothing.

Returns: One row for each module. A module that fails stays as it was, and its row has the error.

Errors:
- 55P03: A table was not free within `lock_timeout`, and nothing has changed.

Example:
SELECT module, schema, error FROM community_core.migrate_modules();
$$;
CREATE OR REPLACE PROCEDURE @extschema@.catch_up()
LANGUAGE plpgsql AS $$
BEGIN
    WHILE @extschema@.catch_up_batch() LOOP
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('catch_up');
        END IF;
        COMMIT;
    END LOOP;
    IF EXISTS (SELECT FROM @extschema@.rollups() r WHERE NOT r.validated) THEN
        CALL @extschema@.validate_rollups();
    END IF;
END;
$$;
COMMENT ON PROCEDURE @extschema@.catch_up() IS
$$Does the recounts and backfills that an upgrade has left, while other sessions read and write.

Then it validates the caller's rollups that were created with `validate => false`.

It commits after each batch, so an interrupted call loses nothing and the next one goes on. `maintain()` does the same
work, and `status()` lists what is left. A batch that meets a lock gives its own locks back, and tries again after a pause.

Errors:
- 2D000: Work is left, and the call is inside a transaction block.
- 42501: The caller does not own the modules.
- 55P03: Another transaction has held a needed lock for a minute.

Example:
CALL community_core.catch_up();
SELECT count(*) AS steps FROM community_core.status() WHERE check_name = 'catch_up';
$$;
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    routine regprocedure;
    -- Release 0.4.0 brought this function, together with the grants to PUBLIC.
    lacks_public_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.benchmark_shares(text)'::regprocedure AND g.grantee = 'pg_database_owner'::regrole);
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'audit_history', 'audit_row_at', 'audit_table_at', 'verify_recording', 'undo_transaction',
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
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) = ANY (app_functions) THEN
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
