-- modules: none
-- The column in a counter's filter is replaced by a stored generated column. On PostgreSQL 18,
-- virtual columns are tried first, in the filter and in an audited table.
\ir ../session.sql
\ir ../blog.sql
-- PostgreSQL 18 makes a generated column virtual unless it says STORED. Earlier versions have stored ones only.
SELECT current_setting('server_version_num')::int >= 180000 AS has_virtual \gset
SELECT community_core.audit_changes('post');
\if :has_virtual
SELECT test.is_refused('ALTER TABLE comment DROP hidden; ALTER TABLE comment ADD hidden boolean GENERATED ALWAYS AS (post_id > 1)', 'is virtual');
SELECT test.commits('ALTER TABLE post ADD thrice int GENERATED ALWAYS AS (3 * id)');
ALTER TABLE comment ADD is_first boolean GENERATED ALWAYS AS (post_id = 1);
SELECT test.fails($$SELECT community_core.create_counter('comment', 'post_id', 'post', 'comments', filter => 'is_first')$$, '0A000', 'is virtual');
SELECT test.commits($$ALTER TABLE post ADD twice int GENERATED ALWAYS AS (2 * id); SELECT community_core.audit_changes('post', exclude => '{twice}')$$);
\endif
SELECT test.commits('ALTER TABLE comment DROP hidden; ALTER TABLE comment ADD hidden boolean GENERATED ALWAYS AS (post_id > 1) STORED');
INSERT INTO post (id) VALUES (2);
INSERT INTO comment (post_id) VALUES (1), (2);
SELECT test.equal(array_agg(comments ORDER BY id), '{2, 0}', 'comments of the two posts') FROM post;
