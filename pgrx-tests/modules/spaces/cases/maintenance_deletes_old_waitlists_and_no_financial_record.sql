-- modules: spaces
-- slow
-- Two people have waited for three years: one for an event that nobody completed, and one for a coming event.
\ir ../staff_site.sql
INSERT INTO events (id, space_id, title, start_at, end_at, status)
VALUES (test.id(31), test.id(10), 'Past', now() - interval '3 years 1 day', now() - interval '3 years', 'published');
UPDATE events SET capacity = 1;
INSERT INTO event_tickets (event_id, profile_id, price) VALUES (test.id(30), test.id(1), 0);
INSERT INTO event_waitlist (event_id, profile_id, created_at) SELECT id, test.id(2), now() - interval '3 years 9 days' FROM events;
INSERT INTO donations (target_type, target_id, amount, currency, status, settled_at)
VALUES ('space', test.id(10), 100, 'EUR', 'completed', now() - interval '8 years');
CALL community_core.maintain();
SELECT test.equal(array_agg(event_id), ARRAY[test.id(30)]) FROM event_waitlist;
SELECT test.equal(count(*), 1, 'donations') FROM donations;
SELECT test.equal(count(*), 0, 'policies of financial records') FROM community_core.retention_policies()
WHERE target = ANY ('{donations, payout_jobs, bounties, reported_payments}'::regclass[]);
