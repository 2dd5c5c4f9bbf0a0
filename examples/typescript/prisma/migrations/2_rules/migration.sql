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

CREATE VIEW side.consents WITH (security_invoker) AS
SELECT id AS user_id, 'benchmarks' AS category, "sharesSalary" AS enabled
FROM "User";
SELECT community_core.create_benchmark(name => 'side.pay',
    source => 'SELECT "userId" AS subject, amount AS value,
                      "updatedAt" AS observed_at, "jobTitle" FROM "Salary"',
    dimensions => '{jobTitle}', consent => 'side.consents',
    watch => jsonb_build_object('"User"', 'id', '"Salary"', 'userId'));
GRANT SELECT ON side.pay TO app;

SELECT * FROM community_core.declare_people('"User"');
SELECT community_core.set_option('"User"', 'is_actor', 'on');
SELECT community_core.declare_personal_data('"Friendship"', 'lowId');
SELECT community_core.declare_personal_data('"Friendship"', 'highId');
SELECT community_core.declare_personal_data(
    '"Like"', 'postId', holds => 'nobody');

COMMIT;
