//! Supabase loads the library `safeupdate`, which refuses an UPDATE or a DELETE without WHERE, also inside a function.

use std::path::Path;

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

fn texts_below(path: &Path) -> Vec<String> {
    match std::fs::read_dir(path) {
        Ok(entries) => (entries.flatten())
            .flat_map(|entry| texts_below(&entry.path()))
            .collect(),
        Err(_) => vec![std::fs::read_to_string(path).expect("a file")],
    }
}

#[test]
fn each_update_and_delete_of_a_refresh_and_of_the_modules_has_a_where() {
    let root = Path::new(env!("CHECKOUT"));
    let entries = std::fs::read_dir(root.join("sql")).expect("sql").flatten();
    let folders = entries
        .map(|entry| entry.path())
        .filter(|path| path.is_dir());
    let refresh = [
        "objects/statements.rs",
        "objects/layout.rs",
        "brackets/stored.rs",
        "../../installer/releases/v0_6_0.rs",
    ]
    .map(|file| root.join("src/engines/benchmark").join(file));
    let paths = folders.chain(refresh);
    let texts = Vec::from_iter(paths.flat_map(|path| texts_below(&path)));
    let found = texts.iter().flat_map(|text| without_where(text));
    assert_eq!(Vec::from_iter(found), [""; 0]);
}
