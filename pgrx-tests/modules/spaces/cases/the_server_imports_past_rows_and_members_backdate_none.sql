-- modules: spaces
-- The service imports past enrollments, submissions, pledges, donations, payouts and sanctions.
-- Then a member tries to write rows with dates of their own choosing.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
SELECT test.be('service_role');
INSERT INTO workshops (id, space_id, title, status) VALUES (test.id(30), test.id(10), 'Past', 'completed'), (test.id(31), test.id(10), 'Open', 'published');
INSERT INTO assignments (id, workshop_id, title, due_at) SELECT id, id, 'Build one', '2020-02-01' FROM workshops;
INSERT INTO workshop_enrollments (workshop_id, profile_id, progress, completed_at) VALUES (test.id(30), test.id(2), 100, '2020-03-01')
RETURNING test.equal(completed_at, '2020-03-01');
INSERT INTO assignment_submissions (assignment_id, profile_id, submission_url, submitted_at, feedback)
VALUES (test.id(30), test.id(2), '/kite.pdf', '2020-01-20', 'Add a tail') RETURNING test.equal(is_late, false);
PREPARE pledge (timestamptz, timestamptz) AS
INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency, created_at, starts_at, next_charge_at)
VALUES (test.id(2), 'space', test.id(10), 'month', 5, 'EUR', $1, $1, '2090-05-17 00:00Z') RETURNING test.equal(next_charge_at, $2);
EXECUTE pledge(now(), '2090-05-17 00:00Z');
EXECUTE pledge('2020-01-20 00:00Z', '2090-05-20 00:00Z');
INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency, status, cancelled_at)
VALUES (test.id(2), 'space', test.id(10), 'month', 5, 'EUR', 'cancelled', '2020-03-01') RETURNING test.equal(cancelled_at, '2020-03-01');
INSERT INTO donations (target_type, target_id, amount, currency, is_recurring, status, receipt_url)
VALUES ('space', test.id(10), 5, 'EUR', true, 'completed', '/receipts/7'), ('space', test.id(10), 5, 'EUR', true, 'failed', NULL);
SELECT test.equal(sum(given), 5, 'amount of completed donations') FROM donation_totals('space', test.id(10));
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status) VALUES (test.id(2), test.id(2), 'bank', 'acct', 'verified');
INSERT INTO payout_jobs (payout_account_id, amount, currency, status, external_id, processed_at) VALUES (test.id(2), 5, 'EUR', 'paid', 'po_1', now());
SELECT test.equal(count(*), 0, 'payouts due') FROM claim_payout_jobs(9);
INSERT INTO sanctions (profile_id, type, reason, status, created_at, expires_at)
VALUES (test.id(2), 'site_ban', 'Spam', 'expired', '2020-01-01', '2020-02-01') RETURNING test.equal(ended_at, '2020-02-01');
SELECT test.be(2);
SELECT send_message(test.id(1), 'Hello'), test.be('service_role');
UPDATE direct_message_messages SET status = 'deleted';
SELECT test.equal(count(*), 0, 'notifications') FROM notifications;

SELECT test.be(2);
SELECT test.fails('INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(30))', '42501');
INSERT INTO workshop_enrollments (workshop_id) VALUES (test.id(31));
UPDATE workshop_enrollments SET progress = 100, completed_at = '2020-01-01' WHERE workshop_id = test.id(31) RETURNING test.equal(completed_at, now());
INSERT INTO assignment_submissions (assignment_id, submission_url, submitted_at) VALUES (test.id(31), '/kite.pdf', '2020-01-20')
RETURNING test.holds(is_late);
EXECUTE pledge(now(), now());
