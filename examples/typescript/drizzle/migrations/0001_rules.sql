SET community_core.side_schema = 'side';

SELECT community_core.create_rollup('posts', 'like_count', 'count(*)', 'likes');
SELECT * FROM community_core.audit_tables(skip => '{jobs}');

GRANT USAGE ON SCHEMA public, side TO app;
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO app;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO app;
GRANT SELECT ON side.audit_log TO app;

SELECT community_core.create_canonical_pair('friendships', 'low_id', 'high_id');

SELECT * FROM community_core.benchmark_table('side.pay', 'salaries',
    subject => 'user_id', value => 'amount', consent => 'is_shared',
    dimensions => '{job_title}');
GRANT SELECT ON side.pay TO app;

SELECT * FROM community_core.declare_people('users');
SELECT community_core.set_option('users', 'is_actor', 'on');
SELECT community_core.declare_rows('friendships', 'low_id', 'own');
SELECT community_core.declare_rows('friendships', 'high_id', 'own');
