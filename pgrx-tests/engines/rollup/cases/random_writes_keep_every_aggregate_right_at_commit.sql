-- modules: none
-- slow
\set at_commit true
\ir ../random_writes.sql
