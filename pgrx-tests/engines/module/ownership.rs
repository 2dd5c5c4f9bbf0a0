//! The central decision, shown on a real cluster: the extension owns code, the database
//! owns data. DROP EXTENSION, data loaded into what is installed, and an owner who is no superuser.

use crate::claims::support::cluster::{Cluster, Database, sqlstate};
use crate::claims::support::populated::{faults, live, lived_in, portrait, sample_modules};
use postgres::{Client, NoTls};

fn file(database: &Database, name: &str) -> String {
    database
        .cluster
        .directory
        .join(format!("{}-{name}", database.name))
        .display()
        .to_string()
}

#[test]
fn data_alone_loads_into_an_installed_database_in_replica_mode() {
    let database = lived_in();
    let before = portrait(&mut database.connect());
    let dump = file(&database, "data.sql");
    let schemas = [
        "-n",
        "auth",
        "-n",
        "founders",
        "--exclude-table-data",
        "*.*_benchmark",
    ];
    database.cluster.run(
        "pg_dump",
        &["--data-only", "-f", &dump, &database.name],
        &schemas,
    );
    let restored = Database::with_modules(database.cluster, sample_modules());
    restored
        .connect()
        .batch_execute("ALTER TABLE founders.cohorts ADD COLUMN colour text DEFAULT 'green'")
        .expect("the user's column");
    let replica = ["-c", "SET session_replication_role = replica"];
    let load = ["-qX1", "-v", "ON_ERROR_STOP=1"];
    let both: Vec<&str> = load
        .iter()
        .chain(&replica)
        .copied()
        .chain(["-f", &dump])
        .collect();
    database.cluster.run("psql", &both, &["-d", &restored.name]);
    let mut client = restored.connect();
    assert_eq!(faults(&mut client), Vec::<String>::new());
    let after = portrait(&mut client);
    for line in before
        .iter()
        .filter(|line| line.starts_with("founders.") || line.starts_with("auth."))
        // A new benchmark has everybody in its queue.
        .filter(|line| !line.contains("_benchmark ") && !line.contains("_queue "))
    {
        assert!(after.contains(line), "{line}\n{after:#?}");
    }
}

#[test]
fn drop_extension_refuses_and_with_cascade_keeps_every_row() {
    let database = lived_in();
    let mut client = database.connect();
    // The benchmarks hide their figures until the next refresh, because a person may have withdrawn
    // while the triggers were missing.
    let rows = |client: &mut Client| -> Vec<String> {
        portrait(client)
            .into_iter()
            .filter(|line| line.starts_with("founders.") && !line.starts_with("founders.irs_by_"))
            .collect()
    };
    let before = rows(&mut client);
    assert_eq!(
        sqlstate(client.batch_execute("DROP EXTENSION community_core")),
        "2BP01"
    );
    client
        .batch_execute("CREATE TEMP TABLE kept AS SELECT 1")
        .expect("a session lives on");
    let views = "SELECT * FROM founders.benchmark_stage_aggregates";
    client
        .batch_execute("DROP EXTENSION community_core CASCADE")
        .expect("drop");
    drop(client);
    let mut client = database.connect();
    let tables = "SELECT count(*) FROM pg_tables
                  WHERE schemaname = 'founders' AND tablename NOT LIKE 'irs\\_by\\_%'";
    let tables: i64 = client.query_one(tables, &[]).expect("tables").get(0);
    assert_eq!(tables as usize, before.len());
    client
        .batch_execute(&format!(
            "SET community_core.modules = '{}'; CREATE EXTENSION community_core;
             SELECT community_core.install_module(module, schema) FROM community_core.modules()",
            sample_modules()
        ))
        .expect("back again");
    let after = rows(&mut client);
    let lost: Vec<_> = before.iter().filter(|line| !after.contains(line)).collect();
    assert_eq!(lost, Vec::<&String>::new());
    assert_eq!(faults(&mut client), Vec::<String>::new());
    client.query(views, &[]).expect("the view is back");
}

