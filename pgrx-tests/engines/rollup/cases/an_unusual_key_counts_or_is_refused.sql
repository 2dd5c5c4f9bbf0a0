-- modules: none
-- Rollups are requested on a composite key with NULL fields and on arrays of different types.
-- PostgreSQL 18 adds a temporal foreign key, and NOT ENFORCED and NOT VALID constraints.
CREATE TYPE place AS (floor int, room int);
CREATE TABLE rooms (id place PRIMARY KEY, guests int DEFAULT 0, codes int[] UNIQUE, visits int DEFAULT 0);
CREATE TABLE guests (room place REFERENCES rooms, codes text[]);
INSERT INTO rooms VALUES ('(1,)'), ('(,)');
INSERT INTO guests VALUES ('(1,)'), ('(,)');
SELECT community_core.create_rollup('rooms', 'guests', 'count(*)', 'guests');
INSERT INTO guests VALUES ('(1,)'), ('(,)');
SELECT test.equal(array_agg(guests), '{2,2}', 'guests of each room') FROM rooms;
SELECT test.fails($$SELECT community_core.create_rollup('rooms', 'visits', 'count(*)', 'guests', '{codes}', '{codes}', validate => false)$$, '42883');

SELECT current_setting('server_version_num')::int >= 180000 AS is_18 \gset
\if :is_18
CREATE TABLE rates (room int4range, days daterange, bookings int DEFAULT 0, PRIMARY KEY (room, days WITHOUT OVERLAPS));
CREATE TABLE bookings (room int4range, days daterange, FOREIGN KEY (room, PERIOD days) REFERENCES rates);
SELECT test.fails($$SELECT community_core.create_rollup('rates', 'bookings', 'count(*)', 'bookings')$$, '0A000', 'PERIOD');

CREATE TABLE books (id int PRIMARY KEY, reviews int DEFAULT 0, stars int DEFAULT 0, average numeric, best int, best_id int);
CREATE TABLE reviews (id int PRIMARY KEY, book_id int REFERENCES books NOT ENFORCED, stars int);
CREATE INDEX ON reviews (book_id, stars, id);
SELECT community_core.create_rollup('books', name, aggregate, 'reviews')
FROM (VALUES ('reviews', 'count(*)'), ('stars', 'sum(stars)'), ('average', 'avg(stars)'), ('best', 'max(stars)'),
             ('best_id', 'last(id ORDER BY stars)')) AS v (name, aggregate);
INSERT INTO reviews VALUES (1, 1, NULL), (2, 1, 2);
INSERT INTO books VALUES (1);
ALTER TABLE reviews ADD NOT NULL stars NOT VALID;
INSERT INTO reviews VALUES (3, 1, 4);
SELECT test.equal((reviews, average, best_id), (3, 3.0, 1), 'neither flag proves anything about the rows') FROM books;

-- Once it is enforced, this key would delete a book with its best review.
ALTER TABLE books ADD CONSTRAINT best FOREIGN KEY (best_id) REFERENCES reviews ON DELETE CASCADE NOT ENFORCED;
\ir ../../ddl/session.sql
SELECT test.is_refused('ALTER TABLE books ALTER CONSTRAINT best ENFORCED', 'best_id');
\endif
