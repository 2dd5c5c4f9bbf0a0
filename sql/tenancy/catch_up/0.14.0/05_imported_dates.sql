-- Records the imported purchase dates, so that an older sale does not replace them.
-- Table: customers
WITH batch AS (
    SELECT c.id, c.last_purchase_date FROM @schema@.customers c
    WHERE c.id >= coalesce($1::uuid, '00000000-0000-0000-0000-000000000000') ORDER BY c.id LIMIT 1001 FOR SHARE
)
SELECT (SELECT b.id::text FROM batch b ORDER BY b.id OFFSET 1000)
FROM (SELECT count(@private@.record_purchase_date(b.id, b.last_purchase_date)) AS checked FROM batch b) AS recorded
WHERE recorded.checked > 0
