//! Compares the figures of a few parents with a recount, for `counter_drift` and `status`.

use super::inspect;
use crate::attachment::check;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::setup::indexes::Indexes;
use crate::engines::rollup::spec::{Rollup, Rollups};
use crate::pg::catalog::{self, open};
use crate::pg::query;
use crate::pg::trees::unindexed::affordable_percent;
use pgrx::pg_sys::{AccessShareLock, LOCKMODE, Oid};

/// The parent, the column, the number of sampled parents, and the number of wrong ones.
pub type Drift = (String, String, i64, i64);

/// Samples about `parents` parents of each of the caller's rollups.
pub fn all(parents: i32) -> Vec<Drift> {
    let mut drifts = Vec::new();
    inspect::each_counted(None, |group| {
        drifts.extend(Sample::of(group, parents).drift(group))
    });
    drifts
}

/// As [`all`], for `status()`. It skips the rollups that lack an index, and those whose parents are too large for a sample,
/// which only `maintain` verifies.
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

/// Reports a rollup whose child is large and has no index on its key. Checking even one parent reads that child in full.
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

/// A sample reads about this many children for each parent that the caller asked for.
const CHILD_ROWS_PER_PARENT: f64 = 100.0;
/// To have one parent at all, it reads up to this many times as much.
const MAX_BUDGET_FACTOR: f64 = 100.0;

struct Sample {
    /// The share of the parent's pages.
    percent: f64,
    /// The number of parents to take from these pages, unless it is all.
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

    /// One page can hold more parents than are wanted, so a sample is often empty. Each further try doubles the share.
    fn drift(mut self, group: &Group) -> Vec<Drift> {
        loop {
            let all = self.take(group);
            if self.percent >= 100.0 || all.iter().any(|(_, _, looked_at, _)| *looked_at > 0) {
                return all;
            }
            self.percent = (2.0 * self.percent).min(100.0);
        }
    }

    /// As constants, the percentage and the limit tell the planner how small the sample is.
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
