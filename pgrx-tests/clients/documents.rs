//! Runs README.md and every page of docs/ but the reference. `support/pages.rs` has the rules.

use crate::claims::support::cluster::{CREATE_EXTENSION, Cluster, Database};
use crate::claims::support::pages::{blocks, run_blocks, run_guide};
use std::path::{Path, PathBuf};

/// Blocks of these languages are quoted from a file in examples/, or from `doctrine.php`. `pgsql` is SQL that the example's own test runs.
const QUOTED: [&str; 7] = ["python", "rust", "ts", "ruby", "yaml", "pgsql", "php"];

fn pages() -> Vec<PathBuf> {
    let root = Path::new(env!("CHECKOUT"));
    let folders = [
        "docs",
        "docs/details",
        "docs/modules",
        "docs/older-releases",
    ]
    .map(|folder| std::fs::read_dir(root.join(folder)));
    let mut pages: Vec<PathBuf> = (folders.into_iter().flatten().flatten())
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "md"))
        .collect();
    pages.push(root.join("README.md"));
    pages.sort();
    pages
}

/// Checks whether a page is in the first part of the manual.
fn is_guide(page: &str) -> bool {
    let summary = Path::new(env!("CHECKOUT")).join("docs/SUMMARY.md");
    let summary = std::fs::read_to_string(summary).expect("the list of pages");
    let (first_part, _) = summary.split_once("# Part 2").expect("a second part");
    first_part.contains(&format!("]({})", page.trim_start_matches("docs/")))
}

