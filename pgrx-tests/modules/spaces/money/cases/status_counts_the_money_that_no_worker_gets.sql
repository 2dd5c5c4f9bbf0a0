-- modules: spaces
-- slow
\ir ../../../../support/consequences/table.sql
\ir ../payer.sql
SELECT test.pledge(), enqueue_payout('march', test.id(900), 70, 'EUR', now() - interval '90 days'), test.be('none');
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(20), test.id(10), test.id(2), 'Kites');
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(50), test.id(1), 'post', test.id(20), 5, 'EUR', now() + '1 day');
SELECT fund_bounty(test.id(50), 'pi_1');
\set ban 'SELECT sanction(test.id(900), ''site_ban'', ''Spam''); '
\set hint 'DO $$ BEGIN EXECUTE (SELECT max(hint) FROM community_core.status() WHERE check_name = ''payment_withheld''); END $$; '

INSERT INTO test.things
SELECT name, format($$SELECT level || ' ' || value FROM check_withheld_payments() WHERE object = 'spaces.%s'$$, name)
FROM unnest('{payout_jobs,bounties,pledges}'::text[]) AS name;
INSERT INTO test.things VALUES ('claimed', 'SELECT amount::int FROM claim_payout_jobs(9)');
INSERT INTO test.causes VALUES
    ('SELECT', '- | - | - | 70'),
    (:'ban', 'warn 1 | - | ok 1 | -'),
    (:'ban' || :'hint', 'ok 1 | - | ok 1 | -'),
    (:'ban' || :'hint' || 'SELECT reverse_sanction(id) FROM sanctions', '- | - | - | 70'),
    (:'ban' || 'UPDATE payout_jobs SET scheduled_for = now()', 'ok 1 | - | ok 1 | -'),
    (:'ban' || $$UPDATE payout_jobs SET scheduled_for = '-infinity'$$, 'warn 1 | - | ok 1 | -'),
    ('UPDATE auth.users SET deleted_at = now()', 'warn 1 | - | ok 1 | -'),
    ('DELETE FROM auth.users WHERE id = test.id(900)', 'warn 1 | - | - | -'),
    ($$UPDATE payout_accounts SET status = 'disabled'$$, 'warn 1 | - | - | -'),
    ($$UPDATE payout_accounts SET kyc_status = 'rejected'$$, 'warn 1 | - | - | -'),
    ('SELECT release_bounty(test.id(50), test.id(2))', '- | ok 1 | - | 70'),
    ($$SELECT release_bounty(test.id(50), test.id(900)), report_refund('pi_1', 'dp_1')$$, 'ok 1 | - | - | 70');
CALL test.check_causes();
