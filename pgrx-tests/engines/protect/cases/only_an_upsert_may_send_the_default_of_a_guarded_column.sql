-- modules: none
-- Only a function may change notes.state, which is 'published' in three rows. A member sends its
-- default, 'draft', in an upsert and in several forms of UPDATE.
SELECT community_core.install_module('identity');
CREATE TABLE notes (id integer PRIMARY KEY, body text, state text DEFAULT 'draft') PARTITION BY RANGE (id);
CREATE TABLE early PARTITION OF notes FOR VALUES FROM (0) TO (10);
CREATE TABLE late PARTITION OF notes DEFAULT;
GRANT ALL ON notes TO authenticated;
SELECT community_core.protect_columns('notes', functions => '{"state": "publish(id)"}');
INSERT INTO notes VALUES (1, 'old', 'published'), (2, 'old', 'published'), (11, 'old', 'published');
SELECT test.fails('SELECT community_core.protect_row()', '0A000');

SELECT test.be(1);
BEGIN;
INSERT INTO notes (id, body) SELECT unnest('{3,1,11,2,12}'::integer[]), 'new'
ON CONFLICT (id) DO UPDATE SET body = excluded.body, state = excluded.state;
SELECT test.equal(array_agg(id ORDER BY id), '{1,2,11}', 'updated notes that stay published') FROM notes WHERE (body, state) = ('new', 'published');
SELECT test.fails(statement, '42501', 'Call publish') FROM unnest(ARRAY[
    $$UPDATE notes SET state = 'draft' WHERE id = 1$$,
    $$INSERT INTO notes VALUES (1) ON CONFLICT DO NOTHING; UPDATE notes SET state = DEFAULT WHERE id = 1$$,
    $$WITH added AS (INSERT INTO notes VALUES (4) RETURNING id) UPDATE notes n SET state = DEFAULT FROM added WHERE n.id = added.id - 3$$,
    $$INSERT INTO notes VALUES (11) ON CONFLICT (id) DO UPDATE SET state = 'hidden'$$]) AS statement;
COMMIT;
