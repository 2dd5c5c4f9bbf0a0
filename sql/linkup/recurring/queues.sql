-- The queues that status() monitors. Each row has the table, the view of waiting rows, the
-- condition for abandoned rows, and whether the application's worker (true) or maintain() (false)
-- processes the queue. Workers read the same view, in which a row is due from its due_at. If the
-- view omits some open rows, two more values give the condition for all open rows and their
-- timestamp column. One index must cover both.
VALUES
    ('sms_outbound_jobs', 'waiting_sms_jobs',
     $$status = 'failed' AND coalesce(last_error, '') !~ '^(no sms_consent|withheld: )'$$, true,
     NULL, NULL),
    ('stripe_events', 'waiting_stripe_events',
     $$processing_error IS NOT NULL AND event_type ~ '^(v[0-9]+[.])?customer[.]subscription[.]'$$, false, NULL, NULL)
