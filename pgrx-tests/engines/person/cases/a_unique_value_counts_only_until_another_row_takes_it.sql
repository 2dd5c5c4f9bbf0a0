-- modules: none
-- slow
-- Child rows reference an email address or a slug, which several users hold in turn. Users are
-- erased after their value has passed to someone else, or after they took it over.
\ir ../leftovers.sql
CREATE TABLE users (id int PRIMARY KEY, email text UNIQUE);
CREATE TABLE drafts (id serial PRIMARY KEY, email text NOT NULL REFERENCES users (email) ON DELETE CASCADE ON UPDATE CASCADE, body text);
CREATE TABLE topics (id serial PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE, slug text UNIQUE);
CREATE TABLE replies (id serial PRIMARY KEY, slug text NOT NULL REFERENCES topics (slug) ON DELETE CASCADE, body text);
CREATE TABLE rooms (slug text PRIMARY KEY, user_id int NOT NULL REFERENCES users ON DELETE CASCADE);
CREATE TABLE lines (id serial PRIMARY KEY, slug text NOT NULL REFERENCES rooms ON DELETE CASCADE, body text);
SELECT audit_tables(skip => '{rooms}');
SELECT declare_people('users');
SELECT test.erase_at_commit();

-- The person takes a name in each parent, and gets a deleted and a live row in each child.
CREATE PROCEDURE take(person int, name text) LANGUAGE plpgsql AS $$
DECLARE
    child text;
BEGIN
    INSERT INTO users VALUES (person, name) ON CONFLICT (id) DO UPDATE SET email = name;
    INSERT INTO topics VALUES (DEFAULT, person, name);
    INSERT INTO rooms VALUES (name, person);
    FOREACH child IN ARRAY '{drafts,replies,lines}'::text[] LOOP
        EXECUTE format('INSERT INTO %s VALUES (DEFAULT, $1, $2), (DEFAULT, $1, $2)', child) USING name, person;
        EXECUTE format('DELETE FROM %1$s WHERE id = (SELECT max(id) FROM %1$s)', child);
    END LOOP;
END $$;
CREATE FUNCTION entries_of(person int) RETURNS bigint
RETURN (SELECT count(*) FROM public_audit.audit_log WHERE coalesce(old_data, new_data) ->> 'body' = person::text);

CALL take(1, 'kim');
DELETE FROM users WHERE id = 1;
CALL take(2, 'kim');
CALL maintain();
SELECT test.equal(entries_of(1), 0, 'entries with values of user 1'), test.equal(entries_of(2), 9, 'a repeated search');

INSERT INTO users VALUES (3, 'lee');
SELECT set_option('public_audit.audit_log', 'hold', 'a lawsuit');
DELETE FROM users WHERE id = 2;
CALL take(3, 'kim');
DELETE FROM topics;
SELECT set_option('public_audit.audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(entries_of(2), 0, 'entries with values of user 2'), test.equal(entries_of(3), 10, 'an erasure after a hold');

-- The earlier holder of a value is spared too.
INSERT INTO topics VALUES (DEFAULT, 3, 'faq');
INSERT INTO replies VALUES (DEFAULT, 'faq', '3');
DELETE FROM topics;
INSERT INTO users VALUES (4), (5);
INSERT INTO topics VALUES (DEFAULT, 4, 'faq');
INSERT INTO replies VALUES (DEFAULT, 'faq', '4');
CALL test.delete_unnoticed(4);
INSERT INTO topics VALUES (DEFAULT, 5, 'faq');
INSERT INTO replies VALUES (DEFAULT, 'faq', '5');
DELETE FROM replies;
SELECT test.equal(test.leftovers(), 'replies 2/0, topics 2/0, users 2/0', 'a live holder hides no leftovers');
SELECT test.equal(settle_leftovers('replies', 'erase_departed'), 2, 'leftover entries erased');
DELETE FROM users WHERE id = 5;
SELECT test.equal(entries_of(4) + entries_of(5), 0, 'entries with values of users 4 and 5'), test.equal(entries_of(3), 12, 'entries with values of user 3');
