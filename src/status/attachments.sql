-- An engine that cannot work. $1: the table, $2: the engine, $3: the name, $4: the problems, $5: the call that detaches it.
-- Columns as in engines.sql.
SELECT 'attachment', concat_ws(' ', $1, $2, $3::text), 'error', 1::numeric, 'engines', $4,
       'Call its create function again, or remove it: ' || $5
