//! Claims about tickets that cost something, and about what their holders are told.

use super::super::*;
use super::*;

/// A published event for 20 euros with a link.
fn paid_event(space: &str, capacity: &str) -> String {
    let event = draft(
        space,
        "capacity, price, currency, meeting_link",
        &format!("{capacity}, 20, 'EUR', 'https://meet.example'"),
    );
    publish(&event);
    event
}

fn pay(ticket: &str, payment: &str) -> String {
    format!("SELECT spaces.pay_ticket('{ticket}', '{payment}')")
}

#[pgrx::pg_schema]
mod tests {
    use super::*;
    use pgrx::prelude::*;

    #[pg_test]
    fn a_ticket_that_costs_something_is_held_and_opens_the_link_once_it_is_paid() {
        let event = paid_event(&space("public"), "5");
        let (ada, bob) = (person(), person());
        let (hers, his) = (booked(&event, &ada), booked(&event, &bob));
        let links = format!("SELECT * FROM spaces.event_links('{event}')");
        assert_eq!(ticket_of(&event, &ada), "unpaid");
        assert_eq!(outcome(As::Person(&ada), &links), "0");
        assert_eq!(outcome(As::Person(&ada), &pay(&hers, "pi_1")), "42501");
        run_as(As::Service, &pay(&hers, "pi_1"));
        assert_eq!(ticket_of(&event, &ada), "booked");
        assert_eq!(outcome(As::Person(&ada), &links), "1");
        assert_eq!(outcome(As::Service, &pay(&hers, "pi_1")), "1", "told again");
        assert_eq!(
            outcome(As::Service, &pay(&hers, "pi_2")),
            "23514",
            "paid already"
        );
        assert_eq!(
            outcome(As::Service, &pay(&his, "pi_1")),
            "23505",
            "one payment, one ticket"
        );
    }

    #[pg_test]
    fn a_place_that_is_not_paid_in_time_goes_to_the_next() {
        let event = paid_event(&space("public"), "1");
        let (slow, next) = (person(), person());
        let ticket = booked(&event, &slow);
        wait(&event, &next);
        assert_eq!(text("SELECT spaces.release_places()::text"), "0");
        run("UPDATE spaces.event_tickets SET reserved_until = now() - interval '1 second'");
        assert_eq!(text("SELECT spaces.release_places()::text"), "1");
        assert_eq!(ticket_of(&event, &slow), "cancelled");
        assert_eq!(ticket_of(&event, &next), "reserved");
        assert_eq!(told(&slow), "ticket.released");
        assert_eq!(outcome(As::Service, &pay(&ticket, "pi_1")), "23514");
        booked(&event, &next);
        assert_eq!(ticket_of(&event, &next), "unpaid");
    }

    #[pg_test]
    fn ticket_types_have_a_price_and_a_number_each() {
        let space = space("public");
        let event = draft(&space, "capacity, currency", "3, 'EUR'");
        run(&format!(
            "INSERT INTO spaces.event_ticket_types (event_id, name, price, capacity)
             VALUES ('{event}', 'early', 10, 1), ('{event}', 'regular', 15, NULL), ('{event}', 'press', 0, NULL)"
        ));
        publish(&event);
        let book = |kind: &str| {
            format!(
                "SELECT status || ' ' || price::int FROM spaces.book_ticket('{event}', ticket_type => {kind})"
            )
        };
        for other in ["NULL", "'vip'"] {
            assert_eq!(
                outcome(As::Person(&person()), &book(other)),
                "22023",
                "{other}"
            );
        }
        assert_eq!(
            text_as(As::Person(&person()), &book("'early'")),
            "unpaid 10"
        );
        assert_eq!(
            outcome(As::Person(&person()), &book("'early'")),
            "23514",
            "one early ticket"
        );
        assert_eq!(text_as(As::Person(&person()), &book("'press'")), "booked 0");
        assert_eq!(
            text_as(As::Person(&person()), &book("'regular'")),
            "unpaid 15"
        );
        assert_eq!(
            outcome(As::Person(&person()), &book("'regular'")),
            "23514",
            "three places"
        );
        let odd = format!(
            "INSERT INTO spaces.event_ticket_types (event_id, name, price) VALUES ('{event}', 'odd', 0.001)"
        );
        assert_eq!(outcome(As::Owner, &odd), "23514");
    }

    #[pg_test]
    fn holders_are_told_of_another_time_and_reminded_once_before_it() {
        let space = space("public");
        let (event, holder) = (event(&space, "5"), person());
        let moderator = member(&space, "moderator");
        booked(&event, &holder);
        run("DELETE FROM spaces.notifications");
        let remind = "SELECT spaces.remind_ticket_holders()::text";
        let move_by = |by: &str| {
            format!(
                "UPDATE spaces.events SET start_at = start_at + '{by}', end_at = end_at + '{by}' WHERE id = '{event}'"
            )
        };
        run_as(As::Person(&moderator), &move_by("1 month"));
        assert_eq!(text_as(As::Service, remind), "0", "not yet");
        run_as(As::Person(&moderator), &move_by("-1 month -2 hours"));
        assert_eq!(
            [remind; 2].map(|remind| text_as(As::Service, remind)),
            ["1", "0"]
        );
        assert_eq!(told(&holder), "event.moved event.moved event.reminder");
        run_as(
            As::Person(&moderator),
            &format!("UPDATE spaces.events SET description = 'Bring tea' WHERE id = '{event}'"),
        );
        assert_eq!(
            told(&holder),
            "event.moved event.moved event.reminder",
            "nothing moved"
        );
    }

    #[pg_test]
    fn a_cheap_checkout_does_not_pay_a_dearer_ticket() {
        let (event, ada) = (paid_event(&space("public"), "5"), person());
        let cheap = booked(&event, &ada);
        assert_eq!(booked(&event, &ada), cheap);
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO spaces.event_ticket_types (event_id, name, price) VALUES ('{event}', 'vip', 500)"
            ),
        );
        run_as(
            As::Person(&ada),
            &format!("SELECT spaces.book_ticket('{event}', ticket_type => 'vip')"),
        );
        assert_eq!(outcome(As::Service, &pay(&cheap, "pi_1")), "23514");
        assert_eq!(
            text_as(
                As::Owner,
                &format!("SELECT places_taken::text FROM spaces.events WHERE id = '{event}'")
            ),
            "1"
        );
    }
}
