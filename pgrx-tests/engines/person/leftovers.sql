\ir ../../support/hints.sql
SET search_path = public, community_core;

-- Runs the daily search, and returns each table with its departed and its unknown entries.
CREATE FUNCTION test.leftovers() RETURNS text LANGUAGE sql AS $$
    CALL test.let_a_day_pass();
    SELECT run_maintenance_task('find_leftovers public_audit.audit_log');
    SELECT coalesce(string_agg(substr(object, 8) || regexp_replace(detail, '.*: (\d+)\D+(\d+).*', ' \1/\2'), ', ' ORDER BY object COLLATE "C"), '')
    FROM status() WHERE check_name = 'personal_data_in_log';
$$;

CREATE PROCEDURE test.delete_unnoticed(person bigint) LANGUAGE plpgsql AS $$
BEGIN
    ALTER TABLE users DISABLE TRIGGER "Person_deleted";
    DELETE FROM users WHERE id = person;
    ALTER TABLE users ENABLE TRIGGER "Person_deleted";
END $$;

-- Returns the values of the columns "body" that the log still has.
CREATE FUNCTION test.bodies() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    RETURN (SELECT string_agg(DISTINCT body COLLATE "C", ' ' ORDER BY body COLLATE "C")
            FROM public_audit.audit_log, unnest(ARRAY[old_data ->> 'body', new_data ->> 'body']) AS body);
END $$;
