//! Lists side tables, and restores the dependency that protects them from DROP TABLE, which a dump
//! omits. A side table is a feature's internal table, such as `audit_log_seal` for `audit_log`.

use crate::attachment;
use crate::pg::catalog::side_table;
use crate::pg::query::Snapshot;
use pgrx::prelude::*;

#[pg_extern(stable)]
fn side_tables() -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(side_table, String),
        name!(problem, Option<&'static str>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    TableIterator::new(attachment::side_tables::all().into_iter().map(|named| {
        let problem = match &named.found {
            None => Some("missing"),
            Some(side) => (!side.is_bound && !named.is_in_side_schema).then_some("unprotected"),
        };
        let name = named.found.map_or(named.name, |side| side.name);
        (named.table.name.to_string(), name, problem)
    }))
}

#[pg_extern]
fn protect_side_tables() -> i32 {
    let _snapshot = Snapshot::PerQuery.enter();
    let mut protected = 0;
    for named in attachment::side_tables::all() {
        if let Some(side) = named.found
            && !side.is_bound
            && !named.is_in_side_schema
        {
            side_table::bind(side.oid, named.table.oid);
            protected += 1;
        }
    }
    protected
}
