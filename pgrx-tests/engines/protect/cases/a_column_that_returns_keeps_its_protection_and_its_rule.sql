-- modules: none
-- slow
-- Each statement is a transaction of its own. All columns with a property leave, and return.
SET search_path = public, community_core;
CREATE TABLE members (id int, is_admin boolean, stage int, email text);
GRANT ALL ON members TO anon;
SELECT protect_columns('members', server => '{is_admin}', initial => '{stage}'), create_value_rules('members', '{"email": "email"}');
CREATE PROCEDURE expect_rules() LANGUAGE sql AS $body$
    SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE level <> 'ok' AND object ~ 'members';
    SET ROLE anon;
    SELECT test.fails('INSERT INTO members (stage) VALUES (3)', '23514', 'stage'),
           test.fails($$INSERT INTO members (email) VALUES ('nonsense')$$, '23514', 'email');
    DO 'BEGIN INSERT INTO members (is_admin) VALUES (true); PERFORM test.equal(count(is_admin), 0, ''admins'') FROM members; END';
    RESET ROLE;
$body$;

ALTER TABLE members DROP is_admin, DROP stage, DROP email;
ALTER TABLE members ADD is_admin boolean, ADD stage bigint, ADD email varchar(99);
CALL expect_rules();

-- The old column is renamed, and a copy takes its name.
SELECT format('ALTER TABLE members RENAME %s TO old_%1$s', name), format('ALTER TABLE members ADD new_%s %s', name, type),
       format('ALTER TABLE members RENAME new_%s TO %1$s', name), format('ALTER TABLE members DROP old_%s', name)
FROM (VALUES ('is_admin', 'boolean'), ('stage', 'int'), ('email', 'text')) AS columns (name, type) \gexec
CALL expect_rules();

-- A repeated call keeps the former names, and removing the protection forgets them.
ALTER TABLE members DROP stage;
SELECT protect_columns('members', server => '{is_admin}');
ALTER TABLE members ADD stage int;
CALL expect_rules();
ALTER TABLE members DROP stage;
SELECT unprotect_columns('members');
SELECT protect_columns('members', server => '{is_admin}');
ALTER TABLE members ADD stage int;
SET ROLE anon;
INSERT INTO members (stage) VALUES (3);
RESET ROLE;

-- Release 0.13.0 stored these arguments after the columns had been dropped and added again.
CREATE OR REPLACE TRIGGER _protect_columns BEFORE INSERT OR UPDATE ON members
FOR EACH ROW EXECUTE FUNCTION protect_row('{"dropped": {"immutable": ["stage"]}}');
CREATE OR REPLACE TRIGGER _protect_values BEFORE INSERT OR UPDATE ON members
FOR EACH ROW EXECUTE FUNCTION apply_value_rules('{"columns": {}, "dropped": ["email"]}');
SELECT test.equal(count(*), 1, 'reports of the forgotten rule') FROM status() WHERE check_name = 'column_without_rule' AND level <> 'ok';
SET ROLE anon;
SELECT test.fails('UPDATE members SET stage = 4', '42501', 'stage');
