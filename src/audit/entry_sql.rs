//! Builds the INSERT that writes audit entries from a statement's transition tables, `old_rows` and `new_rows`.
//! An image is a row's recorded columns as jsonb.

use super::log::Log;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::spec::Recording;
use pgrx::PgRelation;

/// Size limit in bytes. An entry stores only the hash and length of a larger value.
const LARGE: usize = 1_000_000;

pub struct Entries {
    /// The log's quoted name.
    log: String,
    fields: Vec<Field>,
    operation: String,
    /// The recorded columns of the table.
    columns: Vec<Column>,
    /// The columns that identify the people to whom the row belongs.
    owners: Vec<String>,
}

/// The rows that a generated INSERT can record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Rows {
    Any,
    /// A single changed row. This INSERT starts faster, but writes nothing if the row has a value above `LARGE`.
    OneSmall,
}

/// A column of the log that the entries fill.
struct Field {
    column: String,
    type_name: String,
    is_nullable: bool,
    source: Source,
    value: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    /// The same for every row of the statement.
    Statement,
    Key,
    /// A column of the row.
    Column,
    /// The row as jsonb.
    Image,
    /// The columns of the row that changed.
    Changes,
}

impl Entries {
    pub fn new(
        table: &PgRelation,
        recording: &Recording,
        owners: &[String],
        log: &Log,
        operation: &str,
    ) -> Entries {
        let columns = columns(table, &recording.exclude);
        let key = catalog::single_primary_key(table);
        let row = if operation == "DELETE" { "o" } else { "n" };
        let column = |name: &str| match columns.iter().any(|column| column.name == name) {
            true if operation != "TRUNCATE" => format!("{row}.{}", quote_ident(name)),
            _ => "NULL".to_owned(),
        };
        let image = |alias: &str| match operation {
            "UPDATE" => format!("{alias}.\"audit image\""),
            "INSERT" | "DELETE" if alias == row => format!("{alias}.\"audit image\""),
            _ => "NULL".to_owned(),
        };
        let changes = |alias: &str, other: &str| match operation {
            // Keeps the owner columns even if they are unchanged, so that erasure finds the person's entries.
            "UPDATE" => format!(
                "(SELECT jsonb_object_agg(key, value) FROM jsonb_each({})
                  WHERE value IS DISTINCT FROM {} -> key OR key = ANY ({}))",
                image(alias),
                image(other),
                quote_literal(&format!("{{{}}}", owners.join(",")))
            ),
            _ => image(alias),
        };
        let value = |source: &str| match source {
            "operation" => (Source::Statement, quote_literal(operation)),
            "table" => (Source::Statement, quote_literal(table.name())),
            "schema" => (Source::Statement, quote_literal(table.namespace())),
            "user" => (Source::Statement, "$1".to_owned()),
            "role" => (Source::Statement, ROLE.to_owned()),
            "old" => (Source::Image, image("o")),
            "new" => (Source::Image, image("n")),
            "old.changed" => (Source::Changes, changes("o", "n")),
            "new.changed" => (Source::Changes, changes("n", "o")),
            "key" => (
                Source::Key,
                key.as_deref().map_or("NULL".to_owned(), column),
            ),
            _ => (
                Source::Column,
                column(source.strip_prefix("row.").unwrap_or_default()),
            ),
        };
        let fields = catalog::rows(FIELDS, &[log.table.into()], |row| {
            let column = row.get::<String>(1)?.unwrap_or_default();
            let (type_name, is_nullable) = (row.get::<String>(2)?, row.get::<bool>(3)?);
            Ok(recording.mapping.get(&column).map(|source| {
                let (source, value) = value(source);
                Field {
                    column: quote_ident(&column),
                    type_name: type_name.unwrap_or_default(),
                    is_nullable: is_nullable == Some(true),
                    source,
                    value,
                }
            }))
        });
        Entries {
            log: log.name(),
            fields: fields.into_iter().flatten().collect(),
            operation: operation.to_owned(),
            columns,
            owners: owners.to_vec(),
        }
    }

    /// Returns the INSERT that writes one entry per changed row. $1 is the id of the request's person.
    pub fn insert(&self, rows: Rows) -> String {
        let values = self.fields.iter().map(|field| field.value.clone());
        format!("{} {}", self.insert_values(values), self.from(rows))
    }

    /// Returns the INSERT that combines up to 10,000 rows into one entry, with arrays of images.
    ///
    /// Returns None if rows belong to people, because erasure needs one entry per row. Also returns None if the log
    /// stores no whole image, stores changed columns, or requires the row's key.
    pub fn insert_many(&self) -> Option<String> {
        let tells_apart = |field: &Field| {
            field.source == Source::Changes || field.source == Source::Key && !field.is_nullable
        };
        let is_image = |field: &Field| field.source == Source::Image && field.value != "NULL";
        if !self.owners.is_empty()
            || !self.fields.iter().any(is_image)
            || self.fields.iter().any(tells_apart)
        {
            return None;
        }
        let values = self.fields.iter().map(|field| match field.source {
            Source::Image if is_image(field) => format!("jsonb_agg({})", field.column),
            Source::Column => format!("(array_agg({}))[1]", field.column),
            Source::Key => "NULL".to_owned(),
            _ => field.value.clone(),
        });
        let is_of_row = |field: &&Field| field.source == Source::Column || is_image(field);
        let rows = self.fields.iter().filter(is_of_row);
        let rows = rows.map(|field| format!("{} AS {}, ", field.value, field.column));
        let groups = self
            .fields
            .iter()
            .filter(|field| field.source == Source::Column);
        let groups = groups.map(|field| format!("{}::text, ", field.column));
        Some(format!(
            "{} FROM (SELECT {} row_number() OVER () / 10000 AS \"audit portion\" {}) rows
             GROUP BY {} \"audit portion\"",
            self.insert_values(values),
            rows.collect::<String>(),
            self.from(Rows::Any),
            groups.collect::<String>(),
        ))
    }

    /// Returns the FROM clause for the changed rows, with the aliases `o` (old) and `n` (new).
    fn from(&self, rows: Rows) -> String {
        // Both transition tables of an UPDATE have the rows in the same order.
        let place = match (self.operation.as_str(), rows) {
            ("UPDATE", Rows::Any) => "row_number() OVER ()",
            _ => "1",
        };
        let [old, new] =
            ["old_rows", "new_rows"].map(|table| images(table, &self.columns, place, rows));
        match self.operation.as_str() {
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
        let columns: Vec<&str> = self
            .fields
            .iter()
            .map(|field| field.column.as_str())
            .collect();
        let values = values.zip(&self.fields);
        let values = values.map(|(value, field)| format!("({value})::{}", field.type_name));
        format!(
            "INSERT INTO {} ({}) SELECT {}",
            self.log,
            columns.join(", "),
            values.collect::<Vec<_>>().join(", ")
        )
    }
}

