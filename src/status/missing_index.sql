-- An index that a rollup or retention policy lacks. $1: the object, $2: the detail, $3: the statement. Columns as in engines.sql.
SELECT 'index', $1, 'warn', 1::numeric, 'indexes', $2, $3
