-- modules: none
-- slow
-- Reviews and books are shared. A review copies its user's name, but the author of a book is somebody else.
\ir ../removal.sql
CREATE TABLE reviews (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, author_name text, shop_name text);
CREATE TABLE books (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE, author text);
SELECT audit_tables();
SELECT declare_rows('reviews', 'user_id', 'shared'), declare_rows('books', 'user_id', 'shared');
INSERT INTO reviews VALUES (1, 1, 'Ada', 'Corner'), (2, 2, 'Bob', 'Corner');
INSERT INTO books VALUES (1, 1, 'Austen');
CREATE VIEW question AS SELECT detail, hint FROM status() WHERE check_name = 'personal_data' AND level <> 'ok';

SELECT test.holds(found ~ 'author_name' AND found !~ 'shop_name|books', found) FROM test.finding('personal_data') AS found;
SELECT substring(hint FROM 'former values: ([^;]*)') FROM question \gexec
SELECT test.equal(count(*), 0, 'questions after the hint') FROM question;
SELECT test.holds(erasure ~ 'author_name', erasure) FROM personal_data() WHERE table_name = 'public.reviews' AND column_name = 'user_id';

-- A marked person's books stay, although their key cascades.
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT test.holds(test.finding('personal_data') ~ 'books.*author', test.finding('personal_data'));
SELECT substring(hint FROM 'otherwise: ([^;]*)') FROM question \gexec
SELECT test.equal(count(*), 0, 'questions after no') FROM question;

UPDATE users SET deleted_at = now() WHERE id = 1;
UPDATE reviews SET author_name = NULL WHERE id = 1;
UPDATE books SET author = 'Bronte';
SELECT test.let_days_pass(8);
SELECT test.equal(test.logged('author_name'), 'Bob'), test.equal(test.logged('author'), 'Austen, Bronte');

-- A row that leads to its person through a parent is asked about too.
CREATE TABLE photos (id int PRIMARY KEY, review_id int REFERENCES reviews ON DELETE CASCADE, uploader_name text);
SELECT audit_tables();
SELECT declare_rows('photos', 'review_id', 'shared');
SELECT test.holds(test.finding('personal_data') ~ 'photos.*uploader_name', test.finding('personal_data'));
