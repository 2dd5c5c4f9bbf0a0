//! Supabase loads the library `safeupdate`, which refuses an UPDATE or a DELETE without WHERE, also inside a function.

use include_dir::{Dir, include_dir};

/// Returns the first words of each UPDATE and DELETE that has no WHERE of its own.
fn without_where(text: &str) -> Vec<String> {
    let spaced = ["(", ")", ";"].iter().fold(text.to_owned(), |text, sign| {
        text.replace(sign, &format!(" {sign} "))
    });
    let lines = spaced
        .lines()
        .filter(|line| !line.trim_start().starts_with(['-', '/']));
    let words: Vec<&str> = lines.flat_map(str::split_whitespace).collect();
    let begins_a_change = |rest: &&[&str]| {
        matches!(
            rest,
            ["DELETE", "FROM", ..]
                | ["UPDATE", _, "SET", ..]
                | ["UPDATE", _, _, "SET", ..]
                | ["UPDATE", _, "AS", _, "SET", ..]
        )
    };
    let changes = (0..words.len())
        .map(|start| &words[start..])
        .filter(begins_a_change);
    changes
        .filter(|rest| !has_where(rest))
        .map(|rest| rest[..3].join(" "))
        .collect()
}

fn has_where(words: &[&str]) -> bool {
    let mut depth = 0;
    for word in words {
        match (*word, depth) {
            ("WHERE", 0) => return true,
            (")" | ";", 0) => break,
            ("(", _) => depth += 1,
            (")", _) => depth -= 1,
            _ => (),
        }
    }
    false
}

#[test]
fn the_where_of_a_subquery_or_of_the_next_statement_does_not_count() {
    let text = "WITH a AS (DELETE FROM t) UPDATE u SET v = (SELECT 1 WHERE true); DELETE FROM w WHERE true";
    assert_eq!(without_where(text), ["DELETE FROM t", "UPDATE u SET"]);
}

fn texts_below(folder: &'static Dir) -> Vec<&'static str> {
    let own = folder.files().filter_map(|file| file.contents_utf8());
    own.chain(folder.dirs().flat_map(texts_below)).collect()
}

#[test]
fn each_update_and_delete_of_a_refresh_and_of_the_modules_has_a_where() {
    static SQL: Dir = include_dir!("$CARGO_MANIFEST_DIR/sql");
    let files = SQL.dirs().flat_map(texts_below);
    let texts = files.chain([include_str!("../../src/engines/benchmark/statements.rs")]);
    assert_eq!(Vec::from_iter(texts.flat_map(without_where)), [""; 0]);
}
