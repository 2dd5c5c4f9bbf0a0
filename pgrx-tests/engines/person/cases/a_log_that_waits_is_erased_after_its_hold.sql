-- modules: forum
-- slow
-- A log is under a legal hold. A user and an account are deleted and
-- retention removes a visit; then the hold is lifted.
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE payouts (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE SET NULL, body text);
CREATE TABLE visits (id int PRIMARY KEY, made_on date, body text);
CREATE TABLE drafts (id int PRIMARY KEY, account uuid REFERENCES auth.users ON DELETE CASCADE, body text);
\ir ../logged.sql
SELECT declare_rows('payouts', 'user_id', 'own');
SELECT create_retention_policy('visits', 'made_on', '30 days', 'delete'), set_option('visits', 'erase_log', 'on');
INSERT INTO users VALUES (1), (2);
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO payouts VALUES (1, 1, 'fee'), (2, 2, 'other');
INSERT INTO visits VALUES (2, '2020-01-01', 'visit');
INSERT INTO drafts VALUES (1, test.id(1), 'draft');
SELECT test.fails($$SELECT set_option('audit_log', 'on_hold', 'later')$$, '22023', 'erase or wait');
SELECT set_option('audit_log', 'hold', 'Inquiry 12');

SELECT test.fails('SELECT ' || call, '55000', 'on hold') FROM unnest(ARRAY[
    $$erase_person('users', '1')$$, $$erase_audit_record('payouts', '1')$$, $$erase_audit_actor('1')$$, 'erase_audit_subject(test.id(1))']) call;
DELETE FROM users WHERE id = 1;
DELETE FROM auth.users;
UPDATE community_state.erasure SET erased_at = erased_at - interval '1 year';
CALL maintain();
SELECT test.equal(count(*), 0, 'visits left by retention') FROM visits;
SELECT test.equal(texts, 'draft fee other visit') FROM test.logged;

SELECT set_option('audit_log', 'hold', NULL);
CALL maintain();
SELECT test.equal(texts, 'other') FROM test.logged;
SELECT test.equal(has_due_erasures(), false), test.equal(count(*), 0, 'verification faults') FROM verify_audit();
