-- The queues that status() watches: the table, the view of waiting rows, and the condition of rows that were given up.
-- The last value is true if the application's worker drains the queue, and false if maintain() does.
-- Workers read the same view. A row is due from its due_at on.
VALUES
    ('payout_jobs', 'waiting_payout_jobs', $$status = 'dead'$$, true),
    ('webhook_deliveries', 'waiting_deliveries', $$status = 'dead'$$, true),
    ('notifications', 'waiting_notifications', $$delivery_status = 'failed'$$, true),
    ('announcements', 'waiting_announcements', $$false$$, false),
    ('pledges', 'waiting_pledges', $$false$$, true)
