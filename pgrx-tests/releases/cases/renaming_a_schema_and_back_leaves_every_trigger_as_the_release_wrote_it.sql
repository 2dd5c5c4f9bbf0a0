-- release: 0.3.0
CREATE VIEW definitions AS SELECT tgrelid, tgname, tgargs FROM pg_trigger WHERE tgnargs = 1;
CREATE TABLE released AS TABLE definitions;
SELECT test.holds(count(*) > 700) FROM released;
SELECT test.equal(max(problem), NULL) FROM community_core.attachments();
BEGIN;
SELECT format('ALTER SCHEMA %I RENAME TO other', name), format('ALTER SCHEMA other RENAME TO %I', name)
FROM unnest('{founders, tenancy, shop}'::text[]) name \gexec
COMMIT;
SELECT test.equal(string_agg(tgrelid::regclass || ' ' || tgname, ', '), NULL) FROM (TABLE released EXCEPT TABLE definitions) changed;
