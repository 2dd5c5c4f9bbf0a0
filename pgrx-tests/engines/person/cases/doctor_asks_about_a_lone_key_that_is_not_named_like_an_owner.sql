-- modules: none
-- slow
-- Each table has one key to employees. Those of patients and pupils suggest that the rows describe somebody else.
\ir ../answers.sql
CREATE TABLE employees (id int PRIMARY KEY, login text UNIQUE);
CREATE TABLE patients (id int PRIMARY KEY, physician_id int NOT NULL REFERENCES employees);
CREATE TABLE pupils (id int PRIMARY KEY, "teacherId" int REFERENCES employees ON DELETE CASCADE);
CREATE TABLE badges (holder int PRIMARY KEY REFERENCES employees);
CREATE TABLE shifts (id int PRIMARY KEY, login text NOT NULL REFERENCES employees (login));
SELECT format('CREATE TABLE %I (id int PRIMARY KEY, %I int NOT NULL REFERENCES employees)', 'with_' || name, name)
FROM unnest('{employee_id,employee,employeeid,user_id,author_id,owner,posted_by}'::text[]) AS name \gexec
SELECT audit_tables(), declare_people('employees');
INSERT INTO employees VALUES (1);
INSERT INTO patients VALUES (1, 1);
CREATE VIEW test.exported AS SELECT count(*) FROM export_person_of('employees', '1') WHERE table_name = 'public.patients';

SELECT test.equal(test.listed(), 'badges:holder patients:physician_id pupils:teacherId with_posted_by:posted_by'), test.fails('TABLE test.exported', '55000', 'physician_id');
SELECT test.reply('patients', 'no'), test.reply('pupils', 'own'), test.reply('badges', 'own'), test.reply('with_posted_by', 'own');
SELECT test.equal(detail, ''), test.equal((TABLE test.exported), 0, 'exported patients') FROM test.asked;
