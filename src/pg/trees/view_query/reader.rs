//! Converts PostgreSQL's tree of a view to the types of [`super`].
//!
//! SAFETY, for all unsafe functions of this file: they get parts of an analyzed SELECT, which they
//! only read. The tag of a node tells its struct, each list holds the nodes that `parsenodes.h` and
//! `primnodes.h` document for it, and the kind of a range table entry says which fields are set.

use super::{
    Join, Output, Relation, RelationColumn, RelationId, RowLimit, Select, Term, ViewQuery,
    WHOLE_ROW,
};
use crate::pg::catalog::lookup;
use crate::pg::trees::nodes::{cast, is_a, items, nth, pointers, with_query};
use crate::pg::trees::view_inputs::copy_of_query;
use pgrx::pg_guard;
use pgrx::pg_sys::{self, JoinType, List, Node, NodeTag, Oid, Query, RTEKind, RangeTblEntry};
use std::ffi::c_void;

const ID_EQUALITIES: [u32; 11] = [
    pg_sys::F_INT2EQ,
    pg_sys::F_INT4EQ,
    pg_sys::F_INT8EQ,
    pg_sys::F_INT24EQ,
    pg_sys::F_INT28EQ,
    pg_sys::F_INT42EQ,
    pg_sys::F_INT48EQ,
    pg_sys::F_INT82EQ,
    pg_sys::F_INT84EQ,
    pg_sys::F_TEXTEQ,
    pg_sys::F_UUID_EQ,
];
const WIDENING_CASTS: [u32; 3] = [
    pg_sys::F_INT8_INT4,
    pg_sys::F_INT8_INT2,
    pg_sys::F_INT4_INT2,
];
const IGNORING_DUPLICATES: [&str; 5] = ["bool_and", "bool_or", "every", "max", "min"];

#[derive(Default)]
struct Reader {
    relations: Vec<Relation>,
    /// The nested queries, the innermost last.
    levels: Vec<Level>,
    /// The converted operands of the node that PostgreSQL is walking.
    operands: Vec<Term>,
}

#[derive(Clone, Copy)]
struct Level {
    query: *mut Query,
    id: RelationId,
    /// The relation of the first range table entry. The others follow it.
    first_entry: RelationId,
}

/// Acquires no lock.
pub fn read(view: Oid) -> ViewQuery {
    let mut reader = Reader::default();
    let root = reader.reserve(1);
    reader.relations[root] = reader.stored(view, root);
    ViewQuery {
        relations: reader.relations,
    }
}

impl Reader {
    /// Adds empty relations, and returns the id of the first.
    fn reserve(&mut self, count: usize) -> RelationId {
        let first = self.relations.len();
        let empty = || Relation::Computed(Term::Other(Vec::new()));
        self.relations.resize_with(first + count, empty);
        first
    }

    fn stored(&mut self, relation: Oid, id: RelationId) -> Relation {
        if lookup::is_view(relation)
            && let Some(query) = copy_of_query(relation)
        {
            // SAFETY: a view's query is an analyzed SELECT.
            return unsafe { self.select(query, id) };
        }
        Relation::Table(relation)
    }

    /// Runs `work` as if the query `levels_up` levels above the current one were the innermost.
    fn above<T>(&mut self, levels_up: u32, work: impl FnOnce(&mut Reader) -> T) -> T {
        let inner = (self.levels).split_off(self.levels.len() - levels_up as usize);
        let result = work(self);
        self.levels.extend(inner);
        result
    }

    fn level(&self) -> Level {
        self.levels[self.levels.len() - 1]
    }

    unsafe fn subquery(&mut self, query: *mut Query) -> RelationId {
        let id = self.reserve(1);
        // SAFETY: see the top of the file.
        self.relations[id] = unsafe { self.select(query, id) };
        id
    }

