-- modules: none
-- slow
-- An export and a checkpoint are saved with COPY, which doubles backslashes in the text format and quotes in CSV.
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, person uuid);
SELECT create_audit_log('log', erasable => '{person}');
INSERT INTO log VALUES (1, test.id(1));
SELECT erase_audit_subject(test.id(1));
\set said `$TESTS/engines/audit/review "COPY (SELECT community_core.export_audit('log')) TO STDOUT"`
SELECT test.holds(:'said' ~ 'saved with COPY.*status 2', :'said');
\set said `for form in csv 'csv, HEADER' binary; do $TESTS/engines/audit/review "COPY (SELECT community_core.export_audit('log')) TO STDOUT (FORMAT $form)"; done`
SELECT test.equal(regexp_count(:'said', 'saved with COPY[^\n]*\nstatus 2'), 3, :'said');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log')" "COPY (SELECT community_core.audit_checkpoint('log')) TO STDOUT"`
SELECT test.holds(:'said' ~ 'checkpoint, line 1: [^\n]*saved with COPY.*status 2', :'said');

-- Without notes, the only backslash is in the name of a chain, and the doubled one is still valid JSON.
CREATE TABLE by_team (id int PRIMARY KEY, team text);
SELECT create_audit_log('by_team', chain_by => '{team}');
INSERT INTO by_team VALUES (1, 'sales\north');
\set said `$TESTS/engines/audit/review "COPY (SELECT community_core.export_audit('by_team')) TO STDOUT"`
SELECT test.holds(:'said' ~ 'COPY.*status [12]', :'said');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('by_team')"`
SELECT test.holds(:'said' !~ 'COPY' AND :'said' ~ 'status 0', :'said');
