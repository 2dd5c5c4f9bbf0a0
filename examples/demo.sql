-- The script of `make demo`. Its data is generated from a fixed seed, so that every run prints the same results.
\set QUIET on
\pset pager off
\pset null ''
SET client_min_messages = warning;
SET TimeZone = 'UTC';

-- A query that is expected to return no rows prints a sentence instead, or else the rows that it found.
\set as_sentence '\\g (format=unaligned tuples_only)'

CREATE EXTENSION community_core;

\echo
\echo '== Counter caches on your own tables'
\echo 'A rollup is a column that stores an aggregate. These two store the number of replies and the date of the last one:'
CREATE TABLE topics (id bigint PRIMARY KEY, title text, replies integer NOT NULL DEFAULT 0, last_reply_on date);
CREATE TABLE replies (topic_id bigint REFERENCES topics, written_on date);
CREATE INDEX ON replies (topic_id, written_on);
\set ECHO queries
SELECT community_core.create_rollup('topics', 'replies', 'count(*)', 'replies') \g /dev/null
SELECT community_core.create_rollup('topics', 'last_reply_on', 'max(written_on)', 'replies') \g /dev/null
\set ECHO none
INSERT INTO topics (id, title) VALUES (1, 'Hello');
INSERT INTO replies VALUES (1, '2026-03-01'), (1, '2026-03-02'), (1, '2026-03-09');
\echo 'After three replies are inserted, both columns are up to date:'
TABLE topics;
DELETE FROM replies WHERE written_on = '2026-03-09';
\echo 'The last reply is deleted. An ORM then saves a new title with a stale count of 3, but the count remains correct:'
UPDATE topics SET title = 'Hello, world', replies = 3 RETURNING *;

\echo
\echo '== Audit trail: who changed what'
CREATE TABLE accounts (id bigint PRIMARY KEY, name text, plan text);
\set ECHO queries
SELECT community_core.audit_tables(tables => '{accounts}') \g /dev/null
\set ECHO none
INSERT INTO accounts VALUES (42, 'Ada', 'free');
SELECT now() AS before_upgrade \gset
BEGIN;
SET LOCAL request.jwt.claims = '{"sub": "7"}';
UPDATE accounts SET plan = 'paid' WHERE id = 42;
COMMIT;
\echo 'Account 42 is created, and user 7 changes its plan:'
SELECT operation, actor, changed_columns, new_data FROM community_core.audit_history('accounts', '42');
SELECT community_core.audit_row_at('accounts', '42', :'before_upgrade') AS "the row before that change";

\echo
\echo '== Group statistics with consent and k-anonymity'
CREATE TABLE scores (user_id bigint PRIMARY KEY, team text, score integer, shares boolean);
INSERT INTO scores
SELECT n, CASE WHEN n <= 10 THEN 'sales' WHEN n <= 18 THEN 'support' ELSE 'legal' END, 50 + n * 7 % 30, true FROM generate_series(1, 20) AS n;
\echo 'Twenty users agree to share their score. One call creates a benchmark, which is a view of group statistics:'
\set ECHO queries
SELECT * FROM community_core.benchmark_table(name => 'by_team', target => 'scores', subject => 'user_id',
    value => 'score', consent => 'shares', dimensions => '{team}');
\set ECHO none
\echo 'The legal team is suppressed, because it has fewer than five members. Counts are rounded down to a multiple of five:'
SELECT coalesce(team, '(total)') AS "group", contributors, average FROM by_team ORDER BY team;

\echo
\echo '== Contact pairs and mutual matches'
CREATE TABLE friendships (a bigint, b bigint, PRIMARY KEY (a, b));
CREATE TABLE likes (from_id bigint, to_id bigint, liked boolean DEFAULT true, PRIMARY KEY (from_id, to_id));
\set ECHO queries
SELECT community_core.create_canonical_pair('friendships', a => 'a', b => 'b') \g /dev/null
\set ECHO none
INSERT INTO friendships VALUES (2, 1), (1, 2) ON CONFLICT DO NOTHING;
\echo 'A friendship is inserted as (2, 1) and as (1, 2), but stored only once:'
TABLE friendships;
\set ECHO queries
SELECT community_core.create_mutual_choice('likes', scope => '{}',
    chooser => 'from_id', target => 'to_id', choice => 'liked', matches => 'friendships') \g /dev/null
