-- modules: none
-- A table of statistics counts follows with FILTER and coalesce, and the flag is_mutual of the
-- guide to pairs. After each random write, the same aggregates run as plain SQL.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE stats (id serial PRIMARY KEY, user_id int UNIQUE REFERENCES users, fans int, total int, best int DEFAULT -1, mutuals int);
CREATE TABLE follows (from_id int REFERENCES users, to_id int REFERENCES users, accepted boolean, points int,
                      is_mutual boolean NOT NULL DEFAULT false, PRIMARY KEY (from_id, to_id));
CREATE VIEW mutual_follows AS
SELECT from_id, to_id FROM follows WHERE from_id <> to_id AND (to_id, from_id) IN (SELECT from_id, to_id FROM follows);
INSERT INTO users SELECT generate_series(1, 4);
INSERT INTO stats (user_id) VALUES (4), (3), (2), (1);

CREATE TABLE wishes (name, aggregate) AS
VALUES ('fans', 'count(*) FILTER (WHERE accepted)'), ('total', 'coalesce(sum(points) FILTER (WHERE accepted OR points > 0), 0)'),
       ('best', 'coalesce(max(points) FILTER (WHERE accepted), -1)'), ('mutuals', 'count(*) FILTER (WHERE is_mutual)');
SELECT create_rollup('follows', 'is_mutual', 'max(true)', 'follows', '{to_id,from_id}', '{from_id,to_id}', filter => 'from_id <> to_id');
SELECT create_rollup('stats', name, aggregate, 'follows', '{to_id}') FROM wishes;

SELECT setseed(0.125);
DO $$
DECLARE
    fan int;
    idol int;
    wish record;
BEGIN
    FOR round IN 1..test.short_or_long(60, 1000) LOOP
        fan := 1 + floor(4 * random());
        idol := 1 + floor(4 * random());
        IF random() < 0.3 THEN
            DELETE FROM follows WHERE from_id = fan AND to_id >= idol;
        ELSE
            INSERT INTO follows SELECT fan, n, random() < 0.6, nullif(floor(7 * random()) - 4, 0) FROM generate_series(idol, least(idol + 1, 4)) AS n
            ON CONFLICT (from_id, to_id) DO UPDATE SET accepted = excluded.accepted, points = excluded.points;
        END IF;

        PERFORM test.equal(is_mutual, (from_id, to_id) IN (TABLE mutual_follows), 'is_mutual') FROM follows;
        FOR wish IN TABLE wishes LOOP
            EXECUTE format('SELECT test.equal(%I, (SELECT %s FROM follows WHERE to_id = user_id), %1$L) FROM stats', wish.name, wish.aggregate);
        END LOOP;
    END LOOP;
END $$;
