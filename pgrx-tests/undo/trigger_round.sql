-- Plays one round of a_revert_matches_a_model_with_the_applications_triggers.sql, and includes itself for the next.
-- This is no loop in PL/pgSQL, because only a client sees warnings.
CALL play_request(NULL, NULL, NULL) \gset
SELECT revert('public_audit.audit_log', '{partial}') AS revert, revert('public_audit.audit_log', dry_run => true) AS preview \gset
\set said `psql -XAtq -c :'preview' 2>&1`
INSERT INTO outcomes VALUES (coalesce(substring(:'said' FROM 'ERROR|WARNING(?=[^\n]*a trigger has set)'), 'other'));
SELECT :'said' !~ 'ERROR|WARNING|partial' AS is_silent, :'live'::jsonb = :'after' AND :'said' ~ 'ERROR|a trigger has set' AS needs_hint \gset

-- A revert without a warning restores the earlier data. If nothing has happened since, so does the hint of a
-- refusal or a warning, unless another transaction of the request fires further triggers.
\if :is_silent
    :revert;
    INSERT INTO outcomes VALUES ('silent');
    SELECT test.equal(wrong_cells(:'before', :'after', :'live', :'said'), '{}', :'said');
\elif :needs_hint
    SELECT test.holds(:'said' ~ 'DISABLE TRIGGER', :'said');
    SELECT replace(substring(:'said' FROM 'BEGIN;.*?COMMIT;'), '<the call>', :'revert') AS hint \gset
    \set said `psql -XAtq -c :'hint' 2>&1`
    SELECT test.equal(cells, :'before', :'hint' || :'said') FROM all_cells WHERE :'said' !~ 'ERROR|WARNING';
    INSERT INTO outcomes SELECT 'hinted' WHERE :'said' !~ 'ERROR|WARNING';
\endif

-- The seed does not fix the rounds, so play on until each result has occurred.
SELECT :round + 1 AS round, :round < test.short_or_long(20, 200) OR :round < 300 AND NOT ARRAY(TABLE outcomes) @> '{ERROR, WARNING, silent, hinted}' AS goes_on \gset
\if :goes_on
    \ir trigger_round.sql
\else
    SELECT test.holds(array_agg(outcome) @> '{ERROR, WARNING, silent, hinted}', array_agg(DISTINCT outcome)::text) FROM outcomes;
\endif
