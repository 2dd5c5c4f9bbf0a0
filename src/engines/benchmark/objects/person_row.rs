//! Recognizes a benchmark in which one row, such as that of `users`, has a person's value,
//! dimensions and consent. `benchmark_table()` creates such benchmarks.
//!
//! No second row can then contradict a consent, and a trigger can tell from its own row that a
//! write removes nobody from a group. This is derived from the catalog instead of being stored,
//! because a migration can drop the unique index, and `create_benchmark()` can replace the source.

use super::consent::ConsentRelation;
use crate::attachment::table::Table;
use crate::pg::catalog::{self, columns, defaults, lookup};
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::trees::projection::Projection;
use pgrx::AnyNumeric;
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

pub struct PersonRow {
    table: Oid,
    id: String,
    /// The numbers of the columns from which the id, the consent and the dimensions are computed.
    membership: BTreeSet<i16>,
    /// The number of the value's column, or `None` if the value is an expression.
    value: Option<i16>,
    range: RangeInclusive<AnyNumeric>,
}

/// Recognizes the updates of a [`PersonRow`] that only replace the value by one within the range.
pub struct ValueUpdate {
    membership: Vec<StoredColumn>,
    value: StoredColumn,
    range: RangeInclusive<AnyNumeric>,
}

impl PersonRow {
    /// Returns `None` unless the query in the view `<name>_source` and the consent view merely
    /// project the same table, and its id has a unique index that cannot be deferred.
    pub fn of(source: Oid, consent: &ConsentRelation) -> Option<PersonRow> {
        if consent.inputs.is_opaque || consent.source_inputs.is_opaque {
            return None;
        }
        let (source, range) = Projection::under_range_test(source)?;
        let answers = Projection::of_view(consent.relation.oid)?;
        let id = source.copied_column("subject")?;
        if answers.table != source.table || answers.copied_column(&consent.columns.subject)? != id {
            return None;
        }

        // A unique index does not cover the rows of inheriting tables.
        let table = Table::of(source.table)?;
        let id = lookup::column_name(table.oid, id)?;
        if !table.unique_keys(None).contains(&[id.clone()].into()) || table.inherits() {
            return None;
        }

        let others = source.outputs.iter().filter(|one| one.name != "value");
        let inputs = others.chain(&answers.outputs).flat_map(|one| &one.inputs);
        Some(PersonRow {
            table: table.oid,
            id,
            membership: inputs.copied().collect(),
            value: source.copied_column("value"),
            range,
        })
    }

    /// Checks whether a trigger on `table`, which reads ids from `subject`, fires for these rows.
    /// The argument `watch` of `create_benchmark()` can list other tables and id columns too.
    pub fn is_watched_by(&self, table: Oid, subject: &str) -> bool {
        subject == self.id
            && (table == self.table || lookup::ancestors(table).contains(&self.table))
    }

    /// Returns the test for updates of `table`, which may be a partition with other column numbers.
    ///
    /// Returns `None` if the value is an expression. Evaluating `rent / rooms` could fail a write
    /// for which the source is never run, such as that of a person without consent. Also returns
    /// `None` if the consent or a dimension reads a system column or the whole row.
    pub fn value_update(self, table: Oid) -> Option<ValueUpdate> {
        let column = |number| columns::named(table, &lookup::column_name(self.table, number)?);
        let mut membership = Vec::new();
        for number in self.membership {
            let column = column(number)?;
            if column.is_virtual() {
                for input in defaults::inputs(table, &column) {
                    membership.push(columns::named(table, &input)?);
                }
            } else {
                membership.push(column);
            }
        }

        let mut value = column(self.value?).filter(|value| !value.is_virtual())?;
        value.type_oid = catalog::base_type(value.type_oid);
        Some(ValueUpdate {
            membership: membership.iter().map(catalog::stored_column).collect(),
            value: catalog::stored_column(&value),
            range: self.range,
        })
    }
}

impl ValueUpdate {
    pub fn matches(&self, old: &TriggerTuple, new: &TriggerTuple) -> bool {
        let is_kept = |one: &StoredColumn| is_same(*one, old.value(*one), new.value(*one));
        let is_in_range = |value| self.range.contains(&value);
        self.membership.iter().all(is_kept) && self.read_value(new).is_some_and(is_in_range)
    }

    /// Casts the value to `numeric`, so that a float near a limit is rounded as in the source view.
    /// Returns `None` for NULL, and for a type such as `money`, whose cast depends on a setting.
    fn read_value(&self, row: &TriggerTuple) -> Option<AnyNumeric> {
        match self.value.type_oid {
            pg_sys::BOOLOID => Some(i32::from(row.get::<bool>(self.value)?).into()),
            pg_sys::INT2OID => Some(row.get::<i16>(self.value)?.into()),
            pg_sys::INT4OID => Some(row.get::<i32>(self.value)?.into()),
            pg_sys::INT8OID => Some(row.get::<i64>(self.value)?.into()),
            pg_sys::FLOAT4OID => row.get::<f32>(self.value)?.try_into().ok(),
            pg_sys::FLOAT8OID => row.get::<f64>(self.value)?.try_into().ok(),
            pg_sys::NUMERICOID => row.get(self.value),
            _ => None,
        }
    }
}
