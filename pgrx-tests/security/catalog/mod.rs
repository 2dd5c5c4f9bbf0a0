//! Claims about what the catalogue of every installed module must look like, by the rules that
//! Supabase's linter checks (splinter) and a few stricter ones. Each query names what offends; what
//! may offend is written out with the reason, so that an exception is a line somebody has read.

mod access;
mod functions;
mod policies;
mod tables;

use pgrx::prelude::*;

/// The schemas that hold a module, as the others use it.
const MODULE: &str = "WITH RECURSIVE module AS (SELECT schema, schema::regnamespace AS oid FROM community_state.module)";

/// Exactly `allowed` offend, as far as their modules are installed, and the page on security names each.
fn offenders(query: &str, allowed: &[&str]) {
    let page = include_str!("../../../docs/details/security.md");
    for exception in allowed {
        // Arguments, roles and commands are left out.
        let words = exception
            .split('(')
            .next()
            .unwrap_or_default()
            .split([' ', ':', ',']);
        for name in words.filter(|word| word.contains(['.', '_'])) {
            assert!(
                page.contains(&format!("`{name}`")),
                "docs/details/security.md does not justify {name}"
            );
        }
    }
    let found = Spi::connect(|client| {
        let rows = client.select(&format!("{MODULE} {query}"), None, &[])?;
        rows.map(|row| Ok(row.get::<String>(1)?.unwrap_or_default()))
            .collect::<Result<Vec<_>, spi::Error>>()
    })
    .expect("a query of the catalogue");
    let new: Vec<_> = found
        .iter()
        .filter(|name| !allowed.contains(&name.as_str()))
        .collect();
    assert!(new.is_empty(), "offend: {new:#?}");
    let gone: Vec<_> = allowed
        .iter()
        .filter(|name| {
            let schema = name.split('.').next().unwrap_or_default();
            let installed = Spi::connect(|client| {
                client
                    .select(
                        "SELECT 1 FROM community_state.module WHERE schema = $1",
                        None,
                        &[schema.into()],
                    )
                    .map(|rows| !rows.is_empty())
            });
            installed == Ok(true) && !found.iter().any(|f| f == **name)
        })
        .collect();
    assert!(
        gone.is_empty(),
        "no longer offend, take them off the list: {gone:?}"
    );
}

#[pgrx::pg_schema]
mod tests {
    use super::access::tests::guests_read_these_relations_and_write_none;
    use super::access::tests::views_look_with_the_rights_of_who_asks;
    use super::functions::tests::a_definer_function_that_people_call_asks_who_is_asking;
    use super::functions::tests::anon_calls_definer_functions_by_name_only;
    use super::functions::tests::every_function_pins_its_search_path;
    use super::policies::tests::a_policy_asks_who_is_asking_once_and_not_for_each_row;
    use super::policies::tests::no_policy_is_always_true_but_for_what_is_public;
    use super::policies::tests::no_two_permissive_policies_speak_of_the_same;
    use super::tables::tests::every_foreign_key_of_every_module_has_an_index;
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
