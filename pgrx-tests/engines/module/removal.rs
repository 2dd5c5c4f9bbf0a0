//! Every module, part and copy can be removed, with and without its data, before it was used and after.

use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::long::short_or_long;
use crate::claims::support::populated::{faults, lived_in_with, sample_modules, texts};
use postgres::Client;

const LEFT: &str = "SELECT nspname::text FROM pg_namespace
    WHERE nspname NOT LIKE 'pg\\_%' AND nspname NOT IN ('information_schema', 'public', 'shop') ORDER BY 1";

/// Returns the modules that a test installs again, which takes seconds for each.
fn reinstalled() -> &'static [&'static str] {
    short_or_long(
        &["forum"][..],
        &["founders", "forum", "spaces", "linkup", "tenancy"],
    )
}

/// Runs the calls in a transaction that is rolled back, and checks the installed modules after each.
fn try_calls(client: &mut Client, calls: &[String]) {
    run(client, "BEGIN");
    for call in calls {
        run(client, call);
        let differences = texts(
            client,
            "SELECT v::text FROM community_core.verify_module() v",
        );
        assert_eq!(differences, Vec::<String>::new(), "{call} of {calls:?}");
    }
    run(client, "ROLLBACK");
}

#[test]
fn every_module_and_part_can_be_removed_right_away_and_after_use() {
    for database in [
        Database::with_modules(Cluster::shared(), "all"),
        lived_in_with("all"),
    ] {
        let mut client = database.connect();
        let modules = "SELECT schema FROM community_core.modules() WHERE module <> 'identity'";
        let modules = texts(&mut client, modules);
        for (schema, data) in reinstalled()
            .iter()
            .flat_map(|schema| [(schema, false), (schema, true)])
        {
            let remove = format!("SELECT community_core.remove_module('{schema}', {data})");
            let install = format!("SELECT community_core.install_module('{schema}')");
            try_calls(&mut client, &[remove, install]);
        }
        for data in short_or_long(&[false][..], &[false, true]) {
            let parts = ["commerce", "content", "spaces"].map(|part| {
                format!("SELECT community_core.remove_module('spaces', {data}, '{part}');")
            });
            try_calls(&mut client, &[parts.concat()]);
        }
        for schema in &modules {
            let remove = format!("SELECT community_core.remove_module('{schema}', true)");
            client.batch_execute(&remove).expect(&remove);
            assert_eq!(faults(&mut client), Vec::<String>::new());
        }
        client
            .batch_execute(
                "SELECT community_core.remove_module('auth', true);
                 DROP EXTENSION community_core CASCADE;
                 DROP SCHEMA community_core, community_state CASCADE",
            )
            .expect("the rest, as README says");
        assert_eq!(texts(&mut client, LEFT), Vec::<String>::new());
    }
}

#[test]
fn a_copy_is_removed_and_the_others_stay_whole() {
    let database = Database::with_modules(Cluster::shared(), sample_modules());
    let mut client = database.connect();
    for module in reinstalled() {
        client
            .batch_execute(&format!(
                "SELECT community_core.install_module('{module}', 'copy');
                 SELECT community_core.remove_module('copy', true)"
            ))
            .expect(module);
        assert_eq!(faults(&mut client), Vec::<String>::new(), "{module}");
    }
}
