-- modules: none
-- Pairs and choices link users to shops, or to profiles. A profile has its user's id, and the two
-- tables reference each other. The keys of accounts and stores share only their column site.
\ir ../../../support/hints.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY REFERENCES users);
ALTER TABLE users ADD FOREIGN KEY (id) REFERENCES profiles DEFERRABLE;
CREATE TABLE shops (id int PRIMARY KEY, owner_id int REFERENCES users);
CREATE TABLE accounts (site int REFERENCES shops, id int, PRIMARY KEY (site, id));
CREATE TABLE stores (site int REFERENCES shops, id int, PRIMARY KEY (site, id));

CREATE TABLE friends (a int REFERENCES users, b int REFERENCES profiles, PRIMARY KEY (a, b));
CREATE TABLE matches (a int REFERENCES users, b int, PRIMARY KEY (a, b));
\set said `psql -qXAt -c "SELECT FROM unnest('{friends,matches}'::regclass[]) t, community_core.create_canonical_pair(t, 'a', 'b')" 2>&1`
SELECT test.equal(:'said', '', 'ids of one kind');

CREATE TABLE chats (site int, a int, b int, PRIMARY KEY (a, b), FOREIGN KEY (site, a) REFERENCES accounts, FOREIGN KEY (site, b) REFERENCES stores);
CREATE TABLE likes (a int REFERENCES users, b int REFERENCES shops, yes boolean, PRIMARY KEY (a, b));
\set said `psql -qXAt -c "SELECT community_core.create_canonical_pair('chats', 'a', 'b'), community_core.create_mutual_choice('likes', '{}', 'a', 'b', 'yes', 'matches')" 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING: +a and b of public.(chats|likes) reference different tables'), 2, :'said');

CALL community_core.maintain();
CREATE VIEW complaints AS SELECT * FROM community_core.status() WHERE level <> 'ok';
SELECT hint FROM complaints \gexec
SELECT test.equal(array_agg(level), '{warn,warn}', 'an unchanged hint removes no feature') FROM complaints;
SELECT test.offered(hint, 1) FROM complaints \gexec
SELECT test.equal(count(*), 0, 'complaints after the offered calls') FROM complaints;
