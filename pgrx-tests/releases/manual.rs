//! Programs keep working: the SQL blocks of the previous release's manual run, and print what they printed.
//! `manual/<version>.md` is frozen. `manual/corrected/<version>.md` lists the outputs that have changed, with reasons.
//! `manual/guides/<version>.txt` lists the pages that were written for a database without modules.

use crate::claims::support::blocks::{begins_with, corrected_blocks, stored_pages};
use crate::claims::support::pages::{blocks, run_blocks, run_stored_guide};
use crate::claims::support::stored::FOLDER;

include!(concat!(env!("OUT_DIR"), "/stored_pages.rs"));

fn run(release: &str, page: &str) {
    let pages = stored_pages(
        env!("CHECKOUT").as_ref(),
        release,
        env!("EXTENSION_VERSION"),
    );
    let (_, blocks) = pages.iter().find(|(path, _)| path == page).expect(page);
    let file = format!("{FOLDER}/manual/{release}.md");
    let guides = std::fs::read_to_string(format!("{FOLDER}/manual/guides/{release}.txt"));
    let wrong = if guides.is_ok_and(|guides| guides.lines().any(|guide| guide == page)) {
        run_stored_guide(&file, blocks)
    } else {
        run_blocks(&file, blocks)
    };
    assert!(wrong.is_empty(), "\n{wrong}");
}

const MANUAL: &str = "```sql\nSELECT 1;\n```\n```text\n1\n```\n";

#[test]
fn a_stored_page_runs_unless_its_statements_and_outputs_are_those_of_today() {
    let is_same = |today: &str| begins_with(&blocks(today), &blocks(MANUAL));
    assert!(is_same(&format!("Other words.\n\n{MANUAL}")));
    assert!(is_same(&MANUAL.replace("SELECT 1", "SELECT\n    1")));
    assert!(!is_same(&MANUAL.replace("SELECT 1", "SELECT 1.0")));
    assert!(!is_same(&MANUAL.replace("\n1\n", "\n2\n")));
    assert!(!is_same(""));
    let other = "```sql\nSELECT 2;\n```\n";
    assert!(is_same(&format!("{MANUAL}{other}")));
    assert!(!is_same(&format!("{other}{MANUAL}")));
}

#[test]
fn a_correction_replaces_the_output_of_its_block() {
    let blocks = corrected_blocks(MANUAL, "\n## Line 1\nIt was wrong.\n```text\n2\n```\n");
    assert_eq!(blocks[0].output.as_deref(), Some("2\n"));
}

#[test]
fn an_upgrade_step_replaces_the_statements_of_its_block() {
    let blocks = corrected_blocks(MANUAL, "\n## Line 1\nA step.\n```sql\nSELECT 2 - 1;\n```\n");
    assert_eq!(blocks[0].sql, "SELECT 2 - 1;\n");
    assert_eq!(blocks[0].output.as_deref(), Some("1\n"));
}

#[test]
#[should_panic(expected = "a correction has a line, a reason and a block")]
fn a_correction_without_a_reason_is_refused() {
    corrected_blocks(MANUAL, "\n## Line 1\n\n```text\n2\n```\n");
}

#[test]
#[should_panic(expected = "no block at line 2")]
fn a_correction_of_no_block_is_refused() {
    corrected_blocks(MANUAL, "\n## Line 2\nIt was wrong.\n```text\n2\n```\n");
}
