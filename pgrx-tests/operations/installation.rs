//! The extension meets what a server already has: running sessions, Supabase's schema `auth`, and a database of another
//! owner into which a dump is restored.

use crate::claims::support::cluster::{
    Cluster, Database, extension_directory, library_directory, pg_config_program,
};
use crate::claims::support::installation::build_command;
use crate::claims::support::populated::{commands_after, faults, lived_in, texts};
use std::os::unix::fs::MetadataExt;
use std::process::Command;

/// Overwriting a library that a session has mapped would kill the session.
#[test]
fn installing_again_leaves_running_sessions_alone() {
    let database = Database::with_modules(Cluster::shared(), "forum");
    let mut client = database.connect();
    let work =
        "SELECT community_core.library_version(), count(*) FROM community_core.verify_counters()";
    client.query(work, &[]).expect(work);
    let library = library_directory().join("community_core.so");
    let inode = || std::fs::metadata(&library).expect("the library").ino();
    let before = inode();
    let installed = build_command(concat!(env!("CHECKOUT"), "/scripts/install"))
        .args([&pg_config_program().display().to_string(), "--test"])
        .output()
        .expect("run scripts/install");
    let error = String::from_utf8_lossy(&installed.stderr);
    assert!(installed.status.success(), "{error}");
    assert_ne!(before, inode());
    client.query(work, &[]).expect("the session lives on");
    assert!(
        extension_directory()
            .join("community_core.control")
            .exists()
    );
}

#[test]
fn the_scripts_set_up_package_and_check_on_simulated_machines() {
    let output = Command::new("python3")
        .args(["-B", "-m", "unittest"])
        .current_dir(concat!(env!("CHECKOUT"), "/pgrx-tests/scripts"))
        .output()
        .expect("run python3");
    let report = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{report}");
}

/// The release workflow runs this script against each image.
#[test]
fn the_quick_start_passes_as_it_is_run_in_an_image() {
    let cluster = Cluster::shared();
    let database = Database::bare(cluster);
    cluster.script(
        "pgrx-tests/drivers/test-quick-start",
        &database.name,
        &["psql"],
    );
}

/// `auth` as Supabase has it: `supabase_auth_admin` owns it, signs people up and deletes them.
const SUPABASE: &str = include_str!("supabase_auth.sql");

#[test]
fn people_come_and_go_where_the_schema_auth_is_supabases() {
    let database = Database::bare(Cluster::shared());
    let mut superuser = database.connect();
    let owner = format!("{}_owner", database.name);
    let setup = SUPABASE.replace("@database@", &database.name);
    superuser.batch_execute(&setup).expect("Supabase's schema");
    let auth = "SELECT string_agg(to_jsonb(c) ->> 'relname', ',' ORDER BY c.oid), (SELECT string_agg(prosrc, ',' ORDER BY proname)
                FROM pg_proc WHERE pronamespace = 'auth'::regnamespace) FROM pg_class c WHERE relnamespace = 'auth'::regnamespace";
    let described = |client: &mut postgres::Client| {
        let row = client.query_one(auth, &[]).expect(auth);
        (row.get::<_, String>(0), row.get::<_, String>(1))
    };
    let before = described(&mut superuser);
    superuser
        .batch_execute("CREATE EXTENSION community_core")
        .expect("beside Supabase's schema");
    assert_eq!(described(&mut superuser), before, "auth is used as it is");

    let mut admin = database
        .cluster
        .connect(&database.name, "supabase_auth_admin");
    admin
        .batch_execute(
            "INSERT INTO auth.users (id, email, raw_user_meta_data)
             SELECT ('00000000-0000-4000-8000-00000000000' || n)::uuid, n || '@example.org', '{\"name\": \"Ada\"}'
             FROM generate_series(1, 3) n",
        )
        .expect("sign up");
    let mut client = database.connect_as("00000000-0000-4000-8000-000000000001");
    client
        .batch_execute(
            "INSERT INTO founders.social_feed_posts (content) VALUES ('Hello');
             INSERT INTO forum.community_posts (title, content) VALUES ('Hello', 'Here I am, with ten words or more to say.')",
        )
        .expect("a person writes");
    admin
        .batch_execute(
            "UPDATE auth.users SET email = 'ada@example.org' WHERE email = '1@example.org';
             UPDATE auth.users SET deleted_at = now() WHERE email = '2@example.org';
             DELETE FROM auth.users",
        )
        .expect("leave");
    assert_eq!(faults(&mut superuser), Vec::<String>::new());
    let left = "SELECT count(*)::text FROM founders.social_feed_posts";
    assert_eq!(texts(&mut superuser, left), ["0"]);
    let owners = format!(
        "SELECT DISTINCT nspowner::regrole::text FROM pg_namespace WHERE nspname IN ('forum', 'founders') AND nspowner <> '{owner}'::regrole"
    );
    assert_eq!(texts(&mut superuser, &owners), Vec::<String>::new());
}

/// The commands of docs/backup.md.
#[test]
fn a_dump_is_restored_by_another_owner_who_is_no_superuser() {
    let original = lived_in();
    original
        .connect()
        .batch_execute("CREATE EXTENSION ltree; CREATE TABLE public.paths (path ltree)")
        .expect("a table that needs another extension");
    let cluster = original.cluster;
    let copy = Database::bare(cluster);
    let owner = format!("{}_owner", copy.name);
    cluster
        .connect("postgres", "postgres")
        .batch_execute(&format!(
            "CREATE ROLE {owner} LOGIN; ALTER DATABASE {} OWNER TO {owner}",
            copy.name
        ))
        .expect("an owner");
    let page = include_str!("../../docs/backup.md");
    let commands = commands_after(page, "## Restore for another owner");
    let commands: String = commands
        .lines()
        .filter(|line| !line.starts_with("createdb "))
        .map(|line| format!("{line}\n"))
        .collect();
    let script = format!(
        "pg_dump -Fc -f community.dump {}\n{commands}",
        original.name
    )
    .replace("new_owner", &owner)
    .replace("-d restored", &format!("-d {}", copy.name));
    cluster.shell(&script);
    let mut client = cluster.connect(&copy.name, &owner);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let rows = "SELECT count(*)::text FROM founders.social_feed_posts";
    assert_eq!(
        texts(&mut client, rows),
        texts(&mut original.connect(), rows)
    );
}
