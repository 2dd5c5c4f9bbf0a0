-- modules: forum
-- scripts/move-tenant copies the rows of community_state with the SQL of state_tables(). Here each
-- table that has rows of tenants gets one of the tenant "Shop's" and one of the tenant club.
SET search_path = community_core;
SELECT test.equal(ARRAY(SELECT table_name COLLATE "C" FROM state_tables('{}') ORDER BY 1),
                  ARRAY(SELECT 'community_state.' || tablename COLLATE "C" FROM pg_tables WHERE schemaname = 'community_state' ORDER BY 1),
                  'src/state/tables.rs lists every table');
SELECT test.fails('SELECT state_tables(NULL)', '22004');

CREATE SCHEMA "Shop's" CREATE TABLE members (id int);
CREATE SCHEMA club CREATE TABLE members (id int);
CREATE TEMP VIEW tenant (schema, members) AS VALUES ('Shop''s', '"Shop''s".members'::regclass), ('club', 'club.members');
SELECT 'DELETE FROM ' || table_name FROM state_tables('{}') \gexec
INSERT INTO community_state.module (schema, module, version, server_version) SELECT schema, 'forum', '0.11.0', 15 FROM tenant;
INSERT INTO community_state.module_object SELECT schema, 'module', 1, 'table', 'members', '', E'two\nlines' FROM tenant;
INSERT INTO community_state.catch_up SELECT schema, 1, 'recount', 'SELECT' FROM tenant;
INSERT INTO community_state.module_run SELECT schema, 'installation', '0.11.0', now(), now(), 0 FROM tenant;
INSERT INTO community_state.erasure SELECT members, '1', false, ARRAY[members], '[{"values": ["%s"]}]', now(), '-infinity' FROM tenant;
INSERT INTO community_state.waiting_erasure SELECT members, '1', now(), now() FROM tenant;
INSERT INTO community_state.late_write SELECT members, now() FROM tenant;
INSERT INTO community_state.postponed_erasure SELECT members, '1' FROM tenant;
INSERT INTO community_state.leftover_entry SELECT members, '1', true FROM tenant;
INSERT INTO community_state.undo_call SELECT members, '1', now(), now(), false FROM tenant;
INSERT INTO community_state.former_link (ended_at, link) SELECT now(), jsonb_build_object('table', ARRAY['old.name', members::text]) FROM tenant;
INSERT INTO community_state.daily_check SELECT 'check', members, now(), 'null' FROM tenant;
INSERT INTO community_state.rule (kind, name, table_name, partner, trigger_name, argument) SELECT '', '', members, '', '', '{}' FROM tenant;

CREATE FUNCTION test.run(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    result text;
BEGIN
    EXECUTE query INTO result;
    RETURN result;
END $$;
CREATE TEMP VIEW listed AS
SELECT *, test.run(format('SELECT array_agg(t::text ORDER BY t::text) FROM %s t', table_name))::text[] AS rows, test.run(export) AS statement
FROM state_tables('{Shop''s}') WITH ORDINALITY WHERE copied IS NOT NULL;
CREATE TEMP TABLE before AS TABLE listed;
SELECT test.equal(cardinality(rows), 2, table_name || ' has a row of each tenant'),
       test.holds(statement ~ 'Shop' AND statement !~ 'club', statement) FROM before;

SELECT removal FROM before \gexec
SELECT test.holds(cardinality(rows) = 1 AND rows[1] ~ 'club', table_name || ' keeps the other tenant') FROM listed;
SELECT statement FROM before ORDER BY ordinality \gexec
SELECT test.equal(listed.rows, before.rows, table_name) FROM listed JOIN before USING (table_name);

-- A deleted account has rows in both tenants, and its erasure waits for a hold. The new server has
-- deleted the account too, and has already searched its own logs.
TRUNCATE community_state.erasure CASCADE;
INSERT INTO community_state.erasure
VALUES ('auth.users', 'ada', false, '{club.members, "\"Shop''s\".members", NULL, auth.users}', '["club", "shop", "dropped", "stamp"]', now(), '-infinity');
SELECT statement AS account FROM listed WHERE table_name = 'community_state.erasure' \gset
UPDATE community_state.erasure SET tables = '{auth.users}', keys = '["own"]', searched_at = now();
:account
SELECT test.equal(keys, '["own", "shop", "stamp"]'), test.equal(tables, '{auth.users, "\"Shop''s\".members", auth.users}'),
       test.equal(searched_at, '-infinity') FROM community_state.erasure;
