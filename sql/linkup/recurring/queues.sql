-- The queues that status() watches: the table, the view of waiting rows, and the condition of rows that were given up.
-- The fourth value is true if the application's worker drains the queue, and false if maintain() does.
-- Workers read the same view. A row is due from its due_at on.
-- If the view holds rows back, the condition of all open rows and their column of time follow. An index must have both.
VALUES
    ('sms_outbound_jobs', 'waiting_sms_jobs', $$status = 'failed' AND coalesce(last_error, '') !~ '^(no sms_consent|withheld: )'$$, true, NULL, NULL),
    ('stripe_events', 'waiting_stripe_events', $$processing_error IS NOT NULL$$, false, NULL, NULL)
