//! Stores the definition of a benchmark as the one row of `<name>_benchmark`. It is also stored as
//! that table's column defaults, which survive TRUNCATE and a schema-only dump.

use super::series;
use crate::engines::benchmark::arithmetic::statistics;
use crate::engines::benchmark::brackets::option;
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::options;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::triggers::CreatePurpose;
use crate::engines::benchmark::spec::Tie;
use crate::error;
use crate::pg::catalog::{self};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::collections::BTreeMap;

/// The arguments of `create_benchmark`.
#[derive(Clone)]
pub struct BenchmarkDefinition<'a> {
    pub name: &'a str,
    pub source: &'a str,
    pub dimensions: Vec<String>,
    pub category: &'a str,
    pub k: i32,
    pub consent: Option<pg_sys::Oid>,
    /// Maps each table that gets triggers, besides the consent table, to its column with the
    /// person's id, such as `users` to `id`. With `None`, every refresh reads the whole source.
    pub watch: Option<BTreeMap<String, String>>,
    /// For `benchmark_table()` over a view, the ties of each table that gets triggers, by its OID.
    /// They replace the entries of `watch`.
    pub ties: BTreeMap<u32, Vec<Tie>>,
    /// The source returns each row's consent too, in the column `CONSENT_IN_ROW`.
    pub has_consent_in_row: bool,
    pub minimum: Option<f64>,
    pub maximum: Option<f64>,
    pub band: i32,
    /// The source has a column `series`, such as a survey question, that is not a dimension.
    /// Callers pass false, and `create::create` sets it after parsing the source.
    pub has_series: bool,
    /// The name under which the view shows the series, if they are periods such as months.
    pub period: Option<&'a str>,
    /// The caller is `benchmark_brackets()`, which sets the option `brackets` next.
    pub wants_brackets: bool,
    pub purpose: CreatePurpose,
}

const NEEDS_NEW_BLOCKS: &str = "
SELECT (dimensions, category, step) IS DISTINCT FROM ($1, $2, $4) OR k < $3 FROM <benchmark> WHERE one";

