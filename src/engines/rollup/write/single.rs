//! Applies one inserted or deleted child, by the statements of [`crate::engines::rollup::queries::one_child`]. Those for any number of children take
//! over where the parent is missing, or a sum is not finite.

use super::queue::{self, ParentQueue};
use crate::engines::rollup::queries::changes::Delta;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::queries::one_child::OneChild;
use crate::engines::rollup::repair::recount::look_again;
use crate::pg::catalog::{self, Column};
use crate::pg::query::{Connection, Statement};
use crate::pg::rows::row_set::RowSet;
use crate::pg::transaction::row_lock;
use pgrx::datum::DatumWithOid;

pub struct Single {
    /// The columns that the group reads, those of the key first. A partition may have its own order of columns.
    columns: Vec<Column>,
    key_length: usize,
    settle: Option<Statement>,
    find: Statement,
    lock: Statement,
    /// Is `None` if all figures add.
    look: Option<Statement>,
    any_change: Option<Statement>,
}

impl Single {
    pub fn of(Delta(group, sets): Delta, rows: &RowSet) -> Option<Single> {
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
        let look = (!group.only_adds()).then(|| group.statement(child.look(), &types));
        Some(Single {
            columns,
            key_length: names.partition_point(|name| place(name).is_some()),
            settle: child.settle().map(statement),
            find: statement(child.find()),
            lock: statement(child.lock()),
            look,
            any_change: child.any_change().map(statement),
        })
    }

    pub fn lacks_key(&self, rows: &RowSet) -> bool {
        rows.with_first_row(&self.columns[..self.key_length], has_null)
    }

    /// Returns whether the work is done.
    pub fn apply(&self, connection: &Connection, delta: Delta, rows: &RowSet) -> bool {
        let group = delta.0;
        rows.with_first_row(&self.columns, |child| {
            if has_null(&child[..self.key_length]) {
                return true;
            }
            let is_applied = match &self.look {
                None if queue::serves(delta.1.has_new) => self.add(connection, group, child),
                None => self.settle(connection, group, child),
                Some(look) => {
                    self.settle(connection, group, child)
                        || self.lock_and_look(connection, delta, look, child)
                }
            };
            is_applied || self.changes_nothing(connection, child)
        })
    }

    fn settle(&self, connection: &Connection, group: &Group, child: &[DatumWithOid]) -> bool {
        self.settle
            .as_ref()
            .is_some_and(|settle| group.update_parents(connection, settle, child) > 0)
    }

    fn changes_nothing(&self, connection: &Connection, child: &[DatumWithOid]) -> bool {
        self.any_change
            .as_ref()
            .is_some_and(|any| connection.execute(any, child) == 0)
    }

    fn lock_and_look(
        &self,
        connection: &Connection,
        delta: Delta,
        look: &Statement,
        child: &[DatumWithOid],
    ) -> bool {
        let mut stays = false;
        let is_locked = connection.for_each(&self.lock, child, |row| stays = row.value(1)) > 0;
        if is_locked && !stays {
            delta.0.update_parents(connection, look, child);
            look_again(connection, delta.0, || delta.wrong());
        }
        is_locked
    }

    fn add(&self, connection: &Connection, group: &Group, child: &[DatumWithOid]) -> bool {
        let queue = ParentQueue::of(group, &self.columns[..self.key_length], child);
        if let Some(is_added) = queue.if_empty(|| self.settle(connection, group, child)) {
            is_added
        } else if self.changes_nothing(connection, child) {
            true
        } else if queue.is_shared() || self.must_pass_queue(connection, child) {
            self.settle(connection, group, child)
        } else {
            queue.in_turn(|| self.settle(connection, group, child))
        }
    }

    /// Checks whether the parent is missing, or locked by this transaction. The sessions in its queue then wait for this one.
    fn must_pass_queue(&self, connection: &Connection, child: &[DatumWithOid]) -> bool {
        let mut must_pass = true;
        connection.for_each(&self.find, child, |parent| {
            must_pass = row_lock::may_be_held(parent.required(1), parent.required(2));
        });
        must_pass
    }
}

fn has_null(values: &[DatumWithOid]) -> bool {
    values.iter().any(|one| one.datum().is_none())
}
