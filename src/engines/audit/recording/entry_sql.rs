//! Builds the INSERT that writes audit entries from a statement's transition tables, `old_rows` and `new_rows`.
//! An image is a row's recorded columns as jsonb.

use super::mapping::{self, Field};
use super::{Identity, is_image};
use crate::engines::audit::log::Log;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::claims;
use pgrx::datum::DatumWithOid;
use pgrx::{PgRelation, pg_sys};

/// Size limit in bytes. An entry stores only the hash and length of a larger value.
const LARGE: usize = 1_000_000;
/// The bytes of a key that fit into a B-tree entry beside a table's name. An indexed column gets the hash of a longer one.
const LONG_KEY: usize = 2_500;
/// The characters of a hashed key. A `varchar(n)` that holds them gets the hash of a key that it would cut.
pub const HASH_LENGTH: i32 = 71;
const NULL: &str = "NULL";

pub struct Entries {
    /// The log's quoted name.
    log: String,
    chain_by: Vec<String>,
    /// The columns of the log that the entries fill, each with its source.
    fields: Vec<(Field, String)>,
    operation: &'static str,
    table: Identity,
    /// The recorded columns of the table.
    pub columns: Vec<Column>,
    /// The columns that identify the people to whom the row belongs.
    owners: Vec<String>,
    is_erasable: bool,
}

/// The special cases that a generated INSERT handles.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Variant {
    /// A single changed row. This INSERT starts faster, but writes nothing if the row has a value above `LARGE`.
    pub is_one_small: bool,
    /// Retention removes values, which the entries must not copy.
    pub is_removal: bool,
    /// Some values are recorded as text, because jsonb cannot hold them.
    pub has_unfit_json: bool,
}

/// Returns the arguments of each INSERT: the actor as uuid, text and number, and the texts that jsonb cannot hold.
pub fn arguments(has_other_actors: bool, unfit: Option<Vec<String>>) -> [DatumWithOid<'static>; 4] {
    let user = claims::user();
    let text = has_other_actors
        .then(|| user.map(|user| user.to_string()).or_else(claims::subject))
        .flatten();
    let number = text.as_ref().and_then(|text| text.parse::<i64>().ok());
    [user.into(), text.into(), number.into(), unfit.into()]
}

impl Entries {
    pub fn new(
        table: &PgRelation,
        recording: &Recording,
        owners: &[String],
        log: &Log,
        operation: &'static str,
    ) -> Entries {
        let mapped = |field: Field| {
            let source = recording.mapping.get(&field.name)?.clone();
            (!(source.starts_with("default.") && field.has_default)).then_some((field, source))
        };
        Entries {
            log: log.name(),
            chain_by: log.spec.chain_by.clone(),
            fields: mapping::fields(log)
                .into_iter()
                .filter_map(mapped)
                .collect(),
            operation,
            table: Identity::of(table),
            columns: columns(table, recording),
            owners: owners.to_vec(),
            is_erasable: recording.erasable,
        }
    }

    /// Checks whether the log names actors by something else than uuids.
    pub fn has_other_actors(&self) -> bool {
        self.fields
            .iter()
            .any(|(field, source)| source == "user" && field.base_type != pg_sys::UUIDOID)
    }

