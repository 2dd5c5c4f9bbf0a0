-- modules: none
-- slow
-- Votes feed notes and authors, notes feed their tree and their authors, and authors feed guilds without a foreign key.
CREATE TABLE guild (id int PRIMARY KEY, karma bigint NOT NULL DEFAULT 0, ranks int NOT NULL DEFAULT 0);
CREATE TABLE author (id int PRIMARY KEY, guild int, given int NOT NULL DEFAULT 0, karma bigint NOT NULL DEFAULT 0, best int);
CREATE TABLE note (id serial PRIMARY KEY, author int REFERENCES author ON DELETE CASCADE,
    above int REFERENCES note ON DELETE CASCADE, votes int NOT NULL DEFAULT 0, below bigint NOT NULL DEFAULT 0);
CREATE TABLE vote (id serial PRIMARY KEY, author int REFERENCES author ON DELETE CASCADE, note int REFERENCES note ON DELETE CASCADE);
CREATE INDEX ON author (guild, karma);
CREATE INDEX ON note (author, votes);

CREATE VIEW wrong AS
SELECT 'note', id FROM note n WHERE (votes, below) <> (
    (SELECT count(*) FROM vote WHERE note = n.id), (SELECT coalesce(sum(votes + below), 0) FROM note WHERE above = n.id))
UNION ALL SELECT 'author', id FROM author a WHERE (given, karma, best) IS DISTINCT FROM (
    (SELECT count(*) FROM vote WHERE author = a.id), (SELECT coalesce(sum(votes), 0) FROM note WHERE author = a.id),
    (SELECT max(votes) FROM note WHERE author = a.id))
UNION ALL SELECT 'guild', id FROM guild g WHERE (karma, ranks) <> (
    (SELECT coalesce(sum(karma), 0) FROM author WHERE guild = g.id), (SELECT count(DISTINCT karma) FROM author WHERE guild = g.id));

CREATE FUNCTION write_at_random() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    a int := floor(random() * 5);
    g int := floor(random() * 3);
    n int := (SELECT id FROM note ORDER BY random() LIMIT 1);
BEGIN
    INSERT INTO author (id, guild) VALUES (a, g) ON CONFLICT DO NOTHING;
    CASE floor(random() * 14)
    WHEN 0, 1, 2 THEN INSERT INTO note (author, above) VALUES (a, n), (a, NULL);
    WHEN 3, 4 THEN INSERT INTO vote (author, note) VALUES (a, n);
    WHEN 5 THEN INSERT INTO vote (author, note) SELECT a, id FROM note WHERE random() < 0.5;
    WHEN 6 THEN UPDATE vote SET note = n WHERE author = a AND id % 2 = 0;
    WHEN 7 THEN DELETE FROM note WHERE id = n;
    WHEN 8 THEN DELETE FROM author WHERE id = a AND g = 0;
    WHEN 9 THEN UPDATE author SET guild = g WHERE id = a;
    WHEN 10 THEN INSERT INTO guild VALUES (g) ON CONFLICT DO NOTHING;
    WHEN 11 THEN DELETE FROM guild WHERE id = g AND a < 2;
    WHEN 12 THEN WITH moved AS (UPDATE note SET author = a WHERE id = n) INSERT INTO vote (author, note) VALUES (a, n);
    ELSE DELETE FROM vote WHERE random() < 0.2;
    END CASE;
    IF random() < 0.15 THEN
        RAISE SQLSTATE 'P0999';
    END IF;
EXCEPTION WHEN SQLSTATE 'P0999' THEN NULL;
END $$;

-- Each bit of `timings` makes one rollup wait for the commit.
CREATE PROCEDURE run(timings int) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.create_rollup(parent::regclass, figure, aggregate, child::regclass, ARRAY[key], at_commit => timings & bit > 0)
    FROM (VALUES (1, 'note', 'votes', 'count(*)', 'vote', 'note'), (2, 'note', 'below', 'sum(votes + below)', 'note', 'above'),
                 (4, 'author', 'given', 'count(*)', 'vote', 'author'), (8, 'author', 'karma', 'sum(votes)', 'note', 'author'),
                 (16, 'author', 'best', 'max(votes)', 'note', 'author'), (32, 'guild', 'karma', 'sum(karma)', 'author', 'guild'),
                 (64, 'guild', 'ranks', 'count(DISTINCT karma)', 'author', 'guild')) AS v (bit, parent, figure, aggregate, child, key);
    FOR round IN 1..test.short_or_long(10, 30) LOOP
        PERFORM write_at_random() FROM generate_series(1, 3);
        COMMIT;
        PERFORM test.equal(string_agg(wrong::text, ' '), NULL, format('timings %s, round %s', timings, round)) FROM wrong;
    END LOOP;
END $$;

SET client_min_messages = error;
SELECT setseed(0.58);
CALL run(0);
CALL run(127);
CALL run(41);
CALL run(86);
SELECT test.holds(sum(karma) > 0) FROM author;
