//! Tests backup, restore, upgrade, replication and crash recovery on a database with modules.
//! `life/` holds the sample rows for each module.

use super::cluster::{Cluster, Database};
use super::long::short_or_long;
pub use crate::claims::support::client::texts;
use postgres::Client;
use std::collections::BTreeSet;

const PEOPLE: &str = include_str!("life/people.sql");
const OWN: &str = include_str!("life/own.sql");
pub const ADDITIONS: &str = include_str!("life/additions.sql");
const LEAVING: &str = include_str!("life/leaving.sql");
const LIVES: &[(&str, &str)] = &[
    ("founders", include_str!("life/founders.sql")),
    ("forum", include_str!("life/forum.sql")),
    ("linkup", include_str!("life/linkup.sql")),
    ("spaces", include_str!("life/spaces.sql")),
    ("tenancy", include_str!("life/tenancy.sql")),
];

/// Fills the database: people, rows for each module, and user tables that use the engines.
pub fn live(client: &mut Client) {
    client.batch_execute(PEOPLE).expect("people");
    for module in texts(client, "SELECT module FROM community_core.modules()") {
        if let Some((_, life)) = LIVES.iter().find(|(name, _)| *name == module) {
            client.batch_execute(life).expect(&module);
        }
    }
    for part in [OWN, ADDITIONS, LEAVING] {
        client.batch_execute(part).expect(part);
    }
    client
        .batch_execute("CALL community_core.apply_retention()")
        .expect("retention");
}

/// Returns the modules for a test of what all modules share, such as a restore. The stored releases always have all five.
pub fn sample_modules() -> &'static str {
    short_or_long("founders,forum,tenancy", "all")
}

/// Returns a new, populated database with the sample of modules.
pub fn lived_in() -> Database<'static> {
    lived_in_with(sample_modules())
}

/// Returns a new, populated database, copied from a template that is built once.
pub fn lived_in_with(modules: &str) -> Database<'static> {
    Database::from_template(Cluster::shared(), &format!("lived in {modules}"), || {
        let database = Database::with_modules(Cluster::shared(), modules);
        live(&mut database.connect());
        database
    })
}

/// Returns the first block of shell commands that follows `words` in a page.
pub fn commands_after<'a>(page: &'a str, words: &str) -> &'a str {
    page.split_once(words)
        .and_then(|(_, rest)| rest.split_once("```sh\n"))
        .and_then(|(_, rest)| rest.split_once("```"))
        .map(|(commands, _)| commands)
        .expect("the commands of the page")
}

/// Returns the findings of all verifiers. An intact database has none.
pub fn faults(client: &mut Client) -> Vec<String> {
    ["verify_module()", "verify_counters()", "verify_audit()"]
        .iter()
        .flat_map(|verifier| {
            let query =
                format!("SELECT '{verifier}: ' || v::text FROM community_core.{verifier} v");
            texts(client, &query)
        })
        .collect()
}

/// A checkpoint of every chain, kept outside the database.
pub struct Checkpoint(String);

impl Checkpoint {
    pub fn take(client: &mut Client) -> Checkpoint {
        let checkpoint = "SELECT community_core.audit_checkpoint()";
        Checkpoint(client.query_one(checkpoint, &[]).expect(checkpoint).get(0))
    }

    /// Verifies the chains against this checkpoint and returns the faults.
    pub fn faults(&self, client: &mut Client) -> Vec<String> {
        let verify = "SELECT f::text FROM community_core.verify_audit(checkpoint => $1) f";
        let rows = client.query(verify, &[&self.0]).expect(verify);
        rows.iter().map(|row| row.get(0)).collect()
    }
}

/// The schemas that hold something: the modules', and those of `life/own.sql`.
const SCHEMAS: &str = "SELECT schema FROM community_core.modules()
     UNION ALL VALUES ('auth'), ('community_state'), ('shop'), ('public')";

/// Every row that a table or a view gives, and every rule beside them, as text in a fixed order.
pub fn portrait(client: &mut Client) -> Vec<String> {
    let mut lines = Vec::new();
    let relations = format!(
        "SELECT format('SELECT concat_ws('' '', %L, count(*), md5(string_agg(t::text, '','' ORDER BY t::text))) FROM %I.%I t',
                CASE relkind WHEN 'v' THEN 'seen through ' ELSE '' END || nspname || '.' || relname, nspname, relname)
         FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
         WHERE relkind IN ('r', 'p', 'v') AND nspname IN ({SCHEMAS})
         ORDER BY nspname, relname"
    );
    for rows in texts(client, &relations) {
        lines.extend(texts(client, &rows));
    }
    lines.extend(rules(client, SCHEMAS));
    lines
}

/// Everything but rows that the schemas of a query hold, as text in a fixed order.
pub fn rules(client: &mut Client, schemas: &str) -> Vec<String> {
    let query = include_str!("rules.sql").replace("SCHEMAS", schemas);
    texts(client, &query)
}

/// Asserts that two portraits have the same lines. Prints only the differences, because portraits are long.
pub fn assert_same(before: &[String], after: &[String]) {
    let [before, after] = [before, after].map(BTreeSet::from_iter);
    let lost: Vec<_> = before.difference(&after).collect();
    let new: Vec<_> = after.difference(&before).collect();
    assert!(
        lost.is_empty() && new.is_empty(),
        "lost: {lost:#?}\nnew: {new:#?}"
    );
}

/// Writes through the engines, to show that they still work.
pub fn live_on(client: &mut Client) {
    client
        .batch_execute(
            "INSERT INTO shop.likes SELECT 1 + n % 20, 1 + n % 5 FROM generate_series(1, 40) AS n;
             INSERT INTO shop.deeds SELECT max(id) + 1, 'and on' FROM shop.deeds;
             INSERT INTO shop.clicks (id, org) SELECT max(id) + 1, 1 FROM shop.clicks;
             DELETE FROM auth.users WHERE id = (SELECT id FROM auth.users
                 WHERE id > '00000000-0000-4000-8000-000000000002' ORDER BY id DESC LIMIT 1)",
        )
        .expect("live on");
}
