//! Compares and exchanges the values of two columns of a row. Their types may differ within one
//! operator family, as they do while a migration widens one column after the other.

use crate::pg::catalog::operators;
use crate::pg::catalog::{Column, stored_column};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Datum, Oid};
use std::cmp::Ordering;

pub struct ColumnOrder {
    /// The columns for the smaller and for the larger value, each with its type modifier.
    columns: [(StoredColumn, i32); 2],
    /// The function of the operator for `second column < first column`.
    is_reversed: Oid,
    /// The function of the operator for `first column < second column`.
    is_ordered: Oid,
    collation: Oid,
}

impl ColumnOrder {
    /// Returns `None` if the columns' types do not compare.
    pub fn of(low: &Column, high: &Column) -> Option<ColumnOrder> {
        let less = operators::find(high.type_oid, low.type_oid, pg_sys::BTLessStrategyNumber)?;
        let ordered = operators::find(low.type_oid, high.type_oid, pg_sys::BTLessStrategyNumber)?;
        Some(ColumnOrder {
            columns: [low, high].map(|column| (stored_column(column), column.type_mod)),
            // SAFETY: a lookup of an operator that exists.
            is_reversed: unsafe { pg_sys::get_opcode(less) },
            // SAFETY: a lookup of an operator that exists.
            is_ordered: unsafe { pg_sys::get_opcode(ordered) },
            collation: low.collation,
        })
    }

    /// Checks whether the two columns of a row have equal values.
    pub fn are_equal(&self, row: &TriggerTuple) -> bool {
        let values = row.arguments(&self.columns.map(|(column, _)| column));
        matches!(values.as_deref(), Some([a, b]) if self.compare(a, b) == Some(Ordering::Equal))
    }

    /// Compares a value of the first column with one of the second. Returns `None` for a NULL or
    /// another type.
    pub fn compare(&self, a: &DatumWithOid, b: &DatumWithOid) -> Option<Ordering> {
        ([a.oid(), b.oid()] == self.columns.map(|(column, _)| column.type_oid)).then_some(())?;
        let (a, b) = (a.datum()?.sans_lifetime(), b.datum()?.sans_lifetime());
        // SAFETY: the values have the columns' types, which the operators take.
        let holds = |less, a, b| unsafe {
            pg_sys::OidFunctionCall2Coll(less, self.collation, a, b).value() != 0
        };
        Some(if holds(self.is_ordered, a, b) {
            Ordering::Less
        } else if holds(self.is_reversed, b, a) {
            Ordering::Greater
        } else {
            Ordering::Equal
        })
    }

    /// Swaps the two values if the first column has the larger one. `row` must belong to the
    /// columns' table.
    pub fn sort(&self, row: &mut TriggerTuple) {
        let [low, high] = self.columns;
        let (Some(a), Some(b)) = (row.value(low.0), row.value(high.0)) else {
            return;
        };
        // SAFETY: the values have the columns' types, which the operator takes.
        unsafe {
            if pg_sys::OidFunctionCall2Coll(self.is_reversed, self.collation, b, a).value() != 0 {
                row.replace(&[
                    (low.0, Some(convert(b, high, low))),
                    (high.0, Some(convert(a, low, high))),
                ]);
            }
        }
    }
}

/// Converts a value for another column, or raises the type's error if it does not fit.
///
/// # Safety
/// The value has the type of `from`.
unsafe fn convert(value: Datum, from: (StoredColumn, i32), to: (StoredColumn, i32)) -> Datum {
    if (from.0.type_oid, from.1) == (to.0.type_oid, to.1) {
        return value;
    }
    let (mut output, mut input, mut parameter) = (Oid::INVALID, Oid::INVALID, Oid::INVALID);
    // SAFETY: the output function takes the value, and the input function its text.
    unsafe {
        pg_sys::getTypeOutputInfo(from.0.type_oid, &mut output, &mut false);
        pg_sys::getTypeInputInfo(to.0.type_oid, &mut input, &mut parameter);
        pg_sys::OidInputFunctionCall(
            input,
            pg_sys::OidOutputFunctionCall(output, value),
            parameter,
            to.1,
        )
    }
}
