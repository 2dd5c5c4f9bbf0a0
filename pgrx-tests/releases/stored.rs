//! Data opens whole: the database of each stored release reaches this version, by an update and by a restore.
//! No cell changes without a reason in `expected_changes.txt`.

use super::upgrade::{definitions, queries_of_rows, rows};
use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::long::chosen_releases;
use crate::claims::support::populated::{ADDITIONS, assert_same, faults, live_on, texts};
use crate::claims::support::stored::{FOLDER, not_updated, restored};
use postgres::Client;

/// Only a new installation gets these policies, and only since 0.3.0.
const WITHOUT_DEFAULTS: &str = "
    SELECT community_core.drop_retention_policy(target, policy) FROM community_core.retention_policies()
    WHERE table_name ~ '[.](notifications|organization_invitations|resource_downloads)$'";

/// Removes the defaults that 0.14.0 gives only to a new installation.
const WITHOUT_DEFAULTS_OF_0_14_0: &str = "
    SELECT community_core.drop_retention_policy('spaces.event_waitlist', 'delete_still_waiting');
    DROP TRIGGER community_core_options ON founders.irs_by_group;
    DROP TRIGGER community_core_options ON founders.irs_by_group_benchmark;";

/// A founders site of 0.14.0 keeps its brackets of ten points, where a new one gets ninths.
const WITH_TENTHS: &str = r#"
    CREATE OR REPLACE TRIGGER community_core_options BEFORE DELETE ON founders.irs_by_group
    EXECUTE FUNCTION community_core.stored_options('{"brackets":"on"}');
    CREATE OR REPLACE TRIGGER community_core_options BEFORE TRUNCATE ON founders.irs_by_group_benchmark
    EXECUTE FUNCTION community_core.stored_options('{"brackets":"on","published_edges":"{0,10,20,30,40,50,60,70,80,90,100}"}');"#;

/// Since 0.14.0, `stored.sql` grants every routine to this role, which a fresh installation does not.
const WITHOUT_OWN_GRANT: &str =
    "REVOKE EXECUTE ON ALL ROUTINES IN SCHEMA community_core FROM pg_monitor";

const MIGRATE: &str = "SELECT error FROM community_core.migrate_modules() WHERE error IS NOT NULL";

/// The customers of `imported.sql`, whose `last_purchase_date` differs from a recount.
const IMPORTED: &str = "SELECT id::text FROM tenancy.customers WHERE name LIKE 'Imported %'";

/// Returns the changes since `cells.sql` ran that `expected_changes.txt` does not list.
fn unexpected_changes(client: &mut Client) -> Vec<String> {
    let lines = include_str!("expected_changes.txt").lines();
    let patterns: Vec<_> = lines
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .collect();
    let query = "SELECT change FROM pg_temp.changed_cells() AS change WHERE change !~ $1";
    let expected = format!("^({})$", patterns.join("|"));
    let changes = client.query(query, &[&expected]).expect(query);
    changes.iter().map(|row| row.get(0)).collect()
}

pub fn all_versions() -> Vec<String> {
    let files = std::fs::read_dir(FOLDER)
        .expect("the stored releases")
        .flatten();
    let version = |file: std::fs::DirEntry| {
        Some(
            file.file_name()
                .to_str()?
                .strip_suffix(".tar.gz")?
                .to_owned(),
        )
    };
    let versions: Vec<_> = files.filter_map(version).collect();
    for first in ["0.2.0", "0.3.0"] {
        assert!(versions.iter().any(|version| version == first), "{first}");
    }
    versions
}

fn versions() -> Vec<String> {
    chosen_releases(all_versions(), env!("EXTENSION_VERSION"))
}

