-- modules: none
-- PostgreSQL's error stack has five slots, and restarts the server when it overflows. Each level
-- here is a counter whose parent has a trigger that inserts into the next level.
CREATE FUNCTION pass_on() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('INSERT INTO public.%I VALUES (1)', TG_ARGV[0]);
    RETURN NULL;
END $$;
DO $$
BEGIN
    FOR level IN 1..8 LOOP
        EXECUTE format($sql$
            CREATE TABLE shows_%1$s (id int PRIMARY KEY, door text, sold int NOT NULL DEFAULT 0);
            CREATE TABLE tickets_%1$s (show_id int REFERENCES shows_%1$s);
            CREATE INDEX ON tickets_%1$s (show_id);
            INSERT INTO shows_%1$s VALUES (1, 'walnut');
            SELECT community_core.create_rollup('shows_%1$s', 'sold', 'count(*)', 'tickets_%1$s')$sql$, level);
    END LOOP;
    FOR level IN 1..7 LOOP
        EXECUTE format('CREATE TRIGGER pass_on AFTER UPDATE ON shows_%s FOR EACH ROW EXECUTE FUNCTION pass_on(%L)',
                       level, 'tickets_' || level + 1);
    END LOOP;
END $$;
ALTER TABLE shows_8 ADD CONSTRAINT closed CHECK (sold = 0);
GRANT INSERT ON tickets_1 TO anon;

\set owner `psql -XqAt -c "INSERT INTO tickets_1 VALUES (1)" 2>&1`
SELECT test.holds(:'owner' ~ 'constraint "closed"' AND :'owner' ~ 'walnut', :'owner');

-- The second statement shows that the hidden row does not come back with the session's next error.
\set client `psql -XqAt -v VERBOSITY=verbose -c "SET ROLE anon" -c "INSERT INTO tickets_1 VALUES (1)" -c "SELECT 1 / 0" 2>&1`
SELECT test.holds(:'client' ~ 'constraint "closed".*LOCATION:  ExecConstraints, execMain.c.*division by zero', :'client');
SELECT test.holds(:'client' !~ 'walnut', :'client');
SELECT test.equal(sold, 0) FROM shows_1;
