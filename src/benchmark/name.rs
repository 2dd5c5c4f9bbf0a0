//! The name of a benchmark, and the names of its tables and view.

use crate::pg::catalog::{self, quote_ident};
use crate::pg::{record::Record, statement::each_row};
use crate::{error, pg};
use pgrx::prelude::*;
use pgrx::{PgRelation, datum::DatumWithOid};

/// The longest name made from it is `benchmark_<name>_<event>`, which must have at most 63 bytes.
const LONGEST: usize = 40;

/// The relations beside the view: `<name>_people` and so on.
pub const TABLES: [&str; 7] = [
    "benchmark",
    "people",
    "blocks",
    "groups",
    "memory",
    "queue",
    "withdrawn",
];
pub const SOURCE: &str = "source";

/// The fewest people of a figure.
const K: &str = "greatest(k, current_setting('community_core.min_k')::bigint)";
/// People whose figures were published rest this long before they enter a new block.
const MEMORY: &str = "interval '30 days'";
/// The person in the table `memory`.
const HASH: &str = "md5((SELECT salt FROM <benchmark>)::text || subject::text)::uuid";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name {
    pub schema: String,
    pub table: String,
}

impl Name {
    /// Reads `name` or `schema.name` as SQL does.
    pub fn parse(text: &str) -> (Option<String>, String) {
        let parts: Vec<Vec<String>> = catalog::values("SELECT parse_ident($1)", &[text.into()]);
        let mut parts = parts.into_iter().flatten().rev();
        let (table, schema) = (parts.next().unwrap_or_default(), parts.next());
        if table.len() > LONGEST || parts.next().is_some() {
            let wanted = format!("name or schema.name, the name with at most {LONGEST} bytes");
            error::raise(error::benchmark::bad_argument("name", text, &wanted));
        }
        (schema, table)
    }

    /// Finds a benchmark, without a schema along the search path.
    pub fn find(text: &str) -> Name {
        let (schema, table) = Name::parse(text);
        let schemas = schema.map_or_else(search_path, |schema| vec![schema]);
        let names = schemas.into_iter().map(|schema| Name {
            schema,
            table: table.clone(),
        });
        let mut found = names.filter(|name| name.oid("benchmark").is_some());
        found
            .next()
            .unwrap_or_else(|| error::raise(error::benchmark::no_such_benchmark(text)))
    }

    /// The view that is read, as SQL writes its name.
    pub fn view(&self) -> String {
        format!("{}.{}", quote_ident(&self.schema), quote_ident(&self.table))
    }

    /// Replaces each `<part>` of a statement by the benchmark's relation of that name, for example `<people>` by
    /// `founders.irs_people`, and the other words in angle brackets by their expressions.
    pub fn sql(&self, statement: &str) -> String {
        let schema = quote_ident(&self.schema);
        let statement = statement.replace("<changed>", "($1 IS NULL OR subject = ANY ($1))");
        let statement = statement.replace("<k>", K).replace("<hash>", HASH);
        let statement = statement.replace("<memory_of>", MEMORY);
        let statement = statement.replace("<view>", &self.view());
        TABLES.iter().chain([&SOURCE]).fold(statement, |sql, part| {
            let relation = quote_ident(&format!("{}_{part}", self.table));
            sql.replace(&format!("<{part}>"), &format!("{schema}.{relation}"))
        })
    }

    /// Runs a statement about the benchmark's tables, and returns what `read` makes of each row.
    pub fn rows<T>(&self, sql: &str, with: &[DatumWithOid], read: impl Fn(&Record) -> T) -> Vec<T> {
        let mut rows = Vec::new();
        each_row(&self.sql(sql), with, |row| rows.push(read(row)));
        rows
    }

    /// The OID of a part; "" is the view.
    pub fn oid(&self, part: &str) -> Option<pg_sys::Oid> {
        let underscore = if part.is_empty() { "" } else { "_" };
        catalog::find(&self.schema, &format!("{}{underscore}{part}", self.table))
    }

    pub fn tables(&self) -> impl Iterator<Item = pg_sys::Oid> {
        TABLES.iter().filter_map(|part| self.oid(part))
    }

    /// The table with the definition. Its owner is the role that the benchmark acts as.
    pub fn definition(&self) -> PgRelation {
        let missing = || error::raise(error::benchmark::no_such_benchmark(&self.view()));
        let table = self.oid("benchmark").unwrap_or_else(missing);
        catalog::open_table(table, pg_sys::AccessShareLock as pg_sys::LOCKMODE)
    }

    /// Runs `work` as the owner, in a restricted context.
    pub fn as_owner<T>(&self, work: impl FnOnce() -> T) -> T {
        let owner = catalog::owner(&self.definition());
        pg::context::as_role_restricted(owner, || with_settings(work))
    }
}

/// Runs `work` with settings under which the text of a dimension does not depend on the session.
pub fn with_settings<T>(work: impl FnOnce() -> T) -> T {
    pg::context::with_settings(&SETTINGS, work)
}

const SETTINGS: [(&std::ffi::CStr, &str); 9] = [
    pg::context::SAFE_SEARCH_PATH,
    (c"TimeZone", "UTC"),
    (c"DateStyle", "ISO"),
    (c"IntervalStyle", "iso_8601"),
    (c"bytea_output", "hex"),
    (c"extra_float_digits", "1"),
    (c"array_nulls", "on"),
    // Compiling takes longer than a refresh, and rows from parallel workers cost less than the planner believes.
    (c"jit", "off"),
    (c"parallel_tuple_cost", "0"),
];

fn search_path() -> Vec<String> {
    let schemas = "SELECT pg_catalog.current_schemas(false)::pg_catalog.text[]";
    let mut path = Vec::new();
    each_row(schemas, &[], |row| path = row.value(1));
    path
}
