-- modules: none
-- Rollups are created on tables with hazards: a trigger that depends on search_path, a foreign key
-- and a unique index on the rollup's column, mixed at_commit settings, and a cycle.
CREATE SCHEMA kinds;
CREATE TYPE kinds.heat AS ENUM ('calm', 'hot');
CREATE TABLE person (id int PRIMARY KEY, posts int DEFAULT 0, pinned_id int);
CREATE TABLE post (id int PRIMARY KEY, person_id int REFERENCES person, title text, heat kinds.heat, replies int DEFAULT 0,
                   pins int DEFAULT 0, last_id int UNIQUE);
CREATE TABLE reply (id int PRIMARY KEY, post_id int REFERENCES post);
ALTER TABLE post ADD CONSTRAINT last_reply FOREIGN KEY (last_id) REFERENCES reply;
CREATE INDEX ON reply (post_id, id);
CREATE INDEX ON post (person_id);
CREATE INDEX ON person (pinned_id);
CREATE FUNCTION rate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.heat := 'hot'::heat; RETURN NEW; END $$;
CREATE TRIGGER rate BEFORE UPDATE ON post FOR EACH ROW EXECUTE FUNCTION rate();
CREATE TRIGGER retitle BEFORE UPDATE OF title ON post FOR EACH ROW EXECUTE FUNCTION rate();
INSERT INTO post (id) VALUES (1);

\set told `psql -XqAt -c "SET search_path = public, kinds; SELECT community_core.create_rollup('post', 'replies', 'count(*)', 'reply')" 2>&1`
SELECT test.holds(:'told' ~ '^WARNING: +trigger rate on public.post' AND :'told' !~ 'retitle', :'told');
SELECT test.equal(problem, NULL, 'the listing searches only the text') FROM community_core.rollups();
SELECT substring(:'told' FROM 'ALTER FUNCTION [^\n]*') \gexec
INSERT INTO reply VALUES (1, 1);
SELECT test.equal((replies, heat::text), (1, 'hot'::text)) FROM post;

\set told `psql -XqAt -c "SELECT community_core.create_rollup('post', 'last_id', 'max(id)', 'reply', at_commit => true)" 2>&1`
SELECT test.holds(:'told' ~ pattern, :'told')
FROM unnest(ARRAY['foreign key last_reply', 'unique index public.post_last_id_key', 'public.post.replies has at_commit']) AS pattern;
ALTER TABLE post DROP CONSTRAINT post_last_id_key, DROP CONSTRAINT last_reply, ADD FOREIGN KEY (last_id) REFERENCES reply ON DELETE SET NULL;
\set told `psql -XqAt -c "SELECT community_core.create_rollup('post', 'last_id', 'max(id)', 'reply'), community_core.create_rollup('person', 'posts', 'count(*)', 'post')" 2>&1`
SELECT test.equal(:'told'::text, '|', 'each warning can be ended');

\set told `psql -XqAt -c "SELECT community_core.create_rollup('post', 'pins', 'count(*)', 'person', '{pinned_id}')" 2>&1`
SELECT test.holds(:'told' ~ 'cycle of tables.*public.person -> public.post -> public.person', :'told');

-- The delete of a retention policy also fires the triggers behind its cascades.
CREATE TABLE visit (id int PRIMARY KEY, at timestamptz);
CREATE TABLE click (visit_id int REFERENCES visit ON DELETE CASCADE);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN OLD; END';
CREATE TRIGGER note BEFORE DELETE ON click FOR EACH ROW EXECUTE FUNCTION note();
\set told `psql -XqAt -c "SET search_path = public, kinds; SELECT community_core.create_retention_policy('visit', 'at', '1 day', 'delete')" 2>&1`
SELECT test.holds(:'told' ~ 'trigger note on public.click.*SET search_path = public, kinds, pg_temp', :'told');
