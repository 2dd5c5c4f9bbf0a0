-- release: 0.4.0
-- That release logged every column. Its update has always accepted password_hash, but not the names
-- that later releases recognize.
CREATE TABLE devices (id integer PRIMARY KEY);
SELECT community_core.audit_changes('devices');
SET community_core.follow_ddl = off;
ALTER TABLE devices ADD password_hash text, ADD pushtoken text, ADD prefix text GENERATED ALWAYS AS (left(pushtoken, 8)) STORED;
RESET community_core.follow_ddl;
ALTER EXTENSION community_core UPDATE;
SELECT test.equal(array_agg(object ORDER BY object), '{public.devices.prefix,public.devices.pushtoken}')
FROM community_core.status() WHERE object ~ '^public.devices' AND level <> 'ok';

-- Nothing accepts a secret that is added later.
SET community_core.follow_ddl = off;
ALTER TABLE devices ADD api_key text;
RESET community_core.follow_ddl;
SELECT community_core.migrate_modules();
SELECT test.equal(array_agg(check_name || ' ' || level), '{audit_secret error}') FROM community_core.status() WHERE object ~ 'api_key';
