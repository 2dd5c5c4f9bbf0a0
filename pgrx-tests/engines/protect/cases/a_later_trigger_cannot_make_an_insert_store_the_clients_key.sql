-- modules: none
-- A client sends another user's id with values that conflict with that user's row. The application's
-- trigger would then end the conflict, and the row would be inserted under the other user's name.
CREATE TABLE pages (id serial PRIMARY KEY, author int DEFAULT 2, slug text, title text, UNIQUE (author, slug));
CREATE TABLE addresses (id serial PRIMARY KEY, resident int DEFAULT 2, is_main boolean);
CREATE UNIQUE INDEX ON addresses (resident) WHERE is_main;
CREATE TABLE chapters (book int, number int NOT NULL, UNIQUE (book, number));
CREATE FUNCTION set_slug() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.slug := lower(NEW.title); RETURN NEW; END';
CREATE FUNCTION demote() RETURNS trigger LANGUAGE plpgsql
AS 'BEGIN UPDATE addresses SET is_main = false WHERE resident = NEW.resident; RETURN NEW; END';
CREATE FUNCTION set_number() RETURNS trigger LANGUAGE plpgsql
AS 'BEGIN NEW.number := count(*) + 1 FROM chapters; RETURN NEW; END';
SELECT community_core.protect_columns('pages', server => '{id, author}'),
       community_core.protect_columns('addresses', maintained => '{resident}'),
       community_core.protect_columns('chapters', maintained => '{number}');
CREATE TRIGGER set_slug BEFORE INSERT ON pages FOR EACH ROW EXECUTE FUNCTION set_slug();
CREATE TRIGGER demote BEFORE INSERT ON addresses FOR EACH ROW EXECUTE FUNCTION demote();
CREATE TRIGGER set_number BEFORE INSERT ON chapters FOR EACH ROW EXECUTE FUNCTION set_number();
INSERT INTO pages (author, title) VALUES (1, 'Home');
INSERT INTO addresses (resident, is_main) VALUES (1, true);
GRANT ALL ON pages, addresses, chapters, pages_id_seq, addresses_id_seq TO anon;

SET ROLE anon;
SELECT test.fails($$INSERT INTO pages (author, slug, title) VALUES (1, 'home', 'Forged')$$, '23505', 'author');
SELECT test.fails('INSERT INTO addresses (resident, is_main) VALUES (1, true)', '23505', 'resident');

-- The hint works, and so does an upsert of the whole row by its id.
INSERT INTO pages (slug, title) VALUES ('home', 'Mine');
INSERT INTO pages VALUES (1, 1, 'home', 'Start') ON CONFLICT (id) DO UPDATE SET author = excluded.author, title = excluded.title;
SELECT test.equal(string_agg(author || title, ' ' ORDER BY id), '1Start 2Mine') FROM pages;

-- A required column without a default is left to the trigger.
INSERT INTO chapters VALUES (1, 1), (1, 1);
SELECT test.equal(string_agg(number::text, ' ' ORDER BY number), '1 2') FROM chapters;
