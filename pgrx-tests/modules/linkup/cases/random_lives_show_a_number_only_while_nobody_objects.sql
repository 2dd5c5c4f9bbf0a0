-- modules: linkup
-- slow
\ir ../contact_life.sql
