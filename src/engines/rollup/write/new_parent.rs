//! The row triggers on a parent table, such as `posts` with a rollup that counts `likes`. The
//! BEFORE triggers discard the application's writes to protected rollup columns. The AFTER trigger
//! requests a recount of a row that is new or has a new key, if its values may be wrong, for
//! example because its likes were inserted first. Neither locks the child table unless it needs a
//! recount.
//!
//! Of a statement's rows that need a recount, the first is normally recounted immediately, and the
//! others together when the statement ends. In a table with a copied value, the first waits too. If
//! the application has an AFTER STATEMENT trigger on the parent table, they are recounted one by
//! one instead, so that this trigger sees the correct values. Rollups with `at_commit` are
//! recounted at the commit.

use super::child_triggers;
use super::levels::{self, ApplyScope};
use crate::engines::rollup::intended;
use crate::engines::rollup::registry::{children_of, may_hold_imports, rollups_of};
use crate::engines::rollup::resolve::{
    empty_value, find_table, is_copy, is_partition, primary_key, referenced_index,
};
use crate::engines::rollup::spec::{FIRST, PARENT, PROTECT, Rollup};
use crate::pg::OpenRelation;
use crate::pg::catalog::column_value;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, stored_column, triggers};
use crate::pg::last_value;
use crate::pg::query;
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rollup_write::is_rollup_write;
use crate::pg::rows::column_default::OwnMemory;
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::rows::{referential_action, reused_key};
use crate::pg::transaction::row_buffer::BufferKey;
use crate::pg::transaction::{self, deferred, open_statements};
use pgrx::AllocatedByPostgres;
use pgrx::pg_sys::{Datum, Oid};
use pgrx::prelude::*;
use std::cell::Cell;
use std::collections::BTreeSet;

backend_state! {
    static PLANS: &'static TriggerCache<ParentRollups> = TriggerCache::leak();
}

/// The cached rollups of the table whose trigger fired. Column positions are those of that table,
/// which may be a partition.
struct ParentRollups {
    tables: Vec<Oid>,
    children: Vec<ChildRollups>,
    /// The columns of the rollups with the option `protect`.
    protected: Vec<StoredColumn>,
    /// The table has the trigger [`FIRST`], and all its rollup triggers are enabled.
    has_first_trigger: bool,
    /// Such a table also has a BEFORE trigger of the application that fires after [`PROTECT`].
    has_later_trigger: bool,
    /// Owns the datums in `RollupColumn::empty_value`. Declared last, so that it is freed last.
    _memory: OwnMemory,
}

/// The rollups of a parent table that have the same child table and `at_commit` option.
struct ChildRollups {
    child: Oid,
    parent: Oid,
    at_commit: bool,
    /// The parent table's unique indexes on the rollups' keys. `None` if a child row can exist
    /// before its parent, as with a missing or deferrable foreign key, or if the parent table is
    /// partitioned.
    indexes: Option<Vec<Oid>>,
    /// The parent columns that the child rows reference, such as `id`. Changing one requires a
    /// recount.
    key: Vec<StoredColumn>,
    /// The primary key if a rollup is a copy, and otherwise empty. It distinguishes a new link from
    /// the other links of its thread.
    identity: Vec<StoredColumn>,
    /// The names of the columns in `key` and `identity`, which are buffered for a recount.
    buffered_names: Vec<String>,
    columns: Vec<RollupColumn>,
    /// The subtransaction and command id of the statement that last requested a recount. If the
    /// next request has the same ids, that statement writes several parent rows, and the remaining
    /// ones can be recounted together.
    last_query: Cell<Option<(pg_sys::TransactionId, pg_sys::CommandId)>>,
}

struct RollupColumn {
    column: StoredColumn,
    /// The value for a parent without children, such as 0 for a count. `None` means NULL.
    empty_value: Option<Datum>,
    is_protected: bool,
    /// A new parent may bring its own value, such as an imported `last_purchase_date`.
    accepts_import: bool,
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
    let plan = PLANS.with(|plans| plans.get(table.oid(), new_plan));

    let (old, new) = TriggerTuple::old_and_new(trigger);
    let mut new = new?;

    let is_own_update = is_rollup_write();
    if identity.is_before {
        let is_first = trigger.name().is_ok_and(|name| name == FIRST);
        if is_first && !plan.has_first_trigger {
            // The owner has disabled the protection.
        } else if is_own_update && is_first {
            intended::save(&plan.protected, old.as_ref(), &new);
        } else if is_own_update && plan.has_first_trigger {
            intended::restore(&mut new);
            // The AFTER trigger would miss a row that moves to another partition.
            if !plan.has_later_trigger {
                intended::confirm(&plan.protected, old.as_ref(), &new);
            }
        } else if !is_own_update {
            plan.protect(table, old.as_ref(), &mut new);
            for of_child in &plan.children {
                if of_child.is_cleared_before_commit(old.as_ref(), &new) {
                    of_child.buffer_for_recount(trigger);
                }
            }
        }

        return Some(new.into_result());
    }

