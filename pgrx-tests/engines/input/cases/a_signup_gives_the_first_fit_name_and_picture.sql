-- modules: none
-- signup_name and signup_picture read 1,000 random sign-up metadata documents and a few odd ones.
-- Their results are compared with equivalent SQL expressions.
SET search_path = community_core, public;
SELECT setseed(0.62);
CREATE FUNCTION test.random_value() RETURNS jsonb LANGUAGE sql AS $$
    SELECT CASE WHEN random() < 0.1 THEN (ARRAY['7', 'null', '["a"]', '{"name": "a"}'])[1 + floor(4 * random())]::jsonb
                ELSE to_jsonb(string_agg((ARRAY['a', 'é', '@', '.', ' ', E'\n', 'b@c', '.d', 'javascript:', repeat('ö', 999)])
                                         [1 + floor(10 * random())], '')) END
    FROM generate_series(0, floor(7 * random())::integer)
$$;
CREATE TABLE public.signups AS
SELECT jsonb_object_agg(key, test.random_value()) FILTER (WHERE random() < 0.4) AS metadata
FROM generate_series(1, 1000) AS n, unnest('{full_name,name,display_name,user_name,preferred_username,avatar_url,picture}'::text[]) AS key
GROUP BY n
UNION ALL VALUES ('"name"'::jsonb), ('["name", "Ada"]'), ('{}'), ('null'),
                 (jsonb_build_object('name', repeat('語', 30000), 'picture', repeat('語', 30000)));
SELECT test.equal(signup_name(metadata), clean_value('name', left(coalesce(
           signup_name_field(metadata, 'full_name'), signup_name_field(metadata, 'name'), signup_name_field(metadata, 'display_name'),
           signup_name_field(metadata, 'user_name'), signup_name_field(metadata, 'preferred_username')), 100)), metadata::text),
       test.equal(signup_picture(metadata), clean_value('link 2000', signup_text(metadata, '{avatar_url,picture}')), metadata::text)
FROM signups;
SELECT test.holds(count(*) >= 10, 'some names are addresses') FROM signups
WHERE signup_field(metadata, 'full_name') IS DISTINCT FROM signup_name_field(metadata, 'full_name');
