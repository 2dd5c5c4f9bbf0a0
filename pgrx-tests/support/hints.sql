-- Returns the calls in one comment of a hint of status().
CREATE FUNCTION test.offered(hint text, number integer) RETURNS text
LANGUAGE sql RETURN (ARRAY(SELECT found[1] FROM regexp_matches(hint, '/\* .*?: (SELECT .*?) \*/', 'g') AS found))[number];

CREATE PROCEDURE test.let_a_day_pass() SECURITY DEFINER
LANGUAGE sql AS $$ UPDATE community_state.daily_check SET checked_at = checked_at - interval '1 day' $$;
