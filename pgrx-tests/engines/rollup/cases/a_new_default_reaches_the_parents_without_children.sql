-- modules: none
CREATE TABLE shop (id int PRIMARY KEY, rating numeric, best int);
CREATE TABLE review (shop_id int REFERENCES shop, stars int);
CREATE INDEX ON review (shop_id, stars);
SELECT community_core.create_average('review', 'shop_id', 'stars', 'shop', 'rating');
SELECT community_core.create_rollup('shop', 'best', 'max(stars)', 'review');
INSERT INTO shop VALUES (1), (2);
INSERT INTO review VALUES (1, 4);

ALTER TABLE shop ALTER rating SET DEFAULT 0, ALTER best SET DEFAULT -1;
SELECT test.equal(array_agg(rating ORDER BY id), '{4,0}'), test.equal(array_agg(best ORDER BY id), '{4,-1}') FROM shop;
ALTER TABLE shop ALTER best DROP DEFAULT;
SELECT test.equal(array_agg(best ORDER BY id), '{4,NULL}') FROM shop;
SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
