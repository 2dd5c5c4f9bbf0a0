-- modules: none
-- looks_like_card_number receives 10,000 refund keys that end in a 15-digit timestamp, and five
-- card numbers.
SELECT test.equal(min(key), NULL)
FROM generate_series(1, 10000) AS n, to_char(timestamp '2026-01-01' + n * interval '200003.123 seconds', '"refund-"YYMMDDHH24MISSMS') AS key
WHERE community_core.looks_like_card_number(key);

-- Each of these begins like a date, or nearly so.
SELECT test.holds(community_core.looks_like_card_number(number), number)
FROM unnest('{4111111111111111,36070500001020,340000000000009,371449635398431,370101990000000}'::text[]) AS number;
