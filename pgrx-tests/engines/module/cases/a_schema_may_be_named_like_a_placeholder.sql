-- modules: none
SELECT community_core.install_module('tenancy', 'a@private@<x>');
DROP FUNCTION "a@private@<x>".colleagues;
SELECT community_core.install_module('tenancy', 'a@private@<x>');
SELECT test.equal(count(*), 0) FROM community_core.verify_module();
SELECT test.equal(count(*), 0) FROM "a@private@<x>".colleagues();
