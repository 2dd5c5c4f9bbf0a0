//! Follows DDL on a log: seals what has changed, or refuses a change that would alter entries.

use super::create;
use crate::engines::audit::log::note::{Fill, NoteEvent};
use crate::engines::audit::log::personal::PersonalColumn;
use crate::engines::audit::log::proof::entries;
use crate::engines::audit::log::proof::scope::ProofScope;
use crate::engines::audit::log::sealing::{seal, seal_shape};
use crate::engines::audit::log::shape::constant_defaults;
use crate::engines::audit::log::{KeyType, Log};
use crate::engines::audit::recording::follow::{require_casts, types};
use crate::engines::audit::recording::{self, mapping};
use crate::engines::audit::source::Source;
use crate::error;
use crate::pg::catalog::defaults;
use crate::pg::catalog::types;
use crate::pg::context::message_start;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::{attempt, message};
use crate::pg::transaction::table_lock;
use crate::pg::{catalog, owner_rights};
use pgrx::pg_sys::{self, Oid};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The catalog's description of a log.
#[derive(PartialEq)]
struct LogDescription {
    name: String,
    key: String,
    key_type: KeyType,
    columns: Vec<PersonalColumn>,
    /// Facts on which the bytes of the entries depend. The entries are compared again if one no longer holds.
    storage: BTreeSet<StorageFact>,
    /// The columns that each INSERT must fill, and those that take no NULL.
    required: Vec<String>,
    not_null: Vec<String>,
    /// SQL for the text of each default that a recording can take over.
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

/// Remembers the log as it is. Writes nothing, so that a restore stays undisturbed.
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

/// Compares the log with what `before` has remembered.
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
        for (recorded, _) in recording::tables_of(table) {
            require_casts(&catalog::open(recorded));
        }
    }
}

fn describe(log: &Log) -> LogDescription {
    let fields = mapping::fields(log);
    let names = |wanted: fn(&&mapping::InsertColumn) -> bool| {
        fields
            .iter()
            .filter(wanted)
            .map(|field| field.name.clone())
            .collect()
    };
    let mut defaults = log.owner_switch().run(|| constant_defaults(log));
    for field in &fields {
        if let Some(call) =
            mapping::default_of(log.table, field).filter(|text| field.evaluates(text))
        {
            defaults.insert(field.name.clone(), catalog::quote_literal(&call));
        }
    }
    LogDescription {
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

/// Lists the file of a log, its columns' types, and the labels and fields of each type within these.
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
        // ALTER TYPE locks no table, so other transactions may still be writing entries.
        table_lock::lock_all(&[(log.table, pg_sys::ShareLock as pg_sys::LOCKMODE)]);
    }
    if (&now.key, now.key_type) != (&before.key, before.key_type) {
        refuse(log, &format!("the seals refer to its key {}", before.key));
    }
    if now.columns != before.columns || now.not_null != before.not_null {
        attempt(|| create::check_columns(&catalog::open(log.table), &log.spec))
            .unwrap_or_else(|failure| refuse(log, &message(&failure)));
    }
    if (may_differ || now.columns != before.columns) && log.has_entries() {
        follow_columns(log, &before.columns, may_differ);
    }
    // A recording writes its operations and kept defaults as text, which can be a label.
    if before
        .storage
        .difference(&now.storage)
        .any(|fact| matches!(fact, StorageFact::Nested(types::NestedFact::Label(_))))
    {
        for (recorded, _) in recording::tables_of(log.table) {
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
        let inputs = catalog::columns::named(log.table, &column.name)
            .map(|one| defaults::inputs(log.table, &one));
        let is_erasable = |name: &String| {
            log.spec
                .erasable
                .iter()
                .any(|path| path.split('.').next() == Some(name))
        };
        if let Some(source) = inputs.unwrap_or_default().into_iter().find(is_erasable) {
            refuse(
                log,
                &format!(
                    "an erasure of {source} would change the generated column {}",
                    column.name
                ),
            );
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

/// Reads the fill of a column that was just added. Only a rewrite can give each entry its own value.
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

/// Has the recordings write the former default into a NOT NULL column that has lost it.
fn keep_recordings_working(log: &Log, column: &str, default: Option<&String>) {
    for (table, mut found) in Snapshot::Latest.run(|| recording::tables_of(log.table)) {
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
