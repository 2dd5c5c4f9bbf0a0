-- Fills every table of the installed modules with the generated rows of the security tests. The
-- table world.person lists their people. Triggers do not fire.
\ir ../security/attacker/world.sql
\set rules `cat "$TESTS/security/attacker/rules.txt"`
INSERT INTO world.value SELECT part[1], part[2], part[3] FROM regexp_matches(:'rules', '^value (\w+\.\w+)\.(\w+) (.*)$', 'gn') AS part;
INSERT INTO world.rule SELECT part[2], part[1], '' FROM regexp_matches(:'rules', '^(person|shared|again) (\S+)', 'gn') AS part;
SELECT world.fill_all();
SELECT test.equal(string_agg(name || ': ' || trouble, ', '), NULL, 'tables without rows') FROM world.relation;
