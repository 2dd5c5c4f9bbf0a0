-- release: 0.4.0
CREATE TABLE shop.invoices (id int PRIMARY KEY, approved_by bigint REFERENCES shop.members ON DELETE SET NULL, api_token text);
CREATE TABLE shop.logins (id int PRIMARY KEY, member_id bigint, auth_token text);
-- These are the triggers that release 0.4.0 wrote.
SELECT community_core.declare_personal_data('shop.logins', 'member_id');
SELECT pg_get_triggerdef(oid) AS present FROM pg_trigger WHERE tgname = 'personal_data_member_id' AND tgrelid = 'shop.logins'::regclass \gset
SELECT replace(regexp_replace(:'present', ',"accepted":[^]]*]', ''), 'CREATE', 'CREATE OR REPLACE') \gexec
CREATE VIEW secrets AS SELECT count(*) AS named FROM community_core.status() WHERE detail ~ 'looks like a secret';
SELECT test.equal(named, 0, 'before the update') FROM secrets;
INSERT INTO shop.invoices VALUES (1, 1, 'x');

ALTER EXTENSION community_core UPDATE;
SELECT test.equal(named, 0) FROM secrets;
SELECT test.equal(count(*), 0) FROM community_core.export_person_of('shop.members', '1') WHERE table_name = 'shop.invoices';
SELECT community_core.declare_rows('shop.invoices', 'approved_by', 'own');
SELECT test.equal(data, '{"id": 1, "approved_by": 1}') FROM community_core.export_person_of('shop.members', '1') WHERE table_name = 'shop.invoices';

ALTER TABLE shop.logins ADD otp_secret text;
SELECT count(*) FROM community_core.migrate_modules();
SELECT test.equal(named, 1, 'only the first upgrade accepts') FROM secrets;
