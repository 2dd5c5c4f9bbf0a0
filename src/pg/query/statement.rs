//! Prepared statements, for generated SQL that runs many times, such as the UPDATE of a rollup.

use super::executor::{Execution, Query};
use super::plan::Plan;
use crate::pg::context::{NO_NESTED_LOOP, Setting};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Oid};
use std::cell::OnceCell;

/// A statement that is parsed at its first run, and keeps a generic plan until it is dropped.
pub struct Statement {
    sql: String,
    parameters: Vec<Oid>,
    is_pinned: bool,
    planner_settings: Vec<Setting<'static>>,
    estimate_joined_rows: Option<Box<dyn Fn() -> f64>>,
    /// The plans for transition tables of fewer than 10, 100 and 1,000 rows. A statement that reads
    /// no transition table uses only the first.
    plans: [OnceCell<Plan>; 3],
}

impl Statement {
    /// `parameters` are the types of $1, $2 and so on.
    pub fn new(sql: String, parameters: &[Oid]) -> Statement {
        Statement {
            sql,
            parameters: parameters.to_vec(),
            is_pinned: true,
            planner_settings: Vec::new(),
            estimate_joined_rows: None,
            plans: Default::default(),
        }
    }

    /// As [`Statement::new`], but takes the types of the parameters from sample arguments.
    pub fn like(sql: &str, arguments: &[DatumWithOid]) -> Statement {
        let types: Vec<_> = arguments.iter().map(DatumWithOid::oid).collect();
        Statement::new(sql.to_owned(), &types)
    }

    /// Lets the statement run with the current search path, which saves the cost of setting
    /// `pg_catalog, pg_temp` for each run. Either the caller sets a safe path, or the SQL qualifies
    /// every name and operator.
    pub fn unpinned(mut self) -> Statement {
        self.is_pinned = false;
        self
    }

    /// Applies these settings while the statement is planned, but not while it runs.
    pub fn planned_under(mut self, settings: Vec<Setting<'static>>) -> Statement {
        self.planner_settings = settings;
        self
    }

    /// Declares that the statement joins its transition tables to a table, so that a bulk write can
    /// avoid a nested loop.
    ///
    /// After a mass DELETE and ANALYZE, the planner expects one row in that table even if it has been
    /// filled again, and would compare each of its rows with each transition row. A hash or merge
    /// join reads the whole table, which is cheap if the planner's estimate is right.
    pub fn joining(mut self, estimate_rows: impl Fn() -> f64 + 'static) -> Statement {
        self.estimate_joined_rows = Some(Box::new(estimate_rows));
        self
    }

    pub fn sql(&self) -> &str {
        &self.sql
    }

    /// Chooses the plan for transition tables with this many rows. The plan of a one-row INSERT
    /// would be slow for a bulk load. From 1,000 rows on, each run is planned anew.
    pub fn sized(&self, transition_rows: i64) -> impl Query {
        SizedStatement {
            statement: self,
            transition_rows,
        }
    }
}

impl Query for &Statement {
    fn is_pinned(&self) -> bool {
        self.is_pinned
    }

    fn submit(&self, execution: &Execution) -> i32 {
        self.sized(0).submit(execution)
    }
}

struct SizedStatement<'a> {
    statement: &'a Statement,
    transition_rows: i64,
}

impl Query for SizedStatement<'_> {
    fn is_pinned(&self) -> bool {
        self.statement.is_pinned
    }

    fn submit(&self, execution: &Execution) -> i32 {
        let statement = self.statement;
        let magnitude = self.transition_rows.max(1).ilog10() as usize;
        let single_use = OnceCell::new();
        let slot = statement.plans.get(magnitude).unwrap_or(&single_use);

        let plan = slot.get_or_init(|| Plan::prepare(&statement.sql, &statement.parameters));
        if magnitude >= statement.plans.len()
            && let Some(estimate_rows) = &statement.estimate_joined_rows
            && estimate_rows() < self.transition_rows as f64
        {
            plan.make_under(&[&statement.planner_settings[..], &[NO_NESTED_LOOP]].concat());
        } else if !statement.planner_settings.is_empty() {
            plan.make_under(&statement.planner_settings);
        }

        // SAFETY: SPI is connected, and the executor compares the types of the arguments with the
        // plan's. The receiver in the options outlives the call.
        plan.run(|plan| unsafe { pg_sys::SPI_execute_plan_extended(plan, &execution.options) })
    }
}
