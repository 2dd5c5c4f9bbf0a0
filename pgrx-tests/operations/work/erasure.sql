-- Erasures at once, and beside many that wait: a fifth of the members are deleted, and a fifth are marked.
SET community_core.side_schema = 'side';
CREATE TABLE members (id int PRIMARY KEY, name text, deleted_at timestamptz);
CREATE TABLE orders (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE CASCADE, note text);
CREATE INDEX ON orders (member_id);
CREATE TABLE pages (id int PRIMARY KEY, body text);
SELECT community_core.audit_tables();
SELECT community_core.declare_people('members');
SELECT community_core.set_option('members', 'is_actor', 'off');
SELECT community_core.set_option('members', 'deleted_if', 'deleted_at IS NOT NULL');
SELECT community_core.set_option('side.audit_log', 'erase_after', '7 days');
-- data
INSERT INTO members SELECT n, 'Member ' || n FROM generate_series(1, <n>) n;
INSERT INTO orders SELECT id, id, 'Note' FROM members;
INSERT INTO pages SELECT n, 'Page' FROM generate_series(1, 7) n;
-- operations
first: DELETE FROM members WHERE id > 20 AND id % 5 = 0
first: SET LOCAL community_core.audit_context = 'marks'; UPDATE members SET deleted_at = now() WHERE id > 20 AND id % 5 = 1
first: SET LOCAL community_core.audit_context = 'page'; UPDATE pages SET body = 'Mistake' WHERE id = 1
all: DELETE FROM members WHERE id > 20 AND id % 50 = 5 * <i> + 2
one: UPDATE members SET name = 'New' WHERE id = <i>
all: UPDATE members SET deleted_at = now() WHERE id > 20 AND id % 50 = 5 * <i> + 2
one: UPDATE members SET deleted_at = now() WHERE id = <i>
one: UPDATE members SET deleted_at = NULL WHERE id = 21 + 5 * <i>
all: SELECT community_core.revert_changes('members', context => 'marks', dry_run => true)
one: SELECT community_core.export_person_of('members', '<i>')
all: SELECT community_core.doctor()
-- A revert lists the waiting people before and after its work, to notice a concurrent deletion.
all: SELECT community_core.revert_changes('pages', context => 'page', dry_run => true)
-- An erasure reads the entries of each linked table, unless the log has the index that status() suggests for a large one.
all: DELETE FROM members WHERE id = <i>
all: SELECT community_core.erase_person('members', '<i>')
all: SELECT community_core.verify_erasure('members', '25')
all: CALL community_core.maintain()
