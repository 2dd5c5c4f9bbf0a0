//! Decides which columns of a table are *personal*. A public comment outlives its author, but the
//! former values of its personal column `ip` are erased from the audit log with her.
//!
//! A column is personal for a link, because `last_poster_name` describes the last poster, and not
//! the topic's author.

use super::case::ErasureScope;
use super::column_names::{
    is_creator, is_named_like_a_key, is_named_like_a_name, is_named_like_a_personal_id,
    is_named_like_an_id, is_named_like_copy, is_named_like_own_value, is_named_personal,
    is_named_personal_number, refers_to,
};
use super::foreign_keys::ForeignKeys;
use super::link::Link;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::spec::{Answer, Entry, Holds, Id, People};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, columns};
use crate::pg::trees::expression::has_word;
use crate::text::generic_key::is_type_of;
use pgrx::pg_sys::{self, Oid};
use serde::{Deserialize, Serialize};

/// The letters in `pg_type.typcategory` of booleans, dates and times, enums, numbers, ranges and
/// intervals. A removal changes such columns for its own bookkeeping, as with `updated_at`.
const BOOKKEEPING_TYPES: &[u8] = b"BDENRT";

/// A column whose logged values an erasure compares with each other, and with the live row.
#[derive(Clone)]
pub struct ValueColumn {
    pub name: String,
    /// The column is neither a key nor bookkeeping, so a person's removal may make it personal.
    pub is_content: bool,
    /// The type or the name suggests a personal value, such as an IP address.
    looks_personal: bool,
    answer: ColumnAnswer,
    /// The columns that reference the person whose value this column seems to copy, judging by the
    /// names. For `editor_email`, this has `editor_id`. A foreign key to `users.email` has itself.
    copied_for: Vec<String>,
    /// The column is in a table of `shared` rows, and is named like `author_name` beside `user_id`.
    /// It may as well name a book's author, so it is not personal, and `doctor()` asks about it.
    pub may_copy_name: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum ColumnAnswer {
    Missing,
    Personal,
    No,
}

/// What `community_state.former_link` stores of a personal column that a migration has dropped.
/// The names of the fields are a stored format.
#[derive(Clone, Serialize, Deserialize)]
pub struct DroppedColumn {
    name: String,
    /// The owner had answered `personal`. Otherwise, the column was personal by its type or name.
    is_declared: bool,
    copied_for: Vec<String>,
}

impl From<ValueColumn> for DroppedColumn {
    fn from(column: ValueColumn) -> DroppedColumn {
        DroppedColumn {
            name: column.name,
            is_declared: column.answer == ColumnAnswer::Personal,
            copied_for: column.copied_for,
        }
    }
}

impl From<DroppedColumn> for ValueColumn {
    fn from(column: DroppedColumn) -> ValueColumn {
        ValueColumn {
            name: column.name,
            is_content: true,
            looks_personal: !column.is_declared,
            answer: if column.is_declared {
                ColumnAnswer::Personal
            } else {
                ColumnAnswer::Missing
            },
            copied_for: column.copied_for,
            may_copy_name: false,
        }
    }
}

impl ValueColumn {
    /// Returns the columns that can be personal, and those that the condition of a declaration
    /// reads, such as `owner_type`.
    pub fn all(table: &Table) -> Vec<ValueColumn> {
        let attachments = store::attachments::<Entry>(table.oid);
        let declared: Vec<&Entry> = attachments.iter().filter_map(|one| one.typed()).collect();
        let foreign_keys = ForeignKeys::of_table(table.oid);
        let keys = key_columns(table, &foreign_keys, &declared);
        let keys_to_people = keys_to_people(&foreign_keys, &declared);
        let personal_keys = keys_to_personal_values(table, &foreign_keys);
        let has_shared_rows = declared.iter().any(|entry| entry.is_shared());

        let mut found = Vec::new();
        for column in columns::all(table.oid) {
            let name = column.name;
            let answer = match declared.iter().find(|entry| entry.key() == name) {
                Some(entry) if entry.answer == Some(Answer::Personal) => ColumnAnswer::Personal,
                Some(entry) if entry.holds == Holds::Nobody && !entry.unanswered => {
                    ColumnAnswer::No
                }
                _ => ColumnAnswer::Missing,
            };

            let base_type = catalog::base_type(column.type_oid);
            let element = PgType::of(base_type)
                .element
                .map_or(base_type, catalog::base_type);
            let is_key = keys
                .iter()
                .any(|key| *key == name || is_type_of(&name, key))
                || is_named_like_a_key(&name) && !is_personal_id(table, &name)
                || Id::of(base_type) == Some(Id::Uuid) && is_named_like_an_id(&name);
            let is_content = !is_key && !BOOKKEEPING_TYPES.contains(&PgType::of(element).category);
            let looks_personal = !is_key && looks_personal(&name, element, is_content);

            let mut conditions = declared.iter().filter_map(|entry| entry.condition.as_ref());
            if is_content
                || looks_personal
                || personal_keys.contains(&name)
                || answer == ColumnAnswer::Personal
                || conditions.any(|condition| has_word(condition, &name))
            {
                let mut copied_for = keys_to_people.clone();
                copied_for.retain(|key| is_content && is_named_like_copy(&name, key));
                if personal_keys.contains(&name) {
                    copied_for.push(name.clone());
                }
                let is_unexplained = is_content && !looks_personal && copied_for.is_empty();
                found.push(ValueColumn {
                    may_copy_name: has_shared_rows && is_unexplained && is_named_like_a_name(&name),
                    name,
                    is_content,
                    looks_personal,
                    answer,
                    copied_for,
                });
            }
        }
        found
    }

