-- modules: none
-- slow
\ir ../salaries.sql
SET community_core.side_schema = 'side';
SELECT publish();
RESET community_core.side_schema;
ALTER TABLE users RENAME salary TO "Wage";
ALTER TABLE users RENAME shares TO agreed;
SELECT test.equal(publish('Wage', 'agreed'), '{"included": 60}'), test.equal(to_regclass('public.pay'), NULL);
BEGIN;
DROP VIEW side.pay_source;
ALTER TABLE users ALTER "Wage" TYPE numeric;
SELECT test.equal(publish('Wage', 'agreed'), '{"included": 60}');
DROP VIEW side.pay_source, side.pay_consents;
ALTER TABLE users ALTER id TYPE bigint;
SELECT test.equal(publish('Wage', 'agreed'), '{"included": 60}');
COMMIT;

-- A copy with another type of id replaces the table.
BEGIN;
ALTER TABLE users RENAME TO former_users;
CREATE TABLE users AS SELECT id::integer, "Wage", agreed FROM former_users;
CREATE UNIQUE INDEX ON users (id);
SET LOCAL community_core.side_schema = 'side';
SELECT test.equal(publish('Wage', 'agreed'), '{"included": 60}');
DROP TABLE former_users;
COMMIT;

RESET ROLE;
ALTER TABLE users OWNER TO CURRENT_USER;
SELECT test.equal(count(*), 0) FROM warnings;
SELECT 'side.pay'::regclass::oid AS dumped \gset
\! dump=$(pg_dump --no-comments -n public -n side) && psql -qX -c 'DROP SCHEMA public, side CASCADE' && printf '%s\n' "$dump" | psql -qX -o /dev/null
SELECT test.holds('side.pay'::regclass <> :dumped), test.equal(publish('Wage', 'agreed'), '{"included": 60}');
DELETE FROM users WHERE id = 1;
SELECT test.equal(max(contributors), 55) FROM side.pay;
SELECT community_core.drop_benchmark('side.pay');
SELECT test.equal(count(*), 0) FROM pg_class WHERE relnamespace = 'side'::regnamespace;

-- A consent view of the user's outlasts its benchmark.
CREATE VIEW pay_consents WITH (security_invoker) AS SELECT id AS user_id, 'benchmarks' AS category, agreed AS enabled FROM users;
SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, id AS value, now() AS observed_at FROM users',
    consent => 'pay_consents', watch => '{"users": "id"}');
SELECT community_core.drop_benchmark('pay');
SELECT test.equal(count(*), 59) FROM pay_consents;
