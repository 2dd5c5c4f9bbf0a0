//! A cached plan that is replanned when one of its tables has grown.
//!
//! PostgreSQL keeps a generic plan until the next ANALYZE. The sequential scan that suits a small
//! table would therefore still be used after a bulk load. This is needed until PostgreSQL replans
//! when a table grows. The test is `a_kept_plan_suits_the_size_of_statement_and_table`.

use crate::pg::context::with_settings;
use crate::pg::unguarded;
use crate::pg::unwinding::garbage::{self, Garbage};
use pgrx::{PgList, pg_sys};
use std::cell::Cell;
use std::ffi::{CStr, CString};
use std::time::{Duration, Instant};

pub struct Plan {
    prepared: pg_sys::SPIPlanPtr,
    /// The plan's small tables, each with its size in pages after the plan's first run.
    small_tables: Cell<Option<Vec<(pg_sys::Oid, u32)>>>,
    /// `CachedPlan.generation` of the last plan that [`Plan::make_under`] built. Another value
    /// means that PostgreSQL has replanned without our planner settings.
    generation: Cell<Option<i32>>,
    /// Forced row-level security was suspended when the statement was last used.
    ignores_forced_policies: Cell<bool>,
}

/// After a run that is faster than this, table sizes are not checked: it scanned no large table.
const FAST: Duration = Duration::from_micros(200);
/// Tables with at least this many pages are not watched, because their plan already suits a large
/// table.
const SMALL: u32 = 4096;

impl Plan {
    /// Parses a statement. SPI must be connected.
    pub fn prepare(sql: &str, types: &[pg_sys::Oid]) -> Plan {
        garbage::collect();
        let sql = CString::new(sql).unwrap_or_default();
        // SAFETY: SPI copies the text and the types. `drop` frees the kept plan.
        let prepared = unsafe {
            let (count, types) = (types.len() as i32, types.as_ptr().cast_mut());
            let options = pg_sys::CURSOR_OPT_GENERIC_PLAN as i32;
            let plan = pg_sys::SPI_prepare_cursor(sql.as_ptr(), count, types, options);
            pg_sys::SPI_keepplan(plan);
            plan
        };
        Plan {
            prepared,
            small_tables: Cell::new(None),
            generation: Cell::new(None),
            ignores_forced_policies: Cell::new(ignores_forced_policies()),
        }
    }

    /// Passes the plan to `execute`. After a slow run, invalidates it if a small table has more
    /// than doubled.
    pub fn run<T>(&self, execute: impl FnOnce(pg_sys::SPIPlanPtr) -> T) -> T {
        self.follow_forced_policies();
        let start = Instant::now();
        let result = execute(self.prepared);
        let has_grown = |(table, before): &(pg_sys::Oid, u32)| {
            pages(*table).is_some_and(|now| now > 2 * before + 4)
        };
        match self.small_tables.take() {
            None => self.small_tables.set(Some(self.measure())),
            Some(tables) if start.elapsed() > FAST && tables.iter().any(has_grown) => {
                self.invalidate();
            }
            tables => self.small_tables.set(tables),
        }
        result
    }

    /// Makes the generic plan of one statement under some settings, unless that plan is still
    /// valid. The settings do not reach the triggers that the statement fires, and cost a run
    /// nothing. SPI must be connected.
    pub fn make_under(&self, settings: &[(&CStr, &str)]) {
        self.follow_forced_policies();
        // SAFETY: the plan source holds its generic plan.
        let is_own = |plan: &*mut pg_sys::CachedPlan| unsafe {
            (**plan).is_valid && Some((**plan).generation) == self.generation.get()
        };
        if self.generic_plans().iter().any(is_own) {
            return;
        }
        self.invalidate();
        // SAFETY: the call parses and plans with the connection's transition tables, as a run
        // would. For a kept statement it registers its reference with the current resource owner.
        with_settings(settings, || unsafe {
            if let Some(plan) = pg_sys::SPI_plan_get_cached_plan(self.prepared).as_mut() {
                self.generation.set(Some(plan.generation));
                pg_sys::ReleaseCachedPlan(plan, pg_sys::CurrentResourceOwner);
            }
        });
    }

