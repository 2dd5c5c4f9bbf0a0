//! Shows that the claims beside this file fail for a careless module.

#[pgrx::pg_schema]
mod tests {
    use super::super::access::tests::guests_read_these_relations_and_write_none;
    use super::super::access::tests::views_look_with_the_rights_of_who_asks;
    use super::super::functions::tests::a_definer_function_that_people_call_asks_who_is_asking;
    use super::super::functions::tests::anon_calls_definer_functions_by_name_only;
    use super::super::functions::tests::every_function_pins_its_search_path;
    use super::super::policies::tests::a_policy_asks_who_is_asking_once_and_not_for_each_row;
    use super::super::policies::tests::no_policy_is_always_true_but_for_what_is_public;
    use super::super::policies::tests::no_two_permissive_policies_speak_of_the_same;
    use super::super::tables::tests::every_foreign_key_of_every_module_has_an_index;
    use pgrx::prelude::*;

    #[pg_test]
    fn the_rules_find_what_they_are_for() {
        Spi::run(
            "SELECT community_core.install_module('tenancy', 'careless');
             CREATE POLICY all_true ON careless.customers FOR SELECT TO authenticated USING (true);
             CREATE POLICY bare ON careless.user_preferences FOR SELECT TO authenticated USING (user_id = auth.uid());
             DROP INDEX careless.organization_invitations_invited_by_idx;
             CREATE FUNCTION careless.anybody(uuid) RETURNS SETOF careless.customers LANGUAGE sql SECURITY DEFINER
                 AS 'SELECT * FROM careless.customers';
             CREATE VIEW careless.open AS SELECT * FROM careless.customers;
             GRANT SELECT ON careless.open TO anon",
        )
        .expect("a careless community");
        let claims: [(&str, fn()); 9] = [
            ("index", every_foreign_key_of_every_module_has_an_index),
            ("search_path", every_function_pins_its_search_path),
            ("anon", anon_calls_definer_functions_by_name_only),
            (
                "asks",
                a_definer_function_that_people_call_asks_who_is_asking,
            ),
            ("true", no_policy_is_always_true_but_for_what_is_public),
            (
                "bare",
                a_policy_asks_who_is_asking_once_and_not_for_each_row,
            ),
            ("two", no_two_permissive_policies_speak_of_the_same),
            ("view", views_look_with_the_rights_of_who_asks),
            ("guests", guests_read_these_relations_and_write_none),
        ];
        let silent: Vec<_> = claims
            .iter()
            .filter(|(_, claim)| std::panic::catch_unwind(claim).is_ok())
            .map(|(name, _)| name)
            .collect();
        assert!(silent.is_empty(), "find nothing: {silent:?}");
    }
}
