//! Asks PostgreSQL whether an index can serve a search for the value of an expression.
//!
//! Comparing texts would miss that an index on `at::date WHERE is_human` serves a search for
//! `date(at)` with `is_human = true`. So this compares simplified trees, as the planner does.

use super::expression::Expression;
use super::nodes::{cast, is_a, pointers};
use crate::pg::catalog::lookup;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use std::ffi::{CStr, CString};

/// Returns the expressions and the predicate of each valid expression index of the tables $1.
const INDEXES: &str = "
SELECT DISTINCT indexprs::text, indpred::text FROM pg_index WHERE indrelid = ANY ($1) AND indisvalid AND indexprs IS NOT NULL";

/// Returns true if `value` is a column, possibly with a collation or with a cast that calls no
/// function, as from `varchar` to `text`.
pub fn is_column(value: &Expression) -> bool {
    // SAFETY: nodeToString wrote the tree of an analyzed expression.
    unsafe { is_a(operand(simplified(&value.tree)), NodeTag::T_Var) }
}

/// Returns true if an index has the expression `value`, and all rows that meet `condition`. The index
/// can be on `table`, or on one of its partitions whose columns have the same numbers.
pub fn is_indexed(table: Oid, value: &Expression, condition: &Expression) -> bool {
    let tables = [vec![table], lookup::partitions(table)].concat();
    let indexes = query::rows(INDEXES, &[tables.into()], |row| {
        [1, 2].map(|column| row.text(column).and_then(|tree| CString::new(tree).ok()))
    });

    // SAFETY: nodeToString wrote each of the trees, in which the table has number 1, and `indexprs`
    // is a list of expressions. The steps for a condition are those of RelationGetIndexPredicate.
    // predicate_implied_by accepts NIL, and an index's predicate is immutable, as it requires.
    let serves = |[expressions, predicate]: &[Option<CString>; 2]| unsafe {
        let terms = |tree: &CStr| {
            pg_sys::make_ands_implicit(pg_sys::canonicalize_qual(simplified(tree).cast(), false))
        };
        let value = operand(simplified(&value.tree));
        let lists = expressions.iter().map(|list| simplified(list).cast());
        let mut expressions = lists.flat_map(|list| pointers(list));
        let predicate = predicate.as_deref().map_or(std::ptr::null_mut(), terms);

        expressions.any(|one| pg_sys::equal(operand(one).cast(), value.cast()))
            && pg_sys::predicate_implied_by(predicate, terms(&condition.tree), false)
    };

    // Simplifying inlines SQL functions. That fails for an unrelated index whose function needs the
    // application's search path, which must not fail the application's write.
    indexes
        .iter()
        .any(|index| attempt_unless_locked(|| serves(index)) == Ok(true))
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
