//! Lists the rollups whose child is large and has no index on its key. Checking even one parent reads that child whole.

use super::group::Group;
use super::spec::Counters;
use super::{indexes, inspect};
use crate::attachment::check;
use crate::pg::catalog::open;
use crate::pg::unindexed::affordable_percent;

pub struct Missing {
    pub parent: String,
    pub column: String,
    pub child: String,
    /// The statement that creates the index.
    pub statement: String,
}

impl Missing {
    pub fn is_for(&self, group: &Group) -> bool {
        group.parent == self.parent && group.figures.iter().any(|one| one.name == self.column)
    }
}

/// Returns the missing indexes of the caller's rollups.
pub fn of_caller() -> Vec<Missing> {
    let mut all = Vec::new();
    for (child, spec) in inspect::of_caller(None) {
        if !inspect::lock(&child, &spec) {
            continue;
        }
        for counter in spec.counters {
            let key = Vec::from_iter(counter.key.iter().map(|(column, _)| column.clone()));
            if affordable_percent(child.oid, key).is_some()
                && check::is_resolved(child.oid, &Counters::of(counter.clone()))
                && !indexes::has_key(&counter, &open(child.oid))
                && let Some(statement) = indexes::missing(&counter, &open(child.oid))
            {
                all.push(Missing {
                    parent: counter.parent,
                    column: counter.column,
                    child: child.name.to_string(),
                    statement,
                });
            }
        }
    }
    all
}
