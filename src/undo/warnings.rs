//! Warns about the values and rows that an undo or `restore_row` could not restore exactly.
//!
//! An *excluded* column, such as a password, is omitted from the audit log. `overrides` are the
//! values that the caller of `restore_row` supplied, and need no warning.

use super::planning::target::UndoTarget;
use super::planning::write::UndoWrite;
use super::reading::already_undone;
use super::reading::entries::{self, LoggedTransaction};
use super::reading::packed_row::PackedRow;
use super::writing::constraints::TargetForeignKey;
use crate::attachment::secrets;
use crate::attachment::store::Attachment;
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::version::RowVersion;
use crate::engines::audit::{Log, Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::owner_rights;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::{attempt_unless_locked, run_and_roll_back};
use pgrx::PgLogLevel;
use pgrx::pg_sys::{self, Oid, panic::ErrorReport};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// The warnings that a call has already raised. An undo of many transactions would otherwise repeat
/// the same message for each.
#[derive(Default)]
pub struct SentWarnings {
    messages: RefCell<BTreeSet<String>>,
    /// Collects the warnings of an attempt that may be rolled back and repeated.
    held: Option<RefCell<Vec<ErrorReport>>>,
    /// For each table, the added and the dropped columns to report in one warning.
    migrated: RefCell<BTreeMap<String, BTreeSet<String>>>,
}

impl SentWarnings {
    pub fn warn_once(&self, report: ErrorReport) {
        if self
            .messages
            .borrow_mut()
            .insert(report.message().to_owned())
        {
            match &self.held {
                Some(held) => held.borrow_mut().push(report),
                None => report.report(PgLogLevel::WARNING),
            }
        }
    }

    fn add_migrated(&self, target: &UndoTarget, column: String) {
        let mut migrated = self.migrated.borrow_mut();
        migrated
            .entry(target.name.clone())
            .or_default()
            .insert(column);
    }

    /// Warns about the columns that [`of_fills`] and [`of_dropped_columns`] have collected. Call
    /// this at the end of the call, because each of its transactions can add columns.
    pub fn warn_of_migrations(&self) {
        for (table, columns) in self.migrated.take() {
            let columns: Vec<_> = columns.into_iter().collect();
            self.warn_once(errors::migrated(&table, &columns.join(", ")));
        }
    }

    /// Delays all further warnings until [`Self::release`].
    pub fn hold(&mut self) {
        self.held = Some(RefCell::default());
    }

    pub fn release(self) {
        for report in self.held.into_iter().flat_map(RefCell::into_inner) {
            report.report(PgLogLevel::WARNING);
        }
    }
}

/// Warns if a match that the undone transaction created still exists. `writes` are the planned
/// writes of the matches table, whose DELETEs never run.
pub fn of_kept_matches(sent: &SentWarnings, target: &UndoTarget, writes: &[UndoWrite]) {
    let deletes = writes
        .iter()
        .filter(|write| write.operation == Operation::Delete);
    let keys: Vec<_> = deletes.map(UndoWrite::row).collect();
    if target
        .rows(&keys, &target.key, "")
        .iter()
        .any(Option::is_some)
    {
        sent.warn_once(errors::matches_kept(&target.name));
    }
}

/// Warns about each column of the reinserted rows that got its default, a random value or its
/// initial value from ADD COLUMN, because the log has no value for it.
pub fn of_fills(
    sent: &SentWarnings,
    target: &UndoTarget,
    writes: &[UndoWrite],
    overrides: &PackedRow,
) {
    let inserts = || {
        writes
            .iter()
            .filter(|write| write.operation == Operation::Insert)
    };

    for (name, column) in target
        .columns
        .iter()
        .filter(|(name, column)| !column.is_computed() && !overrides.has(name))
    {
        if inserts().any(|write| !write.wanted.has(name)) {
            let reason = if column.is_excluded {
                "it is excluded from the recording"
            } else {
                "the entries are older than the column or its recording"
            };
            sent.warn_once(errors::default_taken(&target.name, name, reason));
        } else if column.is_bookkeeping_by_name() || inserts().next().is_none() {
            continue;
        } else if column.is_excluded {
            sent.warn_once(errors::random_taken(&target.name, name));
        } else if target.fills.has(name) {
            sent.add_migrated(target, format!("{name} (added)"));
        }
    }
}

/// Collects the columns that an entry from `moment` has changed or deleted, and that were dropped
/// since. A migration may have converted `is_private` to `visibility`, which the undo cannot know.
pub fn of_dropped_columns(
    sent: &SentWarnings,
    target: &UndoTarget,
    table: &ListedTable,
    [old, new]: [Option<&PackedRow>; 2],
    moment: i64,
) {
    let columns = &table.timeline().columns;
    let version = columns.version(moment);
    let Some(old) = old.filter(|_| version < columns.present()) else {
        return;
    };
    for (name, value) in old.iter() {
        let is_changed = new.map_or(Some("null"), |new| new.get(name)) != Some(value);
        let present_name = columns.name(name.to_owned(), version, columns.present());
        // An excluded column has no present name in the log either, but it still exists.
        if is_changed && present_name.is_none() && !target.columns.contains_key(name) {
            sent.add_migrated(target, format!("{name} (dropped)"));
        }
    }
}

/// Warns about each foreign key column that was set to NULL in a reinserted row, because
/// the referenced row has been deleted.
pub fn of_cleared_keys(sent: &SentWarnings, target: &UndoTarget, writes: &[UndoWrite]) {
    let inserts = writes
        .iter()
        .filter(|write| write.operation == Operation::Insert);
    let names: BTreeSet<_> = inserts.flat_map(|write| &write.kept).collect();
    for name in names {
        sent.warn_once(errors::key_cleared(&target.name, name));
    }
}

/// Warns that the excluded columns that look like passwords or tokens were not reverted. After the
/// undo of an account takeover, they still contain the intruder's password.
pub fn of_secrets(sent: &SentWarnings, target: &UndoTarget, overrides: &PackedRow) {
    let mut names = secrets::suspects(target.table.oid, &[]);
    names.retain(|name| {
        let column = target.columns.get(name);
        column.is_some_and(|one| one.is_excluded && !one.is_computed()) && !overrides.has(name)
    });
    if !names.is_empty() {
        sent.warn_once(errors::secrets_kept(&target.name, &names.join(", ")));
    }
}

/// Warns if `restore_row` wrote an intermediate version of a row: one transaction changed restored
/// columns both before and after that version, so it was not the one committed.
pub fn of_uncommitted(
    sent: &SentWarnings,
    target: &UndoTarget,
    key: &PackedRow,
    version: &RowVersion,
    overrides: &PackedRow,
) {
    let is_restored = |name: &String| {
        let column = target.columns.get(name);
        column.is_some_and(|one| !one.is_computed() && !one.is_bookkeeping_by_name())
            && !overrides.has(name)
    };
    let [before, after] = &version.changed_around;
    if before.iter().any(is_restored) && after.iter().any(is_restored) {
        sent.warn_once(errors::uncommitted_version(
            &target.name,
            &target.key_text(key),
        ));
    }
}

/// Warns about each written column whose values may have lost a detail in the log's `jsonb`: the
/// formatting of `json`, the difference between JSON null and SQL NULL, or array subscripts. The
/// last two are reported only if a sampled row has JSON null, or subscripts that do not start at 1.
/// Also warns about an `oid`, because the log does not store the large object that it may reference.
pub fn of_values(sent: &SentWarnings, target: &UndoTarget, writes: &[UndoWrite]) {
    for (name, column) in target
        .columns
        .iter()
        .filter(|(_, column)| !column.is_computed())
    {
        let values = || writes.iter().filter_map(|write| write.wanted.get(name));
        if column.image.json_type.is_some() && values().any(|value| value != "null") {
            sent.warn_once(errors::json_normalized(&target.name, name));
        }
        let is_oid = column.base_type == pg_sys::OIDOID && !target.key.contains(name);
        if is_oid && values().any(|value| value != "null") {
            sent.warn_once(errors::large_object(&target.name, name));
        }
        if column.is_json()
            && column.is_nullable
            && values().any(|value| value == "null")
            && has_sample_like(target, &column.image.quoted, "null")
        {
            sent.warn_once(errors::unknown_null(&target.name, name));
        }
        if values().any(|value| column.has_array(value))
            && has_sample_like(target, &column.image.quoted, OTHER_SUBSCRIPTS)
        {
            sent.warn_once(errors::unknown_bounds(&target.name, name));
        }
    }
}

/// Matches the text of an array whose subscripts do not start at 1, such as `[0:1]={7,8}`.
const OTHER_SUBSCRIPTS: &str = "%[%:%]={%";

/// Checks whether the column's text matches a LIKE `pattern` in a sample of 100 current rows.
fn has_sample_like(target: &UndoTarget, column: &str, pattern: &str) -> bool {
    let sql = format!(
        "SELECT true FROM (SELECT {column}::text COLLATE \"C\" FROM {} LIMIT 100) r (value) WHERE value LIKE $1 LIMIT 1",
        target.name
    );
    owner_rights::as_owner(target.table.owner, || {
        query::is_true(&sql, &[pattern.into()])
    })
}

/// Warns about each audit log other than `own` that the undone transaction also wrote to, unless
/// the current transaction has undone those changes too. Both logs must store the transaction's
/// start time for this to be detected.
pub fn of_other_logs(
    sent: &SentWarnings,
    attachments: &[Attachment],
    own: Oid,
    transaction: &LoggedTransaction,
) {
    let _snapshot = Snapshot::Active.enter();
    let mut seen = vec![own];
    for attachment in attachments {
        if let Some(recording) = attachment.typed::<Recording>()
            && let Some(log) = attachment
                .table
                .name_in_schema(&recording.schema, &recording.log)
                .find()
            && !seen.contains(&log)
            && !already_undone::is_undone(log, transaction)
        {
            seen.push(log);
            let has_entries = || {
                let layout = entries::layout(Log::open(log), recording);
                entries::has_transaction(&layout, transaction)
            };

            // Read the other log in a subtransaction. Its rollback releases the locks, and an error
            // from a damaged log is ignored, so that it does not fail this undo.
            if attempt_unless_locked(|| run_and_roll_back(has_entries)) == Ok(true) {
                sent.warn_once(errors::other_log(&table_name(log)));
            }
        }
    }
}

/// Warns about the child tables that an undone DELETE may have changed without audit entries, as
/// when `posts` are restored but their unaudited `comments` are not. `is_shown` accepts the tables
/// that need no warning. Grandchildren are included even under NO ACTION or RESTRICT, because
/// Django and Rails delete the children themselves.
pub fn of_cascades(
    sent: &SentWarnings,
    keys: &[TargetForeignKey],
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    is_shown: impl Fn(Oid) -> bool,
) {
    let mut restored = BTreeSet::new();
    restored.extend(
        writes
            .iter()
            .filter(|write| write.was_deleted && write.operation != Operation::Delete)
            .map(|write| write.table),
    );
    let mut parents: Vec<_> = restored
        .into_iter()
        .flat_map(|table| targets[table].relatives.clone())
        .collect();

    let mut names = BTreeSet::new();
    let mut next = 0;
    while let Some(&parent) = parents.get(next) {
        next += 1;
        let reached = keys
            .iter()
            .filter(|key| key.constraint.referenced == parent);
        for key in reached.filter(|key| !is_shown(key.constraint.table)) {
            names.insert(table_name(key.constraint.table));
            if key.constraint.on_delete != KeyAction::Reset
                && !parents.contains(&key.constraint.table)
            {
                parents.push(key.constraint.table);
            }
        }
    }

    for name in names {
        sent.warn_once(errors::unrecorded_cascade(&name));
    }
}
