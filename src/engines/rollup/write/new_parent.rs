//! The work of the parent's triggers. One protects the figures from clients. The other has a parent recounted that is new
//! or has a new key. Neither locks a child unless it needs that recount.

use super::child_triggers;
use super::levels::{self, HeldExtent};
use crate::engines::rollup::registry::{children_of, counters_of};
use crate::engines::rollup::resolve::{find_table, is_partition, referenced_index, start_of};
use crate::engines::rollup::spec::Rollup;
use crate::pg::catalog::column_value;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, stored_column};
use crate::pg::query;
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rollup_write::is_rollup_write;
use crate::pg::rows::column_default::OwnMemory;
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::rows::{referential_action, reused_key};
use crate::pg::transaction::row_buffer::BufferKey;
use crate::pg::transaction::{self, deferred, open_statements};
use pgrx::pg_sys::{Datum, Oid};
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, PgRelation};
use std::cell::Cell;
use std::collections::BTreeSet;

backend_state! {
    static PLANS: &'static TriggerCache<ParentRollups> = TriggerCache::leak();
}

/// The rollups of the trigger's table. Columns are those of that table, which may be a partition.
struct ParentRollups {
    tables: Vec<Oid>,
    links: Vec<ChildRollups>,
    /// Holds the values; declared last, so that it is freed last.
    _memory: OwnMemory,
}

/// The rollups that have the same child and timing.
struct ChildRollups {
    child: Oid,
    parent: Oid,
    at_commit: bool,
    /// The parent's indexes that the foreign keys use. It is `None` if a child can come before its parent.
    indexes: Option<Vec<Oid>>,
    /// The columns of all keys.
    key: Vec<StoredColumn>,
    key_names: Vec<String>,
    figures: Vec<InitialFigure>,
    /// The query that last brought a parent to recount.
    last_query: Cell<Option<(pg_sys::TransactionId, pg_sys::CommandId)>>,
}

struct InitialFigure {
    column: StoredColumn,
    /// The figure of a parent without children.
    start: Option<Datum>,
    is_protected: bool,
}

impl Cacheable for ParentRollups {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

pub fn parent_changed<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Option<PgHeapTuple<'a, AllocatedByPostgres>> {
    let identity = catalog::trigger_identity(trigger);
    let table = &identity.relation;
    let new_plan = || {
        RoleSwitch::unrestricted(catalog::owner(table))
            .with_settings(SAFE_PATH)
            .run(|| ParentRollups::of(table))
    };
    let plan = PLANS.with(|plans| plans.get(identity.oid, new_plan));
    let (old, new) = TriggerTuple::old_and_new(trigger);
    let mut new = new?;
    if identity.is_before {
        if !is_rollup_write() {
            plan.protect(table, old.as_ref(), &mut new);
            let cleared = plan
                .links
                .iter()
                .filter(|link| link.is_cleared_early(old.as_ref(), &new));
            cleared.for_each(|link| link.hold_for_recount(trigger));
        }
        return Some(new.into_result());
    }
    for link in plan
        .links
        .iter()
        .filter(|link| link.needs_recount(trigger, old.as_ref(), &new))
    {
        let waits = link.waits_for_other_rows(trigger);
        link.hold_for_recount(trigger);
        if !waits {
            levels::apply(HeldExtent::Due(link.child), Vec::new());
        }
    }
    None
}

impl ParentRollups {
    fn of(table: &PgRelation) -> ParentRollups {
        let (mut tables, mut links, memory) = (vec![table.oid()], Vec::new(), OwnMemory::new());
        for child in children_of(table.oid()) {
            tables.push(child);
            let mut spec = counters_of(child);
            if spec.partition_of.is_some() {
                continue;
            }
            let place = |counter: &Rollup| (counter.parent.clone(), counter.at_commit);
            spec.counters.sort_by_cached_key(place);
            for same in spec.counters.chunk_by(|a, b| place(a) == place(b)) {
                let is_own =
                    |parent: &Oid| *parent == table.oid() || is_partition(table.oid(), *parent);
                if let Some(parent) = find_table(&same[0].parent).filter(is_own) {
                    tables.push(parent);
                    // A default can call the owner's code, and a partition can belong to a superuser.
                    let parent = catalog::open(parent);
                    let link = || ChildRollups::of(child, &parent, same, table, &memory);
                    links.push(
                        RoleSwitch::unrestricted(catalog::owner(&parent))
                            .with_settings(SAFE_PATH)
                            .run(link),
                    );
                }
            }
        }
        ParentRollups {
            tables,
            links,
            _memory: memory,
        }
    }

