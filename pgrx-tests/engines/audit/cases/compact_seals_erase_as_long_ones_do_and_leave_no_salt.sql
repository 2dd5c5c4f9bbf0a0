-- modules: none
-- slow
-- Two logs get the same random entries and erasures. The model has long seals, and the other log switches between both forms.
SET search_path = public, community_core;
CREATE TABLE mixed (id int PRIMARY KEY, actor_id uuid, context text, reviewer uuid, "the ""Note"" ä" text, new_data jsonb);
CREATE TABLE model (LIKE mixed INCLUDING ALL);
SELECT create_audit_log(log, erasable => ARRAY['actor_id', 'context', 'reviewer', 'the "Note" ä', 'new_data'])
FROM unnest('{mixed,model}'::regclass[]) AS log;
CREATE SEQUENCE ids;
CREATE FUNCTION somebody() RETURNS uuid RETURN CASE WHEN random() < 0.9 THEN test.id((random() * 40)::int) END;
CREATE PROCEDURE write_entries() LANGUAGE sql AS $$
    WITH new AS (
        INSERT INTO mixed SELECT nextval('ids'), somebody(), 'request ' || n, somebody(), 'note ' || n,
                                 (SELECT jsonb_agg(somebody()) FROM generate_series(1, n * n - 1))
        FROM generate_series(1, 4) AS n RETURNING *)
    INSERT INTO model TABLE new $$;
CREATE VIEW exported AS
SELECT log::text, (line::jsonb ->> 'entry')::int AS entry, line::json -> 'personal' AS personal
FROM unnest('{mixed,model}'::regclass[]) AS log, export_audit(log) AS line WHERE line::jsonb ->> 'entry' IS NOT NULL;
CREATE VIEW salts AS
SELECT entry, number, secret ->> 'salt' AS salt FROM exported, json_array_elements(personal) WITH ORDINALITY AS s (secret, number)
WHERE log = 'mixed' AND json_typeof(personal) = 'array';
CREATE VIEW seeds AS SELECT entry, split_part(codes #>> '{}', ' ', 1) AS seed
FROM mixed_seal, jsonb_path_query_first(personal, '$[*] ? (@.type() == "string")') AS codes WHERE codes IS NOT NULL;
CREATE FUNCTION without_hashes(value text) RETURNS text RETURN regexp_replace(value, '[0-9a-f]{32}', '#', 'g');

SELECT setseed(0.104);
SELECT format('SELECT set_option(''mixed'', ''compact_seals'', %L)', CASE WHEN random() < 0.8 THEN 'on' ELSE 'off' END),
       'BEGIN', 'CALL write_entries()', 'SAVEPOINT erasure',
       CASE WHEN random() < 0.4 THEN 'SELECT erase_audit_subject(somebody())' END,
       CASE WHEN random() < 0.3 THEN 'ROLLBACK TO erasure' END, 'CALL write_entries()', 'COMMIT'
FROM generate_series(1, test.short_or_long(12, 60)) \gexec
SELECT audit_checkpoint('mixed') AS checkpoint \gset
CREATE TABLE former_salts AS TABLE salts;
CREATE TABLE former_seeds AS TABLE seeds;
SELECT test.holds(count(*) > 50 AND count(DISTINCT salt) = count(*), 'no salt repeats'),
       test.holds(bool_and(decode(salt, 'hex') = substr(sha256(decode(seed || '==', 'base64') || int4send((number::int - 1) / 2)),
                                                        1 + (number::int - 1) % 2 * 16, 16)), 'the salts are derived as documented')
FROM former_salts JOIN former_seeds USING (entry);

SELECT test.equal(min(entries), max(entries)) FROM generate_series(1, 6) AS n, erase_audit_subject(test.id(n)) AS e (log, entries) GROUP BY n;
SELECT test.equal(without_hashes(mixed::text), without_hashes(model::text)) FROM mixed FULL JOIN model USING (id);
SELECT test.equal(min(without_hashes(personal::text)), max(without_hashes(personal::text)), 'the exports are alike') FROM exported GROUP BY entry;
SELECT test.equal(count(*), 0) FROM verify_audit('mixed', checkpoint => :'checkpoint');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('mixed')" "SELECT community_core.audit_checkpoint('mixed')"`
SELECT test.holds(:'said' ~ 'status 0$', :'said');

-- To confirm a guess against a commitment takes its salt, or the seed.
SELECT string_agg(s::text, '') AS remains FROM mixed_seal s \gset
SELECT test.holds(count(*) > 10), test.equal(max(strpos(:'remains', salt) + strpos(:'remains', seed)), 0, 'salt and seed are gone')
FROM (TABLE former_salts EXCEPT TABLE salts) AS erased JOIN former_seeds USING (entry);

-- The pseudonym in an entry that is erased before its commit also depends on a salt. Here the entries pass through a temporary file.
SELECT set_option('mixed', 'compact_seals', 'on');
SET work_mem = '64kB';
BEGIN;
INSERT INTO mixed (id, actor_id, new_data) SELECT n, test.id(100), jsonb_build_array(test.id(n)) FROM generate_series(1001, 3100) AS n;
SELECT erase_audit_subject(test.id(1001));
INSERT INTO mixed (id, actor_id, new_data) VALUES (4000, test.id(100), jsonb_build_array(test.id(1001)));
COMMIT;
SELECT test.equal(array_agg(id ORDER BY id), '{1001,4000}', 'only the erased entries have no seed')
FROM mixed WHERE id > 1000 AND id NOT IN (SELECT entry FROM seeds);
SELECT test.equal(count(*), 0) FROM verify_audit('mixed');

-- An entry with more columns than the compact form has letters gets a long seal.
SELECT format('CREATE TABLE wide (id int PRIMARY KEY, %s)', string_agg(format('c%s text DEFAULT 7', n), ', ')),
       format('SELECT create_audit_log(''wide'', erasable => %L)', array_agg('c' || n)) FROM generate_series(1, 23) AS n \gexec
SELECT set_option('wide', 'compact_seals', 'on');
INSERT INTO wide (id, c23) VALUES (1, NULL), (2, 'last');
SELECT test.equal(array_agg(personal @? '$[*].salt' ORDER BY entry), '{f,t}') FROM wide_seal WHERE entry IS NOT NULL;
SELECT erase_audit_actor('7', 'wide');
SELECT test.equal(count(c22) + count(c23), 0) FROM wide;
SELECT test.equal(count(*), 0) FROM verify_audit('wide');
