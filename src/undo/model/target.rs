//! Describes a table that an undo or `restore_row` writes, and finds its rows by their primary
//! keys.
//!
//! An *image* is a row's values as JSON, as the audit log stores them. A column is *converted* if a
//! migration changed its type or replaced it, so that its logged values no longer fit. In the
//! generated SQL, `r` is a row of the table, and `k` is a key to look up.

use super::column::{Bookkeeping, TargetColumn};
use super::json_keys;
use super::packed_row::PackedRow;
use crate::attachment::feature::DerivedData;
use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::engines::audit::images::{self, ImageColumn};
use crate::engines::audit::settings::{SettingColumns, is_secret_name};
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{ENTRY_SETTINGS, image, key};
use crate::engines::person::map::column_names::is_named_like_copy;
use crate::error::{self, ErrorReport};
use crate::pg::catalog::constraints;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, column_value, columns, lookup, operators, quote_ident, triggers};
use crate::pg::query::{self, Record, Repeated, Snapshot};
use crate::pg::role_switch::RoleSwitch;
use crate::text::generic_key::{self, selects_table_of};
use crate::text::secret::is_ambiguous_name;
use crate::undo::guards;
use pgrx::pg_sys::{self, Oid, TSVECTOROID};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, HashSet};

/// Returns the columns of table $1 from which those among $2 are generated.
const GENERATED_FROM: &str = "
SELECT s.attname::text FROM pg_attribute g JOIN pg_attrdef e ON (e.adrelid, e.adnum) = (g.attrelid, g.attnum)
JOIN pg_depend d ON (d.classid, d.objid, d.refobjid) = ('pg_attrdef'::regclass, e.oid, g.attrelid)
JOIN pg_attribute s ON (s.attrelid, s.attnum) = (g.attrelid, d.refobjsubid)
WHERE g.attrelid = $1 AND g.attname::text = ANY ($2) AND g.attgenerated <> '' AND s.attname::text <> ALL ($2)";

/// The kind of call, which decides whether errors begin with "cannot undo" or "cannot restore".
#[derive(Clone, Copy, PartialEq)]
pub enum WritePurpose {
    Revert,
    Restore,
}

/// Identifies a row across the transactions of a request.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct UndoRowId {
    pub table: Oid,
    /// The primary key, or the values of a row that has none.
    pub key: PackedRow,
}

/// A table, and values of its columns that a foreign key references.
pub type ParentKey = (Oid, PackedRow);

pub struct UndoTarget {
    pub table: Table,
    /// The schema-qualified name, quoted for use in SQL.
    pub name: String,
    /// The table, its partitions, and the tables of which it is a partition.
    pub relatives: Vec<Oid>,
    pub key: Vec<String>,
    /// All columns by name, including unaudited ones, except virtual generated columns.
    pub columns: BTreeMap<String, TargetColumn>,
    pub settings: SettingColumns,
    pub purpose: WritePurpose,
    /// The converted columns by name, each with a description of its migration for error messages.
    pub conversions: BTreeMap<String, String>,
    /// The sets of columns that a revert keeps together, such as `subject_id` and `subject_type`.
    pub groups: Vec<Vec<String>>,
    /// The values that existing rows got in the columns that were added after the entries to undo,
    /// such as `"public"` for `ADD visibility text DEFAULT 'public'`.
    pub fills: PackedRow,
    /// The audited columns that were added after the entries to undo, without replacing another.
    pub added: Vec<String>,
    /// The columns for amounts and counts: numbers and intervals outside primary and foreign keys.
    pub numbers: Vec<String>,
    /// The times of the undone transaction's first and last entry for the table, in microseconds.
    pub first_change: i64,
    pub last_change: Option<i64>,
    /// The keys of the rows that it deleted and inserted again. They have lost what the log lacks.
    pub reinserted: Vec<PackedRow>,
}

