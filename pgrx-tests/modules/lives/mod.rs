//! Plays several members of each module concurrently. The SQL files in this folder list the actions and the rules.

use crate::claims::support::cluster::Cluster;
use crate::claims::support::long::short_or_long;

fn play(module: &str) {
    let actions = format!("--actions={}", short_or_long(400, 5000));
    let printed = Cluster::shared().script(
        "pgrx-tests/drivers/test-lives",
        "postgres",
        &["--modules", module, &actions],
    );
    assert!(printed.contains(": 0 broken rules"), "{printed}");
}

#[test]
fn concurrent_members_break_no_rule_of_founders() {
    play("founders");
}

#[test]
fn concurrent_members_break_no_rule_of_forum() {
    play("forum");
}

#[test]
fn concurrent_members_break_no_rule_of_spaces() {
    play("spaces");
}

#[test]
fn concurrent_members_break_no_rule_of_linkup() {
    play("linkup");
}

#[test]
fn concurrent_members_break_no_rule_of_tenancy() {
    play("tenancy");
}
