//! A database of commit 9ff1082, the format before 0.2.0, reaches this release through `scripts/upgrade-from-9ff1082`.

use super::upgrade::rows;
use crate::claims::support::client::{as_text, texts};
use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::populated::{assert_same, faults, rules};
use std::process::Command;

/// Returns a query for the rows of each table, without side tables and the columns whose values move.
const QUERIES: &str = "
    SELECT format('SELECT concat_ws('' '', %L, count(*), md5(string_agg(t::text, '','' ORDER BY t::text))) FROM (SELECT %s FROM %s) t',
                  c.oid::regclass, string_agg(quote_ident(attname), ', '), c.oid::regclass)
    FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
    WHERE relkind = 'r' AND relnamespace::regnamespace::text !~ '^(pg_|information_schema|community_state)'
      AND relname !~ '_(seal|head|erasure|sum|mutual)$|^irs_by_group'
      AND attname !~ '^(file_url|explainability|secret|search|dispute_reason|last_stripe_event_at|.*_blocked_at)$'
    GROUP BY c.oid";

#[test]
fn a_database_of_9ff1082_keeps_every_row_and_gets_the_present_rules() {
    let cluster = Cluster::shared();
    let stored = concat!(
        env!("CHECKOUT"),
        "/pgrx-tests/releases/former/9ff1082.sql.gz"
    );
    let mut dump = Command::new("gzip")
        .args(["-dc", stored])
        .output()
        .expect("gzip")
        .stdout;
    dump.extend(include_bytes!("additions.sql"));
    let file = cluster.directory.join("9ff1082.sql").display().to_string();
    std::fs::write(&file, dump).expect("the dump");

    // A plain restore brings the rows, but fails on most triggers.
    let (old, new) = (Database::bare(cluster), Database::bare(cluster));
    cluster.run("psql", &["-qX", "-d", &old.name], &["-f", &file]);
    let mut before = old.connect();
    let refusal = before.batch_execute("SELECT community_core.migrate_modules()");
    assert!(
        format!("{refusal:?}").contains("scripts/upgrade-from-9ff1082"),
        "{refusal:?}"
    );

    assert_eq!(
        cluster.script("scripts/upgrade-from-9ff1082", &new.name, &[&file]),
        "Call community_core.create_counter again for public.likes. It had: public.posts, id, post_id, count=likes\n"
    );
    let mut after = new.connect();
    let queries = texts(&mut before, QUERIES);
    assert!(queries.len() > 100);
    assert_same(&rows(&mut before, &queries), &rows(&mut after, &queries));
    for (table, count) in [
        ("tenancy_9ff1082.audit_logs_seal", "112"),
        ("tenancy.organization_members", "12"),
        ("forum.resource_files", "3"),
        ("spaces_private.webhook_secrets", "1"),
        ("spaces_private.search_words", "35"),
        ("spaces.blocks WHERE blocker_id > blocked_id", "1"),
        (
            "founders.community_directory WHERE display_name = 'Ada'",
            "1",
        ),
    ] {
        assert_eq!(
            as_text(&mut after, &format!("SELECT count(*) FROM {table}")),
            count,
            "{table}"
        );
    }

    let work = "DROP POLICY mine ON founders.cohorts;
                SELECT community_core.create_counter('likes', 'post_id', 'posts', 'likes');
                DELETE FROM auth.users WHERE email = 'person11@example.org'";
    after.batch_execute(work).expect(work);
    assert_eq!(faults(&mut after), [""; 0]);
    let fresh = Database::with_modules(cluster, "all");
    // Stored consents were given for blocks, so only a new installation publishes brackets.
    let blocks = "DROP TRIGGER community_core_options ON founders.irs_by_group;
                  DROP TRIGGER community_core_options ON founders.irs_by_group_benchmark";
    fresh.connect().batch_execute(blocks).expect(blocks);
    let [expected, actual] = [&mut fresh.connect(), &mut after].map(|client| {
        let mut lines = rules(client, "SELECT schema FROM community_core.modules()");
        lines.retain(|line| !line.starts_with("comment ") && !line.contains("retention_policy("));
        lines
    });
    assert_same(&expected, &actual);
}
