-- Engines that cannot work. Columns: check_name, object, level, value, unit, detail, hint.

SELECT 'attachment', concat_ws(' ', a.table_name, a.engine, a.name), 'error', 1::numeric, 'engines', a.problem,
       coalesce(substring(a.problem FROM 'ALTER FUNCTION [^;]*'), 'Call its create function again, or remove it: ' || a.undo)
FROM community_core.attachments() a WHERE a.problem IS NOT NULL;