    /// Returns SQL for all rows `r` of the transition tables.
    pub fn all_rows(&self) -> &'static str {
        match self.operation {
            "INSERT" => "new_rows r",
            "DELETE" => "old_rows r",
            _ => "(TABLE old_rows UNION ALL TABLE new_rows) r",
        }
    }

    /// Returns the INSERT that writes one entry per changed row.
    pub fn insert(&self, variant: Variant) -> String {
        let values = self
            .fields
            .iter()
            .map(|(field, source)| self.value(field, source, variant));
        format!("{} {}", self.insert_values(values), self.from(variant))
    }

    /// Checks whether one entry can cover many rows. Erasure needs one entry per row. So does a log that stores no whole
    /// image, stores changed columns, or requires the row's key.
    pub fn can_combine(&self) -> bool {
        let tells_apart = |(field, source): &(Field, String)| {
            is_image(source) && source.ends_with(".changed")
                || source == "key" && !field.is_nullable
        };
        let has_image = |(field, source): &(Field, String)| {
            is_image(source) && self.value(field, source, Variant::default()) != NULL
        };
        self.owners.is_empty()
            && !self.is_erasable
            && self.fields.iter().any(has_image)
            && !self.fields.iter().any(tells_apart)
    }

    /// Returns the query for the size of the largest image, roughly.
    pub fn largest_image(&self) -> String {
        let variable = self.columns.iter().filter(|column| column.is_variable);
        let sizes = variable.map(|Column { quoted, .. }| {
            format!(
                " + coalesce(CASE WHEN pg_column_compression(r.{quoted}) IS NULL THEN pg_column_size(r.{quoted})
                                  ELSE octet_length(r.{quoted}::text) END, 0)"
            )
        });
        format!(
            "SELECT max({}::int8{}) FROM {}",
            50 * self.columns.len(),
            sizes.collect::<String>(),
            self.all_rows()
        )
    }

    /// Returns the INSERT that combines up to `portion` rows into one entry, with arrays of images.
    pub fn insert_combined(&self, variant: Variant, portion: i64) -> String {
        let (mut values, mut of_rows, mut groups) = (Vec::new(), String::new(), String::new());
        for (field, source) in &self.fields {
            let (column, value) = (quote_ident(&field.name), self.value(field, source, variant));
            if value == NULL || source == "key" || source == "old.key" {
                values.push(NULL.to_owned());
            } else if is_image(source) {
                of_rows += &format!("{value} AS {column}, ");
                values.push(format!("to_jsonb(array_agg({column}))"));
            } else if source.starts_with("row.") {
                of_rows += &format!("{value} AS {column}, ");
                groups += &format!("{column}::text, ");
                values.push(format!("{column}::text"));
            } else {
                values.push(value);
            }
        }
        format!(
            "{} FROM (SELECT {of_rows} row_number() OVER () / {portion} AS \"audit portion\" {}) rows
             GROUP BY {groups} \"audit portion\"",
            self.insert_values(values.into_iter()),
            self.from(variant),
        )
    }

    fn value(&self, field: &Field, source: &str, variant: Variant) -> String {
        let row = if self.operation == "DELETE" { "o" } else { "n" };
        match (source, source.split_once('.')) {
            ("operation", _) => quote_literal(self.operation),
            ("table", _) => quote_literal(&self.table.name),
            ("schema", _) => quote_literal(&self.table.schema),
            ("user", _) => match field.greatest_number() {
                Some(most) => format!("CASE WHEN $3 BETWEEN -{most} AND {most} THEN $3 END"),
                None if field.is_text => "$2".to_owned(),
                None => "$1".to_owned(),
            },
            ("role", _) => {
                "coalesce(nullif(current_setting('role'), 'none'), session_user)".to_owned()
            }
            ("transaction", _) => "pg_current_xact_id()::text".to_owned(),
            ("context", _) => {
                "nullif(current_setting('community_core.audit_context'), '')".to_owned()
            }
            (_, Some(("default", call))) if field.evaluates(call) => call.to_owned(),
            (_, Some(("default", text))) => quote_literal(text),
            _ if self.operation == "TRUNCATE" => NULL.to_owned(),
            ("old" | "old.changed", _) => self.old_image(source == "old", variant),
            ("new.changed", _) if self.operation == "UPDATE" => {
                image_part("n", &self.is_changed("o"))
            }
            ("new" | "new.changed", _) if row == "n" => "n.\"audit image\"".to_owned(),
            ("key", _) => self.key(field, row),
            ("old.key", _) if self.operation == "UPDATE" && !variant.is_removal => {
                format!(
                    "nullif(({})::text, ({})::text)",
                    self.key(field, "o"),
                    self.key(field, "n")
                )
            }
            _ if variant.is_removal
                && row == "o"
                && field.is_nullable
                && !self.chain_by.contains(&field.name) =>
            {
                NULL.to_owned()
            }
            (_, Some(("row", name))) => self.column(row, name, field).unwrap_or(NULL.to_owned()),
            _ => NULL.to_owned(),
        }
    }

    /// Returns SQL for a column of a row. An integer that is too large for the nullable field `into` is NULL.
    fn column(&self, row: &str, name: &str, into: &Field) -> Option<String> {
        let column = self.columns.iter().find(|column| column.name == name)?;
        let value = format!("{row}.{}", column.quoted);
        let most = into.greatest_number().filter(|_| into.is_nullable);
        Some(
            match most.filter(|most| Some(*most) < column.greatest_number) {
                Some(most) => format!(
                    "CASE WHEN {value} BETWEEN {} AND {most} THEN {value} END",
                    -most - 1
                ),
                None => value,
            },
        )
    }

    /// Returns SQL for the primary key of a row. A key of several columns is a JSON array.
    fn key(&self, field: &Field, row: &str) -> String {
        let columns: Option<Vec<String>> = self
            .table
            .key
            .iter()
            .map(|name| self.column(row, name, field))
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
            |column: &Column| column.is_variable && self.table.key.contains(&column.name);
        let mut limits = Vec::new();
        if field.is_text && field.is_indexed {
            limits.push(format!("octet_length(({key})::text) > {LONG_KEY}"));
        }
        if let Some(length) = field.length.filter(|length| *length >= HASH_LENGTH) {
            limits.push(format!("length(({key})::text) > {length}"));
        }
        match !limits.is_empty() && self.columns.iter().any(may_be_long) {
            true => hashed_if(&limits.join(" OR "), &key),
            false => key,
        }
    }

    fn old_image(&self, is_whole: bool, variant: Variant) -> String {
        let is_kept = "e.value = n.\"audit image\" -> e.key";
        match (self.operation, variant.is_removal, is_whole) {
            ("INSERT", ..) => NULL.to_owned(),
            ("DELETE", true, _) => image_part("o", &is_among(&self.table.key)),
            ("UPDATE", true, true) => image_part("o", is_kept),
            ("UPDATE", true, false) => {
                image_part("o", &format!("{is_kept} AND {}", is_among(&self.owners)))
            }
            ("UPDATE", false, false) => image_part("o", &self.is_changed("n")),
            _ => "o.\"audit image\"".to_owned(),
        }
    }

    /// Counts the owner columns as changed, so that erasure finds the person's entries.
    fn is_changed(&self, other: &str) -> String {
        format!(
            "e.value IS DISTINCT FROM {other}.\"audit image\" -> e.key OR {}",
            is_among(&self.owners)
        )
    }

    /// Returns the FROM clause for the changed rows, with the aliases `o` (old) and `n` (new).
    fn from(&self, variant: Variant) -> String {
        // Both transition tables of an UPDATE have the rows in the same order.
        let place = match (self.operation, variant.is_one_small) {
            ("UPDATE", false) => "row_number() OVER ()",
            _ => "1",
        };
        let [old, new] =
            ["old_rows", "new_rows"].map(|table| images(table, &self.columns, place, variant));
        match self.operation {
            "INSERT" => format!("FROM {new} n"),
            "DELETE" => format!("FROM {old} o"),
            "UPDATE" => format!(
                "FROM {old} o JOIN {new} n USING (\"audit place\") WHERE o.\"audit row\" *<> n.\"audit row\"
                 ORDER BY \"audit place\""
            ),
            _ => String::new(),
        }
    }

    fn insert_values(&self, values: impl Iterator<Item = String>) -> String {
        let columns = Vec::from_iter(
            self.fields
                .iter()
                .map(|(field, _)| quote_ident(&field.name)),
        );
        let values = values
            .zip(&self.fields)
            .map(|(value, (field, _))| format!("({value})::{}", field.type_name));
        format!(
            "INSERT INTO {} ({}) SELECT {}",
            self.log,
            columns.join(", "),
            Vec::from_iter(values).join(", ")
        )
    }
}

