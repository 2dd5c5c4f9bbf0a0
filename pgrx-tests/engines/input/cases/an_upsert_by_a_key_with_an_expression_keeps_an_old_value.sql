-- release: 0.2.0
-- slow
\set modules spaces
\ir ../../../support/only_modules.sql
INSERT INTO auth.users (id, email) VALUES (test.id(901), 'old@example.org');
SELECT test.be(901);
SELECT id AS space FROM spaces.create_space('old-values', 'Old') \gset
INSERT INTO spaces.events (space_id, title, start_at, end_at, price, currency)
VALUES (:'space', 'Pruning', now() + interval '1 day', now() + interval '2 days', 10, 'EUR') RETURNING id AS event \gset
SELECT format($$INSERT INTO spaces.event_coupons (event_id, code, discount_type, discount_value, max_redemptions, expires_at)
                VALUES (%L, %%L, 'percent', 10, %%s, 'infinity') ON CONFLICT (event_id, lower(code))
                DO UPDATE SET max_redemptions = excluded.max_redemptions, expires_at = excluded.expires_at$$, :'event') AS upsert \gset
SELECT format(:'upsert', 'SUMMER', 10) \gexec
SELECT test.be('none');
ALTER EXTENSION community_core UPDATE;

SELECT test.be(901);
SELECT format(:'upsert', 'SUMMER', 20) \gexec
SELECT test.equal(string_agg(max_redemptions || ' ' || expires_at, ', '), '20 infinity') FROM spaces.event_coupons WHERE event_id = :'event';
SELECT test.fails(format(:'upsert', 'WINTER', 20), '23514', 'expires_at.*finite');
