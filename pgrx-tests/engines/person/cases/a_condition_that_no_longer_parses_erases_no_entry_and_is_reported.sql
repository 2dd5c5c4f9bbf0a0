-- modules: none
-- slow
-- No migration may drop the function of a condition, so the test renames it in the catalog. Team 1's note must not count as user 1's.
\ir ../removal.sql
CREATE FUNCTION is_user(kind text) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN kind = 'User'; END $$;
CREATE TABLE notes (id int PRIMARY KEY, author_type text, author_id int, note text);
SELECT audit_tables();
SELECT declare_personal_data('notes', 'author_id', condition => 'is_user(author_type)', exported => false);
INSERT INTO notes VALUES (1, 'User', 1, 'Quince Lane'), (2, 'Team', 1, 'Medlar Road');
UPDATE pg_proc SET proname = 'was_user' WHERE proname = 'is_user';

SET client_min_messages = error;
UPDATE notes SET note = '[deleted]' \; DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('note'), 'Medlar Road, Quince Lane, [deleted]');
SELECT test.equal(array_agg(check_name ORDER BY check_name), '{attachment,personal_data}')
FROM status() WHERE level <> 'ok' AND detail ~ 'is_user.* does not exist';
