-- modules: none
-- slow
-- The owner drops a column of the forum that has a comment, and then opens an adopted table.
SELECT community_core.install_module('identity');
CREATE TABLE community_posts (id uuid PRIMARY KEY, internal_note text);
SELECT community_core.install_module('forum', 'public');
ALTER TABLE goal_metrics DROP days_to_complete CASCADE;
SELECT community_core.set_option('community_posts', 'module_access', 'on');
SELECT test.holds(has_any_column_privilege('authenticated', 'community_posts', 'SELECT'));
