-- release: 0.2.0
-- slow
\set modules founders
\ir ../../../support/fewer_modules.sql
-- The stored database comes from a dump, so no side table is bound to its table.
SELECT community_core.remove_module(schema) FROM community_core.modules() WHERE module <> 'identity';
ALTER EXTENSION community_core UPDATE;
SELECT community_core.install_module(module) FROM unnest(test.short_or_long('{founders}', '{founders, forum, spaces, linkup, tenancy}'::text[])) AS module;
SELECT test.equal(string_agg(concat_ws(' ', schema, kind, relation, name), ', '), NULL) FROM community_core.verify_module();
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.equal(string_agg(concat_ws(' ', log, fault, detail), ', '), NULL) FROM community_core.verify_audit();
SELECT community_core.refresh_benchmark('founders.irs_by_group');
SELECT test.holds(count(*) > 0, 'the benchmark publishes again') FROM founders.irs_by_group;
