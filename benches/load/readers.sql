-- Creates the two logs of readers.sh. Each has a checkpoint from before its last 100 entries.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;

SELECT format('CREATE TABLE other_%s AS SELECT n AS id, n AS a, n AS b, n AS c, n AS d, n AS e, n AS f, n AS g FROM generate_series(1, 3) n', n)
FROM generate_series(1, 1000) AS n \gexec

SET request.jwt.claims = '{"sub": "7"}';
SET community_core.audit_context = 'import';
SELECT unnest(ARRAY[
    format('CREATE SCHEMA %I', name),
    format('CREATE TABLE %I.orders (id int PRIMARY KEY, customer text, cents bigint, placed_at timestamptz DEFAULT now())', name),
    format('SELECT community_core.audit_tables(schema => %L)', name),
    format('INSERT INTO %I.orders SELECT n, md5(n::text), n FROM generate_series(1, %s) n', name, size / 2),
    format('UPDATE %I.orders SET cents = cents + 1 WHERE id %% 2 = 0', name),
    format('UPDATE %I.orders SET cents = cents + 1 WHERE id %% 2 = 1', name),
    format('CREATE TABLE %I.kept AS SELECT community_core.audit_checkpoint(%L) AS checkpoint', name, name || '_audit.audit_log'),
    format('UPDATE %I.orders SET cents = 0 WHERE id <= 100', name)])
FROM (VALUES ('small', :entries / 10), ('large', :entries)) AS logs (name, size) \gexec
VACUUM ANALYZE;

-- The first field of schedstat is the process's time on a CPU, in nanoseconds.
CREATE FUNCTION cpu_time(calls int, query text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    start numeric;
BEGIN
    EXECUTE query;
    start := split_part(pg_read_file('/proc/self/schedstat'), ' ', 1);
    FOR turn IN 1..calls LOOP
        EXECUTE query;
    END LOOP;
    RETURN (split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric - start) / calls / 1e6;
END $$;
