-- modules: none
\set at_commit false
\ir ../random_writes.sql
