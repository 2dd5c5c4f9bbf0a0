-- Fills every module with a small, lively community: 240 people, of whom six have a story.
-- Run it once, as the database's owner, in a database with all modules:  psql -d mydb -f examples/seed.sql
-- The app in examples/app, the programs in examples/clients and the tests start from this data.
\set ON_ERROR_STOP on
BEGIN;
SET LOCAL client_min_messages = warning;
SELECT setseed(0.42) \g /dev/null

-- People sign up with a name, as they would through Supabase. The first six have ids that are easy to recognize.
CREATE TEMP TABLE person ON COMMIT DROP AS
SELECT n, ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid AS id,
       CASE WHEN n <= 6 THEN (ARRAY['Ada Okafor', 'Ben Lindqvist', 'Chiara Rossi', 'Dev Patel', 'Esi Mensah', 'Farid Haddad'])[n]
            ELSE (ARRAY['Aiko', 'Bruno', 'Carmen', 'Daniel', 'Elif', 'Fatou', 'Goran', 'Hana', 'Ines', 'Jonas', 'Kofi', 'Lucia'])[1 + n % 12]
                 || ' ' || (ARRAY['Adler', 'Bianchi', 'Costa', 'Dubois', 'Eriksen', 'Fischer', 'Garcia', 'Horvat', 'Ivanova', 'Jensen',
                                  'Kaya', 'Lopez', 'Mori', 'Novak', 'Ortiz', 'Petit', 'Quinn', 'Rojas', 'Silva', 'Tanaka'])[1 + n / 12 % 20]
       END AS name,
       (ARRAY['idea', 'mvp', 'seed', 'series-a'])[1 + n % 4] AS stage,
       (ARRAY['fintech', 'health', 'climate', 'education'])[1 + n / 4 % 4] AS industry
FROM generate_series(1, 240) AS n;
INSERT INTO auth.users (id, email, raw_user_meta_data)
SELECT id, lower(replace(name, ' ', '.')) || CASE WHEN n > 6 THEN n::text ELSE '' END || '@example.org',
       jsonb_build_object('full_name', name)
FROM person ORDER BY n;

-- Founders: a directory, scores, consent and a feed.
INSERT INTO founders.profiles (id, stage, industry) SELECT id, stage, industry FROM person
ON CONFLICT (id) DO UPDATE SET stage = excluded.stage, industry = excluded.industry;
INSERT INTO founders.community_profiles (user_id, display_name, stage, industry, bio)
SELECT id, name, stage, industry, 'Building in ' || industry || '.' FROM person
ON CONFLICT (user_id) DO UPDATE SET display_name = excluded.display_name, stage = excluded.stage, industry = excluded.industry;
INSERT INTO founders.investor_readiness_scores (user_id, overall_score)
SELECT id, round((25 + 8 * (n % 4) + 40 * random())::numeric, 1) FROM person ORDER BY n;
-- The module leaves access to the scores to the application. This one shows founders their own.
CREATE POLICY own_scores ON founders.investor_readiness_scores FOR SELECT TO authenticated
    USING (user_id = (SELECT auth.uid()));
GRANT SELECT ON founders.investor_readiness_scores TO authenticated;
INSERT INTO founders.consent_preferences (user_id, category, enabled)
SELECT id, category, n <= 6 OR random() < 0.9 FROM person, unnest('{benchmarks,directory,social_feed}'::text[]) AS category ORDER BY n, category;
INSERT INTO founders.social_feed_posts (author_id, post_type, title, content, created_at)
SELECT p.id, post_type, title, content, now() - age
FROM (VALUES
    (1, 'milestone', 'First hundred customers', 'It took eleven months and two pivots. Ask me anything about pricing.', interval '2 hours'),
    (2, 'update', 'We moved to PostgreSQL', 'One database, one backup, one place for the rules. The migration took a weekend.', interval '5 hours'),
    (3, 'shoutout', 'Thank you, Dev', 'For reading our term sheet on a Sunday evening.', interval '1 day'),
    (5, 'achievement', 'Clinical trial approved', 'Forty patients, three hospitals, one very happy team.', interval '2 days')
) AS post (n, post_type, title, content, age) JOIN person p USING (n);
INSERT INTO founders.social_feed_reactions (post_id, user_id, reaction_type)
SELECT post.id, p.id, (ARRAY['encourage', 'celebrate', 'insightful'])[1 + p.n % 3]
FROM founders.social_feed_posts post, person p WHERE p.n > 6 AND random() < 0.12;
INSERT INTO founders.social_feed_comments (post_id, author_id, content)
SELECT post.id, p.id, 'What would you do differently?' FROM founders.social_feed_posts post, person p
WHERE post.title = 'First hundred customers' AND p.n = 4;
SELECT founders.refresh_benchmark_aggregates() \g /dev/null

