//! Warns about a declared condition that no row of its table meets. If `activity.actor_id` is
//! declared with `actor_type = 'User'` while the application writes `member`, exports and erasures
//! find none of the table's rows, and nothing else would show that.

use crate::attachment::daily::DailyCheck;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::table::Table;
use crate::attachment::{guard, store};
use crate::engines::person::map;
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::Entry;
use crate::pg::catalog::{columns, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::trees::expression::has_word;
use crate::state::module_tables;
use crate::text::secret::words;

/// `status()` itself reads at most this many rows of a table. For a larger one, it relies on the
/// daily check, whose finding lists the unmet conditions.
const SAMPLE_ROWS: i64 = 10_000;
const MOST_LISTED_VALUES: usize = 10;

pub const CHECK: DailyCheck = DailyCheck {
    name: "personal_data_condition",
    subjects: || {
        let mut tables: Vec<_> = declarations().into_iter().map(|(table, _)| table).collect();
        tables.dedup_by_key(|table| table.oid);
        tables
    },
    run: |table| {
        let own = with_condition(store::attachments::<Entry>(table.oid));
        let conditions = own.into_iter().filter_map(|(_, entry)| entry.condition);
        let unmet: Vec<_> = conditions
            .filter(|condition| !has_row(table, &table.name.to_string(), condition))
            .collect();
        CHECK.store_finding(table, &unmet);
    },
};

/// Returns the declarations with a condition on the application's tables.
fn declarations() -> Vec<(Table, Entry)> {
    with_condition(store::all::<Entry>())
}

fn with_condition(attachments: Vec<store::Attachment>) -> Vec<(Table, Entry)> {
    let mut found: Vec<_> = attachments
        .into_iter()
        .filter_map(|one| Some((one.table.clone(), one.typed::<Entry>()?.clone())))
        .collect();
    found.retain(|(table, entry)| {
        entry.condition.is_some() && entry.has_effect() && !module_tables::contains(&table.name)
    });
    found
}

fn sample(table: &Table) -> String {
    format!("(SELECT * FROM {} LIMIT {SAMPLE_ROWS})", table.name)
}

fn has_row(table: &Table, source: &str, condition: &str) -> bool {
    let sql = format!("SELECT true FROM {source} t WHERE {condition} LIMIT 1");
    as_owner(table.owner, || query::is_true(&sql, &[]))
}

/// Checks whether the table has rows, and none of them meets the condition.
fn is_unmet(table: &Table, condition: &String) -> bool {
    if has_row(table, &sample(table), condition) {
        return false;
    }
    let count = format!("SELECT count(*) FROM {} t", sample(table));
    match as_owner(table.owner, || query::value::<i64>(&count, &[])) {
        None | Some(0) => false,
        Some(SAMPLE_ROWS) => CHECK
            .finding::<Vec<String>>(table)
            .is_some_and(|all| all.contains(condition)),
        Some(_) => true,
    }
}

/// Checks whether a new declaration repeats the condition about which `status()` warns. An answer
/// of `declare_rows` does not spell out the condition, so it only keeps an earlier acceptance.
pub fn is_accepted_by_repeating(link: &Link) -> bool {
    let Some(condition) = &link.entry.condition else {
        return false;
    };
    map::declared(link.table.oid, &link.column.name).is_some_and(|old| {
        old.condition.as_ref() == Some(condition)
            && (old.accepts_unmet_condition
                || link.entry.answer.is_none() && is_unmet(&link.table, condition))
    })
}

pub fn findings() -> Vec<Finding> {
    let mut own = declarations();
    own.retain(|(table, entry)| table.is_owned_by_caller() && !entry.accepts_unmet_condition);
    guard::each(own, |(table, entry)| {
        let condition = entry.condition.as_ref()?;
        is_unmet(&table, condition).then(|| finding(&table, &entry, condition))
    })
}

fn finding(table: &Table, entry: &Entry, condition: &str) -> Finding {
    let mut detail = format!("no row meets the condition {condition}, so no export has these rows");
    let mut fixes = Vec::new();
    if let Some(column) = type_column(table, condition) {
        let column = quote_ident(&column);
        let sql = format!(
            "SELECT DISTINCT quote_literal({column}::text) FROM {} t WHERE {column} IS NOT NULL ORDER BY 1 LIMIT {MOST_LISTED_VALUES}",
            sample(table)
        );
        let values = as_owner(table.owner, || query::values::<String>(&sql, &[]));
        if !values.is_empty() {
            detail += &format!("; {column} has the values {}", values.join(", "));
        }
        for value in values {
            let calls = calls(table, entry, format!("{column} = {value}"));
            fixes.push(Fix::choice(format!("if {value} means a person"), calls));
        }
    }
    fixes.push(Fix::choice(
        "if the condition is right",
        calls(table, entry, condition.to_owned()),
    ));

    let object = format!("{}.{}", table.name, quote_ident(&entry.key()));
    Finding::warning(object, detail).with_fixes(fixes)
}

/// Returns a column of the condition that is named like `actor_type`. The values of other columns
/// may be personal, and must not appear in `status()`.
fn type_column(table: &Table, condition: &str) -> Option<String> {
    let mut names = columns::all(table.oid)
        .into_iter()
        .map(|column| column.name);
    names.find(|name| {
        let last = words(name).pop().unwrap_or_default();
        ["type", "kind", "class", "model"].contains(&last.as_str()) && has_word(condition, name)
    })
}

/// Returns the SQL that repeats the declaration with `condition`. A declaration with the answer
/// `shared` needs two calls: `declare_personal_data` sets the condition but cannot store that
/// answer, and `declare_rows` then restores the answer and keeps the condition. The first call
/// keeps the parent of `declare_parent`.
pub(super) fn calls(table: &Table, entry: &Entry, condition: String) -> String {
    let with_condition = Entry {
        condition: Some(condition),
        answer: None,
        parent: None,
        ..entry.clone()
    };
    let mut calls = vec![with_condition.create_call(table)];
    if entry.is_shared() {
        calls.push(entry.create_call(table));
    }
    let statements: Vec<_> = calls.iter().flatten().map(|call| select(call)).collect();
    statements.join("; ")
}
