-- Two sessions each delete one of the two consents of profile 7, and the first also adds :newcomers people.
INSERT INTO consents VALUES (7, false);
SELECT min(ctid) AS one, max(ctid) AS another FROM consents WHERE profile_id = 7 AND NOT is_revoked \gset
RESET ROLE;
BEGIN;
LOCK figures_queue IN SHARE MODE;
SELECT test.dblink_send_query('other', format('WITH added AS (INSERT INTO users (id) SELECT 100 + generate_series(1, %s) RETURNING id),
           ended AS (DELETE FROM consents WHERE ctid = %L) INSERT INTO profiles SELECT id, id FROM added', :newcomers, :'one')),
       test.dblink_send_query('third', format('DELETE FROM consents WHERE ctid = %L', :'another'));
DO $$ BEGIN
    WHILE (SELECT count(*) FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE NOT granted AND datname = current_database()) < 2
          AND test.dblink_is_busy('other') + test.dblink_is_busy('third') = 2 LOOP END LOOP;
END $$;
COMMIT;
-- The second round reads the empty result that ends each query.
SELECT FROM unnest('{other,third,other,third}'::text[]) AS session, test.dblink_get_result(session) AS r (result text);
SET ROLE shop_owner;
SELECT test.equal(published(), 35, 'a consent that two commits end at the same moment');
DELETE FROM users WHERE id > 100;
INSERT INTO consents VALUES (7);
CALL let_a_month_pass();
