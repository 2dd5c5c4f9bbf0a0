-- Benchmarks of one table and of views: a window function, a subquery, DISTINCT ON, and a consent in JSON with GROUP BY.
-- Each has tables of its own, so that an operation concerns one of them.
CREATE SCHEMA side;
DO $$
DECLARE
    shape text;
BEGIN
    FOREACH shape IN ARRAY '{plain, ranked, latest, picked, billed}'::text[] LOOP
        EXECUTE format('CREATE TABLE %1$s (id int PRIMARY KEY, town text, wage int, shares boolean, settings jsonb);
                        CREATE TABLE %1$s_rows (id serial PRIMARY KEY, member_id int NOT NULL REFERENCES %1$s, agreed boolean, amount int);
                        CREATE INDEX ON %1$s_rows (member_id, id)', shape);
    END LOOP;
END $$;
CREATE VIEW ranked_view WITH (security_invoker) AS
WITH r AS (SELECT *, row_number() OVER (PARTITION BY member_id ORDER BY id DESC) AS place FROM ranked_rows)
SELECT m.id, town, wage, agreed FROM ranked m LEFT JOIN r ON r.member_id = m.id AND place = 1;
CREATE VIEW latest_view WITH (security_invoker) AS
SELECT id, town, wage, (SELECT agreed FROM latest_rows WHERE member_id = m.id ORDER BY id DESC LIMIT 1) AS agreed FROM latest m;
CREATE VIEW picked_view WITH (security_invoker) AS
SELECT m.id, town, wage, agreed FROM picked m
JOIN (SELECT DISTINCT ON (member_id) * FROM picked_rows ORDER BY member_id, id DESC) r ON r.member_id = m.id;
CREATE VIEW billed_view WITH (security_invoker) AS
SELECT m.id, town, r.amount AS wage, settings ->> 'statistics' = 'true' AS agreed FROM billed m
JOIN (SELECT member_id, avg(amount) AS amount FROM billed_rows GROUP BY member_id) r ON r.member_id = m.id;
CREATE TABLE monthly (id int, month int, hours int, shares boolean, PRIMARY KEY (id, month));
-- data
INSERT INTO monthly SELECT n, month, 100 + n % 80, true FROM generate_series(1, <n>) n, generate_series(1, 2) month;
INSERT INTO plain SELECT n, 'town ' || n % 4, 3000 + n * 37 % 2000, n % 9 > 0, jsonb_build_object('statistics', n % 9 > 0) FROM generate_series(1, <n>) n;
INSERT INTO ranked TABLE plain; INSERT INTO latest TABLE plain; INSERT INTO picked TABLE plain; INSERT INTO billed TABLE plain;
INSERT INTO plain_rows (member_id, agreed, amount) SELECT id, shares, wage FROM plain;
INSERT INTO ranked_rows TABLE plain_rows; INSERT INTO latest_rows TABLE plain_rows; INSERT INTO picked_rows TABLE plain_rows; INSERT INTO billed_rows TABLE plain_rows;
-- operations
first: SELECT community_core.benchmark_brackets('side.hours', 'monthly', 'id', 'hours', 'shares', period => 'month')
first: SELECT community_core.benchmark_table('side.plain_pay', 'plain', 'id', 'wage', 'shares', '{town}')
first: SELECT community_core.benchmark_table('side.' || shape || '_pay', (shape || '_view')::regclass, 'id', 'wage', 'agreed', '{town}') FROM unnest('{ranked, latest, picked, billed}'::text[]) shape
all: UPDATE ranked SET wage = wage + 10 WHERE id % 10 = <i>
all: UPDATE latest SET wage = wage + 10 WHERE id % 10 = <i>
all: SELECT community_core.drop_benchmark('side.billed_pay'), community_core.forget_rules('billed_rows'); SELECT community_core.benchmark_table('side.billed_pay', 'billed_view', 'id', 'wage', 'agreed', '{town}')
all: UPDATE picked SET wage = wage + 10 WHERE id % 10 = <i>
all: SELECT community_core.refresh_benchmark('side.billed_pay', "full" => true)
-- For a tenth of the people, the planner changes from lookups to one scan between the two sizes. Both are linear.
all: UPDATE billed_rows SET amount = amount + 10 WHERE id % 2 = <i> % 2
all: SELECT community_core.benchmark_table('side.ranked_pay', 'ranked_view', 'id', 'wage', 'agreed', '{town}')
all: SELECT community_core.benchmark_table('side.plain_pay', 'plain', 'id', 'wage', 'shares', '{town}')
one: UPDATE plain SET wage = wage + 1 WHERE id = <i>
one: UPDATE plain SET shares = false WHERE id = <i>
one: INSERT INTO ranked_rows VALUES (-<i>, <i>, true)
one: UPDATE latest_rows SET agreed = false WHERE id = <i>
one: UPDATE picked SET wage = wage + 1 WHERE id = <i>
one: INSERT INTO billed_rows VALUES (-<i>, <i>, true, 100)
all: UPDATE plain SET shares = false WHERE id % 20 = <i>; SELECT * FROM side.plain_pay
all: UPDATE plain SET wage = wage + 500 WHERE id % 10 = <i>; SELECT community_core.refresh_benchmark('side.plain_pay')
all: UPDATE ranked SET wage = wage + 500 WHERE id % 10 = <i>; SELECT community_core.refresh_benchmark('side.ranked_pay')
all: SELECT community_core.refresh_benchmark('side.latest_pay', "full" => true)
all: SELECT community_core.benchmark_coverage('side.plain_pay'), community_core.benchmark_accuracy('side.picked_pay')
all: SELECT community_core.benchmark_once('SELECT id AS subject, wage AS value, shares AS consent, town FROM plain', '{town}')
all: SELECT community_core.create_bracket_view('side.rates', 'plain_rows', 'id', 'amount', 'agreed', '{3000,3500,4000,4500,5000}'); SELECT * FROM side.rates
all: CALL community_core.maintain()
all: SELECT community_core.status()
one: UPDATE monthly SET hours = hours + 9 WHERE id = <i>; SELECT community_core.benchmark_histogram('side.hours'), community_core.benchmark_position_of('side.hours', '<i>')
all: UPDATE monthly SET hours = hours + 9 WHERE id % 10 = <i>; SELECT community_core.refresh_benchmark('side.hours')
