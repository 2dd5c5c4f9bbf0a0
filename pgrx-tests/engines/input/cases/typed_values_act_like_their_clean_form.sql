-- modules: all
-- Addresses, phone numbers, slugs and codes are typed with stray spaces, another case or other
-- Unicode forms. They go to clean_value, and then to functions of tenancy, spaces and linkup.
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
SELECT test.equal(community_core.clean_value(rule, typed), clean, rule || ' ' || typed) FROM (VALUES
    ('email', E' Ada@example.org\u200B\u00A0', 'Ada@example.org'), ('email', 'Ada L <ada@example.org>', 'ada@example.org'),
    ('email', 'mailto:ada @ example.org', 'ada@example.org'), ('email', 'a–b＠example.org', 'a-b@example.org'),
    ('email', 'a@example.org, b@example.org', NULL), ('email', 'a b@example.org', NULL),
    ('phone', E'\u202A+351 910\u2011000-004\u202C', '+351910000004'), ('phone', '0044 (0)20 7946 0000', '+442079460000'),
    ('phone', '22395', '22395'), ('phone', 'My Bank', 'My Bank'), ('phone', '(415) 555-0123', NULL),
    ('phone', 'whatsapp:+1 415 555 0123', 'whatsapp:+14155550123'), ('zone', 'europe/berlin ', 'Europe/Berlin'),
    ('name', E' Jose\u0301 ', 'José'), ('name', E'I \u2764\uFE0F', E'I \u2764\uFE0F'), ('tag', E'CAFE\u0301', 'café'),
    ('text', ' Key ', ' Key ')) AS v (rule, typed, clean);

UPDATE auth.users SET email = 'p3@xn--bcher-kva.example' WHERE id = test.id(3);
SELECT test.be(1);
SELECT test.equal(slug, 'acme') FROM tenancy.create_organization('Acme', 'Acme ');
SELECT tenancy.invite_member(E'\u200BP2@example.org\u00A0'), tenancy.invite_member('p3@bücher.example') AS invitation \gset
SELECT id AS space FROM spaces.create_space('Garden', 'Garden') \gset
INSERT INTO spaces.tags (space_id, name) VALUES (:'space', 'PostgreSQL') RETURNING test.equal(name, 'postgresql');
INSERT INTO spaces.events (space_id, title, start_at, end_at, timezone, price, currency)
VALUES (:'space', 'Pruning', now() + '1 day', now() + '2 days', 'utc', 10, 'eur')
RETURNING id AS event, test.equal(timezone || currency, 'UTCEUR') \gset
SELECT spaces.publish_event(:'event');
INSERT INTO spaces.event_ticket_types (event_id, name, price) VALUES (:'event', 'Café', 20);
INSERT INTO spaces.event_coupons (event_id, code, discount_type, discount_value) VALUES (:'event', ' HALF', 'percent', 50);
SELECT test.be(2);
SELECT test.equal(count(*), 1, 'invitations that the invitee sees') FROM tenancy.my_invitations();
SELECT spaces.join_space(:'space');
SELECT test.equal(price, 10, 'ticket price with the coupon') FROM spaces.book_ticket(:'event', 'half ', E'Cafe\u0301');
SELECT test.equal(spaces.donation_fee(100, 'eur', 0.01, 0, false), 1, 'fee for a donation of 100');
SELECT test.be(3);
SELECT test.holds(tenancy.accept_invitation(:'invitation') IS NOT NULL);
SELECT test.be(1);
SELECT tenancy.close_organization('ACME');

SELECT test.be('service_role');
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(9), '+351-910-000-004', linkup.phone_hash('+351 910 000 004', 'p'), 'Ada', 'Lind', '1990-01-01', true, true, true, true)
RETURNING test.equal(phone_hash, linkup.phone_hash('+351910000004', 'p'));
-- The second call is a retry.
SELECT test.equal((linkup.ingest_sms('SM1', '+351 910 000 004', '22395', NULL, NULL, NULL)).user_id, test.id(9)),
       test.equal((linkup.enqueue_sms(' Key ', test.id(9), '+351 910 000 004', 'otp', NULL, NULL, NULL)).idempotency_key, ' Key ')
FROM generate_series(1, 2);
