-- The last step of CREATE EXTENSION: grants EXECUTE, then installs the modules.

-- By default, no role may call the functions. The database's owner may call all of them, app roles
-- only those named here.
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

-- Takes back the grant of benchmark_position to PUBLIC that release 0.4.0 made. Any role can set
-- the claim sub. REVOKE in this script would copy the application's own grants to pg_init_privs,
-- and dumps would then leave them out.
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

SELECT @extschema@.install_chosen_modules();
