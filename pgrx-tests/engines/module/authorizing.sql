-- The tables whose rows decide who has access or can cause a payment, a message, a sign-in or an
-- entitlement, and the functions that app roles may call although such a table is not confirmed.
-- src/installer/adoption/confirmation.rs has the same two lists.
CREATE TABLE test.authorizing AS
SELECT module, unnest(names::text[]) AS name FROM (VALUES
    ('founders', '{cohort_members, community_profiles, consent_preferences, directory_entries, founder_connections, founder_messages}'),
    ('forum', '{resource_files}'),
    ('tenancy', '{organization_invitations, organization_members, organizations, profiles}'),
    ('linkup', '{auth_user_map, contact_exchange_choices, contact_exchanges, entitlements, linkup_invites, linkup_participants,
                 linkups, region_memberships, subscriptions, users, additional_stripe_customers, linkup_reminders, magic_links,
                 otp_sessions, sms_outbound_jobs, stripe_customers, stripe_events}'),
    ('spaces', '{answers, assignments, bounties, direct_messages, event_coupons, event_ticket_types, event_tickets, event_waitlist,
                 events, payout_accounts, posts, privilege_thresholds, reputation_aggregates, space_members, spaces,
                 workshop_enrollments, workshops, donations, follows, notification_preferences, notifications, payment_methods,
                 payout_jobs, pledges, reported_payments, webhook_deliveries, webhooks}')
) AS listed (module, names);

CREATE TABLE test.write_helpers (module, name) AS VALUES
    ('founders', 'caller_id'), ('forum', 'caller_id'), ('linkup', 'caller_id'), ('spaces', 'caller_id'), ('tenancy', 'caller_id'),
    ('linkup', 'current_user_id'), ('tenancy', 'default_organization_id'),
    ('spaces', 'may_read_space'), ('spaces', 'may_write_in'), ('spaces', 'require_not_banned'),
    ('spaces', 'require_open_thread'), ('spaces', 'require_privilege'), ('spaces', 'require_writer');
