//! The interface through which `person` and `retention` find and erase the log's copies of rows.
//!
//! This file describes a recording, and writes SQL over its entries. [`search`] finds rows by their values.

pub mod search;

use super::history::erase;
use super::history::reader::Reader;
use super::log::personal::ValueFormat;
use super::log::{Log, note};
use super::spec::{AuditLog, Recording};
use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::pg::catalog::lookup::{self, Name};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::transaction;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{self, Oid};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::rc::Rc;

const FUNCTION: &str = "audit_record";

const IMAGES: [&str; 4] = ["old", "new", "old.changed", "new.changed"];

const HAS_INDEX: &str = "
SELECT true FROM pg_index, pg_get_indexdef(indexrelid, 1, false) AS first
WHERE indrelid = $1 AND indisvalid AND strpos(first, $2) > 0 AND strpos(first, '->> ' || quote_literal($3)) > 0";

/// Checks whether a table has a recording that is not erasable, although no call has asked for that.
pub fn is_unerasable_by_default(table: Oid) -> bool {
    store::read::<Recording>(table).is_some_and(|spec| !spec.erasable && !spec.is_permanent)
}

/// A recorded table. The methods run with the current user's rights.
#[derive(Clone)]
pub struct Recorded {
    pub table: Table,
    spec: Recording,
    /// The readers of this log and of the former ones, found once for all rows.
    readers: OnceCell<Vec<Rc<Reader>>>,
}

impl Recorded {
    /// Returns the tables with an erasable recording, and their partitions.
    pub fn tables() -> Vec<Oid> {
        trigger::tables_whose(&[FUNCTION], |argument| {
            serde_json::from_str::<Recording>(argument).is_ok_and(|spec| spec.erasable)
        })
    }

    /// Returns `None` unless the table has an erasable recording.
    pub fn erasable(table: Oid) -> Option<Recorded> {
        Recorded::of(table).filter(|one| one.spec.erasable)
    }

    /// Returns all recorded tables, erasable or not, without their partitions.
    pub fn all() -> Vec<Recorded> {
        let recorded = trigger::tables_calling(&[FUNCTION])
            .into_iter()
            .filter_map(Recorded::of);
        recorded.filter(|one| !one.table.is_part()).collect()
    }

    /// Returns `None` unless the table is recorded.
    pub fn of(table: Oid) -> Option<Recorded> {
        Some(Recorded {
            spec: store::read(table)?,
            table: Table::of(table)?,
            readers: OnceCell::new(),
        })
    }

    /// Returns the table once for its present log, and once for each log that it has left.
    pub fn in_each_log(&self) -> Vec<Recorded> {
        let in_log = |reader: &Rc<Reader>| Recorded {
            table: self.table.clone(),
            spec: Recording {
                schema: Some(reader.log.schema.clone()),
                ..reader.recording.clone()
            },
            readers: vec![reader.clone()].into(),
        };
        match self.reader() {
            Some(_) => self.readers().iter().map(in_log).collect(),
            None => vec![self.clone()],
        }
    }

    /// Returns the tables that are no longer recorded, and have left entries in this log. They serve only to search it.
    pub fn stopped_beside(&self) -> Vec<Recorded> {
        let notes = self.reader().map(|reader| note::all(&reader.log));
        let stopped = |note: note::Note| {
            let note::Event::RecordingStopped { table, mapping, .. } = note.event else {
                return None;
            };
            let table = Name::new(&table.schema, &table.name).find_table()?;
            let mapping = mapping.unwrap_or_else(|| self.spec.mapping.clone());
            Recorded::of(table).is_none().then_some(Recorded {
                table: Table::of(table)?,
                spec: Recording {
                    mapping,
                    ..self.spec.clone()
                },
                readers: Vec::new().into(),
            })
        };
        notes.into_iter().flatten().filter_map(stopped).collect()
    }

    /// Raises an error if the log is gone, or cannot tell the entries of one row.
    fn readers(&self) -> &[Rc<Reader>] {
        self.readers
            .get_or_init(|| erase::all_readers(self.table.oid))
    }

