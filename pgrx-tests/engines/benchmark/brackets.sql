-- The users of salaries.sql, and a function that creates their bracket view and returns its states.
\ir salaries.sql
CREATE FUNCTION brackets(edges numeric[] DEFAULT '{40000,55000,70000,85000,100000}', dimensions text[] DEFAULT '{city}',
    value text DEFAULT 'salary', consent text DEFAULT 'shares', name text DEFAULT 'ranges', target regclass DEFAULT 'users',
    subject text DEFAULT 'id', k integer DEFAULT 5) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(state, people)
    FROM community_core.create_bracket_view(name, target, subject, value, consent, edges, dimensions, k)
$$;
