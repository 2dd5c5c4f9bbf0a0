-- Five people with a flag and a table of answers without a key, which an owner who is no superuser has made.
DO $$ BEGIN CREATE ROLE staff_owner; EXCEPTION WHEN duplicate_object THEN END $$;
GRANT CREATE ON SCHEMA public TO staff_owner;
GRANT USAGE ON SCHEMA community_core TO staff_owner;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO staff_owner;
SET ROLE staff_owner;
\ir clock.sql
CREATE TABLE staff (id integer PRIMARY KEY, pay integer, bio text DEFAULT 'hello', shares boolean DEFAULT true);
CREATE TABLE consents (user_id integer REFERENCES staff ON DELETE CASCADE, enabled boolean DEFAULT true,
                       category text DEFAULT 'benchmarks', revoked_at timestamptz, id serial PRIMARY KEY);
INSERT INTO staff SELECT n, 10 * n FROM generate_series(1, 5) AS n;
INSERT INTO consents SELECT id FROM staff;
CREATE VIEW flags WITH (security_invoker) AS SELECT id AS user_id, 'benchmarks' AS category, shares AS enabled FROM staff;

CREATE PROCEDURE define(consent regclass, watch jsonb DEFAULT '{"staff": "id"}', condition text DEFAULT 'true') LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures',
        'SELECT *, id AS subject, pay AS value, now() AS observed_at, 1 AS team FROM staff WHERE ' || condition,
        '{team}', consent => consent, watch => watch, minimum => 0, maximum => 100, band => 1);
    SELECT community_core.refresh_benchmark('figures');
$$;

-- Returns the number of published people after the statements, which it rolls back.
CREATE FUNCTION published(statements text DEFAULT 'SELECT') RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    people bigint;
BEGIN
    EXECUTE statements;
    SELECT coalesce(max(contributors), 0) INTO people FROM figures;
    RAISE no_data_found;
EXCEPTION WHEN no_data_found THEN
    RETURN people;
END $$;

CREATE VIEW warning AS SELECT * FROM community_core.status() WHERE level <> 'ok' AND check_name ~ '^(benchmark|attachment)';
