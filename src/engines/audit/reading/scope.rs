//! Per-backend cache of the tables that are or were audited in a log, so that a reader can
//! attribute each entry (row of the log) to its table. Listing a log's tables locks none of them.
//!
//! Previous table names come from the log's notes, its metadata on migrations.

use super::entry::EntryOrigin;
use super::layout::EntryLayout;
use super::names::{self, TableAlias};
use super::timeline::Timeline;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::note::{self, GapCause, Note, NoteEvent, TableIdentity};
use crate::engines::audit::log::{Log, table_name};
use crate::engines::audit::log::{access, notes, readers};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Privacy, Recording};
use crate::error::{self, audit as errors};
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, lookup};
use crate::pg::query::Snapshot;
use pgrx::pg_sys::Oid;
use std::cell::{OnceCell, RefCell};
use std::collections::HashSet;
use std::rc::Rc;

pub struct ListedTable {
    pub oid: Oid,
    /// The table's current name, schema-qualified and quoted for SQL.
    pub name: String,
    pub aliases: Vec<TableAlias>,
    /// The configuration of the table's audit triggers, or `None` if they no longer write to this
    /// log.
    pub recording: Option<Recording>,
    /// The virtual generated columns. Earlier releases logged them as null, so readers remove those
    /// nulls from the logged rows.
    pub virtual_columns: Vec<String>,
    /// The current names of the table and its partitions.
    family: Vec<TableAlias>,
    notes: Rc<[Note]>,
    timeline: OnceCell<Timeline>,
}

impl ListedTable {
    fn new(table: Table, recording: Option<Recording>, notes: &Rc<[Note]>) -> Rc<ListedTable> {
        let members = audited_tables::with_partitions(table.oid).into_iter();
        let family: Vec<_> = members
            .filter_map(Table::of)
            .map(|one| TableAlias::present(&one))
            .collect();
        Rc::new(ListedTable {
            oid: table.oid,
            name: table.name.to_string(),
            aliases: names::aliases(notes, family.clone()),
            recording,
            virtual_columns: table.virtual_columns(),
            family,
            notes: notes.clone(),
            timeline: OnceCell::new(),
        })
    }

    /// Checks whether a relation is the table or one of its partitions.
    pub fn includes(&self, relation: Oid) -> bool {
        self.family.iter().any(|alias| alias.table == relation)
    }

    pub fn timeline(&self) -> &Timeline {
        self.timeline
            .get_or_init(|| Timeline::of(&self.notes, self.family.clone()))
    }
}

/// Returns the index of the table that had the entry's table name when the entry was written. If
/// `orders` was renamed and a new `orders` created, older entries belong to the renamed table.
pub fn table_index_of_entry(tables: &[Rc<ListedTable>], origin: &EntryOrigin) -> Option<usize> {
    let indexed = tables.iter().enumerate();
    let ends = indexed.filter_map(|(index, one)| Some((origin.among(&one.aliases)?.until, index)));
    ends.min().map(|(_, index)| index)
}

pub struct LogScope {
    pub layout: EntryLayout,
    /// For a whole log, the audited tables in OID order, followed by those that are no longer
    /// audited. Otherwise only the requested table.
    pub tables: Vec<Rc<ListedTable>>,
    pub is_whole_log: bool,
    /// The number of the log's last note when this was cached. It is compared at each use, because
    /// notes that arrive by logical replication send no cache invalidation.
    last_note: i64,
}

impl Cacheable for RefCell<Rc<LogScope>> {
    fn depends_on(&self, table: Oid) -> bool {
        let scope = self.borrow();
        table == scope.layout.log.table || scope.tables.iter().any(|one| one.includes(table))
    }
}

backend_state! {
    static SCOPES: &'static TriggerCache<RefCell<Rc<LogScope>>> = TriggerCache::leak();
}

impl LogScope {
    /// Returns all tables of the log if `target` is a log, or only `target` if it is an audited
    /// table. Raises an error for any other table.
    pub fn of(target: Oid) -> Rc<LogScope> {
        // Locking the table processes pending invalidation messages, so that the cache reflects
        // other sessions' DDL.
        drop(catalog::open(target));
        let new = || Rc::new(LogScope::new(target));
        let cached = SCOPES.with(|scopes| scopes.get(target, || RefCell::new(new())));
        let known = cached.borrow().clone();
        if note::latest(&known.layout.log) != known.last_note {
            cached.replace(Snapshot::Latest.run(new));
        }
        cached.borrow().clone()
    }

    fn new(target: Oid) -> LogScope {
        let log = Log::look_up(target)
            .ok()
            .or_else(|| audited_tables::current_log(target).map(Log::open));
        let log = log.unwrap_or_else(|| error::raise(errors::not_recorded(&table_name(target))));
        let is_whole_log = log.table == target;
        let last_note = note::last(&log);
        let notes = notes::of(&log);

        let tables = if is_whole_log {
            all_tables(&log, &notes)
        } else {
            vec![ListedTable::new(
                Table::existing(target),
                store::read(target),
                &notes,
            )]
        };

        let recordings = tables.iter().filter_map(|one| one.recording.as_ref());
        let mut mappings: Vec<_> = recordings.map(|one| one.mapping.clone()).collect();
        if is_whole_log {
            mappings.extend(notes::former_mappings(&notes));
        } else if let Some(recording) = &tables[0].recording {
            audited_tables::require_own_entries(
                &log,
                recording,
                &audited_tables::with_partitions(target),
            );
        }
        mappings.dedup();

        LogScope {
            layout: EntryLayout::new(log, mappings),
            tables,
            is_whole_log,
            last_note,
        }
    }

