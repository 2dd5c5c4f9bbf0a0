//! Parses a query's result row into an entry (a row of an audit log), for history, undo and
//! erasure.
//!
//! The query selects the 11 metadata columns of the placeholder `<facts>` (see `layout.rs`), then
//! the old and the new image (the changed row as `jsonb`), and then any columns of its own. A bulk
//! entry has the images of many changed rows.

use super::image::Image;
use super::layout::EntryLayout;
use super::names::TableAlias;
use crate::engines::audit::log::{KeyType, Log};
use crate::engines::audit::operation::Operation;
use crate::pg::query::Record;
use pgrx::datum::TimestampWithTimeZone;
use std::rc::Rc;

/// The 1-based positions of the old and the new image in the result row.
pub const IMAGE_COLUMNS: [usize; 2] = [12, 13];
pub const OWN_COLUMNS: usize = 14;
/// The 1-based positions of the changed row's key, and of its previous key if an UPDATE changed it.
pub const KEY_COLUMNS: [usize; 2] = [10, 11];

/// The metadata that the entries of one statement share, such as table and actor. A field is `None`
/// if the log does not store it. Times are in microseconds.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct EntryOrigin {
    pub schema: Option<String>,
    pub table: Option<String>,
    pub time: Option<i64>,
    /// The start of the entry's transaction. It equals `time` if the log's timestamp is known to be
    /// exactly `now()`, and is otherwise `None`, as for `clock_timestamp()`.
    pub start: Option<i64>,
    pub transaction: Option<String>,
    pub actor: Option<String>,
    pub context: Option<String>,
    /// The text in the log's operation column, such as `UPDATE`, or an application's own `login`.
    pub word: Option<String>,
}

impl EntryOrigin {
    /// Returns the first of a table's current and previous names (`aliases`) that matches the
    /// entry's table name, and that the table had not yet given up at the entry's time.
    pub fn among<'a>(&self, aliases: &'a [TableAlias]) -> Option<&'a TableAlias> {
        aliases.iter().find(|alias| {
            let known = &alias.identity;
            self.table.as_ref().is_none_or(|name| *name == known.name)
                && self
                    .schema
                    .as_ref()
                    .is_none_or(|schema| *schema == known.schema)
                && self.time <= Some(alias.until)
        })
    }
}

/// An entry, or one changed row of a bulk entry. `I` is the type of the images, such as a map of
/// column values or unparsed `jsonb`.
#[derive(Clone)]
pub struct LogEntry<I = Image> {
    pub id: String,
    pub origin: Rc<EntryOrigin>,
    /// When the entry was written, in microseconds. It is the later of the log's column
    /// `happened_at` (the exact time) and `origin.time` (usually the start of the transaction).
    pub moment: Option<i64>,
    pub operation: Operation,
    pub key: Option<String>,
    /// The row's previous primary key, if this UPDATE changed it and the layout has that column.
    pub former_key: Option<String>,
    pub old: Option<I>,
    pub new: Option<I>,
    /// A row with this key existed before the change. False for an INSERT, and under the new key of
    /// an UPDATE that has a `former_key`.
    pub existed: bool,
    /// A row with this key exists after the change. False for a DELETE. History and erasure also
    /// clear it under the old key of an UPDATE that changed the key, and history for a TRUNCATE.
    pub exists: bool,
}

impl<I> LogEntry<I> {
    /// Builds an entry from a result row. `parse` gets the JSON text of each image that is not
    /// NULL.
    pub fn read(layout: &EntryLayout, row: &Record, parse: fn(&str) -> Option<I>) -> LogEntry<I> {
        let images = IMAGE_COLUMNS.map(|column| parse(&row.text(column)?));
        LogEntry::with_images(layout, row, images)
    }

    pub fn with_images(
        layout: &EntryLayout,
        row: &Record,
        [old, new]: [Option<I>; 2],
    ) -> LogEntry<I> {
        let time = microseconds(row, 2);
        let origin = EntryOrigin {
            time,
            start: if layout.is_dated_by_start { time } else { None },
            actor: row.text(4),
            word: row.text(5).map(|word| word.trim_end().to_owned()),
            transaction: row.text(6),
            context: row.text(7),
            table: row.text(8),
            schema: row.text(9),
        };

        let key = row.text(10);
        let former_key = row.text(11).filter(|former| Some(former) != key.as_ref());
        let operation = match &origin.word {
            Some(word) => Operation::parse(word),
            None if key.is_none() && old.is_none() && new.is_none() => Operation::Truncate,
            None => Operation::between(old.as_ref(), new.as_ref()),
        };

        LogEntry {
            id: row.text(1).unwrap_or_default(),
            origin: origin.into(),
            moment: time.max(microseconds(row, 3)),
            existed: operation != Operation::Insert && former_key.is_none(),
            exists: operation != Operation::Delete,
            operation,
            key,
            former_key,
            old,
            new,
        }
    }

    /// Applies `convert` to the old and the new image, and keeps all other fields.
    pub fn map<J>(self, convert: impl Fn(I) -> Option<J>) -> LogEntry<J> {
        LogEntry {
            old: self.old.and_then(&convert),
            new: self.new.and_then(&convert),
            id: self.id,
            origin: self.origin,
            moment: self.moment,
            operation: self.operation,
            key: self.key,
            former_key: self.former_key,
            existed: self.existed,
            exists: self.exists,
        }
    }

    /// Returns the text in the log's operation column, or else the operation inferred from the
    /// images, such as `INSERT` for an entry with only a new image.
    pub fn operation_name(&self) -> &str {
        self.origin.word.as_deref().unwrap_or(self.operation.name())
    }

    pub fn is_truncation(&self) -> bool {
        self.operation == Operation::Truncate
    }

    pub fn has_values(&self) -> bool {
        self.old.is_some() || self.new.is_some()
    }

    /// Checks whether this entry can have been written after `other`, by their integer ids or else
    /// their times. Serves entries that values cannot link, such as a TRUNCATE and an INSERT.
    pub fn may_follow(&self, other: &LogEntry<I>, log: &Log) -> bool {
        match log.key_type() {
            KeyType::Integer => self.id.parse::<i64>().ok() > other.id.parse().ok(),
            _ => self.moment >= other.moment,
        }
    }

    /// Checks whether one transaction wrote both entries, by its id and start time. If either entry
    /// has no transaction id, equal timestamps count as the same transaction.
    pub fn shares_transaction(&self, other: &LogEntry<I>) -> bool {
        let [own, other] = [&self.origin, &other.origin];
        match (&own.transaction, &other.transaction) {
            (Some(id), Some(other_id)) => id == other_id && own.start == other.start,
            _ => own.time == other.time,
        }
    }
}

pub fn microseconds(row: &Record, column: usize) -> Option<i64> {
    row.get(column).map(TimestampWithTimeZone::into_inner)
}

pub fn timestamp(microseconds: Option<i64>) -> Option<TimestampWithTimeZone> {
    microseconds?.try_into().ok()
}
