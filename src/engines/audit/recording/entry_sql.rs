//! Builds the INSERT that writes an entry (a row of an audit log) for each changed row of a table.
//!
//! The mapping gives each log column a [`Source`], such as `key` for `record_id`. Values that
//! differ per row are the INSERT's inputs: key columns, columns that the log copies, and images
//! (the row's audited columns as `jsonb`). For a DELETE from `orders`, the INSERT is roughly:
//!
//! ```sql
//! INSERT INTO audit_log (table_name, record_id, actor_id, old_data)
//! SELECT 'orders', c.p1, $2, c.p2 FROM changed_rows c
//! ```
//!
//! A very large statement writes bulk entries instead, each with arrays of many rows' images.

use super::images::{self, ImageColumn};
use crate::engines::audit::log::Log;
use crate::engines::audit::log::insert_columns::InsertColumn;
use crate::engines::audit::log::note::TableIdentity;
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::key::{HASH_LENGTH, hashed_if};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::pg::OpenRelation;
use crate::pg::catalog::{lookup, quote_ident, quote_literal};
use crate::pg::claims;
use crate::pg::rows::changed_rows::RowSide;
use crate::pg::writer::{self, ServerText};
use crate::settings;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use std::ffi::CStr;

/// The longest key, in bytes, that is stored unchanged in an indexed text column of the log. A
/// longer one is stored as its hash, because it might not fit into a B-tree beside the table name.
const LONG_KEY: usize = 2_500;
/// The column of a log that lists the keys in a bulk entry, so that an index finds the entry.
pub const BULK_IDS: &str = "bulk_record_ids";
const NULL: &str = "NULL";
const ARGUMENTS: usize = 5;
/// The name under which an INSERT reads the inputs of several rows.
pub const ROWS: &CStr = c"changed_rows";

#[derive(Clone, Copy, Default)]
pub struct InsertVariant {
    /// The INSERT writes one entry, and gets its inputs as `$6`, `$7` and so on, instead of reading
    /// `changed_rows`.
    pub is_single_row: bool,
    /// A retention policy is deleting or overwriting the rows, so the entries must not preserve the
    /// removed values.
    pub is_retention: bool,
    /// One entry covers many rows.
    pub is_bulk: bool,
}

/// A value that the INSERT gets for each changed row.
#[derive(PartialEq)]
pub enum Input {
    /// The old or new value of one column, by its index in [`EntrySql::columns`].
    Value(RowSide, usize),
    Image(RowSide, Source),
}

/// Generates the INSERTs for one operation, such as DELETE, on one audited table.
pub struct EntrySql {
    /// The log's quoted name.
    log: String,
    chain_by: Vec<String>,
    /// The columns of the log that the entries fill, each with its source.
    fields: Vec<(InsertColumn, Source)>,
    /// The log's `text[]` column `bulk_record_ids`, if it has one. It is described as an indexed
    /// `text` column, so that each key in it is formatted as in `record_id`.
    bulk_ids: Option<InsertColumn>,
    pub operation: Operation,
    pub table: TableIdentity,
    pub inputs: Vec<Input>,
    /// The table's audited columns, which are those that are neither excluded nor virtual.
    pub columns: Vec<ImageColumn>,
    /// The columns that reference the person who owns the row, such as `author_id`.
    pub owners: Vec<String>,
    is_erasable: bool,
}

/// Returns `$1` to `$5` of each INSERT: the JWT claim `sub` as uuid, as text and as bigint, the
/// database role, and the setting `community_core.audit_context`.
pub fn arguments(
    user: Option<pgrx::Uuid>,
    has_non_uuid_actors: bool,
) -> [DatumWithOid<'static>; ARGUMENTS] {
    let mut buffer = [0; 36];
    let subject = if has_non_uuid_actors && user.is_none() {
        claims::subject()
    } else {
        None
    };
    let text = match user {
        Some(user) => Some(
            &*uuid::Uuid::from_bytes(*user.as_bytes())
                .hyphenated()
                .encode_lower(&mut buffer),
        ),
        None => subject.as_deref(),
    };
    let number = subject.as_ref().and_then(|text| text.parse::<i64>().ok());
    let context = settings::audit_context().as_deref().map(ServerText::new);

    [
        user.into(),
        text.into(),
        number.into(),
        writer::role().into(),
        context.into(),
    ]
}

