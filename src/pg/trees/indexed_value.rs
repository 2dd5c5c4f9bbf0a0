//! Asks PostgreSQL whether an index can serve a search for the value of an expression.
//!
//! Comparing texts would miss that an index on `at::date WHERE is_human` serves a search for
//! `date(at)` with `is_human = true`. So this compares simplified trees, as the planner does.

use super::expression::Expression;
use super::nodes::{cast, pointers};
use crate::pg::query;
use pgrx::is_a;
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use std::ffi::{CStr, CString};

/// Returns the expressions and the predicate of each valid expression index of table $1. A partial
/// index must have one of the columns $2.
const INDEXES: &str = "
SELECT indexprs::text, indpred::text FROM pg_index i
WHERE indrelid = $1 AND indisvalid AND indexprs IS NOT NULL AND (indpred IS NULL OR EXISTS (
    SELECT FROM pg_attribute WHERE attrelid = $1 AND attnum = ANY (i.indkey) AND attname::text = ANY ($2)))";

/// Returns true if `value` is a column, possibly with a collation or with a cast that calls no
/// function, as from `varchar` to `text`.
pub fn is_column(value: &Expression) -> bool {
    // SAFETY: nodeToString wrote the tree of an analyzed expression.
    unsafe { is_a(operand(simplified(&value.tree)), NodeTag::T_Var) }
}

/// Returns true if an index of `table` has the expression `value`, and all rows that meet
/// `condition`. A partial index counts only if it also has one of the columns `key`.
pub fn is_indexed(
    table: Oid,
    key: Vec<String>,
    value: &Expression,
    condition: &Expression,
) -> bool {
    let indexes = query::rows(INDEXES, &[table.into(), key.into()], |row| {
        [1, 2].map(|column| row.text(column).and_then(|tree| CString::new(tree).ok()))
    });

    // SAFETY: nodeToString wrote each of the trees, in which the table has number 1, and `indexprs`
    // is a list of expressions. The steps for a condition are those of RelationGetIndexPredicate.
    // predicate_implied_by accepts NIL, and an index's predicate is immutable, as it requires.
    unsafe {
        let terms = |tree: &CStr| {
            pg_sys::make_ands_implicit(pg_sys::canonicalize_qual(simplified(tree).cast(), false))
        };
        let value = operand(simplified(&value.tree));
        let condition = terms(&condition.tree);

        indexes.iter().any(|[expressions, predicate]| {
            let expressions = expressions
                .iter()
                .flat_map(|list| pointers(simplified(list).cast()));
            let predicate = predicate.as_deref().map_or(std::ptr::null_mut(), terms);
            expressions
                .map(|one| operand(one))
                .any(|one| pg_sys::equal(one.cast(), value.cast()))
                && pg_sys::predicate_implied_by(predicate, condition, false)
        })
    }
}

/// # Safety
/// nodeToString has written `tree` for an analyzed expression, or for a list of them.
unsafe fn simplified(tree: &CStr) -> *mut Node {
    // SAFETY: eval_const_expressions accepts a list, and needs no planner state.
    unsafe {
        let node = pg_sys::stringToNode(tree.as_ptr());
        pg_sys::eval_const_expressions(std::ptr::null_mut(), node.cast())
    }
}

/// Removes a cast that calls no function, as `match_index_to_operand` does.
///
/// # Safety
/// `node` is a simplified expression, in which COLLATE has become such a cast.
unsafe fn operand(node: *mut Node) -> *mut Node {
    // SAFETY: the struct belongs to the tag.
    let relabeled = unsafe { cast::<pg_sys::RelabelType>(node, NodeTag::T_RelabelType) };
    relabeled.map_or(node, |relabeled| relabeled.arg.cast())
}
