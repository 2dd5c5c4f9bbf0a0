-- modules: none
-- slow
-- A migration gives a column or table a new name, and passes the old name to one that has another
-- role in the same kind of feature.
\ir ../session.sql
SET client_min_messages = error;
CREATE TABLE people (id int PRIMARY KEY, written int NOT NULL DEFAULT 0, owned int NOT NULL DEFAULT 0, extra int NOT NULL DEFAULT 0);
CREATE TABLE teams (LIKE people INCLUDING ALL);
CREATE TABLE papers (id int PRIMARY KEY, user_id int, owner_id int, hidden boolean, spam boolean, email text, phone text, note text,
    views int, rank int, score int, pin text, hint text);
CREATE TABLE books (id int PRIMARY KEY, user_id int);
SELECT community_core.create_rollup('people', 'written', 'count(*)', 'papers', '{user_id}', filter => 'hidden IS NOT TRUE AND spam IS NULL');
SELECT community_core.create_rollup('people', 'owned', 'count(*)', 'papers', '{owner_id}');
SELECT community_core.create_rollup('teams', 'written', 'count(*)', 'books', '{user_id}');
SELECT community_core.protect_columns('papers', maintained => '{views, score}', immutable => '{rank}');
SELECT community_core.create_value_rules('papers', '{"email": "email", "phone": "phone"}');
SELECT count(*) FROM community_core.audit_tables('{papers}', exclude => '{papers.pin}');

CREATE FUNCTION test.chain(first text, second text) RETURNS text LANGUAGE sql
RETURN format('ALTER TABLE papers RENAME %1$s TO former_%1$s; ALTER TABLE papers RENAME %2$s TO %1$s;', first, second);
SELECT test.is_refused(migration, holder || '.*transaction of its own\.$')
FROM (VALUES (test.chain('user_id', 'owner_id'), 'column "user_id" of public.papers'),
             (test.chain('user_id', 'owner_id') || $$SELECT community_core.create_rollup('people', 'extra', 'count(*)', 'papers', '{id}')$$, '"user_id"'),
             (test.chain('hidden', 'spam') || 'ALTER TABLE papers RENAME former_hidden TO spam', 'rollup|counter'),
             (test.chain('views', 'rank'), 'protection.*"views"'),
             (test.chain('email', 'phone'), 'value rules.*"email"'),
             ('ALTER TABLE people RENAME written TO authored; ALTER TABLE people RENAME owned TO written', '"written" of public.people'),
             ('ALTER TABLE people RENAME TO users; ALTER TABLE teams RENAME TO people', 'table public.people'),
             ('ALTER TABLE papers RENAME TO essays; ALTER TABLE books RENAME TO papers', 'table public.papers')) AS refused (migration, holder);

-- Repeating the call of another table's rollup, and a further statement, change nothing about that.
CREATE TABLE shops (id int PRIMARY KEY, code int UNIQUE, ref int UNIQUE, orders int DEFAULT 0, reviews int DEFAULT 0);
CREATE TABLE orders (shop int REFERENCES shops (code));
CREATE TABLE reviews (shop int REFERENCES shops (ref));
SELECT community_core.create_rollup('shops', name, 'count(*)', name::regclass, '{shop}', ARRAY[key]) FROM (VALUES ('orders', 'code'), ('reviews', 'ref')) AS rollups (name, key);
SELECT test.is_refused($$ALTER TABLE shops RENAME code TO old_code; ALTER TABLE shops RENAME ref TO code;
    SELECT community_core.create_rollup('shops', 'reviews', 'count(*)', 'reviews'); ALTER TABLE shops ADD city text$$, '"code".*transaction of its own');

-- The new holder has the same role or none, the former is dropped, or the create call is repeated.
SELECT test.commits(test.chain('views', 'score') || test.chain('pin', 'hint'));
SELECT test.commits('ALTER TABLE papers DROP former_views; ALTER TABLE papers ADD copy int; ALTER TABLE papers DROP views; ALTER TABLE papers RENAME copy TO views');
SELECT test.commits(test.chain('email', 'phone') || $$SELECT community_core.create_value_rules('papers', '{"former_email": "email", "email": "phone"}')$$);

-- The hint's way.
ALTER TABLE papers RENAME user_id TO author_id;
ALTER TABLE papers RENAME owner_id TO user_id;
INSERT INTO people VALUES (1), (2);
INSERT INTO papers (id, author_id, user_id, former_pin, pin) VALUES (1, 1, 2, 'secret', 'secret');
SELECT test.equal(string_agg(people::text, ' ' ORDER BY id), '(1,1,0,0) (2,0,1,0)') FROM people;
SELECT test.holds(new_data::text !~ 'secret', 'the exclusion covers both columns') FROM public_audit.audit_log;
SELECT test.equal(count(*), 1, 'reports of the reused name') FROM community_core.status() WHERE check_name = 'rule_lost' AND detail ~ '"user_id"';
SELECT community_core.forget_rules('papers');
SELECT test.equal(count(*), 0, 'reports') FROM community_core.status() WHERE check_name = 'rule_lost' AND level <> 'ok';
