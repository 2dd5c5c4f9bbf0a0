-- modules: none
-- Users appear only as created_by of a patient and a ward, which have doses and beds as child rows.
-- One user is deleted, and the other erased.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE patients (id int PRIMARY KEY, created_by int REFERENCES users ON DELETE SET NULL);
CREATE TABLE doses (id int PRIMARY KEY, patient_id int REFERENCES patients, body text);
CREATE TABLE wards (id int PRIMARY KEY, created_by int NOT NULL REFERENCES users);
CREATE TABLE beds (id int PRIMARY KEY, ward_id int REFERENCES wards, body text);
\ir ../logged.sql
SELECT declare_personal_data('doses', 'patient_id', holds => 'parent'), declare_personal_data('wards', 'created_by', exported => false);
INSERT INTO users VALUES (1), (2);
INSERT INTO patients VALUES (1, 1);
INSERT INTO doses VALUES (1, 1, 'dose');
INSERT INTO wards VALUES (1, 2);
INSERT INTO beds VALUES (1, 1, 'bed');
DELETE FROM beds;
DELETE FROM users WHERE id = 1;
SELECT erase_person('users', '2');
CALL maintain();
SELECT test.equal(texts, 'bed dose') FROM test.logged;
