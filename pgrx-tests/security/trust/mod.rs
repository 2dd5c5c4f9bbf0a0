//! A superuser who looks after a database never runs code of its owner with superuser rights. Every function of the
//! extension is called, as the catalogue lists them, among traps of every kind.

use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::populated::sample_modules;
use postgres::{Client, NoTls};

const TRAPS: &str = include_str!("traps.sql");
const VIEWS: &str = include_str!("views.sql");
const CALLS: &str = include_str!("calls.sql");

/// A database of an owner who is no superuser, and whose search path is set for all its sessions.
fn owned<'a>(cluster: &'a Cluster, modules: &str) -> (Database<'a>, String) {
    let database = Database::with_modules(cluster, "none");
    let owner = format!("{}_owner", database.name);
    database
        .connect()
        .batch_execute(&format!(
            "DROP EXTENSION community_core; DROP SCHEMA community_core, community_state CASCADE;
             CREATE ROLE {owner} LOGIN; ALTER DATABASE {} OWNER TO {owner}; GRANT USAGE, CREATE ON SCHEMA public TO {owner};
             SET community_core.modules = '{modules}'; CREATE EXTENSION community_core",
            database.name
        ))
        .expect("an owner");
    (database, owner)
}

/// A superuser who looks names up in PostgreSQL's own schema alone.
fn watcher(database: &Database) -> Client {
    let mut client = database.connect();
    client
        .batch_execute("SET search_path = pg_catalog")
        .expect("a search path");
    client
}

/// The traps that a superuser's code has stepped into.
fn sprung(client: &mut Client) -> Vec<String> {
    let traps = "SELECT sequencename::text FROM pg_sequences WHERE schemaname = 'trap' AND last_value IS NOT NULL";
    let rows = client.query(traps, &[]).expect(traps);
    rows.iter().map(|row| row.get(0)).collect()
}

/// Runs each statement in a transaction of its own, and names those that stepped into a trap.
fn caught(database: &Database, statements: &[String]) -> Vec<String> {
    let mut watcher = watcher(database);
    let mut client = database.connect();
    // The traps work: a superuser's own statement springs them.
    for statement in ["UPDATE public.child SET stars = 1", "TABLE public.child"] {
        let _ = watcher.batch_execute(statement);
    }
    let mut known = sprung(&mut watcher);
    assert!(!known.is_empty());
    let reset = "SELECT setval(format('trap.%I', sequencename)::regclass, 1, false) FROM pg_sequences WHERE schemaname = 'trap'";
    watcher.query(reset, &[]).expect(reset);
    known.clear();
    let mut caught = Vec::new();
    for statement in statements {
        // An error is as good as an answer here; a lost connection is not.
        let _ = client.batch_execute(statement);
        assert!(!client.is_closed(), "{statement} ended the server process");
        let now = sprung(&mut watcher);
        if now.len() > known.len() {
            let new: Vec<_> = now.iter().filter(|trap| !known.contains(trap)).collect();
            caught.push(format!("{statement}: {new:?}"));
            known = now;
        }
    }
    caught
}

#[test]
fn a_superusers_call_runs_no_code_of_the_owner_with_superuser_rights() {
    let cluster = Cluster::shared();
    let (database, owner) = owned(cluster, "forum");
    let mut client = cluster.connect(&database.name, &owner);
    client.batch_execute(TRAPS).expect("traps");
    client
        .batch_execute(&format!(
            "ALTER DATABASE {} SET search_path = public, forum, pg_catalog",
            database.name
        ))
        .expect("a search path");
    let calls = watcher(&database).query(CALLS, &[]).expect("the catalogue");
    let mut calls: Vec<String> = calls.iter().map(|row| row.get(0)).collect();
    assert!(calls.len() > 200);
    assert_eq!(caught(&database, &calls), Vec::<String>::new());

    let (database, owner) = owned(cluster, "forum");
    let mut client = cluster.connect(&database.name, &owner);
    client.batch_execute(TRAPS).expect("traps");
    client.batch_execute(VIEWS).expect("views");
    calls.push("ALTER EXTENSION community_core UPDATE".into());
    calls.push("DROP EXTENSION community_core CASCADE".into());
    calls.push(format!(
        "SET community_core.modules = '{}'; CREATE EXTENSION community_core",
        sample_modules()
    ));
    assert_eq!(caught(&database, &calls), Vec::<String>::new());
}

#[test]
fn an_extension_is_not_created_in_a_schema_that_another_role_prepared() {
    let cluster = Cluster::shared();
    let (database, owner) = owned(cluster, "none");
    let mut superuser = database.connect();
    superuser
        .batch_execute(
            "DROP EXTENSION community_core; DROP SCHEMA community_core, community_state CASCADE",
        )
        .expect("drop");
    let mut client = cluster
        .config(&database.name, &owner)
        .connect(NoTls)
        .expect("the owner");
    client
        .batch_execute("CREATE SCHEMA community_core")
        .expect("a schema");
    let error = superuser
        .batch_execute("CREATE EXTENSION community_core")
        .expect_err("refused");
    let error = error.as_db_error().expect("an error of the server's");
    assert_eq!(error.code().code(), "42501");
    assert!(error.message().contains(&owner), "{}", error.message());
    client
        .batch_execute("DROP SCHEMA community_core")
        .expect("the hint");
    superuser
        .batch_execute("CREATE EXTENSION community_core")
        .expect("created");
}
