-- modules: none
-- PostgreSQL evaluates 'now' and 'today' when it parses them. Each call runs in a second session,
-- whose warnings are counted.
CREATE TABLE shops (id int PRIMARY KEY, n int DEFAULT 0);
CREATE TABLE offers (id int PRIMARY KEY, shop_id int REFERENCES shops, ends timestamptz, day date, label text, today boolean);
CREATE PROCEDURE freeze_times() LANGUAGE sql SET search_path = public, community_core AS $body$
    SELECT create_rollup('shops', 'n', 'count(*)', 'offers', filter => $$label = 'now' AND ends > 'NOW'$$);
    SELECT create_rollup('shops', 'n', $$count(*) FILTER (WHERE ends > 'today 10:00')$$, 'offers');
    SELECT create_rollup('shops', 'n', $$sum(day - date 'tomorrow')$$, 'offers');
    SELECT create_counter('offers', 'shop_id', 'shops', 'n', filter => 'day > $$yesterday$$');
    SELECT create_retention_policy('offers', 'ends', '1 day', 'delete', condition => $$day < 'today'$$);
    SELECT benchmark_table('shares', 'offers', 'id', 'today', $$ends > 'now'$$, dry_run => true);
$body$;
\set said `psql -qX -c 'CALL freeze_times()' 2>&1`
SELECT test.equal(string_agg(found[1] || ' ' || found[2], ', '), 'now filter, today aggregate, tomorrow aggregate, yesterday filter, today condition, now consent', :'said')
FROM regexp_matches(:'said', 'WARNING: +the literal "(\w+)" in argument "(\w+)"', 'g') AS found;

-- The hint suggests a column or an explicit date. Strings are not times.
CREATE INDEX ON offers (shop_id);
CREATE PROCEDURE follow_hint() LANGUAGE sql AS $body$
    SELECT community_core.create_rollup('shops', 'n', $$count(*) FILTER (WHERE today AND label IN ('now', 'it''s today'))$$, 'offers',
                                        filter => $$ends > '2026-01-01' -- for now$$);
$body$;
\set said `psql -qX -c 'CALL follow_hint()' 2>&1`
SELECT test.equal(:'said', '');
