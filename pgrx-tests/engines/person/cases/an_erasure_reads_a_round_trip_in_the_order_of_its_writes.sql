-- modules: none
-- The entries of one transaction fit two orders, and the wrong one gives a row to the wrong person.
\ir ../removal.sql

-- Bob's diary takes the key that Ada's had before a TRUNCATE, and is deleted in the same transaction.
TRUNCATE diaries;
BEGIN;
INSERT INTO diaries VALUES (1, 2, 'bob''s draft');
DELETE FROM diaries;
COMMIT;

-- Ada's note is older than its recording. A trigger reverses her attempt to give it to Bob.
CREATE TABLE notes (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, memo text);
INSERT INTO notes VALUES (1, 1, 'first memo');
CREATE FUNCTION keep_owner() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.notes SET user_id = OLD.user_id WHERE id = NEW.id;
    RETURN NULL;
END $$;
CREATE TRIGGER keep_owner AFTER UPDATE ON notes FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION keep_owner();
SELECT audit_tables();
UPDATE notes SET user_id = 2, memo = 'second memo';

DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('body'), 'bob''s diary, bob''s draft, first, second');
SELECT test.equal(test.logged('memo'), NULL);