    /// Returns the names that dropped tables with row-level security have had, or none if the
    /// current user may read their entries.
    pub fn hidden_dropped_tables(&self) -> Vec<TableAlias> {
        let log = &self.layout.log;
        let notes = notes::of(log);
        let is_owner = access::owns(log.table);
        let mut aliases = Vec::new();
        for (index, note) in notes.iter().enumerate() {
            let Some((identity, privacy)) = note.event.privacy() else {
                continue;
            };
            if privacy.limited.is_empty()
                || is_owner && !privacy.forced
                || self.has_outlived(note, identity, privacy.forced)
            {
                continue;
            }
            let ended = privacy.limited.iter().map(|(schema, name)| TableAlias {
                table: Oid::INVALID,
                identity: TableIdentity {
                    schema: schema.clone(),
                    name: name.clone(),
                    key: Vec::new(),
                },
                until: note.at,
            });
            aliases.extend(names::aliases(&notes[..index], ended.collect()));
        }
        if aliases.is_empty() || readers::hidden_tables(log.table, [Oid::INVALID]).is_empty() {
            return Vec::new();
        }
        aliases
    }

    /// Checks whether the table of a note still exists, so that its current policies apply. A table
    /// without audit triggers is dropped without a note, so one of the same name counts only if it
    /// has row-level security too.
    fn has_outlived(&self, note: &Note, name: &TableIdentity, was_forced: bool) -> bool {
        if matches!(
            note.event,
            NoteEvent::Gap {
                cause: GapCause::TableDropped,
                ..
            }
        ) {
            return false;
        }
        let had_name =
            |alias: &TableAlias| alias.identity.has_name_of(name) && note.at <= alias.until;
        let mut namesakes = self
            .tables
            .iter()
            .filter(|one| one.aliases.iter().any(had_name));
        namesakes.any(|one| {
            let now = readers::with_row_security(one.oid, Privacy::default());
            !now.limited.is_empty() && (now.forced || !was_forced)
        })
    }

    /// Returns the table of an entry, or `None` if its table name matches none in this scope. In a
    /// log that stores no table names, an entry is attributed only if the scope has a single table.
    pub fn table_of(&self, origin: &EntryOrigin) -> Option<&ListedTable> {
        let is_alone = || self.tables.len() == 1 && self.layout.names(&[Source::Table]).is_empty();
        let index = table_index_of_entry(&self.tables, origin)?;
        (origin.table.is_some() || is_alone()).then(|| &*self.tables[index])
    }
}

/// Raises 42501 if the log would show the current user what the policies of `table` hide. The same
/// applies to each table whose entries are part of its history: one from which it was detached,
/// and a renamed or dropped one whose name it has taken.
pub fn require_visible(log: Oid, table: Oid, timeline: &Timeline) {
    readers::require_visible(log, [table]);
    if !timeline.may_inherit_entries {
        return;
    }

    let is_inherited = |alias: &TableAlias| {
        let mut own = timeline.aliases.iter();
        own.any(|own| own.identity.has_name_of(&alias.identity) && alias.until <= own.until)
    };
    let scope = LogScope::of(log);
    let others = scope
        .tables
        .iter()
        .filter(|one| one.aliases.iter().any(is_inherited));
    readers::require_visible(log, others.map(|one| one.oid));
    if scope.hidden_dropped_tables().iter().any(is_inherited) {
        readers::refuse(
            log,
            &format!("an earlier table named {}", table_name(table)),
        );
    }
}

/// Returns the existing tables that are or were audited in a log. Partitions of an audited table
/// are omitted, because their entries count as that table's.
fn all_tables(log: &Log, notes: &Rc<[Note]>) -> Vec<Rc<ListedTable>> {
    let mut recorded = audited_tables::tables_of(log.table);
    recorded.sort_by_key(|(oid, _)| oid.to_u32());
    let oids = HashSet::<Oid>::from_iter(recorded.iter().map(|(oid, _)| *oid));

    let mut tables = Vec::new();
    for (oid, recording) in recorded {
        if let Some(table) = Table::of(oid) {
            tables.push(ListedTable::new(table, Some(recording), notes));
        }
    }
    for table in names::noted_tables(notes) {
        if !oids.contains(&table.oid) {
            tables.push(ListedTable::new(table, None, notes));
        }
    }

    tables.retain(|table| {
        !lookup::is_partition(table.oid)
            || !lookup::ancestors(table.oid)
                .iter()
                .any(|above| oids.contains(above))
    });
    tables
}
