-- modules: none
-- Deleted books mention their last editor: by the user's id, by the id of a profile, or by a unique name.
-- The users are deleted too, and days pass. A revert restores a book with NULL unless a waiting erasure may need that reference.
\ir ../delay.sql
ALTER TABLE users ADD UNIQUE (body);
CREATE TABLE profiles (user_id int PRIMARY KEY REFERENCES users ON DELETE CASCADE);
CREATE TABLE books (
    id int PRIMARY KEY,
    updated_by_id int REFERENCES users ON DELETE SET NULL,
    approved_by_id int REFERENCES profiles ON DELETE SET NULL,
    edited_by text REFERENCES users (body) ON DELETE SET NULL);
SELECT audit_changes(name, erasable => true) FROM unnest('{profiles,books}'::regclass[]) AS name;

-- Returns whether a revert of the book's deletion has restored it.
CREATE FUNCTION test.restores(book int) RETURNS boolean LANGUAGE plpgsql SET client_min_messages = error AS $$
BEGIN
    PERFORM revert_changes('books', entry => entry, confirm => '{partial}') FROM audit_feed('books', book::text, page_size => 1);
    RETURN EXISTS (SELECT FROM books WHERE id = book);
EXCEPTION WHEN object_not_in_prerequisite_state THEN
    RETURN false;
END $$;

SELECT setseed(0.145);
CREATE TABLE test.model (id int PRIMARY KEY, reference text, days_left int, is_restored boolean DEFAULT false);
CREATE TABLE test.seen (reference text, is_waiting boolean, are_others_waiting boolean);
DO $$
DECLARE
    person test.model;
    are_others_waiting boolean;
    is_needed boolean;
BEGIN
    FOR step IN 1..test.short_or_long(12, 150) LOOP
        INSERT INTO test.model (id, reference, days_left)
        VALUES (step, ('{updated_by_id,approved_by_id,edited_by}'::text[])[1 + step % 3], 7) RETURNING * INTO person;
        INSERT INTO users VALUES (step, step || '0');
        INSERT INTO profiles VALUES (step);
        EXECUTE format('INSERT INTO books (id, %I) VALUES (%s, %L)', person.reference, step,
                       CASE person.reference WHEN 'edited_by' THEN step || '0' ELSE step::text END);
        COMMIT;
        DELETE FROM books WHERE id = step;
        COMMIT;
        DELETE FROM users WHERE id = step;
        COMMIT;

        -- Eight days leave nobody waiting, and four days only those who were deleted since the last time.
        FOR round IN 1..floor(random() * random() * 4) LOOP
            PERFORM test.let_days_pass(4), repeat_erasures();
            UPDATE test.model SET days_left = days_left - 4;
            COMMIT;
        END LOOP;

        FOR person IN SELECT * FROM test.model WHERE NOT is_restored ORDER BY id LOOP
            are_others_waiting := EXISTS (SELECT FROM test.model WHERE days_left > 0 AND id <> person.id);
            -- Only ids are stored with a deadline, so any name may be that of a waiting person.
            is_needed := person.days_left > 0 OR person.reference = 'edited_by' AND are_others_waiting;
            PERFORM test.equal(test.restores(person.id), NOT is_needed, format('the revert of %s in step %s', person, step));
            UPDATE test.model SET is_restored = NOT is_needed WHERE id = person.id;
            INSERT INTO test.seen VALUES (person.reference, person.days_left > 0, are_others_waiting);
            COMMIT;
        END LOOP;
    END LOOP;
END $$;
SELECT test.equal(count(DISTINCT reference), 3, 'kinds of references to an erased person while others were waiting')
FROM test.seen WHERE are_others_waiting AND NOT is_waiting;
SELECT test.equal(count(*), 0, 'restored books with a reference') FROM books WHERE num_nonnulls(updated_by_id, approved_by_id, edited_by) > 0;

-- A reference to a table with a waiting person's rows is needed too.
ALTER TABLE books ADD diary_id int REFERENCES diaries ON DELETE SET NULL;
SELECT test.join(1000, 'ada');
INSERT INTO books (id, diary_id) VALUES (1000, 1000);
DELETE FROM books WHERE id = 1000;
DELETE FROM users WHERE id = 1000;
SELECT test.equal(test.restores(1000), false, 'the revert of a book from the diary of a waiting person');
