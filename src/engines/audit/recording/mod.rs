//! Finds the recording of a table, and the tables that a log records.

pub mod capture;
pub mod entry_sql;
pub mod mapping;
pub mod setup;
pub mod unfit_json;

use super::spec::Recording;
use crate::attachment::argument;
use crate::pg::catalog::{self, quote_literal};
use crate::pg::triggers::{create_statement_triggers, triggers};
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};

const TRIGGERS: [&str; 4] = [
    "audit_record_insert",
    "audit_record_update",
    "audit_record_delete",
    "audit_record_truncate",
];

/// The names by which entries refer to a table and its rows.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Identity {
    pub schema: String,
    pub name: String,
    /// The columns of the primary key.
    pub key: Vec<String>,
}

impl Identity {
    pub fn has_name_of(&self, other: &Identity) -> bool {
        (&self.schema, &self.name) == (&other.schema, &other.name)
    }

    pub fn of(table: &PgRelation) -> Identity {
        Identity {
            schema: table.namespace().to_owned(),
            name: table.name().to_owned(),
            key: catalog::values(KEY, &[table.oid().into()]),
        }
    }
}

const KEY: &str = "
SELECT a.attname::text FROM pg_constraint c JOIN pg_attribute a ON a.attrelid = c.conrelid AND a.attnum = ANY (c.conkey)
WHERE c.conrelid = $1 AND c.contype = 'p' ORDER BY array_position(c.conkey, a.attnum)";

/// Returns the recording that the table's triggers describe.
pub fn of(table: &PgRelation) -> Option<Recording> {
    let own = triggers(table)
        .into_iter()
        .find(|trigger| TRIGGERS.contains(&trigger.name.as_str()))?;
    serde_json::from_str(own.arguments.first()?).ok()
}

/// Creates or replaces the triggers of one table, which must not be open.
pub fn store(table: &str, recording: &Recording) {
    create_statement_triggers(
        table,
        "audit_record",
        &quote_literal(&argument::write(recording)),
    );
}

/// Returns the table that has the name of the recording's log.
pub fn log_of(table: &PgRelation, recording: &Recording) -> Option<Oid> {
    let schema = recording.schema.as_deref().unwrap_or(table.namespace());
    catalog::find(schema, &recording.log)
}

/// Returns the tables and partitions that are recorded in the log. Locks none of them.
pub fn tables_of(log: Oid) -> Vec<(Oid, Recording)> {
    let all = catalog::rows(RECORDED, &[], |row| {
        Ok((
            row.get::<Oid>(1)?,
            row.get::<String>(2)?,
            row.get::<Vec<u8>>(3)?,
        ))
    });
    let recorded = all.into_iter().filter_map(|(table, schema, arguments)| {
        let recording: Recording =
            serde_json::from_str(catalog::trigger_arguments(&arguments?).first()?).ok()?;
        let found = catalog::find(&recording.schema.clone().or(schema)?, &recording.log)?;
        (found == log).then_some((table?, recording))
    });
    recorded.collect()
}

const RECORDED: &str = "
SELECT DISTINCT ON (c.oid) c.oid, n.nspname::text, t.tgargs
FROM pg_proc p JOIN pg_trigger t ON t.tgfoid = p.oid JOIN pg_class c ON c.oid = t.tgrelid JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE p.proname = 'audit_record' AND p.pronamespace = to_regnamespace('community_core') ORDER BY c.oid";

/// Returns the table and its partitions. Foreign tables are left out: their triggers get no transition tables.
pub fn with_partitions(table: Oid) -> Vec<Oid> {
    let partitions = "SELECT c.oid FROM pg_partition_tree($1) p JOIN pg_class c ON c.oid = p.relid
                      WHERE p.level > 0 AND c.relkind <> 'f' ORDER BY c.oid";
    [vec![table], catalog::values(partitions, &[table.into()])].concat()
}

/// Returns the first log column that one of the sources fills.
pub fn column_of<'a>(recording: &'a Recording, sources: &[&str]) -> Option<&'a String> {
    let filled = |wanted: &&str| {
        recording
            .mapping
            .iter()
            .find(|(_, source)| source == wanted)
    };
    sources.iter().find_map(filled).map(|(column, _)| column)
}

/// Checks whether the source is a row as jsonb, or a part of it.
pub fn is_image(source: &str) -> bool {
    matches!(source, "old" | "new" | "old.changed" | "new.changed")
}
