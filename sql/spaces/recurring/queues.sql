-- The queues that status() watches: the table, the view of waiting rows, and the condition of rows that were given up.
-- Workers read the same view. A row is due from its due_at on.
VALUES
    ('payout_jobs', 'waiting_payout_jobs', $$status = 'dead'$$),
    ('webhook_deliveries', 'waiting_deliveries', $$status = 'dead'$$),
    ('notifications', 'waiting_notifications', $$delivery_status = 'failed'$$),
    ('announcements', 'waiting_announcements', $$false$$),
    ('pledges', 'waiting_pledges', $$false$$)
