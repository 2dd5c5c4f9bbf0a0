-- modules: none
-- The default of a counter column is dropped, and later set to 1. create_counter is called again
-- after each change, and once more after drop_counter.
SET search_path = public, community_core;
CREATE TABLE p (id int PRIMARY KEY, n int DEFAULT 0);
CREATE TABLE c (p_id int REFERENCES p);
SELECT create_counter('c', 'p_id', 'p', 'n');
ALTER TABLE p ALTER n DROP DEFAULT;
SELECT create_counter('c', 'p_id', 'p', 'n');
INSERT INTO p VALUES (1), (2);
INSERT INTO c VALUES (1);
SELECT test.equal(array_agg(n ORDER BY id), '{1,0}', 'counts of the two parents') FROM p;
ALTER TABLE p ALTER n SET DEFAULT 1;
SELECT create_counter('c', 'p_id', 'p', 'n');
INSERT INTO p VALUES (3);
SELECT test.equal(n, 0, 'a running counter corrects the default') FROM p WHERE id = 3;
SELECT drop_counter('c', 'p_id', 'p', 'n');
SELECT test.fails($$SELECT create_counter('c', 'p_id', 'p', 'n')$$, '22023', 'start at 0');
