-- The first statements of CREATE EXTENSION and of an update. A superuser runs them, so names
-- resolve in pg_catalog alone until the schema is checked. Otherwise another role's function or
-- operator could replace PostgreSQL's own.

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

-- The roles of Supabase and PostgREST. Roles belong to the cluster, so every CREATE EXTENSION makes
-- them, also in a restore: a dump's policies must find them on a new cluster.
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

-- Everything above is a copy of sql/extension/prepare.sql, which this file replaces in a test build.
-- pgrx creates the schema of the test functions only in its own test database, and allows an
-- extension only one script that runs before them.
DO $$
BEGIN
    IF to_regnamespace('tests') IS NULL THEN
        CREATE SCHEMA tests;
    END IF;
END
$$;
