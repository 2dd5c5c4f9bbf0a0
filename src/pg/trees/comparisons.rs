//! Finds comparisons whose meaning would change when their SQL is stored.
//!
//! Stored SQL runs under `search_path = pg_catalog, pg_temp`, so `label = 'hold'` on a citext
//! column is stored with `OPERATOR(public.=)`. But `label IS DISTINCT FROM 'hold'` and a few other
//! forms have no syntax for the schema of their operator. PostgreSQL then casts both sides to
//! `text`, and `Hold` no longer equals `hold`. The same happens to a view in a dump.

use super::nodes::{cast, is_a, items, nth, pointers};
use super::view_inputs::copy_of_query;
use crate::error::{self, ErrorReport};
use crate::pg::catalog::lookup::is_builtin;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{operators, type_name};
use pgrx::pg_sys::{self, CoercionForm, Node, NodeTag, Oid, OpExpr};
use pgrx::{PgList, pg_guard};
use std::ffi::c_void;

#[derive(Clone, Copy)]
enum Syntax {
    Distinct,
    NullIf,
    Case,
    Row,
    Using,
}

/// A comparison that cannot name its operator, of a type whose operator is not built in.
#[derive(Clone, Copy)]
pub struct FragileComparison {
    syntax: Syntax,
    type_oid: Oid,
    /// The tree already has a built-in operator in place of the type's own.
    pub has_lost_operator: bool,
}

impl FragileComparison {
    pub fn refusal(self) -> ErrorReport {
        let refusal = match self.syntax {
            Syntax::Distinct => error::fragile_distinct,
            Syntax::NullIf => error::fragile_nullif,
            Syntax::Case => error::fragile_case,
            Syntax::Row => error::fragile_row,
            Syntax::Using => error::fragile_using,
        };
        refusal(&type_name(self.type_oid, -1))
    }
}

/// Returns the first fragile comparison, preferring one that has lost its operator.
///
/// # Safety
/// `node` is an analyzed expression or query.
pub(super) unsafe fn find(node: *mut Node) -> Option<FragileComparison> {
    let mut found = Vec::<FragileComparison>::new();
    // SAFETY: expression_tree_walker visits only the children of its node, so it gets a list with
    // the tree. The context has the type that `collect` expects.
    unsafe {
        let list = pg_sys::lappend(std::ptr::null_mut(), node.cast()).cast();
        pg_sys::expression_tree_walker(list, Some(collect), (&raw mut found).cast());
    }
    found.into_iter().min_by_key(|one| !one.has_lost_operator)
}

struct SearchedView(Oid, Option<FragileComparison>);

impl Cacheable for SearchedView {
    fn depends_on(&self, relation: Oid) -> bool {
        relation == self.0
    }
}

backend_state! {
    static VIEWS: &'static TriggerCache<SearchedView> = TriggerCache::leak();
}

/// Searches a view's own query, without locking the view.
pub fn in_view(view: Oid) -> Option<FragileComparison> {
    // SAFETY: the copy is an analyzed query.
    let search = || copy_of_query(view).and_then(|query| unsafe { find(query.cast()) });
    VIEWS.with(|views| views.get(view, || SearchedView(view, search())).1)
}

