BEGIN;

DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM "User") THEN
        DROP SCHEMA IF EXISTS side CASCADE;
    END IF;
END $$;

SET community_core.side_schema = 'side';

SELECT community_core.create_rollup(
    parent => '"Post"', "column" => 'likeCount',
    aggregate => 'count(*)', child => '"Like"');
SELECT * FROM community_core.audit_tables(skip => '{Job,PostVersion}');

GRANT USAGE ON SCHEMA public, side TO app;
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO app;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO app;
GRANT SELECT ON side.audit_log TO app;

SELECT community_core.create_canonical_pair('"Friendship"', 'lowId', 'highId');

SELECT * FROM community_core.benchmark_table('side.pay', '"Salary"',
    subject => 'userId', value => 'amount', consent => 'isShared',
    dimensions => '{jobTitle}');
GRANT SELECT ON side.pay TO app;

SELECT * FROM community_core.declare_people('"User"');
SELECT community_core.set_option('"User"', 'is_actor', 'on');
SELECT community_core.declare_rows('"Friendship"', 'lowId', 'own');
SELECT community_core.declare_rows('"Friendship"', 'highId', 'own');
SELECT community_core.declare_rows('"PostVersion"', 'postId', 'no');

COMMIT;
