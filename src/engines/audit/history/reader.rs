//! Caches, per backend, what is needed to read an audited table's history: its current and previous
//! names, the columns of its log, and prepared statements.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. It has the row's primary key in `record_id`, and in `old_record_id` the
//! previous key if that changed. An *unkeyed* entry has neither, like a TRUNCATE or a bulk entry
//! for many rows.
//!
//! A *note* is metadata in the log, such as a record of a migration. The [`Timeline`] is built from
//! the notes. Each migration of the audited columns begins a new, numbered *column version*.

use super::statements;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::insert_columns;
use crate::engines::audit::log::note;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::sealing::stamps;
use crate::engines::audit::log::{Log, OpenLog, table_name};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::entry::{IMAGE_COLUMNS, LogEntry, OWN_COLUMNS};
use crate::engines::audit::reading::image;
use crate::engines::audit::reading::key::KeyReader;
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::reading::names::TableAlias;
use crate::engines::audit::reading::settings::SettingColumns;
use crate::engines::audit::reading::timeline::Timeline;
use crate::engines::audit::recording::entry_sql::BULK_IDS;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, quote_literal};
use crate::pg::query::record::{Record, jsonb_text};
use crate::pg::query::{Snapshot, Statement};
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::transaction::table_lock;
use crate::text::template;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;

pub struct HistoryReader {
    pub table: Oid,
    pub owner: Oid,
    tables: Vec<Oid>,
    pub log: OpenLog,
    pub layout: EntryLayout,
    pub recording: Recording,
    /// The table is currently audited in `log`. False for a log that it used earlier.
    pub is_current_log: bool,
    pub timeline: Timeline,
    /// The number of the log's last note when `timeline` was built. It is compared at each use,
    /// because a transaction that already holds its locks processes no cache invalidation, and
    /// notes that arrive by logical replication send none.
    last_note: i64,
    /// The current names of the audited columns.
    columns: Vec<String>,
    /// The table's virtual generated columns. Earlier releases logged them as null, and those nulls
    /// are removed when an image is read.
    pub virtual_columns: Vec<String>,
    pub settings: SettingColumns,
    pub key: KeyReader,
    /// Each list of names that the primary key's columns have had, the current one first. After a
    /// rename, that could be `[["id"], ["product_id"]]`.
    pub key_names: Vec<Vec<String>>,
    /// The fast query for a row whose primary key never changed. It detects key changes by
    /// `old_record_id`, so it is `None` unless the log is known to fill that column for each one.
    pub unmoved: Option<Statement>,
    pub keyed: Statement,
    pub any_unkeyed: Statement,
    /// The table is known to have an unkeyed entry, so the query `any_unkeyed` need not run again.
    pub has_seen_unkeyed: Cell<bool>,
    pub has_unkeyed: Statement,
    pub unkeyed: Statement,
    pub is_open: Statement,
}

impl Cacheable for RefCell<Rc<HistoryReader>> {
    fn depends_on(&self, table: Oid) -> bool {
        let reader = self.borrow();
        table == reader.log.table || reader.tables.contains(&table)
    }
}

backend_state! {
    static READERS: &'static TriggerCache<RefCell<Rc<HistoryReader>>> = TriggerCache::leak();
}

impl HistoryReader {
    /// Returns the cached reader for the table's current log. If `log` is another one, which the
    /// table used earlier, returns an uncached reader for that.
    pub fn of(table: Oid, log: Option<Oid>) -> Rc<HistoryReader> {
        // This evicts an outdated reader.
        table_lock::wait_for_migration(table);
        if log.is_some() && log != audited_tables::current_log(table) {
            return HistoryReader::new(table, log, &[]).into();
        }

        let new = || Rc::new(HistoryReader::new(table, None, &[]));
        let cached = READERS.with(|readers| readers.get(table, || RefCell::new(new())));
        let known = cached.borrow().clone();
        if note::latest(&known.log) != known.last_note {
            cached.replace(Snapshot::Latest.run(new));
        }
        cached.borrow().clone()
    }

