-- modules: none
-- slow
-- A tool drops all tables and replays the migrations. Later, declare_people only repairs its trigger.
\ir ../../audit/warnings.sql
CREATE PROCEDURE replay() LANGUAGE plpgsql AS $$ BEGIN
    DROP TABLE IF EXISTS users, posts, carts, flags;
    CREATE TABLE users (id int PRIMARY KEY);
    CREATE TABLE posts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
END $$;
CREATE VIEW answered AS SELECT string_agg(substr(table_name, 8), ' ') FROM personal_data() WHERE exported;
CALL replay();
SELECT count(*) FROM declare_people('users');

CALL replay();
CREATE TABLE carts (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
SELECT count(*) FROM declare_people('users');
SELECT test.equal((TABLE answered), 'carts posts users');

CREATE TABLE flags (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
DROP TRIGGER "Person_deleted" ON users;
SELECT count(*) FROM declare_people('users');
SELECT test.equal((TABLE answered), 'carts posts users');

-- A table with rows may be a replacement, so it gets no answer that it did not have.
CALL replay();
CREATE TABLE flags (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
INSERT INTO users VALUES (1);
SELECT count(*) FROM declare_people('users');
SELECT test.equal((TABLE answered), 'posts users');
