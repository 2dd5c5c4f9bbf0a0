-- release: 0.13.0
-- slow
-- The former release has stored a huge pledge, a ticket that was refunded by hand, two bounties whose recipient has left, and
-- sanctions, two of them on held posts. The owner has changed a retention policy and the grants of two functions.
\set modules spaces
\ir ../../../../support/only_modules.sql
\ir ../payer.sql
SELECT test.be('none');
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(901, 903) AS n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(910), 'stored', 'Stored', test.id(901));
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(910), test.id(902)), (test.id(910), test.id(903));
INSERT INTO events (id, space_id, title, start_at, end_at, status, price, currency)
SELECT test.id(n), test.id(910), 'Fair', now() + '8 days', now() + '9 days', 'published', 80, 'EUR' FROM generate_series(911, 912) AS n;
INSERT INTO event_tickets (event_id, profile_id, price, payment_id, status)
VALUES (test.id(911), test.id(900), 80, 'pi_by_hand', 'cancelled'), (test.id(911), test.id(901), 80, 'pi_booked', 'booked');
INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency, donor_covers_fees, payment_method_id)
SELECT test.id(900), 'space', test.id(910), 'year', amount, 'EUR', true, test.id(900) FROM unnest('{9999999999999999, 5}'::numeric[]) AS amount;
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
SELECT test.id(n), test.id(901), 'event', test.id(n), 50, 'EUR', now() + '1 day' FROM generate_series(911, 912) AS n;
SELECT fund_bounty(test.id(n), 'pi_' || n), release_bounty(test.id(n), test.id(903)) FROM generate_series(911, 912) AS n;
DELETE FROM auth.users WHERE id = test.id(903);
INSERT INTO posts (id, space_id, author_id, title, state)
SELECT test.id(n), test.id(910), test.id(902), 'Pills', 'held' FROM generate_series(920, 921) AS n;
SELECT sanction_content('post', test.id(n), 'quarantine', 'Check', now() + '1 day') FROM generate_series(920, 921) AS n;
SELECT resolve_report(report_id, 'upheld') FROM report_cases WHERE target_id = test.id(921);
SELECT id AS of_staff FROM sanction(test.id(902), 'shadow_ban', 'Spam', test.id(910)) \gset
SELECT test.be(901);
SELECT id AS of_owner FROM sanction(test.id(902), 'space_ban', 'Spam', test.id(910)) \gset
SELECT log_staff_action('insert', 'sanction', :'of_staff', test.id(910)), test.be('none');
SELECT community_core.create_retention_policy('payout_jobs', 'processed_at', '10 years', 'delete');
REVOKE EXECUTE ON FUNCTION check_in FROM authenticated;
GRANT EXECUTE ON FUNCTION report_refund TO pg_monitor;
CREATE TEMP TABLE due AS SELECT payment_id FROM refunds_due();

ALTER EXTENSION community_core UPDATE;

SELECT test.equal(array_agg(target::regclass || ' ' || keep), '{payout_jobs 10 years}') FROM community_core.retention_policies()
WHERE target = ANY ('{donations, payout_jobs, bounties, reported_payments}'::regclass[]) OR policy = 'delete_still_waiting';
-- The cast fails if a name is overloaded.
SELECT test.equal(ARRAY[has_function_privilege('authenticated', 'check_in'::regproc, 'EXECUTE'),
                        has_function_privilege('service_role', 'check_in'::regproc, 'EXECUTE'),
                        has_function_privilege('pg_monitor', 'report_refund'::regproc, 'EXECUTE')], '{f, t, t}');
SELECT test.equal(to_regclass('spaces_private.unmaintained'), NULL);
SELECT test.equal(string_agg(detail, '; '), NULL, 'lost policies') FROM community_core.status() WHERE check_name = 'rule_lost';

SELECT test.equal(array_agg(amount), '{5}') FROM claim_due_pledges(99, fee_rate => 0.029) WHERE profile_id = test.id(900);
UPDATE pledges SET status = 'cancelled' WHERE obstacle = 'amount';

CREATE TEMP VIEW newly_due AS SELECT array_agg(payment_id ORDER BY payment_id) AS ids FROM refunds_due() WHERE payment_id NOT IN (TABLE due);
SELECT test.equal(ids, NULL) FROM newly_due;
DELETE FROM events WHERE id = test.id(911);
SELECT test.equal(ids, '{pi_booked}') FROM newly_due;

-- Each choice of the hint ends the warning.
CREATE TEMP VIEW lost AS SELECT * FROM community_core.status() WHERE detail ~ 'the recipient has left, and payment pi_91';
SELECT test.equal(count(*), 2, 'bounties without a recipient') FROM lost;
SELECT hint, substring(hint, CASE WHEN detail ~ 'pi_911' THEN 'refunds_due\(\): ([^;]*)' ELSE 'the money: ([^;]*)' END) FROM lost \gexec
SELECT test.equal(count(*), 0, 'bounties after the hints') FROM lost;
SELECT test.equal(ids, '{pi_911, pi_booked}') FROM newly_due;

SELECT test.be(901);
SELECT test.fails(format('SELECT reverse_sanction(%L)', :'of_staff'), '42501', 'staff');
SELECT reverse_sanction(:'of_owner'), test.be(902);
SELECT test.equal(count(*), 1, 'news of the reversal') FROM notifications WHERE type = 'sanction.reversed' AND channel = 'email';

-- The upgrade step keeps held posts hidden, and both go to the moderators when their sanctions end.
SELECT test.be('none');
UPDATE sanctions SET status = status WHERE target_id IS NOT NULL AND expires_at IS NOT NULL AND ended_at IS NULL;
SELECT test.equal(count(hidden_until), 0, 'posts that appear by themselves') FROM posts WHERE space_id = test.id(910);
UPDATE sanctions SET status = 'expired' WHERE space_id = test.id(910) AND type = 'quarantine';
SELECT test.equal(array_agg(p.state), '{held, held}') FROM posts p JOIN report_cases c ON c.target_id = p.id WHERE p.space_id = test.id(910);
