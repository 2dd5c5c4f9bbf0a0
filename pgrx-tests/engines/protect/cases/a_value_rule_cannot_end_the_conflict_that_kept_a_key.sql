-- modules: none
-- A client sends another user's id with values that conflict with that user's row until they are normalized.
CREATE TABLE tickets (id serial PRIMARY KEY, author int DEFAULT 2, state text, title text);
CREATE UNIQUE INDEX ON tickets (author) WHERE state <> 'closed';
INSERT INTO tickets (author, state, title) VALUES (1, 'open', 'First');
SELECT community_core.protect_columns('tickets', server => '{author}'),
       community_core.create_value_rules('tickets', '{"state": "slug"}');
GRANT ALL ON tickets, tickets_id_seq TO anon;

SET ROLE anon;
SELECT test.fails($$INSERT INTO tickets (author, state) VALUES (1, 'Closed')$$, '23505', 'without author');

-- The hint works, and so does an upsert whose conflict remains after the change.
INSERT INTO tickets (state, title) VALUES ('Closed', 'Mine');
INSERT INTO tickets (author, state, title) VALUES (1, 'Open', 'Saved')
ON CONFLICT (author) WHERE state <> 'closed' DO UPDATE SET title = excluded.title;
SELECT test.equal(string_agg(author || title, ' ' ORDER BY id), '1Saved 2Mine') FROM tickets;

-- The owner's rows are not checked.
RESET ROLE;
INSERT INTO tickets (author, state) VALUES (1, 'Closed');
SELECT test.equal(count(*), 2) FROM tickets WHERE author = 1;
