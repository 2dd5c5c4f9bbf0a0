//! Creates the two views of a benchmark: its source, and the published figures.

use super::definition::BenchmarkDefinition;
use crate::attachment::options::{self, OptionDefinition};
use crate::engines::benchmark::consent;
use crate::engines::benchmark::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::options::OPTIONS;
use crate::engines::benchmark::person_id::IdType;
use crate::error;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::prelude::*;

/// The statements that give the readers of view $1 their grants again. Guests are left out unless $2.
const READERS: &str = "
SELECT format('GRANT SELECT ON %s TO %s%s', c.oid::regclass, reader, CASE WHEN acl.is_grantable THEN ' WITH GRANT OPTION' END)
FROM pg_class c, aclexplode(c.relacl) acl, coalesce(nullif(acl.grantee, 0)::regrole::text, 'PUBLIC') AS reader
WHERE c.oid = $1 AND acl.privilege_type = 'SELECT' AND acl.grantee <> c.relowner AND ($2 OR reader NOT IN ('PUBLIC', 'anon'))";

/// Creates `<name>_source`, the values of people who consent. A view, so that PostgreSQL resolves every name and
/// operator once, follows renames and dumps it. `types` are those of the subject, the time and the value. Returns true
/// if the view is new or has changed.
pub fn create_source(
    definition: &BenchmarkDefinition,
    name: &BenchmarkName,
    (consent, columns): (&str, &consent::Columns),
    types: &[pg_sys::Oid],
) -> bool {
    // An integer keeps its type, so that the source's indexes serve. A longer text could break the benchmark's index.
    let (subject_type, is_valid) = match IdType::of(types[0]) {
        Some(IdType::Text) => (
            pg_sys::TEXTOID,
            "pg_catalog.octet_length(source.subject) OPERATOR(pg_catalog.<=) 1000",
        ),
        _ => (catalog::base_type(types[0]), "source.subject IS NOT NULL"),
    };
    let dimensions = definition.dimensions.iter().map(|dimension| {
        // A longer text could break an index, and with it every refresh.
        format!(
            "CASE WHEN pg_catalog.octet_length(source.{0}::text) OPERATOR(pg_catalog.<=) 256 THEN source.{0}::text END",
            quote_ident(dimension)
        )
    });
    let series = "source.series::pg_catalog.text COLLATE pg_catalog.\"C\"";
    let series_element = definition.has_series.then(|| series.to_owned());
    let dimensions = series_element.into_iter().chain(dimensions);
    let (series, is_valid) = if definition.has_series {
        (
            format!(", {series} AS series"),
            format!("{is_valid} AND pg_catalog.octet_length({series}) OPERATOR(pg_catalog.<=) 256"),
        )
    } else {
        (String::new(), is_valid.to_owned())
    };
    // A numeric that is too large or too small for float8 must not stop the refresh. Integers compare faster as float8.
    let rounded = "pg_catalog.round(source.value::pg_catalog.numeric, 40)::pg_catalog.float8";
    let (number, value) = match types[2] {
        pg_sys::INT2OID | pg_sys::INT4OID => ("float8", "source.value::pg_catalog.float8"),
        _ => ("numeric", rounded),
    };
    let bucket = match definition.step() {
        Some(step) => format!(
            "pg_catalog.round({value} OPERATOR(pg_catalog./) '{step}') OPERATOR(pg_catalog.*) '{step}'"
        ),
        None => format!("pg_catalog.to_char({value}, '9.9EEEE')::pg_catalog.float8"),
    };
    let former = name.oid(SOURCE).and_then(view_text);
    // The planner believes that few values lie between two bounds, and that nearly all are not NULL.
    let query = format!(
        "SELECT source.subject::{subject_type}, {value} AS value, {bucket} AS bucket,
                source.observed_at::pg_catalog.timestamptz, ARRAY[{dimensions}]::pg_catalog.text[] AS dimensions{series}
         FROM (\n{source}\n) AS source
         WHERE {is_valid}
           AND CASE WHEN source.value::pg_catalog.{number} OPERATOR(pg_catalog.>=) '{minimum}'::pg_catalog.{number}
                     AND source.value::pg_catalog.{number} OPERATOR(pg_catalog.<=) '{maximum}'::pg_catalog.{number}
                    THEN true END IS NOT NULL
           AND EXISTS (SELECT FROM {consent} AS consent
                       WHERE consent.{user_id} OPERATOR(pg_catalog.=) source.subject
                         AND consent.{category_column}::pg_catalog.text COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.=) {category} AND consent.{enabled})",
        dimensions = dimensions.collect::<Vec<String>>().join(", "),
        source = definition.source,
        minimum = definition.minimum.unwrap_or(-1e30),
        maximum = definition.maximum.unwrap_or(1e30),
        category = quote_literal(definition.category),
        subject_type = catalog::type_name(subject_type, -1),
        user_id = quote_ident(&columns.subject),
        category_column = quote_ident(&columns.category),
        enabled = quote_ident(&columns.enabled),
    );
    replace(&name.sql("<source>"), &query);
    name.oid(SOURCE).and_then(view_text) != former
}

