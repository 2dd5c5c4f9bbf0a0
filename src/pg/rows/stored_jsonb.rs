//! A `jsonb` that passes from a query to a function's result without being printed and parsed.

use pgrx::callconv::{BoxRet, FcInfo};
use pgrx::datum::Datum;
use pgrx::pgrx_sql_entity_graph::metadata::{
    ArgumentError, ReturnsError, ReturnsRef, SqlMappingRef, SqlTranslatable, TypeOrigin,
};
use pgrx::{IntoDatum, pg_sys, varlena};

/// The bytes behind the value's header.
#[derive(Clone)]
pub struct StoredJsonb(Vec<u8>);

impl StoredJsonb {
    /// # Safety
    /// The value is a `jsonb`.
    pub(in crate::pg) unsafe fn copy(value: pg_sys::Datum) -> StoredJsonb {
        // SAFETY: a jsonb has a variable length.
        unsafe {
            let plain = pg_sys::pg_detoast_datum_packed(value.cast_mut_ptr());
            StoredJsonb(varlena::varlena_to_byte_slice(plain).to_vec())
        }
    }
}

impl IntoDatum for StoredJsonb {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        self.0.into_datum()
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::JSONBOID
    }
}

// SAFETY: the datum has the bytes of a jsonb, as the function's declaration says.
unsafe impl BoxRet for StoredJsonb {
    unsafe fn box_into<'fcx>(self, call: &mut FcInfo<'fcx>) -> Datum<'fcx> {
        // SAFETY: as above.
        unsafe { self.0.box_into(call) }
    }
}

// SAFETY: as above.
unsafe impl SqlTranslatable for StoredJsonb {
    const TYPE_IDENT: &'static str = "community_core::StoredJsonb";
    const TYPE_ORIGIN: TypeOrigin = TypeOrigin::External;
    const ARGUMENT_SQL: Result<SqlMappingRef, ArgumentError> = Ok(SqlMappingRef::literal("jsonb"));
    const RETURN_SQL: Result<ReturnsRef, ReturnsError> =
        Ok(ReturnsRef::One(SqlMappingRef::literal("jsonb")));
}
