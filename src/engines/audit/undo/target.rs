//! Describes a table that an undo writes, and finds its rows by their keys.

use super::net::part;
use crate::attachment::kind::Derived;
use crate::attachment::table::Table;
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::log::ENTRY_SETTINGS;
use crate::error::{self, undo as errors};
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self, Required, column_value, lookup, operators, quote_ident};
use crate::pg::owner_rights;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::rows::record::Record;
use crate::pg::statement::Statement;
use pgrx::pg_sys::{self, Oid};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

pub struct TargetColumn {
    /// The type and its name. For a domain, these are of its base type.
    pub base_type: Oid,
    pub type_name: String,
    pub is_nullable: bool,
    pub is_generated: bool,
    /// A rollup maintains it.
    pub is_derived: bool,
    /// An INSERT must name it.
    pub is_required: bool,
    /// It is GENERATED ALWAYS AS IDENTITY.
    pub is_fixed: bool,
}

impl TargetColumn {
    pub fn is_time(&self) -> bool {
        [pg_sys::TIMESTAMPTZOID, pg_sys::TIMESTAMPOID].contains(&self.base_type)
    }

    pub fn is_json(&self) -> bool {
        [pg_sys::JSONOID, pg_sys::JSONBOID].contains(&self.base_type)
    }

    /// Checks whether a value of an image is an SQL array with elements, or a composite value that has one.
    pub fn has_array(&self, value: &str) -> bool {
        let is_nested = || value.starts_with('{') && value.contains("\": [");
        !self.is_json() && (value.starts_with('[') && value != "[]" || is_nested())
    }

    /// Checks whether the database computes the column.
    pub fn is_computed(&self) -> bool {
        self.is_generated || self.is_derived
    }
}

pub struct UndoTarget {
    pub table: Table,
    /// The qualified name.
    pub name: String,
    /// The table, its partitions, and the tables of which it is a partition.
    pub relatives: Vec<Oid>,
    pub key: Vec<String>,
    pub columns: BTreeMap<String, TargetColumn>,
}

const COLUMNS: &str = "
SELECT a.attname::text, a.atttypid, a.atttypmod, NOT (a.attnotnull OR t.typnotnull), a.attgenerated <> '',
       a.atthasdef OR t.typdefault IS NOT NULL, a.attidentity = 'a'
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid WHERE a.attrelid = $1 AND a.attnum > 0";

impl UndoTarget {
    pub fn of(oid: Oid, derived: &[Derived]) -> UndoTarget {
        let table = Table::existing(oid);
        let relatives = [vec![oid], lookup::partitions(oid), lookup::ancestors(oid)].concat();
        let columns = catalog::rows(COLUMNS, &[oid.into()], |row| {
            let name: String = row.required(1)?;
            let (base_type, modifier) = column_value::base_type(row.required(2)?, row.required(3)?);
            let is_nullable: bool = row.required(4)?;
            let is_own = |one: &Derived| matches!(one, Derived::Column(table, column) if relatives.contains(table) && *column == name);
            let column = TargetColumn {
                base_type,
                type_name: catalog::type_name(base_type, modifier),
                is_nullable,
                is_generated: row.required(5)?,
                is_derived: derived.iter().any(is_own),
                is_required: !is_nullable && !row.required::<bool>(6)?,
                is_fixed: row.required(7)?,
            };
            Ok((name, column))
        });
        UndoTarget {
            name: table.name.to_string(),
            key: table.primary_key(),
            columns: columns.into_iter().collect(),
            relatives,
            table,
        }
    }

    pub fn has_deferrable_key(&self) -> bool {
        constraints::primary_key(self.table.oid).is_some_and(|key| key.is_deferrable)
    }

    pub fn key_of(&self, image: &Image) -> Image {
        part(image, &self.key)
    }

    /// Returns the key in an image as `audit_history` takes it.
    pub fn key_text(&self, image: &Image) -> String {
        let values = self.key.iter().filter_map(|name| image.get(name));
        match &Vec::from_iter(values.map(String::as_str))[..] {
            [one] => serde_json::from_str(one).unwrap_or_else(|_| (*one).to_owned()),
            values => format!("[{}]", values.join(", ")),
        }
    }

    /// Raises 55000 about the row whose key the image has.
    pub fn refuse(&self, row: &Image, reason: &str) -> ! {
        error::raise(errors::refused_row(&self.name, &self.key_text(row), reason))
    }

    /// As [`UndoTarget::refuse`], where the entries are the cause, and no later change.
    pub fn give_up(&self, row: &Image, reason: &str) -> ! {
        error::raise(errors::unrestorable_row(
            &self.name,
            &self.key_text(row),
            reason,
        ))
    }

    /// Returns some columns of an image as [`UndoTarget::record`] reads them.
    pub fn encode(&self, image: &Image, columns: &[String]) -> String {
        let mut image = part(image, columns);
        for (name, value) in &mut image {
            if self.columns[name].type_name.ends_with(".hstore")
                && let Ok(pairs) = serde_json::from_str(value)
            {
                *value = Value::String(hstore(&pairs)).to_string();
            }
        }
        image::json(&image)
    }

