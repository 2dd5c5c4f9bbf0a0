-- The data of pgrx-tests/deep/memory: the tables of hot_tables.sql with :rows replies, their history, and due work.
\ir hot_tables.sql
CREATE SCHEMA test;
\ir ../support/memory_cap.sql
SELECT install_module('forum');

INSERT INTO users SELECT n, format('u%s@example.org', n), 50 + n % 40, 'team ' || n % 20 FROM generate_series(1, :rows) AS n;
INSERT INTO consents SELECT id, 'benchmarks', true FROM users;
INSERT INTO topics SELECT generate_series(1, :rows / 10);
INSERT INTO replies (topic_id, user_id, body, stars)
SELECT 1 + n % (:rows / 10), 1 + n % 2, repeat('reply ', 50) || n, n % 5 FROM generate_series(1, :rows) AS n;
INSERT INTO choices SELECT 1, n, n # 1, true FROM generate_series(2, :rows) AS n;
SELECT refresh_benchmark('scores');
CREATE TABLE marks AS SELECT now() AS before_import, audit_checkpoint() AS checkpoint;

SET request.jwt.claims = '{"sub": "7"}';
SET community_core.audit_context = 'import';
UPDATE replies SET body = body || '!';
RESET request.jwt.claims;
RESET community_core.audit_context;
ALTER TABLE marks ADD import_entry text;
UPDATE marks SET import_entry = (SELECT entry FROM audit_feed('replies', page_size => 1));

-- One row has a long history of large values.
CREATE TABLE pages (id int PRIMARY KEY, body text);
SELECT audit_changes('pages', erasable => true);
INSERT INTO pages VALUES (1);
SELECT format($$UPDATE pages SET body = repeat('page ', 10000) || %s$$, n) FROM generate_series(1, :rows / 50) AS n \gexec

-- No feature is attached to these tables yet.
CREATE TABLE events AS SELECT n AS id, 1 + n % 100 AS page, md5(n::text) AS text, now() - interval '2 years' AS at FROM generate_series(1, :rows) AS n;
CREATE TABLE totals AS SELECT n AS id, 0 AS events, NULL::numeric AS average FROM generate_series(1, 100) AS n;
ALTER TABLE events ADD PRIMARY KEY (id);
ALTER TABLE totals ADD PRIMARY KEY (id), ALTER events SET DEFAULT 0, ALTER events SET NOT NULL;
CREATE INDEX ON events (page);

INSERT INTO auth.users (id, email) VALUES ('00000000-0000-0000-0000-000000000001', 'ada@example.org');
ANALYZE;
