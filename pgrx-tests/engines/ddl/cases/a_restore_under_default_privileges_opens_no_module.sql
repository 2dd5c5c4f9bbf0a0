-- modules: forum
-- slow
SELECT community_core.install_module('founders', 'public');
\ir ../../../support/all_modules_if_long.sql
GRANT UPDATE ON cohorts TO anon;
REVOKE INSERT ON social_feed_posts FROM authenticated;
CREATE SCHEMA "App";
CREATE TABLE "App".choices (a int NOT NULL, b int NOT NULL, yes boolean, UNIQUE (a, b));
CREATE TABLE "App".matches (a int, b int, UNIQUE (a, b), CHECK (a < b));
SET community_core.side_schema = side;
SELECT community_core.audit_changes('"App".matches'), community_core.create_mutual_choice('"App".choices', '{}', 'a', 'b', 'yes', '"App".matches');
GRANT SELECT ON side.audit_log TO service_role;
-- Only a module in another schema has a table of this name.
CREATE TABLE public.community_posts (id int);
\ir ../restore_under_defaults.sql

-- The application's own objects get the default privileges.
\set own '"App", "App".choices, "App".matches, community_posts, side'
-- So does the schema that only a build for tests has.
\set of_test_build ', tests([.][^,]*)?'
\setenv RESTORE 'pg_restore -e -j 2 -d "$d" "$f"'
\set differences `:restore`
SELECT test.equal(regexp_replace(:'differences', :'of_test_build', '', 'g'), :'own', 'a whole restore');

\setenv RESTORE 'for s in pre-data data post-data; do pg_restore -e -d "$d" --section=$s "$f"; done'
\set differences `:restore`
SELECT test.equal(regexp_replace(:'differences', :'of_test_build', '', 'g'), :'own', 'a restore by sections');

\setenv RESTORE 'pg_dump --schema-only --quote-all-identifiers --no-comments | sed -E "s/^CREATE (FUNCTION|VIEW)/CREATE OR REPLACE \\1/; s/^CREATE TABLE/& IF NOT EXISTS/" | psql -qX -o /dev/null -d "$d"'
\set differences `:restore`
SELECT test.equal(regexp_replace(:'differences', :'of_test_build', '', 'g'), :'own', 'the schema alone, as the Supabase CLI writes it');
