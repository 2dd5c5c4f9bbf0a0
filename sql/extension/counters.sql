-- Overloads of the counter functions for keys of one column. They call the functions with arrays: string_to_array makes
-- an array of one element, or NULL of NULL.

CREATE FUNCTION create_counter(
    child regclass, child_key text, parent regclass, counter text, filter text DEFAULT NULL, parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter,
                                         pg_catalog.string_to_array(parent_key, ''), filter)
$$;

CREATE FUNCTION create_sum(
    child regclass, child_key text, value text, parent regclass, sum text, filter text DEFAULT NULL,
    parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_sum(child, pg_catalog.string_to_array(child_key, ''), value, parent, sum,
                                     pg_catalog.string_to_array(parent_key, ''), filter)
$$;

CREATE FUNCTION create_average(
    child regclass, child_key text, value text, parent regclass, average text, count text DEFAULT NULL,
    filter text DEFAULT NULL, parent_key text DEFAULT 'id')
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_average(child, pg_catalog.string_to_array(child_key, ''), value, parent, average,
                                         pg_catalog.string_to_array(parent_key, ''), count, filter)
$$;

CREATE FUNCTION drop_counter(child regclass, child_key text, parent regclass, counter text)
RETURNS void LANGUAGE sql AS $$
    SELECT community_core.drop_counter(child, pg_catalog.string_to_array(child_key, ''), parent, counter)
$$;

COMMENT ON FUNCTION create_counter(regclass, text, regclass, text, text, text) IS
'Keeps column counter of parent equal to the number of rows of child whose child_key refers to the parent''s parent_key, and counts existing rows, too. filter: a condition over child''s columns, such as ''deleted_at IS NULL''; rows for which it is not true do not count; NULL counts all. Calling it again repairs. Volatile; NULL for another argument is 22004. Errors: 42501 not the owner of both tables, 42703 no such column, 42830 parent_key is not unique, 42804 types, 22023 the column does not start at 0, 42P17 filter is not immutable, 42710 the column counts other rows, 0A000 table inheritance, 40001 newer rows under REPEATABLE READ. Example: SELECT community_core.create_counter(''comments'', ''post_id'', ''posts'', ''comment_count'', filter => ''deleted_at IS NULL'');';
COMMENT ON FUNCTION create_counter(regclass, text[], regclass, text, text[], text) IS
'create_counter for keys of several columns, in the same order on both sides. A child with a NULL in its key has no parent. Volatile. Errors: those of create_counter. Example: SELECT community_core.create_counter(''posts'', ARRAY[''org'', ''author''], ''members'', ''posts'', ARRAY[''org'', ''person'']);';
COMMENT ON FUNCTION create_sum(regclass, text, text, regclass, text, text, text) IS
'Keeps column sum of parent equal to the sum of value (smallint, integer, bigint or numeric) over its children. NULL values add nothing; without children the sum is 0. filter and parent_key, volatility and errors are those of create_counter; 42804 also for a value of another type. Example: SELECT community_core.create_sum(''payments'', ''order_id'', ''amount'', ''orders'', ''paid'');';
COMMENT ON FUNCTION create_sum(regclass, text[], text, regclass, text, text[], text) IS
'create_sum for keys of several columns, in the same order on both sides. Volatile. Errors: those of create_sum. Example: SELECT community_core.create_sum(''points'', ARRAY[''person'', ''org''], ''amount'', ''members'', ''total'', ARRAY[''person'', ''org'']);';
COMMENT ON FUNCTION create_average(regclass, text, text, regclass, text, text, text, text) IS
'Keeps column average of parent equal to the average of value over its children, and column count (NULL: none) to the number of values. Without values the average is the column''s default. Each change reads the parent''s children again, so index child_key. filter and parent_key, volatility and errors are those of create_sum. Example: SELECT community_core.create_average(''ratings'', ''resource_id'', ''stars'', ''resources'', ''rating'', count => ''rating_count'');';
COMMENT ON FUNCTION create_average(regclass, text[], text, regclass, text, text[], text, text) IS
'create_average for keys of several columns, in the same order on both sides. Volatile. Errors: those of create_sum. Example: SELECT community_core.create_average(''votes'', ARRAY[''org'', ''person''], ''value'', ''members'', ''mean'', ARRAY[''org'', ''person'']);';
COMMENT ON FUNCTION drop_counter(regclass, text, regclass, text) IS
'Stops keeping column counter, which may also be a sum or an average, and leaves its last value. Volatile; NULL arguments do nothing. Errors: 42501 not the owner, 42704 no such counter. Example: SELECT community_core.drop_counter(''comments'', ''post_id'', ''posts'', ''comment_count'');';
COMMENT ON FUNCTION drop_counter(regclass, text[], regclass, text) IS
'drop_counter for keys of several columns. Volatile; NULL arguments do nothing. Errors: 42501, 42704. Example: SELECT community_core.drop_counter(''posts'', ARRAY[''org'', ''author''], ''members'', ''posts'');';
COMMENT ON FUNCTION counters(regclass) IS
'Lists the counters, sums and averages of parent, or of all tables when NULL: the tables and their keys, the column, kind (count, sum, average), value, filter, and problem: NULL, or the reason why it cannot work. Stable. Example: SELECT * FROM community_core.counters() WHERE problem IS NOT NULL;';
COMMENT ON FUNCTION verify_counters(regclass) IS
'Returns one row for each figure that differs from a recount: parent, key, counter, stored and actual. No row means that all are right. parent: NULL for each table that the caller owns. Stable. Error: 42501 not the owner. Example: SELECT * FROM community_core.verify_counters(''posts'');';
COMMENT ON FUNCTION counter_drift(integer) IS
'Returns the number of parents with a wrong figure in a sample, for monitoring. parents: about how many to look at for each counter of the caller''s, fewer if they have over 100 children on average; whole pages of the table, others each time. Stable. Errors: 22004, 22023. Example: SELECT * FROM community_core.counter_drift() WHERE wrong > 0;';
COMMENT ON FUNCTION recount_counters(regclass, bigint) IS
'Corrects the figures that verify_counters returns, and returns the number of corrected parents. parent: NULL for each table that the caller owns. at_most: the most parents to lock; NULL for all. Other sessions go on writing. Volatile. Errors: 42501 not the owner, 40001 uncounted newer rows under REPEATABLE READ. Example: SELECT community_core.recount_counters(''posts'', 10000);';
COMMENT ON FUNCTION maintain_counter() IS
'Trigger function of a counter''s child. create_counter attaches it.';
COMMENT ON FUNCTION maintain_new_parent() IS
'Trigger function of a counter''s parent, for rows that are new or have a new key. create_counter attaches it.';