    /// Returns the reader of this log, unless [`Recorded::readers`] fails.
    fn reader(&self) -> Option<&Rc<Reader>> {
        match self.readers.get() {
            Some(readers) => readers.first(),
            None => attempt_unless_locked(|| self.readers()).ok()?.first(),
        }
    }

    /// Returns SQL for the key of row `t`, as `erase` takes it.
    pub fn key(&self) -> String {
        let key = self.table.primary_key();
        let columns = Vec::from_iter(key.iter().map(|name| format!("t.{}", quote_ident(name))));
        match &columns[..] {
            [] => "NULL::text".to_owned(),
            [column] => format!("concat({column})"),
            _ => format!(
                "jsonb_build_array({})::text",
                Vec::from_iter(columns.iter().map(|column| format!("concat({column})"))).join(", ")
            ),
        }
    }

    pub fn log(&self) -> Name {
        self.table.beside(&self.spec.schema, &self.spec.log)
    }

    pub fn is_held(&self) -> bool {
        self.reader()
            .is_some_and(|reader| note::is_held(&reader.log))
    }

    /// Returns the log's columns that one of the sources fills.
    pub fn filled(&self, sources: &[&str]) -> Vec<String> {
        let columns = self.spec.mapping.iter();
        let columns = columns.filter(|(_, source)| sources.contains(&source.to_string().as_str()));
        columns.map(|(name, _)| name.clone()).collect()
    }

    /// As [`Recorded::filled`], as SQL for entry `l`.
    pub fn of_entry(&self, sources: &[&str]) -> Vec<String> {
        Vec::from_iter(
            self.filled(sources)
                .iter()
                .map(|name| format!("l.{}", quote_ident(name))),
        )
    }

    /// Returns the column with which a log's list of erasable columns begins. It names the actor.
    pub fn actor_columns(log: &Table) -> Vec<String> {
        let spec = store::read::<AuditLog>(log.oid);
        Vec::from_iter(spec.and_then(|spec| spec.erasable.into_iter().next()))
    }

    /// Returns SQL for the key that entry `l` names, as `erase` takes it.
    pub fn logged_key(&self) -> Option<String> {
        Some(format!(
            "(to_jsonb({}) #>> '{{}}')",
            self.of_entry(&["key"]).pop()?
        ))
    }

    /// Returns each image of the log with each name that the column has had.
    fn fields(&self, column: &str) -> Vec<(String, String)> {
        let names = match self.reader() {
            Some(reader) => reader.timeline.columns.all_names(column),
            None => BTreeSet::from([column.to_owned()]),
        };
        let with_names =
            |image: String| names.iter().map(move |name| (image.clone(), name.clone()));
        self.filled(&IMAGES)
            .into_iter()
            .flat_map(with_names)
            .collect()
    }

    /// Returns the log's column for the key, if it has the same text as this column in the images.
    fn key_field(&self, column: &str) -> Option<String> {
        let (reader, field) = (self.reader()?, self.filled(&["key"]).pop()?);
        let [key] = &reader.key.columns[..] else {
            return None;
        };
        let is_plain = [pg_sys::INT4OID, pg_sys::INT8OID, pg_sys::UUIDOID].contains(&key.type_oid);
        (key.name == column && is_plain && reader.log.kind(&field) == Some(ValueFormat::Text))
            .then_some(field)
    }

    /// Returns SQL that is true if an image of entry `l` has one of the texts in the array `values`.
    pub fn has_value(&self, column: &str, values: &str) -> String {
        let fields = self.fields(column).into_iter();
        fields.fold("false".to_owned(), |all, (image, name)| {
            format!("{all} OR l.{} = ANY ({values})", text_of(&image, &name))
        })
    }

    /// As [`Recorded::has_value`], for the rows of a bulk entry.
    pub fn has_value_in_bulk(&self, column: &str, values: &str) -> String {
        let fields = self.fields(column).into_iter();
        fields.fold("false".to_owned(), |all, (image, name)| {
            let (rows, text) = (format!("l.{}::jsonb", quote_ident(&image)), text_of("part", &name));
            format!(
                "{all} OR CASE jsonb_typeof({rows}) WHEN 'array'
                          THEN EXISTS (SELECT FROM jsonb_array_elements({rows}) r (part) WHERE r.{text} = ANY ({values})) END"
            )
        })
    }