    /// Builds an uncached reader for `log`, or for the table's current log. `former` has previous
    /// names of the table that `log` may not know of, because it was renamed after leaving that
    /// log.
    pub fn new(table: Oid, log: Option<Oid>, former: &[TableAlias]) -> HistoryReader {
        let relation = catalog::open(table);
        let present = audited_tables::current_log(table);
        let Some(log) = log.or(present).map(Log::open) else {
            error::raise(error::audit::not_recorded(&table_name(table)))
        };
        let tables = audited_tables::with_partitions(table);
        let last_note = note::last(&log);
        let timeline = Timeline::read(&log, &tables, former);

        let is_current_log = present == Some(log.table);
        let recording = match store::read::<Recording>(table) {
            Some(recording) if is_current_log => recording,
            _ => {
                let mut mapping = timeline
                    .left
                    .clone()
                    .flatten()
                    .unwrap_or_else(|| insert_columns::by_column_names(&relation, &log, &[]));
                mapping.retain(|column, _| log.column_index(column).is_some());
                Recording {
                    log: log.relation.clone(),
                    mapping,
                    ..Recording::default()
                }
            }
        };
        audited_tables::require_own_entries(&log, &recording, &tables);

        let key = KeyReader::of(&relation);
        let names = timeline
            .aliases
            .iter()
            .map(|alias| alias.identity.key.clone());
        let key_names: BTreeSet<_> = names
            .filter(|names| names.len() == key.columns.len())
            .collect();
        // Try the key's current column names first, because another column may have taken a
        // previous name.
        let mut key_names = Vec::from_iter(key_names);
        key_names.sort_by_key(|names| *names != key.names());

        let unprepared = || Statement::new(String::new(), &[]);
        let recorded = recording.image_columns(table);
        let mut reader = HistoryReader {
            columns: recorded.into_iter().map(|column| column.name).collect(),
            virtual_columns: Table::existing(table).virtual_columns(),
            settings: SettingColumns::of(table, &recording, log.table),
            last_note,
            is_open: unprepared(),
            table,
            owner: catalog::owner(&relation),
            tables,
            layout: EntryLayout::new(log.clone(), vec![recording.mapping.clone()]),
            log,
            recording,
            is_current_log,
            timeline,
            key,
            key_names,
            unmoved: None,
            keyed: unprepared(),
            any_unkeyed: unprepared(),
            has_seen_unkeyed: Cell::new(false),
            has_unkeyed: unprepared(),
            unkeyed: unprepared(),
        };

        let types = [
            vec![pg_sys::TEXTARRAYOID],
            vec![pg_sys::JSONBOID; reader.key_names.len()],
        ]
        .concat();
        [reader.keyed, reader.has_unkeyed, reader.unkeyed] = [
            statements::KEYED,
            statements::HAS_UNKEYED,
            statements::UNKEYED,
        ]
        .map(|statement| Statement::new(reader.sql(statement), &types).unpinned());

        let types = [
            pg_sys::TIMESTAMPTZOID,
            pg_sys::TIMESTAMPTZOID,
            pg_sys::TEXTOID,
        ];
        reader.any_unkeyed = Statement::new(reader.sql(statements::ANY_UNKEYED), &[]).unpinned();
        reader.is_open = Statement::new(reader.sql(statements::IS_OPEN), &types);
        if reader.stores_old_keys() && reader.can_compare(Source::Key) {
            let sql = reader.sql(statements::UNMOVED);
            reader.unmoved = Some(Statement::new(sql, &[pg_sys::TEXTARRAYOID]).unpinned());
        }
        reader
    }

    /// Checks for a log that the extension created, in which every change of a primary key has set
    /// `old_record_id`. Entries without that value need no search for the key in their images.
    fn stores_old_keys(&self) -> bool {
        self.has(Source::OldKey) && stamps::is_default_log(&self.log)
    }

