-- modules: none
-- slow
-- Reverts random requests on boards and their topics, which reference them only by the name of a column.
\set key board_id
\set definition 'int NOT NULL'
\ir ../revert_model.sql
\ir ../new_parents.sql
CALL audit();
SELECT setseed(0.12);
SET ROLE authenticated;
CALL play(test.short_or_long(25, 400));
RESET ROLE;
SELECT set_option('boards', 'record', 'rows'), set_option('topics', 'record', 'rows');
SET ROLE authenticated;
CALL play(test.short_or_long(5, 200));
CALL play_until('{still referenced, parent missing, stays with parent}');
