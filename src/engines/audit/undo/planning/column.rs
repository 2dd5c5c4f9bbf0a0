//! Describes a column that an undo writes, and says which of its logged values cannot be written back.

use crate::engines::audit::reading::image;
use crate::engines::audit::recording::images::ImageColumn;
use crate::text::secret::words;
use pgrx::pg_sys::{self, Oid};
use serde_json::Value;

pub struct TargetColumn {
    /// The type, its modifier and its name. For a domain, these are of its base type.
    pub base_type: Oid,
    pub modifier: i32,
    pub type_name: String,
    pub is_nullable: bool,
    pub is_generated: bool,
    /// A rollup maintains it.
    pub is_rollup_column: bool,
    /// An INSERT must name it.
    pub is_required: bool,
    /// It is GENERATED ALWAYS AS IDENTITY.
    pub is_identity_always: bool,
    pub is_excluded: bool,
    pub bookkeeping: Option<Bookkeeping>,
    pub image: ImageColumn,
}

/// The kinds of column that only say when or how often a row was saved.
#[derive(Clone, Copy, PartialEq)]
pub enum Bookkeeping {
    /// A time that is named like `updated_at`.
    SaveTime,
    LockVersion,
    /// Another time. It counts only if a trigger sets it to the present.
    TriggerTime,
    /// The column `version`. It counts only if a trigger overrides it.
    TriggerVersion,
}

pub const INTEGERS: [Oid; 3] = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];

impl Bookkeeping {
    /// Judges a column outside the primary key.
    pub fn of(name: &str, base_type: Oid) -> Option<Bookkeeping> {
        let is_timestamp = [pg_sys::TIMESTAMPTZOID, pg_sys::TIMESTAMPOID].contains(&base_type);
        let mut words = words(name);
        if is_timestamp || base_type == pg_sys::DATEOID {
            words.retain(|word| !["at", "on", "date", "time", "last"].contains(&word.as_str()));
            return if words == ["updated"] || words == ["modified"] {
                Some(Bookkeeping::SaveTime)
            } else {
                is_timestamp.then_some(Bookkeeping::TriggerTime)
            };
        }
        if words == ["lock", "version"] && INTEGERS.contains(&base_type) {
            return Some(Bookkeeping::LockVersion);
        }
        (words == ["version"]).then_some(Bookkeeping::TriggerVersion)
    }
}

impl TargetColumn {
    pub fn is_json(&self) -> bool {
        [pg_sys::JSONOID, pg_sys::JSONBOID].contains(&self.base_type)
    }

    /// Checks whether the column is bookkeeping by its name alone.
    pub fn is_bookkeeping_by_name(&self) -> bool {
        matches!(
            self.bookkeeping,
            Some(Bookkeeping::SaveTime | Bookkeeping::LockVersion)
        )
    }

    /// Checks whether a value of an image is an SQL array with elements, or a composite value that has one.
    pub fn has_array(&self, value: &str) -> bool {
        let is_nested = || value.starts_with('{') && value.contains("\": [");
        !self.is_json() && (value.starts_with('[') && value != "[]" || is_nested())
    }

    /// Checks whether the database computes the column.
    pub fn is_computed(&self) -> bool {
        self.is_generated || self.is_rollup_column
    }

    /// Returns the reason why a value of an image does not lead back to the value that the row had.
    pub fn loss_reason(&self, value: &str) -> Option<String> {
        let name = &self.image.name;
        if is_hash(value) {
            return Some(format!(
                "the value of column \"{name}\" was stored as a hash"
            ));
        }
        if self.base_type == pg_sys::JSONOID && value.starts_with('"') && value.contains("\\\\u") {
            return Some(format!("the value of column \"{name}\" was stored as text"));
        }
        self.has_unclear_dimensions(value).then(|| {
            format!(
                "the log does not tell the JSON arrays in column \"{name}\" from further dimensions"
            )
        })
    }

    /// Checks whether a `json[]` or `jsonb[]` has an array as an element. Its image is then that of an array with more dimensions.
    fn has_unclear_dimensions(&self, value: &str) -> bool {
        let is_flat = |elements: Vec<Value>| !elements.iter().any(Value::is_array);
        [pg_sys::JSONARRAYOID, pg_sys::JSONBARRAYOID].contains(&self.base_type)
            && value != "null"
            && !serde_json::from_str(value).is_ok_and(is_flat)
    }
}

/// Checks whether a value of an image is the object that replaces a large value.
pub fn is_hash(value: &str) -> bool {
    value.len() < 120
        && image::parse(value).is_some_and(|object| object.keys().eq(["length", "sha256"]))
}
