-- modules: none
-- A task's error is normally recorded. After a failed allocation, going on could crash the server.
\ir ../../support/memory_cap.sql
SELECT test.equal(community_core.run_maintenance_task('SELECT 1 / 0'), false);
SELECT test.prepare_for_cap(), test.cap_memory(100000);
SELECT test.fails($$SELECT community_core.run_maintenance_task('SELECT length(repeat(''x'', 900000000))')$$, '53200');
