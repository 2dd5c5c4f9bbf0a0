-- modules: none
-- slow
CREATE SCHEMA app;
CREATE TABLE app.community_posts (id uuid PRIMARY KEY, likes_count integer GENERATED ALWAYS AS (0) STORED, replies_count integer DEFAULT 1);
CREATE TABLE app.old_posts () INHERITS (app.community_posts);
CREATE TABLE app.community_post_likes (post_id uuid) PARTITION BY HASH (post_id);
CREATE UNLOGGED TABLE app.community_resources (id uuid PRIMARY KEY);
CREATE TABLE app.community_post_replies (id uuid, number integer CONSTRAINT by_number PRIMARY KEY);
CREATE TABLE test.plan AS SELECT detail FROM community_core.plan_module('forum', 'app') WHERE effect = 'stop';
SELECT test.equal(array_agg(detail ORDER BY detail COLLATE "C"), ARRAY[
    'column likes_count of table community_posts is generated, and a counter needs it',
    'column replies_count of table community_posts does not start at 0, and a counter needs it',
    'table community_post_likes is partitioned by post_id, which the module''s key lacks: PRIMARY KEY (id)',
    'table community_post_replies has PRIMARY KEY (number), and the module needs PRIMARY KEY (id)',
    'table community_posts takes part in table inheritance, and the module needs an ordinary table',
    'table community_resources is unlogged, and the module needs an ordinary table']) FROM test.plan;
SELECT test.fails($$SELECT community_core.install_module('forum', 'app')$$, '42P16', '(?q)' || string_agg(detail, '; ')) FROM test.plan;

CREATE SCHEMA logs;
CREATE TABLE logs.audit_logs (id uuid PRIMARY KEY) PARTITION BY HASH (id);
SELECT test.equal(string_agg(detail, '; '), 'table audit_logs is partitioned or a partition, and the module needs an ordinary table')
FROM community_core.plan_module('tenancy', 'logs') WHERE effect = 'stop';
