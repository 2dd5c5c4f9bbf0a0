//! Tells whether an expression, or a write to a table, is plain: it runs PostgreSQL's own code
//! only, which looks up no name. Plain work needs no safe search path, and what is compiled for it
//! stays right in later transactions.

use crate::pg::OpenRelation;
use crate::pg::catalog::lookup::{is_builtin, text};
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use pgrx::{PgList, pg_guard};
use std::ffi::c_void;

/// The plain functions that are not immutable.
const CHANGING: [u32; 7] = [
    pg_sys::F_CLOCK_TIMESTAMP,
    pg_sys::F_GEN_RANDOM_UUID,
    pg_sys::F_NEXTVAL,
    pg_sys::F_NOW,
    pg_sys::F_PG_CURRENT_XACT_ID,
    pg_sys::F_STATEMENT_TIMESTAMP,
    pg_sys::F_TRANSACTION_TIMESTAMP,
];

/// Functions that are plain only for some arguments: `to_jsonb` can call the cast of a user's type.
/// Our own statements may use them, but a table's defaults, constraints and indexes may not.
const OF_ENGINES: [u32; 3] = [
    pg_sys::F_CONVERT_TO,
    pg_sys::F_JSONB_BUILD_ARRAY_ANY,
    pg_sys::F_TO_JSONB,
];

/// Who wrote an expression: the extension, which may call a few more functions, or a table's owner.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::pg) enum Author {
    /// The extension. Its code sets a safe search path if an argument's type is not built in.
    Engine,
    Owner,
}

const NODES: [NodeTag; 20] = [
    NodeTag::T_ArrayCoerceExpr,
    NodeTag::T_ArrayExpr,
    NodeTag::T_BoolExpr,
    NodeTag::T_BooleanTest,
    NodeTag::T_CaseExpr,
    NodeTag::T_CaseTestExpr,
    NodeTag::T_CoalesceExpr,
    NodeTag::T_CoerceViaIO,
    NodeTag::T_FuncExpr,
    NodeTag::T_List,
    NodeTag::T_NextValueExpr,
    NodeTag::T_NullIfExpr,
    NodeTag::T_NullTest,
    NodeTag::T_OpExpr,
    NodeTag::T_Param,
    NodeTag::T_RelabelType,
    NodeTag::T_RowExpr,
    NodeTag::T_ScalarArrayOpExpr,
    NodeTag::T_TargetEntry,
    NodeTag::T_Var,
];

/// # Safety
/// `node` is NULL, an analyzed expression, or a list of them.
pub(in crate::pg) unsafe fn is_plain(node: *mut Node, mut author: Author) -> bool {
    if node.is_null() {
        return true;
    }
    let context = (&raw mut author).cast();
    // SAFETY: the tag of a node tells its struct. Both callbacks read the context as an author.
    unsafe {
        let is_plain_kind = match (*node).type_ {
            NodeTag::T_Const => is_builtin((*node.cast::<pg_sys::Const>()).consttype),
            NodeTag::T_SQLValueFunction => {
                (*node.cast::<pg_sys::SQLValueFunction>()).op
                    != pg_sys::SQLValueFunctionOp::SVFOP_CURRENT_SCHEMA
            }
            other => NODES.contains(&other),
        };
        is_plain_kind
            && !pg_sys::check_functions_in_node(node, Some(is_other_function), context)
            && !pg_sys::expression_tree_walker(node, Some(is_other_node), context)
    }
}

#[pg_guard]
unsafe extern "C-unwind" fn is_other_node(node: *mut Node, author: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes a part of the expression, and the context of `is_plain`.
    unsafe { !is_plain(node, *author.cast()) }
}

#[pg_guard]
unsafe extern "C-unwind" fn is_other_function(function: Oid, author: *mut c_void) -> bool {
    // SAFETY: the functions of an analyzed expression exist, and the context is that of `is_plain`.
    let (volatility, author) = unsafe { (pg_sys::func_volatile(function), *author.cast()) };
    !(is_builtin(function) && volatility as u8 == b'i'
        || CHANGING.contains(&function.to_u32())
        || OF_ENGINES.contains(&function.to_u32()) && Author::Engine == author)
}

