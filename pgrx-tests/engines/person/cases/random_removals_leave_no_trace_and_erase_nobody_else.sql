-- modules: none
-- slow
-- People write unique strings, rename themselves, and leave in four ways. Mistakes are reverted, and days pass.
-- Halfway, a migration drops a personal column. No revert may bring back a string of somebody who has left. In the end,
-- the log has no string and no actor of theirs, and all strings and actors of the others.
-- Orders, ratings and deals have two parties, and a removal overwrites their status. A trigger overwrites the etag of pages.
-- The items of a buyer's orders outlive the seller. Nobody answers for patients. People are reloaded, and blanked after their erasure.
-- After each step, every entry without a string or a row of somebody who has left is unchanged.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text UNIQUE, email text UNIQUE, deleted_at timestamptz);
CREATE TABLE diaries (id serial PRIMARY KEY, user_name text NOT NULL REFERENCES users (name) ON UPDATE CASCADE ON DELETE CASCADE, body text);
CREATE TABLE comments (id serial PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, user_agent text);
CREATE TABLE reviews (id serial PRIMARY KEY, user_email text REFERENCES users (email) ON UPDATE CASCADE ON DELETE SET NULL, phone text);
CREATE TABLE orders (id serial PRIMARY KEY, buyer_id int REFERENCES users ON DELETE CASCADE, seller_id int REFERENCES users, article text, status text);
CREATE TABLE ratings (id serial PRIMARY KEY, author_id int REFERENCES users ON DELETE SET NULL, seller_id int REFERENCES users, signature text, status text);
CREATE TABLE deals (id serial PRIMARY KEY, lender_id int REFERENCES users, borrower_id int REFERENCES users, status text);
CREATE TABLE pages (id serial PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text, etag text);
CREATE TABLE shops (id int PRIMARY KEY, user_id int NOT NULL UNIQUE REFERENCES users ON DELETE CASCADE);
CREATE TABLE bookings (id serial PRIMARY KEY, guest_id int NOT NULL REFERENCES users ON DELETE CASCADE, shop_id int REFERENCES shops ON DELETE CASCADE);
CREATE TABLE items (id serial PRIMARY KEY, booking_id int NOT NULL REFERENCES bookings ON DELETE CASCADE, title text);
CREATE TABLE patients (id serial PRIMARY KEY, physician_id int REFERENCES users ON DELETE SET NULL, status text);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.etag := md5(concat(old.etag, 'saved')); RETURN new; END $$;
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON pages FOR EACH ROW EXECUTE FUNCTION stamp();
SELECT audit_tables();
SELECT declare_people('users');
SELECT declare_rows('comments', 'user_id', 'shared'), declare_rows('reviews', 'user_email', 'shared');
SELECT declare_rows('orders', 'buyer_id', 'own'), declare_rows('ratings', 'author_id', 'shared'), declare_rows('ratings', 'signature', 'personal');
SELECT declare_rows('pages', 'user_id', 'shared'), declare_rows('pages', 'etag', 'no');
SELECT declare_rows('bookings', 'guest_id', 'own'), declare_rows('items', 'booking_id', 'own');
SELECT set_option('users', 'is_actor', 'on'), set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT set_option('public_audit.audit_log', 'erase_after', '7 days'), setseed(0.153);
\ir ../removal_functions.sql

CREATE TABLE test.people (id serial, has_left boolean DEFAULT false);
CREATE TABLE test.strings (number serial, person int, string text GENERATED ALWAYS AS ('<' || number::text || '>') STORED);
CREATE FUNCTION test.string(id int) RETURNS text LANGUAGE sql AS 'INSERT INTO test.strings (person) VALUES (id) RETURNING string';
CREATE VIEW test.live_strings_of_leavers AS
SELECT string FROM test.strings JOIN test.people ON id = person AND has_left
WHERE string IN (SELECT name FROM users UNION SELECT body FROM diaries UNION SELECT user_agent FROM comments);

CREATE TABLE test.entries (id bigint PRIMARY KEY, table_name text, record_id text, images text);
CREATE TABLE test.own_rows (table_name text, record_id text, person int);
CREATE VIEW test.lost_entries AS
SELECT seen.* FROM test.entries AS seen LEFT JOIN public_audit.audit_log AS entry USING (id)
WHERE concat(old_data, new_data) <> images
  AND (seen.table_name, seen.record_id) NOT IN (SELECT table_name, record_id FROM test.own_rows JOIN test.people ON id = person AND has_left)
  AND NOT EXISTS (SELECT FROM test.strings JOIN test.people ON id = person AND has_left WHERE strpos(images, string) > 0);

