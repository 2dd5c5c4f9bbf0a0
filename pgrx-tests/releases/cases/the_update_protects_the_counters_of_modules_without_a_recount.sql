-- release: 0.13.0
-- The owner has written a wrong count before the update, and has a counter of her own from create_counter.
\set modules forum
\ir ../../support/fewer_modules.sql
UPDATE forum.community_posts SET likes_count = 77;
CREATE TABLE test.own AS SELECT parent, column_name, protect FROM community_core.rollups() WHERE parent LIKE 'shop.%';

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(count(*), 0, 'queued recounts') FROM community_state.catch_up WHERE step LIKE 'Recounts%';
CALL community_core.catch_up();
SELECT test.holds(every(likes_count = 77), 'the stored counts stay') FROM forum.community_posts;
SELECT test.holds(every(protect AND problem IS NULL), 'protected') FROM community_core.rollups() WHERE parent LIKE 'forum.%';
SELECT test.holds(every(r.protect = own.protect) AND NOT every(own.protect), 'own rollups stay as they are')
FROM community_core.rollups() r JOIN test.own USING (parent, column_name);
SELECT test.equal(string_agg(v::text, ', '), NULL) FROM community_core.verify_module() v;

UPDATE forum.community_posts SET likes_count = 5;
SELECT test.holds(every(likes_count = 77), 'a stale save is ignored') FROM forum.community_posts;
