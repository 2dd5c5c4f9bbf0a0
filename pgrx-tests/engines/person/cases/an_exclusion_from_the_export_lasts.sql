-- modules: none
-- The note about a user is excluded once. Further declarations and migrations must not export it, or an API key.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users, note text DEFAULT 'hush', score text DEFAULT 'hush');
CREATE TABLE api_keys (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
SELECT count(*) FROM declare_people('users');
SELECT declare_personal_data('users', 'id', exclude => '{note}');
INSERT INTO users VALUES (1, NULL), (2, 1);
INSERT INTO api_keys VALUES (1, 1);
CREATE VIEW test.leaks AS
SELECT string_agg(DISTINCT key, ' ') FROM export_person_of('users', '1'), jsonb_each_text(data) WHERE value = 'hush';

SELECT declare_personal_data('users', 'id', exclude => '{score}');
SELECT declare_rows('users', 'id', 'no');
SELECT declare_rows('users', 'id', 'own'), declare_rows('users', 'inviter_id', 'own'), declare_rows('api_keys', 'user_id', 'own');
SELECT test.equal((TABLE test.leaks), NULL, 'after further declarations');

ALTER TABLE users DROP note;
ALTER TABLE users ADD note text DEFAULT 'hush';
SELECT test.equal((TABLE test.leaks), NULL, 'after the column was added again');
ALTER TABLE users RENAME note TO remark;
ALTER TABLE api_keys ADD key text DEFAULT 'hush';
ALTER TABLE api_keys RENAME TO integrations;
SELECT test.equal((TABLE test.leaks), NULL, 'after renames');
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE check_name IN ('rule_lost', 'attachment');

SELECT declare_personal_data('users', 'id', covers => '{score}');
SELECT test.equal((TABLE test.leaks), 'score');
SELECT undeclare_personal_data('users', 'id'), undeclare_personal_data('users', 'inviter_id');
SELECT declare_rows('users', 'id', 'own');
SELECT test.equal((TABLE test.leaks), 'remark score');

-- An owned row has no declaration that could store the exclusion.
CREATE TABLE signing_secrets (id int PRIMARY KEY, key text);
ALTER TABLE users ADD signer_id int REFERENCES signing_secrets;
SELECT declare_rows('signing_secrets', 'users.signer_id', 'own');
\set refusal `psql -qXAt -c "ALTER TABLE signing_secrets RENAME TO signers" 2>&1`
SELECT test.holds(:'refusal' ~ 'no longer omit', :'refusal');
