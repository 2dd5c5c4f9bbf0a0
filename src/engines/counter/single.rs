//! Applies one inserted or deleted child, by the statements of [`super::one_child`]. Those for any number of children take
//! over where the parent is missing, or a sum is not finite.

use super::changes::Delta;
use super::group::Group;
use super::one_child::OneChild;
use super::recount::look_again;
use crate::pg::catalog::{self, Column, operators};
use crate::pg::rows::row_set::RowSet;
use crate::pg::statement::Statement;
use crate::pg::transaction::advisory_lock::{self, Of};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use pgrx::spi::SpiClient;

pub struct Single {
    /// The columns that the group reads, those of the key first. A partition may have its own order of columns.
    columns: Vec<Column>,
    key_length: usize,
    settle: Option<Statement>,
    /// Waits only if there is a `look`.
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
        names.sort_unstable_by_key(|name| (place(name).unwrap_or(usize::MAX), *name));
        names.dedup();
        let columns = Vec::from_iter(names.iter().map(|name| catalog::column(&rows.table, name)));
        let types = Vec::from_iter(columns.iter().map(|column| column.type_oid));
        let child = OneChild::of(group, &columns, sets.has_new)?;
        let statement = |sql| Statement::new(sql, &types);
        let look = (!group.only_adds()).then(|| group.statement(child.look(), &types));
        Some(Single {
            columns,
            key_length: names.partition_point(|name| place(name).is_some()),
            settle: child.settle().map(statement),
            lock: statement(child.lock() + if look.is_some() { "" } else { " SKIP LOCKED" }),
            look,
            any_change: child.any_change().map(statement),
        })
    }

    /// Returns whether the work is done.
    pub fn apply(&self, client: &mut SpiClient, delta: Delta, rows: &RowSet) -> bool {
        rows.with_first_row(&self.columns, |child| {
            if child[..self.key_length]
                .iter()
                .any(|one| one.datum().is_none())
            {
                return true;
            }
            let is_applied = match &self.look {
                None => self.add(client, delta.0, child),
                Some(look) => {
                    self.settle(client, child) || self.lock_and_look(client, delta, look, child)
                }
            };
            is_applied || self.changes_nothing(client, child)
        })
    }

    fn settle(&self, client: &mut SpiClient, child: &[DatumWithOid]) -> bool {
        self.settle
            .as_ref()
            .is_some_and(|settle| settle.execute(client, child) > 0)
    }

    fn changes_nothing(&self, client: &mut SpiClient, child: &[DatumWithOid]) -> bool {
        self.any_change
            .as_ref()
            .is_some_and(|any| any.execute(client, child) == 0)
    }

    fn lock_and_look(
        &self,
        client: &mut SpiClient,
        delta: Delta,
        look: &Statement,
        child: &[DatumWithOid],
    ) -> bool {
        let mut stays = false;
        let is_locked = self.lock.each(client, child, |row| stays = row.value(1)) > 0;
        if is_locked && !stays {
            look.execute(client, child);
            look_again(client, delta.0, || delta.wrong());
        }
        is_locked
    }

    /// If another session waits for the same parent, this one queues on an advisory lock. Each commit then wakes one
    /// session instead of all. A session that has the parent locked already does not queue behind those that wait for it.
    fn add(&self, client: &mut SpiClient, group: &Group, child: &[DatumWithOid]) -> bool {
        let key = child.iter().zip(&self.columns).take(self.key_length);
        let hash = key.fold(0_u32, |hash, (value, column)| {
            hash.rotate_left(5) ^ operators::hash(value, column.collation)
        });
        let (queue, mode) = (Of::Row(group.parent_oid, hash), pg_sys::ExclusiveLock);
        let mut is_first = advisory_lock::try_take(queue, mode);
        if !is_first && self.changes_nothing(client, child) {
            return true;
        }
        if !is_first && self.lock.execute(client, child) == 0 {
            advisory_lock::take(queue, mode);
            is_first = true;
        }
        let is_added = self.settle(client, child);
        if is_first {
            advisory_lock::release(queue, mode);
        }
        is_added
    }
}
