//! Evaluates a CHECK constraint for the new row of a BEFORE trigger, as the current user, as PostgreSQL does later.

use crate::pg::rows::column_default::OwnMemory;
use crate::pg::utf8;
use pgrx::prelude::*;
use std::cell::OnceCell;

pub struct Check {
    /// The text of `pg_constraint.conbin`.
    tree: String,
    planned: OnceCell<(*mut pg_sys::Expr, OwnMemory)>,
}

impl Check {
    pub fn new(tree: String) -> Check {
        Check {
            tree,
            planned: OnceCell::new(),
        }
    }

    /// Checks whether the new row passes. The constraint is one of the trigger's table.
    pub fn passes(&self, trigger: &PgTrigger) -> bool {
        let data = trigger.trigger_data();
        // SAFETY: the tree comes from the catalog and reads the scan tuple, which is the slot of the new row. The planned
        // tree lives in its own memory. The rest lies in the trigger's memory, which is reset after the row.
        unsafe {
            let (planned, _) = self.planned.get_or_init(|| {
                let planned = pg_sys::expression_planner(
                    pg_sys::stringToNode(utf8::to_server(&self.tree)).cast(),
                );
                let memory = OwnMemory::new();
                (
                    memory.within(|| pg_sys::copyObjectImpl(planned.cast()).cast()),
                    memory,
                )
            });
            let context = pg_sys::CreateStandaloneExprContext();
            (*context).ecxt_scantuple = if data.tg_newtuple.is_null() {
                data.tg_trigslot
            } else {
                data.tg_newslot
            };
            let passes = pg_sys::ExecCheck(
                pg_sys::ExecInitExpr(*planned, std::ptr::null_mut()),
                context,
            );
            pg_sys::FreeExprContext(context, true);
            passes
        }
    }
}