    /// Checks whether the column is personal in all rows of `link`, whatever a removal overwrites.
    pub fn is_personal_for(&self, link: &Link) -> bool {
        match self.answer {
            ColumnAnswer::No => false,
            _ if link.is_direct() && self.is_copy_for(link) => true,
            ColumnAnswer::Personal => !is_about_somebody_else(link) && !link.has_other_party,
            ColumnAnswer::Missing => {
                self.looks_personal && self.copied_for.is_empty() && finds_own_rows(link)
            }
        }
    }

    /// Checks whether the column is personal in a row of `link` in which the person's removal
    /// overwrites it. An order's `status` is not when a seller leaves, because the entries with its
    /// former values are the buyer's. The answer `personal` does not say whether a review's
    /// `signature` is the author's or the seller's, so the seller's key needs this evidence too.
    pub fn is_personal_if_removed(&self, link: &Link) -> bool {
        match self.answer {
            ColumnAnswer::No => false,
            ColumnAnswer::Personal => true,
            ColumnAnswer::Missing => self.is_content && !link.has_other_party,
        }
    }

    /// Checks whether an erasure through `link` can remove the column's values.
    pub fn can_be_personal_for(&self, link: &Link) -> bool {
        self.answer == ColumnAnswer::Personal || self.is_personal_for(link)
    }

    /// Checks whether the column is personal without an answer, at least for some link. This is
    /// false for a key, because the answer `no` means that its rows are not the person's.
    pub fn is_guessed(&self) -> bool {
        self.looks_personal || self.copied_for.iter().any(|key| *key != self.name)
    }

    /// Checks whether the column copies a value of the person whom `link` references.
    pub fn is_copy_for(&self, link: &Link) -> bool {
        self.answer != ColumnAnswer::No && self.copied_for.contains(&link.column.name)
    }

