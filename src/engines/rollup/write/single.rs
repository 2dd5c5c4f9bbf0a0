//! The fast path for exactly one inserted or deleted child row, such as one like of a post. It runs
//! the SQL of [`OneChild`], with the row's values as parameters. The caller falls back to the
//! general statements if the parent row is missing, or if a sum is NaN or infinite.
//!
//! If there are only counts and sums, concurrent READ COMMITTED inserts for one parent row normally
//! wait in a [`ParentQueue`], which is an advisory lock.

use super::queue::{self, ParentQueue};
use super::recount::require_latest_after_write;
use crate::engines::rollup::queries::changes::Delta;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::queries::one_child::OneChild;
use crate::pg::catalog::{self, Column};
use crate::pg::query::{Connection, Statement};
use crate::pg::rows::row_set::RowSet;
use crate::pg::transaction::row_lock;
use pgrx::datum::DatumWithOid;

pub struct SingleRowUpdate {
    /// The child columns that become `$1`, `$2` and so on, key columns first. They are looked up in
    /// the written table, because a partition can have its own column order.
    columns: Vec<Column>,
    key_length: usize,
    update_directly: Option<Statement>,
    find: Statement,
    lock: Statement,
    /// Recomputes aggregates such as `max` from the parent's child rows. `None` if there are only
    /// counts and sums.
    reread: Option<Statement>,
    any_change: Option<Statement>,
}

impl SingleRowUpdate {
    pub fn of(Delta(group, sets): Delta, rows: &RowSet) -> Option<SingleRowUpdate> {
        let place = |name: &str| {
            group
                .keys
                .iter()
                .position(|key| key.child_column.name == name)
        };
        let mut names = Vec::from_iter(&group.reads);
        names.sort_by_key(|name| (place(name).unwrap_or(usize::MAX), *name));
        names.dedup();
        let columns: Vec<_> = names
            .iter()
            .map(|name| catalog::column(&rows.table, name))
            .collect();
        let types: Vec<_> = columns.iter().map(|column| column.type_oid).collect();

        let child = OneChild::of(group, &columns, sets.has_new)?;
        let statement = |sql| Statement::new(sql, &types).unpinned();
        let reread = (!group.only_adds()).then(|| group.statement(child.reread(), &types));

        Some(SingleRowUpdate {
            columns,
            key_length: names.partition_point(|name| place(name).is_some()),
            update_directly: child.update_directly().map(statement),
            find: statement(child.find()),
            lock: statement(child.lock()),
            reread,
            any_change: child.any_change().map(statement),
        })
    }

    pub fn lacks_key(&self, rows: &RowSet) -> bool {
        rows.with_first_row(&self.columns[..self.key_length], has_null)
    }

    /// Returns true if the parent is up to date, and false if the caller must run the general
    /// statements.
    pub fn apply(&self, connection: &Connection, delta: Delta, rows: &RowSet) -> bool {
        let group = delta.0;
        rows.with_first_row(&self.columns, |child| {
            if has_null(&child[..self.key_length]) {
                return true;
            }

            let is_applied = match &self.reread {
                None if queue::should_queue(delta.1.has_new) => self.add(connection, group, child),
                None => self.update_directly(connection, group, child),
                Some(reread) => {
                    self.update_directly(connection, group, child)
                        || self.lock_and_reread(connection, delta, reread, child)
                }
            };
            is_applied || self.changes_nothing(connection, child)
        })
    }

    fn update_directly(
        &self,
        connection: &Connection,
        group: &Group,
        child: &[DatumWithOid],
    ) -> bool {
        self.update_directly
            .as_ref()
            .is_some_and(|update_directly| {
                group.update_parents(connection, update_directly, child) > 0
            })
    }

    fn changes_nothing(&self, connection: &Connection, child: &[DatumWithOid]) -> bool {
        self.any_change
            .as_ref()
            .is_some_and(|any| connection.execute(any, child) == 0)
    }

    fn lock_and_reread(
        &self,
        connection: &Connection,
        delta: Delta,
        reread: &Statement,
        child: &[DatumWithOid],
    ) -> bool {
        let mut stays = false;
        let is_locked = connection.for_each(&self.lock, child, |row| stays = row.value(1)) > 0;
        if is_locked && !stays {
            delta.0.update_parents(connection, reread, child);
            require_latest_after_write(connection, delta.0, || delta.wrong());
        }
        is_locked
    }

    fn add(&self, connection: &Connection, group: &Group, child: &[DatumWithOid]) -> bool {
        let queue = ParentQueue::of(group, &self.columns[..self.key_length], child);
        if let Some(is_added) =
            queue.run_if_empty(|| self.update_directly(connection, group, child))
        {
            is_added
        } else if self.changes_nothing(connection, child) {
            true
        } else if queue.is_shared() || self.must_skip_queue(connection, child) {
            self.update_directly(connection, group, child)
        } else {
            queue.run_in_turn(|| self.update_directly(connection, group, child))
        }
    }

    /// Returns true if the parent row is missing, or may be locked by this transaction. The queued
    /// sessions would be waiting for our row lock, so joining the queue would deadlock.
    fn must_skip_queue(&self, connection: &Connection, child: &[DatumWithOid]) -> bool {
        let mut must_skip = true;
        connection.for_each(&self.find, child, |parent| {
            must_skip = row_lock::may_be_held(parent.required(1), parent.required(2));
        });
        must_skip
    }
}

fn has_null(values: &[DatumWithOid]) -> bool {
    values.iter().any(|one| one.datum().is_none())
}
