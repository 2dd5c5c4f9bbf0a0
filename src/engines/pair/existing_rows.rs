//! Finds the existing rows that keep a table from becoming a canonical pair. The create call never
//! turns (2, 1) into (1, 2) itself, because only the owner knows whether that loses who asked whom.

use super::setup::less;
use super::spec::CanonicalPair;
use crate::attachment::table::Table;
use crate::error::{self, pair as errors};
use crate::pg::catalog::{operators, quote_ident};
use crate::pg::query::{self, Snapshot};

/// Raises an error for a row such as (1, 1) or (2, 1). The error differs for (2, 1) beside (1, 2) if
/// swapping would violate a unique key that is neither partial nor deferrable. Must run as the
/// table's owner.
pub fn inspect(table: &Table, pair: &CanonicalPair) {
    let less = less(table, &pair.low, &pair.high).unwrap_or("<".into());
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
    if let Some((count, example)) = find(&is_reversed) {
        let swap = swap_statement(table, pair);
        error::raise(errors::reversed_rows(&name, count, &example, &swap));
    }
}

/// Returns the UPDATE that puts the smaller id first in each row.
pub fn swap_statement(table: &Table, pair: &CanonicalPair) -> String {
    let less = less(table, &pair.low, &pair.high).unwrap_or("<".into());
    let [low, high] = [&pair.low, &pair.high].map(|column| quote_ident(column));
    format!(
        "UPDATE {} SET {low} = {high}, {high} = {low} WHERE {high} {less} {low}",
        table.name
    )
}
