-- modules: linkup
-- User 1 has a gift without an end. It ends in each possible way, before or after the user subscribes.
\ir ../../../support/consequences/linkup.sql
\ir ../stripe.sql
SELECT link_stripe_customer(test.id(1), 'cus_1');
DELETE FROM entitlements WHERE user_id <> test.id(1);
\set pay 'CALL test.stripe(''sub_1'', ''active''); '
\set off 'UPDATE entitlements SET eligible_to_participate = false, eligible_to_initiate = false; '
CREATE TABLE test.ends AS SELECT unnest(ARRAY[
    :'off',
    'DELETE FROM entitlements; ',
    $$UPDATE entitlements SET expires_at = now() - interval '1 day'; $$,
    $$INSERT INTO entitlements (user_id, source) VALUES (test.id(1), 'trial') ON CONFLICT (user_id) DO UPDATE
      SET (source, eligible_to_participate, eligible_to_initiate) = (excluded.source, false, false); $$]) AS statement;

INSERT INTO test.things VALUES ('entitled by', 'SELECT source FROM test.entitled');
INSERT INTO test.causes SELECT c.* FROM test.ends e, LATERAL (VALUES
    (:'pay' || $$SELECT test.be('service_role'); $$ || e.statement, 'stripe'),
    (e.statement || :'pay', 'stripe'),
    (e.statement, '-'),
    (:'pay' || $$CALL test.stripe('sub_1', 'canceled'); $$ || e.statement || 'SELECT entitle_subscribers()', '-'),
    (:'pay' || 'UPDATE users SET deleted_at = now(); ' || e.statement || 'SELECT entitle_subscribers()', '-'),
    -- No trigger fires when a gift expires, and none did in an earlier release.
    (:'pay' || 'SET LOCAL session_replication_role = replica; ' || e.statement
            || 'SET LOCAL session_replication_role = origin; SELECT entitle_subscribers()', 'stripe')) AS c;
INSERT INTO test.causes VALUES
    (:'pay' || 'UPDATE entitlements SET eligible_to_initiate = false; SELECT entitle_subscribers()', 'gift'),
    (:'pay' || $$UPDATE entitlements SET (source, eligible_to_participate, eligible_to_initiate) = ('stripe', false, false)$$, 'stripe'),
    (:'pay' || 'SELECT delete_user(test.id(1)), entitle_subscribers()', '-');
CALL test.check_causes();

-- The model: a gift counts while it has a flag, and otherwise the subscription decides.
SELECT setseed(0.198);
DO $$
DECLARE
    has_gift boolean := true;
    pays     boolean := false;
BEGIN
    FOR round IN 1..test.short_or_long(60, 1000) LOOP
        CASE floor(random() * 5)
            WHEN 0 THEN
                INSERT INTO entitlements (user_id, source, eligible_to_participate) VALUES (test.id(1), 'gift', true)
                ON CONFLICT (user_id) DO UPDATE SET source = 'gift', eligible_to_participate = true, expires_at = NULL;
                has_gift := true;
            WHEN 1 THEN
                UPDATE entitlements SET eligible_to_participate = false, eligible_to_initiate = false WHERE source = 'gift';
                has_gift := false;
            WHEN 2 THEN
                DELETE FROM entitlements WHERE source = 'gift';
                has_gift := false;
            ELSE
                pays := random() < 0.6;
                CALL test.stripe('sub_1', CASE WHEN pays THEN 'active' ELSE 'unpaid' END);
        END CASE;
        PERFORM test.equal((SELECT source FROM test.entitled), CASE WHEN has_gift THEN 'gift' WHEN pays THEN 'stripe' END, 'round ' || round);
    END LOOP;
END
$$;