/// Returns SQL for a key as text, or for its hash if the condition holds.
pub fn hashed_if(is_long: &str, key: &str) -> String {
    format!(
        "CASE WHEN {is_long}
              THEN 'sha256:' || encode(sha256(convert_to(({key})::text, 'UTF8')), 'hex') ELSE ({key})::text END"
    )
}

/// Returns SQL for the pairs `e` of a row's image that meet the condition.
fn image_part(row: &str, condition: &str) -> String {
    format!(
        "(SELECT jsonb_object_agg(e.key, e.value) FROM jsonb_each({row}.\"audit image\") e WHERE {condition})"
    )
}

fn is_among(names: &[String]) -> String {
    let names = Vec::from_iter(names.iter().map(|name| quote_literal(name)));
    format!("e.key = ANY (ARRAY[{}]::text[])", names.join(", "))
}

/// Lists the columns of table $1 in jsonb key order, which saves `to_jsonb` a sort.
const COLUMNS: &str = "
SELECT a.attname::text, CASE
    WHEN t.typlen > 0 OR a.atttypmod > 0 OR t.typname IN ('numeric', 'name') THEN NULL
    WHEN t.typname IN ('text', 'varchar', 'bytea') THEN format('octet_length(r.%I)', a.attname)
    ELSE format('pg_column_size(r.%I)', a.attname) END,
    CASE t.typname WHEN 'bytea' THEN format('r.%I', a.attname)
    ELSE format('convert_to(r.%I::text, ''UTF8'')', a.attname) END,
    t.typlen < 0,
    (WITH RECURSIVE parts (type) AS (
         SELECT t.oid UNION
         SELECT part FROM parts, unnest((
             SELECT ARRAY[p.typelem, p.typbasetype] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = p.typrelid)
             FROM pg_type p WHERE p.oid = parts.type)) part)
     SELECT format_type(t.oid, NULL) FROM parts WHERE type = 'json'::regtype),
    t.oid
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY octet_length(a.attname), a.attname";

