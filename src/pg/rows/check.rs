//! Evaluates a CHECK constraint for the new row of a BEFORE trigger, as the current user, as
//! PostgreSQL does later.

use crate::pg::OpenRelation;
use crate::pg::rows::column_default::OwnMemory;
use crate::pg::utf8;
use pgrx::prelude::*;
use std::cell::OnceCell;
use std::ffi::CStr;

pub struct CheckConstraint {
    pub name: String,
    /// The text of `pg_constraint.conbin`.
    pub tree: String,
    planned: OnceCell<(*mut pg_sys::Expr, OwnMemory)>,
}

impl CheckConstraint {
    /// Returns the constraints that PostgreSQL enforces on a table.
    pub fn all(table: &OpenRelation) -> Vec<CheckConstraint> {
        // SAFETY: the relation is open, and `CheckConstraintFetch` has filled `num_check` entries
        // of its descriptor with NUL-terminated texts. Nothing here reads the catalog, so no
        // invalidation replaces the descriptor meanwhile.
        let stored = unsafe {
            let Some(constraints) = table.tuple_desc().constraints().as_ref() else {
                return Vec::new();
            };
            let checks =
                (0..usize::from(constraints.num_check)).map(|place| *constraints.check.add(place));
            #[cfg(not(any(feature = "pg15", feature = "pg16", feature = "pg17")))]
            let checks = checks.filter(|check| check.ccenforced);
            checks
                .map(|check| {
                    [check.ccname, check.ccbin].map(|text| CStr::from_ptr(text).to_owned())
                })
                .collect::<Vec<_>>()
        };

        stored
            .iter()
            .map(|[name, tree]| CheckConstraint {
                name: utf8::from_server(name.as_bytes()),
                tree: utf8::from_server(tree.as_bytes()),
                planned: OnceCell::new(),
            })
            .collect()
    }

    /// Checks whether the new row passes. The constraint is one of the trigger's table.
    pub fn passes(&self, trigger: &PgTrigger) -> bool {
        let data = trigger.trigger_data();
        // SAFETY: the tree comes from the catalog and reads the scan tuple, which is the slot of
        // the new row. The planned tree lives in its own memory. The rest lies in the trigger's
        // memory, which is reset after the row.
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
