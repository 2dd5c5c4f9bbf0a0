//! An entry as every reader holds it.

use super::image::Image;
use super::layout::EntryLayout;
use super::names::TableAlias;
use crate::engines::audit::recording::operation::Operation;
use crate::pg::query::Record;
use pgrx::datum::TimestampWithTimeZone;
use std::rc::Rc;

/// A statement selects `<facts>`, the old and the new image, and then columns of its own.
pub const IMAGE_COLUMNS: [usize; 2] = [12, 13];
pub const OWN_COLUMNS: usize = 14;
/// The key and the former key, which are the last of the `<facts>`.
pub const KEY_COLUMNS: [usize; 2] = [10, 11];

/// The facts that the entries of one statement share, as far as the log records them. Times are in microseconds.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct EntryOrigin {
    pub schema: Option<String>,
    pub table: Option<String>,
    pub time: Option<i64>,
    /// Equals `time` in a log that dates entries by the start of their transaction.
    pub start: Option<i64>,
    pub transaction: Option<String>,
    pub actor: Option<String>,
    pub context: Option<String>,
    /// The entry's own word for its operation.
    pub word: Option<String>,
}

impl EntryOrigin {
    /// Returns the first of a table's aliases that has the entry's name, and that ended after the entry.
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

/// An entry, or one row's part of a bulk entry. `I` is the form in which a reader keeps images.
#[derive(Clone)]
pub struct LogEntry<I = Image> {
    pub id: String,
    pub origin: Rc<EntryOrigin>,
    /// The time at which it was written. It is never before the time of its origin.
    pub moment: Option<i64>,
    pub operation: Operation,
    pub key: Option<String>,
    /// The key before the change, if that was another one.
    pub former_key: Option<String>,
    pub old: Option<I>,
    pub new: Option<I>,
    /// A row had the key before the change, and after it.
    pub existed: bool,
    pub exists: bool,
}

impl<I> LogEntry<I> {
    /// Reads a row of a statement, whose images `parse` gets as text.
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

    /// Returns the entry with its images in another form.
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

    /// Returns the operation as a reader shows it.
    pub fn operation_name(&self) -> &str {
        self.origin.word.as_deref().unwrap_or(self.operation.name())
    }

    pub fn has_values(&self) -> bool {
        self.old.is_some() || self.new.is_some()
    }

    /// Checks whether one transaction wrote both entries. Without its id, only equal times can tell.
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