/// `upgrade` is a statement that returns its errors.
fn assert_opens_whole(version: &str, database: &Database, upgrade: &str) {
    let mut client = database.connect();
    if matches!(version, "0.4.0" | "0.5.0") {
        // These releases have a legal hold, but no table yet in which an erasure could wait for its end.
        let refusal = client.batch_execute("DELETE FROM auth.users WHERE id = (SELECT id FROM auth.users ORDER BY id DESC LIMIT 1)");
        assert!(
            format!("{refusal:?}").contains("community_core UPDATE"),
            "{refusal:?}"
        );
    } else {
        live_on(&mut client);
    }
    if texts(&mut client, IMPORTED).is_empty() {
        run(&mut client, include_str!("imported.sql"));
    }
    run(&mut client, include_str!("aged.sql"));
    run(&mut client, "CALL community_core.apply_retention()");
    run(&mut client, include_str!("cells.sql"));

    let queries = queries_of_rows(&mut client);
    let before = rows(&mut client, &queries);
    assert!(before.len() > 100, "the modules are there: {before:?}");
    assert_eq!(texts(&mut client, upgrade), [""; 0]);
    assert_same(&before, &rows(&mut client, &queries));

    let mut additions =
        format!("SELECT community_core.install_module('forum', 'second'); {ADDITIONS};");
    if version
        .split('.')
        .map(|number| number.parse::<u32>().ok())
        .lt([Some(0), Some(14)])
    {
        additions += WITHOUT_DEFAULTS_OF_0_14_0;
    } else {
        let is_kept = "SELECT has_function_privilege('pg_monitor', 'community_core.account_deleted(uuid)', 'EXECUTE')::text";
        assert_eq!(texts(&mut client, is_kept), ["true"]);
        run(&mut client, WITHOUT_OWN_GRANT);
    }
    if version == "0.14.0" {
        additions += WITH_TENTHS;
    }
    if version == "0.2.0" {
        additions += WITHOUT_DEFAULTS;
    }
    if texts(&mut client, "SELECT nspname::text FROM pg_namespace").contains(&"agency".to_owned()) {
        additions += include_str!("adopted.sql");
    }
    let fresh = Database::from_template(database.cluster, &additions, || {
        let fresh = Database::with_modules(database.cluster, "all");
        run(&mut fresh.connect(), &additions);
        fresh
    });
    assert_same(
        &definitions(&mut fresh.connect()),
        &definitions(&mut database.connect()),
    );

    for procedure in ["catch_up", "maintain", "maintain"] {
        run(&mut client, &format!("CALL community_core.{procedure}()"));
    }
    assert_eq!(unexpected_changes(&mut client), [""; 0], "{version}");

    let imported = texts(&mut client, IMPORTED);
    let is_imported_date = |fault: &String| {
        fault.contains(",last_purchase_date,") && imported.iter().any(|id| fault.contains(id))
    };
    let old_checkpoint = "SELECT f::text FROM public.kept_checkpoint k, community_core.verify_audit(checkpoint => k.checkpoint) f";
    for _ in 0..2 {
        let mut found = faults(&mut client);
        found.retain(|fault| !is_imported_date(fault));
        assert_eq!(found, [""; 0]);
        assert_eq!(texts(&mut client, old_checkpoint), [""; 0]);
        live_on(&mut client);
    }
}

/// Returns the stored releases before this version, newest first.
pub fn earlier_versions() -> Vec<String> {
    let is_earlier = |version: &String| version != env!("EXTENSION_VERSION");
    versions().into_iter().filter(is_earlier).collect()
}

fn assert_update_opens_whole(version: &str) {
    let update = "ALTER EXTENSION community_core UPDATE";
    assert_opens_whole(version, &not_updated(version), update);
}

#[test]
fn an_update_of_the_previous_release_keeps_the_rows_and_equals_a_fresh_installation() {
    assert_update_opens_whole(&earlier_versions()[0]);
}

#[test]
fn an_update_of_a_stored_release_keeps_the_rows_and_equals_a_fresh_installation() {
    for version in &earlier_versions()[1..] {
        assert_update_opens_whole(version);
    }
}

#[test]
fn a_restored_dump_of_a_stored_release_keeps_the_rows_and_equals_a_fresh_installation() {
    for version in versions() {
        assert_opens_whole(&version, &restored(&version), MIGRATE);
    }
}

#[test]
fn the_marked_person_of_0_12_0_is_erased_after_a_restore_with_her_dropped_column() {
    let database = restored("0.12.0");
    let mut client = database.connect();
    assert_eq!(texts(&mut client, MIGRATE), [""; 0]);
    let traces = r#"
        SELECT DISTINCT trace FROM guild_audit.audit_log entry, unnest(ARRAY['192.0.2.1', '"Member 1"', '"Member 2"']) AS trace
        WHERE strpos(concat(old_data, new_data), trace) > 0"#;
    assert_eq!(texts(&mut client, traces).len(), 3);

    run(
        &mut client,
        "UPDATE community_state.waiting_erasure SET due_at = now()",
    );
    run(&mut client, "SELECT community_core.repeat_erasures()");
    assert_eq!(texts(&mut client, traces), [r#""Member 2""#]);
}

/// The earlier release called the column `size`, and stored it as text.
#[test]
fn a_step_renames_retypes_and_fills_a_column_once() {
    let cluster = Cluster::private(&[]);
    let database = Database::with_modules(&cluster, "founders");
    let folder = cluster.directory.join(concat!(
        "sql/founders/migrations/",
        env!("EXTENSION_VERSION")
    ));
    std::fs::create_dir_all(&folder).expect("a folder");
    let step = "-- Table: cohorts
                ALTER TABLE cohorts RENAME size TO max_members;
                ALTER TABLE cohorts ALTER max_members TYPE integer USING max_members::integer + 1";
    std::fs::write(folder.join("00_size.sql"), step).expect("a step");
    std::fs::write(
        folder.join("00_other_part.sql"),
        "-- Table: absent\nTABLE absent",
    )
    .expect("a step");
    let mut client = database.connect();
    let earlier = "ALTER TABLE founders.cohorts DROP max_members CASCADE, ADD size text;
                   INSERT INTO founders.cohorts (name, size) VALUES ('Spring', '7');
                   UPDATE community_state.module SET version = '0.2.0'";
    client.batch_execute(earlier).expect(earlier);
    for _ in 0..2 {
        client
            .batch_execute("SELECT community_core.upgrade_modules()")
            .expect("upgrade");
        assert_eq!(
            texts(
                &mut client,
                "SELECT max_members::text FROM founders.cohorts"
            ),
            ["8"]
        );
        assert_eq!(faults(&mut client), [""; 0]);
    }
}