#[test]
fn without_the_extension_nobody_but_the_owner_reads_a_row() {
    let database = lived_in();
    let mut client = database.connect();
    client
        .batch_execute("DROP EXTENSION community_core CASCADE")
        .expect("drop");
    let mut person = database.connect_as("00000000-0000-4000-8000-000000000001");
    assert_ne!(
        sqlstate(person.query("SELECT * FROM founders.consent_preferences", &[])),
        "00000"
    );
}

#[test]
fn no_module_is_installed_where_none_is_asked_for_and_none_comes_with_a_restore() {
    let database = Database::engines();
    let mut client = database.connect();
    let modules = "SELECT count(*) FROM community_core.modules()";
    assert_eq!(
        client
            .query_one(modules, &[])
            .expect("modules")
            .get::<_, i64>(0),
        0
    );
    let dump = file(&database, "engines.sql");
    database
        .cluster
        .run("pg_dump", &["-f", &dump], &[&database.name]);
    let restored = Database::bare(database.cluster);
    database.cluster.run(
        "psql",
        &["-qX", "-v", "ON_ERROR_STOP=1", "-f", &dump],
        &[&restored.name],
    );
    let mut client = restored.connect();
    assert_eq!(
        client
            .query_one(modules, &[])
            .expect("modules")
            .get::<_, i64>(0),
        0
    );
}

#[test]
fn the_setting_modules_picks_and_an_unknown_name_lists_the_known_ones() {
    let database = Database::bare(Cluster::shared());
    let mut client = database.connect();
    client
        .batch_execute("SET community_core.modules = 'founders, forums'")
        .expect("set");
    let error = client
        .batch_execute("CREATE EXTENSION community_core")
        .expect_err("unknown");
    let error = error.as_db_error().expect("a database error");
    assert_eq!(error.code().code(), "22023");
    assert!(error.hint().is_some_and(|hint| hint.contains("founders")));
    let left = "SELECT count(*) FROM pg_namespace
                WHERE nspname IN ('founders', 'auth', 'community_state')";
    assert_eq!(
        client
            .query_one(left, &[])
            .expect("schemas")
            .get::<_, i64>(0),
        0
    );
    client
        .batch_execute("SET community_core.modules = 'founders'; CREATE EXTENSION community_core")
        .expect("one module");
}

#[test]
fn a_database_owner_who_is_no_superuser_can_use_everything() {
    let cluster = Cluster::shared();
    let mut superuser = cluster.connect("postgres", "postgres");
    let owner = "community_owner";
    let exists = "SELECT count(*) FROM pg_roles WHERE rolname = $1";
    if superuser
        .query_one(exists, &[&owner])
        .expect("roles")
        .get::<_, i64>(0)
        == 0
    {
        superuser
            .batch_execute(&format!("CREATE ROLE {owner} LOGIN"))
            .expect("a role");
    }
    let database = Database::bare(cluster);
    superuser
        .batch_execute(&format!(
            "ALTER DATABASE {} OWNER TO {owner}",
            database.name
        ))
        .expect("own it");
    database
        .connect()
        .batch_execute("CREATE EXTENSION community_core")
        .expect("as superuser");
    let mut client = cluster.connect(&database.name, owner);
    live(&mut client);
    assert_eq!(faults(&mut client), Vec::<String>::new());
    client
        .batch_execute(
            "SELECT community_core.install_module('founders', 'tenant_a');
             SELECT * FROM community_core.verify_module('tenant_a');
             SELECT community_core.remove_module('tenant_a', drop_data => true);
             SELECT * FROM community_core.migrate_modules();
             SELECT community_core.recount_counters();
             CREATE TABLE parent (id int PRIMARY KEY, children int NOT NULL DEFAULT 0);
             CREATE TABLE child (parent_id int);
             SELECT community_core.create_counter('child', 'parent_id', 'parent', 'children');
             INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1), (1)",
        )
        .expect("every function of the engines");
    let children: i32 = client
        .query_one("SELECT children FROM parent", &[])
        .expect("parent")
        .get(0);
    assert_eq!(children, 2);
    let superuser_owned: i64 = client
        .query_one(
            "SELECT count(*) FROM pg_class c JOIN pg_roles r ON r.oid = c.relowner
             WHERE c.relnamespace IN ('founders'::regnamespace, 'community_state'::regnamespace)
               AND r.rolsuper",
            &[],
        )
        .expect("owners")
        .get(0);
    assert_eq!(superuser_owned, 0);
}

