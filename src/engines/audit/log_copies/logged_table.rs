//! Describes the entries of one table in one log, and searches their values. It needs only names, so it outlasts the table.

use crate::attachment::table::Table;
use crate::engines::audit::access;
use crate::engines::audit::history::reader::HistoryReader;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::note::{self, TableIdentity};
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::removal::postponed;
use crate::engines::audit::reading::layout::{EntryLayout, of_log};
use crate::engines::audit::reading::names::TableAlias;
use crate::engines::audit::reading::notes;
use crate::engines::audit::reading::timeline::{ChangeKind, Timeline};
use crate::engines::audit::recording;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Mapping, Recording};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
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

/// The time, in microseconds, that stands for the present.
pub const NOW: i64 = i64::MAX;

const HAS_INDEX: &str = "
SELECT true FROM pg_index, pg_get_indexdef(indexrelid, 1, false) AS first
WHERE indrelid = $1 AND indisvalid AND strpos(first, $2) > 0 AND strpos(first, '->> ' || quote_literal($3)) > 0";

/// A column of a recorded table, under the name that it had at a time.
#[derive(Clone, PartialEq)]
pub struct DatedColumn {
    pub name: String,
    pub at: i64,
}

/// All that finds a table's entries in a log again, once the table is gone.
#[derive(Clone, Serialize, Deserialize)]
pub struct EntryNames {
    mapping: Mapping,
    /// The names of the table and its partitions, each with its end.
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
    /// The role that reads and erases the entries. At first it is the current user.
    pub role: Oid,
    /// Later entries do not count.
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

    pub(super) fn by_name(table: &Table, spec: &Recording) -> Option<LoggedTable> {
        let log = Log::look_up(table.name_in_schema(&spec.schema, &spec.log).find()?).ok()?;
        let timeline = Timeline::read(&log, &recording::with_partitions(table.oid), &[]);
        let layout = EntryLayout::new(log, vec![spec.mapping.clone()]);
        let known_by = KnownBy::Names(timeline.into());
        Some(LoggedTable::new(layout, known_by, NOW))
    }

    /// Describes no table, but has the columns that the log's last stopped recording filled, or else the usual ones.
    pub fn of_unknown_table(log: Oid) -> Option<LoggedTable> {
        let log = Log::look_up(log).ok()?;
        let stopped = notes::former_mappings(&notes::of(&log)).last();
        let layout = EntryLayout::new(log, Vec::from_iter(stopped));
        Some(LoggedTable::new(layout, KnownBy::Names(Rc::default()), NOW))
    }

    pub fn names(&self) -> EntryNames {
        EntryNames::new(self.layout.mappings[0].clone(), self.timeline())
    }

    /// Finds the entries that had these names at a time. Returns `None` if the table is no longer a log.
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

    /// Checks whether erasures wait for the end of the log's hold.
    pub fn defers_erasure(&self) -> bool {
        postponed::must_wait(&self.layout.log)
    }

    /// Returns false, with a warning, for a former log of another owner.
    pub fn is_in_reach(&self) -> bool {
        let is_in_reach = self.reader().is_some_and(|reader| reader.is_present)
            || access::owns(self.layout.log.table);
        if !is_in_reach {
            access::warn_of_erasure(self.layout.log.table);
        }
        is_in_reach
    }

    /// Checks whether one recording has had the column of this present name ever since a time.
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

    /// Returns the texts that entries can have for a key of [`super::row_key`].
    pub fn spellings(&self, key: &str) -> Vec<String> {
        self.reader()
            .map_or_else(|| vec![key.to_owned()], |reader| reader.key.read(key).ids)
    }

    /// Returns SQL that is true if entry `l` names its row by the present primary key.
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

    /// Returns SQL for the key that entry `l` names, as `erase_audit_record` takes it.
    pub fn logged_key(&self) -> Option<String> {
        self.layout.find(&[Source::Key])?;
        self.layout.hole("key")
    }

    /// Returns each image of the log with each name that the column has had.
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

    /// Returns SQL for the key of entry `l`, if it has the same text as this column in the images.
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

    /// Returns SQL that is true if an image of entry `l` has one of the texts in the array `values`.
    pub fn has_value(&self, column: &DatedColumn, values: &str) -> String {
        let fields = self.fields(column).into_iter();
        fields.fold("false".to_owned(), |all, (image, name)| {
            format!("{all} OR l.{} = ANY ({values})", text_of(&image, &name))
        })
    }

    /// As [`LoggedTable::has_value`], for the rows of a bulk entry.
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

    /// Counts the rows whose entries have values, but never this column. Such a row is older than a recording of changes.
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

    /// Returns SQL for the images of entry `l`, as rows `image`.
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
        let mut groups = BTreeMap::<_, BTreeSet<String>>::new();
        for TableAlias {
            identity, until, ..
        } in &self.timeline().aliases
        {
            groups
                .entry((*until, &identity.schema))
                .or_default()
                .insert(quote_literal(&identity.name));
        }
        let mut alternatives = vec!["false".to_owned()];
        for ((until, schema), names) in groups {
            let names = Vec::from_iter(names).join(", ");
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

    /// Returns the statements that create the indexes which the search for a column lacks.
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

    /// Returns SQL that is true if the seal of entry `l` allows the erasure of its row.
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
