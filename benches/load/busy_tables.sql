-- The application of busy_tables.sh. Only the tables in schema public are audited.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT format('CREATE TABLE shelf_%s (id serial PRIMARY KEY)', n) FROM generate_series(1, 30) n \gexec

CREATE SCHEMA load;
CREATE TABLE load.requests (ended_at timestamptz);
CREATE TABLE load.stop (stopped_at timestamptz);
CREATE TABLE load.finished_clients ();

-- Runs requests until load.stop has a row, or until one of them fails.
CREATE PROCEDURE load.serve() LANGUAGE plpgsql AS $$
DECLARE
    shelf int;
BEGIN
    WHILE NOT EXISTS (SELECT FROM load.stop) LOOP
        FOR shelf IN SELECT n FROM generate_series(1, 30) n ORDER BY random() LIMIT 3 LOOP
            EXECUTE format('INSERT INTO shelf_%s DEFAULT VALUES', shelf);
            PERFORM pg_sleep(0.007 * (0.5 + random()));
        END LOOP;
        INSERT INTO load.requests VALUES (clock_timestamp());
        COMMIT;
    END LOOP;
    INSERT INTO load.finished_clients DEFAULT VALUES;
END $$;

CREATE FUNCTION load.rate(since timestamptz, until timestamptz) RETURNS numeric LANGUAGE sql
RETURN (SELECT count(*) FROM load.requests WHERE ended_at BETWEEN since AND until) / extract(epoch FROM until - since);
