-- modules: none
-- Pairs have columns for each side, or link users to shops. A profile has its user's id, and the two
-- tables reference each other. The keys of accounts and stores share only their column site.
\ir ../../ddl/session.sql
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE profiles (id int PRIMARY KEY REFERENCES users);
ALTER TABLE users ADD FOREIGN KEY (id) REFERENCES profiles DEFERRABLE;
CREATE TABLE shops (id int PRIMARY KEY, owner_id int REFERENCES users);
CREATE TABLE accounts (site int REFERENCES shops, id int, PRIMARY KEY (site, id));
CREATE TABLE stores (site int REFERENCES shops, id int, PRIMARY KEY (site, id));
CREATE FUNCTION try(a text, b text, others text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    EXECUTE format('CREATE TABLE pairs (id int, %I int, %I int, UNIQUE (%1$I, %2$I), %s)', a, b, others);
    BEGIN
        PERFORM create_canonical_pair('pairs'::text::regclass, a, b);
    EXCEPTION WHEN invalid_table_definition THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
        EXECUTE coalesce(substring(hint FROM 'ALTER TABLE .*'), 'SELECT');
    END;
    DROP TABLE pairs;
    RETURN CASE WHEN hint ~ 'CHECK' THEN 'refused' WHEN hint IS NULL THEN 'accepted' END;
END $$;
SELECT test.equal(try(a, b, others), expected, others) FROM (VALUES
    ('user1_id', 'user2_id', 'user1_note text, user2_note text', 'refused'),
    ('user1_id', 'user2_id', 'user1_note text, note_2 text', 'refused'),
    ('userAId', 'userBId', '"readByA" boolean, "readByB" boolean', 'refused'),
    ('user_id', 'friend_id', 'nickname text, friend_nickname text', 'refused'),
    ('user_id', 'friend_id', 'friend_since date, action_user_id int', 'accepted'),
    ('user_id', 'friend_id', 'friend_last_message_id int', 'refused'),
    ('user1_id', 'user2_id', 'last_read_user1_id int, last_read_user2_id int', 'refused'),
    ('a', 'b', 'line1 text, line2 text', 'accepted'),
    ('a', 'b', 'a_has_asked boolean', 'refused'),
    ('a', 'b', 'FOREIGN KEY (a) REFERENCES users, FOREIGN KEY (b) REFERENCES profiles', 'accepted'),
    ('a', 'b', 'FOREIGN KEY (a) REFERENCES users, FOREIGN KEY (b) REFERENCES shops', 'refused'),
    ('a', 'b', 'site int, FOREIGN KEY (site, a) REFERENCES accounts, FOREIGN KEY (site, b) REFERENCES stores', 'refused')
) AS tables (a, b, others, expected);

CREATE TABLE matches (a int REFERENCES users, b int, PRIMARY KEY (a, b));
CREATE TABLE likes (a int REFERENCES users, b int REFERENCES shops, yes boolean, PRIMARY KEY (a, b));
SELECT create_canonical_pair('matches', 'a', 'b');
SELECT test.fails($$SELECT create_mutual_choice('likes', '{}', 'a', 'b', 'yes', 'matches')$$, '42P16', 'different tables');
SELECT test.is_refused('ALTER TABLE matches ADD b_note text', 'column b_note.*drop_canonical_pair');
SELECT test.is_refused('ALTER TABLE matches ADD FOREIGN KEY (b) REFERENCES shops', 'different tables');

-- A restore and a repair succeed, and status() reports the pair.
SELECT test.commits('SET LOCAL check_function_bodies = off; SET LOCAL row_security = off; ALTER TABLE matches ADD FOREIGN KEY (b) REFERENCES shops');
SELECT create_canonical_pair('matches', 'a', 'b');
SELECT test.commits('ALTER TABLE matches ADD since date');
SELECT test.equal(count(*), 1, 'reports') FROM status() WHERE detail ~ 'different tables' AND hint ~ 'unique constraint';
