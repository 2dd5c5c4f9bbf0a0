//! Recognizes the secret rows of a table of settings.
//!
//! In `settings (name text PRIMARY KEY, value text)`, the row `api_token` has a secret in a column
//! with a harmless name. Its `value` counts as an excluded column, whereas that of `language` is
//! logged. An *image* is a row's logged values before or after a change.
//!
//! The audit triggers store the recognized columns, so that the secrets stay excluded after a
//! migration has renamed `value` or dropped the unique key.

use super::columns::ColumnHistory;
use super::image::{self, Image};
use crate::attachment::table::Table;
use crate::engines::audit::log::accepted;
pub use crate::engines::audit::spec::SettingColumns;
use crate::engines::audit::spec::{Recording, key_columns};
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{columns, defaults, lookup};
use crate::pg::query::{self, Snapshot};
use crate::text::secret::{looks_like_secret_text, looks_secret};
use pgrx::pg_sys::{self, Oid};

/// Lists the columns in the unique indexes of table $1, also those in an expression such as
/// `lower(name)`.
const IN_UNIQUE_KEYS: &str = "
SELECT unnest((indkey::int2[])[:indnkeyatts - 1]) FROM pg_index WHERE indrelid = $1 AND indisunique
UNION SELECT d.refobjsubid::int2 FROM pg_index i, pg_depend d
WHERE i.indrelid = $1 AND i.indisunique AND i.indexprs IS NOT NULL
  AND (d.classid, d.objid, d.refclassid, d.refobjid) = ('pg_class'::regclass, i.indexrelid, 'pg_class'::regclass, $1)";

pub fn is_secret_name(text: &str) -> bool {
    looks_secret(text) || looks_like_secret_text(text, &[])
}

impl SettingColumns {
    pub fn of(table: Oid, recording: &Recording, log: Oid) -> SettingColumns {
        let stored = &recording.settings;
        let is_value = |name: &String| {
            stored.values.contains(name)
                || name.to_lowercase().ends_with("value") && !stored.names.contains(name)
        };
        let mut candidates = recording.image_columns(table);
        if !candidates.iter().any(|column| is_value(&column.name)) {
            return SettingColumns::default();
        }

        let root = lookup::ancestors(table).pop().unwrap_or(table);
        let accepted = accepted::columns(log, &Table::existing(root));
        // The discount of the coupon `SECRET-SALE` is no secret, and an entry cannot omit its key.
        // The type categories are those of numbers, booleans and times.
        let key = key_columns(table);
        candidates.retain(|column| {
            !b"NBD".contains(&PgType::of(column.type_oid).category)
                && !key.contains(&column.name)
                && !accepted.contains(&column.name)
        });
        let mut values: Vec<_> = candidates.iter().map(|one| one.name.clone()).collect();
        values.retain(is_value);

        let in_keys =
            Snapshot::Latest.run(|| query::values::<i16>(IN_UNIQUE_KEYS, &[table.into()]));
        let mut names = Vec::new();
        for column in columns::all(table) {
            let inputs = defaults::inputs(table, &column);
            if inputs.iter().any(|input| values.contains(input))
                && candidates.iter().any(|one| one.name == column.name)
                && !values.contains(&column.name)
            {
                values.push(column.name.clone());
            }

            let category = PgType::of(column.type_oid).category;
            if (in_keys.contains(&column.number) || stored.names.contains(&column.name))
                && [pg_sys::TYPCATEGORY_STRING, pg_sys::TYPCATEGORY_ENUM].contains(&category)
                && !is_value(&column.name)
                && !column.is_virtual()
            {
                names.push(column.name);
            }
        }

        if names.is_empty() || values.is_empty() {
            return SettingColumns::default();
        }
        SettingColumns { names, values }
    }

    /// Returns these columns under the names that they had in an earlier column version.
    pub fn in_version(&self, history: &ColumnHistory, version: usize) -> SettingColumns {
        let former = |list: &[String]| {
            let name = |name: &String| history.name(name.clone(), history.present(), version);
            list.iter().filter_map(name).collect()
        };
        SettingColumns {
            names: former(&self.names),
            values: former(&self.values),
        }
    }

    /// Returns the columns that count as excluded secrets in a row with the values `row`.
    pub fn secret_in(&self, row: &Image) -> &[String] {
        let mut names = self.names.iter().filter_map(|name| row.get(name));
        if names.any(|json| is_secret_name(&image::plain_text(json))) {
            &self.values
        } else {
            &[]
        }
    }
}
