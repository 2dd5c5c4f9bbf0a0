//! Finds consents that do not work as a benchmark's owner expects: contradictory ones, ones in a
//! table without the benchmark's triggers, or none at all. An *answer* is a row of the consent
//! table or view, with a yes or a no in `enabled`.

use crate::engines::benchmark::objects::consent::ConsentRelation;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::error::ErrorReport;
use crate::error::benchmark as errors;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{columns, constraints, quote_ident};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use crate::pg::trees::column_origin::ColumnOrigin;
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeSet;

const CONTRADICTORY: &str = "
SELECT count(person) FROM (SELECT person FROM <answers> AS answer GROUP BY 1 HAVING bool_or(enabled) <> bool_and(enabled)) AS mixed";

/// Returns the benchmark's consent category and minimum group size k if nobody has a yes. The CASE
/// avoids reading the consents if the benchmark already has people.
const WITHOUT_CONSENT: &str = "
SELECT category, <k> FROM <benchmark>
WHERE CASE WHEN NOT EXISTS (TABLE <groups>) THEN (SELECT bool_or(enabled) IS NOT TRUE FROM <answers> AS consent) END";

const IS_OF_MODULE: &str = "
SELECT true FROM community_state.module_object WHERE origin = 'module' AND schema = $1 AND relation = $2 LIMIT 1";

/// Returns the number of people with both a yes and a no, and the warning about them. Returns
/// `None` if there are none.
pub fn contradictions(
    name: &BenchmarkName,
    consent: &ConsentRelation,
) -> Option<(i64, ErrorReport)> {
    if consent.is_keyed() {
        return None;
    }

    let people = name.rows(CONTRADICTORY, &[], |row| row.value(1)).pop();
    let people: i64 = people.filter(|people| *people > 0)?;
    let relation = consent.relation.name.to_string();
    Some((
        people,
        errors::yes_and_no(
            &name.view(),
            &relation,
            &errors::people(people),
            &latest_answers(consent),
        ),
    ))
}

/// Returns a CREATE VIEW of each person's latest answer, for a hint. Of two answers with the same
/// time, the view chooses the no.
pub fn latest_answers(consent: &ConsentRelation) -> String {
    let table = &consent.relation;
    let view = RelationName::new(
        &table.name.schema,
        &format!("latest_{}", table.name.relation),
    );
    let [subject, category, enabled] = consent.columns.all().map(quote_ident);
    let latest_first = match sequence_column(table.oid) {
        Some(column) => format!("{} DESC,", quote_ident(&column)),
        None => "/* the time of the answer DESC, */".to_owned(),
    };
    format!(
        "CREATE VIEW {view} (user_id, category, enabled) WITH (security_invoker) AS \
         SELECT DISTINCT ON ({subject}, {category}) {subject}, {category}, {enabled} FROM {} \
         ORDER BY {subject}, {category}, {latest_first} {enabled}",
        table.name
    )
}

/// Guesses the column that orders the answers in time: an integer primary key, or else the table's
/// only timestamp column that is NOT NULL or has a default.
fn sequence_column(table: Oid) -> Option<String> {
    let key = constraints::single_key_column(table).and_then(|key| columns::named(table, &key));
    let key = key.filter(|key| [pg_sys::INT4OID, pg_sys::INT8OID].contains(&key.type_oid));
    let mut times = columns::all(table);
    times.retain(|one| {
        [pg_sys::TIMESTAMPOID, pg_sys::TIMESTAMPTZOID].contains(&one.type_oid)
            && (one.not_null || one.has_default)
    });
    let only_time = if times.len() == 1 { times.pop() } else { None };
    Some(key.or(only_time)?.name)
}

/// Returns an error if the consent view reads people's ids in a table that `watch` omits, where no
/// trigger would see a withdrawal. An id column is recognized by a foreign key to a watched id
/// column, or by the name `user_id` or `userId`.
pub fn unwatched_table(name: &BenchmarkName, consent: &ConsentRelation) -> Option<ErrorReport> {
    // `benchmark_table()` has found the tables itself.
    if !consent.is_view() || consent.is_in_source_row {
        return None;
    }
    let is_unwatched =
        |table: &Oid| lookup::is_table(*table) && triggers::subject_in(*table, name).is_none();
    let mut tables = consent.inputs.relations().into_iter().filter(is_unwatched);

    tables.find_map(|table| {
        let mut keys = constraints::foreign_keys(table);
        keys.retain(|key| {
            key.referenced_names() == triggers::subject_in(key.referenced, name).as_slice()
        });
        let ids = keys.iter().flat_map(|key| key.column_names());
        let read = consent.inputs.columns_of(table)?;
        let column = ids
            .chain(["user_id", "userId"].map(String::from))
            .find(|id| read.contains(id))?;
        Some(errors::unwatched_consent(
            &name.view(),
            &RelationName::of(table)?.to_string(),
            &column,
        ))
    })
}

/// Returns a warning if nobody consents, although a table with the values has enough rows for a
/// statistic. Benchmarks that a module such as `founders` installed are exempt, because the
/// application may not use them.
pub fn nobody_consents(
    name: &BenchmarkName,
    consent: &ConsentRelation,
    values: &BTreeSet<ColumnOrigin>,
) -> Option<ErrorReport> {
    let names = [name.schema.as_str().into(), name.table.as_str().into()];
    let (category, k): (String, i64) = name
        .rows(WITHOUT_CONSENT, &[], |row| (row.value(1), row.value(2)))
        .pop()?;

    // Treat a failing query as false. The benchmark's owner may lack the privilege to read
    // `community_state.module_object`, or a table behind a view.
    let holds = |find: &dyn Fn() -> Vec<bool>| attempt(find).is_ok_and(|found| found == [true]);
    let has_rows = |table: RelationName| {
        holds(&|| {
            query::values(
                &format!("SELECT true FROM {table} OFFSET {} LIMIT 1", k - 1),
                &[],
            )
        })
    };

    let mut tables = values
        .iter()
        .filter_map(|(table, _)| RelationName::of((*table).into()));
    if holds(&|| query::values(IS_OF_MODULE, &names)) || !tables.any(has_rows) {
        return None;
    }
    if name.own_consent_view().is_some() {
        return Some(errors::nobody_has_agreed(&name.view()));
    }
    Some(errors::nobody_consents(
        &name.view(),
        &consent.relation.name.to_string(),
        &category,
    ))
}