    /// Returns a FROM item that reads the columns from an encoded image. It works under any search path.
    pub fn record(&self, encoded: &str, alias: &str, columns: &[String]) -> String {
        let define =
            |name: &String| format!("{} {}", quote_ident(name), self.columns[name].type_name);
        let definitions = Vec::from_iter(columns.iter().map(define)).join(", ");
        format!(
            "pg_catalog.jsonb_to_record({encoded}::pg_catalog.jsonb) AS {alias} ({definitions})"
        )
    }

    /// Returns SQL that checks whether row `t` has the key of record `k`.
    pub fn has_key(&self) -> String {
        let test = |name: &String| {
            let (type_oid, name) = (self.columns[name].base_type, quote_ident(name));
            format!("t.{name} {} k.{name}", equal(type_oid, type_oid))
        };
        Vec::from_iter(self.key.iter().map(test)).join(" AND ")
    }

    /// Selects `values` of the rows `t` that have these keys, with the current rights. Passes the place of each key to
    /// `read`, whose row has the values from column 2 on.
    pub fn select(
        &self,
        keys: &[&Image],
        values: &str,
        rest: &str,
        mut read: impl FnMut(usize, &Record),
    ) {
        if keys.is_empty() {
            return;
        }
        let sql = format!(
            "SELECT u.place, {values} FROM pg_catalog.unnest($1) WITH ORDINALITY u (key, place), {}, {} t WHERE {} {rest}",
            self.record("u.key", "k", &self.key),
            self.name,
            self.has_key()
        );
        let keys = [Vec::from_iter(keys.iter().map(|key| self.encode(key, &self.key))).into()];
        Statement::once(&sql, &keys).read(&keys, |row| read(row.value::<i64>(1) as usize - 1, row));
    }

    /// Returns the columns of the row of each key, whatever row security hides. `lock` is a locking clause, or empty.
    pub fn rows(&self, keys: &[&Image], columns: &[String], lock: &str) -> Vec<Option<Image>> {
        let order = match lock {
            "" => String::new(),
            _ => format!("ORDER BY {} {lock} OF t", list("t", &self.key)),
        };
        let mut rows = vec![None; keys.len()];
        RoleSwitch::restricted(self.table.owner)
            .under(&ENTRY_SETTINGS)
            .run(|| {
                self.select(keys, &image_of("t", columns), &order, |place, row| {
                    rows[place] = row.text(2).as_deref().and_then(image::parse)
                })
            });
        rows
    }

    /// Checks for each key whether a time column of its row has a time of the running transaction.
    pub fn is_present(&self, keys: &[&Image], name: &str) -> Vec<bool> {
        let (column, name) = (&self.columns[name], quote_ident(name));
        let between = |zone: &str| {
            let type_name = &column.type_name;
            format!(
                "t.{name} BETWEEN (now(){zone})::{type_name} AND (clock_timestamp(){zone})::{type_name}"
            )
        };
        let test = match column.base_type {
            pg_sys::TIMESTAMPOID => {
                format!("{} OR {}", between(""), between(" AT TIME ZONE 'UTC'"))
            }
            _ => between(""),
        };
        let mut found = vec![false; keys.len()];
        owner_rights::as_owner(self.table.owner, || {
            self.select(keys, &test, "", |place, row| found[place] = row.value(2))
        });
        found
    }

    /// Checks whether row security applies to the caller.
    pub fn is_filtered(&self) -> bool {
        catalog::values::<bool>("SELECT row_security_active($1)", &[self.table.oid.into()])
            == [true]
    }
}

/// Returns SQL for some columns of a row as an image.
pub fn image_of(row: &str, columns: &[String]) -> String {
    format!(
        "(SELECT to_jsonb(i.*) FROM (SELECT {}) i)",
        list(row, columns)
    )
}

fn list(row: &str, columns: &[String]) -> String {
    Vec::from_iter(
        columns
            .iter()
            .map(|name| format!("{row}.{}", quote_ident(name))),
    )
    .join(", ")
}

/// Returns `=` for two types, as SQL that no search path changes.
pub fn equal(left: Oid, right: Oid) -> String {
    let qualified =
        operators::equal(left, right).filter(|operator| operator.starts_with("OPERATOR"));
    qualified.unwrap_or_else(|| "OPERATOR(pg_catalog.=)".to_owned())
}

/// An image has an `hstore` as an object, which the type cannot read.
fn hstore(pairs: &Map<String, Value>) -> String {
    let quote = |text: &str| format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""));
    let pair = |(key, value): (&String, &Value)| {
        format!(
            "{}=>{}",
            quote(key),
            value.as_str().map_or("NULL".to_owned(), quote)
        )
    };
    Vec::from_iter(pairs.iter().map(pair)).join(",")
}