-- Forum: a post with replies, and a resource.
INSERT INTO forum.community_posts (author_id, content)
SELECT id, 'Who else writes the weekly update on Friday afternoon?' FROM person WHERE n = 2;

-- Spaces: a public space with questions, answers and votes.
INSERT INTO spaces.profiles (id, display_name) SELECT id, name FROM person
ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name;
SELECT set_config('request.jwt.claims', jsonb_build_object('sub', id, 'role', 'authenticated')::text, true)
FROM person WHERE n = 1 \g /dev/null
SELECT id AS space FROM spaces.create_space('postgres', 'PostgreSQL at work', 'public', 'Questions about running PostgreSQL, and answers that were tried.') \gset
INSERT INTO spaces.space_members (space_id, profile_id, role, status)
SELECT :'space', id, CASE WHEN n = 2 THEN 'moderator' ELSE 'member' END, 'active' FROM person WHERE n BETWEEN 2 AND 60;
INSERT INTO spaces.posts (space_id, author_id, post_type, title, body, created_at)
SELECT :'space', p.id, 'question', title, body, now() - age
FROM (VALUES
    (3, 'How do I find the query that blocks a migration?', 'ALTER TABLE waits, and everything behind it waits too. What do you look at first?', interval '3 hours'),
    (4, 'Is one schema per tenant a good idea?', 'We have 300 tenants with 40 tables each. Backups are slow, and migrations take an hour.', interval '1 day'),
    (6, 'When does an index on a boolean column help?', 'Most rows are true. The planner never uses my index.', interval '3 days')
) AS post (n, title, body, age) JOIN person p USING (n);
INSERT INTO spaces.answers (question_id, space_id, author_id, body)
SELECT post.id, post.space_id, p.id, answer.body
FROM (VALUES
    ('How do I find%', 2, 'Ask pg_blocking_pids(pid) for each waiting session, and set lock_timeout before every migration.'),
    ('How do I find%', 5, 'Join pg_locks with pg_stat_activity. Usually it is a session that is idle in a transaction.'),
    ('When does an index%', 1, 'Make it partial: CREATE INDEX … WHERE NOT is_active. It then holds only the rare rows.')
) AS answer (question, n, body) JOIN person p USING (n) JOIN spaces.posts post ON post.title LIKE question;
INSERT INTO spaces.votes (space_id, answer_id, profile_id, value)
SELECT a.space_id, a.id, p.id, 1 FROM spaces.answers a, person p WHERE p.n BETWEEN 7 AND 60 AND random() < 0.3;
INSERT INTO spaces.reports (space_id, target_type, target_id, reporter_id, reason)
SELECT post.space_id, 'post', post.id, p.id, 'This was asked before' FROM spaces.posts post, person p
WHERE post.title LIKE 'Is one schema%' AND p.n = 5;

