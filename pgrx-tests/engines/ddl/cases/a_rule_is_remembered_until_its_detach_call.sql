-- modules: none
-- slow
\ir ../../../support/hints.sql
CREATE VIEW lost AS SELECT object, detail, hint FROM community_core.status() WHERE check_name = 'rule_lost';
CREATE TABLE posts (id int PRIMARY KEY, pictures int NOT NULL DEFAULT 0);
\set files 'CREATE TABLE "Ada''s files" (post_id int REFERENCES posts, kind text)'
:files;
SELECT community_core.create_rollup('posts', 'pictures', 'count(*)', '"Ada''s files"', filter => $$kind IN ('image/*', '*/*')$$);
INSERT INTO posts VALUES (1);

-- A dropped child leaves the parent's column frozen, until the owner decides about it.
DROP TABLE "Ada's files";
SELECT test.equal(array_agg(object), '{public.posts}') FROM lost WHERE detail ~ '"pictures" is no longer updated';
BEGIN;
SAVEPOINT frozen;
ALTER TABLE posts DROP pictures;
SELECT test.equal(count(*), 0, 'the column is dropped') FROM lost;
ROLLBACK TO frozen;
SELECT test.offered(hint, 1) FROM lost \gexec
SELECT test.equal(count(*), 0, 'the rollup is forgotten') FROM lost;
ROLLBACK TO frozen;
ALTER TABLE posts RENAME TO articles;
SELECT test.equal(array_agg(object), '{public.articles}') FROM lost;
CREATE TABLE photos (post_id int PRIMARY KEY REFERENCES articles);
SELECT community_core.create_rollup('articles', 'pictures', 'count(*)', 'photos');
SELECT test.equal(count(*), 0, 'the column has another rollup') FROM lost;
SELECT community_core.drop_rollup('articles', 'pictures');
SELECT test.equal(count(*), 0, 'the warning does not return') FROM lost;
ROLLBACK;

-- The next table of the child's name needs the rule.
:files;
INSERT INTO "Ada's files" VALUES (1, 'image/*'), (1, '*/*'), (1, 'text');
SELECT hint FROM lost \gexec
SELECT test.equal(pictures, 0, 'the unchanged hint does nothing') FROM posts;
SELECT test.offered(hint, 1) FROM lost \gexec
SELECT test.equal(pictures, 2) FROM posts;

-- The warning follows the successor through a rename. forget_rules ends it, and detaches nothing.
ALTER TABLE "Ada's files" RENAME TO files;
ALTER TABLE posts RENAME pictures TO images;
:files;
ALTER TABLE "Ada's files" RENAME TO drafts;
SELECT test.equal(array_agg(object), '{public.drafts}') FROM lost;
SELECT test.equal(community_core.forget_rules('files'), 0);
SELECT test.offered(hint, 2) FROM lost \gexec
SELECT test.equal(count(*), 0) FROM lost;
INSERT INTO files VALUES (1, '*/*');
SELECT test.equal(images, 3) FROM posts;

-- A column that is replaced in two transactions leaves the rule on the former one.
ALTER TABLE files RENAME kind TO former_kind;
ALTER TABLE posts ADD kind text;
SELECT test.equal(count(*), 0) FROM lost;
ALTER TABLE files ADD kind text;
SELECT test.holds(bool_and(object = 'public.files' AND detail ~ 'former column "kind"')) FROM lost;
BEGIN;
SELECT test.equal(community_core.forget_rules('files'), 1);
SELECT test.equal(count(*), 0) FROM lost;
ROLLBACK;
SELECT community_core.create_rollup('posts', 'images', 'count(*)', 'files', filter => $$kind = 'image'$$);
SELECT test.equal(count(*), 0) FROM lost;

SELECT community_core.drop_rollup('posts', 'images');
SELECT test.equal(count(*), 0, 'the detach call forgets') FROM community_state.rule;

-- maintain() remembers the rules of a schema that was loaded without rows.
SELECT community_core.protect_columns('drafts', immutable => '{kind}');
DELETE FROM community_state.rule;
CALL community_core.maintain();
DROP TABLE drafts;
CREATE TABLE drafts (kind text);
SELECT test.equal(array_agg(object), '{public.drafts}') FROM lost;

-- A recording returns with its exclusions, and still notices new tables.
CREATE SCHEMA clinic CREATE TABLE visits (id int PRIMARY KEY, finding text);
SELECT community_core.audit_tables(schema => 'clinic', exclude => '{visits.finding}');
DROP TABLE clinic.visits;
CREATE TABLE clinic.visits (id int PRIMARY KEY, finding text);
CREATE TABLE clinic.bills (id int PRIMARY KEY);
SELECT test.offered(hint, 1) FROM lost WHERE object = 'clinic.visits' \gexec
INSERT INTO clinic.visits VALUES (1, 'flu');
SELECT test.equal(jsonb_agg(new_data), '[{"id": 1}]') FROM clinic_audit.audit_log;
SELECT test.equal(array_agg(check_name), '{audit_new_table}') FROM community_core.status() WHERE level <> 'ok' AND object ~ '^clinic';

SELECT test.fails('SELECT community_core.forget_rules(NULL)', '22004');
SELECT test.fails($$SELECT community_core.forget_rules('lost')$$, '42809');
GRANT EXECUTE ON FUNCTION community_core.forget_rules TO anon;
SET ROLE anon;
SELECT test.fails($$SELECT community_core.forget_rules('drafts')$$, '42501');
