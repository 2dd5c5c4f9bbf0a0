//! Runs the `sql` blocks of a page in order, in one session of a new database.
//! A `text` block must match psql's output for the block before it.
//! The database has the extension, unless the page creates it.

use super::cluster::{Cluster, Database};
use std::path::Path;
use std::process::Command;

pub const CREATE_EXTENSION: &str = "CREATE EXTENSION community_core;";

/// The allowed languages of code blocks. Without this list, the test would silently skip a misspelled one.
const FENCES: [&str; 11] = [
    "sql", "text", "sh", "json", "mermaid", "ini", "python", "rust", "ts", "ruby", "yaml",
];

pub struct Block {
    pub line: usize,
    pub sql: String,
    pub output: Option<String>,
}

/// The ```sql blocks of a page, each with the ```text block that follows it at once, if one does.
pub fn blocks(page: &str) -> Vec<Block> {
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

/// Returns the database of a page and its script, in which markers separate the outputs of the blocks.
/// Installing the modules takes longer than most pages. So a template stands in for a first statement that does it.
fn prepare(blocks: &[Block]) -> (Database<'static>, String) {
    let numbered = blocks.iter().enumerate();
    let script: String = numbered
        .map(|(number, block)| format!("\\echo ---- {number}\n{}\n", block.sql))
        .collect();
    let creates_first = blocks[0].sql.starts_with(CREATE_EXTENSION);
    if !creates_first && script.contains(CREATE_EXTENSION.trim_end_matches(';')) {
        return (Database::bare(Cluster::shared()), script);
    }
    let script = script.replacen(CREATE_EXTENSION, "", 1);
    let database = Database::after(Cluster::shared(), CREATE_EXTENSION);
    (database, format!("LOAD 'community_core';\n{script}"))
}

/// Runs the blocks of the page `name`, and returns its errors and output differences. A page that passes has none.
pub fn run_blocks(name: &str, blocks: &[Block]) -> String {
    if blocks.is_empty() {
        return String::new();
    }
    let (database, script) = prepare(blocks);
    let directory = &database.cluster.directory;
    let file = directory.join(format!("{}.sql", database.name));
    std::fs::write(&file, script).expect("write the script");
    let output = database
        .cluster
        .program("psql")
        // Pages include files by their path in the repository.
        .current_dir(env!("CHECKOUT"))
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
