-- modules: none
-- A migration turns a varchar into text and back, and the application repeats its unnamed policy.
SET search_path = public, community_core;
CREATE TABLE events (kind varchar(20), made_at timestamptz);
CREATE FUNCTION test.create_policy(condition text) RETURNS text
RETURN create_retention_policy('events', 'made_at', '7 days', 'delete', condition => condition);
SELECT test.create_policy($$kind = 'debug' OR kind IN ('trace', 'ping')$$);
ALTER TABLE events ALTER kind TYPE text;
SELECT test.create_policy($$kind = 'debug' OR kind IN ('trace', 'ping')$$);
ALTER TABLE events ALTER kind TYPE varchar(30);
SELECT test.create_policy($$kind = 'debug' OR kind IN ('trace', 'ping')$$);
SELECT test.fails($test$SELECT test.create_policy($$kind = 'debug' OR kind IN ('trace', 'login')$$)$test$, '42710');
SELECT test.equal(count(*), 1, 'policies') FROM retention_policies();
