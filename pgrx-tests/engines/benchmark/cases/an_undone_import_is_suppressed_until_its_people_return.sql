-- modules: none
-- A mistaken UPDATE changes salaries in city 1, a refresh publishes them, and the UPDATE is undone.
\ir ../clock.sql
\ir ../salaries.sql
SELECT setseed(0.1), publish(dimensions => '{city}');
SELECT test.show_rough_rows('pay');
CREATE VIEW shown AS
SELECT string_agg(contributors || ' at ' || average, ', ' ORDER BY city) FROM pay WHERE city IS NOT NULL;
CREATE PROCEDURE import_and_undo(factor numeric, last_id integer DEFAULT 60) LANGUAGE plpgsql AS $$
BEGIN
    UPDATE users SET salary = salary * factor WHERE city = 'city 1' AND id <= last_id;
    CALL refresh('40 days', 'pay');
    PERFORM test.holds(min(average) <> 70000, 'the import is published') FROM pay WHERE city = 'city 1';
    UPDATE users SET salary = 40000 + 1000 * id;
    CALL refresh('1 day', 'pay');
END $$;

CALL import_and_undo(0.01);
SELECT test.equal((TABLE shown), '30 at 71000', 'only the other city is left');
CALL refresh('31 days', 'pay');
SELECT test.equal((TABLE shown), '30 at 71000, 30 at 70000', 'after the cooldown');

CALL import_and_undo(100, last_id => 36);
SELECT test.equal((TABLE shown), '30 at 71000', 'a partial import, with three people of each block');
CALL refresh('31 days', 'pay');

CALL import_and_undo(1.5);
SELECT test.equal(min(contributors), 30, 'people after a moderate change') FROM pay WHERE city = 'city 1';
CALL refresh('31 days', 'pay');

CALL import_and_undo(0, last_id => 24);
SELECT test.equal(min(contributors), 30, 'people after a return from zero') FROM pay WHERE city = 'city 1';
