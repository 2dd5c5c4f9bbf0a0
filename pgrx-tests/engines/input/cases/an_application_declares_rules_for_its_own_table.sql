-- modules: none
-- create_value_rules is called on the application's partitioned table contacts, with invalid and
-- then valid arguments. Rows are written as a column is renamed and the rules are dropped and
-- replaced.
CREATE TABLE contacts (id int PRIMARY KEY, email varchar(300), score float8 CHECK (score < 10)) PARTITION BY HASH (id);
CREATE TABLE all_contacts PARTITION OF contacts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
SELECT test.fails(format('SELECT community_core.create_value_rules(''contacts'', %s)', arguments), state) FROM (VALUES
    ($$'{"email": "mail"}'$$, '22023'), ($$'{"email": "text -1"}'$$, '22023'), ($$'[]'$$, '22023'), ('NULL', '22004'),
    ($$'{"id": "email"}'$$, '42804'), ($$'{"name": "name"}'$$, '42703'), ($$checks => '{"c": "is wrong"}'$$, '22023'),
    ($$quota => 'poems'$$, '22023'), ($$quota => 'posts'$$, '42P01')) AS v (arguments, state);
SELECT community_core.create_value_rules('contacts', '{"email": "email", "score": "finite"}');
INSERT INTO contacts VALUES (1, ' a@example.org', 1) RETURNING test.equal(email, 'a@example.org');
SELECT test.fails($$UPDATE contacts SET score = '-Infinity'$$, '23514', 'finite');
SELECT test.fails($$UPDATE contacts SET score = 10$$, '23514');
ALTER TABLE contacts RENAME score TO points;
SELECT test.fails($$UPDATE contacts SET points = '-Infinity'$$, '23514', '"points".*finite');
SELECT community_core.drop_value_rules('contacts');
INSERT INTO contacts VALUES (2, 'none', 1);

-- A redaction shortens an old text that is still too long afterwards.
SELECT community_core.create_value_rules('contacts', '{"email": "text 2"}');
UPDATE contacts SET email = 'non' WHERE id = 2;
SELECT test.fails($$UPDATE contacts SET email = 'none' WHERE id = 2$$, '23514');

-- Cleaning and search work in a database that is not in UTF-8.
\set home :DBNAME
\set latin :DBNAME _latin
CREATE DATABASE :latin TEMPLATE template0 ENCODING LATIN1 LOCALE 'C';
\connect :latin
\encoding UTF8
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT community_core.clean_value('tag', ' CAFÉ') AS tag, community_core.search_excerpt('english', '5 µm café', 'cafe') AS excerpt,
       community_core.search_vector('english', NULL, '5 µm café') @@ community_core.search_query('english', 'µm cafe') AS is_found \gset
\connect :home
DROP DATABASE :latin;
SELECT test.equal(:'tag'::text, 'café'), test.equal(:'excerpt'::text, '5 µm [café]'), test.holds(:'is_found');
