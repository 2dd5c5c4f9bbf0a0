-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY, team text, created_at timestamptz DEFAULT now());
SELECT create_audit_log('log', '{team}');
SELECT set_option('log', 'keep', '7 years');
CREATE TABLE kept AS SELECT audit_checkpoint('log') AS checkpoint;
INSERT INTO log VALUES (1, 'a'), (2, 'a');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit_since('log', checkpoint) FROM kept" "TABLE kept" --partial`
SELECT test.holds(:'said' ~ 'does not list entries without a seal.*status 0', :'said');
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('log', since => 1)" "TABLE kept" --partial`
SELECT test.holds(:'said' ~ 'no line about this part.*status 1', :'said');
