-- Functions for the tests of what a revert asks the caller to confirm. They revert the latest request of `mistake`.
SET search_path = public, community_core;
CREATE SEQUENCE requests;
GRANT ALL ON requests TO PUBLIC;

-- Runs each statement in a transaction of its own, as one request.
CREATE PROCEDURE mistake(actor text, VARIADIC statements text[]) LANGUAGE plpgsql AS $$
DECLARE
    request text := nextval('requests');
    statement text;
BEGIN
    FOREACH statement IN ARRAY statements LOOP
        COMMIT;
        PERFORM set_config('community_core.audit_context', request, true),
                set_config('request.jwt.claims', jsonb_build_object('sub', actor)::text, true);
        EXECUTE statement;
    END LOOP;
    COMMIT;
END $$;

CREATE FUNCTION undo(confirm text[] DEFAULT '{}') RETURNS text LANGUAGE sql
RETURN format($$SELECT * FROM community_core.revert_changes('public_audit.audit_log', NULL, %L, false, %L)$$, currval('requests'), confirm);

-- Returns the fields of a statement's error, or NULLs if it succeeds. `offer` has the items to confirm.
CREATE FUNCTION refusal(statement text, OUT state text, OUT detail text, OUT offer text[], OUT hint text, OUT violated text)
LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE statement;
EXCEPTION WHEN object_not_in_prerequisite_state OR integrity_constraint_violation THEN
    GET STACKED DIAGNOSTICS state = RETURNED_SQLSTATE, detail = PG_EXCEPTION_DETAIL, hint = PG_EXCEPTION_HINT, violated = CONSTRAINT_NAME;
    EXECUTE 'SELECT ' || coalesce(substring(hint FROM $p$confirm => (E?'\{.*\}')$p$), 'NULL') INTO offer;
END $$;

-- Runs a revert, and returns the rows of which something stays.
CREATE FUNCTION staying(statement text, OUT rows text[]) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format($q$SELECT ARRAY(SELECT DISTINCT concat_ws(' ', substr(table_name, 8), key) COLLATE "C" FROM (%s) r
                                   WHERE confirm_with = 'partial' ORDER BY 1)$q$, statement) INTO rows;
END $$;

CREATE FUNCTION pick(count int) RETURNS int LANGUAGE sql RETURN floor(random() * count);