    if is_own_update && plan.has_later_trigger {
        intended::confirm(&plan.protected, old.as_ref(), &new);
    }
    let may_be_overwritten = !is_own_update && plan.has_later_trigger;
    for of_child in plan.children.iter().filter(|of_child| {
        of_child.needs_recount(trigger, old.as_ref(), &new)
            || may_be_overwritten && of_child.has_changed_protected_value(old.as_ref(), &new)
    }) {
        last_value::note_write(trigger);
        // Most statements write one row, so recount the first immediately. In a table with a copy,
        // that would lock the first row's key before the statement's other keys are sorted.
        let is_postponed = (of_child.is_repeated_request() || plan.has_copy())
            && of_child.postpone_recount(trigger);
        of_child.buffer_for_recount(trigger);
        if !is_postponed {
            levels::apply(ApplyScope::Due(of_child.child), Vec::new());
        }
    }
    None
}

impl ParentRollups {
    fn of(table: &OpenRelation) -> ParentRollups {
        let mut tables = vec![table.oid()];
        let mut children = Vec::new();
        let memory = OwnMemory::new();

        for child in children_of(table.oid()) {
            tables.push(child);
            let mut spec = rollups_of(child);
            if spec.partition_of.is_some() {
                continue;
            }

            let grouping_key = |rollup: &Rollup| (rollup.parent.clone(), rollup.at_commit);
            spec.counters.sort_by_cached_key(grouping_key);
            for same in spec
                .counters
                .chunk_by(|a, b| grouping_key(a) == grouping_key(b))
            {
                let is_own =
                    |parent: &Oid| *parent == table.oid() || is_partition(table.oid(), *parent);
                if let Some(parent) = find_table(&same[0].parent).filter(is_own) {
                    tables.push(parent);
                    // Evaluate column defaults as the owner of the parent table, whose code they
                    // can call. The trigger's own table may be a partition that belongs to a
                    // superuser.
                    let parent = catalog::open(parent);
                    let of_child = || ChildRollups::of(child, &parent, same, table, &memory);
                    children.push(
                        RoleSwitch::unrestricted(catalog::owner(&parent))
                            .with_settings(SAFE_PATH)
                            .run(of_child),
                    );
                }
            }
        }

        let columns = children.iter().flat_map(|of_child| &of_child.columns);
        let own = triggers::on(&[table.oid()]);
        let is_enabled = |name: &str| own.iter().any(|one| one.name == name && one.is_enabled);
        let has_first_trigger = [FIRST, PROTECT, PARENT].into_iter().all(is_enabled);
        let is_later = |name: &String| **name > *PROTECT && !is_enabled(name);

        ParentRollups {
            protected: columns
                .filter(|one| one.is_protected)
                .map(|one| one.column)
                .collect(),
            has_first_trigger,
            has_later_trigger: has_first_trigger
                && triggers::names_before_writes(&[table.oid()])
                    .iter()
                    .any(is_later),
            tables,
            children,
            _memory: memory,
        }
    }

    fn has_copy(&self) -> bool {
        self.children.iter().any(|one| !one.identity.is_empty())
    }

