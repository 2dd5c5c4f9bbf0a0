-- modules: none
-- json_changes compares NULLs, deeply nested objects and 200 pairs of random documents. A recursive
-- PL/pgSQL function gives the expected result for the random pairs.
SET search_path = public, community_core;
CREATE FUNCTION document(depth int) RETURNS jsonb LANGUAGE plpgsql AS $$
BEGIN
    IF depth = 0 OR random() < 0.2 THEN
        RETURN ('[null, 1, "1", [], [{"a": 1}]]'::jsonb) -> floor(random() * 5)::int;
    END IF;
    RETURN (SELECT coalesce(jsonb_object_agg(key, document(depth - 1)), '{}') FROM unnest('{aa, b, ""}'::text[]) key WHERE random() < 0.7);
END $$;
CREATE FUNCTION model(a jsonb, b jsonb, path text[]) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
    IF jsonb_typeof(a) = 'object' AND jsonb_typeof(b) = 'object' THEN
        RETURN QUERY SELECT model(a -> key, b -> key, path || key) FROM (SELECT jsonb_object_keys(a || b) ORDER BY 1) keys (key);
    ELSIF a IS DISTINCT FROM b THEN
        RETURN NEXT (path, a, b)::text;
    END IF;
END $$;

SET ROLE pg_monitor;
SELECT test.equal((SELECT string_agg(c::text, ' ') FROM json_changes(a::jsonb, b::jsonb) c), wanted) FROM (VALUES
    (NULL, NULL, NULL), (NULL, '{}', '({},,{})'), ('null', NULL, '({},null,)'), ('{"a": [1.0]}', '{"a": [1]}', NULL),
    ('{"aa": null, "b": 1}', '{"b": null}', '({aa},null,) ({b},1,null)')) AS pair (a, b, wanted);
SELECT test.equal(array_agg(cardinality(path) || ' ' || new_value), ARRAY['32 {"k": 2}'])
FROM json_changes((repeat('{"k": ', 33) || 1 || repeat('}', 33))::jsonb, (repeat('{"k": ', 33) || 2 || repeat('}', 33))::jsonb);
SELECT setseed(0.3);
SELECT test.equal(ARRAY(SELECT c::text FROM json_changes(a, b) c), ARRAY(SELECT model(a, b, '{}')))
FROM (SELECT document(3), document(3) FROM generate_series(1, 200)) AS pair (a, b);
