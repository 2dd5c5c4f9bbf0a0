-- modules: none
-- The ids and the dimension of a benchmark have the collation "POSIX". Five people are published,
-- change their values and move to another city.
\ir ../clock.sql
CREATE TABLE consents (user_id varchar(20) COLLATE "POSIX", category text, enabled boolean);
CREATE TABLE pay (subject varchar(20) COLLATE "POSIX", value integer, observed_at date, city text COLLATE "POSIX");
SELECT community_core.create_benchmark('figures', 'TABLE pay', '{city}', consent => 'consents', watch => '{"pay": "subject"}',
                                       minimum => 0, maximum => 100);
INSERT INTO consents SELECT 'user ' || n, 'benchmarks', true FROM generate_series(1, 5) AS n;
INSERT INTO pay SELECT 'user ' || n, 10 * n, now(), 'Oslo' FROM generate_series(1, 5) AS n;
CALL refresh();
UPDATE pay SET value = value + 5;
CALL refresh();
SELECT test.equal(min(average), 35, 'average in Oslo') FROM figures WHERE city = 'Oslo';
SELECT test.equal(min(true_average), 35, 'true average') FROM community_core.benchmark_accuracy('figures');
UPDATE pay SET city = 'Bergen' WHERE subject = 'user 1';
SELECT test.equal(count(*), 0, 'statistics after one person moves') FROM figures;
UPDATE pay SET city = 'Bergen';
CALL refresh();
CALL refresh('30 days');
SELECT test.equal(min(average), 35, 'average in Bergen') FROM figures WHERE city = 'Bergen';
