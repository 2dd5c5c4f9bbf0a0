-- Topics with a rollup of each aggregate over their replies. The caller sets the psql variable at_commit.
CREATE TABLE topic (
    id int PRIMARY KEY, title text, replies int NOT NULL DEFAULT 0 CHECK (replies >= 0), rated int NOT NULL DEFAULT 0,
    people int NOT NULL DEFAULT 0 CHECK (people >= 0), stars bigint NOT NULL DEFAULT 0, mean numeric, lone numeric(6, 2),
    low int, high int, first_by text, last_by text DEFAULT 'nobody');
CREATE TABLE reply (
    id int PRIMARY KEY, topic_id int REFERENCES topic ON DELETE CASCADE ON UPDATE CASCADE,
    author text, stars int, at int, hidden boolean NOT NULL DEFAULT false);
CREATE INDEX ON reply (topic_id, stars);
CREATE INDEX ON reply (topic_id, author);
CREATE INDEX ON reply (topic_id, at);
CREATE INDEX ON reply (topic_id, at NULLS FIRST);
INSERT INTO topic (id) SELECT generate_series(1, 4);
CREATE TABLE test.rollup (name text, aggregate text);
INSERT INTO test.rollup VALUES
    ('replies', 'count(*)'), ('rated', 'count(stars)'), ('people', 'count(DISTINCT author)'), ('stars', 'sum(stars)'),
    ('mean', 'avg(stars)'), ('lone', 'avg(stars * at)'), ('low', 'min(stars)'), ('high', 'max(stars)'),
    ('first_by', 'first(author ORDER BY at)'), ('last_by', 'last(author ORDER BY at NULLS FIRST)');
SELECT community_core.create_rollup('topic', name, aggregate, 'reply', filter => 'NOT hidden', at_commit => :at_commit) FROM test.rollup;

-- The topics that differ from PostgreSQL's own aggregates.
CREATE VIEW test.wrong AS
SELECT p::text AS stored, a::text AS actual FROM topic p, LATERAL (
    SELECT count(*), count(stars), count(DISTINCT author), coalesce(sum(stars), 0), avg(stars), round(avg(stars * at), 2), min(stars), max(stars),
           (array_agg(author ORDER BY at, id))[1],
           CASE count(*) WHEN 0 THEN 'nobody' ELSE (array_agg(author ORDER BY at DESC NULLS LAST, id DESC))[1] END
    FROM reply WHERE topic_id = p.id AND NOT hidden) a
WHERE (p.replies, p.rated, p.people, p.stars, p.mean, p.lone, p.low, p.high, p.first_by, p.last_by)::text <> a::text;