    /// Checks whether the column copies a value of another person than the one in `link`.
    pub fn is_copy_for_other_key(&self, link: &Link) -> bool {
        !self.copied_for.is_empty() && !self.copied_for.contains(&link.column.name)
    }
}

/// Returns the columns of the primary key and of foreign keys, and those declared as links.
pub fn key_columns(table: &Table, foreign_keys: &ForeignKeys, declared: &[&Entry]) -> Vec<String> {
    let mut keys = table.primary_key();
    keys.extend(foreign_keys.iter().map(|key| key.child.name.clone()));
    for entry in declared {
        if !matches!(entry.holds, Holds::Nobody | Holds::Copy) {
            keys.push(entry.key());
        }
    }
    keys
}

fn keys_to_people(foreign_keys: &ForeignKeys, declared: &[&Entry]) -> Vec<String> {
    let mut keys = Vec::new();
    for key in foreign_keys.iter() {
        let parent = key.parent.table;
        // `comments.profile_id` holds a person's id too if the column that it references, such as
        // `profiles.id`, is itself a foreign key to `users`. Any foreign key on that column counts.
        let is_id = || ForeignKeys::of_table(parent).action(&key.parent).is_some();
        if store::has::<People>(parent) || catalog::find("auth", "users") == Some(parent) || is_id()
        {
            keys.push(key.child.name.clone());
        }
    }
    let ids = declared.iter().filter(|entry| entry.holds == Holds::Person);
    keys.extend(ids.map(|entry| entry.key()));
    keys
}

/// Returns the foreign keys to a person's name, email address or phone number, such as
/// `comments.user_email` to `users.email`. A primary key on either side is an id, which stays.
fn keys_to_personal_values(table: &Table, foreign_keys: &ForeignKeys) -> Vec<String> {
    let mut keys = Vec::new();
    for key in foreign_keys.iter() {
        if is_named_like_own_value(&key.parent.name)
            && store::has::<People>(key.parent.table)
            && let Some(people) = Table::of(key.parent.table)
            && !people.primary_key().contains(&key.parent.name)
            && !table.primary_key().contains(&key.child.name)
        {
            keys.push(key.child.name.clone());
        }
    }
    keys
}

/// Checks for a column such as `device_id` in a schema that has no other table, like
/// `devices`, for it to reference.
fn is_personal_id(table: &Table, column: &str) -> bool {
    let is_referenced = |other: Oid| {
        other != table.oid
            && lookup::is_table(other)
            && RelationName::of(other).is_some_and(|name| refers_to(column, &name.relation))
    };
    is_named_like_a_personal_id(column)
        && !(lookup::members_of(&table.name.schema, "pg_class").into_iter()).any(is_referenced)
}

fn looks_personal(name: &str, element_type: Oid, is_content: bool) -> bool {
    match element_type {
        pg_sys::INETOID => true,
        pg_sys::INT8OID | pg_sys::NUMERICOID => is_named_personal_number(name),
        _ => is_content && is_named_personal(name),
    }
}

/// Checks whether an erasure looks for personal columns in the rows of `link`. It does not for the
/// person's own row, which is always erased whole.
pub fn has_staying_rows(link: &Link) -> bool {
    link.ended.is_none()
        && !link.is_acting()
        && link.erasure_scope() != ErasureScope::Nothing
        && !link.is_key_of_people()
}

/// Checks whether the link's rows are known to be the person's, so that a column named `email` has
/// her address. That is not so for a letter's recipient, or for the clerk who entered a customer.
pub fn finds_own_rows(link: &Link) -> bool {
    link.entry.exported && !is_about_somebody_else(link)
}

/// Checks whether the link's rows are known to describe another person: a user whom the person has
/// invited, or a customer whose `created_by` is not exported.
fn is_about_somebody_else(link: &Link) -> bool {
    link.people.contains(&link.table.oid) || is_creator(&link.column.name) && !link.entry.exported
}

/// Returns the column `erasure` of `personal_data()`, which ends with the link's personal columns.
pub fn describe_erasure(link: &Link) -> Option<String> {
    let erasure = link.entry.erasure.clone();
    if !has_staying_rows(link) || link.lacks_answer() {
        return erasure;
    }

    let audited = AuditedTable::of(link.table.oid);
    let mut columns = ValueColumn::all(&link.table);
    columns.retain(|column| {
        let is_excluded = audited
            .as_ref()
            .is_some_and(|one| !one.records(&column.name));
        column.is_personal_for(link) && !is_excluded
    });
    if columns.is_empty() {
        return erasure;
    }

    let names: Vec<_> = columns.into_iter().map(|column| column.name).collect();
    let sentence = format!(
        "Former values of the personal columns are erased from the log: {}.",
        names.join(", ")
    );
    Some(erasure.map_or(sentence.clone(), |first| format!("{first} {sentence}")))
}
