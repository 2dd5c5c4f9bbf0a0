-- modules: none
-- slow
-- Views compute each order's total from its items, or find each profile's consent.
\ir ../shop.sql
\set run 'psql -qX -o /dev/null 2>&1 -c "SET ROLE shop_owner" -c'
\set start 'SELECT u.id, avg(t.total) AS amount, shares AS agrees, 1 AS place FROM users u JOIN orders o ON o.user_id = u.id '
\set grouped :start 'JOIN (SELECT order_id, sum(amount) AS total FROM items GROUP BY 1) t ON t.order_id = o.id GROUP BY u.id'
\set said `:run "SELECT define(':grouped'), publish(dry_run => true)"`
SELECT test.holds(:'said' ~ 'WARNING: +each write that affects benchmark public.figures reads all of public.items.*LATERAL', :'said');

\set lateral :start 'CROSS JOIN LATERAL (SELECT sum(amount) AS total FROM items WHERE order_id = o.id) t GROUP BY u.id'
\set said `:run "SELECT define(':lateral'), publish()"`
SELECT test.equal(:'said', '', 'the rewrite of the hint');
\set said `:run "SELECT define(':grouped')"`
SELECT test.holds(:'said' ~ 'reads all of public.items', 'a replaced view: ' || :'said');

\set start 'SELECT u.id, salary::numeric AS amount, agrees, 1 AS place FROM users u JOIN profiles p ON p.user_id = u.id '
\set by_profile :start 'JOIN (SELECT DISTINCT ON (profile_id) profile_id, NOT is_revoked AS agrees FROM consents) c ON profile_id = p.id'
\set said `:run "SELECT define(':by_profile'), publish()"`
SELECT test.holds(:'said' ~ 'reads all of public.consents', :'said');
\set by_user :start 'JOIN (SELECT DISTINCT ON (user_id) user_id, granted AS agrees FROM answers) a ON a.user_id = u.id'
\set said `:run "SELECT define(':by_user'), publish()"`
SELECT test.equal(:'said', '', 'a subquery by the id of the person');
