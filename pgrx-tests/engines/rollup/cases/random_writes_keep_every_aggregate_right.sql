-- modules: none
-- slow
\set at_commit false
\ir ../random_writes.sql
