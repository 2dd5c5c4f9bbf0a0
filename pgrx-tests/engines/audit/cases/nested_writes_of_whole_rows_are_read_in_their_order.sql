-- modules: none
-- slow
\set record rows
\ir ../nested_writes.sql
