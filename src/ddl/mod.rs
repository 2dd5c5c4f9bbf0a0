//! The event triggers: a migration either works and the engines follow, or it is refused before it commits.
//!
//! Engines store names in the arguments of their triggers. Before a statement, [`scope`] finds the engines that it can
//! affect, and [`resolver`] notes the objects of their names. After the statement, [`watch`] writes the present names,
//! equips partitions and has figures corrected. Before the commit, [`check`] finds what is still broken.

mod attachment;
mod benchmark;
mod check;
mod detach;
mod migration;
mod names;
mod pair;
mod partitions;
mod resolver;
mod scope;
mod table;
mod watch;

use crate::pg::arguments::Regclass;
use crate::pg::catalog;
use crate::pg::ddl_command::Event;
use attachment::{Attachment, latest};
use pgrx::prelude::*;
use scope::Scope;

#[pg_extern(
    sql = "CREATE FUNCTION before_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn before_ddl(call: pg_sys::FunctionCallInfo) {
    Event::of(&call).inspect(migration::start);
}

#[pg_extern(
    sql = "CREATE FUNCTION after_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn after_ddl(call: pg_sys::FunctionCallInfo) {
    Event::of(&call).inspect(migration::end);
}

const TABLES: &str = "
SELECT DISTINCT c.oid FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
WHERE t.tgnargs = 1 AND NOT pg_is_other_temp_schema(c.relnamespace)";

#[pg_extern(stable, parallel_unsafe)]
fn attachments(
    table: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(engine, &'static str),
        name!(name, Option<String>),
        name!(undo, String),
        name!(problem, Option<String>),
    ),
> {
    let mut parts = match table {
        None => Attachment::on(&latest(TABLES, &[]))
            .iter()
            .flat_map(Attachment::parts)
            .collect(),
        Some(table) => Scope::around(vec![table.oid()], Vec::new()).parts(),
    };
    parts.retain(|part| catalog::has_privileges_of(catalog::current_user(), part.owner));
    let mut rows = Vec::from_iter(parts.iter().map(|part| {
        let mut problems = [check::problems(part, None), check::unpinned_triggers(part)].concat();
        problems.extend(check::lost_parent(part));
        problems.extend(check::lost_order(part));
        let problem = (!problems.is_empty()).then(|| problems.join("; "));
        (
            part.name.to_string(),
            part.engine.name(),
            part.label(),
            part.undo(),
            problem,
        )
    }));
    rows.sort();
    TableIterator::new(rows)
}

extension_sql_file!(
    "../../sql/extension/ddl.sql",
    name = "event_triggers",
    requires = [before_ddl, after_ddl, attachments]
);
