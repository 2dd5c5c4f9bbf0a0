-- modules: none
SELECT test.holds(true), NOT EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu') AS lacks_icu \gset
\if :lacks_icu
    \quit
\endif
-- A withdrawal by "Ada" would not find the block of "ada".
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE exact (user_id text, category text, enabled boolean);
CREATE TABLE loose (user_id text COLLATE any_case, category text, enabled boolean);
CREATE PROCEDURE define(source text, consent regclass) LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('figures', 'SELECT user_id AS subject, 1 AS value, now() AS observed_at FROM ' || source,
                                           consent => consent)
$$;
SELECT test.fails($$CALL define('exact', 'loose')$$, '42804', 'user_id of public.loose has a nondeterministic collation');
SELECT test.fails($$CALL define('loose', 'exact')$$, '42804', 'subject of public.figures_source has a nondeterministic collation');
CALL define('exact', 'exact');
