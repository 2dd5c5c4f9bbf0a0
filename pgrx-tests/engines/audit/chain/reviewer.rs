//! Runs the program that verifies an export without PostgreSQL.

use std::process::{Command, Output};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU32, Ordering};

/// The interpreter itself. The wrapper of a version manager takes longer than most verifications.
static PYTHON: LazyLock<String> = LazyLock::new(|| {
    let ask = ["-c", "import sys; print(sys.executable, end='')"];
    let output = Command::new("python3")
        .args(ask)
        .output()
        .expect("run python3");
    String::from_utf8(output.stdout).expect("a path")
});

/// Runs examples/verify_export.
pub fn review(export: impl AsRef<[u8]>, arguments: &[&str]) -> Output {
    static NUMBER: AtomicU32 = AtomicU32::new(0);
    let number = NUMBER.fetch_add(1, Ordering::Relaxed);
    let file = std::env::temp_dir().join(format!("audit-export-{}-{number}", std::process::id()));
    std::fs::write(&file, export).expect("write the export");
    let program = concat!(env!("CHECKOUT"), "/examples/verify_export/verify_export.py");
    let output = Command::new(&*PYTHON)
        // Without site packages: the program needs only the standard library.
        .arg("-S")
        .arg(program)
        .arg(&file)
        .args(arguments)
        .output();
    std::fs::remove_file(&file).expect("remove the export");
    output.expect("run python3")
}

/// Returns the faults of an export as kind, number in the chain and entry.
pub fn verify(export: &str, arguments: &[&str]) -> Vec<String> {
    let output = review(export, arguments);
    let text = String::from_utf8_lossy(&output.stdout);
    let found = text.lines().map(|line| {
        let parts: Vec<&str> = line.split('\t').collect();
        let part = |place: usize| match parts[place] {
            "" => "-",
            part => part,
        };
        format!("{} {} {}", parts[3], part(1), part(2))
    });
    let mut found: Vec<String> = found.collect();
    found.sort();
    let status = output.status.code().expect("an exit status");
    assert_eq!(
        status,
        i32::from(!found.is_empty()),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    found
}
