//! Creates a benchmark: its tables, its definition, its triggers, and the view that readers use.

use super::figures;
use super::name::{Name, SOURCE, TABLES, with_settings};
use super::triggers::{self, Watched};
use crate::pg::catalog::{self, quote_ident, quote_literal, run};
use crate::pg::context::as_role_restricted;
use crate::pg::side_table;
use crate::spec::Holds;
use crate::{error, settings};
use pgrx::prelude::*;
use std::collections::BTreeMap;

/// More dimensions would mean more than sixteen groups around each person.
const MOST_DIMENSIONS: usize = 4;

pub struct Definition<'a> {
    pub name: &'a str,
    pub source: &'a str,
    pub dimensions: Vec<String>,
    pub category: &'a str,
    pub k: i32,
    pub consent: Option<pg_sys::Oid>,
    /// The column with the person's id, by table.
    pub watch: Option<BTreeMap<String, String>>,
    pub minimum: Option<f64>,
    pub maximum: Option<f64>,
    pub band: i32,
}

impl Definition<'_> {
    /// Returns to what the values of a bounded measure are rounded.
    fn step(&self) -> Option<f64> {
        Some(figures::step(self.minimum?, self.maximum?))
    }
}

pub fn create(definition: &Definition) {
    check(definition);
    let (schema, table) = Name::parse(definition.name);
    let consent = definition.consent.unwrap_or_else(|| {
        let schema = schema.iter().map(|schema| quote_ident(schema) + ".");
        find_table(&(schema.collect::<String>() + "consent_preferences"))
            .unwrap_or_else(|| error::raise(error::benchmark::no_consent_table(&table)))
    });
    let tables = watched(definition, consent);
    let home = &tables[0].schema;
    let name = Name {
        schema: schema.unwrap_or_else(|| home.clone()),
        table,
    };
    as_role_restricted(tables[0].owner, || {
        let types = source_types(definition, &name);
        let exists = name.oid("benchmark").is_some();
        with_settings(|| {
            if !exists {
                run(&name.sql(include_str!("tables.sql")));
            }
            define(definition, &name);
        });
        let source = || name.oid(SOURCE).and_then(view_text);
        let former = source();
        // The author's search path applies to the source and to nothing else.
        create_source(definition, &name, &tables[0].table, types[2]);
        let is_new = source() != former;
        with_settings(|| {
            keep_private(&name);
            if is_new {
                // The next refresh reads everything again.
                run(&name.sql("INSERT INTO <queue> VALUES (NULL)"));
            }
            if triggers::create(definition.category, &name, &tables) && exists {
                // People may have withdrawn while a trigger was missing.
                run(&name.sql("INSERT INTO <withdrawn> VALUES (NULL)"));
            }
            create_view(&name, &definition.dimensions, &types[3..]);
        });
    });
    if name.schema == *home {
        for part in name.tables() {
            side_table::bind(part, consent);
        }
    }
}

pub fn refuse(argument: &str, value: &dyn ToString, wanted: &str) -> ! {
    let value = value.to_string();
    error::raise(error::benchmark::bad_argument(argument, &value, wanted))
}

fn check(definition: &Definition) {
    let (k, min_k) = (definition.k, settings::min_k());
    if k < min_k {
        error::raise(error::benchmark::below_min_k(k, min_k));
    }
    let dimensions = &definition.dimensions;
    if dimensions.len() > MOST_DIMENSIONS {
        refuse("dimensions", &dimensions.join(", "), "at most 4 dimensions");
    }
    if definition.band < 1 {
        refuse("band", &definition.band, "1 or more");
    }
    match (definition.minimum, definition.maximum) {
        (None, None) => {}
        (Some(minimum), Some(maximum)) if minimum < maximum => {}
        (minimum, _) => {
            let value = minimum.map_or("NULL".to_owned(), |minimum| minimum.to_string());
            let wanted = "both minimum and maximum, the smaller first, or neither";
            refuse("minimum", &value, wanted);
        }
    }
}

/// Finds a table along the caller's search path.
fn find_table(name: &str) -> Option<pg_sys::Oid> {
    let find = "SELECT pg_catalog.to_regclass($1)::pg_catalog.oid";
    Spi::get_one_with_args(find, &[name.into()]).unwrap_or_else(|failure| error::spi(failure))
}

