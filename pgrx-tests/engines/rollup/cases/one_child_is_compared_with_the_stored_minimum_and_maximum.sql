-- modules: none
-- slow
CREATE TABLE reply (id serial PRIMARY KEY, topic_id int, at int NOT NULL, score numeric, author text COLLATE "POSIX", is_shown boolean);
CREATE INDEX ON reply (topic_id, at);

-- Each parent has rollups that a stored extreme settles, or that it must not settle.
CREATE TABLE rollup (parent text, name text, type text, aggregate text, filter text);
INSERT INTO rollup VALUES
    ('newest', 'a', 'int', 'max(at)', NULL), ('newest', 'b', 'text', 'last(author ORDER BY at)', NULL),
    ('both_ends', 'a', 'int DEFAULT 3', 'min(at)', 'is_shown'), ('both_ends', 'b', 'int DEFAULT 0', 'last(id ORDER BY at DESC)', 'is_shown'),
    ('both_ends', 'c', 'numeric DEFAULT 1', 'max(score)', NULL), ('both_ends', 'd', 'int', 'count(score)', $$author > 'a'$$),
    ('nulls_lose', 'a', 'numeric', 'min(score)', NULL), ('nulls_lose', 'b', 'int', 'first(id ORDER BY score)', NULL),
    ('nulls_win', 'a', 'numeric', 'max(score)', NULL), ('nulls_win', 'b', 'int', 'last(id ORDER BY score)', NULL),
    ('other_end', 'a', 'int', 'max(at)', NULL), ('other_end', 'b', 'int', 'first(id ORDER BY at)', NULL),
    ('other_filter', 'a', 'int', 'max(at)', 'is_shown'), ('other_filter', 'b', 'int', 'last(id ORDER BY at)', NULL),
    ('rounded', 'a', 'numeric(3)', 'min(score)', NULL), ('rounded', 'b', 'int', 'first(id ORDER BY score)', NULL),
    ('guarded', 'a', 'int', 'max(6 / at)', 'at <> 0'), ('guarded', 'b', 'int', 'sum(6 / at)', 'at <> 0');
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, %s); INSERT INTO %1$s SELECT generate_series(0, 19)', parent, string_agg(name || ' ' || type, ', '))
FROM rollup GROUP BY parent \gexec
SET client_min_messages = error;
SELECT community_core.create_rollup(parent::regclass, name, aggregate, 'reply', '{topic_id}', filter => filter) FROM rollup;

SELECT setseed(0.25);
DO $$ BEGIN
    FOR step IN 0..299 LOOP
        IF random() < 0.6 THEN
            INSERT INTO reply VALUES (DEFAULT, step % 20, floor(random() * 6), nullif(floor(random() * 6)::int, 5) * 0.4,
                                      nullif(chr(97 + floor(random() * 4)::int), 'd'), random() < 0.7);
        ELSE
            DELETE FROM reply WHERE id = (SELECT id FROM reply WHERE topic_id = step % 20 ORDER BY random() LIMIT 1);
        END IF;
        IF step % 20 = 19 THEN
            PERFORM test.equal(string_agg(wrong::text, ' '), NULL) FROM community_core.verify_counters() AS wrong;
        END IF;
    END LOOP;
END $$;

-- Neither the newest child nor an older one reads its siblings.
SELECT community_core.drop_rollup(parent::regclass, name) FROM rollup WHERE parent <> 'newest';
\connect
BEGIN;
INSERT INTO reply (topic_id, at, author) VALUES (1, 9, 'Ada');
INSERT INTO reply (topic_id, at, author) VALUES (1, 8, 'Bob');
SELECT test.equal(seq_scan + idx_scan, 0) FROM pg_stat_xact_user_tables WHERE relname = 'reply';
SELECT test.equal(newest::text, '(1,9,Ada)') FROM newest WHERE id = 1;
COMMIT;
