-- Lists of requests, one a line: the caller, the statement, and remarks.
--   caller      a person's number, guest or service
--   statement   {7} is the id of number 7. "name := …" keeps the first value that it returns, as {name}.
--   remarks     "grows: why" allows it to read more on a larger site; "plans: why" to plan again in each call.
CREATE TABLE test.requests (place serial PRIMARY KEY, module text, caller text, statement text, remarks text);

CREATE PROCEDURE test.add_requests(module text, lines text) LANGUAGE sql AS $$
    INSERT INTO test.requests (module, caller, statement, remarks)
    SELECT module, trim(split_part(line, ' | ', 1)), split_part(line, ' | ', 2), split_part(line, ' | ', 3)
    FROM regexp_split_to_table(regexp_replace(lines, '\n +', ' ', 'g'), '\n') AS line WHERE line <> ''
$$;

CREATE FUNCTION test.with_ids(statement text) RETURNS text LANGUAGE sql
RETURN regexp_replace(regexp_replace(statement, '\{(\d+)\}', '{000000000000\1}', 'g'),
                      '\{\d*(\d{12})\}', '''00000000-0000-4000-8000-\1''::uuid', 'g');

CREATE FUNCTION test.begin_request(module text, caller text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    role CONSTANT text := CASE caller WHEN 'guest' THEN 'anon' WHEN 'service' THEN 'service_role' ELSE 'authenticated' END;
BEGIN
    PERFORM set_config('search_path', module, true), set_config('role', role, true),
            set_config('request.jwt.claims', json_build_object('role', role, 'sub', test.id(substring(caller FROM '\d+')::bigint),
                                                               'email', caller || '@example.org')::text, true);
END
$$;
