//! The interface through which `person` and `retention` find and erase the copies of rows that an
//! audit log keeps in its entries (the log's rows).
//!
//! This file describes an audited table and its recording (its audit triggers). A recording is
//! erasable if a row's values can later be removed from its entries.
//!
//! [`logged_table`] describes the entries of one table in one log, even after the table was
//! dropped. To erase a user's orders, [`search`] finds the keys of entries with that `user_id`, and
//! [`entries`] reads and erases them by key. [`live`] looks keys up in the table, and [`earlier`]
//! traces rows to their previous primary keys. [`deleted_keys`] scans a log for deleted rows, and
//! [`stopped`] finds the logs of a table that is no longer audited. [`repetition`] stores the
//! erasures that a transaction must repeat at its commit. [`erase`] implements
//! `erase_audit_record`, [`last_rows`] limits it to the last row with a key, and [`actors`]
//! erases the user who made the changes. [`recent`] lists the rows that were written in a period.

pub mod actors;
pub mod deleted_keys;
pub mod earlier;
pub mod entries;
pub(super) mod erase;
mod last_rows;
pub mod live;
pub mod logged_table;
pub mod recent;
pub mod repetition;
pub mod search;
pub mod stopped;

pub use self::last_rows::is_restored;
pub use super::log::in_entry_format;
pub use super::log::removal::queue::{self, postponed, waiting};
pub use super::reading::entry::{EntryOrigin, LogEntry};
pub use super::source::Source;
pub use super::spec::key_columns;

use self::erase::{EntryChoice, KeyHolders};
use self::logged_table::LoggedTable;
use super::history::reader::HistoryReader;
use super::log::accepted;
use super::reading::key;
use super::spec::{AuditLog, Recording};
use crate::attachment::literal::{document, text_array};
use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::error;
use crate::pg::catalog::schema_cache::SchemaCache;
use crate::pg::catalog::{lookup, quote_ident, quote_literal};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;
use std::rc::Rc;

const FUNCTION: &str = "audit_record";

/// The name of a trigger that every recording has, so `person` treats a command that drops or
/// disables it as the end of auditing.
pub const TRIGGER: &str = "audit_record_insert";

/// Checks whether a table's recording is not erasable merely by default, rather than because the
/// owner passed `erasable => false`.
pub fn is_unerasable_by_default(table: Oid) -> bool {
    store::read::<Recording>(table).is_some_and(|spec| !spec.erasable && !spec.is_permanent)
}

/// Returns all tables for which [`is_unerasable_by_default`] is true.
pub fn unerasable_by_default() -> Vec<Oid> {
    let recorded = trigger::tables_calling(&[FUNCTION]);
    trigger::tables_whose(&recorded, &[FUNCTION], |argument| {
        let spec = serde_json::from_str::<Recording>(argument);
        spec.is_ok_and(|spec| !spec.erasable && !spec.is_permanent)
    })
}

/// Checks whether `audit_changes` would accept `erasable => true` for an audited table.
pub fn can_become_erasable(table: Oid) -> bool {
    let log = AuditedTable::of(table).and_then(|audited| audited.log());
    log.zip(store::read::<Recording>(table))
        .is_some_and(|(log, recording)| {
            let relation = crate::pg::catalog::open(table);
            let log = super::log::Log::open(log.oid);
            super::recording::mapping::obstacle_to_erasure(&relation, &log, &recording).is_none()
        })
}

fn is_erasable(argument: &str) -> bool {
    serde_json::from_str::<Recording>(argument).is_ok_and(|spec| spec.erasable)
}

/// Returns all audit logs. Reads only the catalog.
pub fn logs() -> Vec<Table> {
    super::log::find::all()
        .into_iter()
        .filter_map(Table::of)
        .collect()
}

backend_state! {
    static ERASABLE_TABLES: SchemaCache<Vec<Oid>> = SchemaCache::leak();
    static HAS_ERASABLE_TABLE: SchemaCache<bool> = SchemaCache::leak();
}

/// A table with audit triggers. The methods run with the current user's privileges.
#[derive(Clone)]
pub struct AuditedTable {
    pub table: Table,
    spec: Recording,
    /// A reader for the table's current log and for each log that it used before. They are cached,
    /// so that erasing many rows searches for the logs only once.
    readers: OnceCell<Vec<Rc<HistoryReader>>>,
}

impl AuditedTable {
    /// Returns the tables with an erasable recording, and their partitions.
    pub fn tables() -> Vec<Oid> {
        let read = || {
            let recorded = trigger::tables_calling(&[FUNCTION]);
            trigger::tables_whose(&recorded, &[FUNCTION], is_erasable)
        };
        ERASABLE_TABLES.with(|cache| cache.get(read))
    }

    /// Checks whether any table has an erasable recording, and stops at the first.
    pub fn any_is_erasable() -> bool {
        let read = || {
            trigger::tables_calling(&[FUNCTION])
                .into_iter()
                .any(|table| !trigger::tables_whose(&[table], &[FUNCTION], is_erasable).is_empty())
        };
        HAS_ERASABLE_TABLE.with(|cache| cache.get(read))
    }

    /// Returns `None` unless the table has an erasable recording.
    pub fn erasable(table: Oid) -> Option<AuditedTable> {
        AuditedTable::of(table).filter(|one| one.spec.erasable)
    }

