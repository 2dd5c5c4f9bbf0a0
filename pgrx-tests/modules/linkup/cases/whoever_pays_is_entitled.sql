-- modules: linkup
-- slow
-- Users 1 and 2 have gifts, imported subscriptions and subscriptions at Stripe. The customer cus_1 is user 1's.
\ir ../../../support/consequences/linkup.sql
\ir ../stripe.sql
DELETE FROM entitlements;
SELECT link_stripe_customer(test.id(1), 'cus_1');
\set gift 'INSERT INTO entitlements (user_id, eligible_to_participate, source, expires_at) VALUES (test.id(1), true, ''gift'', now() + ''1 day''); '
\set ends 'UPDATE entitlements SET expires_at = now(); '
\set pays 'CALL test.stripe(''a'', ''active''); '
\set import 'INSERT INTO subscriptions (user_id, stripe_subscription_id, state, current_period_end) VALUES (test.id(1), ''year'', ''active'', now() + ''300 days''); '
\set bare 'INSERT INTO subscriptions (user_id, state) VALUES (test.id(1), ''active''); '
\set abandons 'CALL test.stripe(''a'', ''incomplete'', 400); CALL test.stripe(''a'', ''incomplete_expired'', 400); '
\set longer 'CALL test.stripe(''a'', ''active'', 400); '
\set cancels 'CALL test.stripe(''a'', ''canceled'', 400); '
\set relink 'DELETE FROM stripe_customers; SELECT link_stripe_customer(test.id(2), ''cus_1''); '

INSERT INTO test.things VALUES
    ('entitled', 'SELECT test.number(user_id) || source FROM test.entitled'),
    ('subscription', 'SELECT test.number(user_id) || coalesce(stripe_subscription_id, state::text) FROM subscriptions');
INSERT INTO test.causes VALUES
    (:'gift' || :'ends' || :'pays', '1stripe | 1a'),
    (:'gift' || :'pays' || 'SELECT entitle_subscribers()', '1gift | 1a'),
    (:'gift' || :'pays' || :'ends' || 'SELECT entitle_subscribers()', '1stripe | 1a'),
    (:'gift' || :'pays' || :'cancels' || :'ends' || 'SELECT entitle_subscribers()', '- | 1a'),
    (:'gift' || :'pays' || 'UPDATE users SET deleted_at = now(); ' || :'ends' || 'SELECT entitle_subscribers()', '- | 1a'),
    (:'gift' || :'ends' || 'SELECT delete_user(test.id(1)); ' || :'pays' || 'SELECT entitle_subscribers()', '- | 1a'),
    (:'pays' || 'SELECT delete_user(test.id(1)); ' || :'pays', '- | 1a'),
    (:'import' || :'abandons', '1stripe | 1year'),
    (:'import' || :'pays' || :'cancels', '1stripe | 1year'),
    (:'import' || :'longer', '1stripe | 1a'),
    (:'import' || :'longer' || :'longer' || :'cancels', '1stripe | 1year'),
    (:'import' || :'longer' || $$CALL test.stripe('year', 'canceled'); $$ || :'cancels', '- | 1a'),
    (:'import' || $$CALL test.stripe('year', 'canceled')$$, '- | 1year'),
    (:'bare' || :'abandons', '1stripe | 1active'),
    (:'bare' || $$CALL test.stripe('a', 'incomplete_expired')$$, '1stripe | 1active'),
    (:'bare' || :'pays' || :'cancels', '- | 1a'),
    (:'pays' || :'relink', '2stripe | 1none 2a'),
    (:'pays' || 'UPDATE stripe_customers SET user_id = test.id(2)', '2stripe | 1none 2a'),
    (:'import' || :'longer' || :'relink', '1stripe 2stripe | 1year 2a'),
    (:'pays' || $$SELECT link_stripe_customer(test.id(1), 'cus_2'); CALL test.stripe('b', 'active', 60, 'cus_2');
                  UPDATE additional_stripe_customers SET user_id = test.id(2)$$, '1stripe 2stripe | 1a 2b');
CALL test.check_causes();

:gift :pays :ends
CALL community_core.maintain();
SELECT test.equal(string_agg(source, ' '), 'stripe', 'entitlements after maintain()') FROM test.entitled;
