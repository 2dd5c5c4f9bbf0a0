-- Trigger: retention_delete_still_waiting ON event_waitlist
-- Only complete_event and cancel_event close a waitlist, and an application may call neither.
SELECT community_core.create_retention_policy('event_waitlist', 'created_at', '24 months', 'delete',
    name => 'delete_still_waiting',
    condition => $$status IN ('waiting', 'offered')
                   AND (SELECT e.end_at FROM events e WHERE e.id = t.event_id) < now()$$);
