-- The tables of hot_paths.sql, with each engine attached. This part runs without valgrind.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SET search_path = public, community_core;

CREATE TABLE users (id bigint PRIMARY KEY, email text, score int, team text, likes bigint NOT NULL DEFAULT 0);
CREATE TABLE topics (id int PRIMARY KEY, replies int NOT NULL DEFAULT 0 CHECK (replies < 900), latest text, stars numeric);
CREATE TABLE replies (
    id serial PRIMARY KEY, topic_id int REFERENCES topics ON DELETE CASCADE, user_id bigint REFERENCES users ON DELETE CASCADE,
    body text, stars int, extra jsonb DEFAULT '{"a": [1, null]}', likes int NOT NULL DEFAULT 0, at timestamptz DEFAULT now());
CREATE INDEX ON replies (topic_id, id);
CREATE TABLE likes (reply_id int, day int, PRIMARY KEY (reply_id, day)) PARTITION BY RANGE (day);
CREATE TABLE early_likes PARTITION OF likes FOR VALUES FROM (0) TO (10);
CREATE TABLE late_likes PARTITION OF likes DEFAULT;
SELECT create_rollup('topics', 'replies', 'count(*)', 'replies'), create_rollup('topics', 'stars', 'avg(stars)', 'replies'),
       create_rollup('topics', 'latest', 'last(body ORDER BY id)', 'replies'),
       create_rollup('replies', 'likes', 'count(*)', 'likes', child_key => '{reply_id}', parent_key => '{id}'),
       create_rollup('users', 'likes', 'sum(likes)', 'replies', at_commit => true);
SELECT audit_changes(name, erasable => true) FROM unnest('{users, topics, replies, likes}'::regclass[]) AS name;
SELECT set_option('replies', 'record', 'changes'), set_option('audit_log', 'lanes', '4'), declare_people('users');
SELECT protect_columns('replies', maintained => '{at}', immutable => '{user_id}'), create_value_rules('users', '{"email": "email"}');
SELECT create_retention_policy('replies', 'at', '1 year', 'delete');
GRANT SELECT, UPDATE ON replies TO authenticated;

CREATE TABLE friendships (a text, b text, PRIMARY KEY (a, b));
CREATE TABLE choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, choice boolean NOT NULL, UNIQUE (event, chooser, target));
CREATE TABLE contacts (event int NOT NULL, a int NOT NULL, b int NOT NULL, UNIQUE (event, a, b), CHECK (a < b));
SELECT create_canonical_pair('friendships', 'a', 'b'),
       create_mutual_choice('choices', scope => '{event}', chooser => 'chooser', target => 'target', choice => 'choice', matches => 'contacts');

CREATE TABLE consents (user_id bigint, category text, enabled boolean, PRIMARY KEY (user_id, category));
SELECT create_benchmark('scores', $$SELECT id AS subject, score AS value, timestamptz 'epoch' AS observed_at, team FROM users$$,
    dimensions => '{team}', consent => 'consents', watch => '{"users": "id"}');
