-- Drops the indexes that enforce nothing, until create_indexes.sql: building them afterwards loads faster.
CREATE TEMPORARY TABLE dropped_indexes AS
SELECT indexrelid::regclass::text AS name, pg_get_indexdef(indexrelid) AS definition
FROM pg_index WHERE NOT indisunique AND NOT indisexclusion AND indrelid >= 16384;
SELECT 'DROP INDEX ' || string_agg(name, ', ') FROM dropped_indexes \gexec
