-- modules: none
-- slow
-- Rows are deleted, then their parents, and then their users. Days pass, and the first deletion is reverted.
-- A row returns with NULL exactly if it only mentions the user, as its last editor. The user's own rows never return,
-- whether they reference the user's id, a profile, a unique name or an album.
\ir ../delay.sql
ALTER TABLE users ADD UNIQUE (body);
CREATE TABLE profiles (user_id int PRIMARY KEY REFERENCES users ON DELETE CASCADE);
CREATE TABLE albums (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE books (id int PRIMARY KEY, updated_by_id int REFERENCES users ON DELETE SET NULL);
CREATE TABLE posts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL);
CREATE TABLE reviews (id int PRIMARY KEY, user_id int REFERENCES profiles ON DELETE SET NULL);
CREATE TABLE notes (id int PRIMARY KEY, user_name text REFERENCES users (body) ON DELETE SET NULL);
CREATE TABLE photos (id int PRIMARY KEY, album_id int REFERENCES albums ON DELETE SET NULL);
SELECT audit_changes(name, erasable => true) FROM unnest('{profiles,albums,books,posts,reviews,notes,photos}'::regclass[]) AS name;
SELECT declare_rows('photos', 'album_id', 'own'), declare_rows('notes', 'user_name', 'own');
SELECT declare_rows(name, 'user_id', 'own') FROM unnest('{profiles,albums,posts,reviews}'::regclass[]) AS name;

-- Reverts the row's deletion, which is refused if nothing can be reverted. Returns whether the row exists afterwards.
CREATE FUNCTION test.restores(target regclass, id int) RETURNS boolean LANGUAGE plpgsql SET client_min_messages = error AS $$
DECLARE
    is_restored boolean;
BEGIN
    BEGIN
        PERFORM revert_changes(target, entry => entry, confirm => '{partial}') FROM audit_feed(target, id::text) WHERE operation = 'DELETE';
    EXCEPTION WHEN object_not_in_prerequisite_state THEN
        NULL;
    END;
    EXECUTE format('SELECT EXISTS (SELECT FROM %s WHERE id = %s)', target, id) INTO is_restored;
    RETURN is_restored;
END $$;

SELECT setseed(0.145);
CREATE TABLE test.model (id int PRIMARY KEY, target regclass);
DO $$
DECLARE
    deleted test.model;
BEGIN
    FOR step IN 1..test.short_or_long(10, 100) LOOP
        INSERT INTO test.model VALUES (step, ('{books,posts,reviews,notes,photos}'::regclass[])[1 + step % 5]) RETURNING * INTO deleted;
        INSERT INTO users VALUES (step, step || '0');
        INSERT INTO profiles VALUES (step);
        INSERT INTO albums VALUES (step, step);
        EXECUTE format('INSERT INTO %s VALUES (%s, %L)', deleted.target, step,
                       CASE deleted.target WHEN 'notes'::regclass THEN step || '0' ELSE step::text END);
        COMMIT;
        EXECUTE format('DELETE FROM %s WHERE id = %s', deleted.target, step);
        COMMIT;
        DELETE FROM albums WHERE id = step;
        DELETE FROM users WHERE id = step;
        COMMIT;

        -- Revert every other deletion while its user is waiting, and some older ones, whose users may be erased by now.
        FOR deleted IN SELECT * FROM test.model WHERE id = step AND step % 2 = 0 OR id < step AND random() * step < 2 ORDER BY id LOOP
            PERFORM test.equal(test.restores(deleted.target, deleted.id), deleted.target = 'books'::regclass,
                               format('the revert of %s in step %s', deleted, step));
            COMMIT;
        END LOOP;
        IF random() < 0.5 THEN
            PERFORM test.let_days_pass(4), repeat_erasures();
        END IF;
        COMMIT;
    END LOOP;
END $$;
SELECT test.holds(count(*) > 1, 'people were erased') FROM community_state.erasure WHERE searched_at > '-infinity';

-- Bob's waiting erasure does not keep Ada's review deleted, although that references a deleted profile.
SELECT test.join(1000, 'ada'), test.join(1001, 'bob');
INSERT INTO profiles VALUES (1000), (1001);
INSERT INTO reviews VALUES (1000, 1000), (1001, 1001);
DELETE FROM reviews WHERE id = 1000;
DELETE FROM reviews WHERE id = 1001;
DELETE FROM profiles WHERE user_id = 1000;
DELETE FROM users WHERE id = 1001;

-- The application's role needs no privilege on the map or on community_state for that.
SELECT 'clerk_' || pg_backend_pid() AS clerk \gset
CREATE ROLE :clerk;
GRANT ALL ON reviews, profiles TO :clerk;
GRANT SELECT ON audit_log TO :clerk;
SET ROLE :clerk;
SELECT test.equal(test.restores('reviews', 1000), true, 'the review by Ada'), test.equal(test.restores('reviews', 1001), false, 'the review by Bob');
RESET ROLE;
DROP OWNED BY :clerk;
DROP ROLE :clerk;
