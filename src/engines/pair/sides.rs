//! Recognizes columns that are named after one side of a pair, such as `user1_note` beside
//! `user1_id` and `user2_id`.

use super::spec::CanonicalPair;
use crate::attachment::table::Table;
use crate::pg::catalog::{columns, constraints};
use crate::text::secret;
use pgrx::pg_sys::{DATEOID, TIMESTAMPOID, TIMESTAMPTZOID};
use std::collections::{BTreeMap, BTreeSet};

/// The beginnings of the words for what one person does to another.
const ACTIONS: [&str; 10] = [
    "block",
    "follow",
    "invit",
    "like",
    "mute",
    "receiv",
    "recipient",
    "request",
    "sender",
    "subscrib",
];

/// Checks whether the names of the ids give the two people different roles, as `blocker_id` and
/// `blocked_id` do.
pub fn has_direction(pair: &CanonicalPair) -> bool {
    let marks = &words_and_numbers(&pair.low) ^ &words_and_numbers(&pair.high);
    let is_action = |mark: &String| ACTIONS.iter().any(|action| mark.starts_with(action));
    marks.iter().any(is_action)
}

/// Returns true if `column` contains a word or number, other than `id`, that occurs in the name of
/// exactly one of the pair's ids.
pub fn names_a_side(column: &str, pair: &CanonicalPair) -> bool {
    !marks(column, pair).is_empty()
}

/// Returns two of `columns` whose names differ only in the side, such as `user1_note` and
/// `user2_note`. Beside `user_id` and `friend_id`, `note` and `friend_note` are twins too.
pub fn twins<'a>(columns: &'a [String], pair: &CanonicalPair) -> Option<[&'a String; 2]> {
    let of_ids = &words_and_numbers(&pair.low) | &words_and_numbers(&pair.high);
    let names = columns
        .iter()
        .filter(|name| !name.eq_ignore_ascii_case("id"));
    let mut earlier = BTreeMap::new();
    for name in names {
        let stem = &words_and_numbers(name) - &of_ids;
        if let Some(other) = earlier.insert(stem, name)
            && marks(other, pair) != marks(name, pair)
        {
            return Some([other, name]);
        }
    }
    None
}

/// Returns the parts of the column's name that tell the pair's two ids apart.
fn marks(column: &str, pair: &CanonicalPair) -> BTreeSet<String> {
    let mut marks = &words_and_numbers(&pair.low) ^ &words_and_numbers(&pair.high);
    marks.remove("id");
    &marks & &words_and_numbers(column)
}

/// Returns the columns that a swap leaves unchanged: all except the two ids and generated columns.
pub fn other_columns(table: &Table, pair: &CanonicalPair) -> Vec<String> {
    let mut all = columns::all(table.oid);
    all.retain(|one| one.generated.is_none() && one.name != pair.low && one.name != pair.high);
    all.into_iter().map(|column| column.name).collect()
}

/// Returns the columns whose meaning may depend on the order of the ids, as `status = 'pending'`
/// does if the first person has asked. Times and keys do not, unless they are named after a side.
pub fn directed_columns(table: &Table, pair: &CanonicalPair) -> Vec<String> {
    let mut keys: BTreeSet<_> = table.unique_keys(None).into_iter().flatten().collect();
    for key in constraints::foreign_keys(table.oid) {
        keys.extend(key.column_names());
    }
    let is_time = |name: &str| {
        let column = table.column(name);
        column.is_some_and(|one| [DATEOID, TIMESTAMPOID, TIMESTAMPTZOID].contains(&one.base_type))
    };

    let mut all = other_columns(table, pair);
    all.retain(|name| names_a_side(name, pair) || !(keys.contains(name) || is_time(name)));
    all
}

fn words_and_numbers(name: &str) -> BTreeSet<String> {
    let letters: Vec<_> = name.chars().collect();
    let mut spaced = String::new();
    for (place, letter) in letters.iter().enumerate() {
        // Separates the A from the Id in `userAId`.
        if letter.is_uppercase()
            && letters
                .get(place + 1)
                .is_some_and(|next| next.is_lowercase())
        {
            spaced.push(' ');
        }
        spaced.push(*letter);
    }

    let numbers = name.split(|letter: char| !letter.is_ascii_digit());
    let numbers = numbers
        .filter(|number| !number.is_empty())
        .map(str::to_owned);
    numbers.chain(secret::words(&spaced)).collect()
}
