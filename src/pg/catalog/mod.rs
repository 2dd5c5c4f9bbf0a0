//! Looks up tables, columns, types and roles, and quotes their names.
//!
//! This file has the common lookups. [`lookup`], [`columns`], [`constraints`], [`types`] and
//! [`triggers`] read more, mostly through PostgreSQL's caches or [`scan`], which need no query
//! plan. Triggers keep the results in a [`trigger_cache`] until [`invalidation`] reports a change.
//! [`alter`] and [`side_table`] write the catalog.

pub mod alter;
mod called_functions;
pub mod citus;
pub mod column_value;
pub mod columns;
pub mod constraints;
pub mod defaults;
pub mod emptied_tables;
pub mod estimate;
pub mod indexes;
pub mod invalidation;
pub mod lookup;
pub mod operators;
pub mod scan;
pub mod schema_cache;
pub mod side_table;
pub mod trigger_cache;
pub mod trigger_path;
pub mod triggers;
pub mod types;
pub mod unpinned;
pub mod view_columns;

pub use columns::Column;

use crate::error;
use crate::pg::OpenRelation;
use crate::pg::context::with_standard_sql;
use crate::pg::rows::row::StoredColumn;
use pgrx::pg_sys;
use pgrx::prelude::*;
use std::ffi::{CStr, CString};

/// Returns the name as SQL writes it, with quotes only if it needs them.
pub fn quote_ident(name: &str) -> String {
    with_standard_sql(|| pgrx::spi::quote_identifier(name))
}

/// Returns `schema.name` as SQL writes it.
pub fn quote_qualified(schema: &str, name: &str) -> String {
    format!("{}.{}", quote_ident(schema), quote_ident(name))
}

pub fn quote_literal(text: &str) -> String {
    pgrx::spi::quote_literal(text)
}

/// Returns the names as SQL lists them, such as `id, "order"`.
pub fn ident_list(names: impl IntoIterator<Item: AsRef<str>>) -> String {
    quoted_list(names, quote_ident)
}

/// Returns the texts as a list of SQL literals, such as `'a', 'b'`.
pub fn literal_list(texts: impl IntoIterator<Item: AsRef<str>>) -> String {
    quoted_list(texts, quote_literal)
}

fn quoted_list(items: impl IntoIterator<Item: AsRef<str>>, quote: fn(&str) -> String) -> String {
    let quoted = items.into_iter().map(|item| quote(item.as_ref()));
    quoted.collect::<Vec<_>>().join(", ")
}

/// Returns the quoted `schema.table`, whatever the search path is.
pub fn qualified_name(relation: &OpenRelation) -> String {
    quote_qualified(&relation.namespace(), &relation.name())
}

/// Finds a relation. The current user needs no USAGE privilege on the schema.
pub fn find(schema: &str, name: &str) -> Option<pg_sys::Oid> {
    find_named(&CString::new(schema).ok()?, &CString::new(name).ok()?)
}

/// Finds a relation by C strings, without checking privileges.
pub fn find_named(schema: &CStr, name: &CStr) -> Option<pg_sys::Oid> {
    // SAFETY: both names are NUL-terminated, and both lookups answer InvalidOid for what is not
    // there.
    let oid = unsafe {
        let schema = pg_sys::get_namespace_oid(schema.as_ptr(), true);
        pg_sys::get_relname_relid(name.as_ptr(), schema)
    };
    (oid != pg_sys::InvalidOid).then_some(oid)
}

/// Opens an ordinary or partitioned table for reading.
pub fn open(table: pg_sys::Oid) -> OpenRelation {
    open_table(table, pg_sys::AccessShareLock as pg_sys::LOCKMODE)
}

/// Opens a relation, or returns `None` if it was dropped, also while this session waited for the
/// lock.
pub fn try_open(oid: pg_sys::Oid, lock: pg_sys::LOCKMODE) -> Option<OpenRelation> {
    // SAFETY: any OID is acceptable. The first lock keeps the relation from being dropped until the
    // second is taken, which the result gives back when it is dropped.
    unsafe {
        let first = pg_sys::try_relation_open(oid, lock);
        first.as_ref()?;
        let relation = OpenRelation::with_lock(oid, lock);
        pg_sys::relation_close(first, lock);
        Some(relation)
    }
}

