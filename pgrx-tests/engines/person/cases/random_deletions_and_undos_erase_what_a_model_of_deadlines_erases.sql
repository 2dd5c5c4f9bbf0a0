-- modules: none
-- slow
-- Three ids are given to new people again and again. People are deleted and restored, and days pass.
-- The model knows each person's deadline, and the log must have all values of a person until then, and none afterwards.
\ir ../delay.sql
SELECT setseed(0.138);
CREATE TABLE test.model (number serial, id int, days_left int);
DO $$
DECLARE
    person test.model;
    chosen int;
BEGIN
    FOR step IN 1..test.short_or_long(40, 600) LOOP
        chosen := 1 + floor(random() * 3);
        SELECT * INTO person FROM test.model WHERE id = chosen ORDER BY number DESC LIMIT 1;
        IF random() < 0.25 THEN
            PERFORM test.let_days_pass(4), repeat_erasures();
            UPDATE test.model SET days_left = days_left - 4;
        ELSIF person.id IS NOT NULL AND person.days_left IS NULL THEN
            DELETE FROM users WHERE id = chosen;
            UPDATE test.model SET days_left = 7 WHERE number = person.number;
        ELSIF person.days_left > 0 AND random() < 0.5 THEN
            PERFORM undo_transaction('users', test.deletion(chosen));
            UPDATE test.model SET days_left = NULL WHERE number = person.number;
        ELSE
            INSERT INTO test.model (id) VALUES (chosen) RETURNING * INTO person;
            PERFORM test.join(chosen, person.number::text);
        END IF;
        COMMIT;

        PERFORM test.equal(
            ARRAY(SELECT DISTINCT (coalesce(new_data, old_data) ->> 'body') || table_name FROM audit_log WHERE coalesce(new_data, old_data) ? 'body' ORDER BY 1),
            ARRAY(SELECT number || name FROM test.model, unnest('{users,diaries,pages}'::text[]) AS name WHERE coalesce(days_left, 1) > 0 ORDER BY 1),
            'the people in the log after step ' || step);
    END LOOP;
END $$;
SELECT test.holds(count(*) > 2, 'people were erased') FROM test.model WHERE days_left <= 0;
