-- A question with a bounty: asked, funded, answered, accepted, paid out.
-- psql -d mydb -f examples/spaces/question_with_bounty.sql
\set asker '{"sub": "00000000-0000-4000-8000-0000000000a1", "role": "authenticated"}'
\set expert '{"sub": "00000000-0000-4000-8000-0000000000a2", "role": "authenticated"}'
INSERT INTO auth.users (id, email, raw_user_meta_data) VALUES
    ('00000000-0000-4000-8000-0000000000a1', 'ada@example.org', '{"full_name": "Ada"}'),
    ('00000000-0000-4000-8000-0000000000a2', 'ben@example.org', '{"full_name": "Ben"}');

-- Ada founds a space, asks, and offers 50 euros. A request sets role and claims like this.
SET ROLE authenticated;
SET request.jwt.claims = :'asker';
SELECT id AS space FROM spaces.create_space('beans', 'Beans') \gset
INSERT INTO spaces.posts (space_id, post_type, title, body)
VALUES (:'space', 'question', 'Why do my beans not grow?', 'They stopped growing in May.') RETURNING id AS question \gset
INSERT INTO spaces.bounties (target_type, target_id, amount, currency, expires_at)
VALUES ('question', :'question', 50, 'EUR', now() + interval '7 days') RETURNING id AS bounty \gset

-- The server has charged her card, and says so with the provider's id of the payment.
SET ROLE service_role;
SELECT status FROM spaces.report_bounty_payment(:'bounty', 'pi_beans');

-- Ben finds the question, joins the space and answers.
SET ROLE authenticated;
SET request.jwt.claims = :'expert';
SELECT title, excerpt FROM spaces.search('growing beans');
SELECT spaces.join_space(:'space') AS membership;
INSERT INTO spaces.answers (question_id, body) VALUES (:'question', 'They want water.') RETURNING id AS answer \gset

-- Ada accepts. That releases her bounty and gives Ben reputation.
SET request.jwt.claims = :'asker';
SELECT spaces.accept_answer(:'answer') AS accepted;
SELECT b.status, p.display_name AS recipient FROM spaces.bounties b JOIN spaces.profiles p ON p.id = b.recipient_id;

-- Once the server has checked where Ben is paid, his payout is queued. A worker pays it.
SET ROLE service_role;
INSERT INTO spaces.payout_accounts (profile_id, provider, external_account_id, kyc_status)
VALUES ('00000000-0000-4000-8000-0000000000a2', 'acme', 'acct_ben', 'verified');
SELECT amount, currency, spaces.finish_payout_job(id, attempts, external_id => 'po_beans') AS paid FROM spaces.claim_payout_jobs(10);
RESET ROLE;
