-- The queues that status() monitors. Each row has the table, the view of waiting rows, the
-- condition for abandoned rows, and whether the application's worker (true) or maintain() (false)
-- processes the queue. Workers read the same view, in which a row is due from its due_at. If the
-- view omits some open rows, two more values give the condition for all open rows and their
-- timestamp column. One index must cover both.
VALUES
    ('payout_jobs', 'waiting_payout_jobs', $$status = 'dead'$$, true,
     $$status IN ('queued', 'processing')$$, 'scheduled_for'),
    ('webhook_deliveries', 'waiting_deliveries', $$status = 'dead'$$, true,
     $$status IN ('pending', 'sending')$$, 'available_at'),
    ('notifications', 'waiting_notifications', $$delivery_status = 'failed'$$, true, NULL, NULL),
    ('announcements', 'waiting_announcements', $$false$$, false, NULL, NULL),
    ('pledges', 'waiting_pledges', $$false$$, true, $$status = 'active'$$, 'next_charge_at')
