-- modules: spaces
-- The owner of a space saves a coupon twice.
\ir ../../../support/consequences/offers.sql
SELECT test.be(1);
\set upsert 'INSERT INTO event_coupons (event_id, code, discount_type, discount_value, max_redemptions) VALUES (test.id(21), ''SUMMER'', ''percent'', 10, 5) ON CONFLICT (event_id, code) DO UPDATE SET discount_value = excluded.discount_value, max_redemptions = 9'
:upsert;
:upsert;
SELECT test.equal(array_agg(max_redemptions), '{9}') FROM event_coupons;
SELECT test.fails(replace(:'upsert', 'SUMMER', 'summer'), '23505');
