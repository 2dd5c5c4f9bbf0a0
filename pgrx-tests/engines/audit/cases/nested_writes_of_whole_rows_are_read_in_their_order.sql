-- modules: none
\set record rows
\ir ../nested_writes.sql
