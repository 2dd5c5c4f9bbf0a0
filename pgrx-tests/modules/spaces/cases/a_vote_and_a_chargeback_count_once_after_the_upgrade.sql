-- release: 0.5.0
-- slow
SET search_path = spaces, public;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(901, 903) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(910), 'upgraded', 'Club', test.id(901));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(920), test.id(910), test.id(901), 'Kites');
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(950), test.id(902), 'post', test.id(920), 5, 'EUR', now() + '1 day');
SELECT fund_bounty(test.id(950), 'pi_earlier');
ALTER EXTENSION community_core UPDATE;

INSERT INTO votes (post_id, profile_id, value) SELECT test.id(920), test.id(n), 1 FROM generate_series(902, 903) AS n;
INSERT INTO reputation_events (profile_id, space_id, event_type, points) SELECT test.id(902), test.id(910), 'Badge', n FROM generate_series(1, 3) AS n;
SELECT test.equal(string_agg(total_points || ' ' || round(decayed_points), ', ' ORDER BY profile_id), '20 20, 6 6')
FROM reputation_aggregates WHERE space_id = test.id(910);
SELECT report_refund('pi_earlier', 'dp_1');
SELECT test.equal((SELECT status FROM bounties WHERE id = test.id(950)), 'refunded');
INSERT INTO posts (space_id, post_type, title, content) VALUES (test.id(910), 'article', 'Lines', '[]');
