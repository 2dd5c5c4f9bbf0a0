//! Finds the columns of tables from which a view computes one of its columns.

use super::nodes::{items, nth, with_query};
use super::{divisors, tree};
use crate::pg::catalog;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, Node, NodeTag, Oid, Query, RTEKind, RangeTblEntry};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::c_void;

/// A table's OID and the number of its column.
pub type ColumnOrigin = (u32, i16);

/// How an expression uses a column. Of several uses, the last in this order counts, so `hours` is a
/// divisor in `CASE WHEN hours > 0 THEN pay / hours END`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ColumnUse {
    Condition,
    Divisor,
    #[default]
    Operand,
}

impl ColumnUse {
    /// Returns the use of `b` in `a / b`, if the quotient has this use.
    pub fn of_divisor(self) -> ColumnUse {
        match self {
            ColumnUse::Condition => ColumnUse::Condition,
            ColumnUse::Divisor => ColumnUse::Operand,
            ColumnUse::Operand => ColumnUse::Divisor,
        }
    }
}

#[derive(Default)]
struct OriginSearch {
    /// The stack of nested queries, with the one that is being searched last.
    queries: Vec<*mut Query>,
    /// The stack of views that are being searched. It ends the recursion if views read each other.
    views: Vec<Oid>,
    /// The use of the expression that is being searched.
    current_use: ColumnUse,
    found: BTreeMap<ColumnOrigin, ColumnUse>,
    /// The innermost columns of views that are computed from no column, as `count(*)` is.
    computed: BTreeSet<ColumnOrigin>,
    /// How often a column was added to `found` or `computed`, including repetitions.
    additions: usize,
}

/// Follows a column through joins, subqueries, WITH queries and other views. Columns that only a
/// WHERE or JOIN condition reads do not count.
pub fn of(relation: Oid, column: i16) -> BTreeSet<ColumnOrigin> {
    let mut search = OriginSearch::default();
    search.relation(relation, column);
    search.found.into_keys().collect()
}

/// Like [`of`], but if a view under `view` computes a column from no other column, as with
/// `count(*)`, that column of the view counts as an origin too.
pub fn with_computed(view: Oid, column: i16) -> BTreeMap<ColumnOrigin, ColumnUse> {
    let mut search = OriginSearch::default();
    search.relation(view, column);
    search.computed.remove(&(view.to_u32(), column));
    let computed = search.computed.into_iter();
    search
        .found
        .extend(computed.map(|origin| (origin, ColumnUse::Operand)));
    search.found
}

/// Returns the numbers of the columns that are divisors in a `pg_node_tree` over one table, such as
/// the expression of a generated column.
pub fn stored_divisors(stored: &str) -> Vec<i16> {
    let mut search = OriginSearch::default();
    // SAFETY: PostgreSQL wrote the tree of an analyzed expression, which has no subquery.
    unsafe { search.used_as(ColumnUse::Operand, tree::read(stored)) };
    search.found.retain(|_, found| *found == ColumnUse::Divisor);
    search.found.into_keys().map(|(_, number)| number).collect()
}

impl OriginSearch {
    fn add(&mut self, origin: ColumnOrigin) {
        let known = self.found.entry(origin).or_insert(self.current_use);
        *known = self.current_use.max(*known);
        self.additions += 1;
    }

    /// # Safety
    /// `node` is an expression of the search's innermost query, or of a table if there is none.
    unsafe fn used_as(&mut self, inner_use: ColumnUse, node: *mut Node) {
        let outer_use = std::mem::replace(&mut self.current_use, inner_use);
        // SAFETY: `visit` has the same requirement.
        unsafe { visit(node, std::ptr::from_mut(self).cast()) };
        self.current_use = outer_use;
    }

    fn relation(&mut self, oid: Oid, column: i16) {
        let Some(relation) = catalog::try_open(oid, pg_sys::AccessShareLock as _) else {
            return;
        };
        if !relation.is_view() {
            self.add((oid.to_u32(), column));
        } else if !self.views.contains(&oid) {
            let additions = self.additions;
            self.views.push(oid);
            // SAFETY: the relation is a view. It stays open and locked, and the search changes
            // nothing in its query.
            unsafe { self.output(pg_sys::get_view_query(relation.as_ptr()), column, 0) };
            self.views.pop();
            if self.additions == additions {
                self.computed.insert((oid.to_u32(), column));
                self.additions += 1;
            }
        }
    }

