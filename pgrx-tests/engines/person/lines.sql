-- Defines the lines of the statement in the hints of status(), and a function that answers the line of a table.
CREATE VIEW test.lines AS
SELECT place, replace(found[1], '''''', '''') AS t, found[2] AS c, found[3] AS note
FROM regexp_matches((SELECT string_agg(hint, E'\n') FROM community_core.status() WHERE check_name = 'personal_data'),
                    $$^    \('(.*)', '(.*)', NULL, '(.*)'\),?$$ || '$', 'gn') WITH ORDINALITY AS line (found, place);
CREATE FUNCTION test.listed() RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(replace(t || ':' || c, 'public.', ''), ' ' ORDER BY place) FROM test.lines);
CREATE FUNCTION test.reply(name text, answer text) RETURNS void LANGUAGE sql AS $$
    SELECT test.equal(count(community_core.declare_rows(t, c, answer)), 1, 'lines for ' || name) FROM test.lines WHERE t = 'public.' || name
$$;
GRANT SELECT ON test.lines TO PUBLIC;
