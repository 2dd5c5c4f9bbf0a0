-- modules: none
-- Each contact has a link that is older than its rule. Ada's address also has a leading space.
CREATE TABLE contacts (org int, email text, link text);
CREATE UNIQUE INDEX ON contacts (org, lower(email)) NULLS NOT DISTINCT;
INSERT INTO contacts VALUES (1, ' ada@example.org', 'javascript:1'), (1, 'bo@example.org', 'javascript:1'),
                            (NULL, 'cy@example.org', 'javascript:1'), (2, 'di@example.org', 'javascript:1');
SELECT community_core.create_value_rules('contacts', '{"email": "email", "link": "link"}');
ALTER TABLE contacts ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_org ON contacts USING (org IS DISTINCT FROM 2) WITH CHECK (true);
GRANT ALL ON contacts TO authenticated;
SELECT $$INSERT INTO contacts VALUES (%L, %L, 'javascript:1') ON CONFLICT (org, lower(email)) DO UPDATE SET link = excluded.link$$ AS upsert \gset
SET ROLE authenticated;

-- The index decides which row an upsert repeats, once the other values are normalized.
SELECT format(:'upsert', org, email)
FROM (VALUES (1, ' ada@example.org'), (1, 'BO@example.org'), (1, ' bo@example.org'), (NULL, 'cy@example.org')) AS sent (org, email) \gexec

-- This address conflicts with Ada's only until it is normalized, so the link would be stored again.
SELECT test.fails(format(:'upsert', 1, ' ADA@example.org'), '23514', 'link');
-- The error does not reveal that a hidden row has this link.
SELECT test.fails(format(:'upsert', 2, 'di@example.org'), '23514', 'link');

RESET ROLE;
SELECT test.equal(string_agg(email, ',' ORDER BY email COLLATE "C"), ' ada@example.org,bo@example.org,cy@example.org,di@example.org') FROM contacts;

-- An unnormalized value is not copied to a new row either.
CREATE TABLE leads (org int, phone text, email text);
CREATE UNIQUE INDEX ON leads (org, lower(email));
INSERT INTO leads VALUES (1, '+44 7400 123456', ' ada@example.org');
SELECT community_core.create_value_rules('leads', '{"phone": "phone", "email": "email"}');
INSERT INTO leads VALUES (1, '+44 7400 123456', ' ADA@example.org') RETURNING test.equal(phone, '+447400123456');

-- A generated column of a key counts with the value that the INSERT will give it.
CREATE TABLE guests (org int, email text, folded text GENERATED ALWAYS AS (lower(email)) STORED, link text, UNIQUE NULLS NOT DISTINCT (org, folded));
INSERT INTO guests (org, email, link) VALUES (1, NULL, 'javascript:1'), (1, 'Bo', 'javascript:2');
SELECT community_core.create_value_rules('guests', '{"link": "link"}');
SELECT test.fails($$INSERT INTO guests (org, email, link) VALUES (1, 'Ada', 'javascript:1')$$, '23514', 'link');
INSERT INTO guests (org, email, link) VALUES (1, 'BO', 'javascript:2') ON CONFLICT (org, folded) DO UPDATE SET email = excluded.email;
SELECT test.equal(string_agg(email || link, ','), 'BOjavascript:2') FROM guests;
