-- modules: none
-- The table event has two retention policies, whose conditions use an enum and a second table.
-- Migrations drop or rename what they depend on, and then the policies run.
\ir ../session.sql
CREATE TYPE kind AS ENUM ('debug', 'login');
CREATE TABLE event (id int, kind kind, at timestamptz DEFAULT now() - interval '30 days');
CREATE TABLE hold (event_id int);
INSERT INTO event VALUES (1, 'debug'), (2, 'login'), (3, 'debug');
INSERT INTO hold VALUES (3);
SELECT community_core.create_retention_policy('event', 'at', '7 days', 'delete', condition => $$kind::text = 'login'$$);
SELECT community_core.create_retention_policy('event', 'at', '7 days', 'delete', name => 'debug',
    condition => $$kind = 'debug' AND NOT EXISTS (SELECT FROM hold WHERE event_id = id)$$);
SELECT test.fails($$SELECT community_core.create_retention_policy('event', 'at', '7 days', 'delete', name => '')$$, '22023');
SELECT test.is_refused($$ALTER TYPE kind RENAME VALUE 'login' TO 'sign_in'$$, 'compares the label as text');
SELECT test.is_refused('DROP TABLE hold', 'drop_retention_policy');
SELECT test.is_refused('ALTER TABLE hold DROP event_id', 'drop_retention_policy');
ALTER TABLE hold RENAME TO legal_hold;
ALTER TABLE legal_hold RENAME event_id TO held_id;
ALTER TABLE retention_log RENAME TO removals;
ALTER TABLE event RENAME at TO made_at;
SELECT community_core.create_retention_policy('event', 'made_at', '1 year', 'delete', condition => $$kind::text = 'login'$$, log => 'removals');
CALL community_core.apply_retention();
SELECT test.equal(array_agg(id ORDER BY id), '{2, 3}', 'ids of the remaining events') FROM event;
SELECT test.equal(array_agg(policy), '{debug, delete_made_at}') FROM community_core.retention_policies();
