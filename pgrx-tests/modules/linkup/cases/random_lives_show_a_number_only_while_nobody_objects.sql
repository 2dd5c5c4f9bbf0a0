-- modules: linkup
\ir ../contact_life.sql