impl UndoTarget {
    pub fn of(oid: Oid, recording: &Recording, derived: &[DerivedData]) -> UndoTarget {
        let table = Table::existing(oid);
        let key = table.primary_key();
        if key.is_empty() && !recording.dropped_key.is_empty() {
            crate::error::raise(crate::error::undo::dropped_key(&table.name.to_string()));
        }

        let relatives = [vec![oid], lookup::partitions(oid), lookup::ancestors(oid)].concat();
        let all = columns::all(oid);
        let describe = |image: ImageColumn| {
            let column = all
                .iter()
                .find(|one| one.name == image.name && !one.is_virtual())?;
            let name = &column.name;
            let (base_type, modifier) = column_value::base_type(column.type_oid, column.type_mod);
            let is_own = |one: &DerivedData| matches!(one, DerivedData::Column(table, own) if relatives.contains(table) && own == name);
            let described = TargetColumn {
                base_type,
                modifier,
                type_name: catalog::type_name(base_type, modifier),
                category: PgType::of(base_type).category,
                has_default: column.fills_itself(),
                is_nullable: !column.refuses_null(),
                is_generated: column.generated.is_some(),
                is_rollup_column: derived.iter().any(is_own),
                is_required: column.refuses_null() && !column.fills_itself(),
                is_identity_always: column.identity == Some(columns::IdentityKind::Always),
                is_excluded: recording.excludes(name),
                bookkeeping: if key.contains(name) {
                    None
                } else {
                    Bookkeeping::of(name, base_type)
                },
                image,
            };
            Some((name.clone(), described))
        };

        let images = Snapshot::Latest.run(|| images::columns(oid, &Recording::default()));
        UndoTarget {
            columns: images.into_iter().filter_map(describe).collect(),
            name: table.name.to_string(),
            settings: SettingColumns::default(),
            purpose: WritePurpose::Revert,
            conversions: BTreeMap::new(),
            groups: Vec::new(),
            fills: PackedRow::default(),
            added: Vec::new(),
            numbers: Vec::new(),
            first_change: i64::MIN,
            last_change: None,
            reinserted: Vec::new(),
            key,
            relatives,
            table,
        }
    }

    /// Describes a table whose rows are only looked up, by the unique `columns`.
    pub fn keyed_by(table: Oid, columns: &[String]) -> UndoTarget {
        let mut target = UndoTarget::of(table, &Recording::default(), &[]);
        target.key = columns.to_vec();
        target
    }

    /// Returns those of `values` that a row of `table` has in the unique `columns`.
    pub fn existing_values(
        table: Oid,
        columns: &[String],
        values: &HashSet<PackedRow>,
    ) -> HashSet<PackedRow> {
        let mut existing = HashSet::new();
        if !values.is_empty() {
            let target = UndoTarget::keyed_by(table, columns);
            let keys: Vec<_> = values.iter().collect();
            target.each_image(&keys, columns, "", &mut |index, _| {
                existing.insert(keys[index].clone());
            });
        }
        existing
    }

    /// Returns the sorted names of the columns that are not excluded from the audit log.
    pub fn audited(&self) -> Vec<String> {
        let audited = self
            .columns
            .iter()
            .filter(|(_, column)| !column.is_excluded);
        audited.map(|(name, _)| name.clone()).collect()
    }

