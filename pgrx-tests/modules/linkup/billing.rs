//! Claims about Stripe's events, subscriptions and entitlements.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use crate::pg::transaction::subtransaction::run_and_roll_back;
    use pgrx::prelude::*;

    struct Payer {
        member: Member,
        customer: String,
    }

    fn payer() -> Payer {
        let member = registered();
        let customer = format!("cus_{}", member.id);
        run(&format!(
            "INSERT INTO linkup.stripe_customers (user_id, stripe_customer_id) VALUES ('{}', '{customer}')",
            member.id
        ));
        Payer { member, customer }
    }

    /// A webhook event about a subscription: its kind, when Stripe made it, the status it tells.
    fn event(
        payer: &Payer,
        id: &str,
        subscription: &str,
        kind: &str,
        created: i64,
        status: &str,
    ) -> String {
        format!(
            r#"SELECT (processed_at IS NOT NULL)::text FROM linkup.ingest_stripe_event('evt_{id}_{customer}', 'customer.subscription.{kind}',
               '{{"created": {created}, "data": {{"object": {{"id": "sub_{subscription}", "customer": "{customer}",
                 "status": "{status}", "current_period_end": 4102444800, "cancel_at_period_end": false}}}}}}')"#,
            customer = payer.customer
        )
    }

    fn tell(
        payer: &Payer,
        id: &str,
        subscription: &str,
        kind: &str,
        created: i64,
        status: &str,
    ) -> String {
        text_as(
            As::Service,
            &event(payer, id, subscription, kind, created, status),
        )
    }

    /// The subscription's state, and whether its user may take part.
    fn standing(payer: &Payer) -> String {
        text(&format!(
            "SELECT s.state || ' ' || e.eligible_to_participate FROM linkup.subscriptions s
             JOIN linkup.entitlements e USING (user_id) WHERE user_id = '{}'",
            payer.member.id
        ))
    }

    #[pg_test]
    fn an_event_counts_once_however_often_it_is_delivered() {
        let payer = payer();
        for _ in 0..3 {
            assert_eq!(tell(&payer, "1", "a", "created", 1000, "active"), "true");
        }
        let stored = format!(
            "linkup.stripe_events WHERE stripe_event_id = 'evt_1_{}'",
            payer.customer
        );
        assert_eq!(count(&stored), "1");
        let moves = format!(
            "linkup.domain_events d JOIN linkup.subscriptions s ON s.id = d.entity_id WHERE s.user_id = '{}'",
            payer.member.id
        );
        assert_eq!(count(&moves), "1");
        assert_eq!(
            outcome(
                As::Service,
                &event(&payer, "1", "a", "deleted", 1000, "active")
            ),
            "23505"
        );
    }

    #[pg_test]
    fn the_entitlement_follows_the_subscription_in_the_same_transaction() {
        let payer = payer();
        tell(&payer, "1", "a", "created", 1000, "trialing");
        assert_eq!(standing(&payer), "trialing true");
        tell(&payer, "2", "a", "updated", 1001, "unpaid");
        assert_eq!(standing(&payer), "unpaid false");
        tell(&payer, "3", "a", "updated", 1002, "active");
        assert_eq!(standing(&payer), "active true");
        tell(&payer, "4", "a", "deleted", 1003, "canceled");
        assert_eq!(standing(&payer), "canceled false");
    }

    #[pg_test]
    fn an_older_event_that_arrives_later_changes_nothing() {
        let payer = payer();
        tell(&payer, "3", "a", "deleted", 1003, "canceled");
        tell(&payer, "2", "a", "updated", 1002, "active");
        tell(&payer, "1", "a", "created", 1001, "incomplete");
        assert_eq!(standing(&payer), "canceled false");
    }

    #[pg_test]
    fn in_one_second_a_beginning_is_oldest_and_an_end_newest() {
        let payer = payer();
        tell(&payer, "2", "a", "updated", 1000, "active");
        tell(&payer, "1", "a", "created", 1000, "incomplete");
        assert_eq!(standing(&payer), "active true");
        tell(&payer, "3", "a", "deleted", 1000, "canceled");
        tell(&payer, "4", "a", "updated", 1000, "active");
        assert_eq!(standing(&payer), "canceled false");
    }

    #[pg_test]
    fn the_end_of_an_old_subscription_does_not_end_a_new_one() {
        let payer = payer();
        tell(&payer, "1", "old", "created", 1000, "active");
        tell(&payer, "2", "new", "created", 1001, "active");
        tell(&payer, "3", "old", "deleted", 1002, "canceled");
        assert_eq!(standing(&payer), "active true");
    }

    #[pg_test]
    fn a_new_subscription_entitles_whenever_it_is_told_of() {
        for (ended, begun) in [(1003, 1002), (1002, 1002), (1001, 1002)] {
            let payer = payer();
            let [one, two, three] = [1, 2, 3].map(|n| format!("{ended}{n}"));
            let (old, new) = (format!("old{ended}"), format!("new{ended}"));
            tell(&payer, &one, &old, "created", 1000, "active");
            tell(&payer, &two, &old, "deleted", ended, "canceled");
            tell(&payer, &three, &new, "created", begun, "active");
            assert_eq!(standing(&payer), "active true", "{ended} {begun}");
        }
    }

    fn orders(of: usize) -> Vec<Vec<usize>> {
        (0..of).fold(vec![vec![]], |orders: Vec<Vec<usize>>, next| {
            let longer = |order: &Vec<usize>, place: usize| {
                let mut longer = order.clone();
                longer.insert(place, next);
                longer
            };
            let places = |order: Vec<usize>| (0..=order.len()).map(move |at| longer(&order, at));
            orders.into_iter().flat_map(places).collect()
        })
    }

    /// The last word on the old subscription and on the new one, and what follows from both.
    #[pg_test]
    fn in_every_order_of_five_events_of_two_subscriptions_the_last_words_decide() {
        let payer = payer();
        let stories = [
            // The old plan runs until its period ends; the new one is paid.
            (
                "old created active, new created active, old updated active, new updated active, old deleted canceled",
                "sub_new active true",
            ),
            // The new plan was never paid.
            (
                "old created active, new created incomplete, old updated active, new updated incomplete_expired, new deleted canceled",
                "sub_old active true",
            ),
            (
                "old created active, new created trialing, old deleted canceled, new updated active, new deleted canceled",
                "canceled false",
            ),
            (
                "old created active, new created active, new updated past_due, old deleted canceled, new updated unpaid",
                "sub_new unpaid false",
            ),
        ];
        for (story, (events, wanted)) in stories.iter().enumerate() {
            let events: Vec<Vec<&str>> = events
                .split(", ")
                .map(|event| event.split(' ').collect())
                .collect();
            for order in orders(events.len()) {
                let name = format!("{story}{order:?}");
                let standing = run_and_roll_back(|| {
                    for number in &order {
                        let [subscription, kind, status] = events[*number][..] else {
                            panic!("{events:?}")
                        };
                        let at = 1000 + *number as i64;
                        let id = number.to_string();
                        run(&event(&payer, &id, subscription, kind, at, status));
                    }
                    text(&format!(
                    "SELECT concat_ws(' ', s.stripe_subscription_id, s.state, e.eligible_to_participate::text)
                     FROM linkup.subscriptions s JOIN linkup.entitlements e USING (user_id) WHERE user_id = '{}'",
                    payer.member.id
                ))
                });
                assert!(standing.ends_with(wanted), "{name}: {standing}");
            }
        }
    }

    #[pg_test]
    fn a_failed_payment_has_its_grace_from_the_first_failure() {
        let payer = payer();
        let now: i64 = text("SELECT extract(epoch FROM now())::bigint::text")
            .parse()
            .expect("seconds");
        tell(&payer, "1", "a", "created", now - 100, "active");
        tell(&payer, "2", "a", "updated", now - 50, "past_due");
        tell(&payer, "3", "a", "updated", now - 10, "past_due");
        assert_eq!(standing(&payer), "past_due true");
        let until = text(&format!(
            "SELECT extract(epoch FROM grace_until)::bigint::text FROM linkup.subscriptions WHERE user_id = '{}'",
            payer.member.id
        ));
        assert_eq!(until, (now - 50 + 3 * 86_400).to_string());
    }

    #[pg_test]
    fn an_entitlement_that_an_admin_gave_is_not_taken_by_a_subscription() {
        let payer = payer();
        run(&format!(
            "INSERT INTO linkup.entitlements (user_id, eligible_to_participate, source) VALUES ('{}', true, 'gift')",
            payer.member.id
        ));
        tell(&payer, "1", "a", "created", 1000, "canceled");
        assert_eq!(standing(&payer), "canceled true");
    }

    #[pg_test]
    fn an_event_of_an_unknown_customer_is_kept_and_processed_later() {
        let member = registered();
        let payer = Payer {
            customer: format!("cus_{}", member.id),
            member,
        };
        assert_eq!(tell(&payer, "1", "a", "created", 1000, "active"), "false");
        let error = text(&format!(
            "SELECT processing_error FROM linkup.stripe_events WHERE stripe_event_id = 'evt_1_{}'",
            payer.customer
        ));
        assert!(error.contains("is not known"), "{error}");
        run(&format!(
            "INSERT INTO linkup.stripe_customers (user_id, stripe_customer_id) VALUES ('{}', '{}')",
            payer.member.id, payer.customer
        ));
        assert_eq!(
            text_as(As::Service, "SELECT linkup.retry_stripe_events()::text"),
            "1"
        );
        assert_eq!(standing(&payer), "active true");
    }

    #[pg_test]
    fn a_malformed_event_is_kept_with_what_is_wrong_and_stops_nothing() {
        let payer = payer();
        for (number, payload) in [
            r#"{}"#,
            r#"{"created": "soon", "data": {"object": {"status": "active", "id": "sub_1", "customer": "cus_1"}}}"#,
            r#"{"created": 1e300, "data": {"object": {"status": "active", "id": "sub_1", "customer": "cus_1"}}}"#,
            r#"{"data": {"object": {}}}"#,
        ]
        .iter()
        .enumerate()
        {
            let payload = payload.replace("cus_1", &payer.customer);
            let failure = text_as(
                As::Service,
                &format!(
                    "SELECT coalesce(processing_error, 'none') FROM linkup.ingest_stripe_event(
                         'evt_malformed_{number}', 'customer.subscription.updated', '{payload}')"
                ),
            );
            assert!(failure.contains("the payload"), "{payload}: {failure}");
        }
    }

    #[pg_test]
    fn an_event_about_something_else_is_kept_and_done() {
        assert_eq!(
            text_as(
                As::Service,
                "SELECT (processed_at IS NOT NULL)::text FROM linkup.ingest_stripe_event('evt_paid', 'invoice.paid', '{}')"
            ),
            "true"
        );
    }
}