    /// Gives a new parent the figures of one without children, and an updated one those that it had. The action
    /// of a foreign key passes, because the old figure refers to a row that is gone.
    fn protect(&self, table: &PgRelation, old: Option<&TriggerTuple>, new: &mut TriggerTuple) {
        let figures = self.links.iter().flat_map(|link| &link.figures);
        let kept = figures.filter(|figure| figure.is_protected).map(|figure| {
            (
                figure.column,
                old.map_or(figure.start, |old| old.value(figure.column)),
            )
        });
        let changed = kept.filter(|(column, value)| !is_same(*column, new.value(*column), *value));
        let changed = changed.filter(|(column, _)| {
            !old.is_some_and(|old| referential_action::must_change(table, old, column.number))
        });
        new.replace(&Vec::from_iter(changed));
    }
}

impl ChildRollups {
    fn of(
        child: Oid,
        parent: &PgRelation,
        counters: &[Rollup],
        table: &PgRelation,
        memory: &OwnMemory,
    ) -> ChildRollups {
        let keys: BTreeSet<_> = counters.iter().map(|counter| &counter.key).collect();
        let mut key_names: Vec<_> = keys
            .iter()
            .copied()
            .flatten()
            .map(|(_, key)| key.clone())
            .collect();
        key_names.sort_by(Ord::cmp);
        key_names.dedup();
        let figure = |counter: &Rollup| {
            let column = catalog::column(table, &counter.column);
            let (base, modifier) = column_value::base_type(column.type_oid, column.type_mod);
            let start = start_of(counter, parent).and_then(|start| {
                if counter.kind.starts_at_zero() {
                    return Some(start);
                }
                let text = format!(
                    "SELECT ({start})::{}::text",
                    catalog::type_name(base, modifier)
                );
                query::value::<String>(&text, &[])
            });
            InitialFigure {
                column: stored_column(&column),
                start: start.map(|text| column_value::parse(&text, &column, memory)),
                is_protected: counter.protect,
            }
        };
        ChildRollups {
            child,
            parent: parent.oid(),
            at_commit: counters[0].at_commit,
            indexes: keys
                .into_iter()
                .map(|key| referenced_index(child, parent.oid(), key))
                .collect(),
            key: key_names
                .iter()
                .map(|name| stored_column(&catalog::column(table, name)))
                .collect(),
            key_names,
            last_query: Cell::default(),
            figures: counters.iter().map(figure).collect(),
        }
    }

    /// Has the trigger's new row recounted, as soon as all changes to the child are known.
    fn hold_for_recount(&self, trigger: &PgTrigger) {
        levels::purpose(self.at_commit).add_target_row(self.held_key(), trigger, &self.key_names);
    }

    fn held_key(&self) -> BufferKey {
        BufferKey {
            table: self.child,
            target: self.parent,
        }
    }

    /// Lets the parents of one query be recounted together, unless the application's statement trigger may read their
    /// figures. The first is recounted at once, because most queries have no second.
    fn waits_for_other_rows(&self, trigger: &PgTrigger) -> bool {
        let query = Some((
            transaction::current_subtransaction(),
            open_statements::command(),
        ));
        if self.last_query.replace(query) != query || levels::is_running() {
            return false;
        }
        let can_wait = || !self.at_commit && !open_statements::has_later_trigger(trigger);
        // A parent that is held already has arranged for the recount.
        levels::purpose(self.at_commit).has_target_rows(self.held_key())
            || can_wait() && deferred::after_query(trigger, levels::apply_due)
    }

    /// Checks whether a foreign key's action has changed a figure while the child's deletion waits for the commit. If the
    /// child comes back, the two changes cancel out.
    fn is_cleared_early(&self, old: Option<&TriggerTuple>, new: &TriggerTuple) -> bool {
        let has_passed = |figure: &InitialFigure| {
            let (column, value) = (figure.column, new.value(figure.column));
            figure.is_protected && old.is_some_and(|old| !is_same(column, value, old.value(column)))
        };
        self.at_commit
            && self.figures.iter().any(has_passed)
            && child_triggers::may_subtract(self.child, true)
    }

    /// Checks whether a parent can have wrong figures. A new one that children cannot have come before is right if it
    /// starts without any, unless a former parent of its key has left children, or changes that have yet to be applied.
    fn needs_recount(
        &self,
        trigger: &PgTrigger,
        old: Option<&TriggerTuple>,
        new: &TriggerTuple,
    ) -> bool {
        let differs = |column: StoredColumn, value| !is_same(column, new.value(column), value);
        match old {
            Some(old) => self.key.iter().any(|key| differs(*key, old.value(*key))),
            None => {
                let is_reused = |index: &Oid| reused_key::is_reused(trigger, *index);
                self.indexes
                    .as_ref()
                    .is_none_or(|all| all.iter().any(is_reused))
                    || self
                        .figures
                        .iter()
                        .any(|figure| differs(figure.column, figure.start))
                    || child_triggers::may_subtract(self.child, self.at_commit)
            }
        }
    }
}
