-- modules: all
-- A module ignores the application's own columns in an adopted table, such as revoked_at. So each
-- table whose rows it relies on must either need a confirmation, or have a reason here.
\ir ../authorizing.sql
\ir ../reach.sql
CREATE TABLE test.reasons (reason text, module text, names text[]);
INSERT INTO test.reasons VALUES
    ('only restricts', 'founders', '{cohorts, deleted_profiles, founder_connections}'),
    ('only restricts', 'linkup', '{regions, safety_holds, user_blocks, user_strikes}'),
    ('only restricts', 'spaces', '{automod_rules, blocks, notification_preferences, post_templates, questions, sanctions}'),
    ('only restricts', 'tenancy', '{ai_usage_log, ai_usage_months}'),
    ('content, which members read only through its own policies', 'founders',
     '{communities, expert_listings, founder_messages, social_feed_comments, social_feed_posts, social_feed_reactions}'),
    ('content, which members read only through its own policies', 'forum',
     '{community_post_likes, community_post_replies, community_posts, community_resources, goal_metrics, reports, track_goals}'),
    ('content, which members read only through its own policies', 'spaces',
     '{assignment_submissions, comments, direct_message_messages, event_access, materials, notifications, post_tags, post_versions,
       reports, space_rules, tag_synonyms, tags, topic_pages, workshop_session_links, workshop_sessions}'),
    ('content, which members read only through its own policies', 'tenancy', '{activities, customers, revenue}'),
    ('the state of one person, which opens no row of another', 'founders', '{engagement_streaks}'),
    ('the state of one person, which opens no row of another', 'forum', '{last_visits, user_actions, user_goal_history}'),
    ('the state of one person, which opens no row of another', 'linkup', '{linkup_outcomes, profiles}'),
    ('the state of one person, which opens no row of another', 'spaces', '{follows}'),
    ('the state of one person, which opens no row of another', 'tenancy', '{user_preferences}'),
    ('supplies the name beside a row that is visible anyway', 'forum', '{profiles}'),
    ('supplies the name beside a row that is visible anyway', 'spaces', '{profiles}'),
    ('is published only as a total, and only with a consent', 'founders', '{investor_readiness_scores, profiles, reputation_events}'),
    ('is published only as a total', 'forum', '{resource_downloads, resource_ratings}'),
    ('is published only as a total', 'spaces', '{donations}'),
    ('privileges depend on reputation_aggregates instead', 'spaces', '{reputation_events, reputation_months, votes}'),
    ('only the server acts on its rows', 'linkup',
     '{additional_stripe_customers, admin_users, conversation_sessions, linkup_invite_explanations, linkup_reminders, magic_links,
       otp_sessions, safety_incidents, safety_reports, sms_messages, sms_outbound_jobs, stripe_customers, stripe_events}'),
    ('only the server acts on its rows', 'spaces',
     '{payment_methods, payout_account_checks, payout_jobs, pledges, reported_payments, webhook_deliveries, webhooks}'),
    ('records past events', 'founders', '{consent_audit_log, removed_content}'),
    ('records past events', 'forum', '{removed_content, report_evidence, retention_log}'),
    ('records past events', 'linkup', '{admin_audit_log, domain_events, message_events, profile_events, retention_log}'),
    ('records past events', 'spaces', '{audit_logs, bounty_transactions, feature_flag_audit, report_evidence, retention_log}'),
    ('records past events', 'tenancy', '{audit_logs, retention_log}'),
    ('internal, so no application has it', 'founders',
     '{consent_audit_log_head, consent_audit_log_seal, former_identifiers, irs_by_group_benchmark, irs_by_group_blocks,
       irs_by_group_groups, irs_by_group_memory, irs_by_group_people, irs_by_group_queue, irs_by_group_withdrawn}'),
    ('internal, so no application has it', 'forum', '{former_identifiers, retention_log_head, retention_log_seal, search_words}'),
    ('internal, so no application has it', 'linkup',
     '{admin_audit_log_head, admin_audit_log_seal, contact_exchange_choices_mutual, former_identifiers, former_user_identifiers,
       retention_log_head, retention_log_seal}'),
    ('internal, so no application has it', 'spaces',
     '{announcements, audit_logs_head, audit_logs_seal, former_identifiers, retention_log_head, retention_log_seal, search_words,
       space_guests, unmaintained, unused_profiles, webhook_secrets}'),
    ('internal, so no application has it', 'tenancy',
     '{audit_logs_head, audit_logs_seal, former_identifiers, retention_log_head, retention_log_seal}');

CREATE VIEW test.classified AS TABLE test.authorizing UNION ALL SELECT module, unnest(names) FROM test.reasons;
SELECT test.equal(string_agg(t::text, ', '), NULL, 'tables without a reason') FROM (TABLE test.relied_on EXCEPT TABLE test.classified) t;
SELECT test.equal(string_agg(t::text, ', '), NULL, 'needless entries') FROM (TABLE test.classified EXCEPT ALL TABLE test.relied_on) t;

-- A write needs EXECUTE on the SECURITY DEFINER functions that its defaults and triggers call as the writer.
CREATE VIEW test.needed AS
SELECT DISTINCT module, name FROM test.reached
WHERE start = 'write' AND kind = 'function' AND runs_as_owner AND is_granted AND NOT is_used_by_owner;
SELECT test.equal(string_agg(module || '.' || name, ', '), NULL, 'helpers that are missing or needless')
FROM test.needed n FULL JOIN test.write_helpers h USING (module, name) WHERE n.name IS NULL OR h.name IS NULL;

-- The installer has the same list of tables. To see that without an installation, record every table as adopted with an own column.
INSERT INTO community_state.module_object
SELECT schema, 'before', row_number() OVER (), fact.kind, relation, fact.name, ''
FROM community_state.module_object o,
     (VALUES ('table', ''), ('column', 'revoked_at'), ('column', 'organization_id'), ('access', 'off')) AS fact (kind, name)
WHERE origin = 'module' AND o.kind = 'table' AND NOT is_private AND schema <> 'auth';
UPDATE community_state.module m SET adopted = ARRAY(
    SELECT relation FROM community_state.module_object o WHERE o.schema = m.schema AND kind = 'access');
SELECT test.equal(array_agg(object ORDER BY object), ARRAY(SELECT module || '.' || name FROM test.authorizing ORDER BY 1))
FROM community_core.status() WHERE check_name = 'module_access' AND hint ~ 'trusted';
