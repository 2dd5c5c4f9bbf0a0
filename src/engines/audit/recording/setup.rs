//! Attaches the triggers that record the changes of a table, and creates the ready-made log.

use super::Identity;
use super::entry_sql::{Entries, Variant, arguments};
use super::mapping;
use crate::engines::audit::log::create;
use crate::engines::audit::log::note::Event;
use crate::engines::audit::log::seal;
use crate::engines::audit::log::{Log, table_name};
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::quote_qualified;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::subtransaction::{attempt, is_about_values, message};
use crate::pg::unpinned::{self, Write};
use crate::pg::{keeper, table_lock};
use pgrx::PgRelation;
use pgrx::pg_sys::{self, Oid};
use pgrx::prelude::*;
use serde_json::Value;

pub fn attach(
    table: Oid,
    log: Option<Oid>,
    mapping: Option<Value>,
    mut exclude: Vec<String>,
    erasable: Option<bool>,
) {
    catalog::require_owner(&catalog::open(table));
    table_lock::lock_all(&[(table, pg_sys::ShareRowExclusiveLock as pg_sys::LOCKMODE)]);
    let relation = catalog::open(table);
    let before = super::of(&relation);
    let log_before = before
        .as_ref()
        .and_then(|before| super::log_of(&relation, before));
    let mut mapping = mapping::parse(mapping);
    if let Some(before) = &before {
        let exists = |name: &&String| catalog::has_column(&relation, name);
        let excluded = before
            .exclude
            .iter()
            .chain(before.absent.iter().filter(exists));
        // A call that names no log keeps the settings that it leaves out.
        if log.is_none() && exclude.is_empty() {
            exclude.extend(excluded.clone().cloned());
        }
        if log.is_none() && log_before.is_some() {
            mapping.get_or_insert_with(|| before.mapping.clone());
        }
        for column in excluded.filter(|name| exists(name) && !exclude.contains(name)) {
            error::audit::exclusion_ended(&qualified_name(&relation), column)
                .report(PgLogLevel::WARNING);
        }
    }
    let log = Log::open(
        log.or(log_before)
            .unwrap_or_else(|| ready_made_log(&relation)),
    );
    if table == log.table {
        error::raise(error::audit::log_of_itself(&log.name()));
    }
    for column in &exclude {
        catalog::column(&relation, column);
    }
    let mut recording = Recording {
        schema: (log.schema != relation.namespace()).then(|| log.schema.clone()),
        log: log.relation.clone(),
        mapping: mapping.unwrap_or_else(|| mapping::usual(&relation, &log, &exclude)),
        exclude,
        absent: Vec::new(),
        erasable: erasable.unwrap_or(before.as_ref().is_some_and(|before| before.erasable)),
    };
    let kept = before
        .as_ref()
        .filter(|_| log_before == Some(log.table))
        .map(|before| before.mapping.clone());
    if let Some(before) = before {
        let excluded = before.absent.into_iter().chain(before.exclude);
        recording.absent = excluded
            .filter(|name| !catalog::has_column(&relation, name))
            .collect();
        for (column, source) in before.mapping {
            if source.starts_with("default.")
                && log_before == Some(log.table)
                && log.place(&column).is_some()
            {
                recording.mapping.entry(column).or_insert(source);
            }
        }
    }
    mapping::check(&relation, &log, &recording);
    mapping::check_lengths(&relation, &log, &recording, &kept.unwrap_or_default());
    plan_inserts(&relation, &log, &recording).unwrap_or_else(|reason| mapping::invalid(&reason));
    unpinned::warn(log.table, Write::Insert);
    if let Some(Ok(left)) = log_before
        .filter(|before| *before != log.table)
        .map(Log::look_up)
    {
        seal::note_of(
            &relation,
            &left,
            Event::RecordingStopped {
                table: Identity::of(&relation),
            },
        );
    }
    drop(relation);
    // A partition is recorded for the statements that name it; the triggers of the table see the others.
    for table in super::with_partitions(table) {
        let relation = catalog::open(table);
        catalog::require_owner(&relation);
        recording.schema = (log.schema != relation.namespace()).then(|| log.schema.clone());
        drop(relation);
        super::store(&table_name(table), &recording);
    }
}

/// Plans the INSERTs as the table's owner, so that PostgreSQL reports missing casts and privileges now.
pub fn plan_inserts(table: &PgRelation, log: &Log, recording: &Recording) -> Result<(), String> {
    let rows = format!("(SELECT * FROM ONLY {})", qualified_name(table));
    for operation in ["INSERT", "UPDATE", "DELETE"] {
        let insert = Entries::new(table, recording, &[], log, operation).insert(Variant::default());
        let sql = format!("EXPLAIN WITH old_rows AS {rows}, new_rows AS {rows} {insert}");
        let plan = || {
            Spi::run_with_args(&sql, &arguments(false, None))
                .unwrap_or_else(|failure| error::spi(failure))
        };
        match attempt(|| keeper::as_owner(catalog::owner(table), plan)) {
            Ok(()) => (),
            Err(failure) if is_about_values(&failure) => return Err(message(&failure)),
            Err(failure) => failure.rethrow(),
        }
    }
    Ok(())
}

/// Returns the log `audit_log` in the table's schema. A new one belongs to the table's owner, who alone may read it.
fn ready_made_log(table: &PgRelation) -> Oid {
    const NAME: &str = "audit_log";
    if let Some(log) = catalog::find(table.namespace(), NAME) {
        return log;
    }
    let name = quote_qualified(table.namespace(), NAME);
    catalog::run(&include_str!("ready_made_log.sql").replace("@log@", &name));
    create::revoke_all(&name);
    let log = catalog::find(table.namespace(), NAME).unwrap_or(Oid::INVALID);
    let erasable = ["actor_id", "context", "old_data", "new_data"].map(str::to_owned);
    create::create(
        log,
        Some(vec!["table_name".to_owned()]),
        Some(erasable.to_vec()),
    );
    let owner =
        catalog::values::<String>("SELECT $1::regrole::text", &[catalog::owner(table).into()]);
    catalog::run(&format!("ALTER TABLE {name} OWNER TO {}", owner.concat()));
    Log::open(log).attach_side_tables();
    log
}
