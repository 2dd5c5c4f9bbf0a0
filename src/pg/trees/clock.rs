//! Finds out whether a view reads the clock. PostgreSQL records no dependency on its own functions,
//! so this walks the query.

use super::default_arguments;
use crate::pg::catalog;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use std::ffi::{CStr, c_void};

/// The functions that read the clock. Of `age`, only the one-argument forms do.
const FUNCTIONS: [u32; 7] = [
    pg_sys::F_AGE_TIMESTAMP,
    pg_sys::F_AGE_TIMESTAMPTZ,
    pg_sys::F_CLOCK_TIMESTAMP,
    pg_sys::F_NOW,
    pg_sys::F_STATEMENT_TIMESTAMP,
    pg_sys::F_TIMEOFDAY,
    pg_sys::F_TRANSACTION_TIMESTAMP,
];

/// Checks whether the view's own query reads the clock, ignoring the views that it reads. An output
/// column named `exempt` that is just the clock, such as `now() AS observed_at`, does not count.
pub fn is_read_by(view: Oid, mut exempt: &CStr) -> bool {
    let view = catalog::try_open(view, pg_sys::AccessShareLock as _);
    // SAFETY: the view stays open and locked, and only a copy of its query is changed.
    view.filter(|view| view.is_view())
        .is_some_and(|view| unsafe {
            let query = pg_sys::copyObjectImpl(pg_sys::get_view_query(view.as_ptr()).cast());
            default_arguments::add(query.cast());
            pg_sys::query_tree_walker(query.cast(), Some(has_clock), (&raw mut exempt).cast(), 0)
        })
}

/// Checks whether an expression reads the clock.
///
/// # Safety
/// `node` is an analyzed expression.
pub(super) unsafe fn is_read_in(node: *mut Node) -> bool {
    let mut exempt = c"";
    // SAFETY: expression_tree_walker visits only the children of its node, so it gets a list with
    // the expression. The context has the type that `has_clock` expects.
    unsafe {
        let list = pg_sys::lappend(std::ptr::null_mut(), node.cast()).cast();
        pg_sys::expression_tree_walker(list, Some(has_clock), (&raw mut exempt).cast())
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn has_clock(node: *mut Node, exempt: *mut c_void) -> bool {
    // SAFETY: the tag of a node tells its struct, and the context is that of `is_read_by`.
    unsafe {
        match node.as_ref().map(|node| node.type_) {
            None => false,
            Some(NodeTag::T_Query) => {
                pg_sys::query_tree_walker(node.cast(), Some(has_clock), exempt, 0)
            }
            Some(NodeTag::T_TargetEntry) if is_clock_as(&*node.cast(), *exempt.cast()) => false,
            Some(_) => {
                is_clock(node) || pg_sys::expression_tree_walker(node, Some(has_clock), exempt)
            }
        }
    }
}

/// # Safety
/// `column` belongs to an analyzed query.
unsafe fn is_clock_as(column: &pg_sys::TargetEntry, name: &CStr) -> bool {
    // SAFETY: a column has an expression, and its name is NULL or NUL-terminated.
    unsafe {
        !column.resname.is_null()
            && CStr::from_ptr(column.resname) == name
            && is_clock(column.expr.cast())
    }
}

/// # Safety
/// `node` is a part of an analyzed query.
pub(super) unsafe fn is_clock(node: *mut Node) -> bool {
    // SAFETY: the tag of a node tells its struct.
    unsafe {
        match (*node).type_ {
            NodeTag::T_FuncExpr => {
                FUNCTIONS.contains(&(*node.cast::<pg_sys::FuncExpr>()).funcid.to_u32())
            }
            // CURRENT_USER and its kin are names. All others are dates or times.
            NodeTag::T_SQLValueFunction => pg_sys::exprType(node) != pg_sys::NAMEOID,
            _ => false,
        }
    }
}
