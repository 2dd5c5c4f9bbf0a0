//! Runs the `sql` blocks of a page in order, in one session of a new database.
//! A `text` block must match psql's output for the block before it.
//! The database has the extension, unless the page creates it. A guide for one's own tables has stricter rules: [`run_guide`].

use super::blocks::{Block, parse};
use super::client::{run, texts};
use super::cluster::{CREATE_EXTENSION, Cluster, Database};
use std::path::Path;
use std::process::Command;

/// The superuser's step, which a guide may show. The guide's database has taken it already.
const CREATE_WITHOUT_MODULES: &str =
    "SET community_core.modules = 'none';\nCREATE EXTENSION community_core;";

pub const OWNER: &str = "guide_owner";

const COMPLAINTS: &str = "SELECT concat_ws(' | ', check_name, object, detail, hint) FROM community_core.status() WHERE level <> 'ok'";

/// Returns the `sql` blocks of a page, which must be well formed.
pub fn blocks(page: &str) -> Vec<Block> {
    parse(page).unwrap_or_else(|fault| panic!("{fault}"))
}

/// Checks whether a block has more than comments and psql's own commands.
fn has_statement(block: &Block) -> bool {
    let mut lines = block.sql.lines().map(str::trim);
    lines.any(|line| line.starts_with(char::is_alphabetic) || line.starts_with("\\i "))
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

/// Returns the script of a page, in which markers separate the outputs of the blocks.
fn script(blocks: &[Block]) -> String {
    let numbered = blocks.iter().enumerate();
    numbered
        .map(|(number, block)| format!("\\echo ---- {number}\n{}\n", block.sql))
        .collect()
}

/// Returns the database of a page and its script.
/// Installing the modules takes longer than most pages. So a template stands in for a first statement that does it.
fn prepare(blocks: &[Block]) -> (Database<'static>, String) {
    let script = script(blocks);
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
    if !blocks.iter().any(has_statement) {
        return format!("{name}: runs no statement\n");
    }
    let (database, script) = prepare(blocks);
    run_script(name, blocks, &database, "postgres", &script).wrong
}

/// Returns a database without modules that belongs to [`OWNER`], who is no superuser.
pub fn owned_database() -> Database<'static> {
    let database = Database::engines();
    let hand_over = format!(
        "DROP ROLE IF EXISTS {OWNER}; CREATE ROLE {OWNER} LOGIN CREATEROLE; ALTER DATABASE {} OWNER TO {OWNER}",
        database.name
    );
    run(&mut database.connect(), &hand_over);
    database
}

/// As [`run_blocks`], in the database and with the role of a guide.
pub fn run_stored_guide(name: &str, blocks: &[Block]) -> String {
    let script = script(blocks).replacen(CREATE_WITHOUT_MODULES, "", 1);
    run_script(name, blocks, &owned_database(), OWNER, &script).wrong
}

/// Runs a guide as its reader does: in a fresh session of [`OWNER`]. A notice or a warning is a fault, unless the page
/// speaks of one. So is each complaint of `status()` after the page and one `maintain()`.
pub fn run_guide(name: &str, page: &str) -> String {
    let blocks = blocks(page);
    if !blocks.iter().any(has_statement) {
        return format!("{name}: runs no statement\n");
    }
    let database = owned_database();
    let script = script(&blocks).replacen(CREATE_WITHOUT_MODULES, "", 1);
    let PageRun {
        mut wrong,
        messages,
    } = run_script(name, &blocks, &database, OWNER, &script);
    if script.contains("/dev/null") {
        wrong += &format!("{name}: hides an output in a way that works only in psql\n");
    }
    for (level, word) in [("NOTICE:", "notice"), ("WARNING:", "warn")] {
        if !page.to_lowercase().contains(word) {
            let unannounced = messages.lines().filter(|line| line.contains(level));
            wrong.extend(unannounced.map(|line| format!("{name}: does not announce {line}\n")));
        }
    }
    let mut owner = database.cluster.connect(&database.name, OWNER);
    run(&mut owner, "CALL community_core.maintain()");
    for complaint in texts(&mut owner, COMPLAINTS) {
        wrong += &format!("{name}: status() is not quiet: {complaint}\n");
    }
    wrong
}

struct PageRun {
    /// The errors and the differences in output.
    wrong: String,
    /// The standard error of psql.
    messages: String,
}

fn run_script(
    name: &str,
    blocks: &[Block],
    database: &Database,
    user: &str,
    script: &str,
) -> PageRun {
    let directory = &database.cluster.directory;
    let file = directory.join(format!("{}.sql", database.name));
    std::fs::write(&file, script).expect("write the script");
    let output = database
        .cluster
        .program("psql")
        .env("PGUSER", user)
        // Pages include files by their path in the repository.
        .current_dir(env!("CHECKOUT"))
        .args(["-qX", "-v", "ON_ERROR_STOP=1", "-P", "footer=off", "-f"])
        .args([&file.display().to_string(), &database.name])
        .output()
        .expect("run psql");
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    let mut printed: Vec<&str> = printed.split("---- ").skip(1).collect();
    let messages = String::from_utf8_lossy(&output.stderr).into_owned();
    let mut wrong = String::new();
    if !output.status.success() {
        let line = blocks
            .get(printed.len().saturating_sub(1))
            .map_or(0, |b| b.line);
        wrong += &format!("{name}:{line}: the block fails\n{messages}\n");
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
    PageRun { wrong, messages }
}
