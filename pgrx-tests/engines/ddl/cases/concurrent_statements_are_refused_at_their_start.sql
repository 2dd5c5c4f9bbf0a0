-- modules: none
-- A counter has a partitioned child table and depends on a unique index of its parent. DETACH
-- PARTITION and DROP INDEX are run CONCURRENTLY, while the counter needs these objects and
-- afterwards.
\ir ../session.sql
CREATE TABLE buyer (id int, orders int NOT NULL DEFAULT 0);
CREATE UNIQUE INDEX buyer_key ON buyer (id);
CREATE TABLE purchase (buyer_id int) PARTITION BY LIST (buyer_id);
CREATE TABLE first PARTITION OF purchase FOR VALUES IN (1);
SELECT community_core.create_counter('purchase', 'buyer_id', 'buyer', 'orders', filter => 'buyer_id > 0');
-- Without the refusal, the statements would wait for this session's snapshot.
SELECT test.commits('SET lock_timeout = ''10s''');
SELECT test.fails($$SELECT test.dblink_exec('ALTER TABLE purchase DETACH PARTITION first CONCURRENTLY')$$, '0A000', 'without CONCURRENTLY');
SELECT test.fails($$SELECT test.dblink_exec('DROP INDEX CONCURRENTLY buyer_key')$$, '2BP01', 'not a unique key');
CREATE UNIQUE INDEX buyer_new_key ON buyer (id);
DROP INDEX CONCURRENTLY buyer_key;
SELECT undo FROM community_core.attachments('buyer') \gexec
ALTER TABLE purchase DETACH PARTITION first CONCURRENTLY;
