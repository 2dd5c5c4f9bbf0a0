//! Reads the entries of rows by their keys, and erases chosen ones. Erasure and verification both read through this file.

use super::logged_table::{DatedColumn, LoggedTable, NOW};
use crate::attachment::table::Table;
use crate::engines::audit::history::column_trail::{RowState, column_trail};
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::log::personal::{self, ValueFormat};
use crate::engines::audit::log::removal::erase::erase_subject;
use crate::engines::audit::log::{ENTRY_SETTINGS, KeyType};
use crate::engines::audit::recording::entry_sql::hashed_if;
use crate::engines::audit::recording::operation::Operation;
use crate::ordering::OrderBy;
use crate::pg::catalog::{self, Required, operators, quote_ident};
use crate::pg::context::{preferring_indexes, with_settings};
use crate::pg::owner_rights::as_owner;
use crate::pg::rows::record::Record;
use crate::pg::statement::each_row;
use crate::pg::transaction;
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::datum::TimestampWithTimeZone;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// An entry about one row. An entry that changes the key appears under both keys.
#[derive(Clone)]
pub struct RowEntry {
    pub id: String,
    /// The start of its transaction, and the time at which it was written, in microseconds.
    began: Option<i64>,
    pub moment: Option<i64>,
    /// A row had this key before the change, and after it.
    pub existed: bool,
    pub exists: bool,
    /// The key before the change, if that was another one.
    pub former_key: Option<String>,
    images: [Option<Image>; 2],
}

/// The value of a column as `->>` returns it. The outer `None` means that the value is unknown.
pub type LoggedValue = Option<Option<String>>;

/// The last value other than NULL that entries have for each column of a row.
#[derive(Default)]
pub struct LastValues(Image);

impl LastValues {
    pub fn add(&mut self, logged: &LoggedTable, entry: &RowEntry) {
        for mut image in entry.images.iter().flatten().cloned() {
            image.retain(|_, value| value != "null");
            let renamed =
                logged
                    .timeline()
                    .columns
                    .translate(&image, entry.moment.unwrap_or(NOW), NOW);
            self.0.extend(image.into_iter().chain(renamed));
        }
    }

    pub fn json(&self) -> String {
        image::json(&self.0)
    }
}

impl RowEntry {
    pub fn has_values(&self) -> bool {
        self.images.iter().any(Option::is_some)
    }

    /// Returns a column's value before and after the change.
    pub fn values(&self, logged: &LoggedTable, column: &DatedColumn) -> [LoggedValue; 2] {
        if self.moment > Some(column.at) {
            return [None, None];
        }
        let columns = &logged.timeline().columns;
        let version = columns.version(self.moment.unwrap_or(column.at));
        let name = columns.name(column.name.clone(), columns.version(column.at), version);
        self.images.each_ref().map(|image| {
            // The same name counts too, because a migration may have given it to a copy of the column.
            let names = name.iter().chain([&column.name]);
            let values = names
                .filter_map(|name| image.as_ref()?.get(name))
                .map(|json| text(json));
            values.reduce(Option::or)
        })
    }
}

fn text(json: &str) -> Option<String> {
    serde_json::from_str(json).unwrap_or_else(|_| Some(json.to_owned()))
}

/// Returns the entries of each key, the oldest first. Bulk entries name no key, and are left out.
pub fn read(logged: &LoggedTable, keys: &[String]) -> HashMap<String, Vec<RowEntry>> {
    let mut found = HashMap::<String, Vec<RowEntry>>::new();
    let add = |row: &Record| {
        let Some(key) = row.text(2) else {
            return;
        };
        let former_key = row.text(3).filter(|former| *former != key);
        let images = [4, 5].map(|place| image::parse(&row.text(place)?));
        let operation = match (row.text(6), &images) {
            (Some(word), _) => Operation::parse(&word),
            (None, [None, Some(_)]) => Operation::Insert,
            (None, [Some(_), None]) => Operation::Delete,
            _ => Operation::Update,
        };
        let [began, happened] =
            [7, 8].map(|place| row.get(place).map(TimestampWithTimeZone::into_inner));
        let entry = RowEntry {
            id: row.text(1).unwrap_or_default(),
            began,
            moment: began.max(happened),
            existed: operation != Operation::Insert && former_key.is_none(),
            exists: operation != Operation::Delete,
            former_key: former_key.clone(),
            images,
        };
        if let Some(former) = former_key {
            found.entry(former).or_default().push(RowEntry {
                existed: true,
                exists: false,
                ..entry.clone()
            });
        }
        found.entry(key).or_default().push(entry);
    };
    as_owner(logged.role, || {
        preferring_indexes(|| each_row(&query(logged), &[keys.to_vec().into()], add))
    });
    for entries in found.values_mut() {
        match logged.log.key_type() {
            KeyType::Integer => entries.order_by_key(|entry| entry.id.parse::<i64>().ok()),
            _ => entries.order_by_key(|entry| entry.moment),
        }
        *entries = in_order_of_changes(entries);
    }
    found
}

