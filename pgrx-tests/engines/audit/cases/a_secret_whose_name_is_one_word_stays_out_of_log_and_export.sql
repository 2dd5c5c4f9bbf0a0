-- modules: none
-- slow
\ir ../warnings.sql
CREATE DOMAIN blob AS bytea;
CREATE TABLE logins (id int PRIMARY KEY, PasswordHash text, ResetToken varchar(40), ApiTokenHash blob, ClientSecret text, SecretKey text,
                     SshPrivateKey bytea, salt text, hash text, pass_hash text, "passCrypt" text, remember_digest text,
                     FailedPasswordAttempts int, tokenizer text, avatar_hash text, accesstoken_type text);
CREATE TABLE files (id int PRIMARY KEY, hash text);
CREATE TABLE visits (SessionToken text PRIMARY KEY);
SELECT test.equal(array_agg(CASE WHEN recorded THEN array_to_string(excluded, ' ') ELSE note END), ARRAY['',
    'passwordhash resettoken apitokenhash clientsecret secretkey sshprivatekey salt hash pass_hash passCrypt remember_digest', 'looks secret'])
FROM audit_tables();
SELECT audit_tables(skip => '{visits}');
SELECT test.equal(test.warned(), NULL);

BEGIN;
SELECT declare_people('logins');
INSERT INTO logins (id) VALUES (1);
SELECT test.equal(ARRAY(SELECT jsonb_object_keys(data) FROM export_person_of('logins', '1') ORDER BY 1),
                  '{accesstoken_type,avatar_hash,failedpasswordattempts,id,tokenizer}');
ROLLBACK;

-- An existing recording only warns of such a name if its migration was not followed.
CREATE TABLE devices (id int PRIMARY KEY, person uuid);
SELECT audit_tables(), declare_personal_data('devices', 'person');
RESET SESSION AUTHORIZATION;
SET community_core.follow_ddl = off;
ALTER TABLE devices ADD PushToken text, ADD PageToken text;
RESET community_core.follow_ddl;
SET SESSION AUTHORIZATION :"owner";
SELECT test.equal(test.warned(), 'warn audit_secret public.devices.pagetoken, warn audit_secret public.devices.pushtoken');
SELECT declare_personal_data('devices', 'person', exclude => '{pushtoken}');
SELECT test.offered(hint, 'accepted') FROM test.warnings WHERE object ~ 'pagetoken' \gexec
SELECT test.equal(excluded, '{pushtoken}', 'a repeated call keeps an accepted column') FROM audit_tables('{devices}');
SELECT test.equal(test.warned(), NULL);
