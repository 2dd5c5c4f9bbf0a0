//! The hooks that pgrx calls for each `#[pg_test]`. It looks for this module at the root of the crate.

use std::cell::OnceCell;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Waits until no other `#[pg_test]` runs. They share one database, where two of them could deadlock.
pub fn setup(_options: Vec<&str>) {
    static DATABASE: Mutex<()> = Mutex::new(());
    thread_local! {
        // Each test has a thread of its own, whose end releases the lock.
        static TURN: OnceCell<MutexGuard<'static, ()>> = const { OnceCell::new() };
    }
    TURN.with(|turn| {
        turn.get_or_init(|| DATABASE.lock().unwrap_or_else(PoisonError::into_inner));
    });
}

#[must_use]
pub fn postgresql_conf_options() -> Vec<&'static str> {
    vec![
        "max_prepared_transactions = 10",
        "fsync = off",
        // The server may start through sudo, which drops the environment.
        match std::env::var("COMMUNITY_CORE_LONG").as_deref() {
            Ok("1") => "test.long = 1",
            _ => "test.long = 0",
        },
        // pgrx keeps the log of this server to itself. So a crash fails the tests that follow it.
        "restart_after_crash = off",
    ]
}
