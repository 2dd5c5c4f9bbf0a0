-- modules: none
-- The names of a benchmark and of its dimension, consent table and category contain text such as
-- <source>, which looks like a placeholder of the extension's SQL templates.
\ir ../staff.sql
ALTER TABLE consents RENAME TO "c<source>";
UPDATE "c<source>" SET category = '<view>';
SELECT community_core.create_benchmark('"a<people><k><former_key>"',
    'SELECT id AS subject, pay AS value, now() AS observed_at, 1 AS series, 1 AS "<key>" FROM staff', '{<key>}', '<view>',
    consent => '"c<source>"', watch => '{"staff": "id"}', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark(name) FROM community_core.benchmarks();
CREATE VIEW figures AS TABLE "a<people><k><former_key>";
SELECT test.equal(published(), 5, 'people published'),
       test.equal(published('DELETE FROM staff WHERE id = 1'), 0, 'people published after a deletion'),
       test.equal(count(*), 0, 'warnings')
FROM warning;
TRUNCATE "a<people><k><former_key>_benchmark";
SELECT test.equal(min(consent_category), '<view>') FROM community_core.benchmarks();
DROP VIEW figures;
SELECT community_core.drop_benchmark(name) FROM community_core.benchmarks();
