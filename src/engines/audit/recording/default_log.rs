//! Finds or creates the audit log of a table for which the caller has specified none.

use crate::attachment::side_tables;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::owner_indexes::SealIndexes;
use crate::engines::audit::log::setup::create;
use crate::engines::audit::spec::Recording;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, quote_qualified};
use crate::pg::query;
use crate::settings;
use crate::text::template;
use pgrx::pg_sys::Oid;

/// The name of the log that is created if the argument `log` is omitted.
pub const DEFAULT_LOG: &str = "audit_log";

/// Returns `audit_log` in the table's schema if it exists. Otherwise finds or creates that log in
/// `community_core.side_schema`, or beside the table if that setting is empty. If it is set, an
/// ordinary table named `audit_log` in the table's schema is ignored. Also returns whether the
/// log is new.
pub fn find_or_create(table: &OpenRelation) -> (Oid, bool) {
    let is_wanted = |log: &Oid| settings::side_schema().is_none() || Log::look_up(*log).is_ok();
    if let Some(log) = catalog::find(&table.namespace(), DEFAULT_LOG).filter(is_wanted) {
        return (log, false);
    }
    let schema =
        side_tables::schema_for_log::<Recording>(&Table::existing(table.oid()), DEFAULT_LOG);
    match catalog::find(&schema, DEFAULT_LOG) {
        Some(log) => (log, false),
        None => (create(&schema, catalog::owner(table)), true),
    }
}

/// Creates the table `audit_log` in `schema`, and makes it an audit log that only `owner` may read.
pub fn create(schema: &str, owner: Oid) -> Oid {
    let name = quote_qualified(schema, DEFAULT_LOG);
    query::execute_ddl(&template::fill(
        include_str!("default_log.sql"),
        |placeholder| (placeholder == "log").then(|| name.clone()),
    ));
    create::revoke_all(&name);

    let log = catalog::find(schema, DEFAULT_LOG).unwrap_or(Oid::INVALID);
    let erasable = ["actor_id", "context", "old_data", "new_data"].map(str::to_owned);
    create::create(
        log,
        Some(vec!["table_name".to_owned()]),
        Some(erasable.to_vec()),
        SealIndexes::ByEntry,
    );

    let owner = query::values::<String>("SELECT $1::regrole::text", &[owner.into()]);
    query::execute_ddl(&format!("ALTER TABLE {name} OWNER TO {}", owner.concat()));
    Log::open(log).attach_side_tables();
    log
}
