-- modules: none
-- Shops store the average and the maximum of their reviews, and one of two shops has none.
-- Migrations change the defaults of these columns.
CREATE TABLE shop (id int PRIMARY KEY, rating numeric, best int);
CREATE TABLE review (shop_id int REFERENCES shop, stars int);
CREATE INDEX ON review (shop_id, stars);
SELECT community_core.create_average('review', 'shop_id', 'stars', 'shop', 'rating');
SELECT community_core.create_rollup('shop', 'best', 'max(stars)', 'review');
INSERT INTO shop VALUES (1), (2);
INSERT INTO review VALUES (1, 4);

ALTER TABLE shop ALTER rating SET DEFAULT 0, ALTER best SET DEFAULT -1;
SELECT test.equal(array_agg(rating ORDER BY id), '{4,0}', 'average of each shop'), test.equal(array_agg(best ORDER BY id), '{4,-1}', 'maximum of each shop')
FROM shop;
ALTER TABLE shop ALTER best DROP DEFAULT;
SELECT test.equal(array_agg(best ORDER BY id), '{4,NULL}', 'maximum of each shop without a default') FROM shop;
SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
