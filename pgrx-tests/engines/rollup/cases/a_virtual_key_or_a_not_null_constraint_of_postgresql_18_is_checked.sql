-- modules: none
-- PostgreSQL 18 has virtual generated columns, and NOT NULL as a table constraint. Earlier versions
-- run the same steps with a stored column and SET NOT NULL.
\ir ../../ddl/session.sql
SET search_path = public, community_core;
SET client_min_messages = error;
SELECT current_setting('server_version_num')::int >= 180000 AS is_18 \gset
CREATE TABLE posts (id int PRIMARY KEY, title text);
CREATE TABLE links (id int PRIMARY KEY, object_id text, title text, stored_id int GENERATED ALWAYS AS (object_id::int) STORED);
\if :is_18
ALTER TABLE links ADD virtual_id int GENERATED ALWAYS AS (object_id::int) VIRTUAL;
SELECT test.fails($$SELECT create_rollup('links', 'title', 'max(title)', 'posts', '{id}', '{virtual_id}')$$, '0A000', 'virtual_id.*stored column');
CREATE TABLE journal (id bigint PRIMARY KEY, team text, team_id int GENERATED ALWAYS AS (team::int) VIRTUAL);
SELECT test.fails($$SELECT create_audit_log('journal', chain_by => '{team_id}')$$, '0A000', 'team_id.*stored column');
\endif
SELECT create_rollup('links', 'title', 'max(title)', 'posts', '{id}', '{stored_id}');
SELECT test.is_refused('ALTER TABLE links ' || CASE WHEN :'is_18' THEN 'ADD CONSTRAINT titled NOT NULL title' ELSE 'ALTER title SET NOT NULL' END, 'NOT NULL');
