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
ALTER ROUTINE @extschema@.audit_changes("target" regclass, "log" regclass, "mapping" jsonb, "exclude" text[]) RENAME TO "audit_changes replaced";
ALTER ROUTINE @extschema@.create_retention_policy("target" regclass, "age_column" text, "keep" interval, "action" text, "columns" jsonb, "summary" regclass, "condition" text, "log" text) RENAME TO "create_retention_policy replaced";
CREATE OR REPLACE FUNCTION publish_realtime(VARIADIC tables regclass[]) RETURNS bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    missing CONSTANT text := (
        SELECT string_agg(t::text, ', ') FROM unnest(tables) AS t
        WHERE EXISTS (SELECT FROM pg_publication WHERE pubname = 'supabase_realtime')
          AND NOT EXISTS (SELECT FROM pg_publication_tables p WHERE p.pubname = 'supabase_realtime'
                          AND format('%I.%I', p.schemaname, p.tablename) = t::text));
BEGIN
    IF missing IS NULL THEN
        RETURN 0;
    END IF;
    EXECUTE format('ALTER PUBLICATION supabase_realtime ADD TABLE %s', missing);
    RETURN cardinality(string_to_array(missing, ', '));
EXCEPTION WHEN insufficient_privilege THEN
    RAISE WARNING 'publication supabase_realtime does not carry %: %', missing, SQLERRM
        USING HINT = format('As the owner of the publication: ALTER PUBLICATION supabase_realtime ADD TABLE %s', missing);
    RETURN 0;
END;
$$;
COMMENT ON FUNCTION publish_realtime(regclass[]) IS
$$Adds tables to the publication `supabase_realtime`, if it exists.

A missing right raises a warning.

Arguments:
- tables: Tables of the caller.

Returns: The number of tables that were added.

Errors: None.

