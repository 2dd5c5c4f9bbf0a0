-- modules: none
-- slow
-- Each pair of values is published from one view. The second is refused beside the first, and waits after its drop, or neither.
SET client_min_messages = error;
CREATE TABLE currencies (code text PRIMARY KEY, rate numeric);
CREATE TABLE staff (id int PRIMARY KEY, code text REFERENCES currencies, salary int, bonus int, hours int, agreed boolean, extras jsonb,
    hourly_salary int GENERATED ALWAYS AS (salary / hours) STORED, hourly_bonus int GENERATED ALWAYS AS (bonus / hours) STORED);
CREATE TABLE contracts (id int PRIMARY KEY REFERENCES staff, factor numeric);
CREATE TABLE payroll (number text PRIMARY KEY, pension int);
INSERT INTO currencies VALUES ('EUR', 1.1);
INSERT INTO staff SELECT n, 'EUR', 50000 + 1000 * n, 4000 + 300 * n, 30 + n, true, jsonb_build_object('tips', 90 + 9 * n) FROM generate_series(1, 6) AS n;
INSERT INTO contracts SELECT id, 0.8 FROM staff;
INSERT INTO payroll SELECT id, 900 + 70 * id FROM staff;
CREATE VIEW pay WITH (security_invoker) AS
SELECT * FROM staff JOIN currencies USING (code) LEFT JOIN contracts USING (id) LEFT JOIN payroll ON number = id::text;

CREATE FUNCTION outcome(first text, second text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    result text := 'allowed';
BEGIN
    PERFORM community_core.benchmark_table('first', 'pay', 'id', first, 'agreed');
    BEGIN
        PERFORM community_core.benchmark_table('second', 'pay', 'id', second, 'agreed', dry_run => true);
    EXCEPTION WHEN duplicate_object THEN
        result := 'refused';
    END;
    PERFORM FROM first;
    PERFORM community_core.drop_benchmark('first');
    result := result || ', ' || (SELECT state FROM community_core.benchmark_table('second', 'pay', 'id', second, 'agreed'));
    RAISE assert_failure;
EXCEPTION WHEN assert_failure THEN
    RETURN result;
END $$;

SELECT test.equal(outcome(first, second), CASE WHEN is_same THEN 'refused, in cooldown' ELSE 'allowed, included' END, first || ' and ' || second)
FROM (VALUES ('salary * rate', 'bonus * rate', false),
             ('salary / hours', 'CASE WHEN hours > 0 THEN bonus::numeric / hours END', false),
             ('hourly_salary', 'hourly_bonus', false),
             ('salary * rate', 'salary / hours', true),
             ('salary * factor', 'bonus * factor', true),
             ('pension + salary', 'pension + bonus', true),
             ('salary / hours', 'bonus * hours', true),
             ('salary / hours', 'hours', true),
             ('hours', 'hourly_bonus', true),
             ('1000.0 / hours', 'bonus / hours', true),
             ('CASE WHEN agreed THEN 1000.0 / hours END', 'CASE WHEN id > 0 THEN 1000.0 / hours END', true),
             ('CASE WHEN agreed THEN rate END', $$CASE code WHEN 'EUR' THEN rate END$$, true),
             ('bonus / (1.0 / hours)', 'salary / hours', true),
             ('100.0 * salary / (salary + bonus)', '100.0 * salary / (salary + hours)', true),
             ($$(extras ->> 'tips')::int * rate$$, $$(extras ->> 'tips')::int * rate$$, true)) AS pairs (first, second, is_same);

SELECT community_core.create_bracket_view(value, 'staff', 'id', value, 'agreed') FROM unnest('{hourly_salary,hourly_bonus}'::text[]) AS value;
SELECT test.equal(count(*), 0, 'warnings about the bracket views') FROM community_core.status() WHERE (check_name, level) = ('benchmark_overlap', 'warn');
