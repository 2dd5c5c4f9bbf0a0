//! Runs the lookup and the DELETE of `docs/pairs.md` with ids that a client would sort differently
//! than the table does.

use crate::claims::support::client::{run, texts};
use crate::claims::support::cluster::{Cluster, Database};

const PAGE: &str = include_str!("../../../docs/pairs.md");

/// Returns the page's statement with other ids in place of its two one-digit ids. They are untyped
/// literals, which PostgreSQL treats like the parameters that Node.js sends.
fn statement(start: &str, first_id: &str, second_id: &str) -> String {
    let line = PAGE.lines().find(|line| line.starts_with(start));
    line.expect(start)
        .chars()
        .map(|character| match character {
            '2' => format!("'{first_id}'"),
            '1' | '3' => format!("'{second_id}'"),
            _ => character.to_string(),
        })
        .collect()
}

fn assert_each_pair_is_found_and_deleted(id_type: &str, ids: &[&str]) {
    let database = Database::with_modules(Cluster::shared(), "none");
    let mut client = database.connect();
    let setup = format!(
        "CREATE TABLE friendships (a {id_type}, b {id_type}, since text, PRIMARY KEY (a, b));
         SELECT community_core.create_canonical_pair('friendships', 'a', 'b')"
    );
    run(&mut client, &setup);

    for first in ids {
        for second in ids.iter().filter(|id| *id != first) {
            let insert = format!("INSERT INTO friendships VALUES ('{first}', '{second}', 'May')");
            run(&mut client, &insert);
            let lookup = statement("SELECT since FROM friendships", first, second);
            assert_eq!(texts(&mut client, &lookup), ["May"], "{lookup}");
            let delete = statement("DELETE FROM friendships", first, second);
            assert_eq!(client.execute(&delete, &[]).expect(&delete), 1, "{delete}");
        }
    }
}

#[test]
#[cfg_attr(not(has = "icu"), ignore = "needs icu")]
fn the_guide_finds_pairs_of_mixed_case_ids_in_a_linguistic_collation() {
    let ids = ["ada", "Ada", "Bob", "_eve", "Zoe"];
    assert_each_pair_is_found_and_deleted(r#"text COLLATE "en-US-x-icu""#, &ids);
}

#[test]
fn the_guide_finds_pairs_of_bigints_that_are_sent_as_strings() {
    assert_each_pair_is_found_and_deleted("bigint", &["9", "10", "9007199254740993"]);
}
