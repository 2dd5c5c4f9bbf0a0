//! Checks a table before `create_canonical_pair` swaps the ids of its existing rows, which turns
//! (2, 1) into (1, 2). Reports rows that prevent this, and columns whose meaning it may change.

use super::setup::is_ordered;
use super::sides::{directed_columns, has_direction, names_a_side, other_columns};
use super::spec::CanonicalPair;
use crate::attachment::table::Table;
use crate::error::{self, pair as errors};
use crate::pg::catalog::operators;
use crate::pg::catalog::{ident_list, quote_ident};
use crate::pg::query::{self, Snapshot};
use pgrx::PgLogLevel;

/// Raises an error for a row such as (1, 1), or for (1, 2) beside (2, 1) if swapping would violate
/// a unique key on both id columns that is neither partial nor deferrable. If the pair `is_new`,
/// also refuses a swap that loses more than the order of the ids. Must run as the table's owner.
pub fn inspect(table: &Table, pair: &CanonicalPair, less: &str, is_new: bool) {
    if is_ordered(table, &pair.low, &pair.high) {
        return;
    }

    let name = table.name.to_string();
    let [low, high] = [&pair.low, &pair.high].map(|column| quote_ident(column));
    let equal = |a: &str, b: &str| {
        let [left, right] = [a, b].map(|name| table.column(name).map(|column| column.base_type));
        let operator = left
            .zip(right)
            .and_then(|(left, right)| operators::equal(left, right));
        format!(
            "x.{} {} y.{}",
            quote_ident(a),
            operator.unwrap_or("=".to_owned()),
            quote_ident(b)
        )
    };

    // Under `UNIQUE (event, a, b)`, (1, 2) and (2, 1) collide only within one event. So also
    // compare the other columns of the shortest unique key that includes both ids.
    let mut keys = table.unique_keys(None);
    keys.retain(|key| key.contains(&pair.low) && key.contains(&pair.high));
    let scope = keys
        .iter()
        .min_by_key(|key| key.len())
        .into_iter()
        .flatten();
    let scope = scope.filter(|column| ![&pair.low, &pair.high].contains(column));
    let mirror = [equal(&pair.low, &pair.high), equal(&pair.high, &pair.low)].into_iter();
    let mirror: Vec<_> = mirror
        .chain(scope.map(|column| equal(column, column)))
        .collect();
    let has_mirror = format!(
        "EXISTS (SELECT FROM {name} y WHERE {})",
        mirror.join(" AND ")
    );

    let is_reversed = format!("x.{high} {less} x.{low}");
    let is_self = format!("NOT {is_reversed} AND NOT x.{low} {less} x.{high}");
    let find = |condition: &str| {
        let sql = format!(
            "SELECT count(*), min(format('(%s, %s)', x.{low}, x.{high})) FROM {name} x WHERE {condition} HAVING count(*) > 0"
        );
        Snapshot::Latest
            .run(|| {
                query::rows(&sql, &[], |row| {
                    (row.required::<i64>(1), row.required::<String>(2))
                })
            })
            .pop()
    };
    let twice = find(&format!("{is_reversed} AND {has_mirror}"));
    let selves = find(&is_self);

    let list = format!("SELECT * FROM {name} x WHERE {has_mirror};");
    let faults = [
        twice.as_ref().map(|(count, example)| {
            format!("pairs in both directions ({count}, such as {example})")
        }),
        selves
            .as_ref()
            .map(|(count, example)| format!("pairs with themselves ({count}, such as {example})")),
    ];
    let faults = faults
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join(" and ");

    if twice.is_some() && !keys.is_empty() {
        error::raise(errors::stored_twice(&name, &faults, &list));
    }
    if selves.is_some() {
        error::raise(errors::stored_with_itself(&name, &faults, &list));
    }
    let Some((count, example)) = find(&is_reversed) else {
        return;
    };

    let rows = format!("{count} {}", if count == 1 { "row" } else { "rows" });
    let swap =
        format!("UPDATE {name} SET {low} = {high}, {high} = {low} WHERE {high} {less} {low}");
    if is_new && twice.is_some() {
        error::raise(errors::become_equal(&name, &faults, &swap));
    }
    let directed = directed_columns(table, pair);
    if is_new && !directed.is_empty() {
        let columns = ident_list(&directed);
        error::raise(errors::columns_not_swapped(
            &name, &rows, &example, &columns, &swap,
        ));
    }
    errors::rows_swapped(&name, &rows, &example).report(PgLogLevel::WARNING);
}

/// Warns of a column without a twin, such as `friend_since`, whose name may or may not refer to one
/// of the two people.
pub fn warn_of_sides(table: &Table, pair: &CanonicalPair) {
    let mut sided = other_columns(table, pair);
    sided.retain(|column| names_a_side(column, pair));
    if !sided.is_empty() {
        errors::columns_of_one_side(&table.name.to_string(), &ident_list(&sided))
            .report(PgLogLevel::WARNING);
    }
}

/// Refuses a table that seems to need a row for each direction: one of blocks or follows, or the one
/// that Django creates for `ManyToManyField("self")`, of which it searches only one column. The CHECK
/// in each hint overrules that guess.
pub fn refuse_directions(table: &Table, pair: &CanonicalPair, less: &str) {
    let Some((low, high)) = table.column(&pair.low).zip(table.column(&pair.high)) else {
        return;
    };
    let name = table.name.to_string();
    let [first, second] = [&pair.low, &pair.high].map(|column| quote_ident(column));
    let order = format!("{first} {less} {second}");

    let are_djangos = |from: &str, to: &str| {
        let rest = from.strip_prefix("from_");
        rest.is_some() && rest == to.strip_prefix("to_")
    };
    if (are_djangos(&pair.low, &pair.high) || are_djangos(&pair.high, &pair.low))
        && other_columns(table, pair) == ["id"]
        && !table.has_check_on(&[&low, &high])
    {
        error::raise(errors::symmetrical_relation(&name, &order));
    }

    if has_direction(pair) && !is_ordered(table, &pair.low, &pair.high) {
        error::raise(errors::directed_ids(&name, &first, &second, less));
    }
}
