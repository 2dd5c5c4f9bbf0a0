-- modules: none
-- slow
-- Each unsafe part of a view is refused, with a message that names its table. Safe views get triggers on exactly their tied columns.
\ir ../shop.sql
\ir ../view_parts.sql
CREATE FUNCTION refuses(query text, pattern text, state text DEFAULT '22023') RETURNS void LANGUAGE sql AS $$
    SELECT test.fails(format('SELECT define(%L); SELECT publish()', query), state, pattern)
$$;
CREATE FUNCTION part_or_plain(part parts, wanted text) RETURNS parts LANGUAGE sql
RETURN CASE WHEN part.kind = wanted THEN part ELSE (SELECT p FROM parts p WHERE kind = wanted ORDER BY ctid LIMIT 1) END;
SELECT refuses(assemble(part_or_plain(p, 'agrees'), part_or_plain(p, 'amount'), part_or_plain(p, 'place'), part_or_plain(p, 'filter')), refusal)
FROM parts p WHERE refusal IS NOT NULL;

CREATE FUNCTION is_banned(person integer) RETURNS boolean LANGUAGE sql STABLE RETURN EXISTS (SELECT FROM bans WHERE user_id = person);
CREATE MATERIALIZED VIEW stored_bans AS TABLE bans;
CREATE TABLE regions (id integer PRIMARY KEY, name text);
ALTER TABLE teams ADD region_id integer REFERENCES regions;
\set plain 'SELECT u.id, salary AS amount, u.shares AS agrees, 1 AS place FROM users u '
SELECT refuses(query, pattern) FROM (VALUES
    (:'plain' || 'ORDER BY salary LIMIT 30', 'LIMIT.* different people in public.users'),
    ('SELECT DISTINCT ON (salary) id, salary AS amount, shares AS agrees, 1 AS place FROM users', 'different people in public.users'),
    ('SELECT id, rank() OVER (ORDER BY salary) AS amount, shares AS agrees, 1 AS place FROM users', 'different people in public.users'),
    ('SELECT id + 0 AS id, salary AS amount, shares AS agrees, 1 AS place FROM users', 'subject .* is not a column'),
    (:'plain' || 'WHERE NOT is_banned(id)', 'calls public.is_banned\(integer\)'),
    (:'plain' || 'WHERE random() < 2', 'calls random'),
    (:'plain' || $$WHERE current_setting('app.tenant', true) IS NULL$$, 'calls current_setting'),
    (:'plain' || 'WHERE NOT EXISTS (SELECT FROM stored_bans WHERE user_id = u.id)', 'public.stored_bans.* materialized view'),
    (:'plain' || 'JOIN teams t ON t.id = u.team_id JOIN regions r ON r.id = t.region_id', 'change in public.teams'),
    (:'plain' || 'FULL JOIN teams t ON t.id = u.team_id', 'change in public.teams'),
    (:'plain' || 'JOIN orders o ON o.user_id = u.id', 'several rows for one person.*GROUP BY')) AS unsafe (query, pattern);

SELECT define(:'plain');
ALTER VIEW per_person RESET (security_invoker);
GRANT SELECT ON per_person TO authenticated;
SELECT test.fails('SELECT publish()', '22023', 'ALTER VIEW public.per_person SET \(security_invoker\)');
ALTER VIEW per_person SET (security_invoker);
RESET ROLE;
ALTER TABLE users OWNER TO CURRENT_USER;
SELECT test.fails('SELECT publish()', '42501', 'public.users have different owners');
ALTER TABLE users OWNER TO shop_owner;
SET ROLE shop_owner;
DROP VIEW per_person;

-- The team's name is the same in all of a person's rows, so grouping by it cannot affect HAVING.
SELECT define($$
    WITH agreed AS (SELECT user_id FROM profiles p JOIN consents c ON c.profile_id = p.id WHERE NOT is_revoked)
    SELECT u.id, avg(i.amount) AS amount, s.shares AND u.id IN (SELECT user_id FROM answers) AS agrees, t.name AS place
    FROM items i JOIN orders o ON o.id = i.order_id JOIN users u ON u.id = o.user_id
    LEFT JOIN teams t ON t.id = u.team_id JOIN settings s ON s.id = u.settings_id
    WHERE u.id IN (TABLE agreed) GROUP BY u.id, s.shares, t.name HAVING count(*) > 1$$);
SELECT test.equal(publish(dry_run => true), '{"included": 40}'), test.equal(ties(), NULL, 'a dry run leaves no trigger');
\set said `psql -XAtqc 'SET client_min_messages = notice' -c 'SELECT publish()' 2>&1`
SELECT test.holds(:'said' ~ 'NOTICE: +changes in public.teams reach benchmark public.figures only once a day' AND :'said' !~ 'WARNING', :'said');
SELECT test.equal(ties(), 'answers.user_id, consents.profile_id via public.profiles, items.order_id via public.orders, orders.user_id, '
                          'profiles.user_id, settings.id via public.users, users.id');
SELECT test.equal(level, 'ok'), test.holds(detail ~ '^refreshed at .*; changes in public.teams are read only once a day$', detail)
FROM community_core.status() WHERE check_name = 'benchmark_age';
SELECT test.equal(count(*), 0, 'warnings') FROM warnings;

-- A missing index gets a warning at once, and a finding when the table is large.
DROP INDEX items_order_id_idx;
\set said `psql -XAtqc 'SELECT publish()' 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +public.items has no index for benchmark public.figures: CREATE INDEX ON public.items \(order_id\)', :'said');
SELECT test.equal(count(*), 0, 'findings for a small table') FROM warnings;
INSERT INTO items SELECT FROM generate_series(1, 40000);
SELECT test.equal(string_agg(check_name, ' '), 'index') FROM warnings;
SELECT hint FROM warnings \gexec
SELECT test.equal(count(*), 0, 'findings after the hint') FROM warnings;