    /// Returns the columns that count as excluded because one of `rows` is a secret setting, such as
    /// `value` in the row `api_token`.
    pub fn secret_settings<'r>(&self, rows: impl IntoIterator<Item = &'r PackedRow>) -> &[String] {
        let is_secret = |row: &PackedRow| {
            let mut names = self.settings.names.iter().filter_map(|name| row.get(name));
            names.any(|json| is_secret_name(&image::plain_text(json)))
        };
        if rows.into_iter().any(is_secret) {
            &self.settings.values
        } else {
            &[]
        }
    }

    /// Raises an error if a converted column is in the primary key, because the logged keys then no
    /// longer identify the rows.
    pub fn set_conversions(&mut self, conversions: BTreeMap<String, String>) {
        if let Some(reason) = self.key.iter().find_map(|name| conversions.get(name)) {
            error::raise(error::undo::refused_table(&self.name, reason));
        }
        self.conversions = conversions;
    }

    /// Finds the columns that stay together. An id forms a group with its type column, its
    /// content type, and copies such as `author_name`. `references` has the columns of the table's
    /// assumed keys, which also pair names like `item_id` and `content_type_id`.
    pub fn set_groups(&mut self, references: Vec<Vec<String>>) {
        let mut groups = references;
        let names = || self.columns.keys();
        for id in names().filter(|name| generic_key::stem(name).is_some()) {
            let belongs = |name: &&String| {
                *name == id || selects_table_of(name, id) || is_named_like_copy(name, id)
            };
            if self.may_keep(id) {
                groups.push(names().filter(belongs).cloned().collect());
            }
        }

        // Merge the groups that overlap, as when `object_id` and `object_pk` share a content type.
        for mut group in groups {
            group.retain(|name| self.columns.contains_key(name) && self.may_keep(name));
            if group.len() > 1 {
                let overlaps =
                    |other: &mut Vec<String>| other.iter().any(|one| group.contains(one));
                let others: Vec<_> = self.groups.extract_if(.., overlaps).flatten().collect();
                self.groups.push([group, others].concat());
            }
        }
    }

    /// Checks whether a revert can leave this column as it is, and still update the rest of a row.
    pub fn may_keep(&self, name: &String) -> bool {
        let column = &self.columns[name];
        !self.key.contains(name) && !column.is_computed() && !column.is_bookkeeping_by_name()
    }

    /// Returns the columns that stay together with `name`, including itself, or none.
    pub fn group_of(&self, name: &String) -> &[String] {
        let group = self.groups.iter().find(|group| group.contains(name));
        group.map_or(&[], Vec::as_slice)
    }

    /// Returns false for the columns that a revert computes, omits or renews, such as `updated_at`.
    pub fn is_restored_exactly(&self, name: &str) -> bool {
        let column = &self.columns[name];
        !column.is_computed()
            && !column.is_excluded
            && !column.is_bookkeeping_by_name()
            && column.base_type != TSVECTOROID
    }

    /// Checks whether a column, or a key of its JSON object, has the `original` number `now`, and had
    /// another one `after` the undone change. A key counts only if it was different `before` that.
    pub fn has_former_number(&self, name: &String, rows: [&PackedRow; 4]) -> bool {
        let [Some(original), Some(before), Some(after), Some(now)] = rows.map(|row| row.get(name))
        else {
            return false;
        };
        if self.columns[name].is_json() {
            let [original, before, after, now] = [original, before, after, now]
                .map(json_keys::parse)
                .map(Option::unwrap_or_default);
            return json_keys::has_former_number(&original, &before, &after, &now);
        }
        self.numbers.contains(name) && now == original
    }

    /// Checks whether it matters that the log lacks the values of a column. It does not for those that
    /// are computed or renewed anyway, nor for a number, boolean or time that has a default and is
    /// no secret, such as a view count. An unknown column may have been renamed, so it matters.
    pub fn misses_value_of(&self, name: &String) -> bool {
        let Some(column) = self.columns.get(name) else {
            return true;
        };
        let has_trigger =
            || triggers::has_application_trigger(&self.relatives, pg_sys::TRIGGER_TYPE_UPDATE);
        let is_renewed = column.is_computed()
            || column.base_type == TSVECTOROID
            || column.is_bookkeeping_by_name()
            || column.may_count_saves() && has_trigger();
        let is_dispensable =
            column.is_excluded && column.has_default && b"NBDT".contains(&column.category);
        !is_renewed && (!is_dispensable || self.is_secret(name))
    }

    pub fn is_secret(&self, name: &String) -> bool {
        is_ambiguous_name(name) || secrets::suspects(self.table.oid, &[]).contains(name)
    }

    pub fn is_converted(&self, column: &str) -> bool {
        self.conversions.contains_key(column)
    }

    /// Refuses to write the logged value of a converted column.
    pub fn refuse_if_converted(&self, row: &PackedRow, column: &str) {
        if let Some(reason) = self.conversions.get(column) {
            error::raise(error::undo::converted(&self.action(row), column, reason));
        }
    }

    pub fn has_deferrable_key(&self) -> bool {
        constraints::primary_key(self.table.oid).is_some_and(|key| key.is_deferrable)
    }

    pub fn key_of(&self, image: &PackedRow) -> PackedRow {
        image.project(&self.key)
    }

    pub fn id_of(&self, image: &PackedRow) -> UndoRowId {
        let table = self.table.oid;
        let key = if self.key.is_empty() {
            self.stable_values(image)
        } else {
            self.key_of(image)
        };
        UndoRowId { table, key }
    }

    /// Omits the values that can differ each time that the same write is planned: an excluded
    /// password is random, and `updated_at` can be the current time.
    pub fn stable_values(&self, image: &PackedRow) -> PackedRow {
        image.filter(|name, _| {
            let column = &self.columns[name];
            !column.is_excluded && !column.is_bookkeeping_by_name()
        })
    }

    /// Returns an image's primary key as `audit_history` accepts it: `42`, or `[7, "a"]` for two
    /// columns.
    pub fn key_text(&self, image: &PackedRow) -> String {
        let values = self.key.iter().filter_map(|name| image.get(name));
        key::text_of(&values.collect::<Vec<_>>())
    }

    /// Converts the primary key that an entry stores as text, such as `42`, to an image like
    /// `{id: 42}`. A composite key is stored as a JSON array.
    pub fn key_of_id(&self, id: &str) -> PackedRow {
        let values = match &self.key[..] {
            [name] => {
                let numbers = [
                    pg_sys::INT2OID,
                    pg_sys::INT4OID,
                    pg_sys::INT8OID,
                    pg_sys::NUMERICOID,
                ];
                if numbers.contains(&self.columns[name].base_type)
                    && let Ok(number) = id.parse()
                {
                    vec![Value::Number(number)]
                } else {
                    vec![Value::from(id)]
                }
            }
            _ => serde_json::from_str(id).unwrap_or_default(),
        };
        let texts = values.into_iter().map(|value| value.to_string());
        self.key.iter().cloned().zip(texts).collect()
    }

    /// Returns the column `key` of a result. It is `None` if the table has no primary key, or if
    /// that was erased.
    pub fn result_key(&self, image: &PackedRow) -> Option<String> {
        let has_key = self.key.first().is_some_and(|name| image.has(name));
        has_key.then(|| self.key_text(image))
    }

    /// Returns the words that follow "cannot" in an error, such as "restore row 42 of
    /// public.products".
    pub fn action(&self, row: &PackedRow) -> String {
        let key = self.key_text(row);
        let name = &self.name;
        match self.purpose {
            WritePurpose::Restore => format!("restore row {key} of {name}"),
            _ if self.key_of(row).is_empty() => format!("undo the change of a row of {name}"),
            _ => format!("undo the change of row {key} of {name}"),
        }
    }

    /// Raises the error that `report` builds from `reason` and from a phrase such as "undo the
    /// change of row 42 of public.products".
    pub fn refuse(
        &self,
        report: fn(&str, &str) -> ErrorReport,
        row: &PackedRow,
        reason: &str,
    ) -> ! {
        error::raise(report(&self.action(row), reason))
    }

    /// Returns the given `columns` of an image as a JSON object that `jsonb_to_record` can read.
    pub fn encode(&self, image: &PackedRow, columns: &[String]) -> String {
        let mut image = image.project(columns).unpack();
        for (name, value) in &mut image {
            if self.columns[name].type_name.ends_with(".hstore")
                && let Ok(pairs) = serde_json::from_str(value)
            {
                *value = Value::String(hstore(&pairs)).to_string();
            }
        }
        image::json_exactly(image)
    }

    /// Returns a FROM item that converts `encoded`, an SQL expression for a JSON object, to typed
    /// `columns`. It works under any search path.
    pub fn record(&self, encoded: &str, alias: &str, columns: &[String]) -> String {
        let define =
            |name: &String| format!("{} {}", quote_ident(name), self.columns[name].type_name);
        let definitions = columns.iter().map(define).collect::<Vec<_>>().join(", ");
        let object = format!("{encoded}::pg_catalog.jsonb");
        let record = format!("pg_catalog.jsonb_to_record({object}) AS {alias} ({definitions})");
        if !columns.iter().any(|name| self.columns[name].is_json()) {
            return record;
        }

        // `jsonb_to_record` reads JSON's null as SQL NULL, so get it from the image's mark.
        let select = |name: &String| {
            let column = &self.columns[name];
            let quoted = &column.image.quoted;
            if !column.is_json() {
                return format!("{alias}.{quoted}");
            }
            let mark = images::json_null_of(&object, name);
            format!(
                "coalesce({alias}.{quoted}, {mark}::{}) AS {quoted}",
                column.type_name
            )
        };
        let values = columns.iter().map(select).collect::<Vec<_>>().join(", ");
        format!("LATERAL (SELECT {values} FROM {record}) {alias}")
    }

    /// Returns the FROM item `k`. `rows` is SQL for a relation with two columns: a primary key as
    /// JSON, which `k` expands to typed columns, and any value, which becomes `k."audit rest"`.
    /// Without the OFFSET, the planner can choose to scan the table once for each key.
    pub fn keys(&self, rows: &str) -> String {
        let key = self.record("u.key", "k", &self.key);
        format!(
            r#"(SELECT k.*, u.rest AS "audit rest" FROM {rows} u (key, rest), {key} OFFSET 0) k"#
        )
    }

    /// Returns SQL that checks whether row `r` has the key of record `k`.
    pub fn has_key(&self) -> String {
        let test = |name: &String| {
            let type_oid = self.columns[name].base_type;
            let name = quote_ident(name);
            format!(
                "r.{name} {} k.{name}",
                operators::qualified_equal(type_oid, type_oid)
            )
        };
        self.key.iter().map(test).collect::<Vec<_>>().join(" AND ")
    }

    /// Evaluates the SQL expression `value` for each row `r` that has one of the `keys`, as the
    /// current user. `rest` is appended to the query, for example a locking clause. `read` gets the
    /// key's index, and a record with the value in column 2.
    pub fn select(
        &self,
        keys: &[&PackedRow],
        mut value: &str,
        rest: &str,
        read: &mut dyn FnMut(usize, &Record),
    ) {
        if keys.is_empty() {
            return;
        }

        let mut rows = format!("{} r WHERE {}", self.name, self.has_key());
        // After a mass DELETE, the statistics can show the table as empty although the undo has
        // refilled it, and a join would compare each row with each key. So force one lookup per
        // key, unless row-level security may prevent the use of the index.
        if rest.is_empty() && !self.is_row_security_active() {
            rows = format!("LATERAL (SELECT {value} FROM {rows} OFFSET 0) r (value)");
            value = "r.value";
        }
        let from = self.keys(&numbered_elements(keys.len()));
        let sql = format!(r#"SELECT k."audit rest", {value} FROM {from}, {rows} {rest}"#);
        let query = Repeated::new(&sql, keys.len()).unpinned();

        // Build the array of keys inside an SPI connection, so that closing it frees the memory.
        query::connect(|_| {
            let keys = [keys
                .iter()
                .map(|key| self.encode(key, &self.key))
                .collect::<Vec<_>>()
                .into()];
            query::for_each(query, &keys, |row| {
                read(row.value::<i64>(1) as usize - 1, row)
            });
        });
    }

    /// Checks for each key whether the caller sees its row.
    pub fn visible(&self, keys: &[&PackedRow]) -> Vec<bool> {
        let mut is_visible = vec![false; keys.len()];
        self.select(keys, "true", "", &mut |index, _| is_visible[index] = true);
        is_visible
    }

    /// Returns SQL that builds a `jsonb` object from `columns` of row `r`. `value` supplies the SQL
    /// for each column.
    pub fn image(&self, columns: &[String], value: fn(&ImageColumn) -> String) -> String {
        let images = columns.iter().map(|name| &self.columns[name].image);
        let values: Vec<_> = images
            .map(|image| format!("{} AS {}", value(image), image.quoted))
            .collect();
        format!(
            "(SELECT to_jsonb(i.*) FROM (SELECT {}) i)",
            values.join(", ")
        )
    }

    /// Calls `read` with the index of each key whose row exists, and with that row's `columns`.
    /// Runs as the table's owner, so it also finds rows hidden from the caller. `lock` is empty, or
    /// a clause such as `FOR UPDATE`, which locks the rows in key order.
    pub fn each_image(
        &self,
        keys: &[&PackedRow],
        columns: &[String],
        lock: &str,
        read: &mut dyn FnMut(usize, PackedRow),
    ) {
        // The rows are locked as the owner, so any reader of the log could otherwise block them.
        if !lock.is_empty() && !keys.is_empty() {
            guards::require_any_privilege(self.table.oid);
        }

        let key: Vec<_> = self
            .key
            .iter()
            .map(|name| format!("r.{}", quote_ident(name)))
            .collect();
        let order = match lock {
            "" => String::new(),
            _ => format!("ORDER BY {} {lock} OF r", key.join(", ")),
        };

        let mut image = self.image(columns, ImageColumn::logged);
        let described = columns.iter().map(|name| &self.columns[name]);
        let documents = described.filter(|one| one.is_json()).map(|one| &one.image);
        image += &images::json_null_mark(documents);
        RoleSwitch::restricted(self.table.owner)
            .with_settings(&ENTRY_SETTINGS)
            .run(|| {
                self.select(keys, &image, &order, &mut |index, row| {
                    read(
                        index,
                        row.text(2)
                            .as_deref()
                            .and_then(PackedRow::parse)
                            .unwrap_or_default(),
                    )
                })
            });
    }

    /// Returns `columns` of each key's row, or `None` if it does not exist. Reads as the table's
    /// owner. `lock` is empty, or a clause such as `FOR UPDATE`.
    pub fn rows(
        &self,
        keys: &[&PackedRow],
        columns: &[String],
        lock: &str,
    ) -> Vec<Option<PackedRow>> {
        let mut rows = vec![None; keys.len()];
        self.each_image(keys, columns, lock, &mut |index, row| {
            // An undo passes the logged rows as keys. Share the memory of those that are unchanged.
            let logged = keys[index];
            rows[index] = Some(if row == *logged { logged.clone() } else { row })
        });
        rows
    }

    pub fn is_row_security_active(&self) -> bool {
        catalog::is_row_security_active(self.table.oid)
    }
}

