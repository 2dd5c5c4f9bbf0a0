//! Values that no function expects, for each type of an argument.

use crate::claims::security::attacker::Dice;

const CORPUS: &str = include_str!("corpus.txt");

const TABLES: [&str; 14] = [
    "'plain'",
    "'plain'",
    "'plain'",
    "'other'",
    "'parts'",
    "'part'",
    "'seen'",
    "'kept'",
    "'numbers'",
    "'plain_pkey'",
    "'\"Odd ''%I\"'",
    "'pg_class'",
    "0",
    "4294967295",
];

const NAMES: [&str; 16] = [
    "'id'",
    "'a'",
    "'b'",
    "'parent'",
    "'n'",
    "'word'",
    "'answer'",
    "'document'",
    "'person'",
    "'made_at'",
    "'ctid'",
    "'a b'",
    "'plain'",
    "'public'",
    "'delete'",
    "'none'",
];

/// Characters that mean something to one of the parsers.
const LETTERS: [char; 20] = [
    '\'', '"', '\\', '/', '%', ',', '{', '}', '[', ']', '(', ')', ':', '.', '-', '\n', '\t', 'é',
    '😀', '\u{feff}',
];

/// Returns a value as SQL.
pub fn value(kind: &str, dice: &mut Dice) -> String {
    let of = |choices: &[&str], dice: &mut Dice| dice.of(choices).to_string();
    let value = match kind {
        _ if dice.roll(8) == 0 => "NULL".to_owned(),
        "text" | "name" | "character varying" | "cstring" => text(dice),
        "jsonb" | "json" => document(dice),
        "bytea" => match dice.roll(3) {
            0 => of(&["''", "'\\x00'", "sha256('')"], dice),
            1 => "convert_to(repeat('x', 1000000), 'UTF8')".to_owned(),
            _ => format!("convert_to({}, 'UTF8')", text(dice)),
        },
        "smallint" => of(&["0", "-1", "32767", "-32768"], dice),
        "integer" => of(&["0", "-1", "1", "2147483647", "-2147483648"], dice),
        "bigint" => of(
            &[
                "0",
                "-1",
                "1",
                "9223372036854775807",
                "-9223372036854775808",
            ],
            dice,
        ),
        "double precision" | "real" => of(
            &["'NaN'", "'Infinity'", "'-Infinity'", "1e-30", "0.5", "-1"],
            dice,
        ),
        "numeric" => of(
            &["'NaN'", "'Infinity'", "-1", "0.5", "1e400", "1e-400", "0"],
            dice,
        ),
        "timestamp with time zone" | "timestamp without time zone" | "date" => of(
            &[
                "'infinity'",
                "'-infinity'",
                "'4713-01-01 BC'",
                "'epoch'",
                "'5874897-01-01'",
                "now()",
            ],
            dice,
        ),
        "interval" => of(
            &[
                "'0'",
                "'-1 year'",
                "'178000000 years'",
                "'1 microsecond'",
                "'30 days'",
            ],
            dice,
        ),
        "uuid" => of(
            &[
                "'00000000-0000-0000-0000-000000000000'",
                "'ffffffff-ffff-ffff-ffff-ffffffffffff'",
                "gen_random_uuid()",
            ],
            dice,
        ),
        "boolean" => of(&["true", "false"], dice),
        "regclass" | "oid" => of(&TABLES, dice),
        "inet" => of(&["'::/0'", "'0.0.0.0'"], dice),
        _ => return array(kind, dice),
    };
    format!("({value})::{kind}")
}

fn array(kind: &str, dice: &mut Dice) -> String {
    let Some(element) = kind.strip_suffix("[]") else {
        return format!("NULL::{kind}");
    };
    match dice.roll(6) {
        0 => format!("'{{}}'::{kind}"),
        1 => format!("'{{{{NULL}},{{NULL}}}}'::{kind}"),
        2 => format!("'[5:5]={{NULL}}'::{kind}"),
        3 => format!("array_fill({}, ARRAY[20000])", value(element, dice)),
        _ => {
            let values: Vec<_> = (0..1 + dice.roll(3))
                .map(|_| value(element, dice))
                .collect();
            format!("ARRAY[{}]::{kind}", values.join(", "))
        }
    }
}

fn text(dice: &mut Dice) -> String {
    match dice.roll(8) {
        0 => "''".to_owned(),
        1 => "repeat('x', 1000000)".to_owned(),
        2 => "repeat('(', 5000)".to_owned(),
        3 => dice.of(&NAMES).to_string(),
        _ => quoted(&changed(dice)),
    }
}

fn document(dice: &mut Dice) -> String {
    match dice.roll(80) {
        // 10 MB, in one text and in many.
        0 => "to_jsonb(repeat('x', 10000000))".to_owned(),
        1 => "(SELECT jsonb_object_agg(n, n) FROM generate_series(1, 500000) AS n)".to_owned(),
        2 => "(repeat('[', 5000) || repeat(']', 5000))".to_owned(),
        3 => dice
            .of(&[
                "'null'",
                "'{}'",
                "'[]'",
                "'\"x\"'",
                "'1e400'",
                "'[\"a\"]'",
                "'{\"a\": \"b\"}'",
            ])
            .to_string(),
        _ => {
            let text = changed(dice);
            let document = serde_json::from_str::<serde_json::Value>(&text)
                .unwrap_or_else(|_| serde_json::json!({ text.clone(): [text] }));
            quoted(&document.to_string().replace("\\u0000", ""))
        }
    }
}

/// Lines of the corpus, cut, joined and changed by chance.
fn changed(dice: &mut Dice) -> String {
    let lines: Vec<_> = CORPUS
        .lines()
        .filter(|line| !line.starts_with('#'))
        .collect();
    let mut text: Vec<char> = dice.of(&lines).replace("\\n", "\n").chars().collect();
    for _ in 0..dice.roll(6) {
        let at = dice.roll(text.len() + 1);
        match dice.roll(5) {
            0 => text.insert(at, *dice.of(&LETTERS)),
            1 => text.truncate(at),
            2 if at < text.len() => text[at] = *dice.of(&LETTERS),
            3 => text.extend(dice.of(&lines).chars()),
            _ => text.extend_from_within(at..),
        }
    }
    text.truncate(2_000);
    text.into_iter().collect()
}

fn quoted(text: &str) -> String {
    format!("E'{}'", text.replace('\\', "\\\\").replace('\'', "\\'"))
}
