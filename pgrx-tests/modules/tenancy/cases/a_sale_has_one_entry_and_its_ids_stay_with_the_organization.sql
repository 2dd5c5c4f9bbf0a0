-- modules: tenancy
\ir ../sales.sql
