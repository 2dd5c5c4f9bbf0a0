//! Lets an expression over a table name that table, as in `comments.deleted_at IS NULL`, although
//! its alias is `t`.

use super::nodes::is_a;
use crate::error;
use crate::pg::catalog::lookup::{RelationName, text};
use crate::pg::unwinding::callbacks::without_position;
use pgrx::pg_sys::{self, ColumnRef, Node, NodeTag, ParseNamespaceItem, ParseState};
use pgrx::{PgList, pg_guard};
use std::ffi::{CStr, c_void};
use std::ptr::null_mut;

/// Returns the raw parse trees of a query around a user's expression, as a list of `RawStmt`.
pub(super) fn parse(sql: &CStr) -> *mut pg_sys::List {
    let mode = pg_sys::RawParseMode::RAW_PARSE_DEFAULT;
    // SAFETY: the text is NUL-terminated.
    without_position(|| unsafe { pg_sys::raw_parser(sql.as_ptr(), mode) })
}

/// Analyzes a query over one table.
///
/// # Safety
/// `statement` is the raw parse tree of `sql`.
pub(super) unsafe fn analyze(statement: *mut pg_sys::RawStmt, sql: &CStr) -> *mut pg_sys::Query {
    // SAFETY: the caller passes the raw parse tree of `sql`. `set_up` ignores its NULL argument.
    without_position(|| unsafe {
        pg_sys::parse_analyze_withcb(
            statement,
            sql.as_ptr(),
            Some(set_up),
            null_mut(),
            null_mut(),
        )
    })
}

#[pg_guard]
unsafe extern "C-unwind" fn set_up(state: *mut ParseState, _argument: *mut c_void) {
    // SAFETY: PostgreSQL passes the state that it has just made. Those of subqueries copy the hook.
    unsafe { (*state).p_post_columnref_hook = Some(resolve) }
}

/// Resolves a column that PostgreSQL did not find, if its qualifier is the table's name.
#[pg_guard]
unsafe extern "C-unwind" fn resolve(
    state: *mut ParseState,
    reference: *mut ColumnRef,
    found: *mut Node,
) -> *mut Node {
    if !found.is_null() {
        return null_mut();
    }
    // SAFETY: PostgreSQL passes the state and the reference that it is transforming.
    unsafe { column(state, &*reference) }.unwrap_or(null_mut())
}

unsafe fn column(state: *mut ParseState, reference: &ColumnRef) -> Option<*mut Node> {
    // SAFETY: the fields are String nodes or a star. The namespace lists items, each with its range
    // table entry.
    unsafe {
        let (mut outermost, mut levels) = (state, 0);
        while !(*outermost).parentParseState.is_null() {
            (outermost, levels) = ((*outermost).parentParseState, levels + 1);
        }
        let item = PgList::<ParseNamespaceItem>::from_pg((*outermost).p_namespace).head()?;
        let table = RelationName::of((*(*item).p_rte).relid)?;

        let name = |field: *mut Node| {
            is_a(field, NodeTag::T_String).then(|| (*field.cast::<pg_sys::String>()).sval)
        };
        let fields = PgList::<Node>::from_pg(reference.fields);
        let names = fields.iter_ptr().map(name).collect::<Option<Vec<_>>>()?;
        let (column, qualifier) = names.split_last()?;
        let qualifier: Vec<_> = qualifier.iter().filter_map(|name| text(*name)).collect();
        let own = [table.schema.clone(), table.relation.clone()];
        if qualifier.is_empty() || !own.ends_with(&qualifier) {
            return None;
        }

        let found = pg_sys::scanNSItemForColumn(state, item, levels, *column, reference.location);
        if found.is_null() {
            error::raise(error::undefined_column(&table.to_string(), &text(*column)?));
        }
        Some(found)
    }
}