    /// Has the statement rewritten if a `RoleSwitch` has begun or ended since its last use.
    /// PostgreSQL does that only if the role differs. An owner would otherwise reuse a plan without
    /// the policies that are forced on it, and a feature a plan with them.
    fn follow_forced_policies(&self) {
        let now = ignores_forced_policies();
        if self.ignores_forced_policies.replace(now) == now {
            return;
        }
        // SAFETY: a prepared statement has a list of plan sources. RevalidateCachedQuery clears
        // `is_valid` in the same way after a change of the role, and then drops the generic plan.
        unsafe {
            let sources = pg_sys::SPI_plan_get_plan_sources(self.prepared);
            for source in PgList::<pg_sys::CachedPlanSource>::from_pg(sources).iter_ptr() {
                if (*source).dependsOnRLS {
                    (*source).is_valid = false;
                    self.invalidate();
                }
            }
        }
    }

    fn invalidate(&self) {
        for plan in self.generic_plans() {
            // SAFETY: PostgreSQL's invalidation callbacks clear `is_valid` too, even in a running
            // plan.
            unsafe { (*plan).is_valid = false };
        }
    }

    fn measure(&self) -> Vec<(pg_sys::Oid, u32)> {
        let mut tables = Vec::new();
        for plan in self.generic_plans() {
            // SAFETY: a cached plan has a list of planned statements, each with a list of OIDs.
            unsafe {
                let statements = PgList::<pg_sys::PlannedStmt>::from_pg((*plan).stmt_list);
                for statement in statements.iter_ptr() {
                    tables.extend(PgList::<()>::from_pg((*statement).relationOids).iter_oid());
                }
            }
        }
        tables.retain(|table| table.to_u32() >= pg_sys::FirstNormalObjectId);
        tables.sort_by_key(|table| table.to_u32());
        tables.dedup();
        let small = |table| Some((table, pages(table).filter(|pages| *pages < SMALL)?));
        tables.into_iter().filter_map(small).collect()
    }

    fn generic_plans(&self) -> Vec<*mut pg_sys::CachedPlan> {
        // SAFETY: a prepared statement has a list of plan sources, each of which holds its generic
        // plan, if any.
        unsafe {
            let sources = pg_sys::SPI_plan_get_plan_sources(self.prepared);
            let sources = PgList::<pg_sys::CachedPlanSource>::from_pg(sources);
            let plans = sources.iter_ptr().map(|source| (*source).gplan);
            plans.filter(|plan| !plan.is_null()).collect()
        }
    }
}

impl Drop for Plan {
    fn drop(&mut self) {
        // SAFETY: the plan is this value's alone, and no longer runs.
        unsafe { garbage::free(Garbage::Plan(self.prepared)) };
    }
}

fn ignores_forced_policies() -> bool {
    // SAFETY: only reads a variable of this backend.
    unsafe { unguarded::InNoForceRLSOperation() }
}

/// Returns the size of an ordinary table, unless it was dropped.
fn pages(table: pg_sys::Oid) -> Option<u32> {
    let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
    // SAFETY: the relation is open and locked while it is measured, and an ordinary table has
    // storage.
    unsafe {
        let relation = pg_sys::try_relation_open(table, lock);
        let is_table = (*relation.as_ref()?.rd_rel).relkind as u8 == pg_sys::RELKIND_RELATION;
        let fork = pg_sys::ForkNumber::MAIN_FORKNUM;
        let pages = is_table.then(|| pg_sys::RelationGetNumberOfBlocksInFork(relation, fork));
        pg_sys::relation_close(relation, lock);
        pages
    }
}
