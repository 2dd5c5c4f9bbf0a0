//! Counts the rows that the caller's policies have yet to treat.

use super::batch::Batch;
use super::policy::{self, Policy, safely};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::subtransaction::rehearse;
use crate::pg::trees::unindexed::affordable_percent;
use pgrx::prelude::*;

#[derive(Clone, Copy)]
pub enum Reading {
    Whole,
    /// Reads a sample of a large table without an index on its age column.
    Brief,
}

pub struct Due {
    pub table_name: String,
    pub policy: String,
    pub action: String,
    pub cutoff: TimestampWithTimeZone,
    pub rows: i64,
    pub oldest: Option<TimestampWithTimeZone>,
    /// If the figures are those of a sample: the statement that creates the index.
    pub missing_index: Option<String>,
}

pub fn all(now: TimestampWithTimeZone, at_most: Option<i64>, reading: Reading) -> Vec<Due> {
    let due = |policy: Policy| {
        let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
        let table = catalog::open_table(policy.table, lock);
        let (cutoff, column) = (policy.cutoff(now), &policy.spec.age_column);
        let percent = match reading {
            Reading::Whole => None,
            Reading::Brief => affordable_percent(policy.table, vec![column.clone()]),
        };
        let count = || Batch::of(&table, &policy, cutoff).due(at_most, percent);
        let (rows, oldest) = RoleSwitch::restricted(catalog::owner(&table)).run(count);
        // PostgreSQL cannot index a partitioned table concurrently.
        let mode = if table.is_partitioned_table() {
            ""
        } else {
            " CONCURRENTLY"
        };
        let (name, column) = (&policy.table_name, quote_ident(column));
        Due {
            missing_index: percent.map(|_| format!("CREATE INDEX{mode} ON {name} ({column})")),
            table_name: policy.table_name,
            policy: policy.spec.name,
            action: policy.spec.action,
            cutoff,
            rows,
            oldest,
        }
    };
    // The rollback gives the locks back, so many policies need no more of them than one.
    let briefly = |policy| rehearse(|| due(policy));
    let policies = policy::all(None).into_iter();
    safely(|| policies.map(briefly).collect())
}
