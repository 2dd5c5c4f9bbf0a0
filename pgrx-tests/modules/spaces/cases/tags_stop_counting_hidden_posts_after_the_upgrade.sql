-- release: 0.3.0
-- slow
SET search_path = spaces;
INSERT INTO auth.users (id) VALUES (test.id(900));
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(910), 'upgraded', 'Upgraded', test.id(900));
INSERT INTO tags (id, space_id, name) VALUES (test.id(971), test.id(910), 'beans');
SET session_replication_role = replica;
INSERT INTO posts (id, space_id, title, state)
SELECT test.id(n), test.id(910), 'Beans', CASE WHEN n % 2 = 0 THEN 'published' ELSE 'removed' END FROM generate_series(1001, 2200) n;
INSERT INTO post_tags (post_id, tag_id, space_id) SELECT id, test.id(971), space_id FROM posts WHERE space_id = test.id(910);
UPDATE tags SET post_count = 1200 WHERE id = test.id(971);
RESET session_replication_role;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(post_count, 1200) FROM tags WHERE id = test.id(971);
SELECT test.equal(count(*), 0) FROM community_core.verify_module('spaces');
CALL community_core.catch_up();
SELECT test.equal(post_count, 600) FROM tags WHERE id = test.id(971);

-- The relaxed rules are in force, and the application may validate them.
INSERT INTO payment_methods (profile_id, provider, external_id, last4) VALUES (test.id(900), 'stripe', 'pm_iban', '3M02');
SELECT test.equal(direction, 'in') FROM linkup.ingest_sms('SM_upgraded', '+14155550100', '+14155550199', '\x01', NULL, NULL);
ALTER TABLE payment_methods VALIDATE CONSTRAINT payment_methods_last4_check;
SELECT test.equal(count(*), 0) FROM community_core.verify_module('spaces');
