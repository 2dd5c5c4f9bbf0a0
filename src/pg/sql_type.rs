//! Tells pgrx which SQL type a Rust type has in the signature of a function.

/// The body of an implementation of `SqlTranslatable` for `$type`, whose SQL type is `$sql`. Import
/// all of `pgrx_sql_entity_graph::metadata` to use it.
macro_rules! sql_type {
    ($type:ty, $sql:expr) => {
        const TYPE_IDENT: &'static str = concat!(module_path!(), "::", stringify!($type));
        const TYPE_ORIGIN: TypeOrigin = TypeOrigin::External;
        const ARGUMENT_SQL: Result<SqlMappingRef, ArgumentError> = Ok(SqlMappingRef::literal($sql));
        const RETURN_SQL: Result<ReturnsRef, ReturnsError> =
            Ok(ReturnsRef::One(SqlMappingRef::literal($sql)));
    };
}
pub(super) use sql_type;
