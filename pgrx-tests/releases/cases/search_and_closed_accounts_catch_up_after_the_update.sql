-- release: 0.5.0
\set modules founders,forum,linkup
\ir ../../support/only_modules.sql
INSERT INTO auth.users (id, deleted_at) VALUES (test.id(901), NULL), (test.id(902), now());
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT test.id(n), 'benchmarks', true FROM generate_series(901, 902) n;
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(902), '+14155550902', repeat('9', 64), 'A', 'B', '1990-01-01', true, true, true, true);
INSERT INTO linkup.auth_user_map VALUES (test.id(902), test.id(902));
INSERT INTO forum.community_posts (id, author_id, content)
SELECT test.id(1000 + n), test.id(901), rpad('quince' || n % 10, 700) FROM generate_series(1, 500) n;
INSERT INTO forum.community_resources (title, description, type, category, format, published_at)
SELECT 'quince' || n % 10, rpad('Pears', 700), 'guide', 'business', 'PDF', now() FROM generate_series(1, 500) n;
VACUUM ANALYZE forum.community_posts;
ALTER EXTENSION community_core UPDATE;

SELECT test.equal(count(*), 0, 'the update reads no large table') FROM forum_private.search_words;
BEGIN;
SET LOCAL enable_seqscan = off;
SET LOCAL enable_indexscan = off;
SELECT test.equal(count(*), 100) FROM forum.search_forum('quince3', 100);
SELECT test.holds(pg_stat_get_xact_numscans('forum.former_post_words_idx'::regclass) > 0, 'the former index serves');
COMMIT;
SELECT community_core.catch_up_batch();
UPDATE forum.community_posts SET content = 'medlar' WHERE id IN (test.id(1003), test.id(1493));
DELETE FROM forum.community_posts WHERE id IN (test.id(1013), test.id(1483));
SELECT test.equal(count(*), 96) FROM forum.search_forum('quince3', 100);

CALL community_core.catch_up();
SELECT test.equal(count(*), 96) FROM forum.search_forum('quince3', 100);
SELECT test.equal(count(*), 2) FROM forum.search_posts('medlar');
SELECT test.equal(count(*), 0) FROM pg_indexes WHERE tablename IN ('community_posts', 'community_resources') AND indexdef ~ 'search_vector';
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
SELECT test.equal(array_agg(enabled ORDER BY user_id), '{t,f}') FROM founders.consent_preferences WHERE user_id IN (test.id(901), test.id(902));
SELECT test.holds(deleted_at IS NOT NULL) FROM linkup.users WHERE id = test.id(902);
