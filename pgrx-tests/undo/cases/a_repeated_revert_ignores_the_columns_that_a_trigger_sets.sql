-- modules: none
-- A trigger sets changed_at of a restored folder. Another folder has returned with the same name, but with its own created_at.
\ir ../reverting.sql
CREATE TABLE teams (id int PRIMARY KEY);
CREATE TABLE folders (id int PRIMARY KEY, name text, created_at timestamptz DEFAULT now(), changed_at timestamptz);
CREATE TABLE grants (id int PRIMARY KEY, folder_id int NOT NULL REFERENCES folders ON DELETE CASCADE, team_id int NOT NULL REFERENCES teams);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.changed_at := now(); RETURN NEW; END $$;
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON folders FOR EACH ROW EXECUTE FUNCTION stamp();
SELECT audit_tables();
INSERT INTO teams VALUES (1);
INSERT INTO folders VALUES (1, 'Plans'), (2, 'Ideas');
INSERT INTO grants VALUES (1, 1, 1);

CALL mistake('job', 'DELETE FROM folders');
CALL later('31', $$DELETE FROM teams; INSERT INTO folders VALUES (2, 'Ideas')$$);
SELECT lines(revert('folders', '{partial}'));
INSERT INTO teams VALUES (1);
SELECT test.equal(preview('folders'), 'folders 1 already reverted; folders 2 value taken by 31; grants 1 reverted');
