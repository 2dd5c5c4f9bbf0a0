-- modules: all
-- All installed function bodies are searched for backslashes whose meaning depends on
-- standard_conforming_strings. PostgreSQL reads a function's body under the settings of the session
-- that first calls it.
SELECT test.equal(string_agg(oid::regprocedure::text, ', '), NULL) FROM pg_proc
WHERE oid >= 16384 AND probin IS NULL AND regexp_replace(prosrc, $$\mE'[^']*'|--[^\n]*$$, '', 'g') ~ '\\'
  AND 'standard_conforming_strings=on' <> ALL (coalesce(proconfig, '{}'));

-- PostgreSQL 19 has only the standard syntax.
SELECT set_config('standard_conforming_strings', 'off', false) WHERE current_setting('server_version_num')::int < 190000;
SELECT test.equal(spaces.is_public_https('https://example.org/hook'), true), test.equal(spaces.is_public_https('https://10.0.0.1/'), false);
