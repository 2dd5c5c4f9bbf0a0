-- modules: none
-- slow
-- Reverts random requests on boards and their topics, which have a foreign key.
\set key board_id
\set definition 'int NOT NULL REFERENCES boards ON DELETE CASCADE'
\ir ../revert_model.sql
CALL audit();
SELECT setseed(0.11);
SET ROLE authenticated;
CALL play(test.short_or_long(30, 400));
RESET ROLE;
SELECT set_option('boards', 'record', 'rows'), set_option('topics', 'record', 'rows');
SET ROLE authenticated;
CALL play(test.short_or_long(20, 400));
CALL play_until('{reverted, partly reverted, changed since, deleted since, value taken, stays with parent, stays with transaction}');
