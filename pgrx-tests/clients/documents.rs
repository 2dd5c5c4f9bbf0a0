//! Runs README.md and every page of docs/. A page's `sql` blocks run in order, in one session of a new database.
//! A `text` block must match psql's output for the block before it.
//! The test creates the extension first, unless the page does so itself.

use crate::claims::support::cluster::{Cluster, Database};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The allowed languages of code blocks. Without this list, the test would silently skip a misspelled one.
const FENCES: [&str; 9] = [
    "sql", "text", "sh", "json", "mermaid", "ini", "python", "rust", "ts",
];
/// Blocks of these languages are quoted from a file in examples/clients, which `make clients` runs.
const QUOTED: [&str; 3] = ["python", "rust", "ts"];

struct Block {
    line: usize,
    sql: String,
    output: Option<String>,
}

/// The ```sql blocks of a page, each with the ```text block that follows it at once, if one does.
fn blocks(page: &str) -> Vec<Block> {
    let mut found: Vec<Block> = Vec::new();
    let mut lines = page.lines().enumerate();
    // True if only blank lines have followed the last `sql` block.
    let mut follows = false;
    while let Some((number, line)) = lines.next() {
        let Some(fence) = line.trim_start().strip_prefix("```") else {
            follows = follows && line.trim().is_empty();
            continue;
        };
        let line = number + 1;
        assert!(FENCES.contains(&fence), "line {line}: a fence {fence:?}");
        let mut body = String::new();
        loop {
            match lines.next() {
                Some((_, text)) if text.trim() == "```" => break,
                Some((_, text)) => body += &format!("{text}\n"),
                None => panic!("line {line}: the block does not end"),
            }
        }
        match fence {
            "sql" => found.push(Block {
                line,
                sql: body,
                output: None,
            }),
            "text" => match found.last_mut() {
                Some(block) if follows => block.output = Some(body),
                _ => panic!("line {line}: a text block is what the SQL block before it prints"),
            },
            _ => {}
        }
        follows = fence == "sql";
    }
    found
}

/// Trailing blanks are lost in editors, and mean nothing.
fn trimmed(text: &str) -> String {
    text.lines()
        .map(str::trim_end)
        .filter(|line| !line.is_empty())
        .map(|line| format!("{line}\n"))
        .collect()
}

fn difference(directory: &Path, name: &str, says: &str, prints: &str) -> String {
    let file = |which: &str, text: &str| {
        let path = directory.join(format!("{name}.{which}"));
        std::fs::write(&path, text).expect("write a file");
        path
    };
    let output = Command::new("diff")
        .args(["-u", "--label", "the page", "--label", "psql"])
        .args([file("says", says), file("prints", prints)])
        .output()
        .expect("run diff");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Runs a page and returns its errors and output differences. Returns an empty string if it passes.
fn run_page(page: &Path) -> String {
    let name = page.display();
    let text = std::fs::read_to_string(page).expect("the page");
    let blocks = blocks(&text);
    let database = Database::bare(Cluster::shared());
    // One session runs the whole page, as a reader would. Markers separate the outputs of the blocks.
    let mut script = String::new();
    if !blocks
        .iter()
        .any(|block| block.sql.contains("CREATE EXTENSION community_core"))
    {
        script += "SET client_min_messages = warning; CREATE EXTENSION community_core; RESET client_min_messages;\n";
    }
    for (number, block) in blocks.iter().enumerate() {
        script += &format!("\\echo ---- {number}\n{}\n", block.sql);
    }
    let directory = &database.cluster.directory;
    let file = directory.join(format!("{}.sql", database.name));
    std::fs::write(&file, script).expect("write the script");
    let output = database
        .cluster
        .program("psql")
        // Pages include files by their path in the repository.
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .args(["-qX", "-v", "ON_ERROR_STOP=1", "-P", "footer=off", "-f"])
        .args([&file.display().to_string(), &database.name])
        .output()
        .expect("run psql");
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    let mut printed: Vec<&str> = printed.split("---- ").skip(1).collect();
    let mut wrong = String::new();
    if !output.status.success() {
        let line = blocks
            .get(printed.len().saturating_sub(1))
            .map_or(0, |b| b.line);
        let error = String::from_utf8_lossy(&output.stderr);
        wrong += &format!("{name}:{line}: the block fails\n{error}\n");
        printed.pop();
    }
    for (block, printed) in blocks.iter().zip(printed) {
        let prints = printed.split_once('\n').map_or("", |(_, text)| text);
        if let Some(says) = &block.output
            && trimmed(says) != trimmed(prints)
        {
            let difference =
                difference(directory, &database.name, &trimmed(says), &trimmed(prints));
            wrong += &format!(
                "{name}:{}: prints something else\n{difference}\n",
                block.line
            );
        }
    }
    wrong
}

fn pages() -> Vec<PathBuf> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut pages: Vec<PathBuf> = std::fs::read_dir(root.join("docs"))
        .expect("the folder docs")
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "md"))
        .collect();
    pages.push(root.join("README.md"));
    pages.sort();
    pages
}

#[test]
fn every_page_prints_what_it_says() {
    let mut pages = pages();
    assert!(pages.len() > 10, "{pages:?}");
    if let Ok(wanted) = std::env::var("PAGES") {
        pages.retain(|page| wanted.split(',').any(|name| page.ends_with(name)));
        assert!(!pages.is_empty(), "no page is called {wanted}");
    }
    // Two at a time: a page spends its time in the server.
    let halves = pages.split_at(pages.len() / 2);
    let run = |pages: &[PathBuf]| pages.iter().map(|page| run_page(page)).collect::<String>();
    let wrong = std::thread::scope(|scope| {
        let other = scope.spawn(|| run(halves.1));
        run(halves.0) + &other.join().expect("the other half")
    });
    assert!(wrong.is_empty(), "\n{wrong}");
}

/// The workflows of a module, `examples/<module>/*.sql`, are scripts to copy: each runs on a new database.
#[test]
fn every_workflow_in_the_examples_runs() {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples");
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
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
        std::fs::read_to_string(path).expect(name)
    };
    let shown: String = (blocks(&read("docs/linkup.md")).iter())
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
fn the_pages_of_spaces_show_its_workflows() {
    let read = |path: PathBuf| std::fs::read_to_string(path).expect("a file");
    let shown: String = pages().into_iter().map(read).collect();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/spaces");
    for script in std::fs::read_dir(folder).expect("the folder") {
        let script = script.expect("an entry").path();
        let text = read(script.clone());
        assert!(
            shown.contains(&format!("```sql\n{text}```")),
            "{}",
            script.display()
        );
    }
}

#[test]
fn the_seed_fills_every_module_and_every_verifier_finds_nothing() {
    let database = Database::bare(Cluster::shared());
    let seed = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/seed.sql");
    let script = "CREATE EXTENSION community_core";
    let output = (database.cluster.program("psql"))
        .args(["-qXAt", "-v", "ON_ERROR_STOP=1", "-c", script, "-f"])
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
    let mut examples = Vec::new();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/clients");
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