    /// Resets the protected rollup columns of `new`: to their old values in an UPDATE, and to the
    /// values for no children in an INSERT. A foreign key action, such as SET NULL on
    /// `last_comment_id`, is let through, because the old value references a row that no longer
    /// exists.
    fn protect(&self, table: &OpenRelation, old: Option<&TriggerTuple>, new: &mut TriggerTuple) {
        let columns = self.children.iter().flat_map(|of_child| &of_child.columns);
        let kept = columns.filter(|rollup| rollup.is_protected).map(|rollup| {
            (
                rollup.column,
                old.map_or(rollup.empty_value, |old| old.value(rollup.column)),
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
        parent: &OpenRelation,
        rollups: &[Rollup],
        table: &OpenRelation,
        memory: &OwnMemory,
    ) -> ChildRollups {
        let keys: BTreeSet<_> = rollups.iter().map(|rollup| &rollup.key).collect();
        let mut key_names: Vec<_> = keys
            .iter()
            .copied()
            .flatten()
            .map(|(_, key)| key.clone())
            .collect();
        key_names.sort_by(Ord::cmp);
        key_names.dedup();

        let identity = if rollups.iter().any(|one| is_copy(one, child, parent.oid())) {
            primary_key(parent.oid())
        } else {
            Vec::new()
        };
        let buffered_names: BTreeSet<_> = key_names.iter().chain(&identity).cloned().collect();
        let stored = |name: &String| stored_column(&catalog::column(table, name));

        let rollup_column = |rollup: &Rollup| {
            let column = catalog::column(table, &rollup.column);
            let (base, modifier) = column_value::base_type(column.type_oid, column.type_mod);
            let start = empty_value(rollup, parent).and_then(|start| {
                if rollup.kind.starts_at_zero() {
                    return Some(start);
                }
                let text = format!(
                    "SELECT ({start})::{}::text",
                    catalog::type_name(base, modifier)
                );
                query::value::<String>(&text, &[])
            });
            RollupColumn {
                column: stored_column(&column),
                empty_value: start
                    .map(|text| memory.within(|| column_value::parse(&text, &column))),
                is_protected: rollup.protect,
                accepts_import: may_hold_imports(rollup),
            }
        };

        ChildRollups {
            child,
            parent: parent.oid(),
            at_commit: rollups[0].at_commit,
            indexes: keys
                .into_iter()
                .map(|key| referenced_index(child, parent.oid(), key))
                .collect(),
            key: key_names.iter().map(stored).collect(),
            identity: identity.iter().map(stored).collect(),
            buffered_names: buffered_names.into_iter().collect(),
            last_query: Cell::default(),
            columns: rollups.iter().map(rollup_column).collect(),
        }
    }

    /// Buffers the key of the trigger's new row. [`levels::apply`] recounts that row once no
    /// statement is writing the child table.
    fn buffer_for_recount(&self, trigger: &PgTrigger) {
        levels::buffer_for(self.at_commit).add_target_row(
            self.buffer_key(),
            trigger,
            &self.buffered_names,
        );
    }

    fn buffer_key(&self) -> BufferKey {
        BufferKey {
            table: self.child,
            target: self.parent,
        }
    }

    /// Records that the current statement requests a recount, and returns true if it has already
    /// requested one for another row.
    fn is_repeated_request(&self) -> bool {
        let query = Some((
            transaction::current_subtransaction(),
            open_statements::command(),
        ));
        self.last_query.replace(query) == query
    }

    /// Returns true if this row will be recounted later, together with the statement's other rows,
    /// and schedules that if necessary. Returns false in a trigger that a rollup's UPDATE has
    /// fired, or if the application's AFTER STATEMENT trigger would run before a newly scheduled
    /// recount.
    fn postpone_recount(&self, trigger: &PgTrigger) -> bool {
        if levels::is_running() {
            return false;
        }

        let can_wait = || !self.at_commit && !open_statements::has_later_trigger(trigger);
        // If another parent row is already buffered, its recount is scheduled and will include this
        // row. Otherwise try to schedule one for the end of the query.
        levels::buffer_for(self.at_commit).has_target_rows(self.buffer_key())
            || can_wait() && deferred::after_query(trigger, levels::apply_due)
    }

    /// Returns true if a foreign key action has changed a protected `at_commit` rollup column while
    /// a DELETE or UPDATE of child rows may be unapplied. The row then needs a recount.
    ///
    /// Deleting comment 5 sets `last_comment_id` to NULL immediately. If the transaction inserts
    /// that comment again, the two buffered changes cancel out, and would leave the NULL in place.
    fn is_cleared_before_commit(&self, old: Option<&TriggerTuple>, new: &TriggerTuple) -> bool {
        self.at_commit
            && self.has_changed_protected_value(old, new)
            && child_triggers::may_subtract(self.child, true)
    }

    fn has_changed_protected_value(&self, old: Option<&TriggerTuple>, new: &TriggerTuple) -> bool {
        self.columns.iter().any(|rollup| {
            let column = rollup.column;
            let value = new.value(column);
            rollup.is_protected && old.is_some_and(|old| !is_same(column, value, old.value(column)))
        })
    }

    /// Returns true if the row's rollup values may be wrong. For an UPDATE, that means a changed
    /// key.
    ///
    /// An inserted row is correct if a foreign key rules out earlier children, and it has the
    /// values for no children. The exception is a reused key: the previous parent may have left
    /// child rows, or deletions that have not been subtracted yet.
    fn needs_recount(
        &self,
        trigger: &PgTrigger,
        old: Option<&TriggerTuple>,
        new: &TriggerTuple,
    ) -> bool {
        let differs = |column: StoredColumn, value| !is_same(column, new.value(column), value);
        match old {
            Some(old) => {
                // A link that this transaction has written may still await its recount, under its
                // old primary key. Older links are correct. Locking their keys could deadlock with
                // a change of their thread, which holds the key and waits for the row.
                let is_changed = |column: &StoredColumn| differs(*column, old.value(*column));
                self.key.iter().any(is_changed)
                    || self.identity.iter().any(is_changed) && old.is_from_this_transaction()
            }
            None => {
                let is_reused = |index: &Oid| reused_key::is_reused(trigger, *index);
                self.indexes
                    .as_ref()
                    .is_none_or(|all| all.iter().any(is_reused))
                    || self
                        .columns
                        .iter()
                        .filter(|rollup| !rollup.accepts_import)
                        .any(|rollup| differs(rollup.column, rollup.empty_value))
                    || child_triggers::may_subtract(self.child, self.at_commit)
            }
        }
    }
}
