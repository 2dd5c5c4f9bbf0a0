-- modules: none
-- Two of three rollups read a column that a migration drops.
SET client_min_messages = error;
CREATE TABLE topics (id int PRIMARY KEY, shown int DEFAULT 0, latest int, total int DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, topic_id int REFERENCES topics, approved boolean);
SELECT community_core.create_rollup('topics', name, aggregate, 'posts')
FROM (VALUES ('shown', 'count(*) FILTER (WHERE approved)'), ('latest', 'max(id) FILTER (WHERE approved)'), ('total', 'count(*)')) AS rollups (name, aggregate);
\set said `psql -qXAt -c 'ALTER TABLE posts DROP approved' 2>&1`
SELECT test.holds(:'said' ~ 'expression approved is invalid: column approved does not exist', :'said');
SELECT substring(:'said' FROM 'SELECT [^\n]*') \gexec
ALTER TABLE posts DROP approved;
SELECT test.equal(string_agg(column_name, ' '), 'total') FROM community_core.rollups();
