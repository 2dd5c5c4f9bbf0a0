-- modules: none
-- slow
\set record changes
\ir ../nested_writes.sql
