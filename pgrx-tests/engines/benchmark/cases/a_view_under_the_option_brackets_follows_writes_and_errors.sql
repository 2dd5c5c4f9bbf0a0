-- modules: none
-- slow
-- A benchmark of a view publishes brackets. The view casts a text to a number.
\ir ../shop.sql
UPDATE profiles SET town = 100 + 3 * id;
\set query 'SELECT u.id, town::numeric AS amount, EXISTS (SELECT FROM consents WHERE profile_id = p.id) AS agrees, 1 AS place FROM users u JOIN profiles p ON p.user_id = u.id'
SELECT define(:'query');
SELECT test.equal(publish(), '{"included": 40}');
SELECT community_core.set_option('figures', 'brackets', '{100,125,150,175,200,225}');
SELECT test.equal(published(), 0, 'published in brackets during the cooldown');
CALL let_a_month_pass();
SELECT test.equal(publish(), '{"included": 40}'), test.equal(count(*), 0, 'blocks') FROM figures_blocks;
DELETE FROM consents WHERE profile_id = 7;
SELECT test.equal(published(), 35, '39 people, rounded down');
INSERT INTO consents VALUES (7);
SELECT test.equal(published(), 40, 'brackets have no cooldown'), test.equal(count(*), 0, 'warnings') FROM warnings;

\set said `psql -XAtqc "UPDATE profiles SET town = 'secret' WHERE id = 7" 2>&1`
SELECT test.equal(:'said'::text, '', 'messages to the writer');
\set said `psql -XAtqc 'SELECT published()' 2>&1`
SELECT test.holds(:'said' ~ '^ERROR.*cannot be read until a refresh succeeds' AND :'said' !~ 'secret', :'said');
SET client_min_messages = error;
SELECT test.equal(community_core.refresh_benchmark('figures'), false);
SELECT test.holds(bool_or(level = 'error') AND NOT bool_or(detail ~ 'secret')) FROM warnings;
SELECT test.fails('SELECT publish()', '22P02');
UPDATE profiles SET town = 121 WHERE id = 7;
SELECT test.fails('SELECT published()', '55000', 'until a refresh succeeds');
CALL community_core.maintain();
SELECT test.equal(published(), 40), test.equal(count(*), 0, 'warnings') FROM warnings;

SELECT define(:'query' || ' WHERE u.id > 5');
SELECT test.equal(published(), 35, 'after replacing the view'), test.equal(count(*), 0, 'blocks') FROM figures_blocks;
SELECT community_core.set_option('figures', 'brackets', NULL);
SELECT test.equal(publish(), '{"in cooldown": 35}');
