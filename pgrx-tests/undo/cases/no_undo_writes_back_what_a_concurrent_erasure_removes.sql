-- modules: none
-- slow
-- A script clears the phone numbers of three members. One of the four calls restores them in a second session, while a random member
-- is anonymized and erased. The call is repeated if it fails. The model: her number is gone for good, and the others are back.
\ir ../reverting.sql
\ir ../../support/race.sql
CREATE TABLE members (id bigint PRIMARY KEY, name text, phone text);
SELECT audit_tables(), declare_people('members');

CREATE PROCEDURE play(rounds int) LANGUAGE plpgsql AS $$
DECLARE
    erased int;
    logged text;
    call text;
    anonymize text;
    erase text;
BEGIN
    FOR round IN 1 .. rounds LOOP
        INSERT INTO members SELECT n, 'Ada', 'phone ' || n || '.' FROM generate_series(3 * round, 3 * round + 2) n;
        CALL mistake('job', format('UPDATE members SET phone = NULL WHERE id >= %s', 3 * round));
        erased := 3 * round + pick(3);
        SELECT entry INTO logged FROM audit_feed('members', erased::text) LIMIT 1;
        call := format('SELECT count(*) FROM (%s) r', CASE round % 4
            WHEN 0 THEN revert('members', '{partial}')
            WHEN 1 THEN undo()
            WHEN 2 THEN format($s$SELECT community_core.undo_transaction('members', %L)$s$, logged)
            ELSE format($s$SELECT community_core.restore_row('members', %L, %L, before => true)$s$, erased, logged) END);
        anonymize := format($s$UPDATE members SET name = 'former member' WHERE id = %s$s$, erased);
        erase := format($s$SELECT erase_person('members', %L)$s$, erased);

        CASE pick(3)
            WHEN 0 THEN CALL test.race(anonymize, call, erase);
            WHEN 1 THEN CALL test.race(erase, call);
            ELSE
                PERFORM test.dblink_exec('other', 'BEGIN ISOLATION LEVEL REPEATABLE READ; DO $s$ BEGIN END $s$');
                EXECUTE erase;
                COMMIT;
                CALL test.race('SELECT', call);
                PERFORM test.dblink_exec('other', 'COMMIT');
        END CASE;
        PERFORM test.holds(error ~ 'erased|could not serialize|must be confirmed', format('%s gives %s', call, error)) FROM test.other;

        PERFORM lines(revert('members', '{partial}'));
        PERFORM test.equal(phone, CASE WHEN id <> erased THEN 'phone ' || id || '.' END, call) FROM members WHERE id >= 3 * round;
        PERFORM test.equal(count(*), 0, 'entries with her number') FROM public_audit.audit_log l WHERE l::text LIKE '%phone ' || erased || '.%';
    END LOOP;
END $$;

SET client_min_messages = error;
SELECT setseed(0.15);
CALL play(test.short_or_long(12, 200));
