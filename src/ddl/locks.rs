//! Acquires the locks that a DDL statement and the features need together, before it runs.
//!
//! Renaming `posts` rewrites the rollup triggers of `likes`. Locking `likes` only then would
//! deadlock with a writer of `likes` that is waiting for `posts`. But two busy tables are rarely
//! free together, so a statement that changes nothing for the features locks no further table.

use super::scope::DdlScope;
use crate::attachment::store::Attachment;
use crate::attachment::{argument, partitions};
use crate::pg::catalog::{self, lookup, scan};
use crate::pg::transaction::subtransaction::keep_if_ok;
use crate::pg::transaction::table_lock::{TableLock, lock_all, try_with_lock};
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::pg_sys::{AccessExclusiveLock, LOCKMODE, Oid, ShareRowExclusiveLock};

/// Returns the attachments that the statement can affect. If it alters a table of the current user,
/// the statement's own lock is acquired first, so that the result includes a feature that another
/// session is just creating.
///
/// RENAME and SET SCHEMA also lock, in the same step, the user's tables with affected triggers.
/// ATTACH PARTITION does so for rollups.
pub fn locked_scope(command: &DdlCommand) -> DdlScope {
    let mut locks = Vec::new();
    match (command.targets.first(), command.lock) {
        (Some(DdlTarget::Relation(table)), Some(mode)) if is_owned_by_caller(*table) => {
            locks.push((*table, mode))
        }
        (Some(DdlTarget::Schema(_)), Some(_)) => (),
        _ => return DdlScope::of(command),
    }

    if matches!(command.action, DdlAction::Rename | DdlAction::Attach) {
        let without_engines =
            || Some(DdlScope::of(command)).filter(|scope| scope.attachments.is_empty());
        if let Some(scope) = locks
            .first()
            .and_then(|lock| try_with_lock(*lock, without_engines))
        {
            return scope;
        }

        let further = further_locks(command);
        if !further.is_empty() && !lock_empty_partition(command, &locks) {
            locks.extend(further);
        }
    }

    lock_all(&locks);
    DdlScope::of(command)
}

fn is_owned_by_caller(table: Oid) -> bool {
    lookup::is_table(table)
        && lookup::owner(table)
            .is_some_and(|owner| catalog::has_privileges_of(catalog::current_user(), owner))
}

/// Returns locks on the tables whose triggers a rename may rewrite, or whose rollups an attached
/// partition may change.
fn further_locks(command: &DdlCommand) -> Vec<TableLock> {
    let attachments = DdlScope::of(command).attachments;
    // The new name matters too, because it may be that of a dropped column which a rollup needs.
    if let Some(names) = &command.renamed_column {
        let is_used = |name: &String| attachments.iter().any(|one| may_mention(one, name));
        if !names.iter().any(is_used) {
            return Vec::new();
        }
    }

    attachments
        .iter()
        .filter(|one| command.action == DdlAction::Rename || one.engine.writes_at_attach)
        .filter(|one| is_owned_by_caller(one.table.oid))
        .map(|one| (one.table.oid, ShareRowExclusiveLock as LOCKMODE))
        .collect()
}

/// Checks whether each word of a column's name is a word of the attachment's JSON definition.
/// Comparing words also finds `the "best"` in a filter, where its quotes are doubled.
fn may_mention(attachment: &Attachment, column: &str) -> bool {
    let is_gap = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let definition = attachment.spec.text();
    argument::write(&column)
        .split(is_gap)
        .filter(|word| !word.is_empty())
        .all(|word| definition.split(is_gap).any(|other| other == word))
}

/// If the statement attaches an empty table, acquires `own_locks` and then that table's lock, in
/// PostgreSQL's order, so that it stays empty. Otherwise returns false, and keeps no lock.
fn lock_empty_partition(command: &DdlCommand, own_locks: &[TableLock]) -> bool {
    let (DdlAction::Attach, [_, DdlTarget::Relation(partition)]) =
        (&command.action, &command.targets[..])
    else {
        return false;
    };
    let lock = || {
        lock_all(own_locks);
        lock_if_empty(*partition).ok_or(())
    };
    keep_if_ok(lock).is_ok()
}

/// Locks a table and its partitions, which can be written directly. Returns `None` if one of them
/// has rows, or is in use and may be receiving some.
fn lock_if_empty(table: Oid) -> Option<()> {
    if !is_owned_by_caller(table) {
        return None;
    }
    try_with_lock((table, AccessExclusiveLock as LOCKMODE), || {
        if lookup::is_partitioned(table) {
            scan::children(&[table])
                .into_iter()
                .try_for_each(lock_if_empty)
        } else {
            partitions::is_empty(table).then_some(())
        }
    })
}
