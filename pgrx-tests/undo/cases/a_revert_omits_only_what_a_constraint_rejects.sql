-- modules: none
-- After each mistake, a later change makes an old value violate a constraint.
\ir ../reverting.sql
CREATE TABLE halls (town text, number int, code text UNIQUE, PRIMARY KEY (town, number));
CREATE TABLE events (id int PRIMARY KEY, title text, slug text, lower_slug text GENERATED ALWAYS AS (lower(slug)) STORED UNIQUE,
    opens int, closes int, CHECK (opens < closes), note text,
    number int, town text, FOREIGN KEY (number, town) REFERENCES halls (number, town) DEFERRABLE INITIALLY DEFERRED);
CREATE TABLE posters (id int PRIMARY KEY, nulled text REFERENCES halls (code) ON DELETE SET NULL, plain text REFERENCES halls (code),
                      reset text REFERENCES halls (code) ON DELETE SET DEFAULT);
INSERT INTO halls VALUES ('Ely', 1, 'a'), ('Ely', 2, 'b');
INSERT INTO events (id, title, slug, opens, closes, number, town) SELECT n, 'old', 'S' || n, 5, 9, 1 + (n > 1)::int, 'Ely' FROM generate_series(1, 3) n;
SELECT audit_tables();

CALL mistake('job', $$UPDATE events SET title = 'new', slug = 'x' || id, opens = 1, number = 2, note = 'n'$$);
CALL later('31', 'DELETE FROM halls WHERE number = 1');
CALL later('32', $$INSERT INTO events (id, slug, note) VALUES (9, 's2', '')$$);
CALL later('33', 'UPDATE events SET closes = 4 WHERE id = 3');
ALTER TABLE events ALTER note SET NOT NULL;
SELECT test.equal(lines(revert('events', '{partial}')),
    'events 1 {note} check violated; events 1 {number} parent missing by 31; events 1 {opens,slug,title} partly reverted; '
    'events 2 {note} check violated; events 2 {opens,title} partly reverted; events 2 {slug} value taken by 32; '
    'events 3 {note,opens} check violated by 33; events 3 {slug,title} partly reverted');

-- A deleted row that violates a newer constraint stays deleted.
CALL mistake('job', 'DELETE FROM events WHERE id IN (2, 3)');
ALTER TABLE events ADD CHECK (closes > 4);
SELECT test.equal(lines(revert('events', '{partial}')), 'events 2 reverted; events 3 check violated');

-- Only ON DELETE SET NULL gives a restored row NULL. Once the parent is back, a second call restores the rest.
INSERT INTO halls VALUES ('Ely', 3, 'c');
INSERT INTO posters VALUES (1, 'c', NULL, NULL), (2, NULL, 'c', NULL), (3, NULL, NULL, 'c');
CALL mistake('job', 'DELETE FROM posters');
CALL later('31', 'DELETE FROM halls WHERE number = 3');
SELECT test.equal(lines(revert('posters', '{partial}')),
    'posters 1 partly reverted; posters 1 {nulled} parent missing by 31; posters 2 parent missing by 31; posters 3 parent missing by 31');
INSERT INTO halls VALUES ('Ely', 3, 'c');
SELECT test.equal(lines(revert('posters')), 'posters 1 already reverted; posters 1 {nulled} reverted; posters 2 reverted; posters 3 reverted');
SELECT test.equal(array_agg(posters::text ORDER BY id), '{"(1,c,,)", "(2,,c,)", "(3,,,c)"}') FROM posters;

-- The later entry is found by a composite key.
CALL mistake('job', 'UPDATE halls SET code = code || code WHERE number = 2', $$INSERT INTO halls VALUES ('Rye', 1, 'r')$$);
CALL later('32', $$UPDATE halls SET code = 'z' WHERE number = 2$$);
CALL later('33', $$INSERT INTO events (id, note, number, town) VALUES (10, '', 1, 'Rye')$$);
SELECT test.equal(preview('halls'), 'halls ["Ely", 2] {code} changed since by 32; halls ["Rye", 1] still referenced by 33');