/// Opens a relation with `lock`, or raises 42P01 if it was dropped.
pub fn open_relation(oid: pg_sys::Oid, lock: pg_sys::LOCKMODE) -> OpenRelation {
    try_open(oid, lock).unwrap_or_else(|| error::raise(error::undefined_relation(oid.to_u32())))
}

/// Opens an ordinary or partitioned table with `lock`, or raises 42809.
pub fn open_table(oid: pg_sys::Oid, lock: pg_sys::LOCKMODE) -> OpenRelation {
    let relation = open_relation(oid, lock);
    if !(relation.is_table() || relation.is_partitioned_table()) {
        error::raise(error::not_a_table(&qualified_name(&relation)));
    }
    relation
}

/// Checks whether `role` owns the relation, inherits its owner's privileges, or is a superuser.
pub fn is_owner(relation: &OpenRelation, role: pg_sys::Oid) -> bool {
    let owner = owner(relation);
    // SAFETY: has_privs_of_role reads the role catalog; any two OIDs are acceptable.
    unsafe { pg_sys::has_privs_of_role(role, owner) }
}

pub fn owner(relation: &OpenRelation) -> pg_sys::Oid {
    // SAFETY: rd_rel of an open relation points to its pg_class row.
    unsafe { (*(*relation.as_ptr()).rd_rel).relowner }
}

/// Raises 42501 unless the current user owns the table.
pub fn require_owner(relation: &OpenRelation) {
    // SAFETY: GetUserId only reads backend state.
    if !is_owner(relation, unsafe { pg_sys::GetUserId() }) {
        error::raise(error::not_owner(&qualified_name(relation)));
    }
}

/// Raises 42809 unless the relation is a table, and 42501 unless the current user owns it. Keeps no
/// lock.
pub fn require_own_table(table: pg_sys::Oid) {
    require_owner(&open(table));
}

/// Returns a column, or raises 42703 with its name and the table's.
pub fn column(relation: &OpenRelation, name: &str) -> Column {
    relation
        .tuple_desc()
        .iter()
        .find(|attribute| !attribute.is_dropped() && attribute.name() == name)
        .map(|attribute| Column::of(&attribute))
        .unwrap_or_else(|| error::raise(error::undefined_column(&qualified_name(relation), name)))
}

pub fn has_column(relation: &OpenRelation, name: &str) -> bool {
    let columns = relation.tuple_desc();
    columns
        .iter()
        .any(|column| !column.is_dropped() && column.name() == name)
}

/// Returns the type that a domain is based on, or else the type itself.
pub fn base_type(type_oid: pg_sys::Oid) -> pg_sys::Oid {
    // SAFETY: a lookup in the catalog's cache, which raises an ordinary ERROR for an unknown type.
    unsafe { pg_sys::getBaseType(type_oid) }
}

/// Returns a type as SQL writes it, such as `numeric(5,2)`.
pub fn type_name(type_oid: pg_sys::Oid, type_mod: i32) -> String {
    // SAFETY: format_type_extended returns a palloc'ed NUL-terminated string, or raises an ordinary
    // ERROR for an unknown type.
    unsafe {
        let name = pg_sys::format_type_extended(
            type_oid,
            type_mod,
            (pg_sys::FORMAT_TYPE_TYPEMOD_GIVEN | pg_sys::FORMAT_TYPE_FORCE_QUALIFY) as u16,
        );
        CStr::from_ptr(name).to_string_lossy().into_owned()
    }
}

/// Returns a type as SQL writes it, with its schema unless that is `pg_catalog`.
pub fn short_type_name(type_oid: pg_sys::Oid, type_mod: i32) -> String {
    let name = type_name(type_oid, type_mod);
    name.strip_prefix("pg_catalog.").unwrap_or(&name).to_owned()
}

