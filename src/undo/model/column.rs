//! Describes a column that an undo writes, and detects logged values that cannot be written back.
//!
//! The audit log stores values as JSON. A *bookkeeping* column only stores when or how often a row
//! was saved, so a later change of it does not block an undo.

use crate::engines::audit::image;
use crate::engines::audit::images::ImageColumn;
use crate::text::secret::words;
use crate::text::words::{SAVE_TIME_STEMS, TIME_WORDS};
use pgrx::pg_sys::{self, Oid};
use serde_json::Value;

pub struct TargetColumn {
    /// The column's type, or the base type if that is a domain. The fields `modifier` and
    /// `type_name` also refer to the base type.
    pub base_type: Oid,
    pub modifier: i32,
    pub type_name: String,
    /// The letter in `pg_type.typcategory`, such as `N` for numbers.
    pub category: u8,
    pub has_default: bool,
    pub is_nullable: bool,
    pub is_generated: bool,
    /// The extension maintains the column as an aggregate of other rows, like `posts.like_count`.
    pub is_rollup_column: bool,
    /// The column is NOT NULL without a default or identity, so an INSERT must supply a value.
    pub is_required: bool,
    /// The column is GENERATED ALWAYS AS IDENTITY, so an UPDATE cannot restore its value.
    pub is_identity_always: bool,
    /// The column is omitted from the audit log, as passwords are.
    pub is_excluded: bool,
    pub bookkeeping: Option<Bookkeeping>,
    pub image: ImageColumn,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Bookkeeping {
    /// A timestamp or date with a name like `updated_at` or `lastModified`.
    SaveTime,
    LockVersion,
    /// A timestamp that is not named like `updated_at`, such as `edited_at`. It is bookkeeping only
    /// if a trigger sets it to the current time.
    TriggerTime,
    /// A column named `version`. It is bookkeeping only if a trigger overrides the written value.
    TriggerVersion,
}

pub const INTEGERS: [Oid; 3] = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];

impl Bookkeeping {
    /// Classifies a column by its name and type. Not for primary key columns, which are never
    /// bookkeeping.
    pub fn of(name: &str, base_type: Oid) -> Option<Bookkeeping> {
        let is_timestamp = [pg_sys::TIMESTAMPTZOID, pg_sys::TIMESTAMPOID].contains(&base_type);
        let mut words = words(name);
        if is_timestamp || base_type == pg_sys::DATEOID {
            words.retain(|word| !TIME_WORDS.contains(&word.as_str()));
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

/// Checks for a name such as `changed_at` or `last_edit_time`, as opposed to `paid_at`.
pub fn is_named_like_save_time(name: &str) -> bool {
    let has_stem = |word: &String| SAVE_TIME_STEMS.iter().any(|stem| word.starts_with(stem));
    words(name).iter().any(has_stem)
}

impl TargetColumn {
    pub fn is_json(&self) -> bool {
        [pg_sys::JSONOID, pg_sys::JSONBOID].contains(&self.base_type)
    }

    /// Checks for a column like `updated_at` or `lock_version`, which is bookkeeping even if no
    /// trigger sets it.
    pub fn is_bookkeeping_by_name(&self) -> bool {
        matches!(
            self.bookkeeping,
            Some(Bookkeeping::SaveTime | Bookkeeping::LockVersion)
        )
    }

    /// Checks for a column like `edited_at` or `version`, which a trigger may set in every UPDATE.
    pub fn may_count_saves(&self) -> bool {
        match self.bookkeeping {
            Some(Bookkeeping::TriggerTime) => is_named_like_save_time(&self.image.name),
            other => other == Some(Bookkeeping::TriggerVersion),
        }
    }

    /// Checks for a generated column, or for a rollup such as a counter cache.
    pub fn is_computed(&self) -> bool {
        self.is_generated || self.is_rollup_column
    }

    /// Returns the reason why the original cannot be recovered from a logged `value`, for example
    /// because only its hash was stored. Returns `None` if it can be written back.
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

    /// Checks whether a logged `json[]` or `jsonb[]` has nested arrays. `[[1], [2]]` could be two
    /// JSON arrays, or a two-dimensional SQL array.
    fn has_unclear_dimensions(&self, value: &str) -> bool {
        let is_flat = |elements: Vec<Value>| !elements.iter().any(Value::is_array);
        [pg_sys::JSONARRAYOID, pg_sys::JSONBARRAYOID].contains(&self.base_type)
            && value != "null"
            && !serde_json::from_str(value).is_ok_and(is_flat)
    }
}

/// Checks for `{"length": …, "sha256": …}`, which the log stores instead of a very large value.
pub fn is_hash(value: &str) -> bool {
    value.len() < 120
        && image::parse(value).is_some_and(|object| object.keys().eq(["length", "sha256"]))
}
