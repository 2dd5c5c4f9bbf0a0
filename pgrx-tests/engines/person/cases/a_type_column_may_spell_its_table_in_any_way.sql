-- modules: none
-- slow
-- activity.actor_id references the table that actor_type names. Each application spells that name differently.
\ir ../../audit/warnings.sql
CREATE TABLE shop_users (id int PRIMARY KEY);
CREATE TABLE activity (id serial PRIMARY KEY, actor_type varchar(30), actor_id int);
SELECT audit_tables(), declare_people('shop_users');
SELECT test.erase_at_commit();
INSERT INTO shop_users VALUES (1), (2);
SELECT declare_rows('activity', 'actor_id', 'own');
CREATE VIEW exported AS SELECT count(*) FROM export_person_of('shop_users', '1') WHERE table_name = 'public.activity';
CREATE VIEW unmet AS SELECT * FROM status() WHERE check_name = 'personal_data' AND level <> 'ok';
SELECT test.equal(count(*), 0, 'warnings about an empty table') FROM unmet;

INSERT INTO activity (actor_type, actor_id) SELECT unnest('{ShopUser,shop_user,SHOP_USERS,Shop::User,User,robot}'::text[]), 1;
SELECT test.equal((TABLE exported), 4, 'exported rows'), test.equal(count(*), 0, 'warnings') FROM unmet;
DELETE FROM activity;
DELETE FROM shop_users WHERE id = 1;
SELECT test.equal(string_agg(DISTINCT key, ','), '5,6', 'rows whose entries keep values') FROM audit_feed('activity') WHERE changes IS NOT NULL;

-- No row meets the condition. The unchanged hint exports nothing, and each of its choices ends the warning.
INSERT INTO shop_users VALUES (1);
INSERT INTO activity (actor_type, actor_id) VALUES ('member', 1), ('robot', 1);
SELECT declare_rows('activity', 'actor_id', 'no');
SELECT declare_rows('activity', 'actor_id', 'shared');
SELECT test.holds(min(detail) ~ $$actor_type has the values 'member', 'robot'$$, min(detail)) FROM unmet;
SELECT hint FROM unmet \gexec
SELECT test.equal((TABLE exported), 0, 'exported rows'), test.equal(count(*), 1, 'warnings after the hint') FROM unmet;
BEGIN;
SELECT substring(hint FROM 'condition is right: (.*?)\*/') FROM unmet \gexec
SELECT test.equal((TABLE exported), 0, 'exported rows'), test.equal(count(*), 0, 'warnings after accepting') FROM unmet;
ROLLBACK;
SELECT substring(hint FROM $$'member' means a person: (.*?)\*/$$) FROM unmet \gexec
SELECT test.equal((TABLE exported), 1, 'exported rows'), test.equal(count(*), 0, 'warnings after the choice') FROM unmet;
SELECT test.holds(erasure ~ 'shared', erasure) FROM personal_data() WHERE column_name = 'actor_id';

-- Only maintain() reads a large table to its end.
SELECT stop_audit_changes('activity');
DELETE FROM activity;
INSERT INTO activity (actor_type) SELECT 'robot' FROM generate_series(1, 10000);
SELECT test.equal(count(*), 0, 'warnings before the daily check') FROM unmet;
CALL maintain();
SELECT test.equal(count(*), 1, 'warnings after the daily check') FROM unmet;
INSERT INTO activity (actor_type) VALUES ('member');
UPDATE community_state.daily_check SET checked_at = '-infinity';
CALL maintain();
SELECT test.equal(count(*), 0, 'warnings once the last row meets the condition') FROM unmet;