DO $$
DECLARE
    who int;
    other int;
    kind int;
    mistakes text[] := '{}';
    has_phones boolean := true;
    reloaded users;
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
            INSERT INTO test.own_rows VALUES ('users', who, who), ('shops', who, who);
            IF random() < 0.4 THEN
                COMMIT;
                DELETE FROM users WHERE id = who RETURNING * INTO reloaded;
                COMMIT;
                INSERT INTO users SELECT reloaded.*;
                PERFORM test.let_days_pass(7);
            END IF;
            INSERT INTO shops VALUES (who, who);
            kind := 0;
        END IF;
        SELECT max(id) INTO other FROM test.people WHERE NOT has_left AND id <> who;

        CASE kind
        WHEN 0 THEN
            INSERT INTO diaries (user_name, body) SELECT name, test.string(who) FROM users WHERE id = who;
            INSERT INTO comments (user_id, user_agent) VALUES (who, test.string(who));
            INSERT INTO reviews (user_email) SELECT email FROM users WHERE id = who;
            IF has_phones THEN UPDATE reviews SET phone = test.string(who) WHERE id = (SELECT max(id) FROM reviews); END IF;
            INSERT INTO orders (buyer_id, seller_id, article, status) VALUES (who, other, test.string(who), 'placed');
            INSERT INTO test.own_rows VALUES ('orders', currval('orders_id_seq'), who);
            INSERT INTO ratings (author_id, seller_id, signature, status) VALUES (who, other, test.string(who), 'shown');
            INSERT INTO deals (lender_id, borrower_id, status) VALUES (who, other, 'open');
            INSERT INTO pages (user_id, body) VALUES (who, 'draft');
            INSERT INTO bookings (guest_id, shop_id) VALUES (who, other);
            INSERT INTO items (booking_id, title) VALUES (currval('bookings_id_seq'), test.string(who));
            INSERT INTO test.own_rows VALUES ('bookings', currval('bookings_id_seq'), who), ('items', currval('items_id_seq'), who);
            INSERT INTO patients (physician_id, status) VALUES (who, 'treated');
        WHEN 1 THEN UPDATE users SET name = test.string(who), email = test.string(who) WHERE id = who;
        WHEN 2 THEN
            UPDATE comments SET user_agent = test.string(who) WHERE user_id = who;
            UPDATE ratings SET signature = test.string(who) WHERE author_id = who;
            UPDATE pages SET body = 'edit ' || step WHERE user_id = other;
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
            UPDATE orders SET status = 'cancelled', seller_id = NULL WHERE seller_id = who;
            UPDATE ratings SET status = 'hidden', seller_id = NULL WHERE seller_id = who;
            UPDATE deals SET status = 'ended ' || step, lender_id = nullif(lender_id, who), borrower_id = nullif(borrower_id, who)
            WHERE who IN (lender_id, borrower_id);
            UPDATE pages SET user_id = NULL WHERE user_id = who;
            UPDATE patients SET status = 'unassigned' WHERE physician_id = who;
            UPDATE bookings SET shop_id = NULL WHERE shop_id = who AND kind = 9;
            IF kind = 11 THEN
                COMMIT;
                -- Half of these jobs run only after the erasure.
                PERFORM test.let_days_pass(7) WHERE random() < 0.5;
                COMMIT;
            END IF;
            DELETE FROM orders WHERE buyer_id = who;
            UPDATE ratings SET signature = NULL, seller_id = NULL WHERE author_id = who;
            UPDATE comments SET user_agent = NULL, user_id = NULL WHERE user_id = who;
            IF has_phones THEN UPDATE reviews SET phone = NULL FROM users WHERE user_email = email AND users.id = who; END IF;
            DELETE FROM diaries USING users WHERE user_name = name AND users.id = who;
            DELETE FROM users WHERE id = who AND kind = 9;
            UPDATE users SET name = NULL, email = NULL WHERE id = who;
            PERFORM erase_person('users', who::text) WHERE kind = 12;
        END CASE;
        COMMIT;
        PERFORM test.equal(string_agg(string, ' '), NULL, 'strings in the tables after step ' || step) FROM test.live_strings_of_leavers;
        PERFORM test.equal(min(lost::text), NULL, 'an entry of somebody else after step ' || step) FROM test.lost_entries AS lost;
        INSERT INTO test.entries
        SELECT id, table_name, record_id, concat(old_data, new_data) FROM public_audit.audit_log ON CONFLICT DO NOTHING;
    END LOOP;
END $$;

SELECT set_option('public_audit.audit_log', 'erase_after', '1 microsecond');
SELECT test.let_days_pass(7);
SELECT test.equal(min(lost::text), NULL, 'an entry of somebody else') FROM test.lost_entries AS lost;
SELECT test.equal(string_agg(string, ' '), NULL, 'strings that are wrongly logged or wrongly erased')
FROM test.strings JOIN test.people ON id = person
WHERE has_left = EXISTS (SELECT FROM public_audit.audit_log AS entry WHERE strpos(entry::text, string) > 0);
SELECT test.equal(array_agg(id), NULL, 'actors that are wrongly logged or wrongly erased')
FROM test.people WHERE has_left = EXISTS (SELECT FROM public_audit.audit_log WHERE actor_id = people.id::text);
SELECT test.holds(count(*) > 8, 'people have left') FROM test.people WHERE has_left;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();
