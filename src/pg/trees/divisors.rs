//! Rewrites `spent / earned` as `spent / NULLIF(earned, 0)`, so that a zero gives NULL instead of
//! an error. Also covers `%`, `div` and `mod`.

use super::nodes::is_a;
use crate::pg::catalog::lookup::{is_builtin, text};
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use pgrx::{PgBox, PgList, pg_guard};
use std::ffi::c_void;

/// The types of divisors whose zero raises an error.
const NUMBERS: [Oid; 7] = [
    pg_sys::INT2OID,
    pg_sys::INT4OID,
    pg_sys::INT8OID,
    pg_sys::FLOAT4OID,
    pg_sys::FLOAT8OID,
    pg_sys::NUMERICOID,
    pg_sys::MONEYOID,
];

/// Wraps each divisor that is not a constant. The new nodes have no operator, so the tree can only
/// be printed afterwards.
///
/// # Safety
/// `node` is an analyzed expression.
pub(super) unsafe fn guard(node: *mut Node) {
    // SAFETY: the root is wrapped in a list, so that PostgreSQL calls the walker for it. The walker
    // needs no context.
    unsafe {
        let list = pg_sys::lappend(std::ptr::null_mut(), node.cast()).cast();
        pg_sys::expression_tree_walker(list, Some(walker), std::ptr::null_mut());
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn walker(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes NULL or a node of an analyzed expression, and `is_a` and the walker
    // accept NULL. The list has two cells, so the second can be replaced.
    unsafe {
        // Inspect this node before its children change, because contain_mutable_functions would
        // look up the missing operator of a new node.
        let arguments = arguments_of_division(node).filter(|arguments| {
            let divisor = PgList::<Node>::from_pg(*arguments).get_ptr(1);
            divisor.is_some_and(|divisor| may_be_zero(divisor))
        });
        pg_sys::expression_tree_walker(node, Some(walker), context);

        if let Some(arguments) = arguments {
            let divisor = &mut (*(*arguments).elements.add(1)).ptr_value;
            *divisor = null_if_zero((*divisor).cast()).cast();
        }
    }
    false
}

/// # Safety
/// `node` is NULL or a node of an analyzed expression.
pub(super) unsafe fn arguments_of_division(node: *mut Node) -> Option<*mut pg_sys::List> {
    // SAFETY: the tag of a node tells its struct. The lookups return a NUL-terminated name or NULL.
    unsafe {
        let (object, name, arguments) = if is_a(node, NodeTag::T_OpExpr) {
            let call = &*node.cast::<pg_sys::OpExpr>();
            (call.opno, pg_sys::get_opname(call.opno), call.args)
        } else if is_a(node, NodeTag::T_FuncExpr) {
            let call = &*node.cast::<pg_sys::FuncExpr>();
            (call.funcid, pg_sys::get_func_name(call.funcid), call.args)
        } else {
            return None;
        };
        let divides = matches!(text(name)?.as_str(), "/" | "%" | "div" | "mod");
        (divides && is_builtin(object)).then_some(arguments)
    }
}

/// # Safety
/// `divisor` is an analyzed expression.
unsafe fn may_be_zero(divisor: *mut Node) -> bool {
    // SAFETY: these functions only read the expression.
    unsafe {
        NUMBERS.contains(&pg_sys::getBaseType(pg_sys::exprType(divisor)))
            && (pg_sys::contain_var_clause(divisor) || pg_sys::contain_mutable_functions(divisor))
    }
}

/// Returns `NULLIF(divisor, '0')`. The literal has no type, so that it also suits `money`.
///
/// # Safety
/// `divisor` is an analyzed expression.
unsafe fn null_if_zero(divisor: *mut Node) -> *mut pg_sys::NullIfExpr {
    // SAFETY: a NullIfExpr is an OpExpr with another tag. ruleutils.c prints it from `args` alone,
    // and exprType reads `opresulttype`. A constant of type unknown is a C string, of length -2.
    unsafe {
        let digits = pg_sys::pstrdup(c"0".as_ptr()).into();
        let zero = pg_sys::makeConst(
            pg_sys::UNKNOWNOID,
            -1,
            Oid::INVALID,
            -2,
            digits,
            false,
            false,
        );
        let arguments = pg_sys::lappend(std::ptr::null_mut(), divisor.cast());

        let mut guarded = PgBox::<pg_sys::NullIfExpr>::alloc_node(NodeTag::T_NullIfExpr);
        guarded.opresulttype = pg_sys::exprType(divisor);
        guarded.args = pg_sys::lappend(arguments, zero.cast());
        guarded.into_pg()
    }
}
