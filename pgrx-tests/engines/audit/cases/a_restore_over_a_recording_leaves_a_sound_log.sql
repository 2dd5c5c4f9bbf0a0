-- modules: none
-- slow
SET search_path = public, community_core;
\set schema 'CREATE TABLE accounts (id int PRIMARY KEY); CREATE TABLE zones (id int PRIMARY KEY); SELECT audit_changes(''accounts''), audit_changes(''zones'')'
:schema;
INSERT INTO accounts VALUES (1);
INSERT INTO zones VALUES (1);
ALTER TABLE zones ADD name text;
SELECT audit_checkpoint() AS checkpoint \gset
\set file `mktemp`
\set said `pg_dump -Fc -t 'public.*' -f :'file' && pg_restore --clean --if-exists --exit-on-error -d :'DBNAME' :'file' 2>&1; echo "status $?"`
SELECT test.equal(:'said', 'status 0', '--clean');
SELECT test.equal(min(detail), NULL) FROM verify_audit(checkpoint => :'checkpoint');

SELECT protect_side_tables();
DROP TABLE accounts, zones;
DROP TABLE audit_log;
:schema;
ALTER TABLE zones ADD name text;
\set said `pg_restore --data-only --disable-triggers --exit-on-error -d :'DBNAME' :'file' 2>&1; echo "status $?"; rm :'file'`
SELECT test.equal(:'said', 'status 0', '--data-only');
INSERT INTO zones VALUES (2);
SELECT test.equal(min(detail), NULL) FROM verify_audit(checkpoint => :'checkpoint') WHERE fault <> 'protection';