    /// Returns the names that the audited columns had in a column version.
    pub fn names(&self, version: usize) -> Vec<String> {
        self.timeline.columns.names(version, &self.columns)
    }

    pub fn version_of(&self, change: &LogEntry) -> usize {
        self.timeline
            .columns
            .version(change.moment.unwrap_or(i64::MAX))
    }

    /// Returns the time until which the images of an UPDATE may have only the changed columns:
    /// `i64::MAX` if that is still so, and `None` if they were always whole rows.
    pub fn partial_until(&self) -> Option<i64> {
        if self.recording.changes_only || !self.has(Source::New) {
            Some(i64::MAX)
        } else {
            self.timeline.partial_until
        }
    }

    pub fn require_time(&self) {
        if self.layout.time_column().is_none() {
            self.lacks(
                "when an entry was written",
                "created_at timestamptz DEFAULT now()",
            );
        }
    }

    pub fn require_new_values(&self) {
        if !self.has(Source::New) && !self.has(Source::NewChanged) {
            self.lacks("the new values of a row", "new_data jsonb");
        }
    }

    pub fn lacks(&self, what: &str, columns: &str) -> ! {
        error::raise(error::audit::no_history(&self.log.name(), what, columns))
    }

    pub fn has(&self, source: Source) -> bool {
        self.recording.column_of(&[source]).is_some()
    }

    /// Fills the placeholders, such as `<log>`, of one of the [`statements`].
    pub fn sql(&self, statement: &str) -> String {
        let layout = &self.layout;
        template::fill(statement, |placeholder| {
            Some(match placeholder {
                "id" if self.can_compare(Source::Key) => layout.column(&[Source::Key]),
                "old_id" if self.can_compare(Source::OldKey) => layout.column(&[Source::OldKey]),
                "id" | "old_id" => "NULL".to_owned(),
                "bulk_ids"
                    if self.log.type_of(BULK_IDS) == Some("text[]")
                        && layout.dates_the_entry(BULK_IDS) =>
                {
                    format!("l.{BULK_IDS}::pg_catalog.text[]")
                }
                "bulk_ids" => "NULL::pg_catalog.text[]".to_owned(),
                "is_wanted" => self.is_wanted(),
                "is_id" if self.can_compare(Source::Key) => layout.is_among(Source::Key),
                "is_old_id" if self.can_compare(Source::OldKey) => layout.is_among(Source::OldKey),
                "is_id" | "is_old_id" => "NULL".to_owned(),
                "is_of_table" => layout.is_named(&self.timeline.aliases),
                "may_move" if self.stores_old_keys() => layout.sql("<old_key> IS NOT NULL"),
                "may_move" => "true".to_owned(),
                "had_key" => self.has_key("r.before", ""),
                "has_key" => self.has_key("r.after", ""),
                "is_in_bulk" => {
                    let [old, new] = ["<old>", "<new>"].map(|placeholder| {
                        self.has_key(&layout.sql(placeholder), "pg_catalog.jsonb_build_array")
                    });
                    format!("({old} OR {new})")
                }
                "key_before" => self.key_of("r.before"),
                "key_after" => self.key_of("r.after"),
                _ => layout.placeholder(placeholder)?,
            })
        })
    }

    /// Checks whether the log's column for a row's key or previous key can be compared with this
    /// table's keys. A text column can, and a uuid or integer column can if the key has one column.
    fn can_compare(&self, source: Source) -> bool {
        match self.layout.format_of(source) {
            Some(ValueFormat::Uuid | ValueFormat::Integer) => self.key.columns.len() == 1,
            other => other == Some(ValueFormat::Text),
        }
    }

