-- modules: none
-- An ordinary role owns the partitioned tables post and comment, and a superuser owns their
-- partitions. The default of the rollup's column shows which role evaluates it.
GRANT CREATE ON SCHEMA public TO pg_database_owner;
SET ROLE pg_database_owner;
CREATE FUNCTION evaluator() RETURNS text IMMUTABLE LANGUAGE sql RETURN current_user::text;
CREATE TABLE post (id int PRIMARY KEY, last_author text DEFAULT evaluator()) PARTITION BY LIST (id);
CREATE TABLE comment (post_id int REFERENCES post, author text) PARTITION BY LIST (post_id);
CREATE INDEX ON comment (post_id, author);
RESET ROLE;
CREATE TABLE post_rest PARTITION OF post DEFAULT;
CREATE TABLE comment_rest PARTITION OF comment DEFAULT;

SELECT test.fails($$SELECT community_core.create_rollup('post', 'last_author', 'max(author)', 'comment')$$, '42501', 'comment_rest');
ALTER TABLE comment_rest OWNER TO pg_database_owner;
SELECT community_core.create_rollup('post', 'last_author', 'max(author)', 'comment');

-- The parent's partition stays the superuser's, and the default is still computed as the parent's owner.
SET ROLE pg_database_owner;
WITH new AS (INSERT INTO post VALUES (1, NULL) RETURNING last_author) SELECT test.equal(last_author, 'pg_database_owner') FROM new;
INSERT INTO comment_rest VALUES (1, 'Ada');
SELECT test.equal(last_author, 'Ada') FROM post;
