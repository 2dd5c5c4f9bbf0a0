-- modules: none
-- slow
-- Only drafts is audited, and its nullable key has no answer. Requests delete a draft of each user, who then leaves.
\ir ../../audit/warnings.sql
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE drafts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text);
INSERT INTO users VALUES (1), (2), (3);
INSERT INTO drafts SELECT id, id, 'private' FROM users;
SELECT count(*) FROM audit_tables('{drafts}');
SELECT count(*) FROM declare_people('users');
SET community_core.audit_context = 'cleanup';
DELETE FROM drafts;
RESET community_core.audit_context;

DELETE FROM users WHERE id = 1;
RESET SESSION AUTHORIZATION;
UPDATE community_state.waiting_erasure SET due_at = now();
SET SESSION AUTHORIZATION :"owner";
SELECT repeat_erasures();
DELETE FROM users WHERE id = 2;
SELECT count(*) FROM revert_changes('drafts', context => 'cleanup', confirm => '{partial}');
SELECT test.equal(string_agg(id::text, ' '), '3') FROM drafts;

SELECT declare_rows('drafts', 'user_id', 'own');
SELECT repeat_erasures();
SELECT test.equal(string_agg(DISTINCT key, ' '), '2 3') FROM audit_feed('drafts') WHERE changes IS NOT NULL;
