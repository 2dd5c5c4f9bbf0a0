-- The last step of CREATE EXTENSION: grants EXECUTE, then installs the modules.

-- By default, no role may call the functions. The database's owner may call all of them, app roles only those named
-- here.
DO $$
DECLARE
    routine regprocedure;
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
END
$$;

-- Indexes call this pure function as the role that writes the row, which may be any role of the application.
GRANT EXECUTE ON FUNCTION @extschema@.search_vector(text, text, text, boolean) TO PUBLIC;

-- These check SELECT on the benchmark's view, so that grant is enough for any role.
GRANT EXECUTE ON FUNCTION @extschema@.benchmark(text), @extschema@.benchmark_coverage(text), @extschema@.benchmark_position(text),
    @extschema@.benchmark_shares(text) TO PUBLIC;

SELECT @extschema@.install_chosen_modules();
