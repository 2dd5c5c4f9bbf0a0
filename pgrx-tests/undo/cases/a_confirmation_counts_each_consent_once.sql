-- modules: none
-- slow
-- Consents and choices are deleted. The consents are partitioned, and the benchmark's source reads them too.
\ir ../offers.sql
CREATE TABLE staff (id int PRIMARY KEY, pay int);
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true, revoked_on date)
PARTITION BY RANGE (user_id);
CREATE TABLE consents_1 PARTITION OF consents DEFAULT;
CREATE TABLE likes (who int, whom int, yes boolean DEFAULT true, PRIMARY KEY (who, whom));
CREATE TABLE matches (a int, b int, PRIMARY KEY (a, b), CHECK (a < b));
INSERT INTO staff SELECT n, n FROM generate_series(1, 3) n;
SELECT create_benchmark('public.pays', 'SELECT id AS subject, pay AS value, now() AS observed_at, 1 AS team FROM staff
                                        WHERE id IN (SELECT user_id FROM consents WHERE revoked_on IS NULL)',
                        dimensions => '{team}', consent => 'consents', watch => '{"staff": "id"}'),
       create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches'), audit_tables();
INSERT INTO consents SELECT id FROM staff;
INSERT INTO likes VALUES (1, 2), (2, 1);

CALL mistake('job', 'DELETE FROM consents; DELETE FROM likes; DELETE FROM matches');
SELECT test.fails(undo(), '55000', '5 consents');
INSERT INTO consents_1 VALUES (3);
DELETE FROM consents_1;
SELECT test.equal(staying(undo('{partial, 4 consents}')), '{consents 3}');
SELECT test.equal(count(*), 1, 'matches') FROM matches;
