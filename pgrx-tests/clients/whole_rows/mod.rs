//! Clients that write whole rows, on every table into which a role may insert: an ORM names all columns, PostgREST upserts
//! by any unique key, and both ask for the new row. Rows here have only what a client must say.

mod writing;

#[pgrx::pg_schema]
mod tests {
    use super::writing::{PEOPLE, expand, failures, whole_rows_work};
    use crate::claims::support::request::{As, run};
    use pgrx::prelude::*;

    const ADA: &str = "00000000-0000-4000-8000-00000000000a";

    #[pg_test]
    fn people_write_whole_rows_into_founders() {
        run(PEOPLE);
        run(&expand(
            "INSERT INTO founders.social_feed_posts (id, author_id, content) VALUES ('#1', '#b', 'x');
             INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES ('#b', 'messaging', true)",
        ));
        whole_rows_work(
            As::Person(ADA),
            "authenticated",
            "founders",
            &[
                (
                    "consent_preferences",
                    r#"{"category": "directory", "enabled": true}"#,
                ),
                ("community_profiles", r#"{"display_name": "Ada"}"#),
                ("social_feed_posts", r#"{"content": "x"}"#),
                ("social_feed_reactions", r##"{"post_id": "#1"}"##),
                (
                    "social_feed_comments",
                    r##"{"post_id": "#1", "content": "x"}"##,
                ),
                ("founder_connections", r##"{"recipient_id": "#b"}"##),
                (
                    "founder_messages",
                    r##"{"recipient_id": "#b", "content": "x"}"##,
                ),
                (
                    "expert_listings",
                    r#"{"expertise_type": "legal", "title": "x", "description": "x"}"#,
                ),
            ],
            &[],
        );
    }

    #[pg_test]
    fn the_server_writes_whole_rows_into_founders() {
        run(PEOPLE);
        run(&expand(
            "INSERT INTO founders.social_feed_posts (id, author_id, content) VALUES ('#1', '#b', 'x');
             INSERT INTO founders.communities (id) VALUES ('#2'); INSERT INTO founders.cohorts (id, name) VALUES ('#3', 'x')",
        ));
        whole_rows_work(
            As::Service,
            "service_role",
            "founders",
            &[
                ("profiles", r##"{"id": "#a"}"##),
                ("milestones", "{}"),
                (
                    "investor_readiness_scores",
                    r##"{"user_id": "#a", "overall_score": 50}"##,
                ),
                ("communities", "{}"),
                (
                    "subcommunity_sponsors",
                    r##"{"community_id": "#2", "sponsor_name": "x"}"##,
                ),
                (
                    "consent_preferences",
                    r##"{"user_id": "#a", "category": "directory"}"##,
                ),
                ("community_profiles", r##"{"user_id": "#a"}"##),
                ("cohorts", r#"{"name": "x"}"#),
                (
                    "cohort_members",
                    r##"{"cohort_id": "#3", "user_id": "#a"}"##,
                ),
                (
                    "social_feed_posts",
                    r##"{"author_id": "#a", "content": "x"}"##,
                ),
                (
                    "social_feed_reactions",
                    r##"{"post_id": "#1", "user_id": "#a"}"##,
                ),
                (
                    "social_feed_comments",
                    r##"{"post_id": "#1", "author_id": "#a", "content": "x"}"##,
                ),
                (
                    "founder_connections",
                    r##"{"requester_id": "#a", "recipient_id": "#b"}"##,
                ),
                (
                    "founder_messages",
                    r##"{"sender_id": "#a", "recipient_id": "#b", "content": "x"}"##,
                ),
                (
                    "expert_listings",
                    r##"{"user_id": "#a", "expertise_type": "legal", "title": "x", "description": "x"}"##,
                ),
                (
                    "reputation_events",
                    r##"{"user_id": "#a", "event_type": "help_given"}"##,
                ),
                ("engagement_streaks", r##"{"user_id": "#a"}"##),
            ],
            &["directory_entries", "consent_audit_log", "removed_content"],
        );
    }

    #[pg_test]
    fn people_write_whole_rows_into_forum() {
        run(PEOPLE);
        run(&expand(
            "INSERT INTO forum.community_posts (id, author_id, content) VALUES ('#1', '#b', 'x');
             INSERT INTO forum.community_resources (id, title, description, type, category, format, published_at)
             VALUES ('#2', 'x', 'x', 'tool', 'business', 'x', now())",
        ));
        whole_rows_work(
            As::Person(ADA),
            "authenticated",
            "forum",
            &[
                ("community_posts", r#"{"content": "x"}"#),
                ("community_post_likes", r##"{"post_id": "#1"}"##),
                (
                    "community_post_replies",
                    r##"{"post_id": "#1", "content": "x"}"##,
                ),
                (
                    "resource_ratings",
                    r##"{"resource_id": "#2", "rating": 4}"##,
                ),
                ("last_visits", "{}"),
                (
                    "reports",
                    r##"{"target_type": "post", "target_id": "#1", "reason": "x"}"##,
                ),
            ],
            &[],
        );
    }

    #[pg_test]
    fn the_server_writes_whole_rows_into_forum() {
        run(PEOPLE);
        run(&expand(
            "INSERT INTO forum.community_posts (id, author_id, content) VALUES ('#1', '#b', 'x');
             INSERT INTO forum.track_goals (id) VALUES ('#3')",
        ));
        whole_rows_work(
            As::Service,
            "service_role",
            "forum",
            &[
                ("track_goals", "{}"),
                ("courses", "{}"),
                ("profiles", r##"{"id": "#a"}"##),
                ("user_actions", r##"{"user_id": "#a"}"##),
                (
                    "community_posts",
                    r##"{"author_id": "#a", "content": "x"}"##,
                ),
                (
                    "community_post_likes",
                    r##"{"post_id": "#1", "user_id": "#a"}"##,
                ),
                (
                    "community_post_replies",
                    r##"{"post_id": "#1", "author_id": "#a", "content": "x"}"##,
                ),
                (
                    "user_goal_history",
                    r##"{"user_id": "#a", "goal_id": "#3"}"##,
                ),
                (
                    "community_resources",
                    r##"{"id": "#2", "title": "x", "description": "x", "type": "tool", "category": "business", "format": "x", "file_url": "x"}"##,
                ),
                (
                    "resource_downloads",
                    r##"{"resource_id": "#2", "email": "x@example.org"}"##,
                ),
                (
                    "resource_ratings",
                    r##"{"resource_id": "#2", "user_id": "#a", "rating": 4}"##,
                ),
                ("last_visits", r##"{"user_id": "#a"}"##),
                (
                    "reports",
                    r##"{"target_type": "post", "target_id": "#1", "reporter_id": "#a", "reason": "x"}"##,
                ),
            ],
            &[
                "goal_metrics",
                "removed_content",
                "report_evidence",
                "resource_files",
            ],
        );
    }

    #[pg_test]
    fn people_write_whole_rows_into_tenancy() {
        run(PEOPLE);
        let profile = [("profiles", "{}")];
        assert_eq!(failures(As::Person(ADA), "tenancy", &profile), [""; 0]);
        run(&expand(
            "INSERT INTO tenancy.organizations (id, name, slug) VALUES ('#1', 'x', 'whole-rows');
             INSERT INTO tenancy.organization_members (organization_id, user_id, role) VALUES ('#1', '#a', 'admin')",
        ));
        whole_rows_work(
            As::Person(ADA),
            "authenticated",
            "tenancy",
            &[
                (
                    "customers",
                    r##"{"id": "#2", "name": "x", "status": "active"}"##,
                ),
                (
                    "revenue",
                    r##"{"customer_id": "#2", "amount": 5, "date": "2026-01-01"}"##,
                ),
                ("activities", r#"{"type": "login"}"#),
                ("user_preferences", "{}"),
            ],
            &["profiles"],
        );
    }

    #[pg_test]
    fn the_server_writes_whole_rows_into_tenancy() {
        run(PEOPLE);
        whole_rows_work(
            As::Service,
            "service_role",
            "tenancy",
            &[
                (
                    "organizations",
                    r##"{"id": "#1", "name": "x", "slug": "whole-rows"}"##,
                ),
                (
                    "profiles",
                    r##"{"id": "#a", "email": "a@example.org", "organization_id": "#1", "role": "admin"}"##,
                ),
                ("profiles", r##"{"id": "#b", "email": "b@example.org"}"##),
                (
                    "organization_members",
                    r##"{"organization_id": "#1", "user_id": "#b"}"##,
                ),
                (
                    "organization_invitations",
                    r##"{"organization_id": "#1", "email": "c@example.org"}"##,
                ),
                (
                    "customers",
                    r##"{"id": "#2", "organization_id": "#1", "name": "x", "status": "active"}"##,
                ),
                (
                    "revenue",
                    r##"{"organization_id": "#1", "customer_id": "#2", "amount": 5, "date": "2026-01-01"}"##,
                ),
                (
                    "activities",
                    r##"{"organization_id": "#1", "type": "login"}"##,
                ),
                (
                    "ai_usage_log",
                    r##"{"organization_id": "#1", "user_id": "#a", "query_id": "#3", "model": "x", "date": "2026-01-01"}"##,
                ),
                ("user_preferences", r##"{"user_id": "#a"}"##),
            ],
            &["ai_usage_months", "audit_logs"],
        );
    }

    /// Writes rows about a LinkUp `#3` in region `#4`, which the users `#1` and `#2` attended.
    /// User `#5` has only registered; user `#7` may take part.
    fn whole_rows_work_in_linkup(
        role: &str,
        rows: &[(&str, &str)],
        written_by_the_database: &[&str],
    ) {
        use crate::claims::modules::linkup::{meeting, member, region, registered};
        run(PEOPLE);
        let region = region();
        let (ada, bob, newcomer) = (member(&region), member(&region), registered());
        let linkup = meeting(&region, &[&ada, &bob]);
        run(&format!(
            "DELETE FROM linkup.linkup_outcomes WHERE user_id = '{}'; DELETE FROM linkup.auth_user_map WHERE user_id = '{}'",
            ada.id, newcomer.id
        ));
        let latecomer = member(&region);
        let ids = [
            ("#7", &latecomer.id),
            ("#1", &ada.id),
            ("#2", &bob.id),
            ("#3", &linkup),
            ("#4", &region),
            ("#5", &newcomer.id),
        ];
        let fill = |given: &str| {
            ids.iter()
                .fold(given.to_owned(), |given, (mark, id)| {
                    given.replace(mark, id)
                })
                .replace("#hash", &"a".repeat(64))
        };
        let filled: Vec<_> = rows
            .iter()
            .map(|(table, given)| (*table, fill(given)))
            .collect();
        let rows: Vec<_> = filled
            .iter()
            .map(|(table, given)| (*table, given.as_str()))
            .collect();
        let who = if role == "service_role" {
            As::Service
        } else {
            ada.signed_in()
        };
        whole_rows_work(who, role, "linkup", &rows, written_by_the_database);
    }

    #[pg_test]
    fn people_write_whole_rows_into_linkup() {
        whole_rows_work_in_linkup(
            "authenticated",
            &[
                ("profiles", r#"{}"#),
                (
                    "linkup_outcomes",
                    r##"{"linkup_id": "#3", "attendance_response": "attended"}"##,
                ),
                (
                    "contact_exchange_choices",
                    r##"{"linkup_id": "#3", "target_user_id": "#2", "choice": true}"##,
                ),
                (
                    "safety_reports",
                    r##"{"reported_user_id": "#2", "report_type": "x"}"##,
                ),
                ("user_blocks", r##"{"blocked_user_id": "#2"}"##),
            ],
            &[],
        );
    }

    #[pg_test]
    fn the_server_writes_whole_rows_into_linkup() {
        whole_rows_work_in_linkup(
            "service_role",
            &[
                (
                    "users",
                    r##"{"phone_e164": "+4740000099", "phone_hash": "#hash", "first_name": "x", "last_name": "x", "birthday": "1990-01-01", "sms_consent": true, "age_consent": true, "terms_consent": true, "privacy_consent": true}"##,
                ),
                (
                    "auth_user_map",
                    r##"{"auth_user_id": "#a", "user_id": "#5"}"##,
                ),
                (
                    "otp_sessions",
                    r##"{"user_id": "#1", "otp_hash": "#hash", "expires_at": "2100-01-01"}"##,
                ),
                (
                    "domain_events",
                    r##"{"entity_type": "x", "entity_id": "#1", "event_type": "x", "idempotency_key": "x"}"##,
                ),
                (
                    "regions",
                    r#"{"slug": "whole-rows", "display_name": "x", "geometry": {}}"#,
                ),
                (
                    "region_memberships",
                    r##"{"user_id": "#5", "region_id": "#4", "status": "active"}"##,
                ),
                (
                    "activity_catalogue",
                    r#"{"activity_key": "rowing", "display_name": "x"}"#,
                ),
                ("conversation_sessions", r##"{"user_id": "#1"}"##),
                (
                    "sms_messages",
                    r#"{"direction": "in", "from_e164": "+4740000099", "to_e164": "+4740000098", "twilio_message_sid": "x"}"#,
                ),
                (
                    "sms_outbound_jobs",
                    r#"{"to_e164": "+4740000099", "purpose": "x", "idempotency_key": "x"}"#,
                ),
                ("message_events", r#"{"event_type": "x", "payload": {}}"#),
                ("profiles", r##"{"user_id": "#1"}"##),
                (
                    "profile_events",
                    r##"{"user_id": "#1", "event_type": "x", "source": "x", "payload": {}, "idempotency_key": "x"}"##,
                ),
                (
                    "additional_stripe_customers",
                    r##"{"user_id": "#1", "stripe_customer_id": "y"}"##,
                ),
                (
                    "stripe_customers",
                    r##"{"user_id": "#1", "stripe_customer_id": "x"}"##,
                ),
                ("entitlements", r##"{"user_id": "#5"}"##),
                (
                    "subscriptions",
                    r##"{"user_id": "#5", "stripe_subscription_id": "x"}"##,
                ),
                (
                    "stripe_events",
                    r#"{"stripe_event_id": "x", "event_type": "x", "payload": {}}"#,
                ),
                (
                    "linkups",
                    r##"{"id": "#6", "initiator_user_id": "#1", "region_id": "#4", "brief": {"activity_key": "coffee", "time_window": "SAT_MORNING"}, "linkup_create_key": "x"}"##,
                ),
                (
                    "linkup_invites",
                    r##"{"linkup_id": "#6", "invited_user_id": "#2", "idempotency_key": "x"}"##,
                ),
                (
                    "linkup_participants",
                    r##"{"linkup_id": "#3", "user_id": "#7", "role": "participant"}"##,
                ),
                (
                    "linkup_reminders",
                    r##"{"linkup_id": "#3", "reminder_type": "x", "scheduled_for": "2100-01-01", "idempotency_key": "x"}"##,
                ),
                (
                    "linkup_outcomes",
                    r##"{"user_id": "#1", "linkup_id": "#3", "attendance_response": "attended"}"##,
                ),
                (
                    "contact_exchange_choices",
                    r##"{"linkup_id": "#3", "chooser_user_id": "#1", "target_user_id": "#2", "choice": true}"##,
                ),
                ("safety_holds", r##"{"user_id": "#1"}"##),
                (
                    "safety_incidents",
                    r#"{"incident_type": "x", "severity": 1}"#,
                ),
                ("safety_reports", r#"{"report_type": "x"}"#),
                (
                    "user_blocks",
                    r##"{"blocker_user_id": "#1", "blocked_user_id": "#2"}"##,
                ),
                (
                    "user_strikes",
                    r##"{"user_id": "#1", "strike_type": "x", "points": 1, "window_start": "2026-01-01", "window_end": "2100-01-01"}"##,
                ),
                (
                    "admin_users",
                    r#"{"email": "rows@example.org", "role": "ops"}"#,
                ),
                (
                    "magic_links",
                    r##"{"user_id": "#1", "token_hash": "#hash", "purpose": "x", "expires_at": "2100-01-01"}"##,
                ),
            ],
            &[
                "admin_audit_log",
                "contact_exchanges",
                "linkup_invite_explanations",
            ],
        );
    }
}
