//! The declarations of the personal data map, which are stored as JSON in trigger arguments. The
//! map lists the columns through which a person's rows are exported, and erased from audit logs.
//!
//! In `declare_personal_data('orders', 'buyer_id')`, `buyer_id` is called the *key column*.

use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::error::{self, person as errors};
use crate::pg::catalog::type_name;
use pgrx::pg_sys::{self, Oid};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The names of the options of a table of people.
pub const IS_ACTOR: &str = "is_actor";
pub const DELETED_IF: &str = "deleted_if";

/// Stores a call of `declare_people`. `key` is the name of the table's primary key column.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct People {
    pub key: String,
    /// The option `deleted_if`, as SQL over the row `t`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_if: Option<String>,
    /// The plain answers were stored, which happens only once. Releases up to 0.14.0 stored none.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_plain_answers: bool,
}

/// The families of column types that can contain a person's id. For example, `smallint` and
/// `bigint` are both `Integer`.
#[derive(Clone, Copy, PartialEq)]
pub enum Id {
    Uuid,
    Integer,
    Text,
}

impl Id {
    /// Checks whether `text` can be cast to this type. An audit log may contain `42` for a column
    /// that a migration has since replaced by a uuid column of the same name.
    pub fn accepts(self, text: &str) -> bool {
        match self {
            Id::Uuid => uuid::Uuid::try_parse(text).is_ok(),
            Id::Integer => text.parse::<i64>().is_ok(),
            Id::Text => true,
        }
    }

    pub fn of(base_type: Oid) -> Option<Id> {
        match base_type {
            pg_sys::UUIDOID | pg_sys::UUIDARRAYOID => Some(Id::Uuid),
            pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => Some(Id::Integer),
            pg_sys::TEXTOID | pg_sys::VARCHAROID | pg_sys::BPCHAROID => Some(Id::Text),
            other => is_citext(other).then_some(Id::Text),
        }
    }
}

pub fn is_citext(base_type: Oid) -> bool {
    type_name(base_type, -1).ends_with(".citext")
}

/// The settings of one key column. Most fields are arguments of `declare_personal_data`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Entry {
    /// The name of the trigger that stores this declaration, such as `personal_data_buyer_id`. It
    /// does not change when the column is renamed.
    #[serde(skip)]
    pub trigger: String,
    pub columns: BTreeMap<String, Vec<Role>>,
    pub holds: Holds,
    pub exported: bool,
    pub condition: Option<String>,
    pub erasure: Option<String>,
    pub stays: bool,
    /// The table of people whose ids a column without a foreign key contains, schema-qualified and
    /// quoted for SQL. Releases up to 0.13.0 did not store this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub people: Option<String>,
    /// The parent table that was passed to `declare_parent`, schema-qualified and quoted for SQL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
    /// The key column, such as `host`, contains ids although it is not named like an id. The owner
    /// has passed `holds` or repeated the declaration, or `status()` has suggested the column.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub confirmed: bool,
    /// Silences the warning that no row meets `condition`. It is set if the declaration is repeated
    /// with the same condition while that warning applies.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accepts_unmet_condition: bool,
    /// Set if `holds => 'nobody'` on the primary key made the map ignore the whole table. Lists the
    /// table's foreign key columns at that time, so that a key to people that is added later puts
    /// the table back on the map. Release 0.5.0 did not store this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known_keys: Option<Vec<String>>,
    /// Set if `declare_rows` has stored the declaration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<Answer>,
    /// Set if `declare_rows` has stored this key's default with the answer for another key of the
    /// table. Release 0.12.0 did not store this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unanswered: bool,
    /// Set if `declare_people` has stored the answer. It holds only while the column's foreign key
    /// leads to people of the same owner, and does not apply to the accounts in `auth.users`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_plain: bool,
    /// The key is polymorphic, and references a row of each exported table that its type column names.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub follows_types: bool,
    /// The names of excluded columns that were dropped or renamed. A column that takes one of these
    /// names is excluded too.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub former_exclusions: BTreeSet<String>,
}

/// The argument `answer` of `declare_rows`, which says whether the rows are a person's.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Answer {
    Own,
    /// The rows are exported, but a row's log entries are erased only once it is deleted.
    Shared,
    No,
    /// The column is no key, and its former values are erased from the log with the row's person.
    Personal,
}

impl Answer {
    pub fn named(name: &str) -> Answer {
        let unknown = |_| {
            error::raise(errors::unknown_choice(
                "answer",
                name,
                "personal, own, shared and no",
            ))
        };
        serde_json::from_value(name.into()).unwrap_or_else(unknown)
    }
}

/// The argument of `declare_personal_data` in which a column was given: `column_name`, `exclude`,
/// `covers` or `dated_by`, respectively. `Secret` is no argument.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    Key,
    Excluded,
    Covered,
    Date,
    /// The column looked like a secret at a declaration, so exports also omit it after a rename.
    Secret,
}

/// What the key column contains, such as a person's id, their email address, or the key of a parent
/// row. This is the argument `holds` of `declare_personal_data`.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Holds {
    #[default]
    Person,
    Address,
    Parent,
    /// The referenced row belongs to the referencing one. With `orders.address_id`, the address is
    /// exported and erased with the order.
    Owned,
    Copy,
    Nobody,
}

impl Holds {
    pub fn named(name: &str) -> Holds {
        let unknown = |_| {
            error::raise(errors::unknown_choice(
                "holds",
                name,
                "person, address, parent, owned, copy and nobody",
            ))
        };
        serde_json::from_value(name.into()).unwrap_or_else(unknown)
    }

    pub fn name(self) -> String {
        argument::write(&self).replace('"', "")
    }
}

impl Entry {
    pub fn columns_with(&self, role: Role) -> Vec<String> {
        let columns = self
            .columns
            .iter()
            .filter(|(_, roles)| roles.contains(&role));
        columns.map(|(name, _)| name.clone()).collect()
    }

    /// Returns the columns that are excluded by an argument, or stored as secrets.
    pub fn excluded_columns(&self) -> Vec<String> {
        let mut excluded = self.columns_with(Role::Excluded);
        let mut secrets = self.columns_with(Role::Secret);
        secrets.retain(|name| !excluded.contains(name));
        excluded.extend(secrets);
        excluded
    }

    /// Returns the names of all present and former excluded columns.
    pub fn exclusions(&self) -> impl Iterator<Item = String> {
        let present = self.excluded_columns().into_iter();
        present.chain(self.former_exclusions.clone())
    }

    /// Excludes a column of `table` from the export, unless it is the key or is listed in `covers`.
    pub fn exclude(&mut self, table: &Table, name: String) {
        if self.holds == Holds::Owned || table.column(&name).is_none() {
            self.former_exclusions.insert(name);
            return;
        }
        self.former_exclusions.remove(&name);
        self.columns.entry(name).or_insert(vec![Role::Excluded]);
    }

    pub fn is_shared(&self) -> bool {
        self.answer == Some(Answer::Shared)
    }

    pub fn key(&self) -> String {
        self.columns_with(Role::Key).concat()
    }
}
