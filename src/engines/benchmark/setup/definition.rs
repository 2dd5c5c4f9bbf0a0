//! The definition of a benchmark. It is the one row of `<name>_benchmark`, and also that table's column defaults, which
//! outlast TRUNCATE and a schema-only dump.

use super::triggers::CreatePurpose;
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::person_id::IdType;
use crate::engines::benchmark::reading::statistics;
use crate::engines::benchmark::series;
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
    /// The column with the person's id, by table.
    pub watch: Option<BTreeMap<String, String>>,
    pub minimum: Option<f64>,
    pub maximum: Option<f64>,
    pub band: i32,
    /// The source has the column `series`.
    pub has_series: bool,
    pub purpose: CreatePurpose,
}

const NEEDS_NEW_BLOCKS: &str = "
SELECT (dimensions, category, step) IS DISTINCT FROM ($1, $2, $4) OR k < $3 FROM <benchmark> WHERE one";

/// Writes the row, and returns the clauses that make it the default.
const WRITE: &str = "
INSERT INTO <benchmark> (dimensions, category, k, step, band, is_watched) VALUES ($1, $2, $3, $4, $5, $6)
ON CONFLICT (one) DO UPDATE SET (dimensions, category, k, step, band, is_watched) = ($1, $2, $3, $4, $5, $6)
RETURNING format('ALTER dimensions SET DEFAULT %L, ALTER category SET DEFAULT %L, ALTER k SET DEFAULT %L,
                  ALTER step SET DEFAULT %L, ALTER band SET DEFAULT %L, ALTER is_watched SET DEFAULT %L', $1, $2, $3, $4, $5, $6)";

/// The memory has hashes of the ids' texts, so it stays valid.
const CONVERT_IDS: &str = "
ALTER TABLE <people> ALTER subject TYPE <id> USING subject::text::<id>;
ALTER TABLE <blocks> ALTER members TYPE <id>[] USING members::text[]::<id>[];
ALTER TABLE <queue> ALTER subject TYPE <id> USING subject::text::<id>;
ALTER TABLE <withdrawn> ALTER subject TYPE <id> USING subject::text::<id>";

impl BenchmarkDefinition<'_> {
    /// Returns to what the values of a bounded measure are rounded.
    pub fn step(&self) -> Option<f64> {
        Some(statistics::step(self.minimum?, self.maximum?))
    }

    /// Returns the source's columns that make up a label: the series, then the dimensions.
    pub fn label_columns(&self) -> Vec<String> {
        let series = self.has_series.then(|| series::COLUMN.to_owned());
        series.into_iter().chain(self.dimensions.clone()).collect()
    }

    /// Returns the arguments of [`NEEDS_NEW_BLOCKS`] and [`WRITE`].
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

    /// Checks whether the existing blocks of a benchmark contradict this definition.
    pub fn invalidates_blocks(&self, name: &BenchmarkName) -> bool {
        let mut stored = name.rows(NEEDS_NEW_BLOCKS, &self.arguments(), |row| {
            row.value::<bool>(1)
        });
        stored
            .pop()
            .is_some_and(|is_other| is_other || self.has_series != name.has_series())
    }

    /// Stores the definition. Blocks that were formed under another one retire.
    pub fn store(&self, name: &BenchmarkName, id_type: IdType) {
        // Under REPEATABLE READ, this raises 40001 if a refresh has committed since the snapshot.
        query::execute_ddl(&name.sql("SELECT FROM <benchmark> FOR UPDATE"));
        if self.invalidates_blocks(name) {
            cooldown::suppress_all_blocks(name);
            let name = name.view();
            notice!("benchmark {name} has a new definition: its published people rest for 30 days");
        }
        if self.has_series != name.has_series() {
            series::switch(name);
        }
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

/// Returns a select list of the definition's defaults. Tables of release 0.2.0 have none.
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

/// Inserts the definition's row if it is missing.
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
