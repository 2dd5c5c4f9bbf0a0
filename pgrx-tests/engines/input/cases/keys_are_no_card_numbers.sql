-- modules: none
-- slow
SELECT test.equal(min(key), NULL)
FROM generate_series(1, 10000) AS n, LATERAL (SELECT timestamp '2026-01-01' + n * interval '7919.123 seconds') AS t (at),
     unnest(ARRAY['refund-' || 1798000000000 + n * 997, n || '-' || 1798000000000 + n, (1798000000000000 + n)::text,
                  to_char(at, '"INV"-YYYY-MM-DD-') || 400000 + n, to_char(at, 'YYYYMMDDHH24MISS'), to_char(at, 'DDMMYYYYHH24MISS'),
                  to_char(at, 'YYMMDD') || 1000000000 + n, encode(sha256(n::text::bytea), 'hex'), 'refund-' || md5(n::text)::uuid]) AS key
WHERE community_core.looks_like_card_number(key);

SELECT test.holds(community_core.looks_like_card_number(written), written)
FROM unnest('{4242424242424242,4012888888881881,4222222222222,5555555555554444,5105105105105100,2223003122003222,2221000000000009,
              378282246310005,371449635398431,6011111111111117,30569309025904,38520000023237,3056930009020004,36227206271667,
              3530111333300000,3566002020360505,6200000000000005,6205500000000000004,6759649826438453,135410014004955}'::text[]) AS number,
     unnest(ARRAY[number, 'card' || number, 'refund-' || number, regexp_replace(number, '(....)', '\1 ', 'g') || ' 12/30']) AS written;
