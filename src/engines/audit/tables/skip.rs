//! The reasons why `audit_tables` does not audit a table.

use crate::attachment::feature::Engine;
use crate::attachment::table::Table;
use crate::attachment::{secrets, store};
use crate::engines::audit::spec::AuditLog;
use crate::pg::catalog::{citus, columns, lookup};
use crate::pg::query::{self, Snapshot};
use crate::state::module_tables;
use crate::text::words::MIGRATION_TABLES;

const IS_OF_EXTENSION: &str =
    "SELECT true FROM pg_depend WHERE (classid, objid, deptype) = ('pg_class'::regclass, $1, 'e')";

#[derive(Clone, Copy, PartialEq)]
pub enum SkipReason {
    Citus,
    Extension,
    Module,
    Engine,
    Partition,
    InheritanceChild,
    OtherOwner,
    Unlogged,
    MigrationTool,
    NoKey,
    Secret,
    Stopped,
    TriggersOff,
    LostLog,
}

impl SkipReason {
    /// Returns the first reason to skip a table that follows from its definition, name or owner,
    /// such as being unlogged. Only the planner adds `Stopped`, `TriggersOff` and `LostLog`.
    pub fn of(table: &Table, engines: &[&Engine]) -> Option<SkipReason> {
        let name = table.name.relation.as_str();
        let columns: Vec<_> = columns::all(table.oid)
            .into_iter()
            .map(|column| column.name)
            .collect();
        let mut shapes = engines.iter().flat_map(|engine| engine.creates);

        let reason = if citus::first_managed(&[table.oid]).is_some() {
            SkipReason::Citus
        } else if lookup::is_partition(table.oid) {
            SkipReason::Partition
        } else if Snapshot::Latest.run(|| query::is_true(IS_OF_EXTENSION, &[table.oid.into()]))
            || table.name.schema == "community_state"
        {
            SkipReason::Extension
        } else if module_tables::contains(&table.name) {
            SkipReason::Module
        } else if store::has::<AuditLog>(table.oid)
            || shapes.any(|shape| shape.fits(name, &columns))
        {
            SkipReason::Engine
        } else if !table.is_owned_by_caller() {
            SkipReason::OtherOwner
        } else if table.has_parent_table() {
            SkipReason::InheritanceChild
        } else if !table.survives_a_crash() {
            SkipReason::Unlogged
        } else if MIGRATION_TABLES.contains(&name) {
            SkipReason::MigrationTool
        } else if table.primary_key().is_empty() {
            SkipReason::NoKey
        } else {
            return looks_secret(table).then_some(SkipReason::Secret);
        };
        Some(reason)
    }

    /// Checks whether the table belongs to an installed module or to another owner. `audit_tables`
    /// then leaves any audit triggers on it unchanged, unless the argument `tables` lists it.
    pub fn is_managed_elsewhere(self) -> bool {
        matches!(self, SkipReason::Module | SkipReason::OtherOwner)
    }

    pub fn note(self) -> &'static str {
        match self {
            SkipReason::Citus => "is managed by Citus, which is not supported",
            SkipReason::Extension => "belongs to an extension",
            SkipReason::Module => "belongs to a module",
            SkipReason::Engine => "belongs to an engine",
            SkipReason::Partition => "is a partition, and follows its table",
            SkipReason::InheritanceChild => "inherits from another table",
            SkipReason::OtherOwner => "has another owner",
            SkipReason::Unlogged => "is unlogged",
            SkipReason::MigrationTool => "belongs to a migration tool",
            SkipReason::NoKey => "has no primary key",
            SkipReason::Secret => "looks secret",
            SkipReason::Stopped => "was skipped or stopped; name it to record it",
            SkipReason::TriggersOff => "has missing or disabled triggers; name it to restore them",
            SkipReason::LostLog => {
                "has lost its log, so its writes fail; name it to start a new log"
            }
        }
    }
}

/// Checks whether the table looks like one of sessions or tokens, or has a secret as its key.
pub fn looks_secret(table: &Table) -> bool {
    let suspects = secrets::suspects(table.oid, &[]);
    secrets::table_looks_secret(table)
        || table.primary_key().iter().any(|key| suspects.contains(key))
}