\set ECHO none
INSERT INTO likes VALUES (7, 3), (7, 4), (3, 7);
\echo 'User 7 likes users 3 and 4. Only user 3 likes user 7 too, so only these two become friends:'
TABLE friendships;

\echo
\echo '== Undoing an accidental deletion'
DELETE FROM accounts;
\echo 'A DELETE without WHERE empties the table of accounts. One call reverts that transaction:'
\set ECHO queries
SELECT * FROM community_core.revert_changes('accounts', entry => (
    SELECT entry FROM community_core.audit_feed('accounts') LIMIT 1)) \g /dev/null
\set ECHO none
TABLE accounts;

\echo
\echo '== Erasing personal data, including its copies in the audit log'
\set ECHO queries
SELECT community_core.declare_people('accounts') \g /dev/null
\set ECHO none
PREPARE traces AS
SELECT count(*) AS "entries in the log", count(*) FILTER (WHERE entry::text LIKE '%Ada%') AS "entries that mention Ada",
       (SELECT count(*) FROM community_core.verify_audit('public_audit.audit_log')) AS "verification failures"
FROM public_audit.audit_log AS entry;
EXECUTE traces;
\echo 'Ada deletes her account. erase_person erases her data from the log without the usual wait of seven days, and the log still passes verification:'
DELETE FROM accounts WHERE id = 42;
SELECT community_core.erase_person('accounts', '42') \g /dev/null
EXECUTE traces;

\echo
\echo '== Publishing an anonymous survey once'
CREATE TABLE answers (employee_id bigint PRIMARY KEY, office text, stars integer, agreed boolean);
INSERT INTO answers
SELECT n, CASE WHEN n <= 12 THEN 'Oslo' WHEN n <= 20 THEN 'Bergen' WHEN n <= 26 THEN 'Stavanger' ELSE 'Narvik' END, 1 + n * 3 % 5, true
FROM generate_series(1, 28) AS n;
\echo 'Four offices answer. Narvik has only two employees, so it is hidden.'
\echo 'Stavanger is hidden too, because readers could otherwise subtract three offices from the total:'
\set ECHO queries
SELECT coalesce(dimensions ->> 'office', '(total)') AS office, contributors, average
FROM community_core.benchmark_once('SELECT employee_id AS subject, stars AS value, agreed AS consent, office FROM answers',
    dimensions => '{office}', minimum => 1, maximum => 5);
\set ECHO none

\echo
\echo '== Modules: five optional application schemas'
\echo 'CREATE EXTENSION installs them by default, with the accounts that they share:'
SELECT module, schema, version, tables FROM community_core.modules();
SELECT coalesce(string_agg(found::text, E'\n'), 'verify_module() finds no difference between the database and these modules.')
FROM community_core.verify_module() AS found :as_sentence

\echo
\echo '== The founders module: a peer network with 2,000 generated members'
SELECT setseed(0.2026) \g /dev/null
INSERT INTO auth.users (id, email)
SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid, 'founder' || n || '@example.org'
FROM generate_series(1, 2000) AS n;
INSERT INTO founders.profiles (id, stage, industry)
SELECT id, (ARRAY['idea', 'mvp', 'seed', 'series-a'])[1 + floor(random() * 4)::int],
       (ARRAY['fintech', 'health', 'climate', 'education', 'logistics'])[1 + floor(random() * 5)::int]