    unsafe fn select(&mut self, query: *mut Query, id: RelationId) -> Relation {
        // SAFETY: see the top of the file.
        unsafe {
            pg_sys::check_stack_depth();
            pgrx::check_for_interrupts();
            // The relation after the range table is for a set operation.
            let entries = items::<RangeTblEntry>((*query).rtable).len();
            let first_entry = self.reserve(entries + 1);
            let combined = first_entry + entries;
            self.levels.push(Level {
                query,
                id,
                first_entry,
            });
            let query = &*query;

            let mut from = Join::default();
            let is_combined = !query.setOperations.is_null();
            if is_combined {
                let mut branches = Join::default();
                let compares_rows = self.add_branches(query.setOperations, &mut branches);
                self.relations[combined] = Relation::SetOperation {
                    branches: branches.relations,
                    compares_rows,
                };
                from.relations.push(combined);
            } else {
                self.add_from_item(query.jointree.cast(), &mut from);
            }

            let mut outputs = Vec::new();
            for target in items::<pg_sys::TargetEntry>(query.targetList) {
                let term = if is_combined {
                    Term::Column(RelationColumn {
                        relation: combined,
                        number: target.resno,
                    })
                } else {
                    self.term(target.expr.cast())
                };
                let is_key = target.ressortgroupref != 0;
                outputs.push(Output { term, is_key });
            }

            let mut clauses = vec![query.havingQual, query.limitCount, query.limitOffset];
            let mut partitions = Vec::new();
            for window in items::<pg_sys::WindowClause>(query.windowClause) {
                clauses.extend([window.startOffset, window.endOffset]);
                partitions.push(key_numbers(query, window.partitionClause));
            }
            if query.hasDistinctOn {
                partitions.push(key_numbers(query, query.distinctClause));
            }
            let clauses = clauses.into_iter().map(|one| self.term(one)).collect();
            self.levels.pop();

            let limit = row_limit(query);
            let unique_outputs = unique_outputs(query);
            Relation::Select(Box::new(Select {
                own_relations: first_entry..combined + 1,
                from,
                outputs,
                other_clauses: Term::Other(clauses),
                limit,
                always_has_row: unique_outputs.as_ref().is_some_and(Vec::is_empty)
                    && query.havingQual.is_null()
                    && limit == RowLimit::Unlimited,
                unique_outputs,
                partitions,
                has_distinct_on: query.hasDistinctOn,
                has_grouping_sets: !query.groupingSets.is_null(),
                expands_rows: query.hasTargetSRFs,
            }))
        }
    }

    /// Returns true unless all operations are UNION ALL.
    unsafe fn add_branches(&mut self, node: *mut Node, branches: &mut Join) -> bool {
        // SAFETY: see the top of the file.
        unsafe {
            pg_sys::check_stack_depth();
            let Some(step) = cast::<pg_sys::SetOperationStmt>(node, NodeTag::T_SetOperationStmt)
            else {
                self.add_from_item(node, branches);
                return false;
            };
            let sides = [step.larg, step.rarg].map(|side| self.add_branches(side, branches));
            sides.contains(&true) || !step.all || step.op != pg_sys::SetOperation::SETOP_UNION
        }
    }

    unsafe fn add_from_item(&mut self, item: *mut Node, join: &mut Join) {
        // SAFETY: see the top of the file.
        unsafe {
            pg_sys::check_stack_depth();
            if let Some(reference) = cast::<pg_sys::RangeTblRef>(item, NodeTag::T_RangeTblRef) {
                let index = reference.rtindex as usize - 1;
                let id = self.level().first_entry + index;
                self.relations[id] = self.entry(items((*self.level().query).rtable)[index], id);
                return join.relations.push(id);
            }
            if let Some(from) = cast::<pg_sys::FromExpr>(item, NodeTag::T_FromExpr) {
                for one in pointers(from.fromlist) {
                    self.add_from_item(one, join);
                }
                return self.add_conditions(from.quals, join);
            }

            let both = &*item.cast::<pg_sys::JoinExpr>();
            let [kept, other] = match both.jointype {
                JoinType::JOIN_RIGHT => [both.rarg, both.larg],
                _ => [both.larg, both.rarg],
            };
            match both.jointype {
                JoinType::JOIN_INNER => {
                    self.add_from_item(kept, join);
                    self.add_from_item(other, join);
                    self.add_conditions(both.quals, join);
                }
                JoinType::JOIN_LEFT | JoinType::JOIN_RIGHT => {
                    let mut optional = Join::default();
                    self.add_from_item(kept, join);
                    self.add_from_item(other, &mut optional);
                    self.add_conditions(both.quals, &mut optional);
                    join.optional.push(optional);
                }
                _ => {
                    for side in [kept, other] {
                        let mut optional = Join::default();
                        self.add_from_item(side, &mut optional);
                        optional.is_full = true;
                        join.optional.push(optional);
                    }
                    // The condition of a FULL JOIN removes no row, so hide its equalities.
                    let condition = self.term(both.quals);
                    join.conditions.push(Term::Other(vec![condition]));
                }
            }
        }
    }

    unsafe fn add_conditions(&mut self, condition: *mut Node, join: &mut Join) {
        // SAFETY: see the top of the file.
        unsafe {
            if let Some(all) = cast::<pg_sys::BoolExpr>(condition, NodeTag::T_BoolExpr)
                && all.boolop == pg_sys::BoolExprType::AND_EXPR
            {
                for one in pointers(all.args) {
                    self.add_conditions(one, join);
                }
            } else if !condition.is_null() {
                join.conditions.push(self.term(condition));
            }
        }
    }

