-- modules: none
-- The column account.password is excluded from the log and immutable. Migrations rename it, drop it
-- and add new columns with its name.
CREATE TABLE account (id int PRIMARY KEY, password text);
CREATE TABLE history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, new_data jsonb);
SELECT community_core.create_audit_log('history');
SELECT community_core.audit_changes('account', 'history', exclude => '{password}');
SELECT community_core.protect_columns('account', immutable => '{password}');
GRANT ALL ON account TO anon;
BEGIN;
ALTER TABLE account RENAME password TO former;
ALTER TABLE account ADD password text;
COMMIT;
INSERT INTO account VALUES (1, 'secret', 'secret');
SET ROLE anon;
SELECT test.fails(format('UPDATE account SET %s = NULL', name), '42501', name) FROM unnest('{former, password}'::text[]) name;
RESET ROLE;
ALTER TABLE account DROP password;
INSERT INTO account VALUES (2, 'secret');
ALTER TABLE account ADD password text;
ALTER TABLE account RENAME password TO digest;
INSERT INTO account VALUES (3, 'secret', 'secret');
SELECT test.equal(jsonb_agg(new_data ORDER BY id), '[{"id": 1}, {"id": 2}, {"id": 3}]') FROM history;