    /// Returns SQL that is true if entry `l` has an image.
    pub fn has_values(&self) -> String {
        let images = self.of_entry(&IMAGES).into_iter();
        images.fold("false".to_owned(), |all, image| {
            format!("{all} OR {image} IS NOT NULL")
        })
    }

    /// Returns SQL that is true if entry `l` has a name that the table or a partition is known to have had.
    pub fn is_named(&self) -> String {
        let tables = [vec![self.table.oid], lookup::partitions(self.table.oid)].concat();
        let mut names = Vec::from_iter(tables.into_iter().filter_map(Name::of));
        let aliases = self
            .reader()
            .into_iter()
            .flat_map(|reader| &reader.timeline.aliases);
        let former = aliases.map(|alias| Name::new(&alias.identity.schema, &alias.identity.name));
        // Another table may have taken a former name, and continues its history.
        names.extend(former.filter(|name| name.find_table().is_none()));
        let test = |source, part: fn(&Name) -> &String| {
            let list =
                Vec::from_iter(names.iter().map(|name| quote_literal(part(name)))).join(", ");
            let column = self.of_entry(&[source]).pop();
            column.map_or("true".to_owned(), |column| {
                format!("{column}::text IN ({list})")
            })
        };
        format!(
            "{} AND {}",
            test("table", |name| &name.relation),
            test("schema", |name| &name.schema)
        )
    }

    /// As [`Recorded::is_named`]. An entry under a name that no table has may stem from before a rename, so it counts too.
    pub fn may_be_own(&self) -> String {
        let Some(name) = self.of_entry(&["table"]).pop() else {
            return "true".to_owned();
        };
        let (place, places) = match self.of_entry(&["schema"]).pop() {
            Some(schema) => (format!("{schema}::text, "), "nspname::text, "),
            None => (String::new(), ""),
        };
        format!(
            "{} OR ({place}{name}::text) NOT IN (SELECT {places}relname::text FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                                                 WHERE relkind IN ('r', 'p'))",
            self.is_named()
        )
    }

    /// Returns the statements that create the indexes which the search for a column lacks.
    pub fn missing_indexes(&self, column: &str) -> Vec<String> {
        if self.key_field(column).is_some() {
            return Vec::new();
        }
        let log = self.log();
        let is_missing = |(image, name): &(String, String)| {
            let arguments = [
                log.find().into(),
                image.as_str().into(),
                name.as_str().into(),
            ];
            catalog::values::<bool>(HAS_INDEX, &arguments).is_empty()
        };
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

    /// Returns SQL for the images of entry `l`, as rows `image`.
    pub fn images(&self) -> String {
        format!(
            "unnest(ARRAY[{}]::jsonb[]) image",
            self.of_entry(&IMAGES).join(", ")
        )
    }

    /// Returns SQL that is true if the seal of entry `l` allows the erasure of its row.
    pub fn is_erasable(&self) -> Option<String> {
        let log = Log::look_up(self.log().find()?).ok()?;
        Some(format!(
            "EXISTS (SELECT FROM {} s WHERE s.personal IS NOT NULL AND s.entry = l.{} \
             AND jsonb_path_query_array(s.personal, '$[*].person') ? ('record:' || {}))",
            log.seal,
            quote_ident(&log.spec.key),
            self.logged_key()?
        ))
    }

    /// Erases the values of the rows from their entries. Returns the numbers of entries that lost their values and that keep
    /// them, and warns of the latter.
    pub fn erase(&self, keys: Vec<String>) -> (i64, i64) {
        if keys.is_empty() {
            return (0, 0);
        }
        // With a transaction id, the readers see the entries that the calling statement has written.
        transaction::current();
        let (erased, kept) = erase::erase_records(self.readers(), &keys);
        if kept > 0 {
            pgrx::warning!(
                "{kept} log entries keep values of {}, because they were not sealed as erasable",
                self.table.name
            );
        }
        (erased, kept)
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
