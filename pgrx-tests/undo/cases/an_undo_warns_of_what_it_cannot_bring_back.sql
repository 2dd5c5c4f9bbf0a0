-- modules: none
-- A deletion is undone in rooms, which has an excluded column, a newer column and an unaudited
-- child table. Later steps write with malformed claims, and undo changes to arrays that start at
-- index 0.
SET search_path = public, community_core;
CREATE TABLE rooms (id int PRIMARY KEY, code text, name text, hours int4range, EXCLUDE USING gist (hours WITH &&));
CREATE UNIQUE INDEX ON rooms (lower(name));
CREATE TABLE visits (room int REFERENCES rooms ON DELETE CASCADE);
SELECT audit_changes('rooms', exclude => '{code}');
INSERT INTO rooms VALUES (1, '1234', 'Hall', '[1,5)');
BEGIN;
DELETE FROM rooms;
INSERT INTO rooms VALUES (2, NULL, 'HALL', '[2,3)');
COMMIT;
ALTER TABLE rooms ADD seats int;
\set said `psql -XAtqc "SELECT community_core.undo_transaction('rooms', '2')" 2>&1`
SELECT test.equal(rooms::text, '(1,,Hall,"[1,5)",)', 'the delete that frees the values goes first') FROM rooms;
SELECT test.holds(:'said' ~ ('WARNING[^\n]*' || warning), :'said')
FROM unnest(ARRAY['"code".*excluded', '"seats".*older than the column', 'reached table public.visits']) warning;

\set said `psql -XAtqc "SET request.jwt.claims = '7'; UPDATE rooms SET seats = 1; UPDATE rooms SET seats = 2" 2>&1`
SELECT test.equal(regexp_count(:'said', 'not a JSON object'), 1, 'malformed claims raise one warning in a session');

CREATE TABLE weeks (id int PRIMARY KEY, hours int[], note jsonb);
SELECT audit_changes('weeks');
INSERT INTO weeks VALUES (1, '[0:1]={8,6}', '[1]'), (2, '[0:1]={8,6}', '[1]');
\set undo 'SELECT community_core.undo_transaction(''weeks'', max(id)::text) FROM audit_log'
\set said `psql -XAtq -c "UPDATE weeks SET note = NULL" -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ 'UPDATE' AND :'said' !~ 'WARNING', :'said');
\set said `psql -XAtq -c "DELETE FROM weeks WHERE id = 1" -c :'undo' -c "UPDATE weeks SET hours = '{8,6}'" -c :'undo' 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING[^\n]*subscripts[^\n]*"hours"'), 2, 'lost subscripts raise a warning');
