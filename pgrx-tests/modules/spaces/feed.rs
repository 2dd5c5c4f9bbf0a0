//! Tests read access to the content of spaces that are not public.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::modules::founders::{As, run, text_as};
    use crate::claims::modules::spaces::{member, person, post, space};
    use pgrx::prelude::*;

    /// Sets the membership as it is, whatever sanctions say.
    fn become_of(person: &str, status: &str, banned_until: &str) {
        run(&format!(
            "SET LOCAL session_replication_role = replica;
             UPDATE spaces.space_members SET status = '{status}', banned_until = {banned_until}
             WHERE profile_id = '{person}';
             SET LOCAL session_replication_role = origin"
        ));
    }

    #[pg_test]
    fn only_active_members_read_the_posts_of_a_private_space() {
        let space = space("private");
        let one = member(&space, "member");
        let other = member(&space, "member");
        let post = post(&space, &person());
        let read = format!("SELECT count(*)::text FROM spaces.posts WHERE id = '{post}'");
        for (status, banned_until, count) in [
            ("active", "NULL", "1"),
            ("pending", "NULL", "0"),
            ("banned", "NULL", "0"),
            ("banned", "now() + interval '1 hour'", "0"),
            ("banned", "now()", "1"),
        ] {
            become_of(&one, status, banned_until);
            assert_eq!(
                text_as(As::Person(&one), &read),
                count,
                "{status} {banned_until}"
            );
            assert_eq!(text_as(As::Person(&other), &read), "1");
        }
        for stranger in [As::Anonymous, As::Person(&person()), As::Claims("{")] {
            assert_eq!(text_as(stranger, &read), "0");
        }
    }
}