/// Returns the query of `<name>_source` with the test of the range reversed. Values that `float8`
/// cannot sum up remain excluded.
pub fn rows_outside_range(name: &BenchmarkName) -> String {
    let [before, test, after] = split_at_range_test(name);
    format!("SELECT {before} {test} IS NULL AND abs(source.value::numeric) <= 1e30 {after}")
}

/// Returns the query of `<name>_source` with a column `is_outside` instead of the test of the range.
pub fn rows_of_any_value(name: &BenchmarkName) -> String {
    let [before, test, after] = split_at_range_test(name);
    format!("SELECT {test} IS NULL AS is_outside, {before} source.value IS NOT NULL {after}")
}

/// Splits the query of `<name>_source` into the three parts of `SELECT before test IS NOT NULL after`.
/// Every release has written the test of the range as the last CASE of the view.
fn split_at_range_test(name: &BenchmarkName) -> [String; 3] {
    let split = |query: String| {
        let (_, query) = query.trim_end_matches(';').split_once("SELECT")?;
        let (before, after) = query.rsplit_once("END IS NOT NULL")?;
        let (before, test) = before.rsplit_once("CASE")?;
        Some([before.into(), format!("CASE{test}END"), after.into()])
    };
    let parts = name.oid(SOURCE).and_then(view_text).and_then(split);
    parts.unwrap_or_else(|| error::raise(error::benchmark::no_source(&name.view())))
}

/// Creates or replaces a view. A view with other columns is dropped first, which fails if another view reads it.
fn replace(view: &str, query: &str) {
    let statement = format!("CREATE OR REPLACE VIEW {view} AS {query}");
    let create = || query::execute(Unpinned(&statement), &[]);
    if let Err(failure) = attempt(create) {
        if sql_error_code(&failure) != PgSqlErrorCode::ERRCODE_INVALID_TABLE_DEFINITION {
            failure.rethrow();
        }
        query::execute_ddl(&format!("DROP VIEW {view}"));
        create();
    }
}

fn view_text(view: pg_sys::Oid) -> Option<String> {
    query::value("SELECT pg_get_viewdef($1)", &[view.into()])
}

/// Creates the view that is read. It calls a function, so that neither EXPLAIN nor a condition of a reader's own sees
/// the tables, and so that it goes when the extension goes. Its readers and options stay. Default privileges admit no guests.
pub fn create_published(
    name: &BenchmarkName,
    definition: &BenchmarkDefinition,
    types: &[pg_sys::Oid],
) {
    let label = definition.label_columns();
    let columns = label.iter().zip(types).map(|(name, type_oid)| {
        let (key, column) = (quote_literal(name), quote_ident(name));
        let column_type = if definition.dimensions.contains(name) {
            nullable_type(*type_oid)
        } else {
            catalog::type_name(*type_oid, -1)
        };
        format!("(dimensions ->> {key})::{column_type} AS {column}, ")
    });
    let query = format!(
        "SELECT {}contributors, average, median, p25, p75, p90, released_at FROM community_core.benchmark({})",
        columns.collect::<String>(),
        quote_literal(&name.view()),
    );
    let readers = |with_guests: bool| {
        query::values::<String>(READERS, &[name.oid("").into(), with_guests.into()])
    };
    let former = name.oid("");
    let former_readers = former.map(|_| readers(true));
    let stored = |option: &OptionDefinition| options::stored(former?, option.name);
    let former_options = OPTIONS.each_ref().map(stored);
    replace(&name.view(), &query);
    if let Some(view) = name.oid("").filter(|view| Some(*view) != former) {
        for (option, value) in OPTIONS.iter().zip(former_options) {
            option.set(view, value.as_deref());
        }
        let grants = former_readers.unwrap_or_else(|| readers(false));
        keep_private(vec![view]);
        for grant in &grants {
            query::execute_ddl(grant);
        }
    }
}

/// Returns the name of a dimension's type, or of its base type if a domain rejects the NULL of a total.
fn nullable_type(type_oid: pg_sys::Oid) -> String {
    let name = catalog::type_name(type_oid, -1);
    match attempt(|| query::execute(&format!("SELECT NULL::{name}"), &[])) {
        Ok(_) => name,
        Err(_) => catalog::type_name(catalog::base_type(type_oid), -1),
    }
}

/// Takes back what default privileges grant, and keeps everybody but the owner out by row security, too.
pub fn keep_private(relations: Vec<pg_sys::Oid>) {
    let statements: Vec<String> = query::values("SELECT format('REVOKE ALL ON %s FROM %s', c.oid::regclass,
                       CASE acl.grantee WHEN 0 THEN 'PUBLIC' ELSE acl.grantee::regrole::text END)
         FROM pg_class c, aclexplode(c.relacl) acl WHERE c.oid = ANY ($1) AND acl.grantee <> c.relowner
         UNION SELECT format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', c.oid::regclass)
         FROM pg_class c WHERE c.oid = ANY ($1) AND c.relkind = 'r' AND NOT c.relrowsecurity",
        &[relations.into()],
    );
    for statement in &statements {
        query::execute_ddl(statement);
    }
}
