-- The survey recipe of earlier manuals, which empties a continuous benchmark after each round. The answers are invented.
CREATE TABLE employees (id bigint PRIMARY KEY, team text NOT NULL);
CREATE TABLE consents (user_id bigint REFERENCES employees ON DELETE CASCADE, category text, enabled boolean, PRIMARY KEY (user_id, category));
CREATE TABLE rounds (number integer PRIMARY KEY, state text NOT NULL DEFAULT 'open');
-- The team is stored with the answer, so that a transfer changes no earlier round.
CREATE TABLE answers (
    employee_id bigint REFERENCES employees ON DELETE CASCADE,
    round integer REFERENCES rounds,
    question text,
    team text NOT NULL,
    stars integer NOT NULL CHECK (stars BETWEEN 1 AND 5),
    given_at timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (employee_id, round, question));

CREATE SCHEMA engines;
-- The source reads a round only inside close_round, so no other session sees a row of the benchmark's view.
SELECT community_core.create_benchmark('engines.survey',
    $$SELECT employee_id AS subject, stars AS value, given_at AS observed_at, question || '/' || round AS series, team
      FROM answers JOIN rounds ON number = round WHERE state = 'closing'$$,
    dimensions => '{team}', consent => 'consents', watch => '{"answers": "employee_id"}', minimum => 1, maximum => 5);
CREATE TABLE results (LIKE engines.survey, UNIQUE NULLS NOT DISTINCT (series, team));
CREATE VIEW trend AS
SELECT split_part(series, '/', 1) AS question, split_part(series, '/', 2)::integer AS round, team, contributors, average FROM results;

CREATE PROCEDURE close_round(wanted integer) LANGUAGE plpgsql AS $$
BEGIN
    UPDATE rounds SET state = 'closing' WHERE number = wanted AND state = 'open';
    IF NOT FOUND THEN
        RAISE 'round % is not open', wanted;
    END IF;
    PERFORM community_core.refresh_benchmark('engines.survey', full => true);
    INSERT INTO results TABLE engines.survey;
    IF NOT FOUND THEN
        RAISE 'round % has too few differing answers, or a refresh is running', wanted;
    END IF;
    UPDATE rounds SET state = 'closed' WHERE number = wanted;
    PERFORM community_core.refresh_benchmark('engines.survey', full => true);
END $$;

INSERT INTO employees SELECT n, CASE WHEN n <= 9 THEN 'Finance' WHEN n <= 21 THEN 'Support' WHEN n <= 36 THEN 'Sales' ELSE 'Product' END
FROM generate_series(1, 60) AS n;
INSERT INTO consents SELECT id, 'benchmarks', true FROM employees;
INSERT INTO rounds SELECT generate_series(1, 7);

-- Support grows unhappy with its workload, the tools get better, and Finance likes its manager.
SELECT setseed(0.5);
INSERT INTO answers (employee_id, round, question, team, stars)
SELECT id, number, question, team, least(5, greatest(1, round(3 * random() - 1.5 + CASE
    WHEN (question, team) = ('manager', 'Finance') THEN 3 + id % 3
    WHEN (question, team) = ('workload', 'Support') THEN 4.4 - 0.4 * number
    WHEN question = 'tools' THEN 2.2 + 0.3 * number
    ELSE 3.6 END)))
FROM employees, rounds, unnest('{manager,tools,workload}'::text[]) AS question;

-- The seventh round is still open.
SELECT format('CALL close_round(%s)', number) FROM generate_series(1, 6) AS number \gexec
