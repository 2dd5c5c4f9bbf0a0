-- modules: linkup
INSERT INTO linkup.stripe_events (stripe_event_id, event_type, payload, received_at) VALUES ('evt_1', 'customer.subscription.updated', '{}', '-infinity');
CREATE TABLE visits (id int PRIMARY KEY, at timestamptz);
INSERT INTO visits VALUES (1, '-infinity');
SELECT community_core.create_retention_policy('visits', 'at', '1 day', 'delete');
SELECT test.equal(string_agg(concat_ws(' ', check_name, level, value), ', ' ORDER BY check_name), 'queue error 1, retention_due error 1')
FROM community_core.status() WHERE object = 'linkup.stripe_events' OR object LIKE 'public.visits %';
