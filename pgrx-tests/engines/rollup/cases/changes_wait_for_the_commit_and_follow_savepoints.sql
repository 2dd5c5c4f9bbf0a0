-- modules: none
-- slow
\ir ../../ddl/session.sql
\set at_commit true
\ir ../topics.sql
CREATE TABLE seen (replies int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.seen VALUES (NEW.replies);
    INSERT INTO public.reply (id, topic_id) SELECT 100, 4 WHERE NEW.id = 1 ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER note AFTER UPDATE ON topic INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();

BEGIN;
INSERT INTO reply VALUES (1, 1, 'ada', 5, 1);
SELECT test.equal(replies, 0, 'the transaction reads its old figure') FROM topic WHERE id = 1;
SELECT test.commits('SET lock_timeout = ''5s''; INSERT INTO reply VALUES (2, 1, ''bob'', 3, 2)');
SAVEPOINT a;
UPDATE topic SET id = 9 WHERE id = 1;
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
SELECT test.equal(replies, 2, 'verifying applies the changes') FROM topic WHERE id = 9;
ROLLBACK TO a;
COMMIT;
SELECT test.equal(array_agg(replies ORDER BY id), '{2, 0, 0, 1}') FROM topic;
SELECT test.equal(array_agg(replies ORDER BY replies), '{1, 1, 2}', 'deferred triggers fire') FROM seen;
DROP TRIGGER note ON topic;

BEGIN;
SET LOCAL work_mem = '64kB';
INSERT INTO reply SELECT n, 2, n, n % 5, n % 7 FROM generate_series(1000, 3000) n;
COMMIT;
SELECT test.equal(count(*), 0, 'rows beyond work_mem count') FROM test.wrong;
DROP VIEW test.wrong;

BEGIN;
INSERT INTO reply VALUES (3, 3, 'eve', 1, 1);
ALTER TABLE reply ALTER stars TYPE bigint;
INSERT INTO reply VALUES (4, 3, 'eve', 2, 2);
COMMIT;
SELECT test.equal(stars, 3) FROM topic WHERE id = 3;
BEGIN;
INSERT INTO reply VALUES (5, 3, 'eve', 1, 1);
TRUNCATE reply;
COMMIT;
SELECT test.equal(sum(replies), 0) FROM topic;

ALTER TABLE topic ADD CHECK (replies < 2);
SELECT test.fails($$SELECT test.commits('INSERT INTO reply (id, topic_id) VALUES (1, 1), (2, 1)')$$, '23514');
