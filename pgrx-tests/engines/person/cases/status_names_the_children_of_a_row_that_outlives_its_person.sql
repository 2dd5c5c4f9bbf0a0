-- modules: none
-- Votes reference participants, which remain with a NULL user_id when their user is deleted.
-- status() is read before and after votes.participant_id is declared.
SET search_path = public, community_core;
CREATE TABLE users (id text PRIMARY KEY);
CREATE TABLE polls (id int PRIMARY KEY, user_id text REFERENCES users ON DELETE CASCADE);
CREATE TABLE participants (id int PRIMARY KEY, user_id text REFERENCES users ON DELETE SET NULL);
CREATE TABLE votes (id int PRIMARY KEY, participant_id int REFERENCES participants ON DELETE CASCADE, poll_id int REFERENCES polls);
SELECT count(*) FROM declare_people('users');
SELECT declare_rows('participants', 'user_id', 'own');
CREATE VIEW named AS SELECT count(*) FROM status() WHERE check_name = 'personal_data' AND detail ~ 'participant_id';
SELECT test.equal((TABLE named), 1, 'reports before the declaration');
SELECT declare_personal_data('votes', 'participant_id', holds => 'parent');
SELECT test.equal((TABLE named), 0, 'reports after the declaration');
