-- Twenty members of a club, whose ids have the type :id_type. Its tables belong to a role that is no superuser, and the role
-- club_web writes to them. Some are partitioned, and one partition has other column numbers than its parent.
SELECT 'CREATE ROLE ' || role FROM unnest('{club_owner,club_web}'::text[]) AS role WHERE to_regrole(role) IS NULL \gexec
GRANT club_web TO club_owner;
ALTER DATABASE :"DBNAME" OWNER TO club_owner;
SET ROLE club_owner;
CREATE SCHEMA club;
SET search_path = club;
CREATE DOMAIN small_id AS smallint CHECK (VALUE > 0);
CREATE TYPE tier AS ENUM ('free', 'paid');
CREATE FUNCTION id(n integer) RETURNS :id_type LANGUAGE sql IMMUTABLE
RETURN (CASE WHEN :'id_type' = 'uuid' THEN test.id(n)::text ELSE n::text END):::id_type;

CREATE TABLE countries (code char(2) PRIMARY KEY, name text, takes_part boolean DEFAULT true);
CREATE TABLE members (member_id :id_type PRIMARY KEY, club_id integer DEFAULT 1, country char(2) DEFAULT 'NO' REFERENCES countries, income integer,
    tier tier DEFAULT 'paid', shares boolean DEFAULT true, prefs jsonb DEFAULT '{"stats": true}', scopes text[] DEFAULT '{stats}',
    deleted_at timestamptz, is_active boolean GENERATED ALWAYS AS (deleted_at IS NULL) STORED);
CREATE TABLE profiles (profile_id :id_type PRIMARY KEY, member_id :id_type UNIQUE REFERENCES members ON DELETE CASCADE ON UPDATE CASCADE, age integer);
CREATE TABLE permissions (profile_id :id_type, purpose varchar(20) DEFAULT 'stats', valid_until timestamptz DEFAULT 'infinity', PRIMARY KEY (profile_id, purpose));
CREATE TABLE purposes (id integer PRIMARY KEY, code text UNIQUE);
CREATE TABLE answers (id serial, member_id :id_type NOT NULL REFERENCES members ON DELETE CASCADE ON UPDATE CASCADE, club_id integer DEFAULT 1,
    purpose_id integer DEFAULT 1 REFERENCES purposes, granted boolean DEFAULT true) PARTITION BY LIST (granted);
CREATE TABLE answers_yes (granted boolean, purpose_id integer, club_id integer, member_id :id_type NOT NULL, id integer NOT NULL);
ALTER TABLE answers ATTACH PARTITION answers_yes FOR VALUES IN (true);
CREATE TABLE answers_no PARTITION OF answers DEFAULT;
CREATE TABLE opt_outs (member_id :id_type PRIMARY KEY);
CREATE TABLE orders (order_id integer PRIMARY KEY, member_id :id_type REFERENCES members ON DELETE CASCADE ON UPDATE CASCADE, total numeric,
    placed_on date DEFAULT current_date) PARTITION BY HASH (order_id);
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE lines (order_id bigint REFERENCES orders ON DELETE CASCADE, price integer);
CREATE INDEX ON answers (member_id);
CREATE INDEX ON orders (member_id);
CREATE INDEX ON lines (order_id);

INSERT INTO countries VALUES ('NO', 'Norway'), ('SE', 'Sweden');
INSERT INTO purposes VALUES (1, 'stats'), (2, 'mail');
INSERT INTO members (member_id, income) SELECT id(n), 400 + 10 * n FROM generate_series(1, 20) AS n;
INSERT INTO profiles SELECT id(21 - n), id(n), 20 + n % 10 FROM generate_series(1, 20) AS n;
INSERT INTO permissions SELECT profile_id FROM profiles;
INSERT INTO answers (member_id) SELECT member_id FROM members;
INSERT INTO orders SELECT n, id(1 + n % 20), 100 + 5 * n FROM generate_series(1, 40) AS n;
INSERT INTO lines SELECT order_id, total FROM orders;
CREATE VIEW active_members WITH (security_invoker) AS SELECT * FROM members WHERE is_active;
CREATE VIEW consenting_profiles WITH (security_invoker) AS
SELECT p.* FROM profiles p WHERE EXISTS (SELECT FROM permissions c WHERE c.profile_id = p.profile_id AND purpose = 'stats');
GRANT USAGE ON SCHEMA club TO club_web;
GRANT ALL ON ALL TABLES IN SCHEMA club TO club_web;
GRANT ALL ON ALL SEQUENCES IN SCHEMA club TO club_web;

-- The query returns a member's id, value, consent and group. Each of the writes must hide the block of member 7, whose profile
-- has the id 14, or else the whole benchmark. The benchmark is rolled back afterwards.
CREATE FUNCTION follows(query text, VARIADIC writes text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    write text;
BEGIN
    EXECUTE 'CREATE VIEW per_member (id, amount, agrees, place) WITH (security_invoker) AS ' || query;
    PERFORM test.equal(jsonb_object_agg(state, people), '{"included": 20}', query)
    FROM community_core.benchmark_table('figures', 'per_member', 'id', 'amount', 'agrees', '{place}');
    FOREACH write IN ARRAY writes LOOP
        BEGIN
            SET LOCAL ROLE club_web;
            EXECUTE write;
            SET LOCAL ROLE club_owner;
            PERFORM test.holds(coalesce(max(contributors), 0) <= CASE WHEN write ~ 'TRUNCATE' THEN 0 ELSE 15 END, write || ' under ' || query) FROM figures;
            PERFORM test.holds(community_core.refresh_benchmark('figures'), 'the refresh succeeds');
            PERFORM test.equal(ARRAY(SELECT subject::text FROM figures_people ORDER BY 1),
                               ARRAY(SELECT id::text FROM per_member GROUP BY id HAVING bool_and(agrees IS TRUE) AND count(amount) > 0 ORDER BY 1), 'the people after ' || write);
            RAISE SQLSTATE 'UNDO1';
        EXCEPTION WHEN SQLSTATE 'UNDO1' THEN
        END;
    END LOOP;
    RAISE SQLSTATE 'UNDO1';
EXCEPTION WHEN SQLSTATE 'UNDO1' THEN
END $$;
CREATE FUNCTION refuses(query text, pattern text) RETURNS void LANGUAGE sql
RETURN test.fails(format('SELECT follows(%L, %L)', query, 'SELECT'), '22023', pattern);
