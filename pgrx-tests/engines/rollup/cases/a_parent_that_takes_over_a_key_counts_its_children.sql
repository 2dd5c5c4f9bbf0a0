-- modules: none
-- A tag has two taggings. Single statements delete or rename the tag and insert a new one with the
-- same key, which the foreign key permits.
CREATE TABLE tag (site int, name varchar(20), uses int NOT NULL DEFAULT 0, newest int, PRIMARY KEY (name, site));
CREATE TABLE tagging (id serial, site int, name text, FOREIGN KEY (site, name) REFERENCES tag (site, name));
CREATE INDEX ON tagging (site, name, id);
SELECT community_core.create_rollup('tag', 'uses', 'count(*)', 'tagging');
SELECT community_core.create_rollup('tag', 'newest', 'max(id)', 'tagging');
INSERT INTO tag VALUES (1, 'sql');
INSERT INTO tagging (site, name) VALUES (1, 'sql'), (1, 'sql');
CREATE VIEW tags AS SELECT string_agg(tag::text, ' ' ORDER BY name) AS figures FROM tag;

WITH gone AS (DELETE FROM tag RETURNING *) INSERT INTO tag SELECT site, name FROM gone;
SELECT test.equal(figures, '(1,sql,2,2)') FROM tags;

WITH renamed AS (UPDATE tag SET name = 'old' RETURNING *) INSERT INTO tag SELECT site, 'sql' FROM renamed;
SELECT test.equal(figures, '(1,old,0,) (1,sql,2,2)') FROM tags;

-- A function inserts the row in a subtransaction, on a server without statistics.
CREATE FUNCTION add_tag(name text) RETURNS void LANGUAGE plpgsql
AS 'BEGIN INSERT INTO tag VALUES (1, name); EXCEPTION WHEN unique_violation THEN NULL; END';
\connect
SET track_counts = off;
DELETE FROM tag RETURNING add_tag(name);
SELECT test.equal(figures, '(1,old,0,) (1,sql,2,2)') FROM tags;

-- A parent with a fresh key does not touch the children.
BEGIN;
INSERT INTO tag VALUES (1, 'new');
SELECT test.equal(count(*), 0, 'locks on the child table') FROM pg_locks WHERE relation = 'tagging'::regclass AND pid = pg_backend_pid();
COMMIT;
