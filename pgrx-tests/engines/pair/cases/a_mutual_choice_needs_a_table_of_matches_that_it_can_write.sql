-- modules: none
-- As in Django, the table of matches has no CHECK, and a required time without a default.
SET client_min_messages = error;
CREATE TABLE likes (fan int, idol int, yes boolean, PRIMARY KEY (fan, idol));
CREATE TABLE matches (a_id int, b_id int, "createdAt" timestamptz NOT NULL, UNIQUE (a_id, b_id));
\set call 'SELECT community_core.create_mutual_choice(''likes'', ''{}'', ''fan'', ''idol'', ''yes'', ''matches'')'
\set said `psql -qXAt -c :'call' 2>&1`
SELECT substring(:'said' FROM 'SELECT .*') \gexec
SELECT test.fails(:'call', '55000', 'createdAt.*NOT NULL and has no default');
\set said `psql -qXAt -c :'call' 2>&1`
SELECT substring(:'said' FROM 'ALTER TABLE .*') \gexec
:call;
INSERT INTO likes VALUES (1, 2, true), (2, 1, true);
SELECT test.equal(count(*), 1, 'matches') FROM matches;

-- The repair of a stored feature succeeds, and status() says what to do.
SET community_core.follow_ddl = off;
ALTER TABLE matches ALTER "createdAt" DROP DEFAULT;
RESET community_core.follow_ddl;
:call;
SELECT test.equal(count(*), 1, 'reports') FROM community_core.status() WHERE hint ~ 'SET DEFAULT now';
