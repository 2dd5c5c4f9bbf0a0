-- Asserts that a statement is refused with 55000, runs the hint unchanged, and repeats the statement.
CREATE PROCEDURE test.end_refusal(statement text) LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    BEGIN
        EXECUTE statement;
    EXCEPTION WHEN object_not_in_prerequisite_state THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    END;
    PERFORM test.holds(hint IS NOT NULL, 'refused: ' || statement);
    EXECUTE hint;
    EXECUTE statement;
END $$;
