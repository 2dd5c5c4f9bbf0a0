//! Per-backend cache of the tables whose changes a feed lists, and of the order in which its log is paged.

use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::history::entry_columns::{EntryColumns, of_log};
use crate::engines::audit::history::names::{self, Alias, EntryName};
use crate::engines::audit::log::note::{self, Event, Note};
use crate::engines::audit::log::{KeyType, Log, OpenLog, table_name};
use crate::engines::audit::recording::{self, mapping};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error::{self, audit as errors};
use crate::pg::catalog::trigger_cache::{Registry, Remembered};
use crate::pg::catalog::{self, lookup, quote_ident};
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::rc::Rc;

pub struct ListedTable {
    /// The present name, as SQL writes it.
    pub name: String,
    pub aliases: Vec<Alias>,
    /// Earlier releases sealed null for these.
    pub virtual_columns: Vec<String>,
}

pub struct FeedScope {
    pub log: OpenLog,
    recordings: Vec<Recording>,
    /// Has one element unless the whole log is listed.
    pub tables: Vec<ListedTable>,
    pub is_whole_log: bool,
    /// Logical replication may bring further notes, which invalidates no cache.
    last_note: i64,
}

impl Remembered for RefCell<Rc<FeedScope>> {
    fn depends_on(&self, table: Oid) -> bool {
        let scope = self.borrow();
        let mut aliases = scope.tables.iter().flat_map(|one| &one.aliases);
        table == scope.log.table || aliases.any(|alias| alias.table == table)
    }
}

backend_state! {
    static SCOPES: &'static Registry<RefCell<Rc<FeedScope>>> = Registry::leak();
}

const LEADS_INDEX: &str = "
SELECT true FROM pg_index WHERE indrelid = $1 AND indkey[0] = $2 AND indisvalid AND indpred IS NULL
   AND pg_index_column_has_property(indexrelid, 1, 'orderable')";

impl FeedScope {
    /// `target` is a log or a recorded table.
    pub fn of(target: Oid) -> Rc<FeedScope> {
        // Opening the table takes in the news of its changes.
        drop(catalog::open(target));
        let new = || Rc::new(FeedScope::new(target));
        let cached = SCOPES.with(|scopes| scopes.get(target, || RefCell::new(new())));
        let known = cached.borrow().clone();
        if latest_snapshot::reading(|| note::last(&known.log)) != known.last_note {
            cached.replace(latest_snapshot::reading(new));
        }
        cached.borrow().clone()
    }

    fn new(target: Oid) -> FeedScope {
        let log = Log::look_up(target)
            .ok()
            .or_else(|| recording::present_log(target).map(Log::open));
        let log = log.unwrap_or_else(|| error::raise(errors::not_recorded(&table_name(target))));
        let is_whole_log = log.table == target;
        let last_note = note::last(&log);
        let notes = note::all(&log);
        let (tables, recordings) = match is_whole_log {
            true => contents(&log, &notes),
            false => (
                vec![Table::existing(target)],
                Vec::from_iter(store::read(target)),
            ),
        };
        for recording in recordings.iter().filter(|_| !is_whole_log) {
            recording::require_own_entries(&log, recording, &recording::with_partitions(target));
        }
        let listed = |table: Table| {
            let name = table.name.to_string();
            let virtual_columns = table.virtual_columns();
            let partitions = lookup::partitions(table.oid)
                .into_iter()
                .filter_map(Table::of);
            let family = [table].into_iter().chain(partitions);
            let aliases = names::aliases(&notes, family.map(|one| Alias::present(&one)).collect());
            ListedTable {
                name,
                aliases,
                virtual_columns,
            }
        };
        FeedScope {
            tables: tables.into_iter().map(listed).collect(),
            log,
            recordings,
            is_whole_log,
            last_note,
        }
    }

    pub fn columns(&self) -> EntryColumns<'_> {
        EntryColumns {
            log: &self.log,
            recordings: &self.recordings,
        }
    }

    /// Returns the table of an entry, unless that was dropped or is not listed.
    pub fn table_of(&self, name: EntryName) -> Option<&ListedTable> {
        let is_alone =
            || self.tables.len() == 1 && self.columns().names(&[Source::Table]).is_empty();
        let place = name.bearer(self.tables.iter().map(|table| &table.aliases[..]))?;
        (name.table.is_some() || is_alone()).then(|| &self.tables[place])
    }

    /// Returns SQL for the values that order the entries, or raises 55000 if no index begins with the first.
    pub fn order(&self) -> Vec<String> {
        let log = &self.log;
        if log.key_type() == KeyType::Integer {
            return vec![log.key()];
        }
        let Some(time) = self.columns().time_column() else {
            error::raise(errors::unordered_log(&log.name()))
        };
        let column = [
            log.table.into(),
            lookup::column_number(log.table, time).into(),
        ];
        if catalog::latest::<bool>(LEADS_INDEX, &column).is_empty() {
            error::raise(errors::unindexed_feed(&log.name(), &quote_ident(time)));
        }
        let moment = format!("coalesce({}, '-infinity')", self.columns().happened_at());
        vec![of_log(time), moment, log.key()]
    }
}

/// Returns the tables that a log records or has recorded, and a recording for each mapping that fills it.
fn contents(log: &Log, notes: &[Note]) -> (Vec<Table>, Vec<Recording>) {
    let recorded = recording::tables_of(log.table);
    let is_recorded = |table: &Oid| recorded.iter().any(|(other, _)| other == table);
    let mut tables = Vec::from_iter(recorded.iter().filter_map(|(table, _)| Table::of(*table)));
    tables.extend(
        names::noted_tables(notes)
            .into_iter()
            .filter(|table| !is_recorded(&table.oid)),
    );
    tables.retain(|table| {
        !lookup::is_partition(table.oid) || !lookup::ancestors(table.oid).iter().any(is_recorded)
    });
    let former = notes.iter().filter_map(|note| match &note.event {
        Event::RecordingStopped { mapping, .. } => mapping.clone(),
        _ => None,
    });
    let mut mappings = Vec::from_iter(
        recorded
            .into_iter()
            .map(|(_, one)| one.mapping)
            .chain(former),
    );
    mappings.dedup();
    if mappings.is_empty() {
        mappings.push(mapping::usual(&catalog::open(log.table), log, &[]));
    }
    let recordings = mappings.into_iter().map(|mut mapping| {
        mapping.retain(|column, _| log.place(column).is_some());
        Recording {
            mapping,
            ..Recording::default()
        }
    });
    (tables, recordings.collect())
}
