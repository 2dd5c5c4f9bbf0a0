-- modules: none
-- People write unique strings, rename themselves, and leave in four ways. Mistakes are reverted, and days pass.
-- Halfway, a migration drops a personal column. No revert may bring back a string of somebody who has left. In the end,
-- the log has no string and no actor of theirs, and all strings and actors of the others.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE, email text UNIQUE, deleted_at timestamptz);
CREATE TABLE diaries (id serial PRIMARY KEY, user_name text NOT NULL REFERENCES users (name) ON UPDATE CASCADE ON DELETE CASCADE, body text);
CREATE TABLE comments (id serial PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, user_agent text);
CREATE TABLE reviews (id serial PRIMARY KEY, user_email text REFERENCES users (email) ON UPDATE CASCADE ON DELETE SET NULL, phone text);
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_rows('comments', 'user_id', 'shared'), declare_rows('reviews', 'user_email', 'shared');
SELECT set_option('users', 'is_actor', 'on'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days'), setseed(0.153);
\ir ../removal_functions.sql

CREATE TABLE test.people (id serial, has_left boolean DEFAULT false);
CREATE TABLE test.strings (number serial, person int, string text GENERATED ALWAYS AS ('<' || number::text || '>') STORED);
CREATE FUNCTION test.string(id int) RETURNS text LANGUAGE sql AS 'INSERT INTO test.strings (person) VALUES (id) RETURNING string';
CREATE VIEW test.live_strings_of_leavers AS
SELECT string FROM test.strings JOIN test.people ON id = person AND has_left
WHERE string IN (SELECT name FROM users UNION SELECT body FROM diaries UNION SELECT user_agent FROM comments);

DO $$
DECLARE
    who int;
    kind int;
    mistakes text[] := '{}';
    has_phones boolean := true;
BEGIN
    FOR step IN 1..test.short_or_long(70, 700) LOOP
        IF step = test.short_or_long(35, 350) THEN
            ALTER TABLE reviews DROP phone;
            has_phones := false;
        END IF;

        SELECT id INTO who FROM test.people WHERE NOT has_left ORDER BY random() OFFSET 2;
        kind := floor(random() * 13);
        PERFORM test.request(step::text), test.act_as(CASE WHEN kind < 3 THEN who ELSE 0 END);
        IF who IS NULL THEN
            INSERT INTO test.people DEFAULT VALUES RETURNING id INTO who;
            PERFORM test.act_as(who);
            INSERT INTO users VALUES (who, test.string(who), test.string(who));
            kind := 0;
        END IF;

        CASE kind
        WHEN 0 THEN
            INSERT INTO diaries (user_name, body) SELECT name, test.string(who) FROM users WHERE id = who;
            INSERT INTO comments (user_id, user_agent) VALUES (who, test.string(who));
            INSERT INTO reviews (user_email) SELECT email FROM users WHERE id = who;
            IF has_phones THEN UPDATE reviews SET phone = test.string(who) WHERE id = (SELECT max(id) FROM reviews); END IF;
        WHEN 1 THEN UPDATE users SET name = test.string(who), email = test.string(who) WHERE id = who;
        WHEN 2 THEN UPDATE comments SET user_agent = test.string(who) WHERE user_id = who;
        WHEN 3, 4 THEN
            DELETE FROM diaries WHERE random() < 0.5;
            UPDATE comments SET user_agent = NULL WHERE user_agent IS NOT NULL AND random() < 0.5;
            mistakes := mistakes || step::text;
        WHEN 5, 6, 7 THEN
            IF EXISTS (SELECT FROM public_audit.audit_log WHERE context = mistakes[1]) THEN
                BEGIN
                    PERFORM revert_changes('public_audit.audit_log', context => mistakes[1], confirm => '{partial}');
                EXCEPTION WHEN object_not_in_prerequisite_state THEN -- Nothing is left to revert.
                END;
            END IF;
            mistakes := mistakes[2:];
        WHEN 8 THEN PERFORM test.let_days_pass(4);
        ELSE
            -- 9 deletes, 10 marks and blanks, 11 marks and leaves the blanking to a job, and 12 blanks and calls.
            UPDATE test.people SET has_left = true WHERE id = who;
            UPDATE users SET deleted_at = now() WHERE id = who AND kind IN (10, 11);
            IF kind = 11 THEN COMMIT; END IF;
            UPDATE comments SET user_agent = NULL, user_id = NULL WHERE user_id = who;
            IF has_phones THEN UPDATE reviews SET phone = NULL FROM users WHERE user_email = email AND users.id = who; END IF;
            DELETE FROM diaries USING users WHERE user_name = name AND users.id = who;
            DELETE FROM users WHERE id = who AND kind = 9;
            UPDATE users SET name = NULL, email = NULL WHERE id = who;
            PERFORM erase_person('users', who::text) WHERE kind = 12;
        END CASE;
        COMMIT;
        PERFORM test.equal(string_agg(string, ' '), NULL, 'strings in the tables after step ' || step) FROM test.live_strings_of_leavers;
    END LOOP;
END $$;

SELECT test.let_days_pass(7);
SELECT test.equal(string_agg(string, ' '), NULL, 'strings that are wrongly logged or wrongly erased')
FROM test.strings JOIN test.people ON id = person
WHERE has_left = EXISTS (SELECT FROM public_audit.audit_log AS entry WHERE strpos(entry::text, string) > 0);
SELECT test.equal(array_agg(id), NULL, 'actors that are wrongly logged or wrongly erased')
FROM test.people WHERE has_left = EXISTS (SELECT FROM public_audit.audit_log WHERE actor_id = people.id::text);
SELECT test.holds(count(*) > 8, 'people have left') FROM test.people WHERE has_left;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
