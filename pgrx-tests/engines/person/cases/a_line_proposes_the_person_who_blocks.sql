-- modules: none
-- The blocked and the reported user come first in their tables, but must not get these rows in an export.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE blocks (id int PRIMARY KEY, blocked_id int NOT NULL REFERENCES users, blocker_id int NOT NULL REFERENCES users);
CREATE TABLE reports (id int PRIMARY KEY, reported_user_id int NOT NULL REFERENCES users, reported_by int NOT NULL REFERENCES users);
SELECT declare_people('users');
SELECT test.fails($$SELECT export_person_of('users', '1')$$, '55000');
SELECT test.holds(hint ~ $$'blocker_id', NULL, 'or blocked_id'$$ AND hint ~ $$'reported_by', NULL$$, hint) FROM status() WHERE check_name = 'personal_data';