Example:
SELECT community_core.publish_realtime('posts', 'replies');
$$;
CREATE OR REPLACE FUNCTION "account_deleted"(
	"account" uuid
) RETURNS bool
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'account_deleted_wrapper';
CREATE OR REPLACE FUNCTION after_create() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', 'after_create_wrapper';
CREATE OR REPLACE FUNCTION after_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', 'after_ddl_wrapper';
CREATE OR REPLACE FUNCTION "apply_retention_batch"(
	"target" regclass,
	"policy" TEXT,
	"batch" INT,
	"now" timestamp with time zone,
	"run" uuid,
	"after" TEXT DEFAULT NULL
) RETURNS TABLE (
	"treated" bigint,
	"stayed" bigint,
	"last" TEXT,
	"failure" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'apply_retention_batch_wrapper';
CREATE OR REPLACE FUNCTION "attachments"(
	"table" regclass DEFAULT NULL
) RETURNS TABLE (
	"table_name" TEXT,
	"engine" TEXT,
	"name" TEXT,
	"undo" TEXT,
	"problem" TEXT
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'attachments_wrapper';
CREATE OR REPLACE FUNCTION "audit_after_ddl"(
	"target" regclass
) RETURNS void
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_after_ddl_wrapper';
CREATE OR REPLACE FUNCTION "audit_before_ddl"(
	"target" regclass
) RETURNS void
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_before_ddl_wrapper';
CREATE OR REPLACE FUNCTION "audit_changes"(
	"target" regclass,
	"log" regclass DEFAULT NULL,
	"mapping" jsonb DEFAULT NULL,
	"exclude" text[] DEFAULT '{}',
	"erasable" bool DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_changes_wrapper';
CREATE OR REPLACE FUNCTION "audit_checkpoint"(
	"log" regclass DEFAULT NULL
) RETURNS TEXT
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_checkpoint_wrapper';
CREATE OR REPLACE FUNCTION "audit_history"(
	"target" regclass,
	"key" text,
	"log" regclass DEFAULT NULL
) RETURNS TABLE (
	"entry" TEXT,
	"changed_at" timestamp with time zone,
	"actor" TEXT,
	"operation" TEXT,
	"changed_columns" TEXT[],
	"old_data" jsonb,
	"new_data" jsonb,
	"transaction_id" TEXT,
	"context" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_history_wrapper';
CREATE OR REPLACE FUNCTION "audit_logs"() RETURNS TABLE (
	"log" TEXT,
	"chains" bigint,
	"entries" bigint,
	"problem" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_logs_wrapper';
CREATE OR REPLACE FUNCTION "audit_logs_to_cut"() RETURNS SETOF TEXT
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_logs_to_cut_wrapper';
CREATE OR REPLACE FUNCTION "audit_row_at"(
	"target" regclass,
	"key" text,
	"at" timestamp with time zone,
	"log" regclass DEFAULT NULL
) RETURNS jsonb
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_row_at_wrapper';
CREATE OR REPLACE FUNCTION "audit_table_at"(
	"target" regclass,
	"at" timestamp with time zone
) RETURNS SETOF jsonb
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_table_at_wrapper';
CREATE OR REPLACE FUNCTION "automod_config_fault"(
	"rule_type" TEXT,
	"config" text
) RETURNS TEXT
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'automod_config_fault_wrapper';
CREATE OR REPLACE FUNCTION "automod_verdict"(
	"rule_types" TEXT[],
	"configs" TEXT[],
	"facts" double precision[],
	"content_type" TEXT,
	"texts" TEXT[]
) RETURNS TABLE (
	"place" INT,
	"action" TEXT,
	"message" TEXT
)
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'automod_verdict_wrapper';
CREATE OR REPLACE FUNCTION before_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', 'before_ddl_wrapper';
CREATE EVENT TRIGGER community_core_before_ddl ON ddl_command_start
    WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'DROP TABLE', 'DROP INDEX',
                 'ALTER VIEW', 'DROP VIEW', 'ALTER MATERIALIZED VIEW', 'DROP MATERIALIZED VIEW',
                 'ALTER SCHEMA', 'DROP SCHEMA', 'DROP OWNED', 'ALTER TYPE', 'DROP TYPE', 'ALTER DOMAIN', 'DROP DOMAIN',
                 'ALTER FUNCTION', 'DROP FUNCTION', 'ALTER ROUTINE', 'DROP ROUTINE',
                 'ALTER INDEX', 'CREATE SCHEMA', 'ALTER EXTENSION')
    EXECUTE FUNCTION @extschema@.before_ddl();
CREATE EVENT TRIGGER community_core_after_ddl ON ddl_command_end
    WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'DROP TABLE', 'DROP INDEX',
                 'ALTER VIEW', 'DROP VIEW', 'ALTER MATERIALIZED VIEW', 'DROP MATERIALIZED VIEW',
                 'ALTER SCHEMA', 'DROP SCHEMA', 'DROP OWNED', 'ALTER TYPE', 'DROP TYPE', 'ALTER DOMAIN', 'DROP DOMAIN',
                 'ALTER FUNCTION', 'DROP FUNCTION', 'ALTER ROUTINE', 'DROP ROUTINE',
                 'ALTER INDEX', 'CREATE SCHEMA', 'ALTER EXTENSION')
    EXECUTE FUNCTION @extschema@.after_ddl();
CREATE EVENT TRIGGER community_core_before_drop_trigger ON ddl_command_start
    WHEN TAG IN ('DROP TRIGGER') EXECUTE FUNCTION @extschema@.before_ddl();
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
COMMENT ON FUNCTION before_ddl() IS
'Event trigger function. Notes the objects that the engines of the affected tables name. Errors: 0A000 DETACH PARTITION CONCURRENTLY, 2BP01 the statement breaks an engine.';
COMMENT ON FUNCTION after_ddl() IS
'Event trigger function. Gives engines the present names, equips partitions and corrects figures. Error at the commit: 2BP01 the transaction leaves an engine broken.';
COMMENT ON FUNCTION attachments(regclass) IS
$$Lists the engines that use a table.

Engines on tables of other roles are left out. It takes no transaction id.

Arguments:
- table: The table. NULL means all tables of the caller.

Returns: `table_name` has the engine's triggers. `name` is the counter's column, the log, the table of matches, the
policy or the benchmark. `undo` is the statement that removes the engine and leaves the rows. `problem` is NULL, or the
reason why the engine cannot work.

Errors: None.

Example:
SELECT engine, name, undo, problem FROM community_core.attachments('likes');
$$;
CREATE OR REPLACE FUNCTION "begin_maintenance"(
	"time_limit" interval
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'begin_maintenance_wrapper';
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
STRICT STABLE PARALLEL RESTRICTED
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
STRICT STABLE PARALLEL RESTRICTED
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
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_coverage_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_position"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"position" TEXT
)
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_position_wrapper';
CREATE OR REPLACE FUNCTION "benchmark_shares"(
	"name" text
) RETURNS TABLE (
	"dimensions" jsonb,
	"share" NUMERIC
)
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_shares_wrapper';
CREATE OR REPLACE FUNCTION "benchmarks"() RETURNS TABLE (
	"name" TEXT,
	"k" bigint,
	"consent_category" TEXT,
	"dimensions" TEXT[],
	"refreshed_at" timestamp with time zone
)
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmarks_wrapper';
CREATE OR REPLACE FUNCTION "catch_up_batch"() RETURNS bool
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'catch_up_batch_wrapper';
CREATE OR REPLACE FUNCTION "clean_value"(
	"rule" text,
	"value" text
) RETURNS text
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'clean_value_wrapper';
CREATE OR REPLACE FUNCTION "compare_rollup"(
	"parent" regclass,
	"column" TEXT,
	"aggregate" TEXT,
	"child" regclass,
	"child_key" text[] DEFAULT NULL,
	"parent_key" text[] DEFAULT NULL,
	"filter" TEXT DEFAULT NULL
) RETURNS TABLE (
	"key" TEXT,
	"stored" TEXT,
	"actual" TEXT
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'compare_rollup_wrapper';
CREATE OR REPLACE FUNCTION "consent_gated"(
	"category" text
) RETURNS bool
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'consent_gated_wrapper';
CREATE OR REPLACE FUNCTION "continue_maintenance"() RETURNS bool
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'continue_maintenance_wrapper';
CREATE OR REPLACE FUNCTION "counter_drift"(
	"parents" INT DEFAULT 100
) RETURNS TABLE (
	"parent" TEXT,
	"counter" TEXT,
	"looked_at" bigint,
	"wrong" bigint
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'counter_drift_wrapper';
CREATE OR REPLACE FUNCTION "counters"(
	"parent" regclass DEFAULT NULL
) RETURNS TABLE (
	"child" TEXT,
	"child_key" TEXT,
	"parent" TEXT,
	"parent_key" TEXT,
	"counter" TEXT,
	"kind" TEXT,
	"value" TEXT,
	"filter" TEXT,
	"problem" TEXT
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'counters_wrapper';
CREATE OR REPLACE FUNCTION "create_audit_log"(
	"log" regclass,
	"chain_by" text[] DEFAULT NULL,
	"erasable" text[] DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_audit_log_wrapper';
CREATE OR REPLACE FUNCTION "create_average"(
	"child" regclass,
	"child_keys" text[],
	"value" TEXT,
	"parent" regclass,
	"average" TEXT,
	"parent_keys" text[],
	"count" TEXT DEFAULT NULL,
	"filter" TEXT DEFAULT NULL
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_average_wrapper';
CREATE OR REPLACE FUNCTION "create_benchmark"(
	"name" TEXT,
	"source" TEXT,
	"dimensions" text[] DEFAULT '{}',
	"consent_category" TEXT DEFAULT 'benchmarks',
	"k" INT DEFAULT 5,
	"consent" regclass DEFAULT NULL,
	"watch" jsonb DEFAULT NULL,
	"minimum" double precision DEFAULT NULL,
	"maximum" double precision DEFAULT NULL,
	"band" INT DEFAULT NULL
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_benchmark_wrapper';
CREATE OR REPLACE FUNCTION "create_canonical_pair"(
	"table" regclass,
	"a" TEXT,
	"b" TEXT
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_canonical_pair_wrapper';
CREATE OR REPLACE FUNCTION "create_counter"(
	"child" regclass,
	"child_keys" text[],
	"parent" regclass,
	"counter" TEXT,
	"parent_keys" text[],
	"filter" TEXT DEFAULT NULL
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_counter_wrapper';
CREATE OR REPLACE FUNCTION "create_mutual_choice"(
	"choices" regclass,
	"scope" text[],
	"chooser" TEXT,
	"target" TEXT,
	"choice" TEXT,
	"matches" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_mutual_choice_wrapper';
CREATE OR REPLACE FUNCTION "create_retention_policy"(
	"target" regclass,
	"age_column" TEXT,
	"keep" interval,
	"action" TEXT,
	"columns" jsonb DEFAULT NULL,
	"summary" regclass DEFAULT NULL,
	"condition" TEXT DEFAULT NULL,
	"log" TEXT DEFAULT 'retention_log',
	"name" TEXT DEFAULT NULL
) RETURNS TEXT
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_retention_policy_wrapper';
CREATE OR REPLACE FUNCTION "create_rollup"(
	"parent" regclass,
	"column" TEXT,
	"aggregate" TEXT,
	"child" regclass,
	"child_key" text[] DEFAULT NULL,
	"parent_key" text[] DEFAULT NULL,
	"filter" TEXT DEFAULT NULL,
	"protect" bool DEFAULT true,
	"at_commit" bool DEFAULT false,
	"validate" bool DEFAULT true
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_rollup_wrapper';
CREATE OR REPLACE FUNCTION "create_sum"(
	"child" regclass,
	"child_keys" text[],
	"value" TEXT,
	"parent" regclass,
	"sum" TEXT,
	"parent_keys" text[],
	"filter" TEXT DEFAULT NULL
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_sum_wrapper';
CREATE OR REPLACE FUNCTION "create_value_rules"(
	"table" regclass,
	"columns" jsonb DEFAULT '{}',
	"checks" jsonb DEFAULT '{}',
	"quota" TEXT DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'create_value_rules_wrapper';
CREATE OR REPLACE FUNCTION "cut_audit_batch"(
	"log" regclass,
	"before" timestamp with time zone DEFAULT NULL
) RETURNS TABLE (
	"entries" bigint,
	"has_more" bool
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'cut_audit_batch_wrapper';
CREATE OR REPLACE FUNCTION "declare_people"(
	"table" regclass
) RETURNS TABLE (
	"table_name" TEXT,
	"column_name" TEXT,
	"exported" bool,
	"exclude" TEXT[],
	"erasure" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'declare_people_wrapper';
CREATE OR REPLACE FUNCTION "declare_personal_data"(
	"target" regclass,
	"column_name" TEXT,
	"erasure" TEXT DEFAULT NULL,
	"holds" TEXT DEFAULT 'person',
	"exported" bool DEFAULT true,
	"exclude" text[] DEFAULT '{}',
	"condition" TEXT DEFAULT NULL,
	"covers" text[] DEFAULT '{}',
	"stays" bool DEFAULT false,
	"dated_by" TEXT DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'declare_personal_data_wrapper';
CREATE OR REPLACE FUNCTION "delete_next_due_account"(
	"cutoff" timestamp with time zone,
	"after" uuid DEFAULT NULL
) RETURNS TABLE (
	"account" uuid,
	"refusal" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'delete_next_due_account_wrapper';
CREATE OR REPLACE FUNCTION "drop_audit_log"(
	"log" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_audit_log_wrapper';
CREATE OR REPLACE FUNCTION "drop_benchmark"(
	"name" TEXT
) RETURNS void
STRICT VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_benchmark_wrapper';
CREATE OR REPLACE FUNCTION "drop_canonical_pair"(
	"table" regclass
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_canonical_pair_wrapper';
CREATE OR REPLACE FUNCTION "drop_counter"(
	"child" regclass,
	"child_keys" text[],
	"parent" regclass,
	"counter" TEXT
) RETURNS void
STRICT VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_counter_wrapper';
CREATE OR REPLACE FUNCTION "drop_mutual_choice"(
	"choices" regclass
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_mutual_choice_wrapper';
CREATE OR REPLACE FUNCTION "drop_retention_policy"(
	"target" regclass,
	"policy" TEXT
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_retention_policy_wrapper';
CREATE OR REPLACE FUNCTION "drop_rollup"(
	"parent" regclass,
	"column" TEXT
) RETURNS void
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_rollup_wrapper';
CREATE OR REPLACE FUNCTION "drop_value_rules"(
	"table" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'drop_value_rules_wrapper';
CREATE OR REPLACE FUNCTION "email_spellings"(
	"address" text
) RETURNS text[]
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'email_spellings_wrapper';
CREATE OR REPLACE FUNCTION "erase_audit_actor"(
	"actor" TEXT,
	"log" regclass DEFAULT NULL
) RETURNS TABLE (
	"log" TEXT,
	"entries" bigint
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'erase_audit_actor_wrapper';
CREATE OR REPLACE FUNCTION "erase_audit_record"(
	"target" regclass,
	"key" TEXT,
	"log" regclass DEFAULT NULL
) RETURNS TABLE (
	"erased" bigint,
	"kept" bigint
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'erase_audit_record_wrapper';
CREATE OR REPLACE FUNCTION "erase_audit_subject"(
	"person" uuid
) RETURNS TABLE (
	"log" TEXT,
	"entries" bigint
)
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'erase_audit_subject_wrapper';
CREATE OR REPLACE FUNCTION "export_audit"(
	"log" regclass,
	"chain" TEXT DEFAULT NULL,
	"since" bigint DEFAULT 0
) RETURNS SETOF TEXT
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'export_audit_wrapper';
CREATE OR REPLACE FUNCTION "export_audit_since"(
	"log" regclass,
	"checkpoint" TEXT
) RETURNS SETOF TEXT
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'export_audit_since_wrapper';
CREATE OR REPLACE FUNCTION "export_person_as_text"(
	"person" uuid
) RETURNS TABLE (
	"table_name" TEXT,
	"data" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'export_person_as_text_wrapper';
CREATE OR REPLACE FUNCTION "export_person_of"(
	"people" regclass,
	"id" TEXT
) RETURNS TABLE (
	"table_name" TEXT,
	"data" jsonb
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'export_person_of_wrapper';
CREATE OR REPLACE FUNCTION "forum_setting"(
	"name" text
) RETURNS INT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'forum_setting_wrapper';
CREATE OR REPLACE FUNCTION "has_retention_policy"(
	"target" regclass,
	"policy" TEXT
) RETURNS bool
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'has_retention_policy_wrapper';
CREATE OR REPLACE FUNCTION "install_chosen_modules"() RETURNS void
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'install_chosen_modules_wrapper';
CREATE OR REPLACE FUNCTION "install_module"(
	"module" TEXT,
	"schema" TEXT DEFAULT NULL,
	"part" TEXT DEFAULT NULL
) RETURNS TEXT
LANGUAGE c
AS 'MODULE_PATHNAME', 'install_module_wrapper';
CREATE OR REPLACE FUNCTION "is_anonymous_guest"() RETURNS bool
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'is_anonymous_guest_wrapper';
CREATE OR REPLACE FUNCTION "is_service"() RETURNS bool
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'is_service_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_avg_latest_step"(
	"people" internal,
	"subject" uuid,
	"value" NUMERIC,
	"k" INT,
	"observed_at" timestamp with time zone
) RETURNS internal
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_avg_latest_step_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_avg_result"(
	"people" internal
) RETURNS NUMERIC
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_avg_result_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_avg_step"(
	"people" internal,
	"subject" uuid,
	"value" NUMERIC,
	"k" INT
) RETURNS internal
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_avg_step_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_count_result"(
	"people" internal
) RETURNS bigint
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_count_result_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_count_step"(
	"people" internal,
	"subject" uuid,
	"k" INT
) RETURNS internal
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_count_step_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_percentile_latest_step"(
	"people" internal,
	"subject" uuid,
	"value" NUMERIC,
	"fraction" double precision,
	"k" INT,
	"observed_at" timestamp with time zone
) RETURNS internal
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_percentile_latest_step_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_percentile_result"(
	"people" internal
) RETURNS NUMERIC
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_percentile_result_wrapper';
CREATE OR REPLACE FUNCTION "k_anonymous_percentile_step"(
	"people" internal,
	"subject" uuid,
	"value" NUMERIC,
	"fraction" double precision,
	"k" INT
) RETURNS internal
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'k_anonymous_percentile_step_wrapper';
CREATE OR REPLACE FUNCTION "known_options"() RETURNS TABLE (
	"engine" TEXT,
	"name" TEXT,
	"accepts" TEXT,
	"default_value" TEXT,
	"description" TEXT
)
IMMUTABLE STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'known_options_wrapper';
CREATE OR REPLACE FUNCTION "library_version"() RETURNS TEXT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'library_version_wrapper';
CREATE OR REPLACE FUNCTION "linkup_document_fault"(
	"kind" text,
	"document" text
) RETURNS text
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'linkup_document_fault_wrapper';
COMMENT ON FUNCTION linkup_document_fault(text, text) IS
$$Returns where and how a JSON document departs from the shape of its kind, or NULL if it has that shape.

Arguments:
- kind: `fingerprint`, `activity_patterns`, `boundaries` or `brief`.
- document: JSON text. NULL is a fault.

Errors:
- 22001: `document` has more than 4 MB.
- 22004: `kind` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.linkup_document_fault('boundaries', '{"no_thanks": "bars"}');
$$;
CREATE OR REPLACE FUNCTION "linkup_setting"(
	"name" text
) RETURNS INT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'linkup_setting_wrapper';
CREATE OR REPLACE FUNCTION "looks_like_card_number"(
	"text" TEXT
) RETURNS bool
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'looks_like_card_number_wrapper';
CREATE OR REPLACE FUNCTION "maintenance_tasks"() RETURNS SETOF TEXT
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'maintenance_tasks_wrapper';
CREATE OR REPLACE FUNCTION "memoized"("condition" regprocedure, "key" uuid) RETURNS bool
STRICT STABLE COST 10 LANGUAGE c AS 'MODULE_PATHNAME', 'memoized_wrapper';
COMMENT ON FUNCTION memoized(regprocedure, uuid) IS
$$Returns `condition(key)`, and calls the condition once for each distinct key in a query.

A policy uses it to judge many rows by a parent that they share.

Arguments:
- condition: A stable or immutable function from uuid to boolean.
- key: A column, or an expression with one. NULL gives NULL.

Errors:
- 22023: The condition is another kind of function.
- 42501: The caller cannot call the condition by its name.

Example:
SELECT count(*) FROM posts WHERE community_core.memoized('is_open(uuid)', space_id);
$$;
CREATE OR REPLACE FUNCTION "migrate_modules"() RETURNS TABLE (
	"module" TEXT,
	"schema" TEXT,
	"from_version" TEXT,
	"to_version" TEXT,
	"error" TEXT
)
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'migrate_modules_wrapper';
CREATE OR REPLACE FUNCTION "modules"() RETURNS TABLE (
	"module" TEXT,
	"schema" TEXT,
	"version" TEXT,
	"installed_at" timestamp with time zone,
	"tables" bigint,
	"rows" bigint,
	"parts" TEXT[]
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'modules_wrapper';
CREATE OR REPLACE FUNCTION "options"(
	"relation" regclass
) RETURNS TABLE (
	"name" TEXT,
	"value" TEXT,
	"is_set" bool,
	"accepts" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'options_wrapper';
CREATE OR REPLACE FUNCTION "personal_data"() RETURNS TABLE (
	"table_name" TEXT,
	"column_name" TEXT,
	"holds" TEXT,
	"exported" bool,
	"exclude" TEXT[],
	"covers" TEXT[],
	"condition" TEXT,
	"erasure" TEXT,
	"stays" bool
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'personal_data_wrapper';
CREATE OR REPLACE FUNCTION "plan_module"(
	"module" TEXT,
	"schema" TEXT DEFAULT NULL,
	"part" TEXT DEFAULT NULL
) RETURNS TABLE (
	"effect" TEXT,
	"kind" TEXT,
	"relation" TEXT,
	"name" TEXT,
	"detail" TEXT
)
LANGUAGE c
AS 'MODULE_PATHNAME', 'plan_module_wrapper';
CREATE OR REPLACE FUNCTION "protect_columns"(
	"table" regclass,
	"maintained" text[] DEFAULT '{}',
	"immutable" text[] DEFAULT '{}',
	"server" text[] DEFAULT '{}',
	"initial" text[] DEFAULT '{}',
	"functions" jsonb DEFAULT '{}'
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'protect_columns_wrapper';
CREATE OR REPLACE FUNCTION "protect_side_tables"() RETURNS INT
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'protect_side_tables_wrapper';
CREATE OR REPLACE FUNCTION "rebuild_mutual_choice"(
	"choices" regclass,
	"make_matches" bool DEFAULT true
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'rebuild_mutual_choice_wrapper';
CREATE OR REPLACE FUNCTION "recount_counters"(
	"parent" regclass DEFAULT NULL,
	"at_most" bigint DEFAULT NULL
) RETURNS bigint
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'recount_counters_wrapper';
CREATE OR REPLACE FUNCTION "redact"(
	"content" text,
	"names" text[],
	"contacts" text[] DEFAULT '{}',
	"kind" text DEFAULT 'own',
	"mark" text DEFAULT '…'
) RETURNS text
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'redact_wrapper';
CREATE OR REPLACE FUNCTION "redact_document_text"(
	"content" text,
	"names" text[],
	"contacts" text[],
	"kind" text,
	"mark" text
) RETURNS text
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'redact_document_text_wrapper';
CREATE OR REPLACE FUNCTION "refresh_benchmark"(
	"name" TEXT,
	"full" bool DEFAULT false
) RETURNS bool
STRICT VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'refresh_benchmark_wrapper';
CREATE OR REPLACE FUNCTION "remove_module"(
	"schema" TEXT,
	"drop_data" bool DEFAULT false,
	"part" TEXT DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'remove_module_wrapper';
CREATE OR REPLACE FUNCTION "request_claims"() RETURNS jsonb
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'request_claims_wrapper';
CREATE OR REPLACE FUNCTION "request_user"() RETURNS uuid
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'request_user_wrapper';
CREATE OR REPLACE FUNCTION signup_field(metadata jsonb, key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN jsonb_typeof(metadata -> key) = 'string' THEN nullif(btrim(metadata ->> key, E' \t\n\r'), '') END;
COMMENT ON FUNCTION signup_field(jsonb, text) IS
$$Returns the trimmed text under a key of the sign-up metadata, or NULL if it is blank or not a text.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- key: The key.

Errors: None.

Example:
SELECT community_core.signup_field('{"name": " Ada "}', 'name');
$$;
CREATE OR REPLACE FUNCTION signup_text(metadata jsonb, keys text[]) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN (SELECT signup_field(metadata, key) FROM unnest(keys) WITH ORDINALITY AS k (key, place)
        WHERE signup_field(metadata, key) IS NOT NULL ORDER BY place LIMIT 1);
COMMENT ON FUNCTION signup_text(jsonb, text[]) IS
$$Returns the first text in the sign-up metadata that is not blank, or NULL.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- keys: The keys, in the order in which they are tried.

Errors: None.

Example:
SELECT community_core.signup_text('{"name": "Ada"}', '{full_name,name}');
$$;
CREATE OR REPLACE FUNCTION signup_name_field(metadata jsonb, key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN metadata ->> key !~ '[^[:space:]]@[^[:space:]@]+[.][^[:space:]]' THEN signup_field(metadata, key) END;
COMMENT ON FUNCTION signup_name_field(jsonb, text) IS
'Internal. As signup_field, but NULL for a text with an e-mail address, which some providers send as the name.';
CREATE OR REPLACE FUNCTION signup_name(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('name', left(coalesce(
    signup_name_field(metadata, 'full_name'), signup_name_field(metadata, 'name'), signup_name_field(metadata, 'display_name'),
    signup_name_field(metadata, 'user_name'), signup_name_field(metadata, 'preferred_username')), 100));
COMMENT ON FUNCTION signup_name(jsonb) IS
$$Returns the name that a person gave at sign-up, cut to 100 characters, or NULL.

A text with an e-mail address is no name.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_name('{"full_name": "Ada"}');
$$;
CREATE OR REPLACE FUNCTION signup_picture(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('link 2000', coalesce(signup_field(metadata, 'avatar_url'), signup_field(metadata, 'picture')));
COMMENT ON FUNCTION signup_picture(jsonb) IS
$$Returns the address of the picture that a person gave at sign-up, or NULL if there is none or it would run code.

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

Within a SECURITY DEFINER function it still judges the caller.

Errors: None.

Example:
SET ROLE authenticated;
SELECT community_core.is_service();
$$;
COMMENT ON FUNCTION request_claims() IS
$$Returns the claims of the request, from the setting `request.jwt.claims`.

Returns: An object, which is empty if the claims are missing or malformed.

Errors: None.

Example:
SET request.jwt.claims = '{"email": "ada@example.org"}';
SELECT community_core.request_claims();
$$;
COMMENT ON FUNCTION request_user() IS
$$Returns the claim `sub` of the request if it is a uuid in the spelling of RFC 9562, or else NULL.

Errors: None.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
SELECT community_core.request_user();
$$;
CREATE OR REPLACE FUNCTION refuse(table_id oid, rule text, hint text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A policy that the application has added may still accept the row.
    IF (SELECT count(*) FROM pg_policy p
        WHERE p.polrelid = table_id AND p.polpermissive AND p.polcmd IN ('a', '*')
          AND EXISTS (SELECT FROM unnest(p.polroles) AS role
                      WHERE CASE role WHEN 0 THEN true ELSE pg_has_role(current_user, role, 'USAGE') END)) > 1 THEN
        RETURN false;
    END IF;
    RAISE EXCEPTION '%', coalesce(rule, 'refused') USING ERRCODE = 'insufficient_privilege', HINT = coalesce(hint, '');
END;
$$;
COMMENT ON FUNCTION refuse(oid, text, text) IS
$$Raises an error that names the broken rule, in place of a policy's own error.

Write `WITH CHECK (… OR community_core.refuse(tableoid, …))`.

Arguments:
- table_id: The policy's table. If it has another policy for INSERT that may accept the row, the function returns false.
- rule: The rule that the row breaks, without information about other people.
- hint: One thing to do.

Errors:
- 42501: The row is refused.

Example:
-- This fails:
SELECT community_core.refuse(0, 'only admins add customers', 'Ask an admin.');
$$;
CREATE OR REPLACE FUNCTION refuse_other_person(table_id oid, column_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE WHEN @extschema@.request_user() IS NULL
                THEN @extschema@.refuse(table_id, 'nobody is signed in', 'Sign in first.')
                ELSE @extschema@.refuse(table_id, format('column "%s" must be the id of the person who is signed in', column_name),
                                        'Leave the column out: the database fills it in.') END;
$$;
COMMENT ON FUNCTION refuse_other_person(oid, text) IS
$$Refuses a row that names another person than the caller, as `refuse` does.

Arguments:
- table_id: As for `refuse`.
- column_name: The column that names the person.

Errors:
- 42501: The row is refused.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
-- This fails:
SELECT community_core.refuse_other_person(0, 'author_id');
$$;
CREATE OR REPLACE FUNCTION "rest_benchmarks"() RETURNS bigint
STRICT VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'rest_benchmarks_wrapper';
CREATE OR REPLACE FUNCTION "retention_due"(
	"now" timestamp with time zone DEFAULT now(),
	"at_most" bigint DEFAULT NULL
) RETURNS TABLE (
	"table_name" TEXT,
	"policy" TEXT,
	"action" TEXT,
	"cutoff" timestamp with time zone,
	"rows" bigint,
	"oldest" timestamp with time zone
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'retention_due_wrapper';
CREATE OR REPLACE FUNCTION "retention_policies"() RETURNS TABLE (
	"target" oid,
	"table_name" TEXT,
	"policy" TEXT,
	"age_column" TEXT,
	"keep" TEXT,
	"action" TEXT,
	"columns" jsonb,
	"summary" TEXT,
	"condition" TEXT,
	"log" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'retention_policies_wrapper';
CREATE OR REPLACE FUNCTION "rollups"(
	"parent" regclass DEFAULT NULL
) RETURNS TABLE (
	"parent" TEXT,
	"column_name" TEXT,
	"aggregate" TEXT,
	"child" TEXT,
	"child_key" TEXT[],
	"parent_key" TEXT[],
	"filter" TEXT,
	"protect" bool,
	"at_commit" bool,
	"validated" bool,
	"problem" TEXT,
	"definition" TEXT
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'rollups_wrapper';
CREATE OR REPLACE FUNCTION "run_maintenance_batch"(
	"task" TEXT
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'run_maintenance_batch_wrapper';
CREATE OR REPLACE FUNCTION "run_maintenance_task"(
	"task" TEXT
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'run_maintenance_task_wrapper';
CREATE OR REPLACE FUNCTION "seal_audit"(
	"log" regclass
) RETURNS bigint
LANGUAGE c
AS 'MODULE_PATHNAME', 'seal_audit_wrapper';
CREATE OR REPLACE FUNCTION "seal_audit_note"(
	"log" regclass,
	"note" TEXT
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'seal_audit_note_wrapper';
CREATE OR REPLACE FUNCTION "seal_audit_shape"(
	"log" regclass DEFAULT NULL
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'seal_audit_shape_wrapper';
CREATE OR REPLACE FUNCTION "search_excerpt"(
	"language" text,
	"body" text,
	"query" text,
	"is_html" bool DEFAULT false
) RETURNS text
IMMUTABLE STRICT PARALLEL SAFE COST 1000
LANGUAGE c
AS 'MODULE_PATHNAME', 'search_excerpt_wrapper';
CREATE OR REPLACE FUNCTION "search_query"(
	"language" text,
	"query" text,
	"has_names" bool DEFAULT false
) RETURNS tsquery
IMMUTABLE STRICT PARALLEL SAFE COST 100
LANGUAGE c
AS 'MODULE_PATHNAME', 'search_query_wrapper';
CREATE OR REPLACE FUNCTION "search_vector"(
	"language" text,
	"title" text,
	"body" text,
	"has_names" bool DEFAULT false
) RETURNS tsvector
IMMUTABLE PARALLEL SAFE COST 100
LANGUAGE c
AS 'MODULE_PATHNAME', 'search_vector_wrapper';
COMMENT ON FUNCTION search_vector(text, text, text, boolean) IS
$$Returns the words by which `search_query` finds a text, whatever their accents and Unicode forms.

Arguments:
- language: A text search configuration of `pg_catalog`, such as `english` or `simple`.
- title, body: The text. Words of the title weigh more. NULL counts as empty.
- has_names: Treats the title as a name, which the starts of its words find.

Errors:
- 22004: `language` is NULL.
- 42704: The language is unknown.

Example:
SELECT community_core.search_vector('english', 'Beans', 'They want water.');
$$;
COMMENT ON FUNCTION search_query(text, text, boolean) IS
$$Parses a search as a person types it.

Arguments:
- language, has_names: As for `search_vector`.
- query: Words, `"a phrase"`, `or` and `-without`. The first 500 characters count.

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
- body: The text. NULL gives NULL.
- query: As for `search_query`.
- is_html: Escapes the text and puts the matches in `<b>`. False returns plain text, with U+27E6 and U+27E7 around the
  matches.

Errors:
- 42704: The language is unknown.

Example:
SELECT community_core.search_excerpt('english', 'They want water.', 'watering');
$$;
CREATE OR REPLACE FUNCTION "set_option"(
	"relation" regclass,
	"name" TEXT,
	"value" TEXT
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'set_option_wrapper';
CREATE OR REPLACE FUNCTION "side_tables"() RETURNS TABLE (
	"table_name" TEXT,
	"side_table" TEXT,
	"problem" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'side_tables_wrapper';
CREATE OR REPLACE FUNCTION "spaces_setting"(
	"name" text
) RETURNS INT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'spaces_setting_wrapper';
COMMENT ON FUNCTION forum_setting(text) IS
$$Returns a setting of the forum module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address` or `trusted_proxies`. NULL gives NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
$$;
COMMENT ON FUNCTION linkup_setting(text) IS
$$Returns a setting of the linkup module.

Arguments:
- name: The name after `community_core.linkup_`, such as `minimum_age`. NULL gives NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.linkup_setting('otp_attempts');
$$;
COMMENT ON FUNCTION spaces_setting(text) IS
$$Returns a setting of the spaces module.

Arguments:
- name: The name after `community_core.spaces_`, such as `half_life_days`. NULL gives NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.spaces_setting('comment_depth');
$$;
COMMENT ON FUNCTION is_anonymous_guest() IS
$$Checks whether the request's claim `is_anonymous` is true while the setting `community_core.allow_anonymous_sign_ins` is
off.

Errors: None.

Example:
SET request.jwt.claims = '{"is_anonymous": true}';
SELECT community_core.is_anonymous_guest();
$$;
COMMENT ON FUNCTION consent_gated(text) IS
$$Checks whether the database enforces consent of a category, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. NULL gives NULL.

Errors: None.

Example:
SELECT community_core.consent_gated('benchmarks');
$$;
CREATE OR REPLACE FUNCTION "status"() RETURNS TABLE (
	"check_name" TEXT,
	"object" TEXT,
	"level" TEXT,
	"value" NUMERIC,
	"unit" TEXT,
	"detail" TEXT,
	"hint" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'status_wrapper';
CREATE OR REPLACE FUNCTION @extschema@.metrics() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH status AS MATERIALIZED (
        SELECT s.*, format('{database="%s",check="%s",object="%s"}', e.database, s.check_name, e.object) AS labels
        FROM @extschema@.status() s CROSS JOIN LATERAL (
            SELECT replace(replace(replace(t.text, E'\\', E'\\\\'), '"', E'\\"'), E'\n', E'\\n') FROM (VALUES (current_database()::text)) AS t (text)) AS d (database)
        CROSS JOIN LATERAL (
            SELECT d.database, replace(replace(replace(coalesce(s.object, ''), E'\\', E'\\\\'), '"', E'\\"'), E'\n', E'\\n')) AS e (database, object)
    ), family AS (
        SELECT 'community_core_level' AS name, 'The level of each check: 0 ok, 1 warn, 2 error.' AS help,
               s.labels, CASE s.level WHEN 'ok' THEN 0 WHEN 'warn' THEN 1 ELSE 2 END::numeric AS value
        FROM status s
        UNION ALL
        SELECT format('community_core_%s_%s', s.check_name, s.unit), format('The value of %s in status(), in %s.', s.check_name, s.unit), s.labels, s.value
        FROM status s WHERE s.unit <> 'version' AND s.value IS NOT NULL
    )
    SELECT string_agg(lines, '' ORDER BY name COLLATE "C")
    FROM (SELECT f.name, format(E'# HELP %1$s %2$s\n# TYPE %1$s gauge\n', f.name, f.help)
                 || string_agg(format(E'%s%s %s\n', f.name, f.labels, trim_scale(f.value)), '' ORDER BY f.labels COLLATE "C") AS lines
          FROM family f GROUP BY f.name, f.help) AS families;
$$;
COMMENT ON FUNCTION @extschema@.metrics() IS
$$Returns `status()` in the text format of Prometheus.

Returns: `community_core_level` is 0 for ok, 1 for warn and 2 for error. `community_core_<check>_<unit>` is the value of
a check. The labels are `database`, `check` and `object`.

Errors: None.

Example:
SELECT line FROM string_to_table(community_core.metrics(), E'\n') AS line WHERE line LIKE '# % community_core_level %';
$$;
CREATE OR REPLACE PROCEDURE @extschema@.maintain(time_limit interval DEFAULT '10 minutes')
LANGUAGE plpgsql AS $$
BEGIN
    -- Inside a transaction block, this fails before the run takes its lock.
    COMMIT;
    PERFORM @extschema@.begin_maintenance(time_limit);
    LOOP
        COMMIT;
        EXIT WHEN NOT @extschema@.continue_maintenance();
    END LOOP;
END;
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

Example:
CALL community_core.maintain();
SELECT count(*) AS errors FROM community_core.status() WHERE level = 'error';
$$;
COMMENT ON FUNCTION begin_maintenance(interval) IS
'Internal. Takes the lock of maintain() and plans its run, unless another session has the lock. For maintain().';
COMMENT ON FUNCTION continue_maintenance() IS
'Internal. Does the next step of the run that begin_maintenance planned. Returns false when the run is over. For maintain(), which commits between two calls.';
CREATE OR REPLACE FUNCTION @extschema@.note_lost_commits(note text) RETURNS TABLE (audit_logs bigint, benchmarks bigint)
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF (note ~ '[^[:space:]]') IS NOT TRUE THEN
        RAISE EXCEPTION 'the note is empty'
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Say what happened and when, for example the time of the failover.';
    END IF;
    benchmarks := @extschema@.rest_benchmarks();
    SELECT count(@extschema@.seal_audit_note(l.log::regclass, note)) INTO audit_logs FROM @extschema@.audit_logs() l;
    RETURN NEXT;
END;
$$;
COMMENT ON FUNCTION @extschema@.note_lost_commits(text) IS
$$Records that a failover or a recovery has lost commits.

It seals the note in each audit log of the caller. A checkpoint that covers lost entries still fails, and its verdict quotes
the note. The caller's benchmarks publish nothing for 30 days, because readers may have seen figures that the database has
forgotten.

Arguments:
- note: What happened and when, in at most 10,000 bytes. It can never be erased, so name no person.

Returns: The number of logs that got the note, and of benchmarks that rest.

Errors:
- 22023: The note is empty or too long.

Example:
SELECT * FROM community_core.note_lost_commits('Promoted db2 at 03:12 UTC; about 4 seconds of commits are lost.');
$$;
COMMENT ON FUNCTION status() IS
$$Lists the checks that an administrator watches, one row each.

They cover versions, missing or disabled rules, publications that stop writes, queues, audit logs, benchmarks,
retention, counters and the last maintenance. Objects that the caller does not own are left out. It never waits for a
lock, and runs on a standby.

Returns: `check_name` and `object` name the subject. `level` is `ok`, `warn` or `error`. `value` and `unit` give the
figure, and `detail` gives it in words. `hint` is one thing to do.

Errors: None.

Example:
ALTER TABLE likes DISABLE TRIGGER USER;
SELECT check_name, object, level FROM community_core.status() WHERE level = 'error';
$$;
COMMENT ON FUNCTION library_version() IS
$$Returns the version of the library that this session has loaded.

The version of the extension is in `pg_extension`.

Errors: None.

Example:
SELECT community_core.library_version();
$$;
COMMENT ON FUNCTION maintenance_tasks() IS
$$Returns the tasks of `maintain()` in their order, as statements.

Errors: None.

Example:
SELECT * FROM community_core.maintenance_tasks();
$$;
COMMENT ON FUNCTION run_maintenance_task(text) IS
'Internal. Runs one of maintenance_tasks() and records when it ended and what it found, a failure included. Returns whether all was well. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_task(''SELECT * FROM community_core.verify_audit()'')';
COMMENT ON FUNCTION run_maintenance_batch(text) IS
'Internal. As run_maintenance_task, but returns whether the task works in batches and has more to do. For maintain() of earlier releases. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_batch(''SELECT * FROM community_core.verify_audit()'')';
COMMENT ON FUNCTION side_tables() IS
$$Lists the tables that engines keep beside the caller's tables.

Returns: `problem` is NULL, `missing` or `unprotected`. A schema tool could drop an unprotected side table alone, as
after restoring a dump.

Errors: None.

Example:
SELECT * FROM community_core.side_tables();
$$;
COMMENT ON FUNCTION protect_side_tables() IS
$$Keeps the side tables of the caller's tables from being dropped alone.

A dump does not carry this protection, so call it after a restore.

Returns: The number of side tables that lacked the protection.

Errors: None.

Example:
SELECT community_core.protect_side_tables();
$$;
CREATE OR REPLACE FUNCTION "stop_audit_changes"(
	"target" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'stop_audit_changes_wrapper';
CREATE OR REPLACE FUNCTION "undeclare_people"(
	"table" regclass
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'undeclare_people_wrapper';
CREATE OR REPLACE FUNCTION "undeclare_personal_data"(
	"target" regclass,
	"column_name" TEXT
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'undeclare_personal_data_wrapper';
CREATE OR REPLACE FUNCTION "unprotect_columns"(
	"table" regclass
) RETURNS bool
LANGUAGE c
AS 'MODULE_PATHNAME', 'unprotect_columns_wrapper';
CREATE OR REPLACE FUNCTION "upgrade_modules"() RETURNS void
STRICT
LANGUAGE c
AS 'MODULE_PATHNAME', 'upgrade_modules_wrapper';
CREATE OR REPLACE FUNCTION "uuid_v7"() RETURNS uuid
STRICT VOLATILE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'uuid_v7_wrapper';
CREATE OR REPLACE FUNCTION "validate_rollups_step"(
	"parent" regclass,
	"after" text[]
) RETURNS TABLE (
	"rollups" TEXT,
	"checked" bigint,
	"corrected" bigint,
	"next" TEXT[]
)
VOLATILE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'validate_rollups_step_wrapper';
CREATE OR REPLACE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
    failures  int := 0;
    told      timestamptz := '-infinity';
BEGIN
    LOOP
        COMMIT;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        -- No operator of another role may run with the caller's rights. A COMMIT ends both settings.
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        -- Writers queue behind a step that waits, so the step gives way and tries again.
        PERFORM set_config('lock_timeout', (10 + 5 * least(failures, 98))::text, true);
        BEGIN
            SELECT * INTO step FROM community_core.validate_rollups_step(parent, place);
            EXIT WHEN NOT FOUND;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
            failures := failures + 1;
            IF failures = 100 THEN
                RAISE EXCEPTION 'validate_rollups cannot get a lock that another transaction holds'
                    USING ERRCODE = 'lock_not_available', HINT = 'Call it again when that transaction has ended.';
            END IF;
            PERFORM pg_sleep(0.01 * least(failures, 30));
            CONTINUE;
        END;
        failures := 0;
        place := step.next;
        checked := checked + step.checked;
        corrected := corrected + step.corrected;
        IF place IS NULL THEN
            RAISE NOTICE 'validated %: replaced % stored figures in % parents', step.rollups, corrected, checked;
            checked := 0;
            corrected := 0;
        ELSIF cardinality(place) > 1 AND told < clock_timestamp() - interval '1 second' THEN
            RAISE NOTICE 'validating %: % parents so far', step.rollups, checked;
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

A NOTICE says how many stored figures it replaced. A WARNING names a missing index, or a trigger that writes the column
too. Calling it again repairs or changes the rollup.

Arguments:
- parent: The table that stores the figure.
- column: The parent's column for the figure. Without children, a count or a sum is 0. Any other figure is then the
  column's default if that is a constant, or else NULL.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `parent_key` defaults to the primary key.
- filter: A condition on the child's columns. Only rows for which it is true count. NULL counts all rows.
- protect: Ignore the values that an INSERT or UPDATE gives the column, the owner's too.
- at_commit: Apply a transaction's changes right before it commits. Until then the transaction reads the old figure.
- validate: Count the existing rows now, while writers wait. With false, `validate_rollups` counts them later.

Errors:
- 0A000: The aggregate is not in the list, the child is a partition, or a table takes part in inheritance.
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
$$Returns the parents whose stored figure `create_rollup` would replace.

It changes nothing and blocks no writer.

Arguments:
- parent, column, aggregate, child, child_key, parent_key, filter: As for `create_rollup`.

Returns: The parent's key, the stored figure and the actual one, as texts.

Errors: Those of `create_rollup` about its arguments.

Example:
SELECT * FROM community_core.compare_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
$$;
COMMENT ON FUNCTION drop_rollup(regclass, text) IS
$$Stops keeping and protecting a rollup, a counter, a sum or an average, and leaves its last value.

Arguments:
- parent, column: The table and the column that store the figure.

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
- parent: The table that stores the figures. NULL means all tables.

Returns: The arguments of each rollup. Expressions call the child `t`. `problem` is NULL, or the reason why the rollup
cannot work. `definition` is the statement that creates it again, which restores its triggers and its figures.

Errors: None.

Example:
SELECT column_name, aggregate, child, protect, at_commit, validated FROM community_core.rollups('topics');
$$;
COMMENT ON PROCEDURE validate_rollups(regclass) IS
$$Counts the existing rows of the rollups that were created with `validate => false`, while other sessions go on writing.

It commits after each 1,000 parents and reports its progress in NOTICEs. After an interruption, call it again.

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
'Internal. Takes one step of validate_rollups, in a transaction of its own. after is NULL, or next of the step before. Returns no row when all rollups are validated.';
CREATE OR REPLACE FUNCTION "value_rules"(
	"table" regclass
) RETURNS TABLE (
	"column_name" TEXT,
	"kind" TEXT,
	"constraint_name" TEXT,
	"requirement" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'value_rules_wrapper';
CREATE OR REPLACE FUNCTION "verify_audit"(
	"log" regclass DEFAULT NULL,
	"chain" TEXT DEFAULT NULL,
	"checkpoint" TEXT DEFAULT NULL
) RETURNS TABLE (
	"log" TEXT,
	"chain" TEXT,
	"sequence" bigint,
	"entry" TEXT,
	"fault" TEXT,
	"detail" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_audit_wrapper';
CREATE OR REPLACE FUNCTION "verify_audit_since"(
	"checkpoint" TEXT
) RETURNS TABLE (
	"log" TEXT,
	"chain" TEXT,
	"sequence" bigint,
	"entry" TEXT,
	"fault" TEXT,
	"detail" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_audit_since_wrapper';
CREATE OR REPLACE FUNCTION "verify_counters"(
	"parent" regclass DEFAULT NULL
) RETURNS TABLE (
	"parent" TEXT,
	"key" TEXT,
	"counter" TEXT,
	"stored" NUMERIC,
	"actual" NUMERIC
)
STABLE PARALLEL UNSAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_counters_wrapper';
CREATE OR REPLACE FUNCTION "verify_module"(
	"schema" TEXT DEFAULT NULL
) RETURNS TABLE (
	"schema" TEXT,
	"kind" TEXT,
	"relation" TEXT,
	"name" TEXT,
	"difference" TEXT,
	"expected" TEXT,
	"actual" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_module_wrapper';
CREATE OR REPLACE FUNCTION "verify_recording"(
	"target" regclass
) RETURNS TABLE (
	"key" TEXT,
	"entry" TEXT,
	"columns" TEXT[]
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'verify_recording_wrapper';
CREATE OR REPLACE FUNCTION "webhook_signature"(
	"secret" TEXT,
	"timestamp" bigint,
	"body" TEXT
) RETURNS TEXT
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'webhook_signature_wrapper';
COMMENT ON FUNCTION looks_like_card_number(text) IS
$$Checks whether a text contains a number that looks like that of a payment card.

The number has the start and length of a card network, passes the Luhn check (ISO/IEC 7812-1), and is written together
or grouped as on a card. Times, dated references, hashes and UUIDs do not match.

Arguments:
- text: The text. NULL gives NULL.

Errors: None.

Example:
SELECT community_core.looks_like_card_number('paid with 4111 1111 1111 1111');
$$;
COMMENT ON FUNCTION uuid_v7() IS
$$Returns a new time-ordered id (RFC 9562, version 7).

The ids of one session rise strictly.

Errors: None.

Example:
SELECT community_core.uuid_v7() AS earlier \gset
SELECT community_core.uuid_v7() > :'earlier' AS is_later;
$$;
COMMENT ON FUNCTION automod_config_fault(text, text) IS
$$Returns the first fault in the config of an automod rule, with its path, or NULL if there is none.

Arguments:
- rule_type: `rate_limit` (with the keys `count` and `seconds`), `first_post` (`count`), `banned_domain` (`domains`) or
  `trust_score` (`minimum`).
- config: JSON text. Every type also takes `action` (`refuse` or `hold`), `message`, and `content` (a list of `post`,
  `answer` and `comment`). NULL gives NULL.

Errors:
- 22001: `config` has more than 4 MB.

Example:
SELECT community_core.automod_config_fault('rate_limit', '{"count": 5}');
$$;
COMMENT ON FUNCTION automod_verdict(text[], text[], float8[], text, text[]) IS
$$Checks a text against automod rules.

A rule that refuses goes before one that holds. A NULL argument gives no row.

Arguments:
- rule_types, configs: The rules, as for `automod_config_fault`.
- facts: A number for each rule: the author's writes within the seconds of a `rate_limit`, published texts for
  `first_post`, or points for `trust_score`. NULL counts as 0.
- content_type: `post`, `answer` or `comment`.
- texts: The parts of the text.

Returns: The position of the deciding rule (from 1), `refuse` or `hold`, and its message. There is no row if no rule is
broken.

Errors:
- 22023: A config has a fault, or the lists have different lengths.

Example:
SELECT * FROM community_core.automod_verdict('{first_post}', '{"{}"}', '{0}', 'post', '{Hello}');
$$;
COMMENT ON FUNCTION webhook_signature(text, bigint, text) IS
$$Returns the signature of a webhook.

A receiver computes it again, compares the two, and refuses a time that is too old. A NULL argument gives NULL.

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
CREATE OR REPLACE FUNCTION "audit_append"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_append_wrapper';
CREATE OR REPLACE FUNCTION "audit_append_only"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_append_only_wrapper';
CREATE OR REPLACE FUNCTION "audit_erase_person"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_erase_person_wrapper';
CREATE OR REPLACE FUNCTION "audit_protect"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_protect_wrapper';
CREATE OR REPLACE FUNCTION "audit_record"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_record_wrapper';
CREATE OR REPLACE FUNCTION "audit_time"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'audit_time_wrapper';
COMMENT ON FUNCTION create_audit_log(regclass, text[], text[]) IS
$$Makes a table an audit log: its entries cannot be changed, and each is sealed into a hash chain before its transaction
commits.

Existing rows are sealed in the order in which they are stored. Calling it again repairs the log and seals no entry.
After `drop_audit_log` it continues the chains. Deleting a person's row in `auth.users` erases the person from the log.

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

Errors: None.

Example:
SELECT * FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111');
$$;
COMMENT ON FUNCTION seal_audit(regclass) IS
$$Seals the entries that `verify_audit` reports as unsealed, as the latest of their chains.

Check the entries first, because the seal vouches for them.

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
$$Seals the columns of a log that were added under release 0.2.0, or while the event triggers were off.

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
- actor: The person's id, as text.
- log: A log of the caller. NULL means all of them.

Returns: Each log that had entries about the person, and their number.

Errors:
- 22004: `actor` is NULL.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log.

Example:
SELECT * FROM community_core.erase_audit_actor('7');
$$;
CREATE OR REPLACE PROCEDURE cut_audit_log(log regclass, before timestamptz DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    is_unfinished boolean;
BEGIN
    LOOP
        SELECT b.has_more INTO is_unfinished FROM community_core.cut_audit_batch(log, before) AS b;
        COMMIT;
        EXIT WHEN NOT is_unfinished;
    END LOOP;
END;
$$;
COMMENT ON PROCEDURE cut_audit_log(regclass, timestamptz) IS
$$Deletes the oldest entries of an audit log, as far as its option `keep` allows.

Each transaction verifies up to 10,000 entries, deletes them, and seals a note of it. Each chain is cut up to its first
younger entry. The seals stay, so older checkpoints still match. `maintain` does this for every log with `keep`.

Arguments:
- log: A log of the caller.
- before: Entries of transactions that began before this time go. NULL means the time that `maintain` would choose.

Errors:
- 22004: `log` is NULL.
- 22023: `before` is more recent than `keep` allows.
- 25000: The isolation level is not READ COMMITTED.
- 2D000: The call is inside a transaction block.
- 42501: The caller does not own the table.
- 55000: The table is not an audit log, has no `keep`, is on `hold`, or has a fault in the part to cut.

Example:
SELECT community_core.set_option('staff_actions', 'keep', '7 years');
CALL community_core.cut_audit_log('staff_actions', now() - interval '8 years');
SELECT count(*) AS younger_entries FROM staff_actions;
$$;
COMMENT ON FUNCTION cut_audit_batch(regclass, timestamptz) IS
'Internal. Does one batch of cut_audit_log in the caller''s transaction. Returns the number of deleted entries, and whether to commit and call again.';
COMMENT ON FUNCTION audit_logs_to_cut() IS
'Internal. Lists the audit logs of the caller that have the option keep and no hold. For maintain().';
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
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
$$Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, with one entry for each row that changed.

Entries are written with the rights of the table's owner. An UPDATE that changes no recorded column writes none. A value
of more than 1,000,000 bytes is recorded as its SHA-256 and its length.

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
COMMENT ON FUNCTION audit_record() IS
'Trigger on a table: writes its changes into an audit log. Made by audit_changes.';
COMMENT ON FUNCTION stop_audit_changes(regclass) IS
$$Ends the recording of a table and its partitions, and seals a note of it into the log.

The entries stay.

Arguments:
- target: A recorded table of the caller.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded.
- 42501: The caller does not own the table.

Example:
SELECT community_core.stop_audit_changes('customers');
SELECT count(*) AS engines FROM community_core.attachments('customers');
$$;
COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
$$Lists the recorded changes of one row, the oldest first.

It reads the log with the caller's grants and policies.

Arguments:
- target: A recorded table with a primary key.
- key: The row's primary key as text, or a JSON array for a key of several columns.
- log: The log. It is needed only after the recording has ended.

Returns: One row for each change. A column that the log does not record is NULL.

Errors:
- 22004: `target` or `key` is NULL.
- 22023: The table is not recorded, or the key is invalid.
- 42501: The caller lacks SELECT on the log.

Example:
SELECT operation, changed_columns, new_data FROM community_core.audit_history('customers', '42');
$$;
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
$$Returns the recorded columns of a row as they were at a given time.

It warns if a gap in the recording lies between that time and the entry that answers, or if a cut may have removed
entries that it needs.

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

Example:
SELECT community_core.audit_row_at('customers', '42', now());
$$;
COMMENT ON FUNCTION audit_table_at(regclass, timestamptz) IS
$$Returns the rows that a recorded table had at a given time, also those that are older than the recording.

It undoes the later entries on the live rows. Excluded columns are left out. So are rows whose past was erased, with a
warning that counts them.

Arguments:
- target: A recorded table with a primary key.
- at: The time.

Returns: One object for each row, in no particular order.

Errors:
- 22004: A required argument is NULL.
- 22023: The table is not recorded or has no key, or its log lacks the times or the old rows.
- 42501: The caller lacks SELECT on the table or the log, or row security filters one of them.
- 55000: The recording started later, or a gap, TRUNCATE, cut or change of columns came later.

Example:
SELECT * FROM community_core.audit_table_at('customers', now());
$$;
COMMENT ON FUNCTION verify_recording(regclass) IS
$$Lists the live rows of a recorded table that differ from their latest entry.

It compares the columns that both have, and skips rows without entries.

Arguments:
- target: A recorded table with a primary key.

Returns: The row's `key`, the key of its latest `entry`, and the `columns` that differ. If that entry removed the row,
these are all columns.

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

Example:
SELECT * FROM community_core.erase_audit_record('customers', '43');
$$;
CREATE OR REPLACE FUNCTION "benchmark_changed"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'benchmark_changed_wrapper';
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark, or repairs or changes the one of that name.

With other dimensions, another rounding or category, or a larger k, its published people rest for 30 days. So they do
if the source gains or loses the column `series`. The call warns if another benchmark publishes the same column.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table.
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
- 42P01: The benchmark does not exist.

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
  a function that is not immutable, or a table that `watch` leaves out.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;
COMMENT ON FUNCTION rest_benchmarks() IS
'Internal. After lost commits, retires all blocks of the caller''s benchmarks and forms none for 30 days. Returns the number of benchmarks.';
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
- 42P01: The benchmark does not exist.

Example:
SELECT dimensions, contributors, average, median FROM community_core.benchmark('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmarks() IS
$$Lists the benchmarks whose view the caller may read.

Errors: None.

Example:
SELECT name, k, consent_category, dimensions FROM community_core.benchmarks();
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
- 42P01: The benchmark does not exist.

Example:
SELECT dimensions, reason, people FROM community_core.benchmark_coverage('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_shares(text) IS
$$Returns the share of each published group's people that is in its figure.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: The missing people are rounded down to a multiple of k, and `share` is then rounded down to tenths.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist.

Example:
SELECT dimensions, share FROM community_core.benchmark_shares('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's place in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist.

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
100 people, by twice that.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;
COMMENT ON FUNCTION benchmark_changed() IS
'Trigger of create_benchmark. Errors: 39P01 invalid arguments.';
CREATE OR REPLACE AGGREGATE k_anonymous_count(subject uuid, k integer) (
    SFUNC = k_anonymous_count_step, STYPE = internal, FINALFUNC = k_anonymous_count_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_count(uuid, integer) IS
$$Counts different people, and returns NULL below k people.

Arguments:
- subject: The person. Rows without a subject are ignored.
- k: The fewest people in a figure, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, community_core.k_anonymous_count(user_id, 5) FROM scores GROUP BY stage ORDER BY stage;
$$;
CREATE OR REPLACE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer) (
    SFUNC = k_anonymous_avg_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer) IS
$$Averages the largest value of each person, and returns NULL below k people with a value.

Arguments:
- subject: The person.
- value: Any number.
- k: The fewest people in a figure, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, round(community_core.k_anonymous_avg(user_id, score, 5), 1) FROM scores GROUP BY stage ORDER BY stage;
$$;
CREATE OR REPLACE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_avg_latest_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer, timestamptz) IS
$$Averages the latest value of each person, and returns NULL below k people with a value.

Arguments:
- subject: The person.
- value: Any number.
- k: The fewest people in a figure, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT round(community_core.k_anonymous_avg(user_id, score, 5, created_at), 1) FROM scores;
$$;
CREATE OR REPLACE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer) (
    SFUNC = k_anonymous_percentile_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
$$Returns the mean of the k values around a percentile, from the largest value of each person.

The median is NULL if fewer than k people lie outside its window. Other windows move outward until they are clear of the
median's.

Arguments:
- subject: The person.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The fewest people in a figure, at least `community_core.min_k`.

Returns: NULL if fewer than k people have a value or lie beyond the percentile, or if the window has no room to move.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5), 1) FROM scores;
$$;
CREATE OR REPLACE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_percentile_latest_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer, timestamptz) IS
$$Returns the same percentile from the latest value of each person.

Arguments:
- subject: The person.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The fewest people in a figure, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5, created_at), 1) FROM scores;
$$;
COMMENT ON FUNCTION k_anonymous_count_step(internal, uuid, integer) IS
'Internal. A step of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_step(internal, uuid, numeric, integer) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_avg_latest_step(internal, uuid, numeric, integer, timestamptz) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_step(internal, uuid, numeric, double precision, integer) IS
'Internal. A step of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_percentile_latest_step(internal, uuid, numeric, double precision, integer, timestamptz) IS
'Internal. A step of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_count_result(internal) IS
'Internal. A step of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_result(internal) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_result(internal) IS
'Internal. A step of the aggregate k_anonymous_percentile.';
CREATE OR REPLACE FUNCTION "canonicalize_pair"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'canonicalize_pair_wrapper';
CREATE OR REPLACE FUNCTION "count_quota"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'count_quota_wrapper';
CREATE OR REPLACE FUNCTION apply_value_rules() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'apply_value_rules';
COMMENT ON FUNCTION apply_value_rules() IS
'Row trigger of create_value_rules: cleans new and changed values. Errors: 23514 for a value that breaks its rule.';
CREATE OR REPLACE FUNCTION explain_checks() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'explain_checks';
COMMENT ON FUNCTION explain_checks() IS
'Row trigger of create_value_rules: names the column and the rule of a CHECK constraint that the row breaks. Errors: 23514.';
COMMENT ON FUNCTION count_quota() IS
'Statement trigger of create_value_rules: counts a member''s new rows in quota_usage. Errors: P0001 above the quota.';
COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
$$Declares the values that the columns of a table accept.

Calling it again replaces the declaration.

Arguments:
- table: An ordinary or partitioned table of the caller.
- columns: An object from columns to rules. A rule is a kind with an optional limit, such as `text 300`. The kinds are
  `text`, `name`, `code`, `slug`, `tag`, `currency`, `zone`, `email`, `phone`, `link`, `list`, `json` and `finite`.
- checks: An object from CHECK constraints to the sentences of their refusals, each beginning with a column. Value
  lists, ranges and lengths need none.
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
- table: A table of the caller.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_value_rules('contacts');
SELECT count(*) FROM community_core.value_rules('contacts');
$$;
COMMENT ON FUNCTION value_rules(regclass) IS
$$Lists the declared limits of a table with their kind, and its explained constraints with their name.

Arguments:
- table: The table. NULL gives no rows.

Errors:
- 42809: The relation is not a table.

Example:
SELECT column_name, kind, requirement FROM community_core.value_rules('contacts');
$$;
COMMENT ON FUNCTION clean_value(text, text) IS
$$Returns a value as a column with the given rule stores it, or NULL if the rule refuses it.

Arguments:
- rule: A rule of `create_value_rules`.
- value: The text. NULL gives NULL.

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
- address: The address. NULL gives NULL.

Errors:
- 22001: `address` has more than 64 kB.

Example:
SELECT community_core.email_spellings('ada@xn--bcher-kva.example');
$$;
CREATE OR REPLACE FUNCTION "maintain_counter"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'maintain_counter_wrapper';
CREATE OR REPLACE FUNCTION "maintain_mutual_choice"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'maintain_mutual_choice_wrapper';
CREATE OR REPLACE FUNCTION canonical_pair(a uuid, b uuid, OUT low uuid, OUT high uuid)
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT LEAST(a, b), GREATEST(a, b)';
COMMENT ON FUNCTION canonical_pair(uuid, uuid) IS
$$Returns two uuids in the order of a canonical pair, `low` before `high`.

Arguments:
- a, b: The two ids. NULL gives NULL.

Errors: None.

Example:
SELECT * FROM community_core.canonical_pair('22222222-2222-4222-8222-222222222222', '11111111-1111-4111-8111-111111111111');
$$;
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It turns the existing rows, and warns that their other columns do not swap. It sets both columns NOT NULL. An error about
existing rows has a statement that lists them as its hint. Calling it again repairs the pair.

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
engine, also after a rename.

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
COMMENT ON FUNCTION drop_canonical_pair(regclass) IS
$$Drops the trigger and the CHECK that `create_canonical_pair` added.

Rows and NOT NULL stay.

Arguments:
- table: A table of the caller.

Returns: True if the table had a canonical pair.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_canonical_pair('contacts');
$$;
COMMENT ON FUNCTION drop_mutual_choice(regclass) IS
$$Drops the triggers and the side table of `create_mutual_choice`.

Choices and matches stay.

Arguments:
- choices: A table of the caller.

Returns: True if the table had a mutual choice.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_mutual_choice('choices');
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Builds the side table of a mutual choice again from the choices.

The event triggers call it after a change of types.

Arguments:
- choices: A table of the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
COMMENT ON FUNCTION canonicalize_pair() IS
'Row trigger BEFORE INSERT OR UPDATE of create_canonical_pair. Puts the values of the two columns that its argument names in order.';
COMMENT ON FUNCTION maintain_mutual_choice() IS
'Statement trigger of create_mutual_choice. Error: 40001 under REPEATABLE READ and SERIALIZABLE if the other person chose at the same time.';
CREATE OR REPLACE FUNCTION "maintain_new_parent"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'maintain_new_parent_wrapper';
CREATE OR REPLACE FUNCTION create_counter(
    child regclass, child_key text, parent regclass, counter text, filter text DEFAULT NULL, parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter,
                                         pg_catalog.string_to_array(parent_key, ''), filter)
$$;
CREATE OR REPLACE FUNCTION create_sum(
    child regclass, child_key text, value text, parent regclass, sum text, filter text DEFAULT NULL,
    parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_sum(child, pg_catalog.string_to_array(child_key, ''), value, parent, sum,
                                     pg_catalog.string_to_array(parent_key, ''), filter)
$$;
CREATE OR REPLACE FUNCTION create_average(
    child regclass, child_key text, value text, parent regclass, average text, count text DEFAULT NULL,
    filter text DEFAULT NULL, parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_average(child, pg_catalog.string_to_array(child_key, ''), value, parent, average,
                                         pg_catalog.string_to_array(parent_key, ''), count, filter)
$$;
CREATE OR REPLACE FUNCTION drop_counter(child regclass, child_key text, parent regclass, counter text)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.drop_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter)
$$;
COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the number of its child rows.

Existing rows are counted too. Calling it again repairs the counter.

Arguments:
- child: The table whose rows are counted.
- child_key: The child's column that refers to the parent.
- parent: The table that stores the figure.
- counter: The parent's column for the count.
- filter: A condition on the child's columns. Only rows for which it is true count. NULL counts all rows.
- parent_key: The unique column of the parent that `child_key` refers to.

Errors:
- 0A000: A table takes part in inheritance.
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
$$Keeps a count for a key of several columns.

Arguments:
- child, parent, counter, filter: As for a key of one column.
- child_keys, parent_keys: The columns of the key, in the same order on both sides. A child with a NULL in its key has
  no parent.

Errors: Those of `create_counter` for a key of one column.

Example:
SELECT community_core.create_counter('points', ARRAY['org', 'person'], 'members', 'awards', ARRAY['org', 'person']);
SELECT org, person, awards FROM members;
$$;
COMMENT ON FUNCTION create_sum(regclass, text, text, regclass, text, text, text) IS
$$Keeps a column of a parent table equal to the sum of a column of its child rows.

NULL values add nothing. Without children the sum is 0.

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
$$Keeps a sum for a key of several columns.

Arguments:
- child, value, parent, sum, filter: As for a key of one column.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum` for a key of one column.

Example:
SELECT community_core.create_sum('points', ARRAY['org', 'person'], 'amount', 'members', 'total', ARRAY['org', 'person']);
SELECT org, person, total FROM members;
$$;
COMMENT ON FUNCTION create_average(regclass, text, text, regclass, text, text, text, text) IS
$$Keeps a column of a parent table equal to the average of a column of its child rows.

Without values the average is the column's default. Each change reads the parent's children again, unless the parent also
keeps their sum and their count.

Arguments:
- child, child_key, parent, filter, parent_key: As for `create_counter`.
- value: The child's column to average: smallint, integer, bigint or numeric.
- average: The parent's column for the average.
- count: The parent's column for the number of values. NULL keeps no count.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('ratings', 'post_id', 'stars', 'posts', 'rating', count => 'rating_count');
SELECT id, rating, rating_count FROM posts ORDER BY id;
$$;
COMMENT ON FUNCTION create_average(regclass, text[], text, regclass, text, text[], text, text) IS
$$Keeps an average for a key of several columns.

Arguments:
- child, value, parent, average, count, filter: As for a key of one column.
- child_keys, parent_keys: The columns of the key, in the same order on both sides.

Errors: Those of `create_sum`.

Example:
SELECT community_core.create_average('points', ARRAY['org', 'person'], 'amount', 'members', 'mean', ARRAY['org', 'person']);
SELECT org, person, mean FROM members;
$$;
COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
$$Stops keeping a counter, a sum or an average, and leaves its last value.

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
$$Stops keeping a figure with a key of several columns.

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
- parent: The table that stores the figures. NULL means all tables.

Returns: The tables and their keys, the column, its kind, value and filter. `problem` is NULL, or the reason why the
counter cannot work.

Errors: None.

Example:
SELECT child, child_key, counter, kind, problem FROM community_core.counters('posts');
$$;
COMMENT ON FUNCTION verify_counters(regclass) IS
$$Returns one row for each figure that differs from a recount, and none if all are right.

It skips rollups that are not validated, and a table that `catch_up` has yet to recount. `stored` and `actual` are NULL for a figure that is not a number.

Arguments:
- parent: The table that stores the figures. NULL means each table that the caller owns.

Errors:
- 42501: The caller does not own the table.

Example:
SELECT * FROM community_core.verify_counters('posts');
$$;
COMMENT ON FUNCTION counter_drift(integer) IS
$$Counts the parents with a wrong figure in a sample, for monitoring.

The sample consists of whole pages of the table, and of other pages each time.

Arguments:
- parents: About how many parents to check for each counter of the caller. It checks fewer if they have over 100
  children on average.

Errors:
- 22004: A required argument is NULL.
- 22023: `parents` is below 1.

Example:
SELECT * FROM community_core.counter_drift() WHERE wrong > 0;
$$;
COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
$$Corrects the figures that `verify_counters` returns, while other sessions go on writing.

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
COMMENT ON FUNCTION maintain_counter() IS
'Trigger function of a counter''s child. create_counter attaches it.';
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, which protects figures and recounts rows that are new or have a new key. create_counter attaches it.';
CREATE OR REPLACE FUNCTION "person_deleted"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'person_deleted_wrapper';
COMMENT ON FUNCTION declare_people(regclass) IS
$$Makes a table a table of people, so that its foreign keys supply the map of personal data.

Each column that refers to the table is on the map, also one that a later migration adds. The export leaves out columns
that look like secrets, and rows in which the person is one of several parties. A notice names each of them, and
`declare_personal_data` decides otherwise. Deleting a person erases their rows' values in erasable recordings, when the
transaction commits.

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
COMMENT ON FUNCTION undeclare_people(regclass) IS
$$Undoes `declare_people`, and changes no row.

The entries that `declare_personal_data` made stay.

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
- 22023: The table is not declared, or an entry of the map is unfit.
- 22P02: `id` is no value of the key's type.
- 42501: The caller lacks EXECUTE.

Example:
SELECT * FROM community_core.export_person_of('members', '42');
$$;
COMMENT ON FUNCTION person_deleted() IS
'Trigger function of declare_people. It has the rows of a deleted person erased from erasable recordings before the commit.';
COMMENT ON FUNCTION account_deleted(uuid) IS
'Internal. Has the rows of an account erased from erasable recordings before the commit, unless the account exists then.';
CREATE OR REPLACE FUNCTION "personal_data_entry"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'personal_data_entry_wrapper';
CREATE OR REPLACE FUNCTION export_person(person uuid DEFAULT NULL) RETURNS TABLE (table_name text, data jsonb)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' SET jit = off AS $$
    SELECT e.table_name, e.data::jsonb FROM community_core.export_person_as_text(person) e
$$;
CREATE OR REPLACE FUNCTION redact_document(content jsonb, names text[], contacts text[] DEFAULT '{}', kind text DEFAULT 'own', mark text DEFAULT '…')
RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN redact_document_text(content::text, names, contacts, kind, mark)::jsonb;
CREATE OR REPLACE FUNCTION account_identifiers(account jsonb) RETURNS TABLE (kind text, value text)
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE ROWS 3 SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT 'name', account -> 'raw_user_meta_data' ->> key
    FROM unnest('{display_name,full_name,name,user_name,preferred_username,first_name,last_name,given_name,family_name}'::text[]) key
    WHERE jsonb_typeof(account -> 'raw_user_meta_data' -> key) = 'string'
    UNION ALL
    SELECT CASE WHEN account -> 'email_confirmed_at' = 'null' THEN 'unconfirmed address' ELSE 'address' END, lower(account ->> 'email')
    WHERE account ->> 'email' LIKE '%_@_%'
    UNION ALL
    SELECT 'number', account ->> 'phone' WHERE account ->> 'phone' ~ '^[0-9+ ()./-]+$';
END;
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
COMMENT ON FUNCTION export_person(uuid) IS
$$Returns a person's rows in all tables on the map of personal data.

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
COMMENT ON FUNCTION export_person_as_text(uuid) IS
$$Returns the rows of `export_person` with the JSON as text, which has no limit on nesting.

Arguments:
- person: As for `export_person`.

Errors: Those of `export_person`.

Example:
SELECT * FROM community_core.export_person_as_text('00000000-0000-4000-8000-000000000001') WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
$$Puts a column on the map of personal data, or changes its entry.

Arguments:
- target: A table of the caller.
- column_name: The column that refers to a person.
- erasure: A sentence on what an erasure does. The default follows from the column's foreign key.
- holds: `person` (an id), `address` (an e-mail address), `parent` (a foreign key to a person's row) or `copy` (a text
  or document that may name people, and is never exported).
- exported: Includes the rows in the export.
- exclude: Columns that the export leaves out.
- condition: An SQL condition that exported rows must meet.
- covers: Further columns that `erasure` describes.
- stays: Marks columns that can still name the person after the erasure.
- dated_by: For an address, the column with the time of the row. With it, former addresses find the rows of their time.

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

Returns: True if the column was declared.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42809: The relation is not a table.

Example:
SELECT community_core.undeclare_personal_data('notes', 'user_id');
$$;
COMMENT ON FUNCTION personal_data() IS
$$Lists each column that refers to a person, whether its rows are exported, and what an erasure does.

Returns: The arguments of `declare_personal_data`, as columns.

Errors: None.

Example:
SELECT column_name, holds, exported, erasure FROM community_core.personal_data() WHERE table_name = 'public.notes';
$$;
COMMENT ON FUNCTION personal_data_entry() IS
'Trigger function of the map of personal data. The trigger''s argument stores an entry. It fires before TRUNCATE and does nothing.';
COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
$$Replaces a person's names and contacts in a text, as whole words.

Arguments:
- content: The text. NULL gives NULL.
- names: The person's names.
- contacts: The person's addresses, phone numbers and ids.
- kind: `shared` replaces only the given names and contacts. `own` also replaces every address and international number.
  `record` is `shared` with names in any case. `evidence` is `shared`, but the text keeps its substance.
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

Keys stay. A value that is the person's uuid becomes null.

Arguments:
- content: The document.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document('{"by": "Jo"}', '{Jo}');
$$;
COMMENT ON FUNCTION redact_document_text(text, text[], text[], text, text) IS
$$Does the work of `redact_document` on the text of a document.

Arguments:
- content: The document, as text.
- names, contacts, kind, mark: As for `redact`.

Errors: Those of `redact`.

Example:
SELECT community_core.redact_document_text('["Jo"]', '{Jo}', '{}', 'own', '?');
$$;
COMMENT ON FUNCTION account_identifiers(jsonb) IS
$$Returns the identifiers in a row of `auth.users`.

Arguments:
- account: The row, as a document.

Returns: Each identifier with its kind: name, address, unconfirmed address or number.

Errors: None.

Example:
SELECT * FROM community_core.account_identifiers('{"email": "ada@example.org"}');
$$;
COMMENT ON PROCEDURE delete_due_accounts(interval, bigint, jsonb) IS
$$Deletes the accounts whose `deleted_at` is old enough, each in its own transaction.

Arguments:
- keep: How long an account stays after its `deleted_at`.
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

Returns: The account, with the reason if it stays. There is no row if no account is due.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller lacks privileges on `auth.users`.

Example:
SELECT * FROM community_core.delete_next_due_account('2021-01-01');
$$;
CREATE OR REPLACE FUNCTION "protect_row"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'protect_row_wrapper';
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
$$Protects columns of a table from clients, which may still send whole rows.

Calling it again replaces the lists, and a call without lists removes the protection. Roles with the owner's privileges,
superusers included, can write every column.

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
  value, list the column in `server` too.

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
- table: A table of the caller.

Returns: True if the table was protected.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.unprotect_columns('posts');
$$;
COMMENT ON FUNCTION protect_row() IS
'Row trigger of protect_columns. Errors: 42501 for a column that cannot be changed, 23514 for a new row that does not start at a default.';
CREATE OR REPLACE FUNCTION "retention_policy"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'retention_policy_wrapper';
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
COMMENT ON PROCEDURE apply_retention(int, timestamptz, jsonb) IS
$$Applies the retention policies of the caller's tables, with one transaction for each batch of rows.

Each batch raises a notice and adds an entry to the policy's log. Rows that cannot be changed stay, with a warning.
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
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
$$Deletes or empties the rows of a table once they are old enough.

Calling it again with the same name changes the policy. It warns if that replaces another condition or other columns,
and if `keep` is under an hour.

Arguments:
- target: An ordinary or partitioned table of the caller that is not an audit log.
- age_column: A column of type timestamptz, timestamp (read as UTC) or date. A row without an age stays.
- keep: How long a row stays.
- action: `delete`, `null`, `anonymize` or `summarize`.
- columns: For `null`, a list of columns. For `anonymize`, an object from columns to SQL expressions. For `summarize`,
  an object from columns of `summary` to SQL expressions: count, sum, min and max are accumulated, and the others are
  the unique key.
- summary: The table that `summarize` writes.
- condition: An SQL condition that a row must also meet. Names in expressions are resolved by this call.
- log: The audit log, in the table's schema, that records each batch. It is created if it is missing.
- name: The policy's name among those of the table, of 1 to 53 bytes. NULL means `<action>_<age_column>`.

Returns: The policy's name.

Errors:
- 22004: A required argument is NULL.
- 22023: The arguments do not fit together.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The age column has another type.
- 42809: The relation is not a table.
- 55000: The table is an audit log.

Example:
SELECT community_core.create_retention_policy('messages', 'created_at', '90 days', 'null', '["body"]');
$$;
COMMENT ON FUNCTION drop_retention_policy(regclass, text) IS
$$Drops a retention policy, and leaves its log.

Arguments:
- target: A table of the caller.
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
- target: The table. NULL gives NULL.
- policy: The name that `create_retention_policy` returned.

Errors: None.

Example:
SELECT community_core.has_retention_policy('magic_links', 'delete_expires_at');
$$;
COMMENT ON FUNCTION retention_policies() IS
$$Lists the retention policies of the caller's tables.

Errors: None.

Example:
SELECT table_name, policy, keep, action FROM community_core.retention_policies();
$$;
COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
$$Counts the rows that are due, for each retention policy of the caller's tables.

Arguments:
- now: The time by which rows are due.
- at_most: Counting ends at this number of rows. NULL counts all.

Errors:
- 22004: `now` is NULL.
- 2201W: `at_most` is negative.

Example:
SELECT table_name, policy, rows, oldest FROM community_core.retention_due();
$$;
COMMENT ON FUNCTION apply_retention_batch(regclass, text, int, timestamptz, uuid, text) IS
$$Applies a retention policy to one batch of rows and records it, in the caller's transaction.

Rows that other sessions have locked wait for the next run.

Arguments:
- target: A table of the caller.
- policy: The name that `create_retention_policy` returned.
- batch: The most rows to treat.
- now: The time by which rows are due.
- run: An id that the records of one run share.
- after: The result `last` of the previous batch. NULL begins with the oldest row.

Returns: The number of rows that were deleted or changed, and of those that stayed. `last` is NULL if no row was due.
`failure` says why rows stayed or the policy failed.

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
COMMENT ON FUNCTION retention_policy() IS
'Trigger function of retention policies. The trigger''s argument stores the policy. It fires before TRUNCATE and does nothing.';
CREATE OR REPLACE FUNCTION "stored_options"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'stored_options_wrapper';
COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of a benchmark, or of a table's retention policies.

A dump carries the option, and a repeated create call keeps it. The undo call removes it. The call waits for the
transactions that are writing the relation.

Arguments:
- relation: A log, a benchmark's view, or a table with a retention policy. It must belong to the caller.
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
- relation: A log, a benchmark's view, or a table with a retention policy. Any other relation has no options.

Returns: One row for each option. `value` is the value in force, `is_set` is false if that is the default, and `accepts`
names the valid values.

Errors: None.

Example:
SELECT name, value, is_set FROM community_core.options('staff_actions');
$$;
COMMENT ON FUNCTION known_options() IS
'Internal. Lists the options of all engines, for the reference.';
COMMENT ON FUNCTION stored_options() IS
'Trigger that does nothing. Its argument stores the options of its relation.';
CREATE OR REPLACE FUNCTION "update_updated_at_column"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'update_updated_at_column_wrapper';
COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. A table that exists under a name of the module is adopted with its rows,
and the roles that could use it keep their access to all rows. If objects prevent the installation, one error names them
all. A warning names each danger to the application. `plan_module` lists both beforehand.

Arguments:
- module: `founders`, `forum`, `spaces`, `linkup` or `tenancy`.
- schema: The schema, which is created if it is missing. NULL means the module's name.
- part: For a module with parts, the last part wanted. NULL means the installed parts, or else all.

Returns: The schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.
- 23502, 23503, 23505, 23514: Stored rows break a rule of the module.
- 42501: Another role can create objects in the schema.
- 42710, 42804, 42809: Objects are in the way.
- 55000: The schema holds another module, or schema `auth` lacks something that the module needs.

Example:
SELECT community_core.install_module('founders', schema => 'tenant_a');
$$;
COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Lists what `install_module` would add, replace, overwrite or be stopped by, and changes nothing.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it needs the
primary, and writes to `auth.users` wait for that moment.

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
COMMENT ON FUNCTION remove_module(text, boolean, text) IS
$$Removes the triggers, policies, views and functions of a module, and on request its tables.

Adopted tables stay as they were before. Other tables lose the defaults, CHECKs and indexes that call a function of the
module or of the extension, so they work without both. Their ids are random from then on. A notice says what is dropped.

Arguments:
- schema: A schema that holds a module.
- drop_data: Also drops the tables, and the schema if it is then empty. Otherwise the tables stay, and app roles see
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
COMMENT ON FUNCTION modules() IS
$$Lists the installed modules, with one row for each schema.

Returns: `rows` is PostgreSQL's estimate as of the last ANALYZE. `parts` are the installed parts.

Errors: None.

Example:
SELECT module, schema, version FROM community_core.modules();
$$;
COMMENT ON FUNCTION verify_module(text) IS
$$Lists the differences between a module's definition and its schema.

It finds missing or changed tables, columns, constraints, indexes, triggers, policies, views, functions and grants, as
well as disabled triggers and rewrite rules. Objects that the application added, and longer lists of values, do not
count. It only reads the catalogue.

Arguments:
- schema: A schema that holds a module. NULL means all of them.

Errors:
- 25006: The definition is recorded for another version; `migrate_modules()` records it again.
- 42704: The schema holds no module.

Example:
ALTER TABLE tenant_b.customers DISABLE ROW LEVEL SECURITY;
SELECT kind, relation, name, difference FROM community_core.verify_module('tenant_b');
$$;
COMMENT ON FUNCTION migrate_modules() IS
$$Brings every installed module to this version of the extension, and records its definition again.

It changes only what the release changed. Rights, policies, defaults and engine calls that you changed stay as they are.
A warning names each object that both you and the release have changed. `catch_up()` does the work that grows with the data.

Returns: One row for each module. A module that fails stays as it was, and its row has the error.

Errors:
- 55P03: A table was not free within `lock_timeout`, and nothing has changed.

Example:
SELECT module, schema, error FROM community_core.migrate_modules();
$$;
CREATE OR REPLACE PROCEDURE @extschema@.catch_up()
LANGUAGE plpgsql AS $$
DECLARE
    failures int := 0;
BEGIN
    LOOP
        BEGIN
            EXIT WHEN NOT @extschema@.catch_up_batch();
            failures := 0;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
            failures := failures OPERATOR(pg_catalog.+) 1;
            IF failures OPERATOR(pg_catalog.=) 60 THEN
                RAISE EXCEPTION 'catch_up cannot get a lock that another transaction holds'
                    USING ERRCODE = 'lock_not_available', HINT = 'Call it again when that transaction has ended.';
            END IF;
            PERFORM pg_catalog.pg_sleep(1);
        END;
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
work, and `status()` lists what is left. A batch that meets a lock gives its own locks back, and tries again a second later.

Errors:
- 2D000: Work is left, and the call is inside a transaction block.
- 42501: The caller does not own the modules.
- 55P03: Another transaction has held a needed lock for a minute.

Example:
CALL community_core.catch_up();
SELECT count(*) AS steps FROM community_core.status() WHERE check_name = 'catch_up';
$$;
COMMENT ON FUNCTION catch_up_batch() IS
'Internal. Does one batch of catch_up(), and returns false if none was left. Volatile. Errors: 42501. Example: SELECT community_core.catch_up_batch()';
COMMENT ON FUNCTION install_chosen_modules() IS
'Internal. The last step of CREATE EXTENSION: installs the modules that the setting community_core.modules names, unless schema community_state exists. Volatile. Errors: those of install_module. Example: SELECT community_core.install_chosen_modules()';
COMMENT ON FUNCTION upgrade_modules() IS
'Internal. The last step of ALTER EXTENSION UPDATE: brings every installed module to this version. If one fails, nothing is upgraded. Volatile. Errors: those of install_module. Example: SELECT community_core.upgrade_modules()';
COMMENT ON FUNCTION update_updated_at_column() IS
'Row trigger BEFORE UPDATE: sets updated_at to now(), except where the counter engine keeps a counter. Error: 42703.';
CREATE EVENT TRIGGER community_core_after_create ON ddl_command_end
    WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE', 'CREATE VIEW', 'CREATE FUNCTION', 'CREATE PROCEDURE')
    EXECUTE FUNCTION @extschema@.after_create();
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
COMMENT ON FUNCTION after_create() IS
'Event trigger function. In a restore, revokes default privileges on a new object of an engine or a module. Errors: None.';
DO $$
DECLARE
    routine regprocedure;
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'audit_history', 'audit_row_at', 'audit_table_at', 'verify_recording',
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
END
$$;
GRANT EXECUTE ON FUNCTION @extschema@.search_vector(text, text, text, boolean) TO PUBLIC;
GRANT EXECUTE ON FUNCTION @extschema@.benchmark(text), @extschema@.benchmark_coverage(text), @extschema@.benchmark_position(text),
    @extschema@.benchmark_shares(text) TO PUBLIC;
SELECT @extschema@.upgrade_modules();
DROP ROUTINE @extschema@."audit_changes replaced"("target" regclass, "log" regclass, "mapping" jsonb, "exclude" text[]);
DROP ROUTINE @extschema@."create_retention_policy replaced"("target" regclass, "age_column" text, "keep" interval, "action" text, "columns" jsonb, "summary" regclass, "condition" text, "log" text);
