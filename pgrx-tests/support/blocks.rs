//! Reads the SQL blocks of a page and of a stored manual. `build.rs` uses them to decide which pages need a test.

use std::path::Path;

/// The allowed languages of code blocks. Without this list, the test would silently skip a misspelled one.
const FENCES: [&str; 13] = [
    "sql", "text", "sh", "json", "mermaid", "ini", "python", "rust", "ts", "ruby", "yaml", "pgsql",
    "php",
];

pub struct Block {
    pub line: usize,
    pub sql: String,
    pub output: Option<String>,
}

/// The ```sql blocks of a page, each with the ```text block that follows it at once, if one does.
pub fn parse(page: &str) -> Result<Vec<Block>, String> {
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
        if !FENCES.contains(&fence) {
            return Err(format!("line {line}: a fence {fence:?}"));
        }
        let mut body = String::new();
        loop {
            match lines.next() {
                Some((_, text)) if text.trim() == "```" => break,
                Some((_, text)) => body += &format!("{text}\n"),
                None => return Err(format!("line {line}: the block does not end")),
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
                _ => {
                    return Err(format!(
                        "line {line}: a text block is what the SQL block before it prints"
                    ));
                }
            },
            _ => {}
        }
        follows = fence == "sql";
    }
    Ok(found)
}

/// Replaces parts of one block of a stored manual.
struct Correction {
    line: usize,
    /// The block's statements after an upgrade step.
    sql: Option<String>,
    output: Option<String>,
}

fn corrections(list: &str) -> Vec<Correction> {
    let correction = |section: &str| {
        let (line, rest) = section.split_once('\n')?;
        let (reason, _) = rest.split_once("```")?;
        let fenced = |fence: &str| Some(rest.split_once(fence)?.1.split_once("```")?.0.to_owned());
        let correction = Correction {
            line: line.parse().ok()?,
            sql: fenced("```sql\n"),
            output: fenced("```text\n"),
        };
        let has_block = correction.sql.is_some() || correction.output.is_some();
        (has_block && !reason.trim().is_empty()).then_some(correction)
    };
    let sections = list.split("\n## Line ").skip(1);
    let expected = "a correction has a line, a reason and a block";
    sections
        .map(|section| correction(section).unwrap_or_else(|| panic!("{expected}: {section}")))
        .collect()
}

pub fn corrected_blocks(manual: &str, list: &str) -> Vec<Block> {
    let mut blocks = parse(manual).expect("a stored manual");
    for Correction { line, sql, output } in corrections(list) {
        let block = blocks.iter_mut().find(|block| block.line == line);
        let block = block.unwrap_or_else(|| panic!("no block at line {line}"));
        if let Some(sql) = sql {
            block.sql = sql;
        }
        if output.is_some() {
            block.output = output;
        }
    }
    blocks
}

/// Returns the path and the corrected blocks of each page of a stored manual. A line `# Page <path>` begins a page.
pub fn stored_pages(checkout: &Path, release: &str, version: &str) -> Vec<(String, Vec<Block>)> {
    let folder = checkout.join("pgrx-tests/releases/manual");
    let manual = std::fs::read_to_string(folder.join(format!("{release}.md"))).expect(release);
    let list = std::fs::read_to_string(folder.join(format!("corrected/{release}.md")));
    let list = list.unwrap_or_default().replace("@version@", version);
    let mut blocks = corrected_blocks(&manual, &list).into_iter().peekable();
    let mut pages = Vec::new();
    for (number, line) in (1..).zip(manual.lines()) {
        if let Some(path) = line.strip_prefix("# Page ") {
            pages.push((path.to_owned(), Vec::new()));
        } else if let Some((_, page)) = pages.last_mut() {
            page.extend(blocks.next_if(|block| block.line == number));
        }
    }
    pages
}

/// Checks whether `page` begins with the statements and outputs of `start`, however they are wrapped.
pub fn begins_with(page: &[Block], start: &[Block]) -> bool {
    let is_same = |(one, other): (&Block, &Block)| {
        one.output == other.output && one.sql.split_whitespace().eq(other.sql.split_whitespace())
    };
    page.len() >= start.len() && page.iter().zip(start).all(is_same)
}
