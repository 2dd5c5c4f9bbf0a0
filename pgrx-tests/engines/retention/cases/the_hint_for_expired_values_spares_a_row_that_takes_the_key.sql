-- modules: none
-- The application has deleted an expired cart. A new one takes its key after the hint has chosen the entries.
SET search_path = public, community_core;
CREATE TABLE carts (visitor text PRIMARY KEY, body text, made_at timestamptz);
SELECT audit_tables();
INSERT INTO carts VALUES ('a', 'old', '2020-01-01');
DELETE FROM carts;
SELECT create_retention_policy('carts', 'made_at', '7 days', 'delete');
\ir ../../person/removal_functions.sql
CREATE FUNCTION test.take(key text) RETURNS text LANGUAGE sql AS $$ INSERT INTO public.carts VALUES (key, 'fresh', now()) RETURNING visitor $$;

SELECT hint FROM status() WHERE check_name = 'retention_copies' \gset
SELECT test.holds(:'hint' ~ ', k.key, ');
SELECT replace(:'hint', ', k.key, ', ', test.take(k.key), ') \gexec
SELECT test.equal(test.logged('body'), 'fresh');
