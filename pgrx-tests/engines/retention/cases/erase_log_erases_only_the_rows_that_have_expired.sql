-- modules: none
-- slow
-- Trashed folders expire with their notes. Keys are reused and changed, and notes are moved away at the last moment.
SET search_path = public, community_core;
CREATE TABLE folders (slug text PRIMARY KEY, body text, trashed_at date, updated_at timestamptz DEFAULT now());
CREATE TABLE notes (id int PRIMARY KEY, slug text REFERENCES folders ON DELETE CASCADE, body text);
SELECT audit_tables();
SELECT create_retention_policy('folders', 'trashed_at', '30 days', 'delete');
SELECT set_option('folders', 'erase_log', 'on');
\ir ../../person/removal_functions.sql
\ir ../../../support/race.sql

-- The first row with the key `new` lives on, the second was deleted, and the third expires.
INSERT INTO folders VALUES ('new', 'renamed');
UPDATE folders SET slug = 'inbox';
INSERT INTO folders VALUES ('new', 'deleted');
DELETE FROM folders WHERE slug = 'new';
INSERT INTO folders VALUES ('new', 'expired', '2020-01-01');
-- One row that expires has had other keys, and one was deleted and restored.
INSERT INTO folders VALUES ('a', 'expired under a former key', '2020-01-01'), ('back', 'restored', NULL);
UPDATE folders SET slug = 'b' WHERE slug = 'a';
UPDATE folders SET slug = 'c' WHERE slug = 'b';
DELETE FROM folders WHERE slug = 'back';
SELECT restore_row('folders', 'back', min(id)::text) FROM public_audit.audit_log WHERE record_id = 'back';
UPDATE folders SET trashed_at = '2020-01-01' WHERE slug = 'back';
CALL apply_retention();
SELECT test.equal(test.logged('body'), 'deleted, renamed'), test.equal(test.finding('retention_copies'), NULL);
SELECT test.equal(audit_row_at('folders', 'inbox', now()) ->> 'body', 'renamed');

INSERT INTO folders VALUES ('old', NULL, '2020-01-01');
INSERT INTO notes VALUES (1, 'old', 'moved by a user'), (2, 'old', 'cascaded');
CALL test.race($$UPDATE notes SET slug = 'inbox' WHERE id = 1$$,
    $$SELECT failure FROM community_core.apply_retention_batch('folders', 'delete_trashed_at', 10, now(), gen_random_uuid())$$);
SELECT test.equal(test.logged('body'), 'deleted, moved by a user, renamed');

CREATE FUNCTION rescue() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN UPDATE public.notes SET slug = 'inbox' WHERE slug = OLD.slug; RETURN OLD; END $$;
CREATE TRIGGER rescue BEFORE DELETE ON folders FOR EACH ROW EXECUTE FUNCTION rescue();
INSERT INTO folders VALUES ('old', 'expired', '2020-01-01');
INSERT INTO notes VALUES (3, 'old', 'moved by a trigger');
CALL apply_retention();
SELECT test.equal(test.logged('body'), 'deleted, moved by a trigger, moved by a user, renamed');
SELECT test.equal(count(*), 0, 'faults') FROM verify_audit();
