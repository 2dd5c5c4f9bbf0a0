-- modules: none
-- The audited table samples receives random and extreme values of many types. The extension builds
-- and prints jsonb itself, so its results are compared with to_jsonb and, by verify_audit, with
-- jsonb_send.
SET search_path = public, community_core;
SET TimeZone = 'UTC';
CREATE TABLE samples (id int PRIMARY KEY, small int2, big int8, exact numeric, rough float8, "te""xt" text, "é" bool, u uuid,
                      day date, local timestamp, moment timestamptz, document jsonb, list int[]);
SELECT format('ALTER TABLE samples %s', string_agg(format('ADD %I int DEFAULT %s', repeat('c', n), -n), ', '))
FROM generate_series(1, 30) n \gexec
SELECT audit_changes('samples');
SELECT setseed(0.6);
INSERT INTO samples (id, small, big, exact, rough, "te""xt", "é", u, day, local, moment)
SELECT n, 100 - n, (random() - 0.5) * 10 ^ (n % 20), round((random() - 0.5)::numeric * ('1e' || n % 41 - 20)::numeric, n % 29),
       random() * 10 ^ (n - 150), repeat(chr(n), n % 4 + 1), n % 2 = 0, md5(n::text)::uuid, t, t, t
FROM generate_series(1, 300) n, LATERAL (SELECT timestamptz '2000-01-01' + (random() - 0.5) * n * interval '9000 days') AS times (t);
INSERT INTO samples (id, exact, big, moment, day, "te""xt", document, list)
SELECT -n, exact, big, moment, moment, text, document, list::int[] FROM unnest(
    '{0, 0.000, -0.00001, 10000, 100000000.00000001, NaN, Infinity, -Infinity, 1e255, 1e256, 1e-63, 1e-64, 1, 1, 1}'::numeric[],
    '{-9223372036854775808, 9223372036854775807, 0}'::int8[], '{infinity, -infinity}'::timestamptz[],
    ARRAY['', '😀', repeat('compressed', 9000)],
    ARRAY['null', '1.50', '"a"', 'true', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{}', '[1]', '{"a": [1.0, {"b": "c"}]}']::jsonb[],
    array_fill(NULL::text, '{14}') || '{1,NULL}'::text) WITH ORDINALITY AS edges (exact, big, moment, text, document, list, n);

SELECT test.equal(count(*), 315, 'each image has the bytes of to_jsonb') FROM samples s JOIN audit_log l ON l.record_id = s.id::text
WHERE record_image_eq(ROW(l.new_data), ROW(CASE WHEN s.document = 'null' THEN to_jsonb(s) || '{"": {"document": null}}' ELSE to_jsonb(s) END));
SELECT test.equal(count(*), 0, 'each digest covers the text of jsonb_send') FROM verify_audit();