#[test]
fn a_guide_fails_if_it_needs_a_superuser_or_leaves_a_complaint() {
    assert!(is_guide("docs/tutorial.md") && !is_guide("docs/details/linkup.md"));
    let page = "```sql
        CREATE TABLE p (id int PRIMARY KEY, n int);
        CREATE TABLE c (id int REFERENCES p);
        SELECT community_core.create_rollup('p', 'n', 'max(id + 1)', 'c');
        ALTER TABLE c DISABLE TRIGGER USER;
        SET community_core.min_k = 2;
        ```";
    let wrong = run_guide("page", page);
    for fault in [
        "permission denied",
        "does not announce",
        "status() is not quiet",
    ] {
        assert!(wrong.contains(fault), "{fault}: {wrong}");
    }
}

/// A test for each page, written by `pgrx-tests/build.rs`.
mod every_page_prints_what_it_says {
    use super::{Path, blocks, is_guide, run_blocks, run_guide};

    include!(concat!(env!("OUT_DIR"), "/pages.rs"));

    fn run(page: &str) {
        let file = Path::new(env!("CHECKOUT")).join(page);
        let text = std::fs::read_to_string(file).expect(page);
        let wrong = match is_guide(page) {
            true => run_guide(page, &text),
            false => run_blocks(page, &blocks(&text)),
        };
        assert!(wrong.is_empty(), "\n{wrong}");
    }
}

#[test]
fn a_wrong_output_and_a_failing_block_are_reported() {
    let page = "```sql\nSELECT 1 AS n;\n```\n```text\n2\n```\n```sql\nSELECT 1 / 0;\n```\n";
    let wrong = run_blocks("page", &blocks(page));
    assert!(wrong.contains("page:1: prints something else"), "{wrong}");
    assert!(wrong.contains("page:7: the block fails"), "{wrong}");
}

#[test]
fn a_page_that_runs_no_statement_fails() {
    for page in ["Only words.", "```sql\n-- SELECT 1;\n\\set n 1\n```\n"] {
        assert_eq!(
            run_blocks("page", &blocks(page)),
            "page: runs no statement\n"
        );
        assert_eq!(run_guide("page", page), "page: runs no statement\n");
    }
}

/// The workflows of a module, `examples/<module>/*.sql`, are scripts to copy: each runs on a new database.
#[test]
fn every_workflow_in_the_examples_runs() {
    let examples = Path::new(env!("CHECKOUT")).join("examples");
    let mut run = 0;
    for module in ["founders", "forum", "spaces", "linkup", "tenancy"] {
        for entry in std::fs::read_dir(examples.join(module))
            .into_iter()
            .flatten()
        {
            let script = entry.expect("an entry").path();
            let database = Database::with_modules(Cluster::shared(), module);
            let output = (database.cluster.program("psql"))
                .args(["-qX", "-v", "ON_ERROR_STOP=1", "-f"])
                .args([&script.display().to_string(), &database.name])
                .output()
                .expect("run psql");
            let error = String::from_utf8_lossy(&output.stderr);
            assert!(output.status.success(), "{}: {error}", script.display());
            run += 1;
        }
    }
    assert!(run > 0, "no workflow in {}", examples.display());
}

/// The page explains the script step by step, so it shows each line of it.
#[test]
fn the_page_of_linkup_shows_its_workflow() {
    let read = |name: &str| {
        let path = Path::new(env!("CHECKOUT")).join(name);
        std::fs::read_to_string(path).expect(name)
    };
    let page = read("docs/modules/linkup.md");
    let (steps, _) = page.split_once("## Tasks of the server").expect("tasks");
    let shown: String = (blocks(steps).iter())
        .map(|block| block.sql.as_str())
        .collect();
    let script = read("examples/linkup/invitation_to_contact.sql");
    let statements = |text: &str| {
        let kept =
            |line: &&str| !line.is_empty() && !line.starts_with("--") && !line.starts_with('\\');
        text.lines()
            .filter(kept)
            .map(|line| format!("{line}\n"))
            .collect::<String>()
    };
    assert_eq!(statements(&shown), statements(&script));
}

#[test]
fn the_pages_of_spaces_link_to_its_workflows() {
    let read = |path: PathBuf| std::fs::read_to_string(path).expect("a file");
    let shown: String = pages().into_iter().map(read).collect();
    let folder = Path::new(env!("CHECKOUT")).join("examples/spaces");
    for script in std::fs::read_dir(folder).expect("the folder") {
        let name = script.expect("an entry").file_name();
        let link = format!("](../../examples/spaces/{})", name.display());
        assert!(shown.contains(&link), "{link}");
    }
}

#[test]
fn the_seed_fills_every_module_and_every_verifier_finds_nothing() {
    let database = Database::after(Cluster::shared(), CREATE_EXTENSION);
    let seed = Path::new(env!("CHECKOUT")).join("examples/seed.sql");
    let output = (database.cluster.program("psql"))
        .args(["-qXAt", "-v", "ON_ERROR_STOP=1", "-f"])
        .arg(&seed)
        .args([
            "-c",
            "SELECT count(*) FROM founders.benchmark_stage_aggregates",
        ])
        .args(["-c", "SELECT count(*) FROM community_core.verify_audit()"])
        .args([
            "-c",
            "SELECT count(*) FROM community_core.verify_counters()",
        ])
        .args([
            "-c",
            "SELECT every(total_revenue > 0) FROM tenancy.customers",
        ])
        .args([
            "-c",
            "SELECT count(*) FROM linkup.linkup_participants",
            &database.name,
        ])
        .output()
        .expect("run psql");
    let printed = String::from_utf8_lossy(&output.stdout);
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(
        printed.split_whitespace().collect::<Vec<_>>(),
        ["4", "0", "0", "t", "3"],
        "{error}"
    );
}

#[test]
fn the_demo_begins_with_the_four_features_and_prints_no_empty_result() {
    let database = Database::bare(Cluster::shared());
    let script = concat!(env!("CHECKOUT"), "/examples/demo.sql");
    let arguments = ["-qX", "-v", "ON_ERROR_STOP=1", "-f", script];
    let output = database.cluster.run("psql", &arguments, &[&database.name]);
    let printed = String::from_utf8_lossy(&output.stdout);

    let mut sections = printed.split("\n== ").skip(1);
    for call in [
        "create_rollup",
        "audit_tables",
        "benchmark_table",
        "create_mutual_choice",
    ] {
        assert!(sections.next().expect(call).contains(call), "{printed}");
    }
    assert!(!printed.contains("(0 rows)"), "{printed}");
    for sentence in [
        "no difference",
        "Nothing is published",
        "no wrong counter",
        "no tampering",
    ] {
        assert!(printed.contains(sentence), "{sentence}: {printed}");
    }
}

fn without_indentation(text: &str) -> String {
    text.lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .map(|line| format!("{line}\n"))
        .collect()
}

fn programs(folder: &Path, found: &mut Vec<String>) {
    for entry in std::fs::read_dir(folder).expect("a folder of examples") {
        let path = entry.expect("an entry").path();
        if path.is_dir() && !path.ends_with("node_modules") {
            programs(&path, found);
        } else if let Ok(text) = std::fs::read_to_string(&path) {
            found.push(without_indentation(&text));
        }
    }
}

#[test]
fn programs_on_a_page_are_quoted_from_the_examples() {
    let mut examples = vec![without_indentation(include_str!("doctrine.php"))];
    let folder = Path::new(env!("CHECKOUT")).join("examples");
    programs(&folder, &mut examples);
    let mut quotes = 0;
    for page in pages() {
        let text = std::fs::read_to_string(&page).expect("the page");
        for block in text.split("\n```").skip(1).step_by(2) {
            let (language, quote) = block.split_once('\n').unwrap_or((block, ""));
            if QUOTED.contains(&language) {
                let quote = without_indentation(quote);
                let found = examples.iter().any(|example| example.contains(&quote));
                assert!(found, "{}: no example contains\n{quote}", page.display());
                quotes += 1;
            }
        }
    }
    assert!(quotes > 0, "no page quotes an example");
}

#[test]
fn the_rules_of_the_readme_need_no_module_and_no_superuser() {
    let readme = Path::new(env!("CHECKOUT")).join("README.md");
    let text = std::fs::read_to_string(readme).expect("the readme");
    let (_, rules) = text
        .split_once("Each feature takes one call.")
        .expect("the rules");
    let (rules, _) = rules.split_once("## Modules").expect("the next section");
    assert_eq!(run_guide("README.md", rules), "");
}

#[test]
fn the_readme_has_blocks_that_print() {
    let readme = pages().into_iter().find(|page| page.ends_with("README.md"));
    let text = std::fs::read_to_string(readme.expect("the readme")).expect("read it");
    assert!(blocks(&text).iter().any(|block| block.output.is_some()));
}

#[test]
#[should_panic(expected = "a text block is what the SQL block before it prints")]
fn a_text_block_after_other_words_is_refused() {
    blocks("```sql\nSELECT 1;\n```\nIt prints:\n```text\n1\n```\n");
}

#[test]
#[should_panic(expected = "a fence \"postgres\"")]
fn a_fence_that_nobody_runs_is_refused() {
    blocks("```postgres\nSELECT 1;\n```\n");
}