    unsafe fn entry(&mut self, entry: &RangeTblEntry, id: RelationId) -> Relation {
        // SAFETY: see the top of the file.
        unsafe {
            match entry.rtekind {
                RTEKind::RTE_RELATION if entry.tablesample.is_null() => {
                    self.stored(entry.relid, id)
                }
                RTEKind::RTE_RELATION => {
                    self.relations.push(Relation::Table(entry.relid));
                    let table = Term::Subquery(self.relations.len() - 1);
                    let method = self.term(entry.tablesample.cast());
                    Relation::Computed(Term::Other(vec![table, method]))
                }
                RTEKind::RTE_SUBQUERY => self.select(entry.subquery, id),
                RTEKind::RTE_CTE if !entry.self_reference => {
                    self.above(entry.ctelevelsup, |outer| {
                        let with = with_query(outer.level().query, entry);
                        let with = with.expect("the parser has resolved the name of a WITH query");
                        if with.cterecursive {
                            Relation::Computed(Term::Subquery(outer.subquery(with.ctequery.cast())))
                        } else {
                            outer.select(with.ctequery.cast(), id)
                        }
                    })
                }
                _ => {
                    let lists = [entry.functions, entry.values_lists];
                    let mut inputs: Vec<_> = lists.map(|list| self.term(list.cast())).into();
                    inputs.push(self.term(entry.tablefunc.cast()));
                    Relation::Computed(Term::Other(inputs))
                }
            }
        }
    }

    unsafe fn term(&mut self, node: *mut Node) -> Term {
        // SAFETY: see the top of the file. The walkers get the context that they expect.
        unsafe {
            let Some(tag) = node.as_ref().map(|node| node.type_) else {
                return Term::Other(Vec::new());
            };
            match tag {
                NodeTag::T_Var => return self.variable(&*node.cast()),
                NodeTag::T_SubLink => return self.sublink(&*node.cast()),
                _ => (),
            }

            let outer = std::mem::take(&mut self.operands);
            let context = std::ptr::from_mut(self).cast();
            pg_sys::expression_tree_walker(node, Some(add_operand), context);
            pg_sys::check_functions_in_node(node, Some(add_if_opaque), context);
            let mut operands = std::mem::replace(&mut self.operands, outer);

            match tag {
                NodeTag::T_Aggref => {
                    let call = &*node.cast::<pg_sys::Aggref>();
                    let ignores_duplicates = !call.aggdistinct.is_null()
                        || builtin_name(call.aggfnoid)
                            .is_some_and(|name| IGNORING_DUPLICATES.contains(&name.as_str()));
                    Term::Aggregate {
                        query: self.above(call.agglevelsup, |outer| outer.level().id),
                        notices_duplicates: !ignores_duplicates,
                        arguments: operands,
                    }
                }
                NodeTag::T_WindowFunc => Term::Aggregate {
                    query: self.level().id,
                    notices_duplicates: true,
                    arguments: operands,
                },
                NodeTag::T_OpExpr => equality(&*node.cast(), operands),
                _ if operands.len() == 1 && keeps_value(node) => operands.remove(0),
                _ => Term::Other(operands),
            }
        }
    }

    unsafe fn variable(&mut self, var: &pg_sys::Var) -> Term {
        // SAFETY: see the top of the file.
        self.above(var.varlevelsup, |outer| unsafe {
            let index = var.varno as usize - 1;
            let entry = items::<RangeTblEntry>((*outer.level().query).rtable)[index];
            // A column of a join, or of a grouping on PostgreSQL 18, stands for an expression.
            let meanings = match entry.rtekind {
                RTEKind::RTE_JOIN => entry.joinaliasvars,
                #[cfg(not(any(feature = "pg15", feature = "pg16", feature = "pg17")))]
                RTEKind::RTE_GROUP => entry.groupexprs,
                _ => {
                    return Term::Column(RelationColumn {
                        relation: outer.level().first_entry + index,
                        // A system column such as `xmin` can change with any column.
                        number: var.varattno.max(WHOLE_ROW),
                    });
                }
            };
            let place = usize::try_from(var.varattno - 1).ok();
            let meaning = place.and_then(|place| nth(meanings, place));
            outer.term(meaning.unwrap_or(meanings.cast()))
        })
    }

    unsafe fn sublink(&mut self, link: &pg_sys::SubLink) -> Term {
        // SAFETY: see the top of the file.
        unsafe {
            let query = self.subquery(link.subselect.cast());
            match link.subLinkType {
                pg_sys::SubLinkType::EXISTS_SUBLINK => return Term::Exists(query),
                pg_sys::SubLinkType::EXPR_SUBLINK => return Term::Subquery(query),
                _ => (),
            }

            let test = self.term(link.testexpr);
            if link.subLinkType == pg_sys::SubLinkType::ANY_SUBLINK
                && let Term::Equal {
                    operands,
                    compares_ids: true,
                } = &test
                // The second operand is the parameter for the subquery's column, without a
                // conversion that could change it.
                && let [Term::Column(id), Term::Other(inputs)] = &**operands
                && inputs.is_empty()
            {
                return Term::In { id: *id, query };
            }
            Term::Other(vec![test, Term::Subquery(query)])
        }
    }
}

