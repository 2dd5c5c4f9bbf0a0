-- release: 0.2.0
-- slow
\set modules spaces
\ir ../../../support/fewer_modules.sql
CREATE TABLE old_pairs (a int, b int, CHECK (a < b), UNIQUE (a, b));
CREATE TRIGGER zz_canonicalize_pair BEFORE INSERT OR UPDATE ON old_pairs FOR EACH ROW WHEN (NEW.b < NEW.a)
    EXECUTE FUNCTION community_core.canonicalize_pair('{"low":"a","high":"b"}');
CREATE TABLE old_events (at date);
SELECT test.equal(community_core.create_retention_policy('old_events', 'at', '1 day', 'delete'), 'delete_at');
ALTER EXTENSION community_core UPDATE;
\ir ../blog.sql
SELECT test.equal(max(problem), NULL) FROM community_core.attachments();
ALTER TABLE old_pairs ALTER a TYPE bigint, ALTER b TYPE bigint;
INSERT INTO old_pairs VALUES (5000000000, 7);
SELECT test.equal(a, 7) FROM old_pairs;
ALTER TABLE post RENAME TO old_posts;
INSERT INTO comment VALUES (1);
SELECT test.equal(comments, 2) FROM old_posts;

INSERT INTO auth.users (id, email) VALUES (test.id(931), 'leaving@example.org');
INSERT INTO spaces.profiles (id) VALUES (test.id(931));
BEGIN;
DELETE FROM spaces.profiles WHERE id = test.id(931);
ALTER TABLE spaces.profiles ADD pronouns text;
COMMIT;
