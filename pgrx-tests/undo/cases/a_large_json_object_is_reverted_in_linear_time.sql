-- modules: none
-- slow
-- A script overwrites all 10,000 messages of a translation. A translator corrects one, and puts 5,000 back and overwrites them again.
-- Comparing the whole object for each key would take minutes.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE translations (locale text PRIMARY KEY, messages jsonb);
CREATE FUNCTION messages(count int, value text) RETURNS jsonb LANGUAGE sql RETURN (SELECT jsonb_object_agg('m' || n, value) FROM generate_series(1, count) n);
INSERT INTO translations VALUES ('fr', messages(10000, 'old'));
SELECT audit_tables();
CALL mistake('0', $$UPDATE translations SET messages = messages(10000, 'wrong')$$);
UPDATE translations SET messages = messages || messages(5000, 'old');
UPDATE translations SET messages = messages || messages(5000, 'wrong') || '{"m9000": "new"}';

SET statement_timeout = '60s';
SELECT lines(revert('translations', '{partial}'));
SELECT test.holds(messages = messages(10000, 'old') || messages(5000, 'wrong') || '{"m9000": "new"}') FROM translations;
