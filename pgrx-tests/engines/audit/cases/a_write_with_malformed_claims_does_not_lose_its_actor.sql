-- modules: none
-- An application sets request.jwt.claims in several wrong and right ways, and writes an audited table.
SET search_path = public, community_core;
CREATE TABLE prices (id serial PRIMARY KEY, claims text);
SELECT audit_changes('prices');
CREATE FUNCTION write_as(claims text) RETURNS void LANGUAGE sql AS $$
    SELECT set_config('request.jwt.claims', claims, true);
    INSERT INTO prices (claims) VALUES (claims);
$$;

SELECT test.fails(format('SELECT write_as(%L)', claims), '22023', '"sub"')
FROM unnest(ARRAY['7', 'ada', '{sub: 7}', '["7"]', '{"Sub": 7}', '{"user_id": 7}', '{"userId": "7", "tenant": 3}', '{"sub": {"id": 7}}']) AS claims;
SELECT test.fails($$SELECT write_as(jsonb_build_object('sub', 7, 'picture', repeat('x', 1100000))::text)$$, '22023', '1 MB');
SELECT test.equal(count(*), 0, 'rows that were written without their actor') FROM prices;

SELECT write_as(claims)
FROM unnest(ARRAY['{"sub": "7"}', '{"sub": 8, "user_id": 8}', '{"sub": null, "user_id": 9}', '', '{}', '{"tenant": 3}', '{"role": "anon", "id": 1}']) AS claims;
SELECT test.equal(array_agg(actor_id ORDER BY id), '{7,8,NULL,NULL,NULL,NULL,NULL}') FROM audit_log;
