-- modules: none
-- The log has no value of an excluded column, but an UPDATE's entry lists the ones that it changed.
\ir ../reverting.sql
CREATE TABLE users (id int PRIMARY KEY, user_name text, user_password text, twofactor_enabled boolean, twofactor_secret text);
CREATE TABLE links (id int PRIMARY KEY, title text, access text, is_protected boolean, password text);
INSERT INTO users VALUES (1, 'ada', 'hash', true, 'seed');
INSERT INTO links VALUES (1, 'My password tips', 'password', true, 'hash');
SELECT audit_tables();

CALL mistake('0', $$UPDATE users SET user_name = 'eve'; UPDATE links SET title = 'Test'$$);
SELECT test.equal(lines(undo()), 'links 1 {title} reverted; users 1 {user_name} reverted');

-- The names of the other columns do not matter. Neither does it that they have their former values again.
CALL mistake('0', 'UPDATE links SET is_protected = false');
SELECT test.equal(lines(undo()), 'links 1 {is_protected} reverted');
CALL mistake('0', $$UPDATE users SET user_name = 'eve', user_password = 'taken'; UPDATE users SET user_name = 'ada'$$);
ALTER TABLE users RENAME user_password TO password;
SELECT test.equal(offer, '{inexact public.users}') FROM refusal(undo());

CALL mistake('0', 'UPDATE users SET twofactor_enabled = false, twofactor_secret = NULL');
SELECT test.holds(detail ~ '^inexact public.users: column "twofactor_secret"[^\n]*$', detail) FROM refusal(undo());
CALL mistake('0', 'UPDATE links SET is_protected = false, password = NULL');
SELECT test.equal(offer, '{inexact public.links}') FROM refusal(undo());
SELECT test.equal(lines(undo('{inexact public.links}')), 'links 1 {is_protected} reverted');

CALL mistake('0', $$UPDATE links SET access = 'public', password = ''$$);
SELECT test.equal(offer, '{inexact public.links}') FROM refusal(undo());
SELECT format('SELECT restore_row(%L, %L, %L, %%L, true)', 'links', '1', entry) AS restore FROM audit_feed('links', page_size => 1) \gset
SELECT test.fails(format(:'restore', '{}'), '55000', 'column "password" should have');
SELECT format(:'restore', '{"password": "new"}') \gexec
SELECT test.equal(access || ' ' || password, 'password new') FROM links;

-- A trigger clears the password whenever a link gets its former title.
CREATE FUNCTION open() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.password := NULL; RETURN NEW; END $$;
CALL mistake('0', $$UPDATE links SET title = 'Test'$$);
CREATE TRIGGER open BEFORE UPDATE ON links FOR EACH ROW EXECUTE FUNCTION open();
SELECT test.holds(detail ~ '^inexact public.links: column "password".*a trigger sets it', detail) FROM refusal(undo());
