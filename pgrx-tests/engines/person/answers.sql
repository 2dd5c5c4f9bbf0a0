-- Defines the open questions of status(), and a function that runs the first call of their hints that matches a pattern.
\ir lines.sql
SET search_path = public, community_core;
CREATE VIEW test.asked AS
SELECT coalesce(string_agg(detail, '; '), '') AS detail, string_agg(hint, ';') AS hint FROM status() WHERE check_name = 'personal_data';
CREATE FUNCTION test.answer(pattern text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE (SELECT call[1] FROM test.asked, regexp_matches(hint, 'SELECT community_core[^;\n]*', 'g') call WHERE call[1] ~ pattern LIMIT 1);
END $$;
