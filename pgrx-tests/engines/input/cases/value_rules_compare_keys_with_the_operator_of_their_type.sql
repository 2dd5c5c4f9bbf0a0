-- modules: none
-- A table with value rules has unique columns of the extension types ltree and citext. A value that
-- needs normalizing makes the trigger search both indexes for a row that an upsert might repeat.
CREATE EXTENSION ltree;
CREATE EXTENSION citext;
CREATE TABLE teams (path ltree UNIQUE, name citext UNIQUE, email text, link text);
INSERT INTO teams VALUES (NULL, 'Sales', NULL, 'javascript:1');
SELECT community_core.create_value_rules('teams', '{"link": "link", "email": "email"}');

INSERT INTO teams VALUES ('acme.support', 'Support', ' help@example.org');
SELECT test.equal((SELECT email FROM teams WHERE name = 'Support'), 'help@example.org');

INSERT INTO teams VALUES (NULL, 'SALES', 'sales@example.org', 'javascript:1')
ON CONFLICT (name) DO UPDATE SET email = excluded.email, link = excluded.link;
SELECT test.equal((SELECT email FROM teams WHERE name = 'Sales'), 'sales@example.org', 'the old link is accepted');
