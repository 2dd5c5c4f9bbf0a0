-- modules: none
-- A migration drops a column and gives its name to a successor.
\ir ../session.sql
CREATE TABLE contacts (email text, new_email text, city text, new_city text, site text, new_site text);
SELECT community_core.create_value_rules('contacts',
    '{"email": "text", "new_email": "email", "city": "text 3", "site": "text 3", "new_site": "text 3"}');
CREATE FUNCTION test.replace(name text) RETURNS text LANGUAGE sql
RETURN format('ALTER TABLE contacts DROP %1$s; ALTER TABLE contacts RENAME new_%1$s TO %1$s;', name);

-- The successor has a stricter rule, which the hint's way keeps.
SELECT test.is_refused(test.replace('email'), 'value rules.*"email".*transaction of its own');
ALTER TABLE contacts DROP email;
ALTER TABLE contacts RENAME new_email TO email;
SELECT test.fails($$INSERT INTO contacts (email) VALUES ('nonsense')$$, '23514', 'email');

-- The successor has no rule, or the same.
SELECT test.commits(test.replace('city') || test.replace('site'));
SELECT test.fails($$INSERT INTO contacts (city) VALUES ('Porto')$$, '23514', 'city');
SELECT test.fails($$INSERT INTO contacts (site) VALUES ('example.org')$$, '23514', 'site');
