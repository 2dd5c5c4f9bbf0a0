SET search_path = linkup;
INSERT INTO regions (id, slug, display_name, state, geometry) SELECT id, 'town', 'Town', 'open', '{}' FROM added WHERE n = 1;
INSERT INTO users (id, state, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT id, 'active', '+' || 15000000000 + n, repeat(md5(n::text), 2), 'Ada', 'Berg', '1990-01-01', true, true, true, true FROM added;
INSERT INTO auth_user_map (auth_user_id, user_id) SELECT id, id FROM added;
INSERT INTO region_memberships (user_id, region_id, status) SELECT id, test.id(1), 'active' FROM added;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM added;
INSERT INTO user_blocks (blocker_user_id, blocked_user_id) SELECT id, test.id(n - 10) FROM added WHERE n > 30;
-- Each person from 21 on is invited by the one before, and has met that person.
INSERT INTO linkups (id, initiator_user_id, region_id, state, brief, linkup_create_key, acceptance_window_ends_at, event_time, locked_at)
SELECT l.id, test.id(n - 1), test.id(1), l.state::linkup_state, '{"activity_key": "coffee"}', l.id, l.at, l.at, l.locked_at
FROM added, LATERAL (VALUES (id, 'broadcasting', now() + interval '1 day', NULL), (second_id, 'completed', at, at)) AS l (id, state, at, locked_at)
WHERE n > 20;
INSERT INTO linkup_invites (id, linkup_id, invited_user_id, idempotency_key, sent_at) SELECT id, id, id, id, at FROM added WHERE n > 20;
INSERT INTO linkup_invite_explanations (invite_id, explainability)
SELECT id, (SELECT jsonb_build_object('filters', invite_filters(test.id(1), test.id(1), '{}'))) FROM added WHERE n > 20;
INSERT INTO linkup_participants (linkup_id, user_id, role, status)
SELECT second_id, unnest(ARRAY[id, test.id(n - 1)]), unnest('{participant,initiator}'::text[]), 'attended' FROM added WHERE n > 20;
INSERT INTO linkup_outcomes (linkup_id, user_id, attendance_response, do_again)
SELECT second_id, unnest(ARRAY[id, test.id(n - 1)]), 'attended', true FROM added WHERE n > 20;
INSERT INTO contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice)
SELECT second_id, unnest(ARRAY[id, test.id(n - 1)]), unnest(ARRAY[test.id(n - 1), id]), true FROM added WHERE n > 30;
INSERT INTO contact_exchanges (linkup_id, user_a_id, user_b_id) SELECT second_id, test.id(n - 1), id FROM added WHERE n > 30;
INSERT INTO linkup_reminders (linkup_id, user_id, reminder_type, scheduled_for, idempotency_key) SELECT id, id, 'soon', at, id FROM added WHERE n > 20;
INSERT INTO domain_events (entity_type, entity_id, event_type) SELECT 'linkup_invites', id, 'created' FROM added;
