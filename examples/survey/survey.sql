-- A staff survey with three questions and a trend over six rounds. The answers are invented.
-- Run it in an empty database that has the extension. docs/surveys.md explains each choice.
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

-- The published results. Grant readers only this table. A row without a team is the total of its question.
CREATE TABLE trend (
    question text, round integer REFERENCES rounds, team text, contributors bigint, average numeric,
    UNIQUE NULLS NOT DISTINCT (question, round, team));

CREATE PROCEDURE close_round(wanted integer) LANGUAGE plpgsql AS $$
BEGIN
    -- Publishing a round twice would reveal the people whom only one publication includes.
    UPDATE rounds SET state = 'closed' WHERE number = wanted AND state = 'open';
    IF NOT FOUND THEN
        RAISE 'round % is not open', wanted;
    END IF;
    INSERT INTO trend
    SELECT dimensions ->> 'series', wanted, dimensions ->> 'team', contributors, average
    FROM community_core.benchmark_once(
        format($source$SELECT employee_id AS subject, stars AS value, enabled AS consent, question AS series, team
                       FROM answers JOIN consents ON user_id = employee_id AND category = 'benchmarks'
                       WHERE round = %L$source$, wanted),
        dimensions => '{team}', minimum => 1, maximum => 5);
    IF NOT FOUND THEN
        RAISE 'round % has too few differing answers', wanted;
    END IF;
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