impl EntrySql {
    pub fn new(
        table: &OpenRelation,
        recording: &Recording,
        owners: &[String],
        log: &Log,
        fields: &[InsertColumn],
        operation: Operation,
    ) -> EntrySql {
        let mapped = |field: &InsertColumn| {
            let source = recording.mapping.get(&field.name)?.clone();
            if matches!(source, Source::Default(_)) && field.has_default {
                return None;
            }
            Some((field.clone(), source))
        };
        let is_bulk_ids = |field: &&InsertColumn| {
            field.name == BULK_IDS
                && field.base_type == pg_sys::TEXTARRAYOID
                && !recording.mapping.contains_key(BULK_IDS)
        };

        let columns = images::columns(table.oid(), recording);
        let mut identity = TableIdentity::of(table);
        // While a partitioned table has lost its primary key, a partition may already have the new
        // one. Keep logging the dropped key, so that all partitions identify rows alike.
        if !recording.dropped_key.is_empty() && lookup::is_partition(table.oid()) {
            identity.key.clone_from(&recording.dropped_key);
        }

        EntrySql {
            inputs: inputs(recording, &identity.key, &columns, operation),
            bulk_ids: fields
                .iter()
                .find(is_bulk_ids)
                .map(InsertColumn::of_elements),
            log: log.name(),
            chain_by: log.spec.chain_by.clone(),
            fields: fields.iter().filter_map(mapped).collect(),
            operation,
            table: identity,
            columns,
            owners: owners.to_vec(),
            is_erasable: recording.erasable,
        }
    }

    pub fn has_actors(&self) -> bool {
        self.fields
            .iter()
            .any(|(_, source)| *source == Source::User)
    }

    /// Checks whether the log stores the acting user in a column that is not a uuid, such as
    /// `actor_id text`.
    pub fn has_non_uuid_actors(&self) -> bool {
        self.fields
            .iter()
            .any(|(field, source)| *source == Source::User && field.base_type != pg_sys::UUIDOID)
    }

