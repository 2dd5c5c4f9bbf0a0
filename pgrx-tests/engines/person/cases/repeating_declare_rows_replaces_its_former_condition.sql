-- modules: none
-- The first two declarations store what declare_rows stored up to 0.11.0, but the application writes its type in lower case.
\ir ../removal.sql
CREATE TABLE activity (id int PRIMARY KEY, actor_type text, actor_id int);
SELECT audit_tables();
SELECT declare_personal_data('activity', 'actor_id', condition => $$actor_type = 'User'$$), declare_rows('activity', 'actor_id', 'own');
INSERT INTO activity VALUES (1, 'user', 1);
CREATE VIEW test.unmet AS SELECT count(*) FROM status() WHERE detail ~ 'no row meets';
SELECT test.equal((TABLE test.unmet), 1);

SELECT declare_rows('activity', 'actor_id', 'own');
SELECT test.equal(count(*), 1, 'exported rows'), test.equal((TABLE test.unmet), 0) FROM export_person_of('users', '1') WHERE table_name = 'public.activity';

-- An answer does not accept a condition that still finds nothing.
UPDATE activity SET actor_type = 'member';
SELECT declare_rows('activity', 'actor_id', 'shared');
SELECT test.equal((TABLE test.unmet), 1, 'warnings after another answer');
