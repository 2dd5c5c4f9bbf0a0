-- modules: none
-- A client saves rows with upserts on keys that the database generates.
\ir ../../../support/race.sql
CREATE EXTENSION citext;
CREATE TABLE memos (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), body text, is_hidden boolean DEFAULT false);
CREATE TABLE cards (id serial PRIMARY KEY, body text);
CREATE TABLE events (id int, at timestamptz DEFAULT now(), body text, PRIMARY KEY (id, at)) PARTITION BY LIST (id);
CREATE TABLE all_events PARTITION OF events DEFAULT;
CREATE TABLE coupons (code citext UNIQUE DEFAULT md5(random()::text), slug text DEFAULT md5(random()::text), body text);
CREATE UNIQUE INDEX ON coupons (lower(slug));
SELECT community_core.protect_columns('memos', server => '{id}'), community_core.protect_columns('cards', maintained => '{id}'),
       community_core.protect_columns('events', server => '{at}'), community_core.protect_columns('coupons', server => '{code, slug}');
INSERT INTO memos VALUES (test.id(1), 'old', false), (test.id(2), 'old', true);
INSERT INTO cards (body) VALUES ('old');
INSERT INTO events VALUES (1, '2020-01-01', 'old');
INSERT INTO coupons VALUES ('Spring', 'Sale', 'old');
ALTER TABLE memos ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON memos USING (NOT is_hidden);
GRANT ALL ON memos, events, coupons, cards_id_seq TO anon;
GRANT INSERT, UPDATE, SELECT (id, body) ON cards TO anon;

SET ROLE anon;
SELECT format('INSERT INTO %s VALUES (%s, ''new'') ON CONFLICT (%s) DO UPDATE SET body = excluded.body', name, key, target),
       format('SELECT test.equal(string_agg(body, '' ''), ''new'', %L) FROM %1$s', name)
FROM (VALUES ('memos', 'test.id(1)', 'id'), ('cards', '1', 'id'), ('events', $$1, '2020-01-01'$$, 'id, at'),
             ('coupons', $$'SPRING', 'mine'$$, 'code'), ('coupons', $$'mine', 'SALE'$$, 'lower(slug)')) AS upserts (name, key, target) \gexec
INSERT INTO memos VALUES (test.id(1), 'skipped') ON CONFLICT DO NOTHING;
SELECT test.fails($$INSERT INTO memos VALUES (test.id(1), 'copy')$$, '23505');

-- An omitted key is generated. An upsert treats a hidden row and a deleted one like an unknown one.
INSERT INTO memos (body) VALUES ('omitted') ON CONFLICT (id) DO UPDATE SET body = excluded.body;
SELECT test.fails(format('INSERT INTO memos VALUES (%L) ON CONFLICT (id) DO NOTHING', test.id(n)), '42501', 'finds no row') FROM generate_series(2, 3) AS n;
INSERT INTO memos VALUES (test.id(3), 'unknown'), (test.id(2), 'hidden');
WITH gone AS (DELETE FROM memos WHERE id = test.id(1) RETURNING id) INSERT INTO memos SELECT id, 'deleted' FROM gone;
RESET ROLE;
INSERT INTO memos VALUES (test.id(4), 'old');
CALL test.race('DELETE FROM memos WHERE id = test.id(4)',
    $$DO 'BEGIN SET LOCAL ROLE anon; INSERT INTO memos VALUES (test.id(4), ''raced'') ON CONFLICT (id) DO NOTHING; END'$$);
SELECT test.holds(error ~ 'finds no row', error) FROM test.other;
SELECT test.equal(string_agg(body, ' ' ORDER BY body), 'deleted hidden omitted unknown') FROM memos WHERE id > test.id(9);
SELECT test.equal(string_agg(body, ' '), 'old') FROM memos WHERE id <= test.id(9);

-- Under row-level security, a client with privileges on single columns finds the same rows.
REVOKE SELECT ON memos, coupons, events FROM anon;
GRANT SELECT (id, body) ON memos TO anon;
GRANT SELECT (code, slug, body) ON coupons TO anon;
GRANT SELECT (id, at, body) ON events TO anon;
ALTER TABLE coupons ENABLE ROW LEVEL SECURITY;
ALTER TABLE events ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON coupons USING (true);
CREATE POLICY visible ON events USING (true);
DELETE FROM memos WHERE id <> test.id(2);
INSERT INTO memos VALUES (test.id(1), 'old');
SET ROLE anon;
SELECT format('INSERT INTO %s VALUES (%s, %L) ON CONFLICT (%s) DO UPDATE SET body = excluded.body', name, key, target, target),
       format('SELECT test.equal(string_agg(body, '' ''), %L) FROM %s', target, name)
FROM (VALUES ('memos', 'test.id(1)', 'id'), ('events', $$1, '2020-01-01'$$, 'id, at'),
             ('coupons', $$'SPRING', 'mine'$$, 'code'), ('coupons', $$'mine', 'SALE'$$, 'lower(slug)')) AS upserts (name, key, target) \gexec
INSERT INTO memos VALUES (test.id(2), 'hidden');
SELECT test.holds(id > test.id(9), 'the key of a hidden row is generated') FROM memos WHERE body = 'hidden';
