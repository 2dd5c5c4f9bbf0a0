-- modules: none
-- PostgreSQL evaluates 'now' and 'today' when it parses them, and adds a default argument only when
-- it plans the call.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE shops (id int PRIMARY KEY, n int DEFAULT 0);
CREATE TABLE offers (id int PRIMARY KEY, shop_id int REFERENCES shops, ends timestamptz, day date, label text, today boolean);
CREATE TABLE consents (user_id int, category text, enabled boolean);
SELECT test.fails('SELECT ' || call, '42P17', found) FROM (VALUES
    ($q$create_rollup('shops', 'n', 'count(*)', 'offers', filter => $$label = 'now' AND ends > 'NOW'$$)$q$, '"now" in argument "filter"'),
    ($q$create_rollup('shops', 'n', $$count(*) FILTER (WHERE ends > 'today 10:00')$$, 'offers')$q$, '"today" in argument "aggregate"'),
    ($q$create_rollup('shops', 'n', $$sum(day - date 'tomorrow')$$, 'offers')$q$, '"tomorrow"'),
    ($q$create_counter('offers', 'shop_id', 'shops', 'n', filter => 'day > /* it''s */ $d$yesterday$d$')$q$, '"yesterday"'),
    ($q$create_retention_policy('offers', 'ends', '1 day', 'delete', condition => $$day < 'today'$$)$q$, '"condition"'),
    ($q$create_retention_policy('offers', 'ends', '1 day', 'anonymize', '{"day": "''today''"}')$q$, '"columns"'),
    ($q$benchmark_table('shares', 'offers', 'id', 'today', $$ends > 'now'$$, dry_run => true)$q$, '"consent"'),
    ($q$create_benchmark('shares', $$SELECT id AS subject, id AS value, ends AS observed_at FROM offers WHERE ends > 'now'$$, '{}', 'pay', consent => 'consents')$q$, '"source"')
) AS calls (call, found);

-- The hint suggests a column, an explicit date or now(). Strings and comments are not times.
SELECT create_rollup('shops', 'n', $$count(*) FILTER (WHERE today AND label IN ('now', 'it''s today'))$$, 'offers',
                     filter => $$ends > '2026-01-01' -- not 'now'$$);
SELECT create_retention_policy('offers', 'ends', '1 day', 'delete', condition => 'day < current_date');

CREATE FUNCTION is_open(at timestamptz, as_of timestamptz DEFAULT now()) RETURNS boolean IMMUTABLE LANGUAGE sql RETURN at >= as_of;
CREATE FUNCTION is_shown(yes boolean DEFAULT is_open('2026-01-01'), no boolean DEFAULT false) RETURNS boolean IMMUTABLE LANGUAGE sql RETURN yes AND NOT no;
SELECT test.fails(format($$SELECT create_rollup('shops', 'n', %L, 'offers')$$, aggregate), '42P17', 'can change')
FROM unnest(ARRAY['count(*) FILTER (WHERE is_open(ends))', 'sum(is_shown(no => today)::int)']) AS aggregate;
SELECT create_rollup('shops', 'n', $$count(*) FILTER (WHERE is_open(ends, '2026-01-01') AND is_shown(today))$$, 'offers');