/// Returns how the column's values are stored.
pub fn stored_column(column: &Column) -> StoredColumn {
    let (mut length, mut by_value) = (0, false);
    // SAFETY: a lookup in the type cache that raises an ordinary ERROR for an unknown type.
    unsafe { pg_sys::get_typlenbyval(column.type_oid, &mut length, &mut by_value) };
    StoredColumn {
        type_oid: column.type_oid,
        number: column.number,
        by_value,
        length,
    }
}

pub fn current_user() -> pg_sys::Oid {
    // SAFETY: reads backend state.
    unsafe { pg_sys::GetUserId() }
}

pub fn role(name: &CStr) -> Option<pg_sys::Oid> {
    // SAFETY: the name is NUL-terminated, and a missing role gives InvalidOid.
    let oid = unsafe { pg_sys::get_role_oid(name.as_ptr(), true) };
    (oid != pg_sys::InvalidOid).then_some(oid)
}

/// Checks whether `member` has the privileges of `role`; a superuser has everybody's.
pub fn has_privileges_of(member: pg_sys::Oid, role: pg_sys::Oid) -> bool {
    // SAFETY: reads the role catalog; any two OIDs are acceptable.
    unsafe { pg_sys::has_privs_of_role(member, role) }
}

/// Checks whether the current user may SELECT from the relation.
pub fn may_select(relation: pg_sys::Oid) -> bool {
    // SAFETY: reads the access list of a relation; any OID is acceptable.
    let access = unsafe {
        pg_sys::pg_class_aclcheck(
            relation,
            current_user(),
            pg_sys::ACL_SELECT as pg_sys::AclMode,
        )
    };
    access == pg_sys::AclResult::ACLCHECK_OK
}

/// Checks whether the current user has been granted SELECT on this single column.
pub fn may_select_column(relation: pg_sys::Oid, number: i16) -> bool {
    let select = pg_sys::ACL_SELECT as pg_sys::AclMode;
    // SAFETY: reads the access list of a column, and raises an ordinary ERROR for an unknown one.
    let access = unsafe { pg_sys::pg_attribute_aclcheck(relation, number, current_user(), select) };
    access == pg_sys::AclResult::ACLCHECK_OK
}

/// Checks whether the current user has USAGE on the schema.
pub fn may_use_schema(schema: pg_sys::Oid) -> bool {
    let usage = pg_sys::AclMode::from(pg_sys::ACL_USAGE);
    // SAFETY: reads the access list of a schema. An unknown OID raises an ordinary ERROR.
    #[cfg(feature = "pg15")]
    let access = unsafe { pg_sys::pg_namespace_aclcheck(schema, current_user(), usage) };
    // SAFETY: the same function under its name from PostgreSQL 16 on.
    #[cfg(not(feature = "pg15"))]
    let access = unsafe {
        pg_sys::object_aclcheck(pg_sys::NamespaceRelationId, schema, current_user(), usage)
    };
    access == pg_sys::AclResult::ACLCHECK_OK
}

/// The trigger that fired, and its table.
pub struct TriggerIdentity {
    pub oid: pg_sys::Oid,
    pub relation: OpenRelation,
    pub is_before: bool,
}

pub fn trigger_identity(trigger: &PgTrigger) -> TriggerIdentity {
    let data = trigger.trigger_data();
    // SAFETY: the trigger's descriptor and its relation are there while the trigger runs.
    let (oid, relation) = unsafe {
        (
            (*data.tg_trigger).tgoid,
            OpenRelation::from_pg(data.tg_relation),
        )
    };
    TriggerIdentity {
        oid,
        relation,
        is_before: data.tg_event & pg_sys::TRIGGER_EVENT_TIMINGMASK == pg_sys::TRIGGER_EVENT_BEFORE,
    }
}

/// Checks whether row-level security applies to the current user, as `row_security_active` does.
pub fn is_row_security_active(table: pg_sys::Oid) -> bool {
    // SAFETY: check_enable_rls only reads the catalog, and answers RLS_NONE for an unknown
    // relation.
    let state = unsafe { pg_sys::check_enable_rls(table, pg_sys::InvalidOid, true) };
    state == pg_sys::CheckEnableRlsResult::RLS_ENABLED as i32
}