#[pg_guard]
unsafe extern "C-unwind" fn collect(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes NULL or a node, whose tag tells its struct, and the context of
    // `find`. DistinctExpr and NullIfExpr are typedefs of OpExpr. The three lists of a
    // RowCompareExpr have the same length.
    unsafe {
        let found = &mut *context.cast::<Vec<FragileComparison>>();
        match node.as_ref().map(|node| node.type_) {
            None => return false,
            Some(NodeTag::T_Query) => {
                return pg_sys::query_tree_walker(node.cast(), Some(collect), context, 0);
            }
            Some(NodeTag::T_DistinctExpr) => found.extend(of_call(Syntax::Distinct, &*node.cast())),
            Some(NodeTag::T_NullIfExpr) => found.extend(of_call(Syntax::NullIf, &*node.cast())),
            Some(NodeTag::T_CaseExpr) => {
                let case = &*node.cast::<pg_sys::CaseExpr>();
                if !case.arg.is_null() {
                    for branch in items::<pg_sys::CaseWhen>(case.args) {
                        found.extend(of_condition(Syntax::Case, branch.expr.cast()));
                    }
                }
            }
            Some(NodeTag::T_RowCompareExpr) => {
                let rows = &*node.cast::<pg_sys::RowCompareExpr>();
                let operators = PgList::<Oid>::from_pg(rows.opnos);
                let operands = pointers(rows.largs).zip(pointers(rows.rargs));
                for (operator, (left, right)) in operators.iter_oid().zip(operands) {
                    found.extend(judge(Syntax::Row, operator, left, right));
                }
            }
            // `(a, b) IN (SELECT …)` is printed with the operator of its first column only.
            Some(NodeTag::T_SubLink) => {
                let test = (*node.cast::<pg_sys::SubLink>()).testexpr;
                if is_a(test, NodeTag::T_BoolExpr) {
                    found.extend(of_condition(Syntax::Row, test));
                }
            }
            Some(NodeTag::T_JoinExpr) => {
                let join = &*node.cast::<pg_sys::JoinExpr>();
                if !join.usingClause.is_null() {
                    found.extend(of_condition(Syntax::Using, join.quals));
                }
            }
            Some(_) => (),
        }
        pg_sys::expression_tree_walker(node, Some(collect), context)
    }
}

/// Judges an operator's call, or the calls that AND or OR join.
///
/// # Safety
/// `condition` is NULL or an analyzed expression.
unsafe fn of_condition(syntax: Syntax, condition: *mut Node) -> Vec<FragileComparison> {
    // SAFETY: each tag is passed with its struct, and the arguments of a BoolExpr are nodes.
    unsafe {
        let terms = match cast::<pg_sys::BoolExpr>(condition, NodeTag::T_BoolExpr) {
            Some(all) => pointers(all.args).collect(),
            None => vec![condition],
        };
        let judge = |term| of_call(syntax, cast(term, NodeTag::T_OpExpr)?);
        terms.into_iter().filter_map(judge).collect()
    }
}

/// # Safety
/// `call` is part of an analyzed expression.
unsafe fn of_call(syntax: Syntax, call: &OpExpr) -> Option<FragileComparison> {
    // SAFETY: the arguments are analyzed expressions.
    unsafe { judge(syntax, call.opno, nth(call.args, 0)?, nth(call.args, 1)?) }
}

/// # Safety
/// The operands are analyzed expressions.
unsafe fn judge(
    syntax: Syntax,
    operator: Oid,
    left: *mut Node,
    right: *mut Node,
) -> Option<FragileComparison> {
    // SAFETY: `without_casts` returns analyzed expressions.
    unsafe {
        let (left, is_left_implicit) = without_casts(left);
        let (right, is_right_implicit) = without_casts(right);
        let type_oid = pg_sys::exprType(left);
        let comparison = FragileComparison {
            syntax,
            type_oid,
            has_lost_operator: is_builtin(operator),
        };
        if !comparison.has_lost_operator {
            return Some(comparison);
        }

        // A dump prints implicit casts, which makes them explicit. A constant still shows that the
        // author did not write them, because nobody writes `'hold'::citext::text`.
        let is_unintended = is_left_implicit && is_right_implicit
            || is_a(left, NodeTag::T_Const)
            || is_a(right, NodeTag::T_Const);
        let equality = pg_sys::BTEqualStrategyNumber;
        let own = operators::find(type_oid, pg_sys::exprType(right), equality)?;
        (is_unintended && !is_builtin(own)).then_some(comparison)
    }
}

/// Returns the operand without the casts that need no function, such as that from `citext` to
/// `text`, and whether all of them are implicit.
///
/// # Safety
/// `node` is an analyzed expression.
unsafe fn without_casts(mut node: *mut Node) -> (*mut Node, bool) {
    let mut is_implicit = true;
    // SAFETY: the tag is passed with its struct, and a cast has an argument.
    while let Some(cast) = unsafe { cast::<pg_sys::RelabelType>(node, NodeTag::T_RelabelType) } {
        is_implicit &= cast.relabelformat == CoercionForm::COERCE_IMPLICIT_CAST;
        node = cast.arg.cast();
    }
    (node, is_implicit)
}