    /// Returns a FROM item `r` over the trigger's transition tables: both of them for an UPDATE.
    pub fn all_rows(&self) -> &'static str {
        match self.operation {
            Operation::Insert => "new_rows r",
            Operation::Delete => "old_rows r",
            _ => "(TABLE old_rows UNION ALL TABLE new_rows) r",
        }
    }

    /// Returns the INSERT that writes one entry per changed row.
    pub fn insert(&self, variant: InsertVariant) -> String {
        let values = self
            .fields
            .iter()
            .map(|(field, source)| self.value(field, source, variant));
        let (target, values) = self.target_and_values(values, None);
        if variant.is_single_row {
            format!("INSERT INTO {target} VALUES ({values})")
        } else {
            format!(
                "INSERT INTO {target} SELECT {values} FROM {} c",
                ROWS.to_string_lossy()
            )
        }
    }

    /// Checks whether one entry may cover many rows. Rows that belong to people, or are audited
    /// with `erasable => true`, need an entry each, so that they can be erased separately. So does
    /// a log that stores no image, uses `old.changed` or `new.changed`, or has a NOT NULL column
    /// for the row's key.
    pub fn allows_bulk_entries(&self) -> bool {
        let tells_apart = |(field, source): &(InsertColumn, Source)| {
            matches!(source, Source::OldChanged | Source::NewChanged)
                || *source == Source::Key && !field.is_nullable
        };
        let has_image = |(field, source): &(InsertColumn, Source)| {
            source.is_image() && self.value(field, source, InsertVariant::default()) != NULL
        };
        self.owners.is_empty()
            && !self.is_erasable
            && self.fields.iter().any(has_image)
            && !self.fields.iter().any(tells_apart)
    }

    /// Returns a WITH clause that defines `changed_rows` with the types of the inputs, so that the
    /// INSERT can be tested with EXPLAIN outside a trigger.
    pub fn rows_for_planning(&self, table: &str) -> String {
        let inputs = (1..).zip(&self.inputs).map(|(number, input)| match input {
            Input::Value(_, place) => format!("r.{} AS p{number}", self.columns[*place].quoted),
            Input::Image(..) => format!("NULL::jsonb AS p{number}"),
        });
        let name = ROWS.to_string_lossy();
        let inputs = inputs.collect::<Vec<_>>().join(", ");
        format!("WITH {name} AS MATERIALIZED (SELECT {inputs} FROM ONLY {table} r)")
    }

    /// Returns the INSERT that writes bulk entries of up to `portion` rows each. Rows share an
    /// entry only if they agree in all columns that the log copies, such as `tenant_id`.
    pub fn insert_bulk(&self, variant: InsertVariant, portion: i64) -> String {
        let mut values = Vec::new();
        let mut of_rows = String::new();
        let mut groups = String::new();
        for (field, source) in &self.fields {
            let column = quote_ident(&field.name);
            let value = self.value(field, source, variant);
            if value == NULL || source.is_key() {
                values.push(NULL.to_owned());
            } else if source.is_image() {
                of_rows += &format!("{value} AS {column}, ");
                values.push(format!("to_jsonb(array_agg({column}))"));
            } else if source.column().is_some() {
                of_rows += &format!("{value} AS {column}, ");
                groups += &format!("{column}::text, ");
                values.push(format!("{column}::text"));
            } else {
                values.push(value);
            }
        }

        let bulk_ids = self.bulk_keys().map(|[new, old]| {
            of_rows += &format!("({new})::text AS \"audit key\", ({old})::text AS \"audit old key\", ");
            r#"array_agg("audit key") || array_agg("audit old key") FILTER (WHERE "audit old key" IS NOT NULL)"#
        });

        let (target, values) = self.target_and_values(values.into_iter(), bulk_ids);
        format!(
            "INSERT INTO {target} SELECT {values}
             FROM (SELECT {of_rows} row_number() OVER () / {portion} AS \"audit portion\" FROM {} c) rows
             GROUP BY {groups} \"audit portion\"",
            ROWS.to_string_lossy(),
        )
    }

    /// Returns SQL for a row's key, and for its previous key if an UPDATE changed that. Returns
    /// `None` if the log lacks `bulk_record_ids`, or the table has no audited key.
    fn bulk_keys(&self) -> Option<[String; 2]> {
        let field = self.bulk_ids.as_ref()?;
        let keys = [Source::Key, Source::OldKey]
            .map(|source| self.value(field, &source, InsertVariant::default()));
        (keys[0] != NULL).then_some(keys)
    }

    /// Returns the SQL expression that fills the log column `field` from `source`.
    fn value(&self, field: &InsertColumn, source: &Source, variant: InsertVariant) -> String {
        let row = if self.operation == Operation::Delete {
            RowSide::Old
        } else {
            RowSide::New
        };
        let is_update = self.operation == Operation::Update;

        match source {
            Source::Operation => quote_literal(self.operation.name()),
            Source::Table => quote_literal(&self.table.name),
            Source::Schema => quote_literal(&self.table.schema),
            Source::User => match field.greatest_number() {
                Some(most) => format!("CASE WHEN $3 BETWEEN -{most} AND {most} THEN $3 END"),
                None if field.is_text => "$2".to_owned(),
                None => "$1".to_owned(),
            },
            Source::Role => "$4".to_owned(),
            Source::Transaction if field.base_type == pg_sys::XID8OID => {
                "pg_current_xact_id()".to_owned()
            }
            Source::Transaction => "pg_current_xact_id()::text".to_owned(),
            Source::Context => "$5".to_owned(),
            Source::Default(call) if field.evaluates(call) => call.clone(),
            Source::Default(text) => quote_literal(text),
            _ if self.operation == Operation::Truncate => NULL.to_owned(),
            _ if source.is_image() => match side_of(source, self.operation) {
                Some(side) => self.input(&Input::Image(side, source.clone()), variant),
                None => NULL.to_owned(),
            },
            Source::Key => self.key(field, row, variant),
            Source::OldKey if is_update && !variant.is_retention => {
                format!(
                    "nullif(({})::text, ({})::text)",
                    self.key(field, RowSide::Old, variant),
                    self.key(field, RowSide::New, variant)
                )
            }
            // Copy no column of a row that a retention policy deletes, unless the log column is NOT
            // NULL or selects the entry's hash chain.
            _ if variant.is_retention
                && row == RowSide::Old
                && field.is_nullable
                && !self.chain_by.contains(&field.name) =>
            {
                NULL.to_owned()
            }
            Source::Row(name) => self
                .column(row, name, field, variant)
                .unwrap_or(NULL.to_owned()),
            _ => NULL.to_owned(),
        }
    }

    /// Returns SQL for an input: a parameter such as `$6`, or a column such as `c.p1`.
    fn input(&self, input: &Input, variant: InsertVariant) -> String {
        match self.inputs.iter().position(|own| own == input) {
            Some(place) if variant.is_single_row => format!("${}", ARGUMENTS + place + 1),
            Some(place) => format!("c.p{}", place + 1),
            None => NULL.to_owned(),
        }
    }

    /// Returns SQL for the audited column `name` of `row`. If the log column `into` is nullable and
    /// has a smaller integer type, a value that would overflow it becomes NULL.
    fn column(
        &self,
        row: RowSide,
        name: &str,
        into: &InsertColumn,
        variant: InsertVariant,
    ) -> Option<String> {
        let place = self.columns.iter().position(|column| column.name == name)?;
        let column = &self.columns[place];
        let value = self.input(&Input::Value(row, place), variant);
        if let Some(most) = into.greatest_number()
            && into.is_nullable
            && Some(most) < column.greatest_number
        {
            return Some(format!(
                "CASE WHEN {value} BETWEEN {} AND {most} THEN {value} END",
                -most - 1
            ));
        }
        Some(value)
    }

    /// Returns SQL for the primary key of a row. A key of several columns is a JSON array.
    fn key(&self, field: &InsertColumn, row: RowSide, variant: InsertVariant) -> String {
        let columns: Option<Vec<String>> = self
            .table
            .key
            .iter()
            .map(|name| self.column(row, name, field, variant))
            .collect();
        let key = match &columns.unwrap_or_default()[..] {
            [column] if field.is_json() => format!("to_jsonb({column})"),
            [column] => column.clone(),
            columns @ [_, ..] if field.is_text || field.is_json() => {
                format!("jsonb_build_array({})", columns.join(", "))
            }
            _ => return NULL.to_owned(),
        };

        let may_be_long =
            |column: &ImageColumn| column.is_variable && self.table.key.contains(&column.name);
        let mut limits = Vec::new();
        if field.is_text && field.is_indexed {
            limits.push(format!("octet_length(({key})::text) > {LONG_KEY}"));
        }
        if let Some(length) = field.length.filter(|length| *length >= HASH_LENGTH) {
            limits.push(format!("length(({key})::text) > {length}"));
        }
        if !limits.is_empty() && self.columns.iter().any(may_be_long) {
            hashed_if(&limits.join(" OR "), &key)
        } else {
            key
        }
    }

    /// Returns the log with the INSERT's column list, and the values cast to those columns' types.
    fn target_and_values(
        &self,
        values: impl Iterator<Item = String>,
        bulk_ids: Option<&str>,
    ) -> (String, String) {
        let mut columns: Vec<_> = self
            .fields
            .iter()
            .map(|(field, _)| quote_ident(&field.name))
            .collect();
        let values = values.zip(&self.fields).map(|(value, (field, source))| {
            // An explicit cast to `varchar(n)` cuts a value, whereas its assignment raises 22001.
            // No erasure could find a cut actor or key.
            if field.is_text && (source.is_key() || *source == Source::User) {
                format!("({value})::text")
            } else {
                format!("({value})::{}", field.type_name)
            }
        });
        let values = values.chain(bulk_ids.map(str::to_owned));
        if bulk_ids.is_some() {
            columns.push(BULK_IDS.to_owned());
        }

        let target = format!("{} ({})", self.log, columns.join(", "));
        (target, values.collect::<Vec<_>>().join(", "))
    }
}

