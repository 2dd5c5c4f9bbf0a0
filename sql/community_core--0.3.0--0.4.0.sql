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
'Adds tables to the publication supabase_realtime if it exists. tables: of the caller. Returns how many were added. A missing right is a warning. Volatile. Example: SELECT community_core.publish_realtime(''posts'', ''replies'')';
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
	"key" TEXT,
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
CREATE OR REPLACE FUNCTION "audit_row_at"(
	"target" regclass,
	"key" TEXT,
	"at" timestamp with time zone,
	"log" regclass DEFAULT NULL
) RETURNS jsonb
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'audit_row_at_wrapper';
CREATE OR REPLACE FUNCTION "automod_config_fault"(
	"rule_type" TEXT,
	"config" TEXT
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
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
COMMENT ON FUNCTION before_ddl() IS
'Event trigger function. Notes the objects that the engines of the affected tables name. Errors: 0A000 DETACH PARTITION CONCURRENTLY, 2BP01 the statement breaks an engine.';
COMMENT ON FUNCTION after_ddl() IS
'Event trigger function. Gives engines the present names, equips partitions and corrects figures. Error at the commit: 2BP01 the transaction leaves an engine broken.';
COMMENT ON FUNCTION attachments(regclass) IS
'Lists the engines that use a table, or those on all tables of the caller if table is NULL. table_name: the table with the triggers; engine; name: the counter''s column, the log, the table of matches, the policy or the benchmark; undo: the statement that removes the engine and leaves the rows; problem: NULL, or the reason why it cannot work. Stable. Example: SELECT * FROM community_core.attachments() WHERE problem IS NOT NULL';
CREATE OR REPLACE FUNCTION "benchmark"(
	"name" TEXT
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
	"name" TEXT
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
	"name" TEXT
) RETURNS TABLE (
	"dimensions" jsonb,
	"position" TEXT
)
STRICT STABLE PARALLEL RESTRICTED
LANGUAGE c
AS 'MODULE_PATHNAME', 'benchmark_position_wrapper';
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
CREATE OR REPLACE FUNCTION "clean_value"(
	"rule" text,
	"value" text
) RETURNS text
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'clean_value_wrapper';
CREATE OR REPLACE FUNCTION "consent_gated"(
	"category" TEXT
) RETURNS bool
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'consent_gated_wrapper';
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
CREATE OR REPLACE FUNCTION "export_person_as_text"(
	"person" uuid
) RETURNS TABLE (
	"table_name" TEXT,
	"data" TEXT
)
STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'export_person_as_text_wrapper';
CREATE OR REPLACE FUNCTION "forum_setting"(
	"name" TEXT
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
CREATE OR REPLACE FUNCTION "library_version"() RETURNS TEXT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'library_version_wrapper';
CREATE OR REPLACE FUNCTION "linkup_document_fault"(
	"kind" TEXT,
	"document" TEXT
) RETURNS TEXT
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'linkup_document_fault_wrapper';
COMMENT ON FUNCTION linkup_document_fault(text, text) IS
'Returns where a JSON document departs from the shape of its kind, and how; NULL if it does not. kind: fingerprint, activity_patterns, boundaries or brief; document: JSON text, NULL is a fault. Immutable, parallel safe. Errors: 22004, 22023. Example: SELECT community_core.linkup_document_fault(''boundaries'', ''{"no_thanks": "bars"}'')';
CREATE OR REPLACE FUNCTION "linkup_setting"(
	"name" TEXT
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
'Returns condition(key), and calls the condition once for each distinct key in a query. For policies. condition: a stable or immutable function from uuid to boolean; key: a column. NULL gives NULL. Stable. Errors: 42501 the caller cannot call the function by name, 22023 another kind of function. Example: SELECT count(*) FROM spaces.spaces WHERE community_core.memoized(''spaces.may_read_space(uuid)'', id)';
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
	"content" TEXT,
	"names" TEXT[],
	"contacts" TEXT[] DEFAULT '{}',
	"kind" TEXT DEFAULT 'own',
	"mark" TEXT DEFAULT '…'
) RETURNS TEXT
IMMUTABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'redact_wrapper';
CREATE OR REPLACE FUNCTION "redact_document_text"(
	"content" TEXT,
	"names" TEXT[],
	"contacts" TEXT[],
	"kind" TEXT,
	"mark" TEXT
) RETURNS TEXT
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
'Returns the text under a key of metadata, trimmed, or NULL if it is blank or no text. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_field(''{"name": "Ada"}'', ''name'')';
CREATE OR REPLACE FUNCTION signup_text(metadata jsonb, keys text[]) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN (SELECT signup_field(metadata, key) FROM unnest(keys) WITH ORDINALITY AS k (key, place)
        WHERE signup_field(metadata, key) IS NOT NULL ORDER BY place LIMIT 1);
COMMENT ON FUNCTION signup_text(jsonb, text[]) IS
'Returns the first text in metadata, by the order of keys, that is not blank, or NULL. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_text(''{"name": "Ada"}'', ''{full_name,name}'')';
CREATE OR REPLACE FUNCTION signup_name(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('name', left(coalesce(
    signup_field(metadata, 'full_name'), signup_field(metadata, 'name'), signup_field(metadata, 'display_name'),
    signup_field(metadata, 'user_name'), signup_field(metadata, 'preferred_username')), 100));
COMMENT ON FUNCTION signup_name(jsonb) IS
'Returns the name that a person gave at sign-up, at most 100 characters, or NULL. metadata: raw_user_meta_data of auth.users. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_name(''{"full_name": "Ada"}'')';
CREATE OR REPLACE FUNCTION signup_picture(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('link 2000', coalesce(signup_field(metadata, 'avatar_url'), signup_field(metadata, 'picture')));
COMMENT ON FUNCTION signup_picture(jsonb) IS
'Returns the address of the picture that a person gave at sign-up; NULL if there is none or it runs code. metadata: raw_user_meta_data of auth.users. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_picture(''{"avatar_url": "https://example.org/a.png"}'')';
REVOKE EXECUTE ON FUNCTION signup_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
COMMENT ON FUNCTION is_service() IS
'Checks whether the caller has the privileges of service_role or of the modules'' owner, also within a SECURITY DEFINER function. Stable, never an error. Example: SELECT community_core.is_service()';
COMMENT ON FUNCTION request_claims() IS
'The claims of the request (setting request.jwt.claims) as an object; an empty one where there are none or they are malformed. Stable, parallel safe, never an error. Example: SELECT community_core.request_claims() ->> ''email''';
COMMENT ON FUNCTION request_user() IS
'The person who is asking: the claim sub where it is a uuid (RFC 9562 spelling), else NULL. Stable, parallel safe, never an error. Example: SELECT community_core.request_user()';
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
'Raises 42501 in place of a policy''s own error. Write WITH CHECK (… OR community_core.refuse(tableoid, …)). table_id: where another policy for INSERT exists, returns false; rule: the rule that the row breaks, without information about other people; hint: one thing to do. Volatile. Example: SELECT community_core.refuse(0, ''only admins add customers'', ''Ask an admin.'')';
CREATE OR REPLACE FUNCTION refuse_other_person(table_id oid, column_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE WHEN @extschema@.request_user() IS NULL
                THEN @extschema@.refuse(table_id, 'nobody is signed in', 'Sign in first.')
                ELSE @extschema@.refuse(table_id, format('column "%s" must be the id of the person who is signed in', column_name),
                                        'Leave the column out: the database fills it in.') END;
$$;
COMMENT ON FUNCTION refuse_other_person(oid, text) IS
'As refuse, for a row that names another person than the caller. column_name: the column that does. Volatile. Errors: 42501. Example: SELECT community_core.refuse_other_person(0, ''author_id'')';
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
COMMENT ON FUNCTION maintenance_tasks() IS
'Returns the tasks of maintain() in their order, as statements. Stable. Example: SELECT * FROM community_core.maintenance_tasks()';
COMMENT ON FUNCTION run_maintenance_task(text) IS
'Runs one of maintenance_tasks() and records when it ended and what it found, a failure included. For maintain(). Returns whether all was well. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_task(''SELECT * FROM community_core.verify_audit()'')';
COMMENT ON FUNCTION run_maintenance_batch(text) IS
'As run_maintenance_task, but returns whether the task works in batches and has more to do. For maintain(), which then commits and calls again. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_batch(''SELECT * FROM community_core.verify_audit()'')';
CREATE OR REPLACE FUNCTION "seal_audit"(
	"log" regclass
) RETURNS bigint
LANGUAGE c
AS 'MODULE_PATHNAME', 'seal_audit_wrapper';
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
'Returns the words by which search_query finds a text, whatever their accents and Unicode forms. language: a text search configuration of pg_catalog; title, body: the text, NULL counts as empty; has_names: the title is a name, which the starts of its words find. Immutable, parallel safe. Errors: 22004, 42704. Example: SELECT community_core.search_vector(''english'', ''Beans'', ''They want water.'')';
COMMENT ON FUNCTION search_query(text, text, boolean) IS
'Reads the first 500 characters of a query: words, "a phrase", or, -without. language, has_names: as in search_vector. Returns NULL for NULL and for a query without words. Immutable, parallel safe. Errors: 42704. Example: SELECT community_core.search_query(''english'', ''beans -coffee'')';
COMMENT ON FUNCTION search_excerpt(text, text, text, boolean) IS
'Returns up to 30 words of body around the matches of query in language. is_html: escapes the text and makes the matches bold; otherwise plain text with U+27E6 and U+27E7 around them. NULL gives NULL. Immutable, parallel safe. Errors: 42704. Example: SELECT community_core.search_excerpt(''english'', ''They want water.'', ''watering'')';
CREATE OR REPLACE FUNCTION "side_tables"() RETURNS TABLE (
	"table_name" TEXT,
	"side_table" TEXT,
	"problem" TEXT
)
STRICT STABLE
LANGUAGE c
AS 'MODULE_PATHNAME', 'side_tables_wrapper';
COMMENT ON FUNCTION side_tables() IS
'Lists the tables that engines keep beside tables of the caller''s. problem: NULL, missing, or unprotected if a schema tool could drop the side table alone, as after restoring a dump. Stable. Example: SELECT * FROM community_core.side_tables() WHERE problem IS NOT NULL';
COMMENT ON FUNCTION protect_side_tables() IS
'Keeps the side tables of the caller''s tables from being dropped alone; call it after restoring a dump. Returns how many it protected. Volatile. Example: SELECT community_core.protect_side_tables()';
CREATE OR REPLACE FUNCTION "spaces_setting"(
	"name" TEXT
) RETURNS INT
STRICT STABLE PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'spaces_setting_wrapper';
COMMENT ON FUNCTION forum_setting(text) IS
'A setting of the forum module, a whole number: popular_downloads, new_days, downloads_per_email, downloads_per_address or trusted_proxies, each after community_core. NULL gives NULL. Stable, parallel safe. Errors: 22023. Example: SELECT community_core.forum_setting(''new_days'')';
COMMENT ON FUNCTION linkup_setting(text) IS
'A setting of the linkup module, a whole number, by its name after community_core.linkup_. NULL gives NULL. Stable, parallel safe. Errors: 22023. Example: SELECT community_core.linkup_setting(''otp_attempts'')';
COMMENT ON FUNCTION spaces_setting(text) IS
'A setting of the spaces module, a whole number, by its name after community_core.spaces_. NULL gives NULL. Stable, parallel safe. Errors: 22023. Example: SELECT community_core.spaces_setting(''comment_depth'')';
COMMENT ON FUNCTION is_anonymous_guest() IS
'Checks whether the request''s claim is_anonymous is true while the setting community_core.allow_anonymous_sign_ins is off. Stable, parallel safe, never an error. Example: SELECT community_core.is_anonymous_guest()';
COMMENT ON FUNCTION consent_gated(text) IS
'Returns whether the setting community_core.consent_gates (default benchmarks,directory) names this consent category. NULL gives NULL. Stable, parallel safe. Example: SELECT community_core.consent_gated(''benchmarks'')';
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
COMMENT ON FUNCTION status() IS
'Lists what a DBA watches, one row each. check_name, object: what it is about; level: ok, warn or error; value, unit: the figure; detail: in words; hint: one thing to do. Objects that the caller does not own are left out. Stable; never waits for a lock; runs on a standby. Example: SELECT * FROM community_core.status() WHERE level <> ''ok''';
COMMENT ON FUNCTION library_version() IS
'Returns the version of the library that this session has loaded; that of the extension is in pg_extension. Stable, parallel safe. Example: SELECT community_core.library_version()';
CREATE OR REPLACE FUNCTION @extschema@.metrics() RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    WITH status AS MATERIALIZED (
        SELECT s.*, format('{database="%s",check="%s",object="%s"}', e.database, s.check_name, e.object) AS labels
        FROM @extschema@.status() s CROSS JOIN LATERAL (
            SELECT replace(replace(replace(t.text, '\', '\\'), '"', '\"'), E'\n', '\n') FROM (VALUES (current_database()::text)) AS t (text)) AS d (database)
        CROSS JOIN LATERAL (
            SELECT d.database, replace(replace(replace(coalesce(s.object, ''), '\', '\\'), '"', '\"'), E'\n', '\n')) AS e (database, object)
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
'Returns status() in the text format of Prometheus: community_core_level with 0 for ok, 1 for warn and 2 for error of each check, and community_core_<check>_<unit> with its value. Labels: database, check, object. Stable; takes no transaction id. Example: SELECT community_core.metrics()';
CREATE OR REPLACE PROCEDURE @extschema@.maintain(time_limit interval DEFAULT '10 minutes')
LANGUAGE plpgsql AS $$
DECLARE
    task     text;
    tasks    text[];
    deadline timestamptz;
    outcome  jsonb;
BEGIN
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    deadline := clock_timestamp() + time_limit;
    tasks := ARRAY(SELECT @extschema@.maintenance_tasks());
    FOREACH task IN ARRAY tasks LOOP
        EXIT WHEN clock_timestamp() > deadline;
        IF task = 'CALL @extschema@.apply_retention()' THEN
            -- It commits after each batch, and records in its own logs what it did.
            CALL @extschema@.apply_retention(counts => outcome);
        ELSE
            WHILE @extschema@.run_maintenance_batch(task) AND (clock_timestamp() > deadline) IS NOT TRUE LOOP
                COMMIT;
                PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            END LOOP;
        END IF;
        COMMIT;
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    END LOOP;
END;
$$;
COMMENT ON PROCEDURE @extschema@.maintain(interval) IS
'Does all recurring work, each task in a transaction of its own: expired offers, holds and sanctions, refreshes, retention, then as many checks of counters and audit logs as time_limit allows, the oldest first. A task that fails is a row of status(). Errors: 2D000 inside a transaction block. Example: CALL community_core.maintain()';
CREATE OR REPLACE FUNCTION "stop_audit_changes"(
	"target" regclass
) RETURNS void
LANGUAGE c
AS 'MODULE_PATHNAME', 'stop_audit_changes_wrapper';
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
CREATE OR REPLACE FUNCTION "webhook_signature"(
	"secret" TEXT,
	"timestamp" bigint,
	"body" TEXT
) RETURNS TEXT
IMMUTABLE STRICT PARALLEL SAFE
LANGUAGE c
AS 'MODULE_PATHNAME', 'webhook_signature_wrapper';
COMMENT ON FUNCTION looks_like_card_number(text) IS
'Returns true if a text contains a number that looks like that of a payment card: the start and length of a card network and the Luhn check (ISO/IEC 7812-1), together or grouped as on a card. Times, dated references, hashes and UUIDs do not match. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.looks_like_card_number(''paid with 4111 1111 1111 1111'')';
COMMENT ON FUNCTION uuid_v7() IS
'Returns a new time-ordered id (RFC 9562, version 7). Ids of one session rise strictly. Volatile, parallel safe. Example: SELECT community_core.uuid_v7()';
COMMENT ON FUNCTION automod_config_fault(text, text) IS
'Returns the first fault in the config of an automod rule, with its path; NULL if there is none. rule_type: rate_limit, first_post, banned_domain or trust_score; config: JSON text. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.automod_config_fault(''rate_limit'', ''{"count": 5}'')';
COMMENT ON FUNCTION automod_verdict(text[], text[], float8[], text, text[]) IS
'Checks a text against rules. Returns the position of the rule that decides (from 1), refuse or hold, and its message; no row if no rule is broken. A rule that refuses goes before one that holds. rule_types, configs: the rules; facts: a number for each, NULL is 0; content_type: post, answer or comment; texts: the text''s parts. NULL gives no row. Immutable, parallel safe. Error: 22023 a config at fault, or lists of different lengths. Example: SELECT * FROM community_core.automod_verdict(''{first_post}'', ''{"{}"}'', ''{0}'', ''post'', ''{}'')';
COMMENT ON FUNCTION webhook_signature(text, bigint, text) IS
'Returns the signature of a webhook: HMAC-SHA256 over the seconds since 1970 in decimal digits, a full stop, and the body in UTF-8, as 64 lower-case hexadecimal digits. secret: what sender and receiver share; timestamp: Unix seconds; body: as it is sent. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.webhook_signature(''a secret of the two'', 1767225600, ''{"type": "post.created"}'')';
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
'Makes a table an audit log: its entries cannot be changed, and each is sealed into a hash chain before its transaction commits. log: of the caller''s, with a primary key of one uuid, integer or text column; chain_by: columns whose values each have a chain; erasable: nullable columns that erase_audit_subject may empty, each belonging to the person whose uuid precedes it, or column.key for ids in a document. NULL for either keeps what the log has. Calling it again repairs the log and seals no entry. Volatile. Errors: 22004, 42501, 42703, 42804, 42P16, 55000. Example: SELECT community_core.create_audit_log(''staff_actions'', erasable => ''{actor_id,ip_address}'')';
COMMENT ON FUNCTION audit_changes(regclass, regclass, jsonb, text[], boolean) IS
'Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log, one entry for each row that changed. target: of the caller''s; log: made by create_audit_log, NULL: the present one, or else audit_log in the table''s schema, which is created; mapping: an object of log columns and what fills them (operation, table, schema, old, new, old.changed, new.changed, user, role, key, old.key, transaction, context, row.<column>, default.<text>), NULL: by the usual names; exclude: columns that never reach the log; erasable: lets erase_audit_record erase one row''s entries, NULL keeps the setting. Volatile. Errors: 22004, 22023, 42501, 42703, 55000. Example: SELECT community_core.audit_changes(''customers'', ''audit_logs'', exclude => ''{password_hash}'')';
COMMENT ON FUNCTION verify_audit(regclass, text, text) IS
'Returns one row for each fault of a log, and none if it is intact. log: of the caller''s, NULL: all of them; chain: its name, NULL: every one; checkpoint: a text of audit_checkpoint that the log must continue. Result: log, chain, number and primary key of the entry, kind of the fault, a sentence about it. Stable; takes no transaction id. Errors: 22023, 42501, 55000. Example: SELECT * FROM community_core.verify_audit()';
COMMENT ON FUNCTION audit_checkpoint(regclass) IS
'Returns the present end of each chain, a line of JSON with log, chain, size and hash. Store it outside the database, and pass it to verify_audit later. log: of the caller''s, NULL: all of them. Stable. Errors: 42501, 55000. Example: SELECT community_core.audit_checkpoint()';
COMMENT ON FUNCTION erase_audit_subject(uuid) IS
'Erases a person from every audit log of the caller''s and seals an order that says so; the chains still verify. person: the uuid, NULL: nothing happens. Result: each log with entries about the person, and their number. Volatile. Example: SELECT * FROM community_core.erase_audit_subject(''11111111-1111-4111-8111-111111111111'')';
COMMENT ON FUNCTION seal_audit(regclass) IS
'Seals the entries that verify_audit reports as unsealed, as the latest of their chains. Check them first. log: of the caller''s. Returns their number. Volatile. Errors: 22004, 42501, 55000. Example: SELECT community_core.seal_audit(''staff_actions'')';
COMMENT ON FUNCTION audit_logs() IS
'Lists the audit logs that the caller owns: name, number of chains and of sealed entries, and what weakens the protection of the log (NULL: nothing). Stable. Example: SELECT * FROM community_core.audit_logs()';
COMMENT ON FUNCTION export_audit(regclass, text, bigint) IS
'Exports an audit log as JSON Lines, for review outside the database with examples/verify_export. log: of the caller''s; chain: its name, NULL: every one; since: only entries with a higher number. Stable. Errors: 22004, 22023, 42501, 55000. Example: SELECT community_core.export_audit(''staff_actions'')';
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
COMMENT ON FUNCTION audit_record() IS
'Trigger on a table: writes its changes into an audit log. Made by audit_changes.';
COMMENT ON FUNCTION stop_audit_changes(regclass) IS
'Ends the recording of a table and seals a note of it into the log. The entries stay. target: of the caller''s. Volatile. Errors: 22004, 22023, 42501. Example: SELECT community_core.stop_audit_changes(''customers'')';
COMMENT ON FUNCTION drop_audit_log(regclass) IS
'Makes an audit log an ordinary table again. Rows and seals stay, and a later create_audit_log continues the chains. log: of the caller''s, without recordings. Volatile. Errors: 22004, 2BP01, 42501, 55000. Example: SELECT community_core.drop_audit_log(''staff_actions'')';
COMMENT ON FUNCTION seal_audit_shape(regclass) IS
'Seals the columns of a log that were added under release 0.2.0, or while the event triggers were off. log: of the caller''s, NULL: all of them. Volatile. Errors: 42501, 55000. Example: SELECT community_core.seal_audit_shape()';
COMMENT ON FUNCTION audit_before_ddl(regclass) IS
'Remembers a log or a recorded table before DDL. For the event triggers. target: of the caller''s. Volatile. Errors: 42501. Example: SELECT community_core.audit_before_ddl(''staff_actions'')';
COMMENT ON FUNCTION audit_after_ddl(regclass) IS
'Seals what has changed since audit_before_ddl, or refuses it. For the event triggers. target: of the caller''s. Volatile. Errors: 0A000, 42501. Example: SELECT community_core.audit_after_ddl(''staff_actions'')';
COMMENT ON FUNCTION erase_audit_actor(text, regclass) IS
'As erase_audit_subject, for a person whose id is a number or a text. actor: the id; log: of the caller''s, NULL: all of them. Result: each log with entries about the person, and their number. Volatile. Errors: 22004, 42501, 55000. Example: SELECT * FROM community_core.erase_audit_actor(''7'')';
COMMENT ON FUNCTION audit_history(regclass, text, regclass) IS
'Lists the recorded changes of one row with time, actor and changed columns, the oldest first. Obeys the log''s grants and policies. target: a recorded table; key: the row''s primary key as text, a JSON array for several columns; log: needed only after the recording has ended. Stable. Errors: 22004, 22023, 42501. Example: SELECT * FROM community_core.audit_history(''customers'', ''42'')';
COMMENT ON FUNCTION audit_row_at(regclass, text, timestamptz, regclass) IS
'Returns the recorded columns of a row as they were at a time, or NULL if the log shows the caller no such row. target, key, log: as for audit_history; at: the time. Stable. Errors: 22004, 22023, 42501. Example: SELECT community_core.audit_row_at(''customers'', ''42'', now())';
COMMENT ON FUNCTION erase_audit_record(regclass, text, regclass) IS
'Erases the values of one row from its entries and seals an order that says so. For the log''s owner. target, key, log: as for audit_history. Result: the number of entries erased, and of those kept because they were sealed without the option erasable. Volatile. Errors: 22004, 22023, 42501. Example: SELECT * FROM community_core.erase_audit_record(''customers'', ''42'')';
CREATE OR REPLACE FUNCTION "benchmark_changed"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'benchmark_changed_wrapper';
CREATE OR REPLACE AGGREGATE k_anonymous_count(subject uuid, k integer) (
    SFUNC = k_anonymous_count_step, STYPE = internal, FINALFUNC = k_anonymous_count_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_count(uuid, integer) IS
'Number of different people. subject: the person; k: the fewest people, at least community_core.min_k. NULL below k people. Ignores rows without a subject. Immutable, parallel safe. Errors: 22004 k is NULL, 22023 k below community_core.min_k. Example: SELECT stage, community_core.k_anonymous_count(id, 5) FROM profiles GROUP BY stage';
CREATE OR REPLACE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer) (
    SFUNC = k_anonymous_avg_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer) IS
'Average of one value per person, the largest. subject: the person; value: any number; k: the fewest people, at least community_core.min_k. NULL below k people with a value. Immutable, parallel safe. Errors: 22004 k is NULL, 22023 k below community_core.min_k. Example: SELECT community_core.k_anonymous_avg(user_id, score, 5) FROM scores';
CREATE OR REPLACE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_avg_latest_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer, timestamptz) IS
'Average of one value per person, the latest by observed_at. Otherwise as k_anonymous_avg(subject, value, k). Example: SELECT community_core.k_anonymous_avg(user_id, score, 5, created_at) FROM scores';
CREATE OR REPLACE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer) (
    SFUNC = k_anonymous_percentile_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
'Mean of the k values around a percentile, of one value per person, the largest. subject: the person; value: any number; fraction: 0 to 1, the same in every row, 0.5 is the median; k: the fewest people, at least community_core.min_k. NULL below k people with a value, or beyond the percentile. The median is the average if fewer than k people lie outside its window. Other windows move outward until they are clear of it, and are NULL without room for that. Immutable, parallel safe. Errors: 22004 fraction or k is NULL, 22023 wrong fraction or k. Example: SELECT community_core.k_anonymous_percentile(user_id, score, 0.5, 5) FROM scores';
CREATE OR REPLACE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_percentile_latest_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer, timestamptz) IS
'Percentile of the latest value per person by observed_at. Otherwise as k_anonymous_percentile(subject, value, fraction, k). Example: SELECT community_core.k_anonymous_percentile(user_id, score, 0.5, 5, created_at) FROM scores';
COMMENT ON FUNCTION k_anonymous_count_step(internal, uuid, integer) IS
'Of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_step(internal, uuid, numeric, integer) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_avg_latest_step(internal, uuid, numeric, integer, timestamptz) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_step(internal, uuid, numeric, double precision, integer) IS
'Of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_percentile_latest_step(internal, uuid, numeric, double precision, integer, timestamptz) IS
'Of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_count_result(internal) IS
'Of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_result(internal) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_result(internal) IS
'Of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
'Creates a benchmark, or repairs or changes the one of that name. With other dimensions, another rounding or category, or a larger k, its published people rest for 30 days. name: name or schema.name, at most 40 bytes; source: a SELECT of subject (a uuid, an integer or a text), value (a number), observed_at timestamptz and a column per dimension, of which the latest value per subject counts; dimensions: up to 4 columns; consent_category: in the consent table; k: the fewest people of a figure, at least community_core.min_k; consent: a table with user_id, category text, enabled boolean; watch: {"table": "column with the person''s id"} for the tables of the source; minimum, maximum: range of the value, figures are rounded to 1 % of it; band: contributors are rounded down to a multiple of it, by default of k. Volatile. Errors: 22004, 22023, 42501 not the owner, 42703, 42804, 42P01, 42710 and 42P07 the name is taken, 2BP01 other dimensions while a view reads it. Example: SELECT community_core.create_benchmark(''founders.irs'', ''SELECT user_id AS subject, score AS value, created_at AS observed_at, stage FROM founders.scores'', dimensions => ''{stage}'', watch => ''{"founders.scores": "user_id"}'', minimum => 0, maximum => 100)';
COMMENT ON FUNCTION drop_benchmark(text) IS
'Drops a benchmark with its triggers, views and tables. name: name or schema.name. Forgets who was published in the last 30 days. Volatile. Errors: 42P01 no such benchmark, 42501 not its owner, 2BP01 a view reads it. Example: SELECT community_core.drop_benchmark(''founders.irs'')';
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
'Brings a benchmark up to date with the changes since the last refresh. name: name or schema.name; full: read the whole source again. Returns false, with a notice, while another session refreshes it, and with a warning if its source is gone. Volatile. Errors: 42P01 no such benchmark, 42501 not its owner. Example: SELECT community_core.refresh_benchmark(''founders.irs'')';
COMMENT ON FUNCTION benchmark(text) IS
'Returns the published groups of a benchmark. name: name or schema.name. dimensions: values of the group, none for everybody; contributors: rounded down; average, median, p25, p75, p90: rounded, a quantile is NULL if fewer than k people lie beyond it; released_at: the day (UTC) on which the oldest values in the figure were current. The block of a person who withdraws is hidden in the same transaction. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT * FROM community_core.benchmark(''founders.irs'')';
COMMENT ON FUNCTION benchmarks() IS
'Returns the benchmarks whose view the caller may SELECT: name, k, consent_category, dimensions, refreshed_at. Stable. Example: SELECT name, refreshed_at FROM community_core.benchmarks()';
COMMENT ON FUNCTION benchmark_coverage(text) IS
'Returns for each group of a benchmark why it is not published. name: name or schema.name. reason: NULL if it is published, else too few people, or people rest; back_on: the day from which on enough have rested; people, published: consenting people and those in the figures, for the owner only. Others get no row instead of too few people. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT dimensions, reason FROM community_core.benchmark_coverage(''founders.irs'')';
COMMENT ON FUNCTION benchmark_position(text) IS
'Returns the place of the caller (claim sub of the request) in each published group that the caller belongs to, those with the most dimensions first: top quarter, upper half, lower half or bottom quarter. name: name or schema.name. No row for a caller without consent or value. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT position FROM community_core.benchmark_position(''founders.irs'')';
COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
'Compares the published figures of each group with the true ones, for the owner only. name: name or schema.name; full: read the whole source, or else use the rounded values of the last refresh. people: those with consent and a value; covered: their share in the figure; published_average, published_median: NULL for a hidden group; true_average, true_median; is_far: the averages differ by more than 5 rounding steps, or 15 % without a range, and twice that below 100 people. Stable. Errors: 42P01 no such benchmark, 42501 not its owner. Example: SELECT * FROM community_core.benchmark_accuracy(''founders.irs'') WHERE is_far';
COMMENT ON FUNCTION benchmark_changed() IS
'Trigger of create_benchmark. Errors: 39P01 invalid arguments.';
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
'Declares what the columns of a table hold, replacing an earlier declaration. table: of the caller; columns: object from columns to rules, each a kind (text, name, code, slug, tag, currency, zone, email, phone, link, list, json, finite) and perhaps a limit; checks: object from CHECK constraints to sentences that begin with a column; quota: the daily quota for new rows, in a module''s schema. Volatile. Errors: 22004, 22023, 42501, 42703, 42804, 42P01. Example: SELECT community_core.create_value_rules(''contacts'', ''{"email": "email", "note": "text 500"}'')';
COMMENT ON FUNCTION drop_value_rules(regclass) IS
'Removes the value rules and the quota of a table. table: of the caller. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_value_rules(''contacts'')';
COMMENT ON FUNCTION value_rules(regclass) IS
'Lists the rules of a table: declared limits with their kind, and explained constraints with their name. NULL gives no rows. Stable. Errors: 42809. Example: SELECT * FROM community_core.value_rules(''forum.community_posts'')';
COMMENT ON FUNCTION clean_value(text, text) IS
'Returns a value as a column with the rule stores it, or NULL if the rule refuses it. rule: as in create_value_rules. NULL gives NULL. Immutable, parallel safe. Errors: 22023. Example: SELECT community_core.clean_value(''phone'', ''+351 910 000 004'')';
COMMENT ON FUNCTION email_spellings(text) IS
'Returns the spellings of an e-mail address that reach the same mailbox: as given, and with its domain in Unicode and in ASCII. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.email_spellings(''ada@xn--bcher-kva.example'')';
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
'Returns two uuids in the order of a canonical pair, low before high. NULL for NULL. Immutable, parallel safe. Example: SELECT low, high FROM community_core.canonical_pair(recipient_id, requester_id)';
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
'Keeps the pairs of a table in canonical order: a trigger turns (b,a) into (a,b), and CHECK (a < b) makes sure. Turns the rows that are there. table: of the caller; a, b: two columns of one type that has an order. Calling it again repairs. Volatile. Errors: 22004, 23505, 23514, 42501, 42703, 42804, 42883. Example: SELECT community_core.create_canonical_pair(''contact_exchanges'', ''user_a_id'', ''user_b_id'')';
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
'Makes a row in matches when, and only when, two people said yes to each other in the same scope. choices: a table without partitions or children, unique on (scope, chooser, target); scope: columns of both tables; choice: boolean; matches: unique on (scope, a, b) with a CHECK that keeps a below b. Calling it again repairs, also after tables or columns were renamed. Volatile. Errors: 22004, 42501, 42703, 42804, 42P07, 42P16, 55000. Example: SELECT community_core.create_mutual_choice(''contact_exchange_choices'', ''{linkup_id}'', ''chooser_user_id'', ''target_user_id'', ''choice'', ''contact_exchanges'')';
COMMENT ON FUNCTION drop_canonical_pair(regclass) IS
'Undoes create_canonical_pair: drops its trigger and the CHECK that it added. Rows and NOT NULL stay. table: of the caller. Returns whether it had a canonical pair. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_canonical_pair(''linkup.contact_exchanges'')';
COMMENT ON FUNCTION drop_mutual_choice(regclass) IS
'Undoes create_mutual_choice: drops its triggers and its side table. Choices and matches stay. choices: a table of the caller. Returns whether it had a mutual choice. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_mutual_choice(''linkup.contact_exchange_choices'')';
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
'Builds the side table of a mutual choice anew from the choices. The event triggers call it after a change of types. choices: a table of the caller; make_matches: also inserts missing matches. Returns whether there was a side table. Volatile. Errors: 22004, 42501. Example: SELECT community_core.rebuild_mutual_choice(''linkup.contact_exchange_choices'')';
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
'Keeps column counter of parent equal to the number of rows of child whose child_key refers to the parent''s parent_key, and counts existing rows, too. filter: a condition over child''s columns, such as ''deleted_at IS NULL''; rows for which it is not true do not count; NULL counts all. Calling it again repairs. Volatile; NULL for another argument is 22004. Errors: 42501 not the owner of both tables, 42703 no such column, 42830 parent_key is not unique, 42804 types, 22023 the column does not start at 0, 42P17 filter is not immutable, 42710 the column counts other rows, 0A000 table inheritance, 40001 newer rows under REPEATABLE READ. Example: SELECT community_core.create_counter(''comments'', ''post_id'', ''posts'', ''comment_count'', filter => ''deleted_at IS NULL'');';
COMMENT ON FUNCTION create_counter(regclass, text[], regclass, text, text[], text) IS
'create_counter for keys of several columns, in the same order on both sides. A child with a NULL in its key has no parent. Volatile. Errors: those of create_counter. Example: SELECT community_core.create_counter(''posts'', ARRAY[''org'', ''author''], ''members'', ''posts'', ARRAY[''org'', ''person'']);';
COMMENT ON FUNCTION create_sum(regclass, text, text, regclass, text, text, text) IS
'Keeps column sum of parent equal to the sum of value (smallint, integer, bigint or numeric) over its children. NULL values add nothing; without children the sum is 0. filter and parent_key, volatility and errors are those of create_counter; 42804 also for a value of another type. Example: SELECT community_core.create_sum(''payments'', ''order_id'', ''amount'', ''orders'', ''paid'');';
COMMENT ON FUNCTION create_sum(regclass, text[], text, regclass, text, text[], text) IS
'create_sum for keys of several columns, in the same order on both sides. Volatile. Errors: those of create_sum. Example: SELECT community_core.create_sum(''points'', ARRAY[''person'', ''org''], ''amount'', ''members'', ''total'', ARRAY[''person'', ''org'']);';
COMMENT ON FUNCTION create_average(regclass, text, text, regclass, text, text, text, text) IS
'Keeps column average of parent equal to the average of value over its children, and column count (NULL: none) to the number of values. Without values the average is the column''s default. Each change reads the parent''s children again, so index child_key. filter and parent_key, volatility and errors are those of create_sum. Example: SELECT community_core.create_average(''ratings'', ''resource_id'', ''stars'', ''resources'', ''rating'', count => ''rating_count'');';
COMMENT ON FUNCTION create_average(regclass, text[], text, regclass, text, text[], text, text) IS
'create_average for keys of several columns, in the same order on both sides. Volatile. Errors: those of create_sum. Example: SELECT community_core.create_average(''votes'', ARRAY[''org'', ''person''], ''value'', ''members'', ''mean'', ARRAY[''org'', ''person'']);';
COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
'Stops keeping column counter, which may also be a sum or an average, and leaves its last value. Volatile; NULL arguments do nothing. Errors: 42501 not the owner, 42704 no such counter. Example: SELECT community_core.drop_counter(''comments'', ''post_id'', ''posts'', ''comment_count'');';
COMMENT ON FUNCTION drop_counter(regclass, text[], regclass, text) IS
'drop_counter for keys of several columns. Volatile; NULL arguments do nothing. Errors: 42501, 42704. Example: SELECT community_core.drop_counter(''posts'', ARRAY[''org'', ''author''], ''members'', ''posts'');';
COMMENT ON FUNCTION counters(regclass) IS
'Lists the counters, sums and averages of parent, or of all tables when NULL: the tables and their keys, the column, kind (count, sum, average), value, filter, and problem: NULL, or the reason why it cannot work. Stable. Example: SELECT * FROM community_core.counters() WHERE problem IS NOT NULL;';
COMMENT ON FUNCTION verify_counters(regclass) IS
'Returns one row for each figure that differs from a recount: parent, key, counter, stored and actual. No row means that all are right. parent: NULL for each table that the caller owns. Stable. Error: 42501 not the owner. Example: SELECT * FROM community_core.verify_counters(''posts'');';
COMMENT ON FUNCTION counter_drift(integer) IS
'Returns the number of parents with a wrong figure in a sample, for monitoring. parents: about how many to look at for each counter of the caller''s, fewer if they have over 100 children on average; whole pages of the table, others each time. Stable. Errors: 22004, 22023. Example: SELECT * FROM community_core.counter_drift() WHERE wrong > 0;';
COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
'Corrects the figures that verify_counters returns, and returns the number of corrected parents. parent: NULL for each table that the caller owns. at_most: the most parents to lock; NULL for all. Other sessions go on writing. Volatile. Errors: 42501 not the owner, 40001 uncounted newer rows under REPEATABLE READ. Example: SELECT community_core.recount_counters(''posts'', 10000);';
COMMENT ON FUNCTION maintain_counter() IS
'Trigger function of a counter''s child. create_counter attaches it.';
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, for rows that are new or have a new key. create_counter attaches it.';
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
'Returns a person''s rows in all tables on the map of personal data. person: an account or a linkup user; NULL means the caller. Members export their own data, the service anybody''s. An unknown id gives no rows. Stable. Errors: 22004 no person, 42501 another person, 55000 a module lacks its entries. Example: SELECT * FROM community_core.export_person(''00000000-0000-4000-8000-000000000001'')';
COMMENT ON FUNCTION export_person_as_text(uuid) IS
'Returns the rows of export_person with the JSON as text. Stable. Errors: 22004, 42501. Example: SELECT * FROM community_core.export_person_as_text(''00000000-0000-4000-8000-000000000001'')';
COMMENT ON FUNCTION declare_personal_data(regclass, text, text, text, boolean, text[], text, text[], boolean, text) IS
'Puts a column on the map of personal data, or changes its entry. target: a table of the caller; erasure: a sentence on what an erasure does; holds: person (an id), address, parent (a foreign key to a person''s row) or copy (never exported); exported, exclude, condition: whether the export has the rows, without which columns, and which rows; covers: further columns that erasure describes; stays: they can still name the person afterwards; dated_by: the time of a row with an address. Volatile. Errors: 22004, 22023, 42501, 42703, 42809. Example: SELECT community_core.declare_personal_data(''forum.last_visits'', ''user_id'')';
COMMENT ON FUNCTION undeclare_personal_data(regclass, text) IS
'Takes a declared column off the map. target: a table of the caller. Returns whether it was declared. Volatile. Errors: 22004, 42501, 42809. Example: SELECT community_core.undeclare_personal_data(''forum.last_visits'', ''user_id'')';
COMMENT ON FUNCTION personal_data() IS
'Lists the map of personal data: each column that refers to a person, whether its rows are exported, and what an erasure does. Stable. Example: SELECT * FROM community_core.personal_data()';
COMMENT ON FUNCTION personal_data_entry() IS
'Trigger function of the map of personal data. The trigger''s argument stores an entry. It fires before TRUNCATE and does nothing.';
COMMENT ON FUNCTION redact(text, text[], text[], text, text) IS
'Replaces a person''s names and contacts (addresses, phone numbers, ids) in a text by mark, as whole words. kind: own (every address and international number goes too), shared (only the given ones), record (as shared, names in any case), evidence (as shared, but the text keeps its substance). NULL text gives NULL. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact(''Ask Jo or Joe'', ''{Jo}'')';
COMMENT ON FUNCTION redact_document(jsonb, text[], text[], text, text) IS
'As redact, for the values of a document. Keys stay; a value that is the person''s uuid becomes null. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact_document(''{"by": "Jo"}'', ''{Jo}'')';
COMMENT ON FUNCTION redact_document_text(text, text[], text[], text, text) IS
'As redact_document, for the text of a document. Immutable. Errors: 22004, 22023. Example: SELECT community_core.redact_document_text(''["Jo"]'', ''{Jo}'', ''{}'', ''own'', ''?'')';
COMMENT ON FUNCTION account_identifiers(jsonb) IS
'Returns the identifiers in a row of auth.users, each with its kind: name, address, unconfirmed address or number. Immutable, never an error. Example: SELECT * FROM community_core.account_identifiers(''{"email": "ada@example.org"}'')';
COMMENT ON PROCEDURE delete_due_accounts(interval, bigint, jsonb) IS
'Deletes the accounts whose deleted_at is older than keep, each in its own transaction. Returns their number in deleted. Returns the accounts that cannot go in refused, with the reasons, and warns of each. Errors: 22023, 2D000 inside a transaction block, 42501. Example: CALL community_core.delete_due_accounts(''30 days'')';
COMMENT ON FUNCTION delete_next_due_account(timestamptz, uuid) IS
'Takes one step of delete_due_accounts: deletes the first account behind after whose deleted_at is before cutoff. Returns it, with the reason if it stays; no row if none is due. Makes the transaction''s constraints immediate. Volatile. Errors: 22004, 42501. Example: SELECT * FROM community_core.delete_next_due_account(current_timestamp - interval ''30 days'')';
CREATE OR REPLACE FUNCTION "protect_row"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'protect_row_wrapper';
COMMENT ON FUNCTION protect_columns(regclass, text[], text[], text[], text[], jsonb) IS
'Protects columns of a table from its clients, who may send whole rows. table: of the caller; maintained: only the owner writes them (INSERT gets the default, UPDATE keeps the value, no error); immutable: a change is an error; server: only service_role writes them; initial: they start at their default; functions: object from columns to the calls that change them. Without lists: removes the protection. Volatile. Errors: 22004, 22023, 42501, 42703. Example: SELECT community_core.protect_columns(''posts'', maintained => ''{like_count}'', immutable => ''{author_id}'')';
COMMENT ON FUNCTION unprotect_columns(regclass) IS
'Undoes protect_columns; rows stay. table: of the caller. Returns whether it was protected. Volatile. Errors: 22004, 42501. Example: SELECT community_core.unprotect_columns(''posts'')';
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
'Applies the policies of the caller''s tables, a batch of rows per transaction. Each batch is a NOTICE and an entry in the policy''s log; rows that refuse stay, with a WARNING. After a crash, the next call goes on. batch: rows per transaction; now: the time by which rows are due. Returns in counts the rows of each policy, or why it failed. Errors: 2D000 inside a transaction block. Example: CALL community_core.apply_retention()';
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
'Deletes or empties the rows of a table once they are old enough. target: of the caller; age_column: timestamptz, timestamp (as UTC) or date; keep: how long; action: delete, null (columns: a list), anonymize (columns: column to expression), summarize (columns: column of summary to expression); condition: SQL; log: an audit log in the schema of the table; name: by default <action>_<age_column>. Returns the name. Calling it again with that name changes the policy. Warns if that replaces another condition or other columns, and if keep is under an hour. Volatile. Errors: 22004, 22023, 42501, 42703, 42809, 55000. Example: SELECT community_core.create_retention_policy(''sms_messages'', ''created_at'', ''90 days'', ''null'', ''["body_ciphertext", "body_iv", "body_tag"]'')';
COMMENT ON FUNCTION drop_retention_policy(regclass, text) IS
'Drops a policy; its log stays. target: a table of the caller. Returns whether there was one. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_retention_policy(''linkup.magic_links'', ''delete_expires_at'')';
COMMENT ON FUNCTION has_retention_policy(regclass, text) IS
'Checks whether a table has a policy of that name. NULL for NULL. Stable. Example: SELECT community_core.has_retention_policy(''linkup.magic_links'', ''delete_expires_at'')';
COMMENT ON FUNCTION retention_policies() IS
'Lists the retention policies of the caller''s tables. Stable. Example: SELECT * FROM community_core.retention_policies()';
COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
'Counts the rows that are due at now, one row per policy of the caller''s tables. at_most: counting ends at so many rows; NULL counts all. Stable. Errors: 22004, 2201W. Example: SELECT * FROM community_core.retention_due()';
COMMENT ON FUNCTION apply_retention_batch(regclass, text, int, timestamptz, uuid, text) IS
'Applies a policy to one batch of rows and records it, in the caller''s transaction. after: last of the batch before, or NULL. Returns how many rows it deleted or changed, how many refused, the last row (NULL: none was due), and why rows stayed or the policy failed. Volatile. Errors: 22004, 22023, 42501, 42704, 55000. Example: SELECT treated, failure FROM community_core.apply_retention_batch(''linkup.magic_links'', ''delete_expires_at'', 1000, now(), gen_random_uuid())';
COMMENT ON FUNCTION retention_policy() IS
'Trigger function of retention policies. The trigger''s argument stores the policy. It fires before TRUNCATE and does nothing.';
CREATE OR REPLACE FUNCTION "update_updated_at_column"()
	RETURNS TRIGGER
	LANGUAGE c
	AS 'MODULE_PATHNAME', 'update_updated_at_column_wrapper';
COMMENT ON FUNCTION install_module(text, text, text) IS
'Installs a module in a schema, or repairs it if it is installed already. Tables under its names are adopted with their rows. module: its name; schema: NULL for one of the module''s name; part: the last part wanted, NULL for the installed ones or else all. Returns the schema. Volatile. Errors: 22004, 22023, 42501, 42710, 42804, 42809, 55000. Example: SELECT community_core.install_module(''founders'', schema => ''tenant_a'')';
COMMENT ON FUNCTION remove_module(text, boolean, text) IS
'Removes the triggers, policies, views and functions of a module, and with drop_data its tables. Adopted tables stay as they were before. schema: one that holds a module; part: only this one, the last that is installed. Volatile. Errors: 22004, 22023, 2BP01, 42704. Example: SELECT community_core.remove_module(''tenant_a'')';
COMMENT ON FUNCTION modules() IS
'Lists the installed modules, one row per schema. rows: estimated as of the last ANALYZE; parts: the installed ones. Stable. Example: SELECT * FROM community_core.modules()';
COMMENT ON FUNCTION verify_module(text) IS
'Lists the differences between a module''s definition and its schema. Objects that the application added do not count. schema: NULL for all. Stable. Errors: 25006, 42704. Example: SELECT * FROM community_core.verify_module(''founders'')';
COMMENT ON FUNCTION migrate_modules() IS
'Brings every installed module to this version of the extension. One that fails stays as it was, and its error is returned. Volatile. Example: SELECT * FROM community_core.migrate_modules()';
COMMENT ON FUNCTION install_chosen_modules() IS
'The last step of CREATE EXTENSION: installs the modules that the setting community_core.modules names, unless schema community_state exists. Volatile. Errors: those of install_module. Example: SELECT community_core.install_chosen_modules()';
COMMENT ON FUNCTION upgrade_modules() IS
'The last step of ALTER EXTENSION UPDATE: brings every installed module to this version. If one fails, nothing is upgraded. Volatile. Errors: those of install_module. Example: SELECT community_core.upgrade_modules()';
COMMENT ON FUNCTION update_updated_at_column() IS
'Row trigger BEFORE UPDATE: sets updated_at to now(), except where the counter engine keeps a counter. Error: 42703.';
DO $$
DECLARE
    routine regprocedure;
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'audit_history', 'audit_row_at',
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
SELECT @extschema@.upgrade_modules();
