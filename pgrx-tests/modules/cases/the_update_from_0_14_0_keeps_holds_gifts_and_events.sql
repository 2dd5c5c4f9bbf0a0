-- release: 0.14.0
-- slow
-- The old release has stored a hold that was lifted only by cleared_at, a payer whose gift is switched
-- off, a payer whose gift is deleted, and a failed event of the application.
\set modules linkup,tenancy
\ir ../../support/only_modules.sql
\ir ../linkup/meetings.sql
\ir ../linkup/stripe.sql
INSERT INTO safety_holds (user_id, state, reason) VALUES (test.id(804), 'hard_hold', 'first');
UPDATE safety_holds SET cleared_at = now() WHERE user_id = test.id(804);
SELECT link_stripe_customer(test.id(n), 'cus_' || n) FROM generate_series(801, 802) n;
CALL test.stripe('sub_801', 'active', 30, 'cus_801');
CALL test.stripe('sub_802', 'active', 30, 'cus_802');
UPDATE entitlements SET eligible_to_participate = false, eligible_to_initiate = false WHERE user_id = test.id(801);
DELETE FROM entitlements WHERE user_id = test.id(802);
INSERT INTO stripe_events (stripe_event_id, event_type, payload, processing_error) VALUES ('own', 'invoice.paid', '{}', 'no printer');
RESET search_path;
CREATE FUNCTION test.facts() RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(', ',
        (SELECT state || ' ' || linkup.is_on_hold(user_id) FROM linkup.safety_holds WHERE user_id = test.id(804)),
        (SELECT string_agg(source, ' ') FROM linkup.entitlements WHERE user_id IN (test.id(801), test.id(802))),
        (SELECT processing_error FROM linkup.stripe_events WHERE stripe_event_id = 'own'))
$$;

ALTER EXTENSION community_core UPDATE;
CALL community_core.catch_up();
SELECT test.equal(test.facts(), 'hard_hold false, gift, no printer');
SELECT test.equal(count(*), 0, 'differences') FROM community_core.verify_module();
CALL community_core.maintain();
UPDATE linkup.safety_holds SET state = 'hard_hold', reason = 'second' WHERE user_id = test.id(804);
SELECT test.equal(test.facts(), 'hard_hold true, stripe stripe, no printer');

INSERT INTO auth.users (id) VALUES (test.id(900));
SELECT test.be(900), tenancy.create_organization('Import', 'import');
INSERT INTO tenancy.customers (name, status, created_at, last_purchase_date) VALUES ('Wilma', 'active', '2020-01-01', '2021-01-01');
SELECT test.equal((created_at::date, last_purchase_date::date)::text, '(2020-01-01,2021-01-01)') FROM tenancy.customers;
