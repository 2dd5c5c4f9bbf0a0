-- modules: none
-- slow
-- Views as applications write them, each with the writes that end the participation of member 7.
\set id_type integer
\ir ../club.sql
\set unshare 'UPDATE members SET shares = false WHERE member_id = 7'
\set delete 'DELETE FROM members WHERE member_id = 7'
\set soft_delete 'UPDATE members SET deleted_at = now() WHERE member_id = 7'
\set refuse 'INSERT INTO answers (member_id, granted) VALUES (7, false)'
\set flip 'UPDATE answers SET granted = false WHERE member_id = 7'
\set opt_out 'INSERT INTO opt_outs VALUES (7)'
\set revoke 'DELETE FROM permissions WHERE profile_id = 14'
\set cancel 'DELETE FROM orders WHERE member_id = 7'

-- Joins.
SELECT follows('SELECT member_id, income, shares, age / 10 FROM members LEFT JOIN profiles USING (member_id)',
    :'unshare', :'delete', 'UPDATE profiles SET age = 55 WHERE member_id = 7', 'UPDATE members SET member_id = 77 WHERE member_id = 7');
SELECT follows('SELECT member_id, income, true, tier FROM members NATURAL JOIN profiles NATURAL JOIN permissions',
    :'revoke', 'TRUNCATE permissions', 'UPDATE profiles SET profile_id = 99 WHERE member_id = 7', $$UPDATE members SET tier = 'free' WHERE member_id = 7$$);
SELECT follows('SELECT m.member_id, income, o.member_id IS NULL, 1 FROM opt_outs o RIGHT JOIN members m ON m.member_id = o.member_id', :'opt_out');
SELECT follows($$SELECT m.member_id::bigint, income::float8, (prefs ->> 'stats')::boolean, c.name FROM members m, countries c WHERE c.code = m.country$$,
    $$UPDATE members SET prefs = '{}' WHERE member_id = 7$$, 'UPDATE members SET country = NULL WHERE member_id = 7');
SELECT follows('SELECT m.member_id, income, granted, 1 FROM members m JOIN answers a ON (a.club_id, a.member_id) = (m.club_id, m.member_id)',
    :'flip', 'UPDATE answers_yes SET club_id = 2 WHERE member_id = 7', 'TRUNCATE answers', 'TRUNCATE answers_yes', :'refuse');
SELECT follows($$SELECT p.member_id, income, coalesce(c.valid_until > now(), false), 1
                 FROM profiles p JOIN members m USING (member_id) LEFT JOIN permissions c ON c.profile_id = p.profile_id AND c.purpose = 'stats'$$,
    'UPDATE permissions SET valid_until = now() WHERE profile_id = 14', $$UPDATE permissions SET purpose = 'mail' WHERE profile_id = 14$$,
    'UPDATE permissions SET profile_id = 99 WHERE profile_id = 14', :'delete');
SELECT follows('SELECT m.member_id, income, c.profile_id IS NOT NULL, 1 FROM members m LEFT JOIN (profiles p JOIN permissions c USING (profile_id)) USING (member_id)',
    :'revoke', 'UPDATE profiles SET member_id = NULL WHERE member_id = 7');
SELECT follows('SELECT m.member_id, income, c.profile_id IS NOT NULL, 1 FROM members m LEFT JOIN profiles p USING (member_id) LEFT JOIN permissions c USING (profile_id)',
    :'revoke', 'DELETE FROM profiles WHERE member_id = 7');

