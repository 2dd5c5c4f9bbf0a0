-- Needs offers.sql, and an audited table `members` whose consent is `agreed AND active`.
-- Suspends all members, changes some answers, and undoes the suspension. In the model, a member
-- consents again unless she was the actor or has changed her answer since.
CREATE PROCEDURE undo_random_suspensions(rounds int) LANGUAGE plpgsql AS $$
DECLARE
    actor int;
    changed int[];
    wanted int[];
BEGIN
    FOR round IN 1 .. rounds LOOP
        UPDATE members SET agreed = true, active = true;
        actor := (SELECT min(user_id) FROM members) + pick(8);
        CALL mistake(actor::text, 'UPDATE members SET active = false WHERE pick(2) = 0', 'UPDATE members SET active = false');
        changed := ARRAY(SELECT id FROM members WHERE pick(3) = 0);
        UPDATE members SET pay = pay + 1, agreed = id <> ALL (changed);
        UPDATE members SET agreed = true WHERE pick(2) = 0;
        wanted := ARRAY(SELECT id FROM members WHERE id <> ALL (changed) AND user_id <> actor ORDER BY 1);
        PERFORM refusal(undo(ARRAY['partial', '1 consent', format('%s consents', cardinality(wanted))]));
        PERFORM test.equal(ARRAY(SELECT id FROM members WHERE agreed AND active ORDER BY 1), wanted, 'round ' || round);
    END LOOP;
END $$;
