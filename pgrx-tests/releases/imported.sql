-- Rows that were imported from an earlier system, and that the modules' rules alone would not
-- produce. The update to 0.12.0 overwrote such dates. The stored releases since 0.13.0 have these
-- rows, and the tests add them to the older ones.
INSERT INTO tenancy.organizations (id, name, slug) VALUES (md5('ledger')::uuid, 'Ledger', 'ledger');
INSERT INTO tenancy.customers (id, organization_id, name, status)
SELECT md5('imported ' || n)::uuid, md5('ledger')::uuid, 'Imported ' || n, 'inactive' FROM generate_series(1, 2) AS n;
-- The first customer has no sale, and the second has only one from before the imported date.
INSERT INTO tenancy.revenue (organization_id, customer_id, amount, date)
VALUES (md5('ledger')::uuid, md5('imported 2')::uuid, 10, '2023-01-09');
UPDATE tenancy.customers SET last_purchase_date = '2024-03-05 00:00Z' WHERE organization_id = md5('ledger')::uuid;

-- An active host whose consents were never stored. Her LinkUp is a draft, which no job cancels.
INSERT INTO linkup.regions (id, slug, display_name, state, geometry) VALUES (md5('ledger')::uuid, 'ledger', 'Ledger', 'open', '{}');
INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (md5('imported 1')::uuid, '+14155550171', repeat('71', 32), 'Imported', 'Host', '1980-02-02', true, true, true, true);
UPDATE linkup.users SET state = 'verified' WHERE id = md5('imported 1')::uuid;
UPDATE linkup.users SET state = 'interviewing' WHERE id = md5('imported 1')::uuid;
UPDATE linkup.users SET state = 'active' WHERE id = md5('imported 1')::uuid;
INSERT INTO linkup.region_memberships (user_id, region_id, status) VALUES (md5('imported 1')::uuid, md5('ledger')::uuid, 'active');
INSERT INTO linkup.entitlements (user_id, eligible_to_participate, eligible_to_initiate, source) VALUES (md5('imported 1')::uuid, true, true, 'gift');
SELECT linkup.create_linkup(md5('imported 1')::uuid, md5('ledger')::uuid, '{"activity_key": "walk"}', 'imported', '2100-01-01');
UPDATE linkup.users SET terms_consent = false, privacy_consent = false WHERE id = md5('imported 1')::uuid;