-- The latest answer.
SELECT follows('SELECT m.member_id, income, a.granted, 1 FROM members m
                LEFT JOIN LATERAL (SELECT * FROM answers WHERE member_id = m.member_id ORDER BY id DESC FETCH FIRST ROW ONLY) a ON true', :'refuse', :'flip');
SELECT follows('SELECT DISTINCT ON (member_id) member_id, income, granted, 1 FROM members JOIN answers USING (member_id) ORDER BY member_id, id DESC', :'refuse');
SELECT follows('SELECT DISTINCT ON (a.member_id) m.member_id, income, granted, 1 FROM members m JOIN answers a ON a.member_id = m.member_id ORDER BY a.member_id, id DESC', :'refuse');
SELECT follows('WITH ranked AS (SELECT *, row_number() OVER (PARTITION BY member_id, purpose_id ORDER BY id DESC) AS n FROM answers)
                SELECT member_id, income, granted, 1 FROM members JOIN ranked USING (member_id) WHERE n = 1 AND purpose_id = 1', :'refuse');
SELECT follows('SELECT m.member_id, income, granted, 1 FROM members m JOIN answers a USING (member_id)
                WHERE a.id = (SELECT max(id) FROM answers later WHERE later.member_id = a.member_id)', :'refuse');
SELECT follows('SELECT m.member_id, income, granted, 1 FROM members m JOIN answers a USING (member_id)
                WHERE NOT EXISTS (SELECT FROM answers later WHERE later.member_id = a.member_id AND later.id > a.id)', :'refuse');
SELECT follows('SELECT member_id, income, (array_agg(granted ORDER BY id DESC))[1], 1 FROM members JOIN answers USING (member_id) GROUP BY member_id', :'refuse');
SELECT follows('SELECT m.member_id, income, granted, 1 FROM members m
                JOIN (SELECT member_id, max(id) AS id FROM answers GROUP BY 1) latest USING (member_id) JOIN answers a USING (member_id, id)', :'refuse');

-- Subqueries, set operations and inner views.
SELECT follows('SELECT member_id, income, member_id NOT IN (SELECT member_id FROM opt_outs), 1 FROM members', :'opt_out');
SELECT follows($$SELECT member_id, income, 'stats' = ANY (scopes), 1 FROM active_members m WHERE NOT EXISTS (SELECT 1 FROM opt_outs o WHERE o.member_id = m.member_id)$$,
    :'opt_out', :'soft_delete', $$UPDATE members SET scopes = '{}' WHERE member_id = 7$$);
SELECT follows('SELECT m.member_id, income, true, 1 FROM active_members m JOIN consenting_profiles USING (member_id)', :'revoke', :'soft_delete');
SELECT follows('SELECT member_id, income, true, 1 FROM members WHERE member_id IN (SELECT member_id FROM consenting_profiles)', :'revoke');
SELECT follows($$SELECT member_id, income, shares, 'low' FROM members WHERE income <= 500
                 UNION ALL SELECT member_id, income, EXISTS (SELECT FROM answers a WHERE a.member_id = m.member_id), 'high' FROM members m WHERE income > 500$$,
    :'unshare', 'UPDATE members SET income = 555 WHERE member_id = 7', 'DELETE FROM answers WHERE member_id = 17');
SELECT follows('SELECT member_id, income, member_id NOT IN (SELECT member_id FROM opt_outs UNION SELECT member_id FROM answers WHERE NOT granted), 1 FROM members',
    :'opt_out', :'refuse');
SELECT follows('SELECT member_id, income, EXISTS (SELECT FROM permissions WHERE profile_id = (SELECT profile_id FROM profiles p WHERE p.member_id = m.member_id)), 1
                FROM members m', :'revoke', 'DELETE FROM profiles WHERE member_id = 7');
SELECT follows($$SELECT member_id, income, (to_jsonb(m) ->> 'shares')::boolean, 1 FROM members m$$, :'unshare');

-- Aggregates.
SELECT follows($$SELECT m.member_id, sum(total) FILTER (WHERE placed_on > current_date - 30), shares, coalesce(c.name, 'other')
                 FROM members m LEFT JOIN orders o USING (member_id) LEFT JOIN countries c ON c.code = country GROUP BY m.member_id, c.name$$,
    :'cancel', $$UPDATE orders SET placed_on = '2001-01-01' WHERE member_id = 7$$, 'UPDATE orders SET member_id = 8 WHERE member_id = 7');
SELECT follows('WITH spent AS MATERIALIZED (SELECT member_id, sum(price) FROM orders JOIN lines USING (order_id) GROUP BY 1)
                SELECT member_id, sum, shares, 1 FROM spent JOIN members USING (member_id)',
    :'cancel', 'DELETE FROM lines WHERE order_id % 20 = 6', 'UPDATE lines SET order_id = 1 WHERE order_id % 20 = 6', 'TRUNCATE orders CASCADE');
SELECT follows('SELECT o.member_id, percentile_cont(0.5) WITHIN GROUP (ORDER BY total), bool_and(granted), 1
                FROM orders o JOIN answers a USING (member_id) GROUP BY 1 HAVING count(DISTINCT order_id) > 1', :'refuse', 'DELETE FROM orders WHERE order_id = 6');
SELECT follows('SELECT DISTINCT member_id, avg(total) OVER (PARTITION BY member_id), shares, 1 FROM orders JOIN members USING (member_id)', :'cancel', :'unshare');
SELECT follows('SELECT member_id, (SELECT sum(price) FROM lines WHERE order_id IN (SELECT order_id FROM orders o WHERE o.member_id = m.member_id)), shares, 1 FROM members m',
    :'cancel', 'DELETE FROM lines WHERE order_id % 20 = 6');
SELECT follows('SELECT member_id, 1000 * income / (SELECT avg(income) FROM members), shares, band FROM members
                JOIN (VALUES (0, 999, 1), (1000, 9999, 2)) AS bands (low, high, band) ON income BETWEEN low AND high', 'UPDATE members SET income = -1 WHERE member_id = 7');

-- Refused views. The rewrite that a hint asks for follows, unless it is among the views above.
SELECT refuses('SELECT member_id, income, shares, name FROM members JOIN countries ON code = country WHERE takes_part', 'club.countries.*LEFT JOIN');
SELECT follows('SELECT member_id, CASE WHEN takes_part THEN income END, shares, name FROM members LEFT JOIN countries ON code = country', :'unshare');
SELECT refuses($$SELECT member_id, income, EXISTS (SELECT FROM answers a JOIN purposes p ON p.id = purpose_id WHERE a.member_id = m.member_id AND code = 'stats' AND granted), 1
                 FROM members m$$, 'club.purposes.*compare its key');
SELECT follows('SELECT member_id, income, EXISTS (SELECT FROM answers a WHERE a.member_id = m.member_id AND purpose_id = 1 AND granted), 1 FROM members m', :'flip');
SELECT refuses('SELECT member_id, income, NOT EXISTS (SELECT FROM opt_outs o WHERE o.member_id::text = m.member_id::text), 1 FROM members m', 'club.opt_outs.*without a cast');
SELECT refuses('SELECT member_id, income, member_id IN (SELECT member_id FROM consenting_profiles), 1 FROM members', 'EXISTS .SELECT FROM club.profiles');
SELECT refuses('SELECT member_id, income, member_id <> ALL (SELECT member_id FROM opt_outs), 1 FROM members', 'EXISTS .SELECT FROM club.opt_outs');
SELECT refuses('SELECT member_id, income, (club_id, member_id) IN (SELECT club_id, member_id FROM answers), 1 FROM members', 'EXISTS .SELECT FROM club.answers');
SELECT refuses('SELECT member_id, income, granted, 1 FROM members JOIN answers USING (member_id) WHERE id IN (SELECT max(id) FROM answers GROUP BY member_id)', 'club.answers.*person''s id');
SELECT refuses('SELECT member_id, income, shares, 1 FROM members FULL JOIN profiles USING (member_id)', 'without FULL JOIN');
SELECT refuses('SELECT member_id, income, shares, ntile(2) OVER (ORDER BY income) FROM members', 'club.members.*PARTITION BY');