FROM auth.users ORDER BY id;
-- Only the six founders of the next section are in the stage orbit.
UPDATE founders.profiles SET stage = 'orbit', industry = 'space'
WHERE id IN (SELECT id FROM auth.users ORDER BY id LIMIT 6);
INSERT INTO founders.community_profiles (user_id, display_name, stage, industry)
SELECT p.id, 'Founder ' || row_number() OVER (ORDER BY p.id), p.stage, p.industry FROM founders.profiles p;
INSERT INTO founders.consent_preferences (user_id, category, enabled)
SELECT id, 'directory', random() < 0.7 FROM auth.users ORDER BY id;
INSERT INTO founders.consent_preferences (user_id, category, enabled)
SELECT id, 'benchmarks', random() < 0.6 FROM auth.users ORDER BY id OFFSET 6;
INSERT INTO founders.investor_readiness_scores (user_id, overall_score)
SELECT id, round((20 + 60 * random())::numeric, 1) FROM auth.users ORDER BY id OFFSET 6;

SELECT stage, count(*) AS founders,
       count(*) FILTER (WHERE c.enabled) AS share_their_score
FROM founders.profiles p
LEFT JOIN founders.consent_preferences c ON c.user_id = p.id AND c.category = 'benchmarks'
GROUP BY stage ORDER BY stage;

\echo
\echo '== Minimum group size: a group is published only while five members consent'
INSERT INTO founders.investor_readiness_scores (user_id, overall_score)
SELECT id, 40 + 8 * row_number() OVER (ORDER BY id) FROM auth.users ORDER BY id LIMIT 6;
INSERT INTO founders.consent_preferences (user_id, category, enabled)
SELECT id, 'benchmarks', true FROM auth.users ORDER BY id LIMIT 4;
SELECT founders.refresh_benchmark_aggregates() \g /dev/null
\echo 'Only four founders in the stage "orbit" consent.'
SELECT coalesce(string_agg(found::text, E'\n'), 'Nothing is published about the stage "orbit".')
FROM founders.benchmark_stage_aggregates AS found WHERE stage = 'orbit' :as_sentence
INSERT INTO founders.consent_preferences (user_id, category, enabled)
SELECT id, 'benchmarks', true FROM auth.users ORDER BY id OFFSET 4 LIMIT 1;
SELECT founders.refresh_benchmark_aggregates() \g /dev/null
\echo 'A fifth founder consents, and the stage appears. The counts are rounded, so they do not reveal each new member:'
SELECT stage, founder_count, avg_irs_score AS average_score FROM founders.benchmark_stage_aggregates ORDER BY stage;
\echo 'The fifth founder withdraws consent, which takes effect in the same transaction.'
BEGIN;
UPDATE founders.consent_preferences SET enabled = false
WHERE category = 'benchmarks' AND user_id = '00000000-0000-4000-8000-000000000005';
SELECT coalesce(string_agg(found::text, E'\n'), 'Nothing is published about the stage "orbit".')
FROM founders.benchmark_stage_aggregates AS found WHERE stage = 'orbit' :as_sentence
COMMIT;

\echo
\echo '== Counters after a bulk insert: 10,000 reactions in one statement'
INSERT INTO founders.social_feed_posts (author_id, title, content)
SELECT id, 'Milestone', 'We shipped.' FROM auth.users ORDER BY id LIMIT 50;
INSERT INTO founders.social_feed_reactions (post_id, user_id, reaction_type)
SELECT p.id, u.id, 'encourage'
FROM (SELECT id, row_number() OVER (ORDER BY author_id) AS n FROM founders.social_feed_posts) p
JOIN (SELECT id, row_number() OVER (ORDER BY id) AS n FROM auth.users) u ON (u.n * 7 + p.n * 13) % 2000 < 200;
SELECT count(*) AS posts, sum(reaction_count) AS "sum of reaction_count",
       (SELECT count(*) FROM founders.social_feed_reactions) AS "rows counted"
FROM founders.social_feed_posts;
SELECT coalesce(string_agg(found::text, E'\n'), 'verify_counters() recounts the rows, and finds no wrong counter.')
FROM community_core.verify_counters() AS found :as_sentence

