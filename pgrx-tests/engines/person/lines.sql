-- Defines the tables in the lines of the statement in the hints of status(), and a function that answers for one table.
CREATE VIEW test.lines AS
WITH hints AS MATERIALIZED (SELECT string_agg(hint, E'\n') AS hint FROM community_core.status() WHERE check_name = 'personal_data')
SELECT row_number() OVER (ORDER BY line, number) AS place, line, replace(t, '''''', '''') AS t, coalesce(c, found[2]) AS c, found[3] AS note
FROM hints, coalesce(substring(hint FROM $$string_to_array\(ts, '(,+ )'$$), ', ') AS separator,
     regexp_matches(hint, $$^    \('(.*)', '(.*)', NULL, '(.*)'\),?$$ || '$', 'gn') WITH ORDINALITY AS lines (found, line),
     unnest(string_to_array(found[1], separator), string_to_array(found[2], separator)) WITH ORDINALITY AS keys (t, c, number);
CREATE FUNCTION test.listed() RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(replace(t || ':' || c, 'public.', ''), ' ' ORDER BY place) FROM test.lines);
CREATE FUNCTION test.reply(name text, answer text) RETURNS void LANGUAGE sql AS $$
    SELECT test.equal(count(community_core.declare_rows(t, c, answer)), 1, 'lines for ' || name) FROM test.lines WHERE t = 'public.' || name
$$;
GRANT SELECT ON test.lines TO PUBLIC;
