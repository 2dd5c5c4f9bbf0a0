-- A person with a payment method and a verified payout account. The session then acts as the server.
SET search_path = spaces;
INSERT INTO auth.users (id) VALUES (test.id(900));
INSERT INTO payment_methods (id, profile_id, provider, external_id) VALUES (test.id(900), test.id(900), 'stripe', 'pm_payer');
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status)
VALUES (test.id(900), test.id(900), 'stripe', 'acct_payer', 'verified');

-- Adds a yearly pledge of 100 USD that was due 30 days ago.
CREATE FUNCTION test.pledge(covers_fees boolean DEFAULT false) RETURNS void LANGUAGE sql AS $$
    INSERT INTO spaces.pledges (profile_id, target_type, target_id, interval, amount, currency, donor_covers_fees, payment_method_id, created_at, starts_at)
    VALUES (test.id(900), 'profile', test.id(900), 'year', 100, 'USD', covers_fees, test.id(900), now() - interval '30 days', now() - interval '30 days')
$$;
SELECT test.be('service_role');
