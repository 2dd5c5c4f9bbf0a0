//! Recognizes columns that are named after one side of a pair, such as `user1_note` beside
//! `user1_id` and `user2_id`, and ids whose names are roles. Names can mislead, so the columns in
//! the option `accepted` are ignored.

use super::spec::CanonicalPair;
use crate::attachment::options::{self, OptionDefinition};
use crate::attachment::table::Table;
use crate::error::{self, pair as errors};
use crate::pg::catalog::{columns, ident_list, lookup, quote_ident, quote_literal, triggers};
use crate::text::secret;
use crate::text::words::{ACTIONS, DIRECTIONS};
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

pub const TRIGGER: &str = "zz_canonicalize_pair";

pub const ACCEPTED: OptionDefinition = OptionDefinition {
    name: "accepted",
    accepts: "columns of the table, separated by commas",
    default: None,
    description: "The columns of a canonical pair that only look as if they belonged to one of its two people, or gave them different roles. It can be set before the create call.",
    // An audit log has an option of the same name.
    applies: |table| {
        let has = |name| triggers::names_on(table).iter().any(|one| one == name);
        has(TRIGGER)
            || !accepted(table).is_empty() && !has("audit_append") && lookup::is_table(table)
    },
    parse: |list| Some(list.to_owned()),
    changed: |_, _| (),
};

/// Checks whether [`ACCEPTED`] can get this value on a table that is no canonical pair yet.
pub fn can_accept(table: Oid, list: &str) -> bool {
    lookup::is_table(table) && split(list).all(|name| lookup::column_number(table, &name).is_some())
}

fn split(list: &str) -> impl Iterator<Item = String> {
    list.split(',')
        .map(|name| name.trim().trim_matches('"').to_owned())
}

fn accepted(table: Oid) -> Vec<String> {
    options::stored(table, ACCEPTED.name).map_or_else(Vec::new, |list| split(&list).collect())
}

/// Returns the statement for a hint that adds columns to the option.
pub fn call_to_accept(table: &Table, columns: &[String]) -> String {
    let list = quote_literal(&ident_list(accepted(table.oid).iter().chain(columns)));
    format!(
        "SELECT community_core.set_option({}, 'accepted', {list})",
        table.literal()
    )
}

/// Refuses ids whose names give the two people different roles, as `blocker_id` and `blocked_id` do,
/// or the `from_person_id` and `to_person_id` of Django's `ManyToManyField("self")`.
pub fn refuse_roles(table: &Table, pair: &CanonicalPair) {
    let ids = [&pair.low, &pair.high];
    let is_role = |mark: &String| {
        DIRECTIONS.contains(&mark.as_str()) || ACTIONS.iter().any(|action| mark.starts_with(action))
    };
    if ids.iter().any(|id| marks(id, pair).iter().any(is_role))
        && !accepted(table.oid).iter().any(|name| ids.contains(&name))
    {
        let [low, high] = ids.map(|name| quote_ident(name));
        let call = call_to_accept(table, &ids.map(String::clone));
        error::raise(errors::directed_ids(
            &table.name.to_string(),
            &low,
            &high,
            &call,
        ));
    }
}

/// Returns the columns that are named after one of the two ids, such as `user1_note`, and are neither
/// generated nor accepted. A swap of the ids would give their values to the other person.
pub fn columns_of_one_side(table: &Table, pair: &CanonicalPair) -> Vec<String> {
    let accepted = accepted(table.oid);
    let all = columns::all(table.oid);
    let exists = |name: String| all.iter().any(|column| column.name == name);
    let is_of_one_side = |name: &String| {
        let ids = [&pair.low, &pair.high];
        let marks = marks(name, pair);
        // Beside `user_id` and `friend_id`, `friend_since` dates the whole friendship, and
        // `action_user_id` identifies its person whichever id is first, unless `action_friend_id`
        // exists too.
        let is_person = ids.iter().any(|id| {
            let stem = name.strip_suffix(&format!("_{id}"));
            id.ends_with("_id")
                && stem.is_some_and(|stem| !ids.iter().all(|id| exists(format!("{stem}_{id}"))))
        });
        let is_start = marks.iter().any(|mark| *name == format!("{mark}_since"));
        !marks.is_empty()
            && !is_start
            && !is_person
            && !ids.contains(&name)
            && !accepted.contains(name)
    };
    let stored = all.iter().filter(|one| one.generated.is_none());
    stored
        .map(|one| one.name.clone())
        .filter(is_of_one_side)
        .collect()
}

/// Returns the parts of the column's name that tell the pair's two ids apart.
fn marks(column: &str, pair: &CanonicalPair) -> BTreeSet<String> {
    let mut marks = &words_and_numbers(&pair.low) ^ &words_and_numbers(&pair.high);
    marks.remove("id");
    &marks & &words_and_numbers(column)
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
