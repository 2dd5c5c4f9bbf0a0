//! Claims about messages.

#[pgrx::pg_schema]
mod tests {
    use super::super::{As, consent, gates, outcome, person, run, run_as, text, text_as};
    use pgrx::prelude::*;

    fn send(from: &str, to: &str) -> String {
        format!(
            "INSERT INTO founders.founder_messages (sender_id, recipient_id, content)
             VALUES ('{from}', '{to}', 'hello')"
        )
    }

    /// People who take messages from everybody.
    fn open() -> String {
        let id = person();
        consent(&id, "messaging", true);
        id
    }

    #[pg_test]
    fn a_message_is_read_by_the_two_it_is_between_and_sent_by_nobody_else() {
        let (a, b, stranger) = (open(), open(), person());
        run_as(As::Person(&a), &send(&a, &b));
        let all = "SELECT FROM founders.founder_messages";
        assert_eq!(outcome(As::Person(&a), all), "1");
        assert_eq!(outcome(As::Person(&b), all), "1");
        assert_eq!(outcome(As::Person(&stranger), all), "0");
        assert_eq!(outcome(As::Person(&stranger), &send(&a, &b)), "42501");
    }

    #[pg_test]
    fn no_message_passes_between_two_when_either_blocked_the_other() {
        let (a, b, other) = (open(), open(), open());
        for (who, whom) in [(&a, &b), (&b, &a)] {
            run_as(
                As::Person(who),
                &format!("SELECT founders.block_member('{whom}')"),
            );
            assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "42501");
            assert_eq!(outcome(As::Person(&b), &send(&b, &a)), "42501");
            assert_eq!(outcome(As::Service, &send(&a, &b)), "42501");
            assert_eq!(outcome(As::Person(&a), &send(&a, &other)), "1");
            run_as(
                As::Person(who),
                &format!("SELECT founders.unblock_member('{whom}')"),
            );
            assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "1");
        }
    }

    #[pg_test]
    fn where_messaging_is_a_gate_a_message_needs_the_recipients_consent() {
        let (a, b) = (person(), person());
        assert_eq!(outcome(As::Service, &send(&a, &b)), "1");
        gates("messaging");
        assert_eq!(outcome(As::Service, &send(&a, &b)), "42501");
        consent(&a, "messaging", true);
        assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "42501");
        consent(&b, "messaging", true);
        assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "1");
    }

    #[pg_test]
    fn a_sent_message_stays_as_it_was_sent() {
        let (a, b) = (open(), open());
        run_as(As::Person(&a), &send(&a, &b));
        for column in ["content = 'other'", "metadata = '[]'"] {
            let sql = format!("UPDATE founders.founder_messages SET {column}");
            assert_eq!(outcome(As::Person(&a), &sql), "42501", "{column}");
            assert_eq!(outcome(As::Person(&b), &sql), "42501", "{column}");
            assert_eq!(outcome(As::Service, &sql), "42501", "{column}");
        }
        let delete = "DELETE FROM founders.founder_messages";
        assert_eq!(outcome(As::Person(&a), delete), "42501");
        assert_eq!(outcome(As::Service, delete), "1");
    }

    #[pg_test]
    fn only_the_recipient_marks_a_message_as_read() {
        let (a, b) = (open(), open());
        run_as(As::Person(&a), &send(&a, &b));
        run_as(As::Person(&a), &send(&a, &b));
        run_as(As::Person(&b), &send(&b, &a));
        let read = "UPDATE founders.founder_messages SET is_read = true";
        let received = |who: &str| format!("{read} WHERE recipient_id = '{who}'");
        assert_eq!(outcome(As::Person(&a), &received(&a)), "1");
        assert_eq!(outcome(As::Person(&b), &received(&b)), "2");
        assert_eq!(
            outcome(As::Person(&a), read),
            "42501",
            "as the sender of two"
        );
        assert_eq!(outcome(As::Service, read), "42501");
        assert_eq!(outcome(As::Owner, read), "42501");
        let mark = format!("SELECT founders.mark_messages_read('{a}')::text");
        assert_eq!(text_as(As::Person(&a), &mark), "0");
        assert_eq!(text_as(As::Person(&b), &mark), "2");
        assert_eq!(text_as(As::Person(&b), &mark), "0");
        // A sender who saves the row again, as it was sent, changes nothing.
        let again =
            format!("UPDATE founders.founder_messages SET is_read = false WHERE sender_id = '{a}'");
        run_as(As::Person(&a), &again);
        assert_eq!(
            text(&format!(
                "SELECT bool_and(is_read = (recipient_id = '{b}'))::text FROM founders.founder_messages"
            )),
            "true"
        );
    }

    #[pg_test]
    fn a_sender_cannot_say_that_a_message_was_read_or_facilitated() {
        let (a, b) = (open(), open());
        let insert = |columns: &str, values: &str| {
            format!(
                "INSERT INTO founders.founder_messages (sender_id, recipient_id, content, {columns})
                 VALUES ('{a}', '{b}', 'hello', {values})"
            )
        };
        assert_eq!(outcome(As::Person(&a), &insert("is_read", "true")), "23514");
        run_as(
            As::Person(&a),
            &insert("is_fred_facilitated, created_at", "true, '2001-01-01'"),
        );
        let kept = "SELECT bool_and(created_at = now() AND NOT is_fred_facilitated)::text FROM founders.founder_messages";
        assert_eq!(text(kept), "true");
    }

    #[pg_test]
    fn a_stranger_is_written_to_after_a_connection_a_consent_or_a_message_from_there() {
        let (a, b) = (open(), person());
        assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "42501");
        run_as(As::Person(&b), &send(&b, &a));
        assert_eq!(outcome(As::Person(&a), &send(&a, &b)), "1");
        let c = person();
        run(&format!(
            "INSERT INTO founders.founder_connections (requester_id, recipient_id) VALUES ('{a}', '{c}');
             UPDATE founders.founder_connections SET status = 'accepted'"
        ));
        assert_eq!(outcome(As::Person(&a), &send(&a, &c)), "1");
    }

    #[pg_test]
    fn a_member_writes_to_twenty_people_a_day_who_have_not_answered() {
        let a = person();
        let people: Vec<_> = (0..21).map(|_| open()).collect();
        for whom in &people[..20] {
            run_as(As::Person(&a), &send(&a, whom));
        }
        assert_eq!(outcome(As::Person(&a), &send(&a, &people[20])), "42501");
        assert_eq!(outcome(As::Person(&a), &send(&a, &people[0])), "1");
        run_as(As::Person(&people[0]), &send(&people[0], &a));
        assert_eq!(outcome(As::Person(&a), &send(&a, &people[20])), "1");
    }

    #[pg_test]
    fn nobody_writes_to_themself() {
        let a = open();
        assert_eq!(outcome(As::Person(&a), &send(&a, &a)), "23514");
        assert_eq!(outcome(As::Service, &send(&a, &a)), "23514");
    }

    #[pg_test]
    fn a_message_is_not_empty_and_has_a_length() {
        let (a, b) = (open(), open());
        for (content, wanted) in [
            ("''", "23514"),
            ("E'\\n '", "23514"),
            ("repeat('x', 10000)", "1"),
            ("repeat('x', 10001)", "23514"),
        ] {
            let sql = send(&a, &b).replace("'hello'", content);
            assert_eq!(outcome(As::Person(&a), &sql), wanted, "{content}");
        }
    }
}