pub struct Column {
    name: String,
    pub quoted: String,
    /// SQL over row `r` for the value's size, unless the type limits it, and for the bytes to hash.
    size: Option<String>,
    bytes: String,
    is_variable: bool,
    greatest_number: Option<i64>,
    /// The column's type, if it is or contains `json`.
    pub json_type: Option<String>,
}

impl Column {
    /// Returns SQL that checks whether the value of row `r` is recorded as its hash.
    pub fn is_large(&self) -> String {
        format!("{} > {LARGE}", self.size.as_deref().unwrap_or("0"))
    }
}

/// Returns the recorded columns of the table.
fn columns(table: &PgRelation, recording: &Recording) -> Vec<Column> {
    let mut columns = catalog::rows(COLUMNS, &[table.oid().into()], |row| {
        let name: String = row.get(1)?.unwrap_or_default();
        Ok(Column {
            quoted: quote_ident(&name),
            name,
            size: row.get(2)?,
            bytes: row.get(3)?.unwrap_or_default(),
            is_variable: row.get(4)?.unwrap_or_default(),
            json_type: row.get(5)?,
            greatest_number: row
                .get(6)?
                .map(catalog::base_type)
                .and_then(mapping::greatest_number),
        })
    });
    columns.retain(|column| {
        !recording.exclude.contains(&column.name) && !recording.absent.contains(&column.name)
    });
    columns
}

/// Returns a subquery that adds an image to each row of a transition table.
fn images(transition_table: &str, columns: &[Column], place: &str, variant: Variant) -> String {
    let whole = Vec::from_iter(columns.iter().map(|column| format!("r.{}", column.quoted)));
    let short = columns.iter().map(|column| {
        let Column { quoted, bytes, .. } = column;
        if column.size.is_none() {
            return format!("r.{quoted}");
        }
        let as_text = match variant.has_unfit_json && column.json_type.is_some() {
            true => format!("WHEN r.{quoted}::text IN (SELECT unnest($4)) THEN to_jsonb(r.{quoted}::text)"),
            false => String::new(),
        };
        format!(
            "CASE WHEN {} THEN jsonb_build_object('sha256', encode(sha256({bytes}), 'hex'), 'length', octet_length({bytes}))
                  {as_text} ELSE to_jsonb(r.{quoted}) END AS {quoted}",
            column.is_large(),
        )
    });
    let (whole, short) = (whole.join(", "), Vec::from_iter(short).join(", "));
    let sizes = Vec::from_iter(
        columns
            .iter()
            .filter_map(|column| column.size.as_deref())
            .chain(["0"]),
    );
    let is_large = format!("greatest({}) > {LARGE}", sizes.join(", "));
    let (is_shortened, is_left_out) = match variant {
        _ if variant.has_unfit_json => ("true", "false"),
        _ if variant.is_one_small => ("false", is_large.as_str()),
        _ => (is_large.as_str(), "false"),
    };
    format!(
        r#"(SELECT r.*, CASE WHEN {is_shortened} THEN to_jsonb("audit short") ELSE to_jsonb("audit whole") END AS "audit image",
                   "audit whole" AS "audit row", {place} AS "audit place"
            FROM {transition_table} r, LATERAL (SELECT {whole}) "audit whole", LATERAL (SELECT {short}) "audit short"
            WHERE NOT {is_left_out})"#
    )
}