\echo
\echo '== A tamper-evident audit log'
SELECT count(*) AS "consent changes logged" FROM founders.consent_audit_log;
SELECT coalesce(string_agg(found::text, E'\n'), 'verify_audit() checks the hash chain, and finds no tampering.')
FROM community_core.verify_audit() AS found :as_sentence
\echo 'No role may change an entry, not even the owner:'
CREATE FUNCTION pg_temp.forge_consent() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    UPDATE founders.consent_audit_log SET new_value = true
    WHERE user_id = '00000000-0000-4000-8000-000000000005' AND NOT new_value;
    RAISE 'the log accepted a change';
EXCEPTION WHEN insufficient_privilege THEN
    RETURN SQLERRM;
END
$$;
SELECT pg_temp.forge_consent() AS "error of an UPDATE";
\echo 'A superuser disables the triggers of the log, and changes an entry.'
ALTER TABLE founders.consent_audit_log DISABLE TRIGGER USER;
UPDATE founders.consent_audit_log SET new_value = true
WHERE user_id = '00000000-0000-4000-8000-000000000005' AND category = 'benchmarks' AND NOT new_value;
ALTER TABLE founders.consent_audit_log ENABLE TRIGGER USER;
\echo 'verify_audit() now reports that entry:'
SELECT sequence, left(entry, 8) AS entry, fault, detail FROM community_core.verify_audit('founders.consent_audit_log');

\echo
\echo '== Connection requests between founders'
\echo 'Founders 1 and 2 send each other a request. The result is one accepted connection:'
SELECT set_config('request.jwt.claims', '{"sub":"00000000-0000-4000-8000-000000000001","role":"authenticated"}', false) \g /dev/null
SET ROLE authenticated;
SELECT status AS "1 asks 2" FROM founders.request_connection('00000000-0000-4000-8000-000000000002');
SELECT set_config('request.jwt.claims', '{"sub":"00000000-0000-4000-8000-000000000002","role":"authenticated"}', false) \g /dev/null
SELECT status AS "2 asks 1" FROM founders.request_connection('00000000-0000-4000-8000-000000000001');
SELECT right(requester_id::text, 4) AS requester, right(recipient_id::text, 4) AS recipient, status
FROM founders.founder_connections;

\echo
\echo '== Row-level security: who can read what'
INSERT INTO founders.founder_messages (sender_id, recipient_id, content)
VALUES ('00000000-0000-4000-8000-000000000002', '00000000-0000-4000-8000-000000000001', 'Shall we talk?');
RESET ROLE;
\echo 'Founder 2 sends a message to founder 1. Three readers then run the same queries, and count the rows that they can see:'
CREATE TEMP TABLE sight (reader text, "own consents" bigint, "consents of others" bigint, messages bigint, connections bigint, posts bigint);
GRANT INSERT ON sight TO authenticated, service_role;
PREPARE look (text) AS INSERT INTO sight SELECT $1,
    (SELECT count(*) FROM founders.consent_preferences WHERE user_id = auth.uid()),
    (SELECT count(*) FROM founders.consent_preferences WHERE user_id IS DISTINCT FROM auth.uid()),
    (SELECT count(*) FROM founders.founder_messages), (SELECT count(*) FROM founders.founder_connections),
    (SELECT count(*) FROM founders.social_feed_posts);
SELECT set_config('request.jwt.claims', '{"sub":"00000000-0000-4000-8000-000000000001","role":"authenticated"}', false) \g /dev/null
SET ROLE authenticated;
EXECUTE look('founder 1');
SELECT set_config('request.jwt.claims', '{"sub":"00000000-0000-4000-8000-000000000003","role":"authenticated"}', false) \g /dev/null
EXECUTE look('founder 3');
RESET ROLE;
RESET request.jwt.claims;
SET ROLE service_role;
EXECUTE look('service_role');
RESET ROLE;
TABLE sight;
