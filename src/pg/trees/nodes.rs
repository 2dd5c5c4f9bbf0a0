//! Accesses the nodes and lists of PostgreSQL's trees.

use pgrx::PgList;
use pgrx::pg_sys::{self, List, Node, NodeTag, PgNode, Query, RangeTblEntry};
use std::ffi::CStr;

/// Checks whether the node has this tag. NULL has none.
///
/// # Safety
/// `node` is NULL or a node.
pub(in crate::pg) unsafe fn is_a(node: *mut Node, tag: NodeTag) -> bool {
    // SAFETY: the caller passes NULL or a node.
    unsafe { Node::is_a_ptr(node, tag) }
}

/// Returns `None` unless the node has this tag.
///
/// # Safety
/// `node` is NULL or a node that outlives the result, and `T` is the struct of `tag`.
pub(super) unsafe fn cast<'a, T>(node: *mut Node, tag: NodeTag) -> Option<&'a T> {
    // SAFETY: `is_a` accepts NULL, and the caller guarantees the struct.
    unsafe { is_a(node, tag).then(|| &*node.cast::<T>()) }
}

/// # Safety
/// `list` is NIL or a list of nodes.
pub(super) unsafe fn nth(list: *mut List, index: usize) -> Option<*mut Node> {
    // SAFETY: `get_ptr` accepts NIL, and checks the index.
    unsafe { PgList::from_pg(list).get_ptr(index) }
}

/// # Safety
/// `list` is NIL or a list of pointers to `T`.
pub(super) unsafe fn pointers<T>(list: *mut List) -> std::vec::IntoIter<*mut T> {
    // SAFETY: the caller guarantees the kind of list.
    let list = unsafe { PgList::<T>::from_pg(list) };
    list.iter_ptr().collect::<Vec<_>>().into_iter()
}

/// # Safety
/// `list` is NIL or a list of `T` without NULLs, whose elements outlive the result unchanged.
pub(super) unsafe fn items<'a, T>(list: *mut List) -> Vec<&'a T> {
    // SAFETY: the caller guarantees that each pointer is valid.
    unsafe { pointers::<T>(list).map(|item| &*item).collect() }
}

/// Returns the WITH query of `query` that `entry` reads.
///
/// # Safety
/// `query` is an analyzed query that outlives the result, and `entry` has the kind `RTE_CTE`.
pub(super) unsafe fn with_query<'a>(
    query: *mut Query,
    entry: &RangeTblEntry,
) -> Option<&'a pg_sys::CommonTableExpr> {
    // SAFETY: `cteList` holds nodes of this type, and both names are NUL-terminated.
    unsafe {
        let all = items::<pg_sys::CommonTableExpr>((*query).cteList);
        let name = CStr::from_ptr(entry.ctename);
        all.into_iter()
            .find(|one| CStr::from_ptr(one.ctename) == name)
    }
}
