//! Compares the figures of a few parents with a recount, for `counter_drift` and `status`.

use super::group::Group;
use super::spec::{Counter, Counters};
use super::{indexes, inspect};
use crate::attachment::check;
use crate::attachment::table::Table;
use crate::pg::catalog::{self, Required, open};
use crate::pg::trees::unindexed::affordable_percent;

/// The parent, the column, the number of sampled parents, and the number of wrong ones.
pub type Drift = (String, String, i64, i64);

/// A rollup whose child is large and has no index on its key. Checking even one parent reads that child whole.
pub struct Unindexed {
    pub title: String,
    pub child: String,
    /// The statement that creates the index.
    pub statement: String,
}

/// Samples about `parents` parents of each of the caller's rollups.
pub fn all(parents: i32) -> Vec<Drift> {
    let mut drifts = Vec::new();
    inspect::each_counted(None, |group| drifts.extend(drift(group, parents)));
    drifts
}

/// As [`all`], but lists the rollups that lack an index and does not sample them.
pub fn indexed(parents: i32) -> (Vec<Drift>, Vec<Unindexed>) {
    let (mut drifts, mut skipped) = (Vec::new(), Vec::new());
    let has_index = |child: &Table, counter: &Counter| {
        let found = unindexed(child, counter);
        found.map(|one| skipped.push(one)).is_none()
    };
    inspect::each_counted_if(None, has_index, |group| {
        drifts.extend(drift(group, parents))
    });
    (drifts, skipped)
}

fn unindexed(child: &Table, counter: &Counter) -> Option<Unindexed> {
    let key = Vec::from_iter(counter.key.iter().map(|(column, _)| column.clone()));
    let lacks_index = affordable_percent(child.oid, key).is_some()
        && check::is_resolved(child.oid, &Counters::of(counter.clone()))
        && !indexes::has_key(counter, &open(child.oid));
    if !lacks_index {
        return None;
    }
    Some(Unindexed {
        title: counter.title(),
        child: child.name.to_string(),
        statement: indexes::missing(counter, &open(child.oid))?,
    })
}

/// Returns the percentage of parent $1 that has $3 rows, or less if those have over 100 children each in $2. The second
/// column is true in that case, and if the sample is the whole table.
const SHARE: &str = "
SELECT 100::float8 * $3 / greatest(p.reltuples::float8, c.reltuples / 100, $3), p.reltuples <= greatest(c.reltuples / 100, $3)
FROM pg_class p, pg_class c WHERE p.oid = $1 AND c.oid = $2";

/// A sample has whole pages, and one page can hold more parents than are wanted. So many samples are empty.
const MOST_TRIES: usize = 20;

fn drift(group: &Group, parents: i32) -> Vec<Drift> {
    let (parent, child) = (group.parent_oid.into(), group.child_oid.into());
    let share = catalog::rows(SHARE, &[parent, child, parents.into()], |row| {
        Ok((row.required(1)?, row.required(2)?))
    });
    let (percent, is_final) = share.first().copied().unwrap_or((100.0, true));
    let mut all = sample(group, percent);
    for _ in 1..MOST_TRIES {
        if is_final || all.iter().any(|(_, _, looked_at, _)| *looked_at > 0) {
            break;
        }
        all = sample(group, percent);
    }
    all
}

/// As a constant, the percentage tells the planner how small the sample is.
fn sample(group: &Group, percent: f64) -> Vec<Drift> {
    let mut all = Vec::new();
    catalog::rows(&group.drift(percent), &[], |row| {
        let looked_at = row.get::<i64>(1)?.unwrap_or_default();
        for (i, figure) in group.figures.iter().enumerate() {
            let wrong = row.get::<i64>(i + 2)?.unwrap_or_default();
            all.push((group.parent.clone(), figure.name.clone(), looked_at, wrong));
        }
        Ok(())
    });
    all
}
