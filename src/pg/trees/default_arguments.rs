//! Adds the default arguments that a call omits. The parser leaves that to the planner, so
//! `is_fresh(at)` looks immutable although its second argument defaults to `now()`.

use super::nodes::is_a;
use crate::pg::catalog::lookup;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, Node, NodeTag};
use std::ffi::c_void;

/// Completes each call in the tree. Unlike `expression_planner`, this runs no function.
///
/// # Safety
/// `node` is an analyzed expression or query that the caller may change.
pub(super) unsafe fn add(node: *mut Node) {
    // SAFETY: expression_tree_walker visits only the children of its node, so it gets a list with
    // the tree. The walker needs no context.
    unsafe {
        let list = pg_sys::lappend(std::ptr::null_mut(), node.cast()).cast();
        pg_sys::expression_tree_walker(list, Some(complete), std::ptr::null_mut());
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn complete(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes NULL or a node, whose tag tells its struct. The row of pg_proc is
    // held while expand_function_arguments copies the defaults from it. The walker checks the
    // stack's depth, which ends the search of a default that calls its own function.
    unsafe {
        if is_a(node, NodeTag::T_Query) {
            return pg_sys::query_tree_walker(node.cast(), Some(complete), context, 0);
        }
        if is_a(node, NodeTag::T_FuncExpr)
            && let call = &mut *node.cast::<pg_sys::FuncExpr>()
            && !lookup::is_builtin(call.funcid)
        {
            let cache = pg_sys::SysCacheIdentifier::PROCOID as i32;
            let function = pg_sys::SearchSysCache1(cache, call.funcid.into());
            if !function.is_null() {
                call.args = pg_sys::expand_function_arguments(
                    call.args,
                    false,
                    call.funcresulttype,
                    function,
                );
                pg_sys::ReleaseSysCache(function);
            }
        }
        pg_sys::expression_tree_walker(node, Some(complete), context)
    }
}
