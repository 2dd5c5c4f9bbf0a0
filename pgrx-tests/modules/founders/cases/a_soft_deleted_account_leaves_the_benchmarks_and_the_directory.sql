-- modules: founders
-- Five founders consent to the benchmarks and the directory. One account is soft-deleted, and then
-- tries to consent again with its old token.
SET search_path = founders;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 5) n;
INSERT INTO profiles SELECT id, 'seed', 'health' FROM auth.users;
INSERT INTO investor_readiness_scores (user_id, overall_score) SELECT test.id(n), 40 + 5 * n FROM generate_series(1, 5) n;
INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, unnest('{benchmarks,directory}'::text[]), true FROM auth.users;
SELECT refresh_benchmark_aggregates();
SELECT test.equal(count(*), 1, 'stages published') FROM benchmark_stage_aggregates;

UPDATE auth.users SET deleted_at = now() WHERE id = test.id(1);
SELECT test.equal(count(*), 0, 'stages published after the deletion') FROM benchmark_stage_aggregates;
SELECT test.equal(count(*), 4, 'people in the directory') FROM community_directory;
SELECT test.be(1);
UPDATE consent_preferences SET enabled = true;
SELECT test.be('service_role');
SELECT test.equal(bool_or(enabled), false, 'a token that outlives its account gives no consent') FROM consent_preferences WHERE user_id = test.id(1);
UPDATE consent_preferences SET enabled = true WHERE user_id = test.id(1);
SELECT test.equal(bool_or(enabled), false, 'nor does the server') FROM consent_preferences WHERE user_id = test.id(1);
