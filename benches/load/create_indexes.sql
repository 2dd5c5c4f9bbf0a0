-- Creates the indexes that drop_indexes.sql has dropped.
SET maintenance_work_mem = '512MB';
SELECT definition FROM dropped_indexes \gexec
RESET maintenance_work_mem;
