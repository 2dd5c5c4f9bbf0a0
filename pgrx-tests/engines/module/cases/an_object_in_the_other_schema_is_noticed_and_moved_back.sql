-- modules: spaces
-- slow
ALTER FUNCTION spaces.is_staff() SET SCHEMA spaces_private;
SELECT test.equal(string_agg(name || ' ' || difference, ', '), 'is_staff() missing') FROM community_core.verify_module('spaces');
ALTER TABLE spaces_private.webhook_secrets SET SCHEMA spaces;
SELECT community_core.install_module('spaces');
SELECT test.equal(count(*), 0) FROM community_core.verify_module('spaces');
SELECT test.equal(to_regproc('spaces_private.is_staff'), NULL), test.equal(to_regclass('spaces.webhook_secrets'), NULL);
