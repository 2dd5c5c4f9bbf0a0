//! Reads the rows of a row trigger, and changes the new row of a BEFORE trigger.

use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, PgTupleDesc, pg_sys};
use std::ffi::CStr;

/// A column as its values are stored.
#[derive(Clone, Copy)]
pub struct StoredColumn {
    pub type_oid: pg_sys::Oid,
    pub number: i16,
    pub by_value: bool,
    pub length: i16,
}

/// Copies of some values of a row, which outlive that row.
#[derive(Default)]
pub struct SavedValues(Vec<(StoredColumn, Vec<u8>)>);

pub struct TriggerTuple<'a> {
    pub(super) tuple: pg_sys::HeapTuple,
    pub(super) relation: &'a pg_sys::RelationData,
}

impl<'a> TriggerTuple<'a> {
    /// The rows before and after the event. An INSERT has no old row, a DELETE no new one.
    pub fn old_and_new(
        trigger: &'a PgTrigger<'a>,
    ) -> (Option<TriggerTuple<'a>>, Option<TriggerTuple<'a>>) {
        let data = trigger.trigger_data();
        // SAFETY: the relation of a trigger is open while the trigger runs.
        let relation = unsafe { &*data.tg_relation };
        let row = |tuple: PgHeapTuple<'a, AllocatedByPostgres>| TriggerTuple {
            tuple: tuple.into_pg(),
            relation,
        };
        (trigger.old().map(row), trigger.new().map(row))
    }

    pub fn value(&self, column: StoredColumn) -> Option<pg_sys::Datum> {
        let mut is_null = false;
        // SAFETY: the tuple is a row of the relation, whose descriptor tells where the column lies.
        let value = unsafe {
            pg_sys::heap_getattr(
                self.tuple,
                column.number.into(),
                self.relation.rd_att,
                &mut is_null,
            )
        };
        (!is_null).then_some(value)
    }

    /// Checks whether this transaction has inserted this version of a stored row, such as the old
    /// row of an UPDATE. It ignores whether the row is frozen, which a row from COPY FREEZE is at once.
    pub fn is_from_this_transaction(&self) -> bool {
        // SAFETY: the tuple has a header. TransactionIdIsCurrentTransactionId accepts any ID, and
        // only compares it with this backend's own. RI_FKey_fk_upd_check_required does the same.
        unsafe {
            let inserter = (*(*self.tuple).t_data).t_choice.t_heap.t_xmin;
            pg_sys::TransactionIdIsCurrentTransactionId(inserter)
        }
    }

    /// Returns the value of a column as T, unless it is NULL or of another type.
    pub fn get<T: FromDatum + IntoDatum + 'static>(&self, column: StoredColumn) -> Option<T> {
        // SAFETY: the value has the column's type, which `try_from_datum` compares with T.
        unsafe { T::try_from_datum(self.value(column)?, false, column.type_oid) }.ok()?
    }

    /// Returns the value of a column of any type as text.
    pub fn text(&self, column: StoredColumn) -> Option<String> {
        // SAFETY: the value has the column's type.
        Some(unsafe { crate::pg::query::record::output(self.value(column)?, column.type_oid) })
    }

    /// Returns the stored bytes of a value of variable length.
    pub fn bytes(&self, column: StoredColumn) -> Option<Vec<u8>> {
        let value = self.value(column).filter(|_| column.length == -1)?;
        // SAFETY: every value of variable length is stored as a bytea is.
        unsafe { Vec::<u8>::from_datum(value, false) }
    }

    /// The values of some columns as arguments of a statement, or `None` if one is NULL.
    pub fn arguments(&self, columns: &[StoredColumn]) -> Option<Vec<DatumWithOid<'_>>> {
        let argument = |column: &StoredColumn| {
            let value = self.value(*column)?;
            // SAFETY: the value is of the column's type and lives as long as the row.
            Some(unsafe { DatumWithOid::new(value, column.type_oid) })
        };
        columns.iter().map(argument).collect()
    }

    /// Replaces the values of these columns.
    pub fn replace(&mut self, columns: &[(StoredColumn, Option<pg_sys::Datum>)]) {
        if columns.is_empty() {
            return;
        }

        let mut numbers: Vec<_> = columns.iter().map(|(c, _)| i32::from(c.number)).collect();
        let mut values: Vec<_> = columns
            .iter()
            .map(|(_, value)| value.unwrap_or(pg_sys::Datum::null()))
            .collect();
        let mut nulls: Vec<_> = columns.iter().map(|(_, value)| value.is_none()).collect();

        // SAFETY: three arrays of one length, values of the columns' types; the new tuple copies
        // them.
        self.tuple = unsafe {
            pg_sys::heap_modify_tuple_by_cols(
                self.tuple,
                self.relation.rd_att,
                numbers.len() as i32,
                numbers.as_mut_ptr(),
                values.as_mut_ptr(),
                nulls.as_mut_ptr(),
            )
        };
    }

    pub fn save(&self, columns: &[StoredColumn]) -> SavedValues {
        let serialize = |&column: &StoredColumn| {
            let value = self.value(column);
            let is_null = value.is_none();
            let datum = value.unwrap_or(pg_sys::Datum::null());
            let length = column.length.into();
            // SAFETY: the value has the column's type, and datumSerialize writes exactly the
            // estimated number of bytes.
            unsafe {
                let size = pg_sys::datumEstimateSpace(datum, is_null, column.by_value, length);
                let mut bytes = vec![0_u8; size];
                let mut position = bytes.as_mut_ptr().cast();
                pg_sys::datumSerialize(datum, is_null, column.by_value, length, &mut position);
                (column, bytes)
            }
        };
        SavedValues(columns.iter().map(serialize).collect())
    }

    /// Replaces the saved columns that differ. They must come from a row of the same table.
    pub fn restore(&mut self, saved: &SavedValues) {
        let deserialize = |(column, bytes): &(StoredColumn, Vec<u8>)| {
            let mut position = bytes.as_ptr().cast_mut().cast();
            let mut is_null = false;
            // SAFETY: datumSerialize has written the bytes, which datumRestore only reads.
            let value = unsafe { pg_sys::datumRestore(&mut position, &mut is_null) };
            (*column, (!is_null).then_some(value))
        };
        let mut values: Vec<_> = saved.0.iter().map(deserialize).collect();
        values.retain(|(column, value)| !is_same(*column, self.value(*column), *value));
        self.replace(&values);
    }

    /// Returns the row in the form in which a trigger returns it.
    pub fn into_result(self) -> PgHeapTuple<'a, AllocatedByPostgres> {
        // SAFETY: the tuple is a row of the relation; both outlive the trigger.
        unsafe {
            let descriptor = PgTupleDesc::from_pg_unchecked(self.relation.rd_att);
            PgHeapTuple::from_heap_tuple(descriptor, self.tuple)
        }
    }
}

/// Checks whether two values of a column are stored alike, as `IS NOT DISTINCT FROM` would say of
/// all types whose equal values have one form.
pub fn is_same(column: StoredColumn, a: Option<pg_sys::Datum>, b: Option<pg_sys::Datum>) -> bool {
    let (a, b) = match (a, b) {
        (Some(a), Some(b)) => (a, b),
        (a, b) => return a.is_none() && b.is_none(),
    };
    if column.by_value || a == b {
        return a == b;
    }

    // SAFETY: both values are of the column's type, whose length says how they are stored.
    unsafe {
        match column.length {
            -1 => {
                let [a, b] =
                    [a, b].map(|value| pg_sys::pg_detoast_datum_packed(value.cast_mut_ptr()));
                pgrx::varlena::varlena_to_byte_slice(a) == pgrx::varlena::varlena_to_byte_slice(b)
            }
            -2 => CStr::from_ptr(a.cast_mut_ptr()) == CStr::from_ptr(b.cast_mut_ptr()),
            length => {
                let [a, b] = [a, b].map(|value| {
                    std::slice::from_raw_parts(value.cast_mut_ptr::<u8>(), length as usize)
                });
                a == b
            }
        }
    }
}
