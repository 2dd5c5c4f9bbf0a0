-- Rollups whose statistics mislead the planner: no analyzed row passes the filters.
-- `tasks` has an index on the filtered column, `flags` has no index, and all `pings` have one parent.
CREATE TABLE lists (id int PRIMARY KEY, tasks int DEFAULT 0, flags int DEFAULT 0, spare int DEFAULT 0);
CREATE TABLE tasks (list_id int, state text, size int DEFAULT 1);
CREATE TABLE peaks (id int PRIMARY KEY, largest int, smallest int, latest int, sizes int DEFAULT 0);
CREATE INDEX ON tasks (list_id);
CREATE INDEX ON tasks (state);
CREATE TABLE flags (list_id int, is_open boolean);
CREATE TABLE hosts (id int PRIMARY KEY, pings int NOT NULL DEFAULT 0) PARTITION BY RANGE (id);
CREATE TABLE first_hosts PARTITION OF hosts FOR VALUES FROM (0) TO (1);
CREATE TABLE new_hosts (LIKE hosts INCLUDING ALL);
CREATE TABLE pings (host_id int);
CREATE INDEX ON pings (host_id);
CREATE TABLE boards (id int PRIMARY KEY, tasks int DEFAULT 0);
-- data
INSERT INTO lists SELECT generate_series(1, <n>);
INSERT INTO tasks SELECT id, 'new' FROM lists, generate_series(1, 3);
INSERT INTO peaks SELECT id FROM lists;
INSERT INTO flags SELECT id, false FROM lists;
INSERT INTO hosts VALUES (0);
INSERT INTO new_hosts SELECT id FROM lists;
INSERT INTO pings SELECT 0 FROM lists;
INSERT INTO boards SELECT id FROM lists;
DELETE FROM boards WHERE id < <n>;
-- operations
first: ANALYZE
first: VACUUM (TRUNCATE false) boards
first: INSERT INTO boards SELECT id FROM lists WHERE id < <n>; UPDATE tasks SET state = 'done'; UPDATE flags SET is_open = true
first: SELECT community_core.create_rollup('hosts', 'pings', 'count(*)', 'pings', '{host_id}')
first: SELECT community_core.create_rollup('lists', 'tasks', 'count(*)', 'tasks', '{list_id}', filter => $$state = 'done'$$, validate => false)
first: SELECT community_core.create_rollup('lists', 'flags', 'count(*)', 'flags', '{list_id}', filter => 'is_open', validate => false)
first: SELECT community_core.create_rollup('peaks', 'largest', 'max(size)', 'tasks', '{list_id}', filter => $$state = 'done'$$, validate => false)
first: SELECT community_core.create_rollup('peaks', 'smallest', 'min(size + 1)', 'tasks', '{list_id}', filter => $$state = 'done'$$, validate => false)
first: SELECT community_core.create_rollup('peaks', 'latest', 'last(size ORDER BY size)', 'tasks', '{list_id}', filter => $$state = 'done'$$, validate => false)
first: SELECT community_core.create_rollup('peaks', 'sizes', 'count(DISTINCT size)', 'tasks', '{list_id}', filter => $$state = 'done'$$, validate => false)
all: CALL community_core.validate_rollups('lists')
all: CALL community_core.validate_rollups('peaks')
all: INSERT INTO peaks SELECT <i> * <n> + n FROM generate_series(1, <n>) n
all: SELECT community_core.create_rollup('boards', 'tasks', 'count(*)', 'flags', '{list_id}', filter => 'is_open'); SELECT community_core.counter_drift(<n>)
all: INSERT INTO lists SELECT <i> * <n> + n FROM generate_series(1, <n>) n
all: ALTER TABLE hosts ATTACH PARTITION new_hosts DEFAULT; ALTER TABLE hosts DETACH PARTITION new_hosts
all: SELECT community_core.create_rollup('boards', 'tasks', 'count(*)', 'flags', '{list_id}', filter => 'is_open'); SELECT community_core.verify_counters('boards')