/// Inserts or updates the definition's row, and returns the ALTER TABLE clauses that make its
/// values the column defaults.
const WRITE: &str = "
INSERT INTO <benchmark> (dimensions, category, k, step, band, is_watched) VALUES ($1, $2, $3, $4, $5, $6)
ON CONFLICT (one) DO UPDATE SET (dimensions, category, k, step, band, is_watched) = ($1, $2, $3, $4, $5, $6)
RETURNING format('ALTER dimensions SET DEFAULT %L, ALTER category SET DEFAULT %L, ALTER k SET DEFAULT %L,
                  ALTER step SET DEFAULT %L, ALTER band SET DEFAULT %L, ALTER is_watched SET DEFAULT %L', $1, $2, $3, $4, $5, $6)";

/// Converts the stored person ids to another type, such as from `text` to `uuid`. `<name>_memory`
/// has hashes of the ids as text, which still match if the new type prints an id in the same way.
const CONVERT_IDS: &str = "
ALTER TABLE <people> ALTER subject TYPE <id> USING subject::text::<id>;
ALTER TABLE <blocks> ALTER members TYPE <id>[] USING members::text[]::<id>[];
ALTER TABLE <queue> ALTER subject TYPE <id> USING subject::text::<id>;
ALTER TABLE <withdrawn> ALTER subject TYPE <id> USING subject::text::<id>";

impl BenchmarkDefinition<'_> {
    /// Returns the step to which values are rounded, such as 1 for a range from 0 to 100. Returns
    /// `None` without `minimum` and `maximum`.
    pub fn step(&self) -> Option<f64> {
        Some(statistics::step(self.minimum?, self.maximum?))
    }

    /// Returns the source's columns to group by: `series` if the benchmark has series, and then the
    /// dimensions.
    pub fn label_columns(&self) -> Vec<String> {
        let series = self.has_series.then(|| series::COLUMN.to_owned());
        series.into_iter().chain(self.dimensions.clone()).collect()
    }

    /// Returns the definition as the query arguments $1 to $6 of [`NEEDS_NEW_BLOCKS`] and
    /// [`WRITE`].
    fn arguments(&self) -> [DatumWithOid<'_>; 6] {
        [
            self.dimensions.clone().into(),
            self.category.into(),
            self.k.into(),
            self.step().into(),
            self.band.into(),
            self.watch.is_some().into(),
        ]
    }

    /// Checks whether all blocks must be suppressed because this definition differs from the stored
    /// one: in the dimensions, the consent category, the rounding step, having series, or a larger
    /// k.
    pub fn invalidates_blocks(&self, name: &BenchmarkName) -> bool {
        let mut stored = name.rows(NEEDS_NEW_BLOCKS, &self.arguments(), |row| {
            row.value::<bool>(1)
        });
        stored
            .pop()
            .is_some_and(|is_other| is_other || self.has_series != name.has_series())
    }

    /// Stores the definition, and adapts the tables to its series and id type. Suppresses all
    /// blocks if they are invalid under it, as after a change of the dimensions.
    pub fn store(&self, name: &BenchmarkName, id_type: IdType) {
        // Lock out refreshes. Under REPEATABLE READ, this raises 40001 if one has committed since
        // the snapshot, whose blocks this transaction would miss.
        query::execute_ddl(&name.sql("SELECT FROM <benchmark> FOR UPDATE"));
        if self.invalidates_blocks(name) {
            if cooldown::has_blocks(name) {
                error::benchmark::new_definition(&name.view()).report(PgLogLevel::NOTICE);
            }
            cooldown::suppress_all_blocks(name);
        }
        // Stored brackets can be read again, so their ids need not fit the new type.
        if name.id_type() != id_type && option::value(name).is_some() {
            cooldown::suppress_all_blocks(name);
        }
        if self.has_series != name.has_series() {
            series::switch(name);
        }
        options::store_period(name, self.period);

        for clauses in name.rows(WRITE, &self.arguments(), |row| row.value::<String>(1)) {
            query::execute_ddl(&(name.sql("ALTER TABLE <benchmark> ") + &clauses));
        }

        let convert =
            || query::execute_ddl(&name.sql(&fill_placeholder(CONVERT_IDS, "id", &id_type.name())));
        if name.id_type() != id_type && attempt_unless_locked(convert).is_err() {
            error::raise(error::benchmark::other_ids(&name.view(), &id_type.name()));
        }
    }
}

/// Returns the column defaults of `<name>_benchmark` as a select list, such as `5 AS k, …`. Returns
/// `None` for a table of release 0.2.0, whose defaults do not contain the definition.
pub fn defaults(name: &BenchmarkName) -> Option<String> {
    let table = name.oid("benchmark")?;
    let all = catalog::columns::all(table);
    if !all
        .iter()
        .any(|column| column.name == "k" && column.has_default)
    {
        return None;
    }

    let item = |column: &catalog::Column| {
        let null = || format!("NULL::{}", catalog::type_name(column.type_oid, -1));
        let value = catalog::defaults::own(table, column).unwrap_or_else(null);
        format!("{value} AS {}", catalog::quote_ident(&column.name))
    };
    Some(all.iter().map(item).collect::<Vec<_>>().join(", "))
}

/// Inserts the definition's row from the column defaults if it is missing, as after TRUNCATE.
/// Raises an error if the defaults do not contain the definition.
pub fn restore(name: &BenchmarkName) {
    if name
        .rows("SELECT one FROM <benchmark>", &[], |_| ())
        .is_empty()
    {
        if defaults(name).is_none() {
            error::raise(error::benchmark::no_definition(&name.view()));
        }
        query::execute_ddl(
            &name.sql("INSERT INTO <benchmark> DEFAULT VALUES ON CONFLICT DO NOTHING"),
        );
    }
}
