-- modules: none
-- slow
-- Reverts random requests on boards and their topics, which reference them by a type and an id in text.
\set key owner_id
\set definition 'text NOT NULL, owner_type text DEFAULT ''Board'''
\ir ../revert_model.sql
\ir ../new_parents.sql
CALL audit();
SELECT setseed(0.13);
SET ROLE authenticated;
CALL play(test.short_or_long(25, 400));
RESET ROLE;
SELECT set_option('boards', 'record', 'rows'), set_option('topics', 'record', 'rows');
SET ROLE authenticated;
CALL play(test.short_or_long(5, 200));
CALL play_until('{still referenced, parent missing, stays with parent}');