    /// # Safety
    /// `query` is an analyzed query, and the first `enclosing` queries of the search enclose it.
    unsafe fn output(&mut self, query: *mut Query, column: i16, enclosing: usize) {
        let inner = self.queries.split_off(enclosing);
        self.queries.push(query);
        // SAFETY: the lists of an analyzed query hold nodes of these types.
        unsafe {
            if (*query).setOperations.is_null() {
                let target = pg_sys::get_tle_by_resno((*query).targetList, column);
                visit(target.cast(), std::ptr::from_mut(self).cast());
            } else {
                for branch in items::<RangeTblEntry>((*query).rtable) {
                    if branch.rtekind == RTEKind::RTE_SUBQUERY {
                        self.output(branch.subquery, column, enclosing + 1);
                    }
                }
            }
        }
        self.queries.pop();
        self.queries.extend(inner);
    }

    /// # Safety
    /// `var` belongs to the innermost query of the search.
    unsafe fn variable(&mut self, var: &pg_sys::Var) -> Option<()> {
        if self.queries.is_empty() {
            self.add((0, var.varattno));
        }
        let level = self
            .queries
            .len()
            .checked_sub(var.varlevelsup as usize + 1)?;
        let (column, place) = (var.varattno, usize::try_from(var.varattno - 1).ok()?);
        // SAFETY: the kind of a range table entry says which of its fields are set.
        unsafe {
            let entries = items::<RangeTblEntry>((*self.queries[level]).rtable);
            let entry = *entries.get(usize::try_from(var.varno - 1).ok()?)?;

            match entry.rtekind {
                RTEKind::RTE_RELATION => self.relation(entry.relid, column),
                RTEKind::RTE_SUBQUERY => self.output(entry.subquery, column, level + 1),
                RTEKind::RTE_JOIN => self.expression(nth(entry.joinaliasvars, place)?, level),
                RTEKind::RTE_FUNCTION => self.expression(entry.functions.cast(), level),
                RTEKind::RTE_VALUES => self.expression(entry.values_lists.cast(), level),
                #[cfg(not(any(feature = "pg15", feature = "pg16", feature = "pg17")))]
                RTEKind::RTE_GROUP => self.expression(nth(entry.groupexprs, place)?, level),
                RTEKind::RTE_CTE if !entry.self_reference => {
                    let level = level.checked_sub(entry.ctelevelsup as usize)?;
                    let with = with_query(self.queries[level], entry)?;
                    self.output(with.ctequery.cast(), column, level + 1);
                }
                _ => (),
            }
        }
        Some(())
    }

    /// # Safety
    /// `node` is an expression of the search's query at `level`.
    unsafe fn expression(&mut self, node: *mut Node, level: usize) {
        let inner = self.queries.split_off(level + 1);
        // SAFETY: `node` belongs to the query at `level`, which is now the last of `queries`.
        unsafe { visit(node, std::ptr::from_mut(self).cast()) };
        self.queries.extend(inner);
    }
}

/// Only PostgreSQL may call this: the guard turns an error into a jump past all callers in Rust.
#[pg_guard]
unsafe extern "C-unwind" fn walker(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes on the arguments that `visit` gave it.
    unsafe { visit(node, context) }
}

unsafe fn visit(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: the context is an `OriginSearch`, and the node is NULL or an expression of its
    // innermost query.
    unsafe {
        pg_sys::check_stack_depth();
        if let Some(arguments) = divisors::arguments_of_division(node)
            && let (Some(dividend), Some(divisor)) = (nth(arguments, 0), nth(arguments, 1))
        {
            let search = &mut *context.cast::<OriginSearch>();
            search.used_as(search.current_use, dividend);
            search.used_as(search.current_use.of_divisor(), divisor);
            return false;
        }

        match node.as_ref().map(|node| node.type_) {
            None => (),
            Some(NodeTag::T_Var) => {
                (*context.cast::<OriginSearch>()).variable(&*node.cast());
            }
            Some(NodeTag::T_CaseExpr) if (*node.cast::<pg_sys::CaseExpr>()).arg.is_null() => {
                let search = &mut *context.cast::<OriginSearch>();
                let case = &*node.cast::<pg_sys::CaseExpr>();
                for branch in items::<pg_sys::CaseWhen>(case.args) {
                    search.used_as(ColumnUse::Condition, branch.expr.cast());
                    search.used_as(search.current_use, branch.result.cast());
                }
                search.used_as(search.current_use, case.defresult.cast());
            }
            Some(NodeTag::T_SubLink) => {
                let search = &mut *context.cast::<OriginSearch>();
                let query = (*node.cast::<pg_sys::SubLink>()).subselect;
                search.output(query.cast(), 1, search.queries.len());
            }
            Some(_) => return pg_sys::expression_tree_walker(node, Some(walker), context),
        }
    }
    false
}
