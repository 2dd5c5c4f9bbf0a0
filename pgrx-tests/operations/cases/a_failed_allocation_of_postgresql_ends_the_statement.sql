-- modules: none
-- A task's error is normally recorded. After a failed allocation, going on could crash the server.
\ir ../../support/memory_cap.sql
SELECT test.equal(community_core.run_maintenance_task('SELECT 1 / 0'), false);
-- Such an error need not come from PostgreSQL's memory contexts.
CREATE FUNCTION fail_to_allocate() RETURNS void LANGUAGE plpgsql AS $$ BEGIN RAISE out_of_memory; END $$;
SELECT test.fails($$SELECT community_core.run_maintenance_task('SELECT public.fail_to_allocate()')$$, '53200');
SELECT test.prepare_for_cap(), test.cap_memory(100000);
SELECT test.fails($$SELECT community_core.run_maintenance_task('SELECT length(repeat(''x'', 900000000))')$$, '53200');
