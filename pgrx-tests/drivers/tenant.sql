-- Creates a tenant without a module, whose own tables have every feature. The tests of a move and
-- of a failover share it. The variable :schema is its name, and :likes is its number of likes.
-- The log is in <schema>_audit. The benchmark and the state of the choices are in <schema>_side.
\set side :schema _side
CREATE SCHEMA :"schema";
SET search_path = :"schema", community_core;

CREATE TABLE members (id bigint PRIMARY KEY, name text, pay integer, shares_pay boolean);
CREATE TABLE posts (id bigserial PRIMARY KEY, title text, likes integer NOT NULL DEFAULT 0);
CREATE TABLE likes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, post_id bigint NOT NULL REFERENCES posts);
CREATE INDEX ON likes (post_id);
CREATE TABLE friendships (a bigint, b bigint, PRIMARY KEY (a, b));
CREATE TABLE choices (chooser bigint, target bigint, choice boolean NOT NULL, PRIMARY KEY (chooser, target));
CREATE TABLE contacts (a bigint, b bigint, PRIMARY KEY (a, b), CHECK (a < b));

SELECT create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT create_canonical_pair('friendships', 'a', 'b');
SELECT count(*) FROM audit_tables(tables => '{members, posts, likes}');
SELECT count(*) FROM declare_people('members');

INSERT INTO members SELECT n, 'Member ' || n || '.', 20 + n, true FROM generate_series(1, 60) AS n;
INSERT INTO posts (title) SELECT 'Post ' || n FROM generate_series(1, 20) AS n;
INSERT INTO likes (post_id) SELECT 1 + n % 20 FROM generate_series(1, :likes) AS n;

SET community_core.side_schema = :'side';
SELECT count(*) FROM benchmark_table('pay', 'members', 'id', 'pay', 'shares_pay');
SELECT create_mutual_choice('choices', '{}', 'chooser', 'target', 'choice', 'contacts');
RESET community_core.side_schema;
INSERT INTO friendships VALUES (12, 11);
INSERT INTO choices VALUES (11, 12, true);

GRANT USAGE ON SCHEMA :"schema" TO authenticated;
GRANT SELECT, INSERT ON likes TO authenticated;
RESET search_path;
