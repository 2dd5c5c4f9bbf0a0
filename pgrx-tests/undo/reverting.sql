-- Functions for the tests of revert_changes. They revert the latest request of `mistake`.
\ir offers.sql

CREATE FUNCTION revert(target text, confirm text[] DEFAULT '{}', dry_run boolean DEFAULT false) RETURNS text LANGUAGE sql
RETURN format('SELECT * FROM community_core.revert_changes(%L, NULL, %L, %L, %L)', target, currval('requests'), dry_run, confirm);

-- Runs a revert, and returns its lines in sorted order, such as "notes 3 {language} changed since by 31".
CREATE FUNCTION lines(statement text, OUT lines text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format($q$SELECT string_agg(line, '; ' ORDER BY line COLLATE "C")
                      FROM (%s) r, concat_ws(' ', substr(table_name, 8), key, nullif(columns, '{}'), outcome, 'by ' || later_actor) AS line$q$,
                   statement) INTO lines;
END $$;

CREATE FUNCTION preview(target text) RETURNS text LANGUAGE sql RETURN lines(revert(target, dry_run => true));

-- Runs a statement as a person, outside the request.
CREATE PROCEDURE later(actor text, statement text) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('community_core.audit_context', 'later', true),
            set_config('request.jwt.claims', jsonb_build_object('sub', actor)::text, true);
    EXECUTE statement;
    COMMIT;
END $$;
