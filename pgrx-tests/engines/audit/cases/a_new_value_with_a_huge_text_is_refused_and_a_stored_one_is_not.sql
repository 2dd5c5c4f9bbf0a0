-- modules: none
-- slow
-- The text of 9,000 numbers such as 1e131071 exceeds 1 GB, which PostgreSQL cannot print. The padding
-- makes a document large in its stored form too.
SET search_path = public, community_core;
CREATE FUNCTION huge(numbers int) RETURNS jsonb RETURN ('[' || repeat('1e131071,', numbers) || '1]')::jsonb;
CREATE DOMAIN document AS jsonb;
CREATE TABLE profiles (id int PRIMARY KEY, name text, preferences jsonb, other document);
ALTER TABLE profiles ALTER preferences SET STORAGE EXTERNAL;
SELECT to_jsonb(repeat('x', 1100000)) AS padding \gset
INSERT INTO profiles VALUES (1, 'Ada', huge(9000)), (2, 'Bob', huge(9000) || :'padding'::jsonb), (3, 'Eve', '{}');
SELECT audit_tables(), set_option('profiles', 'record', 'rows');

SELECT test.fails(statement, '54000', 'would exceed') FROM unnest(ARRAY[
    'UPDATE profiles SET preferences = huge(2000) WHERE id = 3', 'UPDATE profiles SET other = huge(9000) WHERE id = 3',
    $$UPDATE profiles SET preferences = preferences || '2' WHERE id = 2$$,
    'INSERT INTO profiles SELECT id + 10, name, preferences FROM profiles']) statement;

UPDATE profiles SET name = upper(name), preferences = preferences || '[]' WHERE id < 3;
SELECT test.equal(array_agg(changes ORDER BY key), ARRAY['{"name": ["Ada", "ADA"]}', '{"name": ["Bob", "BOB"]}']::jsonb[]) FROM audit_feed('profiles');
UPDATE profiles SET preferences = '{}' WHERE id = 1;
DELETE FROM profiles WHERE id = 2;
SELECT test.equal(count(*), 4, 'entries with a hash') FROM public_audit.audit_log WHERE old_data -> 'preferences' ?& '{sha256,length}';