    /// Returns SQL that is true for an entry of the table whose key or previous key is in $1.
    fn is_wanted(&self) -> String {
        let test = |source: Source| {
            if self.can_compare(source.clone()) {
                self.layout.is_among(source)
            } else {
                "false".to_owned()
            }
        };
        let [has_key, had_key] = [Source::Key, Source::OldKey].map(test);
        let is_of_table = self.layout.is_named(&self.timeline.aliases);
        // IS TRUE keeps the planner from moving the table's name out of the OR. With outdated
        // statistics, it would search the default log's index `(record_id, table_name)` by that
        // name alone. A custom log may have no better index.
        let barrier = if self.stores_old_keys() {
            " IS TRUE"
        } else {
            ""
        };
        format!("{has_key} AND {is_of_table} OR {had_key} AND ({is_of_table}){barrier}")
    }

    /// Returns SQL that checks whether `image` contains one of the parameters from $2 on, which are
    /// the primary key under its current and previous column names. `wrap` is empty, or an SQL
    /// function to apply to each, such as `jsonb_build_array` for the array in a bulk entry.
    fn has_key(&self, image: &str, wrap: &str) -> String {
        let tests = (2..self.key_names.len() + 2)
            .map(|number| format!("{image} OPERATOR(pg_catalog.@>) {wrap}(${number})"));
        format!("({})", tests.collect::<Vec<_>>().join(" OR "))
    }

    /// Returns SQL that extracts the primary key from an image as text, such as `42` or `[7, "a"]`.
    fn key_of(&self, image: &str) -> String {
        let part = |index: usize| {
            let names = self
                .key_names
                .iter()
                .map(|names| format!("{image} -> {}", quote_literal(&names[index])));
            format!("coalesce({})", names.collect::<Vec<_>>().join(", "))
        };
        match &(0..self.key.columns.len()).map(part).collect::<Vec<_>>()[..] {
            [one] => format!("({one} #>> '{{}}')"),
            parts => format!(
                "CASE WHEN {} IS NOT NULL THEN jsonb_build_array({})::text END",
                part(0),
                parts.join(", ")
            ),
        }
    }

    /// Converts a result row of the [`statements`] to a change. Returns `None` if it belongs to
    /// another table, such as one with this name in another schema, or is neither about the wanted
    /// row nor a TRUNCATE of the table or of a current partition.
    pub fn change(&self, row: &Record) -> Option<LogEntry<StoredJsonb>> {
        let images = IMAGE_COLUMNS.map(|column| {
            let image = row.jsonb(column).filter(StoredJsonb::has_members)?;
            Some(image.without_nulls(&self.virtual_columns))
        });
        let mut change = LogEntry::with_images(&self.layout, row, images);
        let table = self.table_of(&change)?;

        // Three booleans follow the images: the entry is about the wanted row, its old image has
        // the wanted key, and its new image has it. The last two differ if an UPDATE changed the
        // key.
        let is_about_row: bool = row.value(OWN_COLUMNS);
        let has_key = [1, 2].map(|offset| row.get(OWN_COLUMNS + offset));
        if change.origin.word.is_none() && !is_about_row {
            change.operation = Operation::Truncate;
        }
        let operation = change.operation;
        change.existed = operation != Operation::Insert && has_key != [Some(false), Some(true)];
        change.exists &= is_about_row && has_key != [Some(true), Some(false)];
        (is_about_row || operation == Operation::Truncate && table != Oid::INVALID)
            .then_some(change)
    }

    /// Returns the table or partition under whose name the entry was logged. That is `Oid::INVALID`
    /// for a partition that has left the table, and `None` for an unrelated table.
    pub fn table_of<I>(&self, change: &LogEntry<I>) -> Option<Oid> {
        Some(change.origin.among(&self.timeline.aliases)?.table)
    }
}

pub fn parsed(change: LogEntry<StoredJsonb>) -> LogEntry {
    change.map(|stored| image::parse(&jsonb_text(&stored)?))
}

/// Works like [`parsed`], but tells JSON's null from SQL NULL.
pub fn parsed_exactly(change: LogEntry<StoredJsonb>) -> LogEntry {
    change.map(|stored| image::parse_exactly(&jsonb_text(&stored)?))
}
