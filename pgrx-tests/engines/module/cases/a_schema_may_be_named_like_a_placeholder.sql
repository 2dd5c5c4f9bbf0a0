-- modules: none
-- slow
-- Tenancy is installed in a schema whose name contains the installer's placeholder @private@. A
-- function is dropped, and a second install_module repairs it.
SELECT community_core.install_module('tenancy', 'a@private@<x>');
DROP FUNCTION "a@private@<x>".colleagues;
SELECT community_core.install_module('tenancy', 'a@private@<x>');
SELECT test.equal(count(*), 0, 'differences from the module definition') FROM community_core.verify_module();
SELECT test.equal(count(*), 0, 'rows from the restored function') FROM "a@private@<x>".colleagues();
