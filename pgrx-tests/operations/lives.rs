//! Plays the random lives of `pgrx-tests/lives`.

use crate::claims::support::cluster::Cluster;
use crate::claims::support::long::short_or_long;

#[test]
fn no_promise_ends_while_status_stays_quiet() {
    let lives = short_or_long(20, 500);
    let seeds = format!("--seeds=0:{lives}");
    let printed = Cluster::shared().script(
        "pgrx-tests/drivers/test-lives",
        "postgres",
        &[&seeds, "--no-shrink"],
    );
    assert!(printed.contains(&format!("\n{lives} lives: ")), "{printed}");
}
