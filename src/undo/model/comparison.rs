//! Checks whether rows have the values that the audit log has for them.
//!
//! Equal JSON texts are equal values. Different texts need a query, because one value can have
//! several forms: the hash that is logged for a large value, GeoJSON in older logs, or the caller's
//! spelling in `restore_row`.

use super::column::is_hash;
use super::packed_row::PackedRow;
use super::target::UndoTarget;
use crate::engines::audit::image::JSON_NULL;
use crate::engines::audit::in_entry_format;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Repeated};
use pgrx::pg_sys;
use serde_json::Value;

/// A current row, which has at least the primary key, and the JSON value to compare with it.
pub type ComparedValue<'a> = (&'a PackedRow, &'a str);

pub fn has_value(target: &UndoTarget, live: &PackedRow, name: &str, value: &str) -> bool {
    have_values(target, name, &[(live, value)])[0]
}

/// Checks for each pair whether column `name` of the row equals the value. It runs at most three
/// queries, however many rows there are.
pub fn have_values(target: &UndoTarget, name: &str, pairs: &[ComparedValue]) -> Vec<bool> {
    let column = &target.columns[name];
    let parse = |text: &str| serde_json::from_str::<Value>(text).ok();
    let is_same_text = |(live, value): &ComparedValue| match live.get(name) {
        Some(live) if live == *value => true,
        // Entries of releases up to 0.13.0 have an unmarked `null` for JSON's null too.
        Some(JSON_NULL) if *value == "null" => true,
        Some("null") => false,
        // A revert that merges the keys of a `jsonb` object spells the result without spaces.
        Some(live) if column.base_type == pg_sys::JSONBOID => {
            parse(live).is_some_and(|live| Some(live) == parse(value))
        }
        _ => false,
    };
    let mut is_equal: Vec<_> = pairs.iter().map(is_same_text).collect();
    let (hashed, plain): (Vec<usize>, Vec<usize>) = (0..pairs.len())
        .filter(|index| !is_equal[*index])
        .partition(|index| is_hash(pairs[*index].1));

    let mut found = Vec::new();
    in_entry_format(target.table.owner, || {
        let mut find_form = |form: String, indexes: &[usize]| {
            let test = format!(r#"{form} = u."audit value"::jsonb"#);
            found.extend(matching(target, pairs, indexes, &test, str::to_owned));
        };
        find_form(column.image.hash(), &hashed);
        if let Some(form) = column.image.geojson() {
            find_form(format!("({form})::jsonb"), &plain);
        }
    });

    let columns = [name.to_owned()];
    let test = format!(
        "r.{0}::text COLLATE \"C\" = (SELECT v.{0}::text FROM {1})",
        column.image.quoted,
        target.record(r#"u."audit value""#, "v", &columns)
    );
    let encode = |value: &str| target.encode(&PackedRow::from_iter([(name, value)]), &columns);
    for index in found {
        is_equal[index] = true;
    }
    let mut rest = plain;
    rest.retain(|index| !is_equal[*index]);
    for index in as_owner(target.table.owner, || {
        matching(target, pairs, &rest, &test, encode)
    }) {
        is_equal[index] = true;
    }
    is_equal
}

/// Returns those `indexes` of `pairs` for which the SQL condition `test` holds. It can use the row
/// `r`, and `u."audit value"`, which is the result of `encode` for the pair's value.
fn matching(
    target: &UndoTarget,
    pairs: &[ComparedValue],
    indexes: &[usize],
    test: &str,
    encode: impl Fn(&str) -> String,
) -> Vec<usize> {
    if indexes.is_empty() {
        return Vec::new();
    }

    // OFFSET forces one index lookup for each key, whatever the table's statistics say.
    let sql = format!(
        r#"SELECT u."audit place" FROM unnest($1, $2) WITH ORDINALITY u ("audit key", "audit value", "audit place"), {},
           LATERAL (SELECT FROM {} r WHERE {} AND {test} OFFSET 0) found"#,
        target.record(r#"u."audit key""#, "k", &target.key),
        target.name,
        target.has_key(),
    );
    let chosen = indexes.iter().map(|index| pairs[*index]);
    let (keys, values): (Vec<_>, Vec<_>) = chosen
        .map(|(live, value)| (target.encode(live, &target.key), encode(value)))
        .unzip();

    // Build the arrays inside an SPI connection, so that closing it frees their memory.
    let query = Repeated::new(&sql, keys.len());
    let places = query::connect(|_| query::values::<i64>(query, &[keys.into(), values.into()]));
    places
        .into_iter()
        .map(|place| indexes[place as usize - 1])
        .collect()
}
