-- modules: none
-- The second of two logs loses its table of heads.
SET search_path = public, community_core;
CREATE TABLE sound (id int PRIMARY KEY);
CREATE TABLE damaged (id int PRIMARY KEY);
SELECT create_audit_log('sound'), create_audit_log('damaged');
\ir ../../../support/hints.sql
SET community_core.follow_ddl = off;
DELETE FROM pg_depend WHERE objid = 'damaged_head'::regclass AND deptype = 'i';
DROP TABLE damaged_head;
RESET community_core.follow_ddl;

SELECT test.fails($$SELECT audit_checkpoint('damaged')$$, '55000', 'public.damaged');
CALL test.follow_hint('SELECT audit_checkpoint()', '55000');
SELECT test.equal(regexp_count(audit_checkpoint(), '\n'), 2, 'lines after the repair');