unsafe fn equality(test: &pg_sys::OpExpr, operands: Vec<Term>) -> Term {
    // SAFETY: see the top of the file. The lookups in the catalog's cache accept any OID that the
    // parser has stored.
    let is_equality = unsafe {
        let first = nth(test.args, 0).unwrap_or_default();
        lookup::is_builtin(test.opno)
            && pg_sys::op_mergejoinable(test.opno, pg_sys::exprType(first))
            && (test.inputcollid == Oid::INVALID
                || pg_sys::get_collation_isdeterministic(test.inputcollid))
    };
    match <[Term; 2]>::try_from(operands) {
        Ok(operands) if is_equality => Term::Equal {
            operands: Box::new(operands),
            compares_ids: ID_EQUALITIES.contains(&test.opfuncid.to_u32()),
        },
        Ok(operands) => Term::Other(operands.into()),
        Err(operands) => Term::Other(operands),
    }
}

/// Checks for a cast such as that from `varchar` to `text`, or from `integer` to `bigint`.
unsafe fn keeps_value(node: *mut Node) -> bool {
    // SAFETY: see the top of the file.
    unsafe {
        is_a(node, NodeTag::T_RelabelType)
            || is_a(node, NodeTag::T_FuncExpr)
                && WIDENING_CASTS.contains(&(*node.cast::<pg_sys::FuncExpr>()).funcid.to_u32())
    }
}

unsafe fn row_limit(query: &Query) -> RowLimit {
    // SAFETY: see the top of the file. A constant of type `integer` has its value in the datum.
    unsafe {
        if query.limitCount.is_null() && query.limitOffset.is_null() {
            return RowLimit::Unlimited;
        }
        let count = pg_sys::strip_implicit_coercions(query.limitCount);
        let is_one = is_a(count, NodeTag::T_Const) && {
            let count = &*count.cast::<pg_sys::Const>();
            count.consttype == pg_sys::INT4OID && count.constvalue.value() == 1
        };
        let has_ties = query.limitOption == pg_sys::LimitOption::LIMIT_OPTION_WITH_TIES;
        if is_one && !has_ties && query.limitOffset.is_null() {
            RowLimit::FirstRow
        } else {
            RowLimit::Other
        }
    }
}

unsafe fn unique_outputs(query: &Query) -> Option<Vec<i16>> {
    if query.hasTargetSRFs || !query.groupingSets.is_null() {
        return None;
    }
    let keys = if query.hasAggs || !query.groupClause.is_null() {
        query.groupClause
    } else if !query.distinctClause.is_null() {
        query.distinctClause
    } else {
        return None;
    };
    // SAFETY: see the top of the file.
    Some(unsafe { key_numbers(query, keys) })
}

/// Returns the output numbers of a list such as that of GROUP BY.
unsafe fn key_numbers(query: &Query, keys: *mut List) -> Vec<i16> {
    // SAFETY: see the top of the file. The lookup raises an ERROR instead of returning NULL.
    unsafe {
        let number = |key: &pg_sys::SortGroupClause| {
            (*pg_sys::get_sortgroupref_tle(key.tleSortGroupRef, query.targetList)).resno
        };
        items(keys).into_iter().map(number).collect()
    }
}

fn builtin_name(function: Oid) -> Option<String> {
    // SAFETY: the lookup returns a NUL-terminated string, or NULL for an unknown OID.
    lookup::is_builtin(function)
        .then(|| unsafe { lookup::text(pg_sys::get_func_name(function)) })?
}

/// Only PostgreSQL may call this: the guard turns an error into a jump past all callers in Rust.
#[pg_guard]
unsafe extern "C-unwind" fn add_operand(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: the context is a `Reader`, and the node is NULL or a part of its innermost query.
    unsafe {
        let reader = &mut *context.cast::<Reader>();
        let term = reader.term(node);
        reader.operands.push(term);
    }
    false
}

/// PostgreSQL's own stable functions, such as `now()`, read no table of the application, except for
/// those like `table_to_xml`. `current_setting` would give each writer's session another view.
#[pg_guard]
unsafe extern "C-unwind" fn add_if_opaque(function: Oid, context: *mut c_void) -> bool {
    // SAFETY: a lookup in the catalog's cache. The context is a `Reader`.
    unsafe {
        let is_opaque = match pg_sys::func_volatile(function) as u8 {
            b'i' => false,
            b's' => builtin_name(function)
                .is_none_or(|name| name.contains("_to_xml") || name == "current_setting"),
            _ => true,
        };
        if is_opaque {
            let reader = &mut *context.cast::<Reader>();
            reader.operands.push(Term::Opaque(function));
        }
    }
    false
}
