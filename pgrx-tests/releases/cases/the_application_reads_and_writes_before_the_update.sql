-- release: 0.2.0
INSERT INTO shop.likes VALUES (1, 5);
UPDATE shop.customers SET plan = 'paid' WHERE id = 2;
SELECT test.equal(count(*), 4) FROM shop.history;
INSERT INTO shop.friends VALUES (9, 8);
SELECT test.equal(max(a), 8) FROM shop.friends;
INSERT INTO shop.choices VALUES (1, 4, 7, true);
SELECT test.equal(count(*), 2) FROM shop.contacts;
UPDATE shop.scores SET score = score + 1;
UPDATE shop.consent_preferences SET enabled = false WHERE user_id = md5('1')::uuid;
-- A benchmark of this release stores the withdrawal, but cannot be read until a refresh has migrated its tables.
SELECT test.equal(count(*), 1, 'withdrawals') FROM shop.by_team_withdrawn;
SELECT test.fails('TABLE shop.by_team', '55000', 'refresh_benchmark');
SELECT community_core.refresh_benchmark('shop.by_team'), founders.refresh_benchmark_aggregates();
SELECT test.holds(count(*) > 0) FROM shop.by_team;
INSERT INTO auth.users (id, email) VALUES (test.id(99), 'new@example.org');
DELETE FROM auth.users WHERE id = test.id(10);

SELECT test.be(1);
INSERT INTO second.community_posts (content) VALUES ('Before the update');
INSERT INTO founders.social_feed_posts (content) VALUES ('Before the update');
SELECT * FROM founders.benchmark_stage_aggregates;
SELECT * FROM founders.benchmark_coverage();
SELECT * FROM spaces.front_page();

SELECT test.be('none');
GRANT EXECUTE ON FUNCTION community_core.audit_changes, community_core.status TO service_role;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(count(*), 2, 'the application''s grants stay') FROM pg_proc
WHERE proname IN ('audit_changes', 'status') AND has_function_privilege('service_role', oid, 'EXECUTE');
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.equal(count(*), 2, 'the application''s counter and choice see whole statements') FROM pg_trigger
WHERE tgrelid IN ('shop.likes'::regclass, 'shop.choices'::regclass) AND tgname LIKE 'maintain%start';
SELECT test.equal(count(*), 0) FROM kept_checkpoint k, community_core.verify_audit(checkpoint => k.checkpoint);
