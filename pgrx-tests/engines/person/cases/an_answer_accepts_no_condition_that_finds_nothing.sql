-- modules: none
-- The declared condition has the type User, but the application writes it in lower case.
\ir ../removal.sql
CREATE TABLE activity (id int PRIMARY KEY, actor_type text, actor_id int);
SELECT audit_tables();
SELECT declare_personal_data('activity', 'actor_id', condition => $$actor_type = 'User'$$), declare_rows('activity', 'actor_id', 'own');
INSERT INTO activity VALUES (1, 'user', 1);
CREATE VIEW test.unmet AS SELECT count(*) FROM status() WHERE detail ~ 'no row meets';
SELECT test.equal((TABLE test.unmet), 1);

-- An answer does not accept a condition that still finds nothing.
SELECT declare_rows('activity', 'actor_id', 'shared');
SELECT test.equal((TABLE test.unmet), 1, 'warnings after another answer');
