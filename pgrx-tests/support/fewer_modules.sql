-- In the short form, drops all modules but those in the psql variable `modules`.
SELECT test.short_or_long(true, false) AS is_short \gset
\if :is_short
\ir only_modules.sql
\endif
