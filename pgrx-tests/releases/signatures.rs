//! Dumps, update scripts and `pg_upgrade` name the routines and C symbols of their release, so none may vanish.

use super::stored::all_versions;
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database, add_extension_file};
use crate::claims::support::populated::texts;
use crate::claims::support::stored::unpacked;

const SIGNATURES: &str = "
    SELECT oid::regprocedure::text FROM pg_proc WHERE pronamespace = 'community_core'::regnamespace";

/// Release 0.3.0 gave these functions optional arguments. A stub with the former signature would make calls of the
/// present one ambiguous, so `docs/older-releases/upgrading.md` has a step for such dumps instead.
const REPLACED: [&str; 2] = [
    "0.2.0: community_core.audit_changes(regclass,regclass,jsonb,text[])",
    "0.2.0: community_core.create_retention_policy(regclass,text,interval,text,jsonb,regclass,text,text)",
];

/// Returns a database with the extension of a stored release, and without modules. PostgreSQL looks up the symbol of
/// each C function that the install script creates.
fn installed(version: &str) -> Database<'static> {
    let script = unpacked(version, "./install.sql");
    add_extension_file(&format!("community_core--{version}.sql"), script.as_bytes());
    let database = Database::bare(Cluster::shared());
    let create = format!(
        "SET community_core.modules = 'none'; CREATE EXTENSION community_core VERSION '{version}'"
    );
    run(&mut database.connect(), &create);
    database
}

#[test]
fn each_signature_and_symbol_of_every_stored_release_exists() {
    let present = texts(&mut Database::engines().connect(), SIGNATURES);
    let mut lost = Vec::new();
    for version in all_versions() {
        let signatures = texts(&mut installed(&version).connect(), SIGNATURES);
        assert!(signatures.len() > 50, "{version}: {signatures:?}");
        let missing = signatures.iter().filter(|one| !present.contains(one));
        lost.extend(missing.map(|one| format!("{version}: {one}")));
    }
    lost.sort();
    assert_eq!(lost, REPLACED);
}

#[test]
fn a_dump_with_a_grant_on_all_routines_restores_with_that_grant() {
    let database = installed("0.13.0");
    let grant = "GRANT EXECUTE ON ALL ROUTINES IN SCHEMA community_core TO pg_monitor";
    run(&mut database.connect(), grant);
    // The role may also call the functions that a later release grants to PUBLIC.
    let granted = format!(
        "{SIGNATURES} AND 'pg_monitor'::regrole IN (SELECT grantee FROM aclexplode(proacl)) ORDER BY 1"
    );

    let before = texts(&mut database.connect(), &granted);
    let after = texts(&mut database.restored().connect(), &granted);
    assert_eq!(after, before);
}
