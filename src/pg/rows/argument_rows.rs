//! Collects lists of arguments as rows that SQL reads by a name. The columns are called `p1`, `p2`
//! and so on.

use crate::pg::query::Connection;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use std::ffi::{CStr, CString};

/// The rows move to a temporary file beyond `work_mem`. After an ERROR, the abort frees them.
pub struct ArgumentRows {
    store: *mut pg_sys::Tuplestorestate,
    columns: pg_sys::TupleDesc,
    types: Vec<pg_sys::Oid>,
}

/// Runs `work` with an empty set of rows of these types.
pub fn with_argument_rows(types: &[pg_sys::Oid], work: impl FnOnce(&ArgumentRows)) {
    // SAFETY: each column of the description is filled, and copies its name. No statement reads the
    // store after `work`.
    unsafe {
        let columns = pg_sys::CreateTemplateTupleDesc(types.len() as i32);
        for (number, type_oid) in (1..).zip(types) {
            let name = CString::new(format!("p{number}")).unwrap_or_default();
            pg_sys::TupleDescInitEntry(columns, number, name.as_ptr(), *type_oid, -1, 0);
        }
        #[cfg(feature = "pg19")]
        pg_sys::TupleDescFinalize(columns);
        let store = pg_sys::tuplestore_begin_heap(false, false, pg_sys::work_mem);
        work(&ArgumentRows {
            store,
            columns,
            types: types.to_vec(),
        });
        pg_sys::tuplestore_end(store);
    }
}

impl ArgumentRows {
    pub fn add(&self, row: &[DatumWithOid]) {
        assert!(
            row.iter()
                .map(DatumWithOid::oid)
                .eq(self.types.iter().copied()),
            "a row has the types of its set"
        );
        let value = |one: &DatumWithOid| match one.datum() {
            Some(datum) => (datum.sans_lifetime(), false),
            None => (pg_sys::Datum::null(), true),
        };
        let (mut values, mut nulls): (Vec<_>, Vec<_>) = row.iter().map(value).unzip();
        // SAFETY: both arrays have an entry of the right type for each column. The store copies
        // them into its own memory.
        unsafe {
            pg_sys::tuplestore_putvalues(
                self.store,
                self.columns,
                values.as_mut_ptr(),
                nulls.as_mut_ptr(),
            )
        };
    }

    pub fn count(&self) -> i64 {
        // SAFETY: the store lives as long as this value.
        unsafe { pg_sys::tuplestore_tuple_count(self.store) }
    }

    /// Makes the rows readable under a name. The connection must end before the set does.
    pub fn register(&self, _connected: &Connection, name: &'static CStr) {
        // SAFETY: SPI is connected, so the entry lives as long as the connection. PostgreSQL only
        // reads the name.
        unsafe {
            let size = size_of::<pg_sys::EphemeralNamedRelationData>();
            let relation = pg_sys::palloc0(size).cast::<pg_sys::EphemeralNamedRelationData>();
            (*relation).md.name = name.as_ptr().cast_mut();
            (*relation).md.tupdesc = self.columns;
            (*relation).md.enrtype = pg_sys::EphemeralNameRelationType::ENR_NAMED_TUPLESTORE;
            (*relation).md.enrtuples = self.count() as f64;
            (*relation).reldata = self.store.cast();
            pg_sys::SPI_register_relation(relation);
        }
    }
}
