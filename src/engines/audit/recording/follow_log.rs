//! Handles DDL on an audit log by comparing its definition before and after the statement. A note
//! records a renamed log, or a column that is added to a nonempty log. A change that would
//! invalidate the hashes of existing rows (entries), such as dropping a column, is rejected.
//!
//! Terms:
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - recording: the triggers that write an audited table's changes to a log
//! - fill: the value that existing entries got when a column was added to the log

use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::insert_columns;
use crate::engines::audit::log::note::{Fill, NoteEvent};
use crate::engines::audit::log::personal::PersonalColumn;
use crate::engines::audit::log::proof::entries;
use crate::engines::audit::log::proof::scope::ProofScope;
use crate::engines::audit::log::sealing::{seal, seal_shape};
use crate::engines::audit::log::setup::columns;
use crate::engines::audit::log::shape::constant_defaults;
use crate::engines::audit::log::{KeyType, Log};
use crate::engines::audit::recording::follow::{require_casts, types};
use crate::engines::audit::recording::{self};
use crate::engines::audit::source::Source;
use crate::error;
use crate::pg::catalog::types;
use crate::pg::context::message_start;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::{attempt, message};
use crate::pg::transaction::table_lock;
use crate::pg::{catalog, owner_rights};
use pgrx::pg_sys::{self, Oid};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The properties of a log that are compared before and after a DDL statement.
#[derive(PartialEq)]
struct LogDescription {
    name: String,
    key: String,
    key_type: KeyType,
    columns: Vec<PersonalColumn>,
    /// What the hashed bytes of the entries depend on, such as the table's file and enum labels. If
    /// DDL changes or removes an element, all entries are verified again.
    storage: BTreeSet<StorageFact>,
    /// The columns that every INSERT must supply, because they are NOT NULL without a default.
    required: Vec<String>,
    not_null: Vec<String>,
    /// The sentences that describe unsuitable columns. A migration must add none.
    defects: Vec<String>,
    /// The SQL of each default that is a constant or a supported call (quoted, as in `'now()'`), by
    /// column. If DDL drops one from a NOT NULL column, the recordings supply that value.
    defaults: BTreeMap<String, String>,
}

struct FormerLog {
    message: pg_sys::TimestampTz,
    log: LogDescription,
    types: Vec<Oid>,
}

backend_state! {
    static BEFORE: RefCell<HashMap<Oid, FormerLog>> = RefCell::default();
}

/// Saves the log's definition in memory before a DDL statement. Writes nothing to the database,
/// since the statement may be part of a restore.
pub fn before(table: Oid) {
    let Ok(log) = Log::look_up(table) else {
        return;
    };
    let before = FormerLog {
        message: message_start(),
        log: Snapshot::Latest.run(|| describe(&log)),
        types: types(&catalog::open(table)),
    };
    BEFORE.with_borrow_mut(|all| {
        all.retain(|_, earlier| earlier.message == before.message);
        all.insert(table, before);
    });
}

/// Compares the log with the definition that [`before`] saved, and records or rejects the changes.
/// Ignores a definition that was saved during an earlier client message.
pub fn after(table: Oid) {
    let before = BEFORE.with_borrow_mut(|all| all.remove(&table));
    let (Some(before), Ok(log)) = (
        before.filter(|before| before.message == message_start()),
        Log::look_up(table),
    ) else {
        return;
    };
    follow_log(&log, &before.log);
    if recording::follow::is_retyped(&before.types, &types(&catalog::open(table))) {
        for (recorded, _) in audited_tables::tables_of(table) {
            require_casts(&catalog::open(recorded));
        }
    }
}

