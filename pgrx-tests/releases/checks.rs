//! Runs `scripts/check-release` in a repository of its own, with checks that only record their names.

use std::path::PathBuf;
use std::process::Command;

/// The second check also runs the command in the variable FAULT.
const CHECKS: &str = "
one    echo one >>target/ran
two    echo two >>target/ran; eval \"${FAULT:-}\"; true
three  echo three >>target/ran
last   = three
";
const COMMIT: &str = "git add . && git -c user.name=test -c user.email=test@example.org \
                      commit --quiet --no-gpg-sign --allow-empty --message next";

struct Repository(PathBuf);

impl Repository {
    fn new() -> Repository {
        let folder = std::env::temp_dir().join(format!("community_core-{}", uuid::Uuid::new_v4()));
        std::fs::create_dir_all(folder.join("scripts")).expect("a folder");
        std::fs::create_dir_all(folder.join(".ci")).expect("a folder");
        std::fs::write(folder.join(".ci/release-checks.txt"), CHECKS).expect("the checks");
        let repository = Repository(folder);
        let fill = r#"cp "$CHECKOUT/scripts/check-release" scripts && echo target >.gitignore"#;
        assert_eq!(
            repository.run(&format!("git init && {fill} && {COMMIT}")),
            "0"
        );
        repository
    }

    /// Returns the command's exit status, and the checks that it ran.
    fn run(&self, command: &str) -> String {
        let script =
            format!("mkdir -p target; : >target/ran; ({command}) >&2; echo $? $(cat target/ran)");
        let output = Command::new("sh")
            .args(["-c", &script])
            .current_dir(&self.0)
            .env_clear()
            .env("PATH", std::env::var_os("PATH").unwrap_or_default())
            .env("CHECKOUT", env!("CHECKOUT"))
            .output()
            .expect("run sh");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }
}

impl Drop for Repository {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

#[test]
fn the_checks_of_a_release_go_on_where_they_stopped() {
    let repository = Repository::new();
    for (command, expected) in [
        (
            "FAULT='kill -KILL $PPID' scripts/check-release",
            "137 one two",
        ),
        ("scripts/check-release --list", "1"),
        ("FAULT=false scripts/check-release", "1 two three"),
        ("scripts/check-release", "0 two"),
        ("scripts/check-release", "0"),
        ("scripts/check-release four", "2"),
    ] {
        assert_eq!(repository.run(command), expected, "{command}");
    }
}

#[test]
fn a_check_with_two_names_runs_once() {
    let repository = Repository::new();
    assert_eq!(repository.run("scripts/check-release last"), "0 three");
    assert_eq!(repository.run("scripts/check-release"), "0 one two");
}

#[test]
fn a_check_of_a_release_counts_only_for_the_code_that_it_ran_on() {
    let repository = Repository::new();
    for (command, expected) in [
        ("FAULT='touch new' scripts/check-release", "2 one two"),
        ("scripts/check-release", "2"),
        (COMMIT, "0"),
        ("scripts/check-release three", "0 three"),
        ("scripts/check-release --since HEAD~", "0 two"),
        ("scripts/check-release", "0 one"),
    ] {
        assert_eq!(repository.run(command), expected, "{command}");
    }
}
