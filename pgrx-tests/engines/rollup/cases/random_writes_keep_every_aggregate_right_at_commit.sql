-- modules: none
\set at_commit true
\ir ../random_writes.sql
