//! The work of the parent's trigger: it counts the children of a parent that is new or has a new key.

use super::group::Group;
use super::recount::{counted, require_latest};
use super::registry::{children_of, counters_of};
use super::resolve::{default_of, find_table, groups, is_always_referenced, is_partition};
use crate::pg::advisory_lock::{self, Of};
use crate::pg::catalog::{self, stored};
use crate::pg::column_default::{ColumnDefault, Evaluator, OwnMemory};
use crate::pg::context::as_role_safely;
use crate::pg::row::{Row, Stored, is_same};
use crate::pg::statement::Statement;
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::pg::upkeep::upkeep;
use pgrx::PgRelation;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;

thread_local! {
    static PLANS: &'static Registry<Plan> = Registry::leak();
}

/// The work of a parent's trigger.
struct Plan {
    owner: pg_sys::Oid,
    tables: Vec<pg_sys::Oid>,
    recounts: Vec<Recount>,
}

struct Recount {
    group: Group,
    child_first: bool,
    /// The parent's key in the trigger's table.
    key: Vec<Stored>,
    /// The figures in the trigger's table, each with its default.
    figures: Vec<(Stored, ColumnDefault)>,
    /// The defaults are the figures of a parent without children.
    starts_at_defaults: bool,
    correct: Statement,
    correct_without_key: Statement,
    /// Holds the values; declared last, so that it is freed last.
    _memory: OwnMemory,
}

impl Remembered for Plan {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

/// Gives a parent that is new, or has a new key, the figures of the children that refer to it.
pub fn parent_changed(trigger: &PgTrigger) {
    let identity = catalog::trigger_identity(trigger);
    let plan = PLANS.with(|plans| plans.get(identity.oid, || Plan::of(&identity.relation)));
    let (old, Some(new)) = Row::old_and_new(trigger) else {
        return;
    };
    let recounts = plan.recounts.iter();
    let needed: Vec<_> = recounts
        .filter(|recount| recount.is_needed(old.as_ref(), &new))
        .collect();
    if needed.is_empty() {
        return;
    }
    as_role_safely(plan.owner, || {
        Spi::connect_mut(|client| {
            upkeep(|| needed.iter().for_each(|recount| recount.run(client, &new)))
        });
    });
}

impl Plan {
    fn of(table: &PgRelation) -> Plan {
        let mut plan = Plan {
            owner: catalog::owner(table),
            tables: vec![table.oid()],
            recounts: Vec::new(),
        };
        for child in children_of(table.oid()) {
            plan.tables.push(child);
            let child = catalog::open(child);
            let mut spec = counters_of(child.oid());
            spec.counters.retain(|counter| {
                find_table(&counter.parent).is_some_and(|parent| {
                    parent == table.oid() || is_partition(table.oid(), parent)
                })
            });
            if spec.partition_of.is_some() {
                continue;
            }
            for group in groups(&spec, &child) {
                plan.recounts.push(Recount::of(group, table));
            }
        }
        plan
    }
}

impl Recount {
    fn of(group: Group, table: &PgRelation) -> Recount {
        // A partition may have its columns in another order than the partitioned table.
        let own = |name: &str| catalog::column(table, name);
        let keys = group.keys.iter();
        let keys: Vec<_> = keys.map(|key| own(&key.parent_column.name)).collect();
        let types: Vec<_> = keys.iter().map(|column| column.type_oid).collect();
        let memory = OwnMemory::new();
        let figures = group.figures.iter();
        Recount {
            child_first: !is_always_referenced(&group),
            starts_at_defaults: figures.clone().all(|figure| {
                let default = default_of(table, &own(&figure.name));
                figure.starts_at(&default.unwrap_or_else(|| "NULL".to_owned()))
            }),
            figures: figures
                .map(|figure| {
                    let column = own(&figure.name);
                    let start = memory.within(|| ColumnDefault::of(table, column.number));
                    (stored(&column), start)
                })
                .collect(),
            correct: Statement::new(group.correct(&group.one_parent()), &types),
            correct_without_key: Statement::new(group.correct(&group.parents_without_key()), &[]),
            key: keys.iter().map(stored).collect(),
            group,
            _memory: memory,
        }
    }

    /// Checks whether a parent can have wrong figures. A new one that children cannot have come before is right as long
    /// as it starts at the columns' defaults.
    fn is_needed(&self, old: Option<&Row>, new: &Row) -> bool {
        if let Some(old) = old {
            let mut key = self.key.iter();
            return key.any(|key| !is_same(*key, old.value(*key), new.value(*key)));
        }
        self.child_first || !self.starts_at_defaults || {
            let evaluator = Evaluator::new();
            let mut figures = self.figures.iter();
            figures.any(|(figure, start)| {
                !is_same(*figure, new.value(*figure), evaluator.value(start))
            })
        }
    }

    fn run(&self, client: &mut SpiClient, new: &Row) {
        counted();
        let Some(key) = new.arguments(&self.key) else {
            self.correct_without_key.execute(client, &[]);
            return;
        };
        if self.child_first {
            let orphans = Of::Orphans(self.group.parent_oid);
            advisory_lock::take(orphans, pg_sys::ShareLock);
        }
        self.correct.execute(client, &key);
        require_latest(&self.group, &self.group.one_parent(), &key);
    }
}
