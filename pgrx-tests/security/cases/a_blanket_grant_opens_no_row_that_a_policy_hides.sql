-- modules: none
-- Every feature is created in public, on tables whose policies show a member only her own row. The other rows have a marker
-- in their texts and in their amounts. The owner then grants everything in the schema, as tutorials advise. The relations are
-- read from the catalogue, so that the test also covers objects that a later release adds.
SELECT 'CREATE ROLE blanket_owner' WHERE to_regrole('blanket_owner') IS NULL \gexec
SELECT format('ALTER DATABASE %I OWNER TO blanket_owner', current_database()) \gexec
SET ROLE blanket_owner;
SET community_core.side_schema = 'public';

CREATE TABLE people (id bigint PRIMARY KEY, name text, town text, pay integer, fee integer, rate integer, shares boolean,
                     phone text, notes integer DEFAULT 0, deleted_at timestamptz);
CREATE TABLE notes (id bigint PRIMARY KEY, person_id bigint REFERENCES people ON DELETE CASCADE, body text, amount integer,
                    made_at timestamptz DEFAULT '2020-01-01');
CREATE INDEX ON notes (person_id);
CREATE INDEX ON notes (made_at);
CREATE TABLE consents (user_id bigint PRIMARY KEY, category text, enabled boolean);
CREATE TABLE choices (event text, chooser bigint, target bigint, choice boolean, PRIMARY KEY (event, chooser, target));
CREATE TABLE matches (event text, a bigint, b bigint, UNIQUE (event, a, b), CHECK (a < b));
CREATE TABLE friendships (a bigint, b bigint, reason text, UNIQUE (a, b));
SELECT format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON %1$s USING (%2$s = 1)', relation, person)
FROM (VALUES ('people', 'id'), ('notes', 'person_id'), ('consents', 'user_id'), ('choices', 'chooser'), ('matches', 'a'), ('friendships', 'a'))
     AS own (relation, person) \gexec
CREATE VIEW earnings WITH (security_invoker) AS
SELECT p.id, p.town, p.shares, n.amount FROM people p JOIN (SELECT person_id, max(amount) AS amount FROM notes GROUP BY 1) n ON n.person_id = p.id;

SELECT community_core.audit_tables('{people, notes}');
SELECT community_core.create_rollup('people', 'notes', 'count(*)', 'notes');
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'choice', 'matches');
SELECT community_core.protect_columns('notes', immutable => '{person_id}');
SELECT community_core.create_value_rules('people', '{"name": "name 80"}');
SELECT community_core.create_retention_policy('notes', 'made_at', '1 day', 'null', '["body"]', condition => 'id % 2 = 0');
SELECT community_core.declare_people('people');
SELECT community_core.set_option('people', 'is_actor', 'off'), community_core.set_option('people', 'deleted_if', 'deleted_at IS NOT NULL');

-- The other people's ids begin with 424242, and their amounts end with 777, which no rounded statistic does.
INSERT INTO people VALUES (1, 'Own', 'Oslo', 50000, 50000, 50000, true);
INSERT INTO people SELECT 42424200 + n, 'MARKER ' || n, 'Oslo', amount, amount, amount, true
FROM generate_series(1, 40) n, LATERAL (SELECT 40777 + 1000 * n AS amount) a;
INSERT INTO notes SELECT id, id, name, pay FROM people;
INSERT INTO consents SELECT id, 'benchmarks', true FROM people;
INSERT INTO choices VALUES ('MARKER', 42424201, 42424202, true), ('MARKER', 42424202, 42424201, true), ('MARKER', 42424203, 1, true);
INSERT INTO friendships VALUES (42424202, 42424201, 'MARKER');

ALTER TABLE notes ADD tip integer, ADD price integer;
UPDATE notes SET tip = amount, price = amount;
SELECT community_core.benchmark_table('of_table', 'people', 'id', 'pay', 'shares', '{town}');
SELECT community_core.benchmark_table('of_view', 'earnings', 'id', 'amount', 'shares', '{town}');
SELECT community_core.create_benchmark('of_query', 'SELECT person_id AS subject, tip AS value, made_at AS observed_at FROM notes',
    consent => 'consents', watch => '{"notes": "person_id"}');
SELECT community_core.create_benchmark('of_series',
    $$SELECT person_id AS subject, price AS value, made_at AS observed_at, 'amount'::text AS series FROM notes$$,
    consent => 'consents', watch => '{"notes": "person_id"}');
BEGIN;
SELECT community_core.benchmark_table('of_brackets', 'people', 'id', 'fee', 'shares');
SELECT community_core.set_option('of_brackets', 'brackets', '{40000,50000,60000,70000,90000}');
COMMIT;
SELECT community_core.create_bracket_view('rates', 'people', 'id', 'rate', 'shares', '{40000,50000,60000,70000,90000}');
CALL community_core.maintain();
-- These leave rows in the queues, the withdrawals and the waiting erasures.
UPDATE people SET pay = pay + 1000 WHERE id = 42424204;
UPDATE people SET shares = false WHERE id = 42424205;
UPDATE people SET deleted_at = now() WHERE id = 42424206;

GRANT ALL ON ALL TABLES IN SCHEMA public TO authenticated;
GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO authenticated;
GRANT ALL ON ALL FUNCTIONS IN SCHEMA public TO authenticated;
RESET ROLE;

-- Returns the relations that show the current role a marker, or the id or the amount of another person.
CREATE FUNCTION test.revealing() RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    relation record;
    reveals boolean;
BEGIN
    FOR relation IN SELECT c.oid, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
                    WHERE c.relkind IN ('r', 'p', 'v', 'm') AND n.nspname !~ '^(pg_|information_schema$|test$)' LOOP
        BEGIN
            EXECUTE format($q$SELECT bool_or(r::text ~ 'MARKER|[(,"{]424242\d\d[,)"}]|[(,"{]\d\d777[,)"}]') FROM %s r$q$, relation.oid::regclass)
            INTO reveals;
        EXCEPTION WHEN insufficient_privilege THEN
            reveals := false;
        END;
        IF reveals THEN
            RETURN NEXT relation.relname;
        END IF;
    END LOOP;
END $$;

SELECT test.holds(array_agg(name) @> '{people, notes, choices, of_table_source, of_query_source, of_series_source, of_brackets_source,
                                      of_view_source, of_table_people, audit_log}', 'the search finds what a superuser can read')
FROM test.revealing() name;

-- A log stays readable for backups, so status() has to report the grant.
SET ROLE authenticated;
SELECT test.equal(array_agg(name ORDER BY name), '{audit_log}', 'what a member reads') FROM test.revealing() name;
-- Without a module, community_state has no row-level security either, so that the database's owner can dump it.
SET ROLE pg_read_all_data;
SELECT test.equal(array_agg(name ORDER BY name), '{audit_log, erasure, waiting_erasure}', 'what pg_read_all_data reads') FROM test.revealing() name;

SET ROLE blanket_owner;
SELECT test.holds(count(*) > 0, 'status() reports the readers of the log')
FROM community_core.status() WHERE level <> 'ok' AND object = 'public.audit_log authenticated';
