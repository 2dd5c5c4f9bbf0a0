//! Finds the PostgreSQL that the tests use, installs the extension into it, and cleans up when the tests end.

use pgrx_pg_config::{PgConfig, Pgrx};
use std::process::Command;
use std::sync::{Mutex, Once, PoisonError};

const VERSION: &str = cfg_select! {
    feature = "pg19" => "pg19",
    feature = "pg18" => "pg18",
    feature = "pg17" => "pg17",
    feature = "pg16" => "pg16",
    _ => "pg15",
};

pub fn pg_config() -> PgConfig {
    Pgrx::from_config()
        .and_then(|pgrx| pgrx.get(VERSION))
        .expect("`cargo pgrx init` has been run for this version")
}

/// Installs the extension once, with the command that pgrx runs before its first `#[pg_test]`.
pub fn library_is_installed() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let program = std::env::var_os("CARGO_PGRX").unwrap_or_else(|| env!("CARGO").into());
        let needs_sudo = std::env::var_os("CARGO_PGRX_TEST_RUNAS").is_some();
        let output = build_command(program)
            .args(["pgrx", "install", "--test", "--no-default-features"])
            .args(["--features", &format!("{VERSION} pg_test"), "--pg-config"])
            .arg(pg_config().path().expect("pg_config"))
            .args(needs_sudo.then_some("--sudo"))
            .output()
            .expect("run cargo pgrx");
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "cargo pgrx install: {error}");
    });
}

/// Returns a command that runs Cargo in the checkout, and can reuse the builds of a shell.
///
/// Cargo gives a test variables such as `CARGO_PKG_NAME`, and `scripts/test` adds `RUSTC_BOOTSTRAP`.
/// The build scripts of dependencies watch them, so the whole extension would be compiled again.
pub fn build_command(program: impl AsRef<std::ffi::OsStr>) -> Command {
    let prefixes = [
        "CARGO_PKG_",
        "CARGO_MANIFEST_",
        "OUT_DIR",
        "RUSTC_BOOTSTRAP",
    ];
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        if prefixes.iter().any(|prefix| text.starts_with(prefix)) {
            command.env_remove(&name);
        }
    }
    // `scripts/test` runs the tests with another `PGRX_HOME` than it builds them with.
    match option_env!("PGRX_HOME") {
        Some(home) => command.env("PGRX_HOME", home),
        None => command.env_remove("PGRX_HOME"),
    };
    command.current_dir(env!("CHECKOUT"));
    command
}

/// Runs `work` when the process ends. If it panics, the run fails.
pub fn at_exit(work: impl FnOnce() + Send + 'static) {
    static WORK: Mutex<Vec<Box<dyn FnOnce() + Send>>> = Mutex::new(Vec::new());
    static REGISTERED: Once = Once::new();
    extern "C" fn run_all() {
        let mut all = WORK.lock().unwrap_or_else(PoisonError::into_inner);
        let mut has_failed = false;
        for work in all.drain(..) {
            // The panic has printed its message, and the other clusters must still stop.
            has_failed |= std::panic::catch_unwind(std::panic::AssertUnwindSafe(work)).is_err();
        }
        if has_failed {
            // SAFETY: an exit handler may call `_exit`, unlike `exit`.
            unsafe { libc::_exit(1) }
        }
    }
    // SAFETY: `run_all` does not unwind.
    REGISTERED.call_once(|| assert_eq!(unsafe { libc::atexit(run_all) }, 0));
    WORK.lock().expect("the work at exit").push(Box::new(work));
}
