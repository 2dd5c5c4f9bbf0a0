//! Describes one audited table's entries in one audit log, and builds SQL that searches them. It
//! needs only names, so it also works after the table was dropped.
//!
//! An entry is a row of the log, with the alias `l` in SQL. Its images, such as `old_data` and
//! `new_data`, hold the changed row as `jsonb`. A bulk entry has arrays of images. A recording is a
//! table's audit triggers, and notes are the log's metadata on events such as renames.

use crate::attachment::table::Table;
use crate::engines::audit::history::reader::HistoryReader;
use crate::engines::audit::log::access;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::note::{self, TableIdentity};
use crate::engines::audit::log::notes;
use crate::engines::audit::log::options;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::removal::queue::postponed;
use crate::engines::audit::log::removal::subjects::TableEntries;
use crate::engines::audit::log::{KeyType, Log};
use crate::engines::audit::reading::layout::{EntryLayout, of_log};
use crate::engines::audit::reading::names::TableAlias;
use crate::engines::audit::reading::timeline::{ChangeKind, Timeline};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Mapping, Recording};
use crate::pg::catalog::{self, literal_list, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::{self, Oid};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

const IMAGES: [Source; 4] = [
    Source::Old,
    Source::New,
    Source::OldChanged,
    Source::NewChanged,
];

/// Stands for the present wherever a time in microseconds is expected. It is later than any entry.
pub const NOW: i64 = i64::MAX;

const MOST_COMBINATIONS: usize = 10_000;

const HAS_INDEX: &str = "
SELECT true FROM pg_index, pg_get_indexdef(indexrelid, 1, false) AS first
WHERE indrelid = $1 AND indisvalid AND strpos(first, $2) > 0 AND strpos(first, '->> ' || quote_literal($3)) > 0";

/// A column of an audited table, identified by the name that it had at time `at`. This also
/// identifies a column that was later renamed or dropped.
#[derive(Clone, PartialEq)]
pub struct DatedColumn {
    pub name: String,
    pub at: i64,
}

/// What must be stored to find a table's entries after it is dropped: its names, and which log
/// columns its triggers filled.
#[derive(Clone, Serialize, Deserialize)]
pub struct EntryNames {
    mapping: Mapping,
    /// The current and previous names of the table and its partitions, each with the time until
    /// which it was used.
    names: Vec<(TableIdentity, i64)>,
}

impl EntryNames {
    pub(super) fn new(mapping: Mapping, timeline: &Timeline) -> EntryNames {
        let aliases = timeline.aliases.iter();
        let names = aliases
            .map(|alias| (alias.identity.clone(), alias.until))
            .collect();
        EntryNames { mapping, names }
    }
}

impl Timeline {
    /// Returns the time at which the table's recording last started, if the log has a note on that.
    pub fn last_start(&self) -> Option<i64> {
        let start = self.breaks.iter().find(|one| one.kind == ChangeKind::Start);
        start.map(|start| start.at)
    }
}

#[derive(Clone)]
enum KnownBy {
    Recording(Rc<HistoryReader>),
    Names(Rc<Timeline>),
}

#[derive(Clone)]
pub struct LoggedTable {
    pub layout: EntryLayout,
    known_by: KnownBy,
    /// SQL that is true if entry `l` is one of the table's.
    pub is_own: String,
    /// The role as which the entries are read and erased. It is the current user, unless the caller
    /// sets another.
    pub role: Oid,
    /// Entries after this time are not attributed to the table, for example because it was dropped
    /// then. It is [`NOW`] if there is no limit.
    pub until: i64,
}

impl LoggedTable {
    fn new(layout: EntryLayout, known_by: KnownBy, until: i64) -> LoggedTable {
        let mut logged = LoggedTable {
            layout,
            known_by,
            is_own: String::new(),
            role: catalog::current_user(),
            until,
        };
        logged.is_own = logged.is_own_sql();
        logged
    }

    pub fn of(reader: Rc<HistoryReader>) -> LoggedTable {
        LoggedTable::new(reader.layout.clone(), KnownBy::Recording(reader), NOW)
    }

    /// Returns the SQL with which an erasure looks for entries that its snapshot lacks.
    pub(super) fn entries(&self) -> TableEntries {
        let select = self.layout.sql(
            "SELECT <entry_id>::text, k.key FROM ONLY <log> l, LATERAL (VALUES (<key>), (<old_key>)) k (key)",
        );
        let [has_key, had_key] = [Source::Key, Source::OldKey].map(|key| self.layout.is_among(key));
        let is_own = self.is_own.clone();
        // IS TRUE keeps the planner from searching an index by the table's name alone.
        let by_keys = format!(
            "{select} WHERE ({has_key} OR {had_key}) AND ({is_own}) IS TRUE AND k.key = ANY ($1)"
        );
        TableEntries { is_own, by_keys }
    }

    pub(super) fn by_name(table: &Table, spec: &Recording) -> Option<LoggedTable> {
        let log = Log::look_up(table.name_in_schema(&spec.schema, &spec.log).find()?).ok()?;
        let timeline = Timeline::read(&log, &audited_tables::with_partitions(table.oid), &[]);
        let layout = EntryLayout::new(log, vec![spec.mapping.clone()]);
        let known_by = KnownBy::Names(timeline.into());
        Some(LoggedTable::new(layout, known_by, NOW))
    }

    /// Describes only a log's columns, for searching entries whose table is unknown. Uses the
    /// columns that the last stopped recording filled, or else conventional names such as
    /// `old_data`. Returns `None` if `log` is not an audit log.
    pub fn of_unknown_table(log: Oid) -> Option<LoggedTable> {
        let log = Log::look_up(log).ok()?;
        let stopped = notes::former_mappings(&notes::of(&log)).last();
        let layout = EntryLayout::new(log, Vec::from_iter(stopped));
        Some(LoggedTable::new(layout, KnownBy::Names(Rc::default()), NOW))
    }

    pub fn names(&self) -> EntryNames {
        EntryNames::new(self.layout.mappings[0].clone(), self.timeline())
    }

    /// Describes the entries written up to `until` under the stored `names`, for example those of a
    /// dropped table. Returns `None` if `log` is no longer an audit log.
    pub fn from_stored_names(log: Oid, names: &EntryNames, until: i64) -> Option<LoggedTable> {
        let log = Log::look_up(log).ok()?;
        let notes = notes::of(&log);
        let earlier = &notes[..notes.partition_point(|note| note.at <= until)];
        let alias = |(identity, end): &(TableIdentity, i64)| TableAlias {
            table: Oid::INVALID,
            identity: identity.clone(),
            until: until.min(*end),
        };
        let timeline = Timeline::of(earlier, names.names.iter().map(alias).collect());
        let layout = EntryLayout::new(log, vec![names.mapping.clone()]);
        let known_by = KnownBy::Names(timeline.into());
        Some(LoggedTable::new(layout, known_by, until))
    }

    pub(super) fn reader(&self) -> Option<&HistoryReader> {
        match &self.known_by {
            KnownBy::Recording(reader) => Some(reader),
            KnownBy::Names(_) => None,
        }
    }

    pub fn timeline(&self) -> &Timeline {
        match &self.known_by {
            KnownBy::Recording(reader) => &reader.timeline,
            KnownBy::Names(timeline) => timeline,
        }
    }

    pub fn log(&self) -> Table {
        Table::existing(self.layout.log.table)
    }

    pub fn is_on_hold(&self) -> bool {
        note::is_on_hold(&self.layout.log)
    }

    /// Checks whether erasures are postponed: the log is under a legal hold, and has
    /// `on_hold = wait`.
    pub fn postpones_erasure(&self) -> bool {
        postponed::postpones_erasures(&self.layout.log)
    }

    /// Returns the log's option `erase_after` in microseconds.
    pub fn erasure_delay(&self) -> Option<i64> {
        options::erasure_delay(self.layout.log.table)
    }

    /// Checks whether an erasure should process this log. Warns and returns false if the table no
    /// longer writes to it, and the current user does not own it.
    pub fn is_in_reach(&self) -> bool {
        let is_in_reach = self.reader().is_some_and(|reader| reader.is_current_log)
            || access::owns(self.layout.log.table);
        if !is_in_reach {
            access::warn_of_erasure(self.layout.log.table);
        }
        is_in_reach
    }

    /// Checks whether the column now called `column` has been audited since the time `since`: it
    /// was not added or excluded later, and the recording was not started or restarted later.
    pub fn has_recorded(&self, column: &str, since: i64) -> bool {
        let timeline = self.timeline();
        timeline.columns.existed(column, since) && timeline.last_start() <= Some(since)
    }

    /// Returns the latest names of the primary key's columns.
    pub fn key_columns(&self) -> &[String] {
        self.timeline()
            .aliases
            .last()
            .map_or(&[], |alias| &alias.identity.key)
    }

    /// Returns the texts that entries can store for a row's key: its normalized form (`7` for
    /// `007`), and the hash of a long key. Returns `key` unchanged if the key's types are unknown,
    /// as for a dropped table.
    pub fn spellings(&self, key: &str) -> Vec<String> {
        self.reader()
            .map_or_else(|| vec![key.to_owned()], |reader| reader.key.read(key).ids)
    }

    /// Returns SQL that is true if entry `l` was written after the last change of the table's
    /// primary key, and so identifies its row by the current key.
    pub fn has_present_key(&self) -> String {
        match self.timeline().former_keys.last() {
            Some(former) => format!(
                "{} > '{}'",
                self.layout.sql("<happened_at>"),
                note::moment(former.until)
            ),
            None => "true".to_owned(),
        }
    }

    /// Returns SQL for the id of entry `l`, as text.
    pub fn entry_id(&self) -> String {
        format!("{}::text", self.layout.log.key())
    }

    /// Returns an ORDER BY list that sorts the entries `l` of one row, oldest first.
    pub fn entry_order(&self) -> String {
        self.layout.sql(match self.layout.log.key_type() {
            KeyType::Integer => "<entry_id>",
            _ => "<happened_at>, <entry_id>",
        })
    }

    /// Returns SQL for the primary key of the row that entry `l` is about, as text, or `None` if
    /// the log does not store keys.
    pub fn logged_key(&self) -> Option<String> {
        self.layout.find(&[Source::Key])?;
        self.layout.placeholder("key")
    }

    /// Returns the places where entries can store a column: each pair of an image column and a name
    /// that the column has had, such as (`old_data`, `user_id`).
    fn fields(&self, column: &DatedColumn) -> Vec<(String, String)> {
        let names = self.timeline().columns.all_names(&column.name, column.at);
        let with_names =
            |image: String| names.iter().map(move |name| (image.clone(), name.clone()));
        self.layout
            .filled(&IMAGES)
            .into_iter()
            .flat_map(with_names)
            .collect()
    }

    /// Returns SQL for the log's key column, such as `l.record_id`, if it can be searched instead
    /// of the images. That requires a text column, and that `column` has always been the table's
    /// whole primary key, of type `integer`, `bigint` or `uuid`.
    pub(super) fn key_field(&self, column: &DatedColumn) -> Option<String> {
        let field = self.layout.filled(&[Source::Key]).pop()?;
        let [key] = &self.reader()?.key.columns[..] else {
            return None;
        };
        let is_plain = [pg_sys::INT4OID, pg_sys::INT8OID, pg_sys::UUIDOID].contains(&key.type_oid);
        (key.name == column.name
            && is_plain
            && self.timeline().former_keys.is_empty()
            && self.layout.log.kind(&field) == Some(ValueFormat::Text))
        .then(|| of_log(&field))
    }

    /// Returns SQL that is true if `column`, in an image of entry `l`, equals an element of
    /// `values`, which is SQL for a text array. It does not match bulk entries.
    pub fn has_value(&self, column: &DatedColumn, values: &str) -> String {
        let fields = self.fields(column).into_iter();
        fields.fold("false".to_owned(), |all, (image, name)| {
            format!("{all} OR l.{} = ANY ({values})", text_of(&image, &name))
        })
    }

    /// Returns the logged values of `column` that equal one of `values` once the SQL function `fold`
    /// is applied to both, as `Ada` equals `ada` under `lower`. `since` skips older entries.
    pub fn equal_values(
        &self,
        column: &DatedColumn,
        values: Vec<String>,
        fold: &str,
        since: Option<TimestampWithTimeZone>,
    ) -> Vec<String> {
        let fields = self.fields(column).into_iter();
        let texts = fields.map(|(image, name)| format!("l.{}, ", text_of(&image, &name)));
        let sql = format!(
            "SELECT DISTINCT v FROM ONLY {} l, unnest(ARRAY[{}NULL]) v
             WHERE {} AND ({} >= $2) IS NOT FALSE AND {fold}(v) IN (SELECT {fold}(unnest($1)))",
            self.layout.log.name(),
            String::from_iter(texts),
            self.is_own,
            self.layout.sql("<time>")
        );
        as_owner(self.role, || {
            query::values(&sql, &[values.into(), since.into()])
        })
    }

    /// Returns the combinations of values that `columns` have in the images, as JSON text.
    pub fn distinct_values(&self, columns: &[DatedColumn]) -> Vec<Vec<Option<String>>> {
        let value = |column: &DatedColumn| {
            let names = self.timeline().columns.all_names(&column.name, column.at);
            let fields = names
                .iter()
                .map(|name| format!("image -> {}, ", quote_literal(name)));
            format!(
                "nullif(coalesce({}NULL), 'null')::text",
                String::from_iter(fields)
            )
        };
        let sql = format!(
            "SELECT DISTINCT ARRAY[{}]::text[] FROM ONLY {} l, {}
             WHERE {} AND jsonb_typeof(image) = 'object' LIMIT {MOST_COMBINATIONS}",
            columns.iter().map(value).collect::<Vec<_>>().join(", "),
            self.layout.log.name(),
            self.images(),
            self.is_own
        );
        as_owner(self.role, || query::values(&sql, &[]))
    }

    /// Returns SQL that is true if `l` is a bulk entry in which any row's `column` equals an
    /// element of `values`, which is SQL for a text array.
    pub fn has_value_in_bulk(&self, column: &DatedColumn, values: &str) -> String {
        let fields = self.fields(column).into_iter();
        fields.fold("false".to_owned(), |all, (image, name)| {
            let rows = of_log(&image) + "::jsonb";
            let text = text_of("part", &name);
            format!(
                "{all} OR CASE jsonb_typeof({rows}) WHEN 'array'
                          THEN EXISTS (SELECT FROM jsonb_array_elements({rows}) r (part) WHERE r.{text} = ANY ({values})) END"
            )
        })
    }

    /// Returns SQL that is true if entry `l` has an image.
    pub fn has_values(&self) -> String {
        let images = self.layout.filled(&IMAGES).into_iter();
        images.fold("false".to_owned(), |all, image| {
            format!("{all} OR {} IS NOT NULL", of_log(&image))
        })
    }

    /// Counts the rows that have entries with images, none of which contains `column`. This happens
    /// if a row was inserted before auditing began, and its UPDATEs logged only the changed
    /// columns.
    pub fn rows_without(&self, column: &DatedColumn) -> i64 {
        let Some(key) = self.logged_key() else {
            return 0;
        };
        let tests = self.fields(column).into_iter().map(|(image, name)| {
            format!(" OR {}::jsonb ? {}", of_log(&image), quote_literal(&name))
        });
        let sql = format!(
            "SELECT count(key) FROM (SELECT {key} FROM ONLY {} l WHERE {} AND ({}) GROUP BY 1 HAVING bool_or(false{}) IS NOT TRUE) r (key)",
            self.layout.log.name(),
            self.is_own,
            self.has_values(),
            String::from_iter(tests)
        );
        as_owner(self.role, || query::values::<i64>(&sql, &[]))
            .into_iter()
            .sum()
    }

    /// Returns a FROM item named `image`, with one row for each image column of entry `l`.
    pub fn images(&self) -> String {
        let images: Vec<_> = self
            .layout
            .filled(&IMAGES)
            .iter()
            .map(|name| of_log(name))
            .collect();
        format!("unnest(ARRAY[{}]::jsonb[]) image", images.join(", "))
    }

    fn is_own_sql(&self) -> String {
        let mut groups = BTreeMap::<_, BTreeSet<_>>::new();
        for TableAlias {
            identity, until, ..
        } in &self.timeline().aliases
        {
            groups
                .entry((*until, &identity.schema))
                .or_default()
                .insert(&identity.name);
        }

        let mut alternatives = vec!["false".to_owned()];
        for ((until, schema), names) in groups {
            let names = literal_list(names);
            let mut tests = Vec::new();
            if let Some(column) = self.layout.find(&[Source::Table]) {
                tests.push(format!("{column}::text IN ({names})"));
            }
            if let Some(column) = self.layout.find(&[Source::Schema]) {
                tests.push(format!(
                    "({column}::text = {}) IS NOT FALSE",
                    quote_literal(schema)
                ));
            }
            if self.layout.time_column().is_some() && until != NOW {
                tests.push(format!(
                    "{} <= '{}'",
                    self.layout.sql("<time>"),
                    note::moment(until)
                ));
            }
            if tests.is_empty() {
                tests.push("true".to_owned());
            }
            alternatives.push(tests.join(" AND "));
        }
        format!("({})", alternatives.join(" OR "))
    }

    /// Returns a CREATE INDEX statement for each missing index that a search by `column` would use,
    /// such as one on `old_data ->> 'user_id'`.
    pub fn missing_indexes(&self, column: &DatedColumn) -> Vec<String> {
        if self.key_field(column).is_some() {
            return Vec::new();
        }
        let is_missing = |(image, name): &(String, String)| {
            let arguments = [
                self.layout.log.table.into(),
                image.as_str().into(),
                name.as_str().into(),
            ];
            !query::is_true(HAS_INDEX, &arguments)
        };

        let log = self.layout.log.name();
        let statement = |(image, name): (String, String)| {
            let text = format!("({})", text_of(&image, &name));
            format!("CREATE INDEX CONCURRENTLY ON {log} ({text}) WHERE {text} IS NOT NULL")
        };
        self.fields(column)
            .into_iter()
            .filter(is_missing)
            .map(statement)
            .collect()
    }

    /// Returns SQL that is true if entry `l` can be erased by its row's key, or `None` if the log
    /// stores no keys. The table `<log>_seal`, which has each entry's hash, lists that key if the
    /// entry was written with `erasable => true`.
    pub fn is_erasable(&self) -> Option<String> {
        Some(format!(
            "EXISTS (SELECT FROM {} s WHERE s.personal IS NOT NULL AND s.entry = {} \
             AND jsonb_path_query_array(s.personal, '$[*].person') ? ('record:' || {}))",
            self.layout.log.seal,
            self.layout.log.key(),
            self.logged_key()?
        ))
    }
}

/// Returns SQL for the text of a column in an image.
fn text_of(image: &str, column: &str) -> String {
    format!(
        "{}::jsonb ->> {}",
        quote_ident(image),
        quote_literal(column)
    )
}
