-- modules: none
-- The table visits is audited into a custom log and has two retention policies. Migrations change
-- the type or nullability of the columns that these features write.
\ir ../session.sql
SET search_path = public, community_core;
CREATE DOMAIN required AS text NOT NULL;
CREATE TABLE visits (id int PRIMARY KEY, made date, address text);
CREATE TABLE days (day date PRIMARY KEY, visits int);
CREATE TABLE changes (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, old_data jsonb, actor_id uuid);
SELECT create_audit_log('changes');
SELECT audit_changes('visits', 'changes');
SELECT create_retention_policy('visits', 'made', '1 day', 'null', '["address"]');
SELECT create_retention_policy('visits', 'made', '2 days', 'summarize', '{"day": "made", "visits": "count(*)"}', 'days');

SELECT test.is_refused('ALTER TABLE changes ALTER old_data SET NOT NULL', 'some entries have no old');
SELECT test.is_refused('ALTER TABLE changes ALTER old_data TYPE numeric USING NULL', 'cannot hold every value of old');
SELECT test.is_refused('ALTER TABLE visits ALTER address TYPE required', 'is NOT NULL');
SELECT test.is_refused('ALTER TABLE days ALTER visits TYPE text', 'it has type text');
SELECT test.is_refused('ALTER TABLE days ALTER visits TYPE json USING NULL', 'it has type json');
SELECT test.is_refused('ALTER TABLE days ALTER day TYPE int USING 1', 'it has type integer');

SELECT test.commits('ALTER TABLE changes ALTER old_data TYPE json; ALTER TABLE days ALTER visits TYPE numeric, ALTER day TYPE text');
INSERT INTO visits VALUES (1, '2020-01-01', 'home');
CALL apply_retention();
SELECT test.equal(string_agg(day || ' ' || visits, ', '), '2020-01-01 1', 'day and number of visits') FROM days;
SELECT test.equal(max(problem), NULL) FROM attachments();
