-- modules: none
-- A client sends another user's id with values that conflict with that user's row. The application's
-- trigger would then end the conflict, and the row would be inserted under the other user's name.
CREATE TABLE pages (id serial PRIMARY KEY, author int DEFAULT 2, slug text, title text, UNIQUE (author, slug));
CREATE TABLE addresses (id serial PRIMARY KEY, resident int DEFAULT 2, is_main boolean);
CREATE UNIQUE INDEX ON addresses (resident) WHERE is_main;
CREATE TABLE chapters (book int, number int NOT NULL, title text, UNIQUE (book, number));
CREATE FUNCTION set_slug() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.slug := lower(NEW.title); RETURN NEW; END';
CREATE FUNCTION demote() RETURNS trigger LANGUAGE plpgsql
AS 'BEGIN UPDATE addresses SET is_main = false WHERE resident = NEW.resident; RETURN NEW; END';
CREATE FUNCTION set_number() RETURNS trigger LANGUAGE plpgsql
AS 'BEGIN NEW.number := coalesce(NEW.number, count(*) + 1) FROM chapters; RETURN NEW; END';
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

-- A trigger numbers the chapters, and an upsert finds one by its number.
INSERT INTO chapters VALUES (1, 7, 'one'), (1, NULL, 'two');
INSERT INTO chapters VALUES (1, 2, 'second') ON CONFLICT (book, number) DO UPDATE SET title = excluded.title;
SELECT test.equal(string_agg(number || title, ' ' ORDER BY number), '1one 2second') FROM chapters;

-- A trigger deletes the row whose key the client has sent. It is older than the protection, and
-- the table's owner is no superuser.
RESET ROLE;
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON FUNCTION community_core.protect_columns, community_core.protect_row TO authenticated;
SET ROLE authenticated;
CREATE TABLE drafts (id int PRIMARY KEY DEFAULT 100 + random() * 1e9, token int DEFAULT 100 + random() * 1e9, body text) PARTITION BY RANGE (id);
CREATE TABLE all_drafts PARTITION OF drafts DEFAULT;
CREATE FUNCTION replace_draft() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN DELETE FROM drafts WHERE id = NEW.id AND NEW.body = 'replace'; RETURN NEW; END $$;
CREATE TRIGGER replace_draft BEFORE INSERT ON drafts FOR EACH ROW EXECUTE FUNCTION replace_draft();
SELECT community_core.protect_columns('drafts', server => '{id}');
INSERT INTO drafts VALUES (1, 1, 'old');
GRANT ALL ON drafts TO anon;
SET ROLE anon;
SELECT test.fails($$INSERT INTO drafts VALUES (1, 1, 'replace')$$, '23505', 'without id');
INSERT INTO drafts VALUES (1, 1, 'saved'), (DEFAULT, 2, 'new') ON CONFLICT (id) DO UPDATE SET body = excluded.body;
SELECT test.equal(string_agg(body || (id < 100), ' ' ORDER BY id), 'savedtrue newfalse') FROM drafts;

-- Without the AFTER trigger, as in an older dump, the upsert fails until the call is repeated.
SET ROLE authenticated;
DROP TRIGGER _protect_keys ON drafts;
SET ROLE anon;
\set upsert 'INSERT INTO drafts VALUES (1, 1, ''again'') ON CONFLICT (id) DO UPDATE SET body = excluded.body'
SELECT test.fails(:'upsert', '23505', 'repeat the call');
INSERT INTO drafts (body) VALUES ('plain');
SET ROLE authenticated;
SELECT community_core.protect_columns('drafts', server => '{id}');
SET ROLE anon;
:upsert;
SELECT test.equal(body, 'again') FROM drafts WHERE id = 1;

-- The trigger of initial does the same check, and a table without a protected key has neither.
RESET ROLE;
CREATE VIEW after_triggers AS SELECT string_agg(tgname, ' ') AS names FROM pg_trigger WHERE tgrelid = 'drafts'::regclass AND tgtype & 2 = 0;
SELECT community_core.protect_columns('drafts', server => '{id}', initial => '{body}');
SELECT test.equal(names, '_protect_initial') FROM after_triggers;
SET ROLE anon;
SELECT test.fails($$INSERT INTO drafts VALUES (1, 1, 'replace')$$, '23505', 'without id');
RESET ROLE;
SELECT community_core.unprotect_columns('drafts'), community_core.protect_columns('drafts', server => '{token}');
SELECT test.equal(names, NULL) FROM after_triggers;
SELECT test.equal(string_agg(detail, '; '), NULL) FROM community_core.status() WHERE check_name = 'attachment';
