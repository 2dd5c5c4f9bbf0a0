//! Claims about 20,000 people: no request and no job reads a whole table, in a query or in a function that it calls.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    /// Each person called one LinkUp, to which the next person came. The first person was at 50 of them.
    const CROWD: &str = "
        SET LOCAL session_replication_role = replica;
        CREATE FUNCTION pg_temp.id(kind text, n int) RETURNS uuid LANGUAGE sql IMMUTABLE
            AS $$ SELECT ('00000000-0000-4000-' || kind || '-' || lpad(n::text, 12, '0'))::uuid $$;
        CREATE TEMP TABLE person AS
            SELECT n, pg_temp.id('8000', n) AS id, pg_temp.id('8000', n % 20000 + 1) AS next, pg_temp.id('a000', n) AS account,
                   pg_temp.id('9000', n) AS linkup, '+1999' || lpad(n::text, 7, '0') AS phone
            FROM generate_series(1, 20000) n;
        INSERT INTO auth.users (id) SELECT account FROM person;
        INSERT INTO linkup.regions (id, slug, display_name, state, geometry)
            VALUES (pg_temp.id('b000', 1), 'crowd', 'Crowd', 'open', '{}');
        INSERT INTO linkup.users (id, phone_e164, phone_hash, first_name, last_name, birthday, state, region_id,
                                  sms_consent, age_consent, terms_consent, privacy_consent)
            SELECT id, phone, encode(sha256(phone::bytea), 'hex'), 'P' || n, 'L', '1990-01-01', 'active', pg_temp.id('b000', 1),
                   true, true, true, true FROM person;
        INSERT INTO linkup.auth_user_map (auth_user_id, user_id) SELECT account, id FROM person;
        INSERT INTO linkup.region_memberships (user_id, region_id, status) SELECT id, pg_temp.id('b000', 1), 'active' FROM person;
        INSERT INTO linkup.entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM person;
        INSERT INTO linkup.subscriptions (user_id, state) SELECT id, 'active' FROM person;
        INSERT INTO linkup.stripe_customers (user_id, stripe_customer_id) SELECT id, 'cus_' || n FROM person;
        INSERT INTO linkup.stripe_events (stripe_event_id, event_type, processed_at, payload)
            SELECT 'evt_' || n, 'customer.subscription.created', now(), jsonb_build_object('created', 1700000000, 'data',
                jsonb_build_object('object', jsonb_build_object('id', 'sub_' || n, 'customer', 'cus_' || n, 'status', 'active')))
            FROM person;
        INSERT INTO linkup.profiles (user_id) SELECT id FROM person;
        INSERT INTO linkup.profile_events (user_id, event_type, source, payload, idempotency_key) SELECT id, 'e', 's', '{}', n FROM person;
        INSERT INTO linkup.conversation_sessions (user_id) SELECT id FROM person;
        INSERT INTO linkup.sms_messages (user_id, direction, from_e164, to_e164, twilio_message_sid) SELECT id, 'in', phone, '+1', n FROM person;
        INSERT INTO linkup.sms_outbound_jobs (user_id, to_e164, purpose, status, idempotency_key) SELECT id, phone, 'p', 'sent', n FROM person;
        INSERT INTO linkup.otp_sessions (user_id, otp_hash, expires_at) SELECT id, repeat('a', 64), now() FROM person;
        INSERT INTO linkup.safety_reports (reporter_user_id, reported_user_id, report_type)
            SELECT id, next, 'rude' FROM person;
        INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) SELECT id, pg_temp.id('8000', (n + 999) % 20000 + 1) FROM person;
        INSERT INTO linkup.user_strikes (user_id, strike_type, points, window_start, window_end)
            SELECT id, 'rude', 1, now() - interval '2 days', now() - interval '1 day' FROM person;
        INSERT INTO linkup.safety_holds (user_id, state) SELECT id, 'none' FROM person;
        INSERT INTO linkup.linkups (id, initiator_user_id, region_id, state, brief, event_time, acceptance_window_ends_at, locked_at, linkup_create_key)
            SELECT linkup, id, pg_temp.id('b000', 1), CASE WHEN n <= 10000 THEN 'completed' ELSE 'locked' END::linkup.linkup_state,
                   '{\"activity_key\": \"coffee\", \"time_window\": \"SAT\"}',
                   now() + CASE WHEN n <= 10000 THEN interval '-1 day' ELSE '1 day' END, now() - interval '2 days', now(), n
            FROM person;
        INSERT INTO linkup.linkup_participants (linkup_id, user_id, role, status)
            SELECT linkup, member, role, CASE WHEN n <= 10000 THEN 'attended' ELSE 'confirmed' END
            FROM person, LATERAL (VALUES (id, 'initiator'), (next, 'participant')) AS m (member, role)
            UNION ALL SELECT linkup, pg_temp.id('8000', 1), 'participant', 'attended' FROM person WHERE n BETWEEN 2 AND 50;
        INSERT INTO linkup.linkup_invites (linkup_id, invited_user_id, state, sent_at, expires_at, idempotency_key)
            SELECT linkup, next, 'accepted', now(), now(), n FROM person;
        INSERT INTO linkup.linkup_outcomes (linkup_id, user_id, attendance_response) SELECT linkup, id, 'attended' FROM person;
        INSERT INTO linkup.linkup_reminders (linkup_id, user_id, reminder_type, scheduled_for, idempotency_key)
            SELECT linkup, id, 'r', now(), n FROM person;
        INSERT INTO linkup.contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice)
            SELECT linkup, id, next, true FROM person UNION ALL SELECT linkup, next, id, true FROM person;
        INSERT INTO linkup.contact_exchanges (linkup_id, user_a_id, user_b_id)
            SELECT linkup, LEAST(id, next), GREATEST(id, next) FROM person;
        INSERT INTO linkup.domain_events (entity_type, entity_id, event_type) SELECT 'users', id, 'created' FROM person;
        SET LOCAL session_replication_role = origin;
        ANALYZE";

    fn person(n: usize) -> Member {
        Member {
            id: format!("00000000-0000-4000-8000-{n:012}"),
            account: format!("00000000-0000-4000-a000-{n:012}"),
        }
    }

    /// The tables of which a statement reads more than 1,000 rows without an index.
    fn reads_whole(who: As, sql: &str) -> String {
        let read = "pg_stat_xact_user_tables WHERE schemaname = 'linkup'";
        let before = text(&format!(
            "SELECT jsonb_object_agg(relname, seq_tup_read)::text FROM {read}"
        ));
        run_as(who, sql);
        text(&format!(
            "SELECT string_agg(relname, ' ') FROM {read} AND seq_tup_read > 1000 + ('{before}'::jsonb ->> relname)::bigint"
        ))
    }

    #[pg_test]
    fn a_person_among_20000_reads_every_relation_by_an_index() {
        run(CROWD);
        let relations = text(
            "SELECT string_agg(relname, ' ') FROM pg_class
             WHERE relnamespace = 'linkup'::regnamespace AND relkind IN ('r', 'v') AND has_table_privilege('authenticated', oid, 'SELECT')",
        );
        assert!(relations.split(' ').count() > 20, "{relations}");
        let ada = person(1);
        for relation in relations.split(' ') {
            let query = format!("SELECT * FROM linkup.{relation}");
            assert_eq!(reads_whole(ada.signed_in(), &query), "", "{relation}");
        }
        let met = "SELECT count(*)::text FROM linkup.met_people";
        assert_eq!(text_as(ada.signed_in(), met), "99");
        let dashboard = "SELECT l.*, (SELECT json_agg(json_build_object('role', p.role, 'name', u.first_name))
                                      FROM linkup.linkup_participants p, linkup.users(p) u WHERE p.linkup_id = l.id)
             FROM linkup.linkups l ORDER BY event_time DESC LIMIT 20";
        assert_eq!(reads_whole(ada.signed_in(), dashboard), "");
        let everybody = "SELECT * FROM linkup.users";
        assert_eq!(
            reads_whole(As::Service, everybody),
            "users",
            "such a query is noticed"
        );
    }

    #[pg_test]
    fn among_20000_people_a_linkup_is_arranged_and_every_job_runs_by_an_index() {
        run(CROWD);
        let region = "00000000-0000-4000-b000-000000000001";
        let (ada, bob, cleo) = (person(1), person(2), person(3));
        let create = format!(
            "SELECT linkup.create_linkup('{}', '{region}', '{{\"activity_key\": \"coffee\", \"time_window\": \"SAT\",
                 \"group_size\": {{\"min\": 2, \"max\": 2}}}}', 'plans', now() + interval '1 day', now() + interval '1 hour')",
            ada.id
        );
        let linkup = "(SELECT id FROM linkup.linkups WHERE linkup_create_key = 'plans')";
        let mine = format!(
            "(SELECT id FROM linkup.linkup_invites WHERE linkup_id = {linkup} AND invited_user_id = linkup.current_user_id())"
        );
        let invite = |person: &Member| {
            format!(
                "SELECT linkup.invite_user({linkup}, '{}', 'plans{0}')",
                person.id
            )
        };
        for (who, sql) in [
            (ada.signed_in(), create),
            (ada.signed_in(), invite(&bob)),
            (ada.signed_in(), invite(&cleo)),
            (ada.signed_in(), format!("SELECT linkup.broadcast({linkup})")),
            (bob.signed_in(), format!("SELECT linkup.accept_invite({mine})")),
            (cleo.signed_in(), format!("SELECT linkup.accept_invite({mine})")),
            (ada.signed_in(), format!("SELECT linkup.lock_linkup({linkup}, 0)")),
            (bob.signed_in(), format!("SELECT linkup.leave({linkup})")),
            (cleo.signed_in(), format!("SELECT linkup.accept_invite({mine})")),
            (As::Service, "SELECT linkup.expire_due()".to_owned()),
            (As::Service, "SELECT linkup.release_expired_holds()".to_owned()),
            (As::Service, "SELECT linkup.retry_stripe_events()".to_owned()),
            (As::Service, "SELECT linkup.claim_sms_jobs(10)".to_owned()),
            (As::Service, "SELECT linkup.ingest_sms('SM', '+19990000001', '+1', NULL, NULL, NULL)".to_owned()),
            (
                As::Service,
                "SELECT linkup.ingest_stripe_event('evt', 'customer.subscription.updated', '{\"created\": 1800000000,
                     \"data\": {\"object\": {\"id\": \"sub_9000\", \"customer\": \"cus_9000\", \"status\": \"past_due\"}}}')".to_owned(),
            ),
            (As::Service, format!("UPDATE linkup.users SET state = 'suspended' WHERE id = '{}'", cleo.id)),
            (
                As::Service,
                format!("INSERT INTO linkup.user_strikes (user_id, strike_type, points, window_start, window_end)
                         VALUES ('{}', 'threat', 6, now(), now() + interval '1 day')", bob.id),
            ),
        ] {
            assert_eq!(reads_whole(who, &sql), "", "{sql}");
        }
        let coming = format!(
            "linkup.linkup_participants WHERE linkup_id = {linkup} AND status = 'confirmed'"
        );
        assert_eq!(count(&coming), "1", "Ada alone, since Cleo is suspended");
    }
}
