-- The queues that status() watches: the table, the view of waiting rows, and the condition of rows that were given up.
-- The fourth value is true if the application's worker drains the queue, and false if maintain() does.
-- Workers read the same view. A row is due from its due_at on.
-- If the view holds rows back, the condition of all open rows and their column of time follow. An index must have both.
VALUES
    ('payout_jobs', 'waiting_payout_jobs', $$status = 'dead'$$, true, $$status IN ('queued', 'processing')$$, 'scheduled_for'),
    ('webhook_deliveries', 'waiting_deliveries', $$status = 'dead'$$, true, $$status IN ('pending', 'sending')$$, 'available_at'),
    ('notifications', 'waiting_notifications', $$delivery_status = 'failed'$$, true, NULL, NULL),
    ('announcements', 'waiting_announcements', $$false$$, false, NULL, NULL),
    ('pledges', 'waiting_pledges', $$false$$, true, $$status = 'active'$$, 'next_charge_at')