/// Returns the consent table and the tables that `watch` names.
fn watched(definition: &Definition, consent: pg_sys::Oid) -> Vec<Watched> {
    let open = |table| {
        let table = catalog::open_table(table, pg_sys::AccessShareLock as pg_sys::LOCKMODE);
        catalog::require_owner(&table);
        table
    };
    let consent = open(consent);
    let mut tables = vec![Watched::new(&consent, "user_id", Holds::Consent)];
    for (name, subject) in definition.watch.iter().flatten() {
        let missing = || error::raise(error::benchmark::no_such_table(name));
        let table = open(find_table(name).unwrap_or_else(missing));
        if catalog::owner(&table) != catalog::owner(&consent) {
            let names = [&table, &consent].map(catalog::qualified_name);
            error::raise(error::benchmark::other_owner(&names[0], &names[1]));
        }
        let found = catalog::column(&table, subject).type_oid;
        require_type(name, subject, found, pg_sys::UUIDOID);
        let mut dimensions = definition.dimensions.iter();
        let holds = match dimensions.any(|column| catalog::has_column(&table, column)) {
            true => Holds::Group,
            false => Holds::Value,
        };
        tables.push(Watched::new(&table, subject, holds));
    }
    tables
}

fn require_type(table: &str, column: &str, found: pg_sys::Oid, wanted: pg_sys::Oid) {
    if found != wanted {
        let [found, wanted] = [found, wanted].map(|oid| catalog::type_name(oid, -1));
        error::raise(error::benchmark::wrong_type(table, column, &found, &wanted));
    }
}

/// Checks the columns of the source, and returns their types: subject, time, value, then the dimensions.
fn source_types(definition: &Definition, name: &Name) -> Vec<pg_sys::Oid> {
    let fixed = ["subject", "observed_at", "value"].into_iter();
    let dimensions = definition.dimensions.iter().map(String::as_str);
    let columns: Vec<String> = fixed.chain(dimensions).map(quote_ident).collect();
    let (list, source) = (columns.join(", "), definition.source);
    let statement = format!("SELECT {list} FROM (\n{source}\n) AS source LIMIT 0");
    let types = Spi::connect(|client| {
        let rows = client.select(&statement, None, &[])?;
        let types = (1..=columns.len()).map(|column| Ok(rows.column_type_oid(column)?.value()));
        types.collect::<pgrx::spi::Result<Vec<pg_sys::Oid>>>()
    })
    .unwrap_or_else(|failure| error::spi(failure));
    let source = format!("the source of benchmark {}", name.view());
    require_type(&source, "subject", types[0], pg_sys::UUIDOID);
    require_type(&source, "observed_at", types[1], pg_sys::TIMESTAMPTZOID);
    let is_number = "SELECT typcategory = 'N' FROM pg_type WHERE oid = $1";
    if catalog::values::<bool>(is_number, &[types[2].into()]) != [true] {
        require_type(&source, "value", types[2], pg_sys::NUMERICOID);
    }
    types
}

/// Creates `<name>_source`, the values of people who consent. A view, so that PostgreSQL resolves every name and
/// operator once, follows renames and dumps it.
fn create_source(definition: &Definition, name: &Name, consent: &str, value_type: pg_sys::Oid) {
    let dimensions = definition.dimensions.iter().map(|dimension| {
        // A longer text could break an index, and with it every refresh.
        format!(
            "CASE WHEN pg_catalog.octet_length(source.{0}::text) OPERATOR(pg_catalog.<=) 256 THEN source.{0}::text END",
            quote_ident(dimension)
        )
    });
    // A numeric that is too large or too small for float8 must not stop the refresh. Integers compare faster as float8.
    let rounded = "pg_catalog.round(source.value::pg_catalog.numeric, 40)::pg_catalog.float8";
    let (number, value) = match value_type {
        pg_sys::INT2OID | pg_sys::INT4OID => ("float8", "source.value::pg_catalog.float8"),
        _ => ("numeric", rounded),
    };
    let bucket = match definition.step() {
        Some(step) => format!(
            "pg_catalog.round({value} OPERATOR(pg_catalog./) '{step}') OPERATOR(pg_catalog.*) '{step}'"
        ),
        None => format!("pg_catalog.to_char({value}, '9.9EEEE')::pg_catalog.float8"),
    };
    // The planner believes that few values lie between two bounds, and that nearly all are not NULL.
    Spi::run(&format!(
        "CREATE OR REPLACE VIEW {view} AS
         SELECT source.subject, {value} AS value, {bucket} AS bucket, source.observed_at,
                ARRAY[{dimensions}]::pg_catalog.text[] AS dimensions
         FROM (\n{source}\n) AS source
         WHERE source.subject IS NOT NULL
           AND CASE WHEN source.value::pg_catalog.{number} OPERATOR(pg_catalog.>=) '{minimum}'::pg_catalog.{number}
                     AND source.value::pg_catalog.{number} OPERATOR(pg_catalog.<=) '{maximum}'::pg_catalog.{number}
                    THEN true END IS NOT NULL
           AND EXISTS (SELECT FROM {consent} AS consent
                       WHERE consent.user_id OPERATOR(pg_catalog.=) source.subject
                         AND consent.category::pg_catalog.text COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.=) {category} AND consent.enabled)",
        dimensions = dimensions.collect::<Vec<String>>().join(", "),
        source = definition.source,
        minimum = definition.minimum.unwrap_or(-1e30),
        maximum = definition.maximum.unwrap_or(1e30),
        category = quote_literal(definition.category),
        view = name.sql("<source>"),
    )).unwrap_or_else(|failure| error::spi(failure));
}