    /// Returns all audited tables, erasable or not, except for partitions and inheritance children.
    pub fn all() -> Vec<AuditedTable> {
        let recorded = trigger::tables_calling(&[FUNCTION])
            .into_iter()
            .filter_map(AuditedTable::of);
        recorded
            .filter(|one| !one.table.has_parent_table())
            .collect()
    }

    /// Returns `None` unless the table has audit triggers.
    pub fn of(table: Oid) -> Option<AuditedTable> {
        Some(AuditedTable {
            spec: store::read(table)?,
            table: Table::of(table)?,
            readers: OnceCell::new(),
        })
    }

    /// For a partition, returns the audited table whose history covers it. Writes through that
    /// table are logged under its name, so an erasure must start there.
    pub fn root(&self) -> Option<AuditedTable> {
        let mut above = lookup::ancestors(self.table.oid).into_iter().rev();
        above.find_map(AuditedTable::of)
    }

    /// Checks whether new entries contain the column.
    pub fn records(&self, column: &str) -> bool {
        self.spec.records(column)
    }

    /// Returns the log that the table's triggers write to, or `None` if it was dropped.
    pub fn log(&self) -> Option<Table> {
        Table::named(&self.table.name_in_schema(&self.spec.schema, &self.spec.log))
    }

    /// Returns the calls that start logging an excluded column, and keep the other
    /// exclusions. Returns `None` if the column is not excluded.
    pub fn call_that_records(&self, column: &String) -> Option<String> {
        let Recording {
            exclude,
            schema,
            log,
            mapping,
            ..
        } = &self.spec;
        if !exclude.contains(column) {
            return None;
        }

        let others: Vec<_> = exclude.iter().filter(|other| *other != column).collect();
        // `audit_changes` keeps the current exclusions if it gets neither a log nor a non-empty
        // `exclude`. So to remove the last one, pass the log, with its current column mapping.
        let arguments = if others.is_empty() {
            format!(
                "{}, mapping => {}",
                quote_literal(&self.table.name_in_schema(schema, log).to_string()),
                document(mapping)
            )
        } else {
            format!("exclude => {}", text_array(others))
        };
        let call = format!("audit_changes({}, {arguments})", self.table.literal());

        // A column stays excluded unless the log accepts it.
        let item = format!("{}.{}", self.table.name, quote_ident(column));
        let acceptance = accepted::call(self.log()?.oid, &item);
        let acceptance = acceptance.strip_prefix("SELECT community_core.")?;
        Some(format!("{acceptance}; SELECT community_core.{call}"))
    }

    /// Describes the table's entries in its current log and in each log that it used before. Raises
    /// an error if it has no log, or if entries cannot be attributed to rows, as without a primary
    /// key.
    pub fn in_each_log(&self) -> Vec<LoggedTable> {
        self.readers()
            .iter()
            .cloned()
            .map(LoggedTable::of)
            .collect()
    }

    /// Describes the table's entries in each of its logs, for searching. If they cannot be
    /// attributed to rows, as without a primary key, it falls back to matching the table's name in
    /// the current log.
    pub fn searchable(&self) -> Vec<LoggedTable> {
        attempt_unless_locked(|| self.in_each_log())
            .unwrap_or_else(|_| Vec::from_iter(LoggedTable::by_name(&self.table, &self.spec)))
    }

    /// Describes the table's entries in its current log, to be read as the log's owner. Returns
    /// `None` if the log is missing or damaged, or the current user does not own it.
    pub fn in_own_log(&self) -> Option<LoggedTable> {
        let log = self.log().filter(Table::is_owned_by_caller)?;
        let reader = attempt_unless_locked(|| HistoryReader::of(self.table.oid, None)).ok()?;
        let mut logged = LoggedTable::of(reader);
        logged.role = log.owner;
        Some(logged)
    }

    fn readers(&self) -> &[Rc<HistoryReader>] {
        self.readers
            .get_or_init(|| erase::all_readers(self.table.oid))
    }

    /// Returns the first of the log's own columns that were declared erasable, if there is one. By
    /// convention, that column identifies the user who made the change, as `actor_id` does.
    pub fn actor_columns(log: &Table) -> Vec<String> {
        let spec = store::read::<AuditLog>(log.oid);
        Vec::from_iter(spec.and_then(|spec| spec.erasable.into_iter().next()))
    }

    /// Erases the logged values of the last rows with these keys, in the table's current log and in
    /// its earlier logs that the current user owns. A log under a legal hold may postpone this.
    /// Warns of entries that were not written as erasable. With `columns`, erases only the entries
    /// that have a former value of one of them.
    pub fn erase(&self, keys: &[String], columns: Option<&[String]>) {
        if let Some(root) = self.root() {
            return root.erase(keys, columns);
        }
        if !keys.is_empty() {
            let choice = columns.map_or(EntryChoice::All, EntryChoice::WithFormerValues);
            let (_, kept) = erase::erase_records(self.readers(), keys, KeyHolders::Last, choice);
            warn_of_kept(&self.table, kept);
        }
    }
}

/// Returns SQL for the key of row `t`, as `erase_audit_record` takes it.
pub fn row_key(table: &Table) -> String {
    key::argument_sql(&key_columns(table.oid))
}

pub fn warn_of_kept(table: &Table, kept: i64) {
    if kept > 0 {
        error::audit::entries_kept(&table.name.to_string(), kept).report(PgLogLevel::WARNING);
    }
}