/// The database's owner is no superuser, and what it owns sets off what it wrote: a trigger deferred
/// to the end of the transaction would find a superuser there.
#[test]
fn a_trigger_that_the_owner_deferred_does_not_run_as_the_superuser_who_installs() {
    let cluster = Cluster::shared();
    let database = Database::bare(cluster);
    let mut superuser = database.connect();
    superuser
        .batch_execute(&format!(
            "CREATE ROLE {0}_owner LOGIN; ALTER DATABASE {0} OWNER TO {0}_owner;
             SET community_core.modules = 'tenancy'; CREATE EXTENSION community_core;
             CREATE TABLE public.proof (who text); GRANT INSERT ON public.proof TO PUBLIC",
            database.name
        ))
        .expect("an owner");
    let mut owner = cluster.connect(&database.name, &format!("{}_owner", database.name));
    owner
        .batch_execute(
            "CREATE SCHEMA mine;
             CREATE FUNCTION mine.proof() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                 INSERT INTO public.proof VALUES (current_user); RETURN NULL; END $$;
             CREATE CONSTRAINT TRIGGER proof AFTER INSERT ON community_state.module_object
                 DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION mine.proof()",
        )
        .expect("the owner's trigger");
    for call in [
        "SELECT community_core.install_module('founders')",
        "SELECT community_core.remove_module('tenancy')",
    ] {
        assert_eq!(sqlstate(superuser.batch_execute(call)), "42501", "{call}");
    }
    let ran = "SELECT count(*) FROM public.proof WHERE who = 'postgres'";
    let ran: i64 = superuser.query_one(ran, &[]).expect("proof").get(0);
    assert_eq!(ran, 0);
    owner
        .batch_execute("SELECT community_core.remove_module('tenancy')")
        .expect("the owner's own call is the owner's own trigger");
    let ran = "SELECT string_agg(DISTINCT who, ',') FROM public.proof";
    let ran: String = superuser.query_one(ran, &[]).expect("proof").get(0);
    assert_eq!(ran, format!("{}_owner", database.name));
}

#[test]
fn removing_says_first_what_it_takes_away() {
    let database = Database::with_modules(Cluster::shared(), "founders");
    let said = std::sync::Arc::new(std::sync::Mutex::new(Vec::new()));
    let listener = said.clone();
    let mut client = database
        .cluster
        .config(&database.name, "postgres")
        .notice_callback(move |notice| {
            let mut said = listener.lock().expect("the list's lock");
            said.push(notice.message().to_owned());
        })
        .connect(NoTls)
        .expect("connect");
    client
        .batch_execute(
            "INSERT INTO founders.cohorts (name) SELECT 'A cohort' FROM generate_series(1, 100);
             ANALYZE founders.cohorts; BEGIN; SELECT community_core.remove_module('founders')",
        )
        .expect("remove the rules");
    client
        .batch_execute(
            "ROLLBACK; SELECT community_core.remove_module('founders', drop_data => true)",
        )
        .expect("remove it all");
    let said = said.lock().expect("the list's lock").join("\n");
    let rules = said
        .lines()
        .find(|line| line.contains("tables and rows stay"));
    let rules = rules.expect("a notice about the rules");
    for kind in ["triggers", "policies", "views", "functions"] {
        assert!(rules.contains(kind) && !rules.contains(" 0 "), "{rules}");
    }
    assert!(rules.contains("schema founders"), "{rules}");
    let data = said.lines().find(|line| line.contains("about 100 rows"));
    assert!(
        data.is_some_and(|line| line.starts_with("dropping ") && line.contains("schema founders")),
        "{said}"
    );
}
