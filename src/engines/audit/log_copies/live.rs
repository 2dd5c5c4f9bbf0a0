//! Looks up keys from an audit log in the audited table, as that table's owner. A key is text: one
//! value, a JSON array for several columns, or `sha256:…` if it was too long for the log.

use crate::attachment::table::Table;
use crate::engines::audit::log::in_entry_format;
use crate::engines::audit::log::insert_columns::greatest_number;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::key::{equals_sql, hashed_if, stored_sql};
use crate::engines::audit::spec::key_columns;
use crate::pg::catalog::quote_ident;
use crate::pg::limited::in_scratch_memory;
use crate::pg::query::{self, Record};
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::pg_sys::{self, Oid};
use std::collections::HashMap;

/// Returns the JSON values of `columns` for each of `keys` that still has a row in the table.
/// Columns that no longer exist are omitted.
pub fn rows(table: &Table, keys: &[String], columns: Vec<String>) -> HashMap<String, Image> {
    let mut rows = HashMap::new();
    each_row(table, keys, columns, |key, row| {
        rows.insert(key, row);
    });
    rows
}

/// Works like [`rows`], but passes each key and its row to `take`, possibly more than once.
pub fn each_row(
    table: &Table,
    keys: &[String],
    mut columns: Vec<String>,
    mut take: impl FnMut(String, Image),
) {
    columns.retain(|name| table.column(name).is_some());
    let values = columns
        .iter()
        .map(|name| format!(", to_jsonb(t.{})::text", quote_ident(name)));
    join(
        table,
        &key_columns(table.oid),
        keys,
        &String::from_iter(values),
        &mut |index, row| {
            let values =
                (2..2 + columns.len()).map(|column| row.text(column).unwrap_or("null".to_owned()));
            take(
                keys[index].clone(),
                columns.iter().cloned().zip(values).collect(),
            );
        },
    );
}

/// Checks for each of `keys` whether the table has a row with that value in `columns`.
pub fn has_keys(table: &Table, columns: &[String], keys: &[String]) -> Vec<bool> {
    let mut found = vec![false; keys.len()];
    join(table, columns, keys, "", &mut |index, _| {
        found[index] = true
    });
    found
}

/// Calls `read` for each row `t` whose `columns` match one of `keys`, with that key's index.
/// `values` is SQL that is appended to the select list, such as `, t.name`, from column 2 on.
fn join(
    table: &Table,
    columns: &[String],
    keys: &[String],
    values: &str,
    read: &mut dyn FnMut(usize, &Record),
) {
    let types: Vec<_> = columns
        .iter()
        .filter_map(|name| Some(table.column(name)?.base_type))
        .collect();
    if keys.is_empty() || types.len() < columns.len().max(1) {
        return;
    }

    let mut tests = Vec::new();
    for (index, (name, &base_type)) in columns.iter().zip(&types).enumerate() {
        let part = match columns.len() {
            1 => "k.key".to_owned(),
            _ => format!("(k.key::jsonb ->> {index})"),
        };
        tests.push(equals_sql(
            &format!("t.{}", quote_ident(name)),
            base_type,
            &part,
        ));
    }
    let by_type = format!(" WHERE {}", tests.join(" AND "));

    // The fallback compares texts, and scans the whole table. It is needed for hashed keys, and for
    // keys that cannot be cast, such as those of an earlier table with the same name.
    let whole = stored_sql(columns);
    let by_text = format!(
        ", unnest(ARRAY[{whole}, {}]) s (key) WHERE k.key = s.key",
        hashed_if("true", &whole)
    );

    let mut run = |test: &str| {
        let keys: Vec<_> = keys
            .iter()
            .map(|key| may_fit(key, &types).then_some(key.as_str()))
            .collect();
        let sql = format!(
            "SELECT k.number{values} FROM unnest($1) WITH ORDINALITY k (key, number), {} t{test}",
            table.name
        );
        query::for_each(&sql, &[keys.into()], |row| {
            read(row.required::<i64>(1) as usize - 1, row)
        });
    };

    let look_up = || {
        if keys.iter().any(|key| key.starts_with("sha256:")) {
            return run(&by_text);
        }
        let typed = attempt(|| run(&by_type));
        match typed {
            Err(failure) if is_about_values(&failure) => run(&by_text),
            Err(failure) => failure.rethrow(),
            Ok(()) => (),
        }
    };
    in_scratch_memory(|| in_entry_format(table.owner, look_up));
}

/// Cheaply rejects most keys that cannot have these types, such as a logged `42` after the primary
/// key became a uuid. Their cast would fail, and force the lookup to scan the whole table.
fn may_fit(key: &str, types: &[Oid]) -> bool {
    match *types {
        [pg_sys::UUIDOID] => uuid::Uuid::try_parse(key).is_ok(),
        [one] => greatest_number(one).is_none() || key.parse::<i64>().is_ok(),
        _ => key.starts_with('[') || key.starts_with("sha256:"),
    }
}