fn sides(operation: Operation) -> &'static [RowSide] {
    match operation {
        Operation::Insert => &[RowSide::New],
        Operation::Update => &[RowSide::Old, RowSide::New],
        Operation::Delete => &[RowSide::Old],
        Operation::Truncate => &[],
    }
}

/// Returns whether `source` is an image of the old or of the new row. Returns `None` for other
/// sources, and if the operation lacks that row, as an INSERT lacks an old one.
fn side_of(source: &Source, operation: Operation) -> Option<RowSide> {
    let side = match source {
        Source::Old | Source::OldChanged => RowSide::Old,
        Source::New | Source::NewChanged => RowSide::New,
        _ => return None,
    };
    sides(operation).contains(&side).then_some(side)
}

fn inputs(
    recording: &Recording,
    key: &[String],
    columns: &[ImageColumn],
    operation: Operation,
) -> Vec<Input> {
    let mut inputs = Vec::new();
    for (place, column) in columns.iter().enumerate() {
        let is_copied = |source: &Source| source.column() == Some(&column.name);
        if key.contains(&column.name) || recording.mapping.values().any(is_copied) {
            inputs.extend(
                sides(operation)
                    .iter()
                    .map(|side| Input::Value(*side, place)),
            );
        }
    }

    for source in recording.mapping.values() {
        if let Some(side) = side_of(source, operation) {
            let image = Input::Image(side, source.clone());
            if !inputs.contains(&image) {
                inputs.push(image);
            }
        }
    }
    inputs
}
