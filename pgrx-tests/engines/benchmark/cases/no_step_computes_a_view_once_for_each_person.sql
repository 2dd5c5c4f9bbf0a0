-- modules: none
-- slow
-- Views of 600 members have a subquery that PostgreSQL computes for everybody, and a consent that it expects in few rows.
-- A function counts the rows that the subquery reads.
CREATE TABLE members (id integer PRIMARY KEY, town text, wage integer, settings jsonb);
INSERT INTO members SELECT n, 'town ' || n % 2, 3000 + n * 37 % 2000, jsonb_build_object('shares', n % 7 > 0) FROM generate_series(1, 600) AS n;
CREATE TABLE answers (id serial PRIMARY KEY, member_id integer NOT NULL REFERENCES members, agreed boolean, amount integer);
CREATE INDEX ON answers (member_id, id);
INSERT INTO answers (member_id, agreed, amount) SELECT id, id % 7 > 0, wage FROM members;
\ir ../reads.sql
CREATE VIEW ranked WITH (security_invoker) AS
SELECT m.id, town, wage, agreed FROM members m LEFT JOIN (
    SELECT *, row_number() OVER (PARTITION BY member_id ORDER BY id DESC) AS place FROM answers WHERE counted(id)) a ON member_id = m.id AND place = 1;
CREATE VIEW grouped WITH (security_invoker) AS
SELECT m.id, town, wage + amount - 3000 AS wage, settings ->> 'shares' = 'true' AS agreed FROM members m
JOIN (SELECT member_id, max(amount) AS amount FROM answers WHERE counted(id) GROUP BY 1) a ON member_id = m.id;
SET client_min_messages = error;

-- Each view runs without statistics first, and then with them.
SELECT step FROM unnest('{SELECT,ANALYZE}'::text[]) WITH ORDINALITY AS prepared (preparation, pass),
    unnest('{ranked,grouped}'::text[]) AS view, unnest(ARRAY[
    preparation,
    format('CALL reads_at_most(15 * 600, %L)',
           format($$SELECT community_core.benchmark_table('figures', %L, 'id', 'wage', 'agreed', '{town}', 5, 0, 6900)$$, view)),
    $$CALL reads_at_most(3 * 600, 'UPDATE members SET wage = wage + 1 WHERE id % 10 = 0')$$,
    $$CALL reads_at_most(4 * 600, 'SELECT community_core.refresh_benchmark(''figures'')')$$,
    $$CALL reads_at_most(10, 'UPDATE members SET wage = wage + 1 WHERE id = 1')$$,
    $$CALL reads_at_most(10 * 600, 'SELECT community_core.refresh_benchmark(''figures'', full => true)')$$,
    $$CALL reads_at_most(3 * 600, 'SELECT FROM community_core.status()')$$,
    $$SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('members'), community_core.forget_rules('answers')$$]) WITH ORDINALITY AS steps (step, place)
ORDER BY pass, view, place \gexec

-- A second row with a refusal still excludes a person, even if it has no value.
CREATE VIEW repeated WITH (security_invoker) AS SELECT member_id AS id, amount, agreed FROM answers;
SELECT community_core.benchmark_table('figures', 'repeated', 'id', 'amount', 'agreed');
INSERT INTO answers (member_id, agreed) VALUES (1, false);
SELECT test.equal(array_agg(subject), '{1}'::bigint[], 'withdrawn people') FROM figures_withdrawn;
SELECT community_core.refresh_benchmark('figures', full => true);
SELECT test.equal(count(*), 0, 'rows of that person') FROM figures_people WHERE subject = 1;