-- Tenancy: an organization with customers and two years of revenue.
INSERT INTO tenancy.organizations (name, slug) VALUES ('Okafor Analytics', 'okafor') RETURNING id AS organization \gset
INSERT INTO tenancy.profiles (id, email, full_name, organization_id, role)
SELECT p.id, u.email, p.name, :'organization', CASE WHEN n = 1 THEN 'admin' ELSE 'member' END
FROM person p JOIN auth.users u USING (id) WHERE n <= 3;
INSERT INTO tenancy.customers (organization_id, name, company, industry, status)
SELECT :'organization', name, company, industry, 'active'
FROM (VALUES ('Ngozi Eze', 'Lagos Fresh', 'retail'), ('Marta Kowalska', 'Baltic Freight', 'logistics'),
             ('Sam Whitfield', 'Whitfield & Co', 'legal'), ('Yuki Sato', 'Sato Clinics', 'health')) AS c (name, company, industry);
INSERT INTO tenancy.revenue (organization_id, customer_id, amount, date, category)
SELECT c.organization_id, c.id, round((400 + 30 * month + 900 * random())::numeric, 2),
       (date_trunc('month', now()) - make_interval(months => 23 - month))::date, 'subscription'
FROM tenancy.customers c, generate_series(0, 23) AS month ORDER BY month, c.name;

-- LinkUp: a meetup that is being arranged, and one that took place.
INSERT INTO linkup.regions (slug, display_name, state, geometry) VALUES ('lisbon', 'Lisbon', 'open', '{}') RETURNING id AS region \gset
INSERT INTO linkup.users (phone_e164, phone_hash, first_name, last_name, birthday, region_id,
                          sms_consent, age_consent, terms_consent, privacy_consent)
SELECT phone, linkup.phone_hash(phone, 'seed'), split_part(name, ' ', 1), split_part(name, ' ', 2), '1990-01-01', :'region',
       true, true, true, true
FROM person, LATERAL (SELECT '+3519100000' || lpad(n::text, 2, '0') AS phone) AS number WHERE n <= 6;
INSERT INTO linkup.auth_user_map (auth_user_id, user_id)
SELECT p.id, u.id FROM person p JOIN linkup.users u ON u.first_name = split_part(p.name, ' ', 1) WHERE n <= 6;
UPDATE linkup.users SET state = 'verified' WHERE true;
UPDATE linkup.users SET state = 'interviewing';
UPDATE linkup.users SET state = 'active';
INSERT INTO linkup.region_memberships (user_id, region_id, status) SELECT id, :'region', 'active' FROM linkup.users;
INSERT INTO linkup.entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM linkup.users;
SELECT id AS coffee FROM linkup.create_linkup(
    (SELECT id FROM linkup.users WHERE first_name = 'Ada'), :'region',
    '{"activity_key": "coffee", "time_window": "SAT_MORNING", "group_size": {"min": 2, "max": 4}}',
    'seed-coffee', now() - interval '1 day', now() + interval '1 day') \gset
SELECT id AS walk FROM linkup.create_linkup(
    (SELECT id FROM linkup.users WHERE first_name = 'Ben'), :'region',
    '{"activity_key": "walk", "time_window": "SUN_MORNING", "group_size": {"min": 2, "max": 5}}',
    'seed-walk', now() + interval '5 days', now() + interval '3 days') \gset
SELECT linkup.invite_user(:'coffee', id, 'coffee-' || first_name) FROM linkup.users WHERE first_name IN ('Ben', 'Chiara') \g /dev/null
SELECT linkup.invite_user(:'walk', id, 'walk-' || first_name) FROM linkup.users WHERE first_name IN ('Ada', 'Dev', 'Esi') \g /dev/null
SELECT linkup.broadcast(id) FROM linkup.linkups \g /dev/null
SELECT linkup.accept_invite(id) FROM linkup.linkup_invites WHERE linkup_id = :'coffee' \g /dev/null
SELECT linkup.lock_linkup(:'coffee', lock_version) FROM linkup.linkups WHERE id = :'coffee' \g /dev/null
INSERT INTO linkup.linkup_outcomes (linkup_id, user_id, attendance_response)
SELECT linkup_id, user_id, 'attended' FROM linkup.linkup_participants WHERE linkup_id = :'coffee';
COMMIT;
