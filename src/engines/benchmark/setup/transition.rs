//! Keeps a benchmark's promises while its definition changes, by a create call or by CREATE OR
//! REPLACE VIEW: a withdrawal still counts, and the owner learns what happens to published values.

use super::views;
use crate::attachment::{stored_rules, table::Table};
use crate::engines::benchmark::brackets::{edges::literal, option};
use crate::engines::benchmark::changes::cooldown::{self, CooldownCause};
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::triggers::{self, Watched};
use crate::error;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{Column, constraints, quote_ident};
use crate::pg::query::{self, Snapshot, snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::projection::Projection;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Reduces the people who may be published, and their groups, to one number. It includes the values
/// only for brackets ($1), because a block may keep a changed value anyway.
const CHECKSUM: &str = "
SELECT sum(hashtextextended(ROW(subject, dimensions, CASE WHEN $1 THEN value END)::text COLLATE \"C\", 0))::text FROM <consenting> AS source";

/// If `subject` replaces another column of the same target, checks whether their ids differ in any
/// row. This overrules [`has_other_ids`], because the triggers move to a column that takes the name
/// of theirs. Call it before `<name>_consents` is replaced, which still reads the former column.
pub fn compare_ids(name: &BenchmarkName, target: &Table, subject: &Column) -> Option<bool> {
    let former = Projection::of_view(name.own_consent_view()?)?;
    let number = former.copied_column("user_id")?;
    if former.table != target.oid || number == subject.number {
        return None;
    }
    let differs = format!(
        "SELECT bool_or({}::text COLLATE \"C\" <> {}::text) FROM {}",
        quote_ident(&lookup::column_name(target.oid, number)?),
        quote_ident(&subject.name),
        target.name
    );
    attempt_unless_locked(|| query::value(&differs, &[])).ok()?
}

/// Checks whether the triggers on `tables` would identify people by other ids than the benchmark's
/// present triggers, as after a move from `members.id` to `profiles.id`. The stored cooldowns would
/// then match nobody.
///
/// The triggers are compared because they follow renames, and outlast a dropped `<name>_source`.
pub fn has_other_ids(name: &BenchmarkName, tables: &[Watched]) -> bool {
    let mut former = id_columns(triggers::id_columns(name));
    // A copy that has taken the name of a renamed table has the same ids.
    for rule in stored_rules::all() {
        for (_, column) in (former.clone().iter()).filter(|(table, _)| *table == rule.key.table) {
            former.extend((rule.other_names.iter()).map(|table| (table.clone(), column.clone())));
        }
    }
    let current = id_columns(tables.iter().flat_map(Watched::id_columns).collect());
    !former.is_empty() && former.is_disjoint(&current)
}

/// Returns the names of the tables and columns, and of those that their foreign keys reference. A
/// key within one table, such as `partner_id`, contains the id of another person.
fn id_columns(mut columns: Vec<(Oid, String)>) -> BTreeSet<(String, String)> {
    for (table, column) in columns.clone() {
        for key in constraints::foreign_keys(table) {
            for (own, referenced) in key.column_names().into_iter().zip(key.referenced_names()) {
                if own == column && key.referenced != table {
                    columns.push((key.referenced, referenced));
                }
            }
        }
    }
    let named = |(table, column)| Some((RelationName::of(table)?.to_string(), column));
    columns.into_iter().filter_map(named).collect()
}

/// Under REPEATABLE READ, raises 40001 if people have joined, left or changed group since the
/// snapshot. No trigger of the new definition has seen those writes, and a refresh in this
/// transaction would not see them either. The caller must have locked out further writers.
pub fn require_latest_people(name: &BenchmarkName) {
    if !snapshot::is_repeatable_read() {
        return;
    }
    let has_brackets = [option::value(name).is_some().into()];
    let read =
        || attempt_unless_locked(|| query::value::<String>(&name.sql(CHECKSUM), &has_brackets));
    // `New` makes the transaction's last write visible.
    if name.read_many(|| Snapshot::New.run(|| read() != Snapshot::Latest.run(read))) {
        error::raise(error::benchmark::newer_people(&name.view()));
    }
}

pub fn source_query(name: &BenchmarkName) -> Option<String> {
    let query = views::view_text(name.oid(SOURCE)?)?;
    Some(query.trim_end_matches(';').to_owned())
}

/// Checks whether the `current` query of `<name>_source` puts a published person into another bracket
/// than the `former` one. A reader of `salary` and of `salary + 2000` would learn narrower brackets.
/// False if a query fails, so that the repair of a failing source starts no cooldown.
pub fn shifts_brackets(name: &BenchmarkName, former: &str, current: &str) -> bool {
    let compared = match option::value(name).and_then(|value| option::edges(name, &value)) {
        Some(edges) if option::may_have_published(name) => {
            // A value on the highest edge belongs to the bracket below it.
            let last = edges.all.len() - 1;
            let lower_edges = literal(&edges.all[..last]);
            let highest = edges.all[last];
            format!(
                "width_bucket(value, '{lower_edges}'::float8[]) + (value > '{highest}')::integer"
            )
        }
        // Setting the option again would end this cooldown.
        None if cooldown::has_cause(name, CooldownCause::Brackets) => "value".to_owned(),
        _ => return false,
    };
    differs(name, &compared, former, current) == Some(true)
}

/// Tells the owner if somebody's value differs between two queries of `<name>_source`, or may
/// differ. Blocks keep the former values until k of their members have changed.
pub fn report_changed_values(name: &BenchmarkName, former: &str, current: &str) {
    if cooldown::has_blocks(name) && differs(name, "value", former, current) != Some(false) {
        error::benchmark::former_values(&name.view()).report(PgLogLevel::NOTICE);
    }
}

/// Checks whether the expression `compared` differs in anybody's latest row. Returns `None` if a
/// query fails.
fn differs(name: &BenchmarkName, compared: &str, former: &str, current: &str) -> Option<bool> {
    let key = name.sql("subject::text COLLATE \"C\", dimensions[<series>] COLLATE \"C\"");
    let order = name.sql("<latest_first>");
    let [former, current] = [former, current].map(|source| {
        format!("SELECT DISTINCT ON ({key}) * FROM ({source}) AS source ORDER BY {key}, {order}")
    });
    let differs = format!(
        "SELECT count(*) > 0 FROM (
             SELECT FROM (SELECT {key}, {compared}, NULL FROM ({former}) AS source
                          UNION ALL SELECT {key}, NULL, {compared} FROM ({current}) AS source) AS version (person, series, old, new)
             GROUP BY person, series HAVING max(old) <> max(new)) AS changed"
    );
    attempt_unless_locked(|| name.read_many(|| query::is_true(&differs, &[]))).ok()
}
