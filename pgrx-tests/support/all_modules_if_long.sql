-- In the long form, installs the modules that the case lacks.
SELECT format('SELECT community_core.install_module(%L)', name)
FROM unnest(test.short_or_long('{}', '{founders, forum, spaces, linkup, tenancy}'::text[])) AS name
WHERE name NOT IN (SELECT module FROM community_core.modules()) \gexec
