\set said `PGOPTIONS= psql -X -c "SET community_core.modules = none" -c 'CREATE EXTENSION community_core' 2>&1`
SELECT test.holds(:'said' ~ 'NOTICE: +community_core needs a schedule: run CALL community_core.maintain', :'said');