/// Checks that a table's columns, defaults, constraints and indexes are plain, that it is no
/// partition, and that it has no rule and no trigger that a direct write would fire. Triggers that
/// call the extension's functions `own_triggers` are ignored. Reading an index can run code of the
/// table's owner.
///
/// # Safety
/// The relation is an ordinary table, open, and locked for writing.
pub(in crate::pg) unsafe fn is_plain_table(
    relation: pg_sys::Relation,
    own_triggers: &[&str],
) -> bool {
    // SAFETY: each array of the relation's description has the length that stands beside it. The
    // trees are copied before anything reads the catalog, which can replace that description.
    unsafe {
        let table = OpenRelation::from_pg(relation);
        let is_plain_column = |column: pg_sys::FormData_pg_attribute| {
            column.attisdropped || is_builtin(column.atttypid) && column.attgenerated == 0
        };

        let trees = (*(*relation).rd_att).constr.as_ref().map(|all| {
            let checks = (0..all.num_check as usize).map(|i| (*all.check.add(i)).ccbin);
            let defaults = (0..all.num_defval as usize).map(|i| (*all.defval.add(i)).adbin);
            let read = |text| pg_sys::stringToNode(text).cast::<Node>();
            checks
                .chain(defaults)
                .map(|text| read(text))
                .collect::<Vec<_>>()
        });

        let functions = (*relation).trigdesc.as_ref().map(|all| {
            let all = std::slice::from_raw_parts(all.triggers, all.numtriggers as usize);
            all.iter()
                .filter(|one| fires(one))
                .map(|one| one.tgfoid)
                .collect::<Vec<_>>()
        });
        let is_own = |function| {
            let schema = pg_sys::get_namespace_name(pg_sys::get_func_namespace(function));
            text(schema).as_deref() == Some("community_core")
                && text(pg_sys::get_func_name(function))
                    .is_some_and(|name| own_triggers.contains(&name.as_str()))
        };

        (*relation).rd_rules.is_null()
            && !(*(*relation).rd_rel).relispartition
            && table.tuple_desc().iter().all(is_plain_column)
            && trees
                .into_iter()
                .flatten()
                .all(|tree| is_plain(tree, Author::Owner))
            && functions.into_iter().flatten().all(is_own)
            && PgList::<()>::from_pg(pg_sys::RelationGetIndexList(relation))
                .iter_oid()
                .all(|index| is_plain_index(index))
    }
}

/// Checks whether a trigger is for an INSERT, or for each row of an UPDATE. Other triggers do not
/// matter, because we bypass SQL only for those writes.
fn fires(trigger: &pg_sys::Trigger) -> bool {
    let has = |flag: u32| trigger.tgtype as u32 & flag != 0;
    has(pg_sys::TRIGGER_TYPE_INSERT)
        || has(pg_sys::TRIGGER_TYPE_UPDATE) && has(pg_sys::TRIGGER_TYPE_ROW)
}

/// Checks whether an index is a plain B-tree or GIN index. Only for these access methods do we know
/// that their state between rows (`ii_AmCache`) can be kept for a later transaction. An index that
/// is being built concurrently is not plain until it is valid.
unsafe fn is_plain_index(index: Oid) -> bool {
    let lock = pg_sys::RowExclusiveLock as pg_sys::LOCKMODE;
    // SAFETY: the index is open while it is read.
    unsafe {
        let index = pg_sys::index_open(index, lock);
        let keys = (*(*index).rd_index).indnkeyatts as usize;
        let families = std::slice::from_raw_parts((*index).rd_opfamily, keys);
        let is_fit = [pg_sys::BTREE_AM_OID, pg_sys::GIN_AM_OID].contains(&(*(*index).rd_rel).relam)
            && families.iter().copied().all(is_builtin)
            && (*(*index).rd_index).indisvalid
            && !(*(*index).rd_index).indisexclusion
            && is_plain(
                pg_sys::RelationGetIndexExpressions(index).cast(),
                Author::Owner,
            )
            && is_plain(
                pg_sys::RelationGetIndexPredicate(index).cast(),
                Author::Owner,
            );
        pg_sys::index_close(index, lock);
        is_fit
    }
}
