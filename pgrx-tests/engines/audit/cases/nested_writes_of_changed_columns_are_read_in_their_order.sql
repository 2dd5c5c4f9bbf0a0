-- modules: none
\set record changes
\ir ../nested_writes.sql
