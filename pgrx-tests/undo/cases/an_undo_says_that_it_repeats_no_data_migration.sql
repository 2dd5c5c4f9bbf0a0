-- modules: none
-- Private albums are deleted or made public by mistake. A migration then replaces is_private by visibility.
\ir ../reverting.sql
CREATE TABLE albums (id int PRIMARY KEY, title text, is_private boolean, unused text);
INSERT INTO albums SELECT generate_series(1, 4), 'Family', true;
SELECT audit_tables();
CALL mistake('0', 'DELETE FROM albums WHERE id = 1', 'UPDATE albums SET is_private = false WHERE id = 2');
SELECT revert('albums') AS both, revert('albums', dry_run => true) AS preview, undo() AS undo \gset
CALL mistake('0', 'UPDATE albums SET is_private = false WHERE id = 3');
SELECT revert('albums') AS flag \gset
CALL mistake('0', $$UPDATE albums SET title = 'Test' WHERE id = 4$$);
SELECT revert('albums') AS title \gset
ALTER TABLE albums ADD visibility text NOT NULL DEFAULT 'public', ADD updated_at timestamptz DEFAULT now();
UPDATE albums SET visibility = 'private' WHERE is_private;
ALTER TABLE albums DROP is_private, DROP unused;

\set warning '^WARNING: [^\\n]*public.albums[^\\n]*data migrations: '
\set all_columns :warning 'is_private \\(dropped\\), visibility \\(added\\)\\n'
\set said `psql -XAtq -c :'preview' 2>&1`
SELECT test.holds(:'said' ~ :'all_columns', :'said'), test.equal(regexp_count(:'said', 'WARNING'), 1, 'warnings for two transactions');
\set said `psql -XAtq -c BEGIN -c :'undo' 2>&1`
SELECT test.holds(:'said' ~ :'all_columns', :'said');

-- The log has nothing to write for the flag alone.
\set said `psql -XAtq -c :'flag' 2>&1`
SELECT test.holds(:'said' ~ (:'warning' || 'is_private \(dropped\)\n'), :'said');
\set said `psql -XAtq -c :'title' 2>&1`
SELECT test.holds(:'said' ~ 'reverted' AND :'said' !~ 'WARNING', :'said');

SELECT format('SELECT community_core.restore_row(%L, %L, %L, before => true)', 'albums', record_id, id) AS restore
FROM public_audit.audit_log WHERE operation = 'DELETE' \gset
\set said `psql -XAtq -c BEGIN -c :'restore' 2>&1`
SELECT test.holds(:'said' ~ :'all_columns', :'said');
SELECT format('SELECT community_core.restore_row(%L, %L, %L, before => true)', 'albums', '3', min(id)) AS restore
FROM public_audit.audit_log WHERE record_id = '3' \gset
\set said `psql -XAtq -c BEGIN -c :'restore' 2>&1`
SELECT test.holds(:'said' ~ (:'warning' || 'is_private \(dropped\)\n'), :'said');

-- Once the album is restored and the backfill is repeated, a revert guesses no value and keeps that result.
\set said `psql -XAtq -c :'both' 2>&1`
UPDATE albums SET visibility = 'private' WHERE id IN (1, 2);
\set said `psql -XAtq -c :'both' 2>&1`
SELECT test.holds(:'said' ~ 'already reverted' AND :'said' !~ 'added\)', :'said'), test.equal(visibility, 'private') FROM albums WHERE id = 1;
