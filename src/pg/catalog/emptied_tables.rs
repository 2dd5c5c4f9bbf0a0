//! Remembers the session's temporary tables with `ON COMMIT DELETE ROWS`. The catalog does not
//! record that clause, so the event trigger reads it from the statement.

use crate::pg::trees::ddl_command::DdlEvent;
use pgrx::pg_sys::{self, NodeTag, Oid, OnCommitAction};
use std::cell::RefCell;

backend_state! {
    static TABLES: RefCell<Vec<Oid>> = RefCell::default();
}

/// Records the table that a statement has created, if it has `ON COMMIT DELETE ROWS`.
pub fn note(event: &DdlEvent) {
    let node = event.tree();
    // SAFETY: the tag of a node tells its struct. Both statements name their table, which is
    // temporary with this clause.
    let table = unsafe {
        let (name, action) = match (*node).type_ {
            NodeTag::T_CreateStmt => {
                let create = &*node.cast::<pg_sys::CreateStmt>();
                (create.relation, create.oncommit)
            }
            NodeTag::T_CreateTableAsStmt => {
                let into = &*(*node.cast::<pg_sys::CreateTableAsStmt>()).into;
                (into.rel, into.onCommit)
            }
            _ => return,
        };
        if action != OnCommitAction::ONCOMMIT_DELETE_ROWS {
            return;
        }
        let schema = pg_sys::LookupExplicitNamespace(c"pg_temp".as_ptr(), true);
        pg_sys::get_relname_relid((*name).relname, schema)
    };

    TABLES.with_borrow_mut(|tables| {
        tables.retain(|other| *other != table && super::lookup::is_table(*other));
        tables.push(table);
    });
}

/// Returns the tables that each commit empties. Some may have been dropped.
pub fn all() -> Vec<Oid> {
    TABLES.with_borrow(Vec::clone)
}
