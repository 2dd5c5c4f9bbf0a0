-- modules: none
-- Triggers stamp a note, announce its edits in a skipped table, and check it. A team's key cascades to a newer note.
\ir ../reverting.sql
CREATE TABLE teams (slug text PRIMARY KEY);
CREATE TABLE notes (id int PRIMARY KEY, team text REFERENCES teams ON UPDATE CASCADE, body text, changed_at timestamptz, edited_at timestamptz);
CREATE TABLE notices (id serial PRIMARY KEY, note_id int REFERENCES notes ON DELETE CASCADE);
INSERT INTO teams VALUES ('a');
INSERT INTO notes VALUES (1, NULL, 'right', '2020-01-01', '2020-01-01');
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.changed_at := now(); RETURN NEW; END $$;
CREATE FUNCTION edit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.edited_at := now(); RETURN NEW; END $$;
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO notices (note_id) VALUES (NEW.id); RETURN NULL; END $$;
CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TRIGGER announce AFTER UPDATE OF body ON notes FOR EACH ROW EXECUTE FUNCTION announce();
CREATE TRIGGER nothing BEFORE UPDATE ON teams FOR EACH ROW EXECUTE FUNCTION nothing();
CREATE CONSTRAINT TRIGGER checked AFTER UPDATE ON notes DEFERRABLE FOR EACH ROW EXECUTE FUNCTION nothing();
SELECT audit_tables(skip => '{notices}');

CALL mistake('0', $$UPDATE notes SET body = 'wrong'$$);
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
SELECT test.holds(detail ~ 'trigger "checked" of public.notes is deferred', detail) FROM refusal(undo());
ROLLBACK;
SELECT test.equal(state, NULL, 'an edit') FROM refusal(undo());
CALL mistake('0', 'DELETE FROM notes');
SELECT test.equal(state, NULL, 'a deletion') FROM refusal(undo());
CALL mistake('0', $$UPDATE teams SET slug = 'b'$$);
INSERT INTO notes (id, team) VALUES (2, 'b');
SELECT test.equal(state, NULL, 'a cascade') FROM refusal(undo());

-- This time says that the text was edited, which is no longer true after the undo.
CREATE TRIGGER edit BEFORE UPDATE OF body ON notes FOR EACH ROW EXECUTE FUNCTION edit();
CALL mistake('0', $$UPDATE notes SET body = 'wrong' WHERE id = 1$$);
SELECT test.holds(detail ~ '^inexact public.notes: column "edited_at"[^\n]*$', detail) FROM refusal(undo());