fn query(logged: &LoggedTable) -> String {
    let is_wanted = |source| {
        let name = logged.filled(&[source]).pop()?;
        let column = quote_ident(&name);
        Some(match logged.log.kind(&name)? {
            ValueFormat::Uuid => format!("l.{column} = ANY ($1::uuid[])"),
            ValueFormat::Integer => format!("l.{column} = ANY ($1::int8[])"),
            ValueFormat::Text => format!("l.{column} = ANY ($1)"),
            _ => format!("to_jsonb(l.{column}) #>> '{{}}' = ANY ($1)"),
        })
    };
    let or_null = |sql: Option<String>| sql.unwrap_or("NULL".to_owned());
    format!(
        "SELECT {}, {}::text, {}::text, {}::jsonb, {}::jsonb, {}::text, {}::timestamptz, {}::timestamptz
         FROM ONLY {} l WHERE ({} OR {}) AND {}",
        logged.entry_id(),
        or_null(logged.logged_key()),
        or_null(logged.of_entry(&["old.key"])),
        or_null(logged.of_entry(&["old", "old.changed"])),
        or_null(logged.of_entry(&["new", "new.changed"])),
        or_null(logged.of_entry(&["operation"])),
        logged.entry_columns().time(),
        logged.entry_columns().happened_at(),
        logged.log.name(),
        or_null(is_wanted("key")),
        or_null(is_wanted("old.key")),
        logged.is_own
    )
}

/// A trigger's statement writes its entries before the statement that fired it, so only the values tell their order.
fn in_order_of_changes(entries: &[RowEntry]) -> Vec<RowEntry> {
    let mut state = RowState::new();
    let mut ordered = Vec::new();
    for transaction in entries.chunk_by(|one, other| one.began == other.began) {
        if !transaction.iter().all(RowEntry::has_values) {
            state.clear();
            ordered.extend_from_slice(transaction);
            continue;
        }
        let pairs = Vec::from_iter(transaction.iter().map(|entry| {
            let [old, new] = &entry.images;
            [
                old.as_ref().filter(|_| entry.existed),
                new.as_ref().filter(|_| entry.exists),
            ]
        }));
        ordered.extend(
            column_trail(&pairs, &mut state)
                .into_iter()
                .map(|place| transaction[place].clone()),
        );
    }
    ordered
}

/// Returns, for each key that a row of the table has now, the values of the columns as an entry would spell them.
pub fn live_rows(
    table: &Table,
    keys: &[String],
    columns: &[DatedColumn],
) -> HashMap<String, Vec<LoggedValue>> {
    let key = Vec::from_iter(
        table
            .primary_key()
            .iter()
            .filter_map(|name| table.column(name)),
    );
    if key.is_empty() || keys.is_empty() {
        return HashMap::new();
    }
    let of_row = |name: &str| format!("t.{}", quote_ident(name));
    let values = columns.iter().map(|column| {
        match column.at == NOW && table.column(&column.name).is_some() {
            true => format!("coalesce(to_jsonb({})::text, 'null')", of_row(&column.name)),
            false => "NULL".to_owned(),
        }
    });
    let values = Vec::from_iter(values).join(", ");
    let read = |test: &str| {
        let sql = format!(
            "SELECT k.key, ARRAY[{values}]::text[] FROM unnest($1) k (key) JOIN {} t ON {test}",
            table.name
        );
        catalog::rows(&sql, &[keys.to_vec().into()], |row| {
            let values = row.required::<Vec<Option<String>>>(2)?;
            Ok((
                row.required(1)?,
                values
                    .iter()
                    .map(|json| json.as_deref().map(text))
                    .collect(),
            ))
        })
    };
    let by_type = key.iter().enumerate().map(|(place, column)| {
        let part = match key.len() {
            1 => "k.key".to_owned(),
            _ => format!("(k.key::jsonb ->> {place})"),
        };
        let equal = operators::equal(column.base_type, column.base_type).unwrap_or("=".to_owned());
        format!(
            "{} {equal} {part}::{}",
            of_row(&column.name),
            catalog::type_name(column.base_type, -1)
        )
    });
    let by_type = Vec::from_iter(by_type).join(" AND ");
    let whole = match &Vec::from_iter(key.iter().map(|column| of_row(&column.name)))[..] {
        [one] => one.clone(),
        parts => format!("jsonb_build_array({})", parts.join(", ")),
    };
    // No index finds the hash of a long key, or a key of the type that an earlier table of this name had.
    let by_text = format!("k.key IN ({whole}::text, {})", hashed_if("true", &whole));
    let rows = || {
        if keys.iter().any(|key| key.starts_with("sha256:")) {
            return read(&by_text);
        }
        let is_writing = transaction::id().is_some();
        let typed = attempt(|| {
            // Until a subtransaction has an id, its queries do not see the earlier changes of this statement.
            is_writing.then(transaction::current);
            read(&by_type)
        });
        typed.unwrap_or_else(|failure| match is_about_values(&failure) {
            true => read(&by_text),
            false => failure.rethrow(),
        })
    };
    HashMap::from_iter(as_owner(table.owner, || {
        with_settings(&ENTRY_SETTINGS, rows)
    }))
}

/// Erases the values of the entries, which are listed by their rows' keys. Returns the numbers of entries that lost their values
/// and that keep them.
pub fn erase(logged: &LoggedTable, rows: &BTreeMap<String, BTreeSet<String>>) -> (i64, i64) {
    let log = &logged.log;
    as_owner(logged.role, || {
        catalog::require_owner(&catalog::open(log.table));
        let erased = rows
            .iter()
            .map(|(key, entries)| erase_subject(log, &personal::record(key), Some(entries)))
            .sum();
        let kept = format!(
            "SELECT count(*) FROM ONLY {} l WHERE {} = ANY ($1::{}[]) AND ({})",
            log.name(),
            log.key(),
            log.key_type().sql(),
            logged.has_values()
        );
        let entries = Vec::from_iter(rows.values().flatten().cloned());
        let kept = preferring_indexes(|| catalog::written::<i64>(&kept, &[entries.into()]));
        (erased, kept.into_iter().sum())
    })
}