fn describe(log: &Log) -> LogDescription {
    let fields = insert_columns::fields(log);
    let names = |wanted: fn(&&insert_columns::InsertColumn) -> bool| {
        fields
            .iter()
            .filter(wanted)
            .map(|field| field.name.clone())
            .collect()
    };

    let mut defaults = log.owner_switch().run(|| constant_defaults(log));
    for field in &fields {
        if let Some(call) =
            insert_columns::default_of(log.table, field).filter(|text| field.evaluates(text))
        {
            defaults.insert(field.name.clone(), catalog::quote_literal(&call));
        }
    }

    let mut defects = Vec::new();
    for (column, reason) in columns::unerasable(log) {
        defects.push(format!("the erasable column {column} {reason}"));
    }
    for time in columns::imprecise_times(log) {
        defects.push(format!("column {} must keep microseconds", time.name));
    }

    LogDescription {
        defects,
        name: log.name(),
        key: log.spec.key.clone(),
        key_type: log.key_type(),
        columns: log.columns.clone(),
        storage: storage(log.table),
        required: names(|field| field.is_required()),
        not_null: names(|field| !field.is_nullable),
        defaults,
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum StorageFact {
    File(i64),
    Column { number: i16, type_oid: u32 },
    Nested(types::NestedFact),
}

/// Returns the log's `relfilenode`, which a rewrite changes, its column types, and the enum labels
/// and composite fields within those types.
fn storage(log: Oid) -> BTreeSet<StorageFact> {
    let file = "SELECT relfilenode::bigint FROM pg_class WHERE oid = $1";
    let mut facts: BTreeSet<_> = query::values(file, &[log.into()])
        .into_iter()
        .map(StorageFact::File)
        .collect();
    for column in catalog::columns::all(log) {
        let number = column.number;
        let type_oid = column.type_oid.to_u32();
        facts.insert(StorageFact::Column { number, type_oid });
        let nested =
            types::nested_facts(column.type_oid, |field| field.type_oid.to_u32().to_string());
        facts.extend(nested.into_iter().map(StorageFact::Nested));
    }
    facts
}

fn follow_log(log: &Log, before: &LogDescription) {
    let now = Snapshot::Latest.run(|| describe(log));
    if now == *before {
        return;
    }

    let may_differ = !before.storage.is_subset(&now.storage);
    if may_differ {
        // Block writers before the entries are verified again. ALTER TYPE locks no table, so other
        // transactions could still be hashing entries with an old enum label.
        table_lock::lock_all(&[(log.table, pg_sys::ShareLock as pg_sys::LOCKMODE)]);
    }

    if (&now.key, now.key_type) != (&before.key, before.key_type) {
        refuse(log, &format!("the seals refer to its key {}", before.key));
    }
    if let Some(defect) = now.defects.iter().find(|one| !before.defects.contains(one)) {
        refuse(log, defect);
    }
    if now.columns != before.columns || now.not_null != before.not_null {
        attempt(|| columns::check_columns(&catalog::open(log.table), &log.spec))
            .unwrap_or_else(|failure| refuse(log, &message(&failure)));
    }
    if (may_differ || now.columns != before.columns) && log.has_entries() {
        follow_columns(log, &before.columns, may_differ);
    }

    // A recording may write fixed text such as 'INSERT' to an enum column of the log. If an enum
    // label was renamed or removed, reject the change unless all recordings can still write.
    if before
        .storage
        .difference(&now.storage)
        .any(|fact| matches!(fact, StorageFact::Nested(types::NestedFact::Label(_))))
    {
        for (recorded, _) in audited_tables::tables_of(log.table) {
            require_casts(&catalog::open(recorded));
        }
    }

    for column in now
        .required
        .iter()
        .filter(|column| !before.required.contains(column))
    {
        keep_recordings_working(log, column, before.defaults.get(column));
    }

    if now.name != before.name {
        seal::write_note(
            log,
            NoteEvent::LogRenamed {
                former: before.name.clone(),
            },
        );
    }
}

/// Rejects dropped, renamed and incompatibly retyped columns, and records the fills of added ones.
/// `may_differ` means that stored values may have changed, so all entries are verified too.
fn follow_columns(log: &Log, before: &[PersonalColumn], may_differ: bool) {
    if let Some(PersonalColumn {
        name, type_name, ..
    }) = before
        .iter()
        .find(|column| !log.columns.iter().any(|now| now.is_like(column)))
    {
        refuse(
            log,
            &format!("its entries are sealed with column {name} of type {type_name}"),
        );
    }

    let mut added = BTreeMap::new();
    for (index, column) in log.columns.iter().enumerate() {
        if before.iter().any(|known| known.is_like(column)) {
            continue;
        }

        added.insert(
            index,
            Snapshot::Latest.run(|| log.owner_switch().run(|| fill(log, index, may_differ))),
        );
    }

    let shape = seal_shape::seal(log, added);
    if may_differ
        && Snapshot::Latest.run(|| entries::compare(log, &shape, &ProofScope::Whole).has_changes())
    {
        refuse(log, "entries would differ from their seals");
    }
}

/// Reads the fill of a column that was just added, or `None` if no entry has a value. If the values
/// differ, which takes a table rewrite as for `DEFAULT random()`, returns an empty [`Fill::Each`],
/// whose hashes are computed later.
fn fill(log: &Log, index: usize, is_rewritten: bool) -> Option<Fill> {
    let name = log.name();
    let bytes = &log.sent[index];
    let first = query::value::<Vec<u8>>(&format!("SELECT {bytes} FROM ONLY {name} l LIMIT 1"), &[]);
    let other = format!("SELECT true FROM ONLY {name} l WHERE {bytes} IS DISTINCT FROM $1 LIMIT 1");
    if is_rewritten && query::is_true(&other, &[first.clone().into()]) {
        return Some(Fill::Each(BTreeMap::new()));
    }
    first.map(|value| Fill::Same(hex::encode(value)))
}

/// Makes the recordings write the previous `default` to a NOT NULL log column that has lost it, so
/// that writes to audited tables keep working. Raises an error if a recording has no value for it.
fn keep_recordings_working(log: &Log, column: &str, default: Option<&String>) {
    for (table, mut found) in Snapshot::Latest.run(|| audited_tables::tables_of(log.table)) {
        if found.mapping.contains_key(column) {
            continue;
        }

        let (name, owner) = {
            let table = catalog::open(table);
            (catalog::qualified_name(&table), catalog::owner(&table))
        };
        let text = |default| {
            log.with_text_settings(|| {
                query::value::<String>(&format!("SELECT ({default})::text"), &[])
            })
        };
        let Some(text) = default.and_then(text) else {
            error::raise(error::audit::unfilled_column(&log.name(), column, &name))
        };

        found
            .mapping
            .insert(column.to_owned(), Source::Default(text));
        owner_rights::as_owner(owner, || recording::rewrite(table, &found));
    }
}

fn refuse(log: &Log, reason: &str) -> ! {
    error::raise(error::audit::refused_change(&log.name(), reason))
}
