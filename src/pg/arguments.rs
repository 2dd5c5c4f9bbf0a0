//! Types of SQL arguments. An invalid value raises a clear error, where pgrx would raise an
//! internal one.

use crate::error;
use crate::pg::OpenRelation;
use crate::pg::limited::MB;
use crate::pg::rows::jsonb_argument::JsonbArgument;
use crate::pg::sql_type::sql_type;
use pgrx::callconv::{Arg, ArgAbi};
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{FromDatum, pg_sys};
use serde_json::Value;

/// An existing relation: `regclass`. It is neither opened nor locked.
#[derive(Clone, Copy)]
pub struct Regclass(pg_sys::Oid);

impl Regclass {
    fn of(oid: pg_sys::Oid) -> Regclass {
        // SAFETY: a look into the catalog's cache; any OID is acceptable.
        if unsafe { pg_sys::get_rel_relkind(oid) } == 0 {
            error::raise(error::undefined_relation(oid.to_u32()));
        }
        Regclass(oid)
    }

    pub fn oid(self) -> pg_sys::Oid {
        self.0
    }

    /// Opens the relation for reading.
    pub fn open(self) -> OpenRelation {
        crate::pg::catalog::open_relation(self.0, pg_sys::AccessShareLock as pg_sys::LOCKMODE)
    }
}

impl FromDatum for Regclass {
    unsafe fn from_polymorphic_datum(
        datum: pg_sys::Datum,
        is_null: bool,
        _type: pg_sys::Oid,
    ) -> Option<Regclass> {
        if is_null {
            return None;
        }
        // SAFETY: a datum of type regclass is an OID.
        unsafe { pg_sys::Oid::from_datum(datum, false) }.map(Regclass::of)
    }
}

/// A `text[]` without NULLs.
pub struct Texts(pub Vec<String>);

impl FromDatum for Texts {
    unsafe fn from_polymorphic_datum(
        datum: pg_sys::Datum,
        is_null: bool,
        type_oid: pg_sys::Oid,
    ) -> Option<Texts> {
        // SAFETY: the caller guarantees that the datum is a text[].
        let texts: Vec<Option<String>> =
            unsafe { FromDatum::from_polymorphic_datum(datum, is_null, type_oid) }?;
        let whole = texts.into_iter().collect::<Option<Vec<_>>>();
        Some(Texts(
            whole.unwrap_or_else(|| error::raise(error::null_element())),
        ))
    }
}

/// A `jsonb` value whose text has at most 16 MB.
pub struct Document(pub Value);

impl FromDatum for Document {
    unsafe fn from_polymorphic_datum(
        datum: pg_sys::Datum,
        is_null: bool,
        _type: pg_sys::Oid,
    ) -> Option<Document> {
        // SAFETY: the datum is a jsonb.
        let text = unsafe { JsonbArgument::from_datum(datum, is_null) }?.text(16 * MB);
        // The text is well-formed JSON. serde_json refuses only documents that are nested too deep.
        let value = serde_json::from_str(&text);
        Some(Document(
            value.unwrap_or_else(|_| error::raise(error::too_deep())),
        ))
    }
}

macro_rules! argument {
    ($type:ident, $sql:literal) => {
        // SAFETY: the argument's SQL type is what `from_polymorphic_datum` reads.
        unsafe impl<'fcx> ArgAbi<'fcx> for $type {
            unsafe fn unbox_arg_unchecked(arg: Arg<'_, 'fcx>) -> $type {
                // SAFETY: `ArgAbi` requires the caller to pass an argument of the SQL type `$sql`.
                unsafe { arg.unbox_arg_using_from_datum() }
                    .unwrap_or_else(|| error::raise(error::null_argument($sql)))
            }
        }

        // SAFETY: `$sql` is the SQL type that `$type::from_polymorphic_datum` reads.
        unsafe impl SqlTranslatable for $type {
            sql_type!($type, $sql);
        }
    };
}

argument!(Regclass, "regclass");
argument!(Texts, "text[]");
argument!(Document, "jsonb");

/// An optional argument that a later release added to an SQL function, at the zero-based position
/// `PLACE`. Until ALTER EXTENSION UPDATE, the function is declared without it, and it is `None`.
pub struct Appended<T, const PLACE: usize>(pub Option<T>);

// SAFETY: reads the argument only if the call has it, and then it has the SQL type of T.
unsafe impl<'fcx, T: FromDatum, const PLACE: usize> ArgAbi<'fcx> for Appended<T, PLACE> {
    unsafe fn unbox_arg_unchecked(arg: Arg<'_, 'fcx>) -> Self {
        // SAFETY: the argument is read only if `nargs` includes it, and then has the SQL type of T.
        unsafe {
            let call = pg_sys::FunctionCallInfo::unbox_arg_unchecked(arg);
            Appended(
                ((*call).nargs as usize > PLACE)
                    .then(|| pgrx::pg_getarg(call, PLACE))
                    .flatten(),
            )
        }
    }

    fn is_virtual_arg() -> bool {
        true
    }
}

// SAFETY: the SQL type is that of T.
unsafe impl<T: SqlTranslatable, const PLACE: usize> SqlTranslatable for Appended<T, PLACE> {
    const TYPE_IDENT: &'static str = T::TYPE_IDENT;
    const TYPE_ORIGIN: TypeOrigin = T::TYPE_ORIGIN;
    const ARGUMENT_SQL: Result<SqlMappingRef, ArgumentError> = T::ARGUMENT_SQL;
    const RETURN_SQL: Result<ReturnsRef, ReturnsError> = T::RETURN_SQL;
}
