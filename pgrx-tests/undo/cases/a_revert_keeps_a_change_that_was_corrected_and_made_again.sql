-- modules: none
-- slow
-- After a mistake, rows get their former state again, and are then changed as the mistake changed them.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE posts (id int PRIMARY KEY, hidden boolean DEFAULT false, price int DEFAULT 20);
CREATE TABLE links (post_id int, tag text, PRIMARY KEY (post_id, tag));
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
SELECT audit_tables();
SELECT declare_people('users');
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days');
INSERT INTO posts SELECT generate_series(1, 3);
INSERT INTO users VALUES (1, 'Ada'), (2, 'Bob'), (3, 'Cy');
INSERT INTO diaries VALUES (1, 1);

-- Post 1 is shown and hidden again. The price of post 2 never has its former value, and post 3 has it only within a transaction.
CALL mistake('0', 'UPDATE posts SET hidden = true, price = 5');
CALL later('1', 'UPDATE posts SET hidden = false WHERE id = 1');
CALL later('2', 'UPDATE posts SET hidden = true WHERE id = 1');
CALL later('3', 'UPDATE posts SET price = 7 WHERE id = 2');
CALL later('3', 'UPDATE posts SET price = 5 WHERE id = 2');
CALL later('4', 'UPDATE posts SET price = 20 WHERE id = 3; UPDATE posts SET price = 5 WHERE id = 3');
SELECT test.equal(lines(revert('posts', '{partial, inexact public.posts}')),
                  'posts 1 {hidden} changed since by 2; posts 1 {price} partly reverted; '
                  'posts 2 {hidden,price} reverted by 3; posts 3 {hidden,price} reverted');
SELECT test.equal(string_agg(posts::text, ' ' ORDER BY id), '(1,t,20) (2,f,20) (3,f,20)') FROM posts;

-- The request's own transactions are no later changes.
CALL mistake('0', 'UPDATE posts SET price = 5', 'UPDATE posts SET price = 20', 'UPDATE posts SET price = 5');
CALL later('1', 'UPDATE posts SET hidden = NOT hidden');
SELECT lines(revert('posts'));
SELECT test.equal(min(price), 20) FROM posts;

-- One link is removed and later added on purpose. The other is rewritten by a save.
CALL mistake('0', $$INSERT INTO links VALUES (1, 'a'), (2, 'a')$$);
CALL later('1', 'DELETE FROM links WHERE post_id = 1');
CALL later('2', $$INSERT INTO links VALUES (1, 'a')$$);
CALL later('3', $$DELETE FROM links WHERE post_id = 2; INSERT INTO links VALUES (2, 'a')$$);
SELECT lines(revert('links', '{partial, inexact public.links}'));
SELECT test.equal(array_agg(post_id), '{1}') FROM links;

-- Ada is restored and then closes her account. Another person has Cy's id for a while.
CALL mistake('0', 'DELETE FROM users');
CALL later('9', $$INSERT INTO users VALUES (3, 'Dora')$$);
SELECT lines(revert('users', '{partial}'));
CALL later('1', 'DELETE FROM users WHERE id = 1');
CALL later('9', 'DELETE FROM users WHERE id = 3');
SELECT test.holds(lines ~ 'diaries 1 erasure waiting.*users 1 deleted since by 1.*users 3 reverted', lines)
FROM lines(revert('users', '{partial, inexact public.users}'));
SELECT test.equal(array_agg(name ORDER BY id), '{Bob,Cy}') FROM users;
SELECT test.equal(count(*), 1, 'waiting erasures of Ada') FROM community_state.waiting_erasure WHERE id = '1';

-- Each key of a document is decided alone. Profile 1 was made private and then public again, while its theme stayed wrong.
CREATE TABLE profiles (id int PRIMARY KEY, settings jsonb, level int);
SELECT audit_tables();
INSERT INTO profiles SELECT generate_series(1, 2), '{"theme": "light", "privacy": {"public": false}}';
CALL mistake('0', $$UPDATE profiles SET settings = '{"theme": "dark", "privacy": {"public": true}}'$$);
CALL later('1', $$UPDATE profiles SET settings = jsonb_set(settings, '{privacy,public}', 'false') WHERE id = 1$$);
CALL later('2', $$UPDATE profiles SET settings = jsonb_set(settings, '{privacy,public}', 'true') WHERE id = 1$$);
SELECT test.holds(lines ~ 'profiles 1 {settings} changed since by 2.*profiles 2 {settings} reverted', lines) FROM lines(revert('profiles', '{partial}'));
SELECT test.equal(array_agg(settings ORDER BY id),
                  ARRAY['{"theme": "light", "privacy": {"public": true}}', '{"theme": "light", "privacy": {"public": false}}']::jsonb[])
FROM profiles;

-- The mistake turns each 0 into 1, and later requests write 0, 1 or 2 at random. In the model, a value is reverted only if it is 1
-- and has never been 0 again.
SELECT setseed(0.138);
INSERT INTO profiles SELECT generate_series(10, 49), '{"a": 0, "b": 0}', 0;
CREATE TABLE test.model AS SELECT id, name, 1 AS value, false AS was_put_back FROM generate_series(10, 49) AS id, unnest('{a,b,level}'::text[]) AS name;
CREATE VIEW test.modelled AS
SELECT id, jsonb_object_agg(name, value) - 'level' AS settings, max(value) FILTER (WHERE name = 'level') AS level FROM test.model GROUP BY id;
\set copy_model 'UPDATE profiles p SET settings = m.settings, level = m.level FROM test.modelled m WHERE m.id = p.id'
CALL mistake('0', :'copy_model');
SELECT 'UPDATE test.model SET value = floor(random() * 3) WHERE random() < 0.5', 'UPDATE test.model SET was_put_back = true WHERE value = 0',
       format('CALL later(%L, %L)', round, :'copy_model')
FROM generate_series(1, 4) AS round \gexec
SELECT test.holds(count(*) FILTER (WHERE was_put_back) > 5 AND count(*) FILTER (WHERE NOT was_put_back) > 5) FROM test.model WHERE value = 1;
SELECT lines(revert('profiles', '{partial, inexact public.profiles}'));
UPDATE test.model SET value = 0 WHERE value = 1 AND NOT was_put_back;
SELECT test.equal(count(*), 0, 'rows that differ from the model') FROM (TABLE test.modelled EXCEPT TABLE profiles) AS different;
