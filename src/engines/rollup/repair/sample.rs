//! Compares the rollup values of a random sample of parent rows with a recount, for
//! `counter_drift()` and `status()`. Recounting a post reads all its child rows, such as likes, so
//! the sample is reduced if parents have many children.

use super::inspect;
use crate::attachment::check;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::queries::indexes::Indexes;
use crate::engines::rollup::spec::{Rollup, Rollups};
use crate::pg::catalog::{self, open};
use crate::pg::context::with_settings;
use crate::pg::query;
use crate::pg::trees::unindexed::affordable_percent;
use pgrx::pg_sys::{AccessShareLock, LOCKMODE, Oid};

/// The parent table, the rollup column, the number of sampled rows, and how many of them are wrong.
pub type Drift = (String, String, i64, i64);

/// Samples the parent rows of each validated rollup on the current user's tables. It aims at
/// `parents` rows by the table's statistics, so a table without statistics may be checked in full.
pub fn all(parents: i32) -> Vec<Drift> {
    let mut drifts = Vec::new();
    inspect::each_counted(None, |group| {
        drifts.extend(Sample::of(group, parents).drift(group))
    });
    drifts
}

/// Samples the current user's validated rollups for `status()`, and lets `judge` turn each result
/// into findings. Skips a rollup if its large child table lacks an index, or if the average parent
/// has too many children to recount. `maintain()` verifies those.
pub fn check(parents: i32, judge: impl Fn(Drift) -> Vec<Finding>) -> Vec<Finding> {
    let of_child = |child| {
        let mut drifts = Vec::new();
        let has_index = |child: &Table, rollup: &Rollup| unindexed(child, rollup).is_none();
        inspect::each_counted_if(vec![child], has_index, |group| {
            let sample = Sample::of(group, parents);
            if sample.most != Some(0) {
                drifts.extend(sample.drift(group));
            }
        });
        drifts.into_iter().flat_map(&judge)
    };

    guard::each(inspect::parents_of_caller(), |parent| {
        let Some(_locked) = catalog::try_open(parent, AccessShareLock as LOCKMODE) else {
            return Vec::new();
        };
        guard::each(inspect::of_caller(Some(parent)), of_child)
    })
}

pub fn missing_indexes() -> Vec<Finding> {
    guard::each(inspect::of_caller(None), |(child, spec)| {
        let Some(_locked) = catalog::try_open(child.oid, AccessShareLock as LOCKMODE) else {
            return Vec::new();
        };
        let counters = spec.counters.iter();
        counters
            .filter_map(|rollup| unindexed(&child, rollup))
            .collect()
    })
}

/// Returns a warning if the child table is large and has no index on the referencing columns.
/// Checking even one parent would read that whole table.
fn unindexed(child: &Table, rollup: &Rollup) -> Option<Finding> {
    let key: Vec<_> = rollup
        .key
        .iter()
        .map(|(column, _)| column.clone())
        .collect();
    let lacks_index = affordable_percent(child.oid, key).is_some()
        && check::is_resolved(child.oid, &Rollups::of(rollup.clone()))
        && !Indexes::of(rollup, &open(child.oid)).has_key();
    if !lacks_index {
        return None;
    }

    let detail = format!(
        "the key of {} has no index, so maintain() reads that whole table, and status() samples no parent",
        child.name
    );
    let create = Indexes::of(rollup, &open(child.oid)).missing()?;
    Some(Finding::warning(rollup.title(), detail).with_fix(Fix::repair("to create it", create)))
}

/// Returns the estimated rows of table $1 with its partitions.
const ROWS: &str = "
SELECT greatest(sum(greatest(reltuples, 0)) FILTER (WHERE relkind = 'r'), max(reltuples), 1)::float8
FROM pg_class WHERE oid = ANY ($1 || ARRAY(SELECT relid::oid FROM pg_partition_tree($1)))";

/// The budget of child rows for each requested parent. A request for 100 parents may read about
/// 10,000 child rows, so it samples only 10 parents if each has 1,000 children.
const CHILD_ROWS_PER_PARENT: f64 = 100.0;
/// By how much an average parent may exceed the budget of a whole sample. With a budget of 10,000
/// child rows, one parent is still sampled if each has up to a million, and none if each has more.
const MAX_BUDGET_FACTOR: f64 = 100.0;

struct Sample {
    /// The percentage of the parent table's pages, for TABLESAMPLE SYSTEM.
    percent: f64,
    /// The maximum number of parent rows to check on the sampled pages. `None` checks them all.
    most: Option<i64>,
}

impl Sample {
    fn of(group: &Group, parents: i32) -> Sample {
        let rows = |table: Oid| query::value(ROWS, &[table.into()]).unwrap_or(1.0);
        let wanted = f64::from(parents);
        let all: f64 = rows(group.parent_oid);
        let affordable = wanted * CHILD_ROWS_PER_PARENT * all / rows(group.child_oid);
        Sample {
            percent: 100.0 * wanted / all.max(wanted),
            most: (affordable < wanted).then(|| {
                if affordable * MAX_BUDGET_FACTOR < 1.0 {
                    0
                } else {
                    affordable.ceil() as i64
                }
            }),
        }
    }

    /// Takes the sample, and doubles the percentage while it is empty. That happens often, because
    /// TABLESAMPLE selects whole pages, and one page can hold more parents than were requested.
    fn drift(mut self, group: &Group) -> Vec<Drift> {
        loop {
            let all = with_settings(&group.planner_settings(), || self.take(group));
            if self.percent >= 100.0 || all.iter().any(|(_, _, looked_at, _)| *looked_at > 0) {
                return all;
            }
            self.percent = (2.0 * self.percent).min(100.0);
        }
    }

    /// Takes one sample. The percentage and the limit are SQL constants, so that the planner knows
    /// how small it is.
    fn take(&self, group: &Group) -> Vec<Drift> {
        let mut parents = format!(
            "{} TABLESAMPLE SYSTEM ({})",
            group.all_parents(),
            self.percent
        );
        if let Some(most) = self.most {
            parents = format!("FROM (SELECT * {parents} ORDER BY random() LIMIT {most}) AS p");
        }

        let mut all = Vec::new();
        query::rows(&group.drift(&parents), &[], |row| {
            let looked_at = row.value::<i64>(1);
            for (i, rollup) in group.rollups.iter().enumerate() {
                let wrong = row.get::<i64>(i + 2).unwrap_or_default();
                all.push((group.parent.clone(), rollup.name.clone(), looked_at, wrong));
            }
        });
        all
    }
}
