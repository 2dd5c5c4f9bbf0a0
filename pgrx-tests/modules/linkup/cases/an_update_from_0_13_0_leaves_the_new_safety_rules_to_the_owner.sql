-- release: 0.13.0
-- slow
-- The old release has stored a blocked guest, a minor as guest and as host, a strike without its
-- hold, a second hold without effect, a payer with an expired gift, an old job and a whole review.
\set modules linkup
\ir ../../../support/only_modules.sql
\ir ../meetings.sql
\ir ../stripe.sql
SELECT lock_linkup(test.plan(host, guest), 0) FROM (VALUES (801, 802), (801, 803), (803, 804)) AS plans (host, guest);
INSERT INTO user_blocks (blocker_user_id, blocked_user_id) VALUES (test.id(801), test.id(802));
UPDATE users SET birthday = now() - interval '15 years' WHERE id = test.id(803);
INSERT INTO user_strikes (user_id, strike_type, points, window_start, window_end) VALUES (test.id(802), 'rude', 3, clock_timestamp(), now() + '1 year');
INSERT INTO safety_holds (user_id, state, cleared_at) VALUES (test.id(804), 'none', now() - interval '1 day');
UPDATE safety_holds SET state = 'hard_hold' WHERE user_id = test.id(804);
UPDATE entitlements SET expires_at = now() WHERE user_id = test.id(801);
SELECT link_stripe_customer(test.id(801), 'cus_801');
CALL test.stripe('sub_801', 'active', 30, 'cus_801');
INSERT INTO sms_outbound_jobs (id, to_e164, purpose, idempotency_key, created_at, available_at)
VALUES (test.id(801), '+14155550801', 'news', 'old news', now() - interval '91 days', now() - interval '91 days');
SELECT ingest_stripe_event(id, id, format('{"data": {"object": {"payment_intent": "pi_801", %s}}}', fields)::jsonb)
FROM (VALUES ('review.opened', '"ip_address": "192.0.2.7"'), ('charge.succeeded', '"customer": "cus_801"')) AS events (id, fields);
RESET search_path;
CREATE FUNCTION test.facts() RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ',
        (SELECT count(*) FROM linkup.linkup_participants WHERE status = 'confirmed' AND user_id BETWEEN test.id(801) AND test.id(804)) || ' places,',
        (SELECT count(*) FROM generate_series(801, 804) n WHERE linkup.is_on_hold(test.id(n))) || ' holds,',
        (SELECT source FROM linkup.entitlements WHERE user_id = test.id(801)),
        (SELECT status FROM linkup.sms_outbound_jobs WHERE id = test.id(801)),
        (SELECT payload #>> '{data,object,ip_address}' FROM linkup.stripe_events WHERE stripe_event_id = 'review.opened'))
$$;
SELECT test.equal(test.facts(), '6 places, 0 holds, gift pending 192.0.2.7');

ALTER EXTENSION community_core UPDATE;
CALL community_core.catch_up();
SELECT test.equal(test.facts(), '6 places, 0 holds, gift pending 192.0.2.7');
CALL community_core.maintain();
SELECT test.equal(test.facts(), '6 places, 0 holds, stripe failed 192.0.2.7');

SELECT test.equal(count(*), 5, 'warnings') FROM community_core.status() WHERE check_name = 'safety_rule';
SELECT hint FROM community_core.status() WHERE check_name = 'safety_rule' \gexec
SELECT test.equal(test.facts(), '2 places, 2 holds, stripe failed 192.0.2.7');
SELECT test.equal(count(*), 0, 'warnings') FROM community_core.status() WHERE check_name = 'safety_rule';
SELECT linkup.delete_user(test.id(801));
SELECT test.holds(test.facts() NOT LIKE '%192.0.2.7', 'the erasure finds the review by its payment');