fn view_text(view: pg_sys::Oid) -> Option<String> {
    catalog::values("SELECT pg_get_viewdef($1)", &[view.into()]).pop()
}

/// Takes back what default privileges grant, and keeps everybody but the owner out by row security, too.
fn keep_private(name: &Name) {
    let parts = Vec::from_iter(name.tables().chain(name.oid(SOURCE)));
    let statements: Vec<String> = catalog::values(
        "SELECT format('REVOKE ALL ON %s FROM %s', c.oid::regclass,
                       CASE acl.grantee WHEN 0 THEN 'PUBLIC' ELSE acl.grantee::regrole::text END)
         FROM pg_class c, aclexplode(c.relacl) acl WHERE c.oid = ANY ($1) AND acl.grantee <> c.relowner
         UNION SELECT format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', c.oid::regclass)
         FROM pg_class c WHERE c.oid = ANY ($1) AND c.relkind = 'r' AND NOT c.relrowsecurity",
        &[parts.into()],
    );
    statements.iter().for_each(|statement| run(statement));
}

/// Writes the definition.
fn define(definition: &Definition, name: &Name) {
    let defined = Spi::get_one_with_args::<bool>(
        &name.sql(
            "INSERT INTO <benchmark> AS old (dimensions, category, k, step, band, is_watched) VALUES ($1, $2, $3, $4, $5, $6)
             ON CONFLICT (one) DO UPDATE SET (band, is_watched) = ($5, $6)
             WHERE (old.dimensions, old.category, old.k, old.step) IS NOT DISTINCT FROM ($1, $2, $3, $4)
             RETURNING true",
        ),
        &[
            definition.dimensions.clone().into(),
            definition.category.into(),
            definition.k.into(),
            definition.step().into(),
            definition.band.into(),
            definition.watch.is_some().into(),
        ],
    );
    if defined != Ok(Some(true)) {
        error::raise(error::benchmark::other_definition(&name.view()));
    }
}

/// Creates the view that is read. It calls a function, so that neither EXPLAIN nor a condition of a reader's own sees
/// the tables, and so that it goes when the extension goes.
fn create_view(name: &Name, dimensions: &[String], types: &[pg_sys::Oid]) {
    let columns = dimensions.iter().zip(types).map(|(name, type_oid)| {
        let (key, column) = (quote_literal(name), quote_ident(name));
        let column_type = catalog::type_name(*type_oid, -1);
        format!("(dimensions ->> {key})::{column_type} AS {column}, ")
    });
    run(&format!(
        "CREATE OR REPLACE VIEW {view} AS
         SELECT {}contributors, average, median, p25, p75, p90, released_at FROM community_core.benchmark({})",
        columns.collect::<String>(),
        quote_literal(&name.view()),
        view = name.view(),
    ));
}

/// Drops a benchmark: its views, triggers and tables.
pub fn drop(name: &str) {
    let name = Name::find(name);
    catalog::require_owner(&name.definition());
    name.tables().for_each(side_table::release);
    name.as_owner(|| {
        triggers::drop_all(&name, |_| true);
        run(&name.sql("DROP VIEW IF EXISTS <view>, <source>"));
        run(&name.sql(&format!("DROP TABLE <{}>", TABLES.join(">, <"))));
    });
}