const ROLE: &str = "coalesce(nullif(current_setting('role'), 'none'), session_user)";

const FIELDS: &str = "
SELECT attname::text, format_type(atttypid, atttypmod), NOT attnotnull
FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum";

/// Lists the columns of table $1 in jsonb key order, which saves `to_jsonb` a sort. Each has two SQL expressions
/// over row `r`: the value's size (NULL for types of limited size), and the bytes to hash.
const COLUMNS: &str = "
SELECT a.attname::text, CASE
    WHEN t.typlen > 0 OR a.atttypmod > 0 OR t.typname IN ('numeric', 'name') THEN NULL
    WHEN t.typname IN ('text', 'varchar', 'bytea') THEN format('octet_length(r.%I)', a.attname)
    ELSE format('pg_column_size(r.%I)', a.attname) END,
    CASE t.typname WHEN 'bytea' THEN format('r.%I', a.attname)
    ELSE format('convert_to(r.%I::text, ''UTF8'')', a.attname) END
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY octet_length(a.attname), a.attname";

struct Column {
    name: String,
    size: Option<String>,
    bytes: String,
}

/// Returns the recorded columns of the table.
fn columns(table: &PgRelation, exclude: &[String]) -> Vec<Column> {
    let columns = catalog::rows(COLUMNS, &[table.oid().into()], |row| {
        Ok(Column {
            name: row.get(1)?.unwrap_or_default(),
            size: row.get(2)?,
            bytes: row.get(3)?.unwrap_or_default(),
        })
    });
    columns
        .into_iter()
        .filter(|column| !exclude.contains(&column.name))
        .collect()
}

/// Returns a subquery that adds an image to each row of a transition table.
/// `Rows::Any` replaces a large value with its hash and length. `Rows::OneSmall` skips a row with such a value.
fn images(transition_table: &str, columns: &[Column], place: &str, rows: Rows) -> String {
    let name = |column: &Column| format!("r.{}", quote_ident(&column.name));
    let whole: Vec<String> = columns.iter().map(name).collect();
    let sizes: Vec<&str> = columns
        .iter()
        .filter_map(|column| column.size.as_deref())
        .chain(["0"])
        .collect();
    let short = columns.iter().map(|column| match &column.size {
        None => name(column),
        Some(size) => format!(
            "CASE WHEN {size} > {LARGE} THEN jsonb_build_object('sha256', encode(sha256({bytes}), 'hex'),
             'length', octet_length({bytes})) ELSE to_jsonb({}) END AS {}",
            name(column),
            quote_ident(&column.name),
            bytes = column.bytes,
        ),
    });
    let (whole, short) = (whole.join(", "), short.collect::<Vec<_>>().join(", "));
    let is_large = format!("greatest({}) > {LARGE}", sizes.join(", "));
    let (is_shortened, is_left_out) = match rows {
        Rows::Any => (is_large.as_str(), "false"),
        Rows::OneSmall => ("false", is_large.as_str()),
    };
    format!(
        "(SELECT r.*, CASE WHEN {is_shortened} THEN to_jsonb(short) ELSE to_jsonb(whole) END AS \"audit image\",
                 whole AS \"audit row\", {place} AS \"audit place\"
          FROM {transition_table} r, LATERAL (SELECT {whole}) whole, LATERAL (SELECT {short}) short WHERE NOT {is_left_out})"
    )
}