/// Returns a FROM item for the elements of the array $1 and their positions. The LIMIT tells a
/// generic plan the array's `length`. It would otherwise expect ten rows, and scan a small table.
pub fn numbered_elements(length: usize) -> String {
    let elements = "pg_catalog.unnest($1) WITH ORDINALITY";
    if length > Repeated::MOST_ROWS {
        return elements.to_owned();
    }
    format!("(SELECT * FROM {elements} LIMIT {length})")
}

/// Returns the `columns` of `table`, and those from which any of them is generated.
pub fn with_generating_columns(table: Oid, columns: &[String]) -> Vec<String> {
    let arguments = [table.into(), columns.to_vec().into()];
    let sources = Snapshot::Latest.run(|| query::values(GENERATED_FROM, &arguments));
    [columns.to_vec(), sources].concat()
}

/// Converts `{"a": "1"}` to `"a"=>"1"`. Images store an `hstore` as a JSON object, which the type's
/// input function does not accept.
fn hstore(pairs: &Map<String, Value>) -> String {
    let quote = |text: &str| format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""));
    let pair = |(key, value): (&String, &Value)| {
        format!(
            "{}=>{}",
            quote(key),
            value.as_str().map_or("NULL".to_owned(), quote)
        )
    };
    pairs.iter().map(pair).collect::<Vec<_>>().join(",")
}
