//! Decides what a write to one watched table can mean for a benchmark, from the columns that its views read.

use crate::engines::benchmark::consent::{Columns, ConsentRelation};
use crate::engines::benchmark::spec::{Benchmark, Holds};
use crate::pg::catalog::{self, columns, lookup};
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::trees::column_origin;
use pgrx::{PgRelation, pg_sys::Oid};
use std::collections::BTreeSet;

pub struct Relevance {
    /// The table is the consent table, and its rows show the answer.
    pub answers: Option<ConsentReader>,
    /// The columns whose change takes a query. `None` if no write does.
    rechecked_columns: Option<Vec<StoredColumn>>,
    /// The columns that can take a value out of the source by becoming NULL. `None` if not even a deleted row can.
    value_columns: Option<Vec<StoredColumn>>,
    /// A new row can end a consent, or move a person to another group.
    rechecks_inserts: bool,
}

/// The effect of a write on the people whom its row names.
#[derive(Clone, Copy, PartialEq)]
pub enum WriteEffect {
    Nothing,
    /// The row can only add a value, so the next refresh is early enough.
    Addition,
    /// The person may have withdrawn or left the group.
    Change,
    /// As `Change`, and the former person of the row may have lost a value.
    Deletion,
}

/// Reads the rows of a consent table.
pub struct ConsentReader {
    enabled: StoredColumn,
    category: StoredColumn,
    wanted: String,
    /// A key allows one row per person and category, so a no never stands beside a yes.
    is_keyed: bool,
}

impl ConsentReader {
    /// Returns `None` if a trigger cannot see the answer.
    fn of(table: &PgRelation, spec: &Benchmark, is_keyed: bool) -> Option<ConsentReader> {
        let names = Columns::of(table, Some(spec));
        let stored = |name: &str| {
            let column = catalog::column(table, name);
            (!column.is_virtual()).then(|| catalog::stored_column(&column))
        };
        Some(ConsentReader {
            enabled: stored(&names.enabled)?,
            category: stored(&names.category)?,
            wanted: spec.category.trim_end().to_owned(),
            is_keyed,
        })
    }

    /// Returns the row's yes or no, if it counts.
    pub fn read(&self, row: &TriggerTuple) -> Option<bool> {
        let answer: bool = row.get(self.enabled)?;
        if !answer && self.is_keyed {
            return None;
        }
        (row.text(self.category)?.trim_end() == self.wanted).then_some(answer)
    }
}

impl Relevance {
    pub fn of(
        table: &PgRelation,
        spec: &Benchmark,
        source: Oid,
        consent: Option<&ConsentRelation>,
        has_series: bool,
    ) -> Relevance {
        let oid = table.oid();
        let all = || {
            columns::all(oid)
                .into_iter()
                .map(|column| column.name)
                .collect::<BTreeSet<_>>()
        };
        let is_consent_table = spec.holds == Holds::Consent;
        let mut of_source = consent.and_then(|consent| consent.source_inputs.columns_of(oid));
        let of_consent = consent.and_then(|consent| {
            if consent.inputs.is_opaque {
                Some(all())
            } else {
                consent.inputs.columns_of(oid)
            }
        });
        let bears_on_consent = of_consent.is_some();
        // `watch` can name a table that the source reads in a way that its query does not show.
        let is_unknown = !is_consent_table
            && (consent.is_none_or(|consent| consent.source_inputs.is_opaque)
                || of_source.is_none() && !bears_on_consent);
        if is_unknown {
            of_source = Some(all());
        }
        let is_keyed = || consent.is_some_and(ConsentRelation::is_keyed);
        let answers = if is_consent_table {
            ConsentReader::of(table, spec, is_keyed())
        } else {
            None
        };
        let mut rechecked_columns = of_source.clone();
        if answers.is_none()
            && let Some(of_consent) = of_consent
        {
            rechecked_columns.get_or_insert_default().extend(of_consent);
        }
        let supplies_values = of_source.is_some()
            && (is_unknown || !bears_on_consent || may_hold_values(oid, source));
        let value_columns = if supplies_values { of_source } else { None };
        let stored = |names: BTreeSet<String>| {
            names
                .iter()
                .map(|name| catalog::stored_column(&catalog::column(table, name)))
                .collect::<Vec<_>>()
        };
        Relevance {
            answers,
            rechecked_columns: rechecked_columns.map(stored),
            value_columns: value_columns.map(stored),
            // With series, a new row is a new answer, which must stay cheap.
            rechecks_inserts: bears_on_consent || spec.holds == Holds::Group && !has_series,
        }
    }

    /// A WHEN clause could compare the rows, but PostgreSQL parses it for each statement.
    pub fn effect(
        &self,
        rows: &(Option<TriggerTuple>, Option<TriggerTuple>),
        is_same_person: bool,
    ) -> WriteEffect {
        let Some(rechecked_columns) = &self.rechecked_columns else {
            return WriteEffect::Nothing;
        };
        match rows {
            (None, _) if self.rechecks_inserts => WriteEffect::Change,
            (None, _) => WriteEffect::Addition,
            (Some(old), Some(new)) if is_same_person => {
                let is_kept = |one: &StoredColumn| is_same(*one, old.value(*one), new.value(*one));
                let is_emptied =
                    |one: &StoredColumn| old.value(*one).is_some() && new.value(*one).is_none();
                if rechecked_columns.iter().all(is_kept) {
                    WriteEffect::Nothing
                } else if self.value_columns.iter().flatten().any(is_emptied) {
                    WriteEffect::Deletion
                } else {
                    WriteEffect::Change
                }
            }
            _ if self.value_columns.is_some() => WriteEffect::Deletion,
            _ => WriteEffect::Change,
        }
    }
}

/// Checks whether the source computes its value from the table, or from no column at all, as a count does.
fn may_hold_values(table: Oid, source: Oid) -> bool {
    let value = lookup::column_number(source, "value");
    let origins = value
        .map(|value| column_origin::of(source, value))
        .unwrap_or_default();
    let family = [vec![table], lookup::ancestors(table)].concat();
    origins.is_empty()
        || origins
            .iter()
            .any(|(one, _)| family.contains(&Oid::from(*one)))
}
