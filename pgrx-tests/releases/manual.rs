//! Programs keep working: the SQL blocks of each stored release's manual run, and print what they printed.
//! `manual/<version>.md` is frozen. `manual/corrected/<version>.md` lists the outputs that have changed, with reasons.

use crate::claims::support::pages::{self, Block, blocks, run_blocks};
use crate::claims::support::stored::FOLDER;

include!(concat!(env!("OUT_DIR"), "/stored_pages.rs"));

/// Returns the outputs of a list of corrections, each with the line of its block in the stored manual.
fn corrections(list: &str) -> Vec<(usize, String)> {
    let correction = |section: &str| {
        let (line, rest) = section.split_once('\n')?;
        let (reason, rest) = rest.split_once("```text\n")?;
        let (output, _) = rest.split_once("```")?;
        let line = line.parse().ok()?;
        (!reason.trim().is_empty()).then(|| (line, output.to_owned()))
    };
    let sections = list.split("\n## Line ").skip(1);
    let expected = "a correction has a line, a reason and a text block";
    sections
        .map(|section| correction(section).unwrap_or_else(|| panic!("{expected}: {section}")))
        .collect()
}

fn corrected_blocks(manual: &str, list: &str) -> Vec<Block> {
    let mut blocks = blocks(manual);
    for (line, output) in corrections(list) {
        let block = blocks.iter_mut().find(|block| block.line == line);
        let stored = block.and_then(|block| block.output.as_mut());
        let stored = stored.unwrap_or_else(|| panic!("no block with an output at line {line}"));
        *stored = output.replace("@version@", env!("EXTENSION_VERSION"));
    }
    blocks
}

fn run(version: &str, page: &str) {
    let file = format!("{FOLDER}/manual/{version}.md");
    let manual = std::fs::read_to_string(&file).expect(&file);
    let list = std::fs::read_to_string(format!("{FOLDER}/manual/corrected/{version}.md"));
    let heading = format!("# Page {page}");
    let mut lines = (1..).zip(manual.lines());
    let (start, _) = lines.find(|(_, line)| *line == heading).expect(page);
    let next = lines.find(|(_, line)| line.starts_with("# Page "));
    let end = next.map_or(usize::MAX, |(number, _)| number);

    let mut blocks = corrected_blocks(&manual, &list.unwrap_or_default());
    blocks.retain(|block| (start..end).contains(&block.line));
    assert!(!blocks.is_empty(), "{page} has no block");
    // The test of today's page runs the same statements, and expects the same outputs.
    let today = std::fs::read_to_string(format!("{}/{page}", env!("CHECKOUT")));
    if today.is_ok_and(|today| have_same_text(&blocks, &pages::blocks(&today))) {
        return;
    }
    let wrong = run_blocks(&file, &blocks);
    assert!(wrong.is_empty(), "\n{wrong}");
}

/// Statements that are only wrapped differently are the same.
fn have_same_text(one: &[Block], other: &[Block]) -> bool {
    let text = |block: &Block| {
        let words = Vec::from_iter(block.sql.split_whitespace());
        (words.join(" "), block.output.clone())
    };
    one.iter().map(text).eq(other.iter().map(text))
}

const MANUAL: &str = "```sql\nSELECT 1;\n```\n```text\n1\n```\n";

#[test]
fn a_stored_page_runs_unless_its_statements_and_outputs_are_those_of_today() {
    let is_same = |today: &str| have_same_text(&blocks(MANUAL), &blocks(today));
    assert!(is_same(&format!("Other words.\n\n{MANUAL}")));
    assert!(is_same(&MANUAL.replace("SELECT 1", "SELECT\n    1")));
    assert!(!is_same(&MANUAL.replace("SELECT 1", "SELECT 1.0")));
    assert!(!is_same(&MANUAL.replace("\n1\n", "\n2\n")));
    assert!(!is_same(""));
}

#[test]
fn a_correction_replaces_the_output_of_its_block() {
    let blocks = corrected_blocks(MANUAL, "\n## Line 1\nIt was wrong.\n```text\n2\n```\n");
    assert_eq!(blocks[0].output.as_deref(), Some("2\n"));
}

#[test]
#[should_panic(expected = "a correction has a line, a reason and a text block")]
fn a_correction_without_a_reason_is_refused() {
    corrected_blocks(MANUAL, "\n## Line 1\n\n```text\n2\n```\n");
}

#[test]
#[should_panic(expected = "no block with an output at line 2")]
fn a_correction_of_no_block_is_refused() {
    corrected_blocks(MANUAL, "\n## Line 2\nIt was wrong.\n```text\n2\n```\n");
}
