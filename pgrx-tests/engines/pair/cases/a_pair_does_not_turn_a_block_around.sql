-- modules: none
-- create_canonical_pair is called on tables whose ids have different roles, with and without rows.
SET search_path = public, community_core;
CREATE TABLE blocks (blocker_id int, blocked_id int, PRIMARY KEY (blocker_id, blocked_id), CHECK (blocker_id <> blocked_id));
CREATE TABLE follows ("userId" int, "followerId" int, PRIMARY KEY ("userId", "followerId"));
CREATE TABLE users AS SELECT generate_series(1, 9) AS id;
ALTER TABLE users ADD PRIMARY KEY (id);
CREATE TABLE friends (sender int REFERENCES users INITIALLY DEFERRED, receiver int REFERENCES users INITIALLY DEFERRED, PRIMARY KEY (sender, receiver));
CREATE TABLE both_ways (blocked_1 int, blocked_2 int, PRIMARY KEY (blocked_1, blocked_2));
INSERT INTO blocks VALUES (7, 3);
INSERT INTO friends VALUES (7, 3);
SELECT test.fails($$SELECT create_canonical_pair('blocks', 'blocker_id', 'blocked_id')$$, '42P16', 'who acted on whom');
SELECT test.fails($$SELECT create_canonical_pair('follows', 'userId', 'followerId')$$, '42P16', 'who acted on whom');
SELECT create_canonical_pair('both_ways', 'blocked_1', 'blocked_2');

\set call 'SELECT community_core.create_canonical_pair(''friends'', ''sender'', ''receiver'')'
\set said `psql -qXAt -c :'call' 2>&1`
SELECT test.equal(sender, 7, :'said') FROM friends;
SELECT substring(:'said' FROM 'SELECT community_core.set_option.*') \gexec
\set said `psql -qXAt -c :'call' 2>&1`
SELECT substring(:'said' FROM 'UPDATE .*') \gexec
:call;
INSERT INTO friends VALUES (9, 4);
SELECT test.equal(array_agg(sender ORDER BY sender), '{3,4}', 'senders after the hint') FROM friends;
