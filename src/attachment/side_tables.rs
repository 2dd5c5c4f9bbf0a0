//! Lists the side tables that triggers name: `{"side_tables": ["choices_mutual"], …}`. A dump carries the trigger but
//! not the dependency that [`side_table::bind`] makes, so this list finds the side tables that have to be bound again.

use super::feature::FeatureSpec;
use super::table::Table;
use super::{store, trigger};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::side_table::{self, SideTable};
use crate::pg::catalog::{self};
use crate::pg::query::{self, Snapshot};
use crate::{error, settings};
use pgrx::PgLogLevel;
use serde::Deserialize;

/// A side table as a trigger of its table names it.
pub struct ListedSideTable {
    pub table: Table,
    /// Qualified and quoted as in SQL.
    pub name: String,
    pub found: Option<SideTable>,
    /// It lies in another schema, and needs no binding.
    pub is_in_side_schema: bool,
}

/// The part of a trigger's argument that this file reads.
#[derive(Deserialize)]
struct Spec {
    side_tables: Vec<String>,
    side_schema: Option<String>,
}

/// Returns the side tables of all tables that the current user owns, ordered by table.
pub fn all() -> Vec<ListedSideTable> {
    let mut all = Vec::<ListedSideTable>::new();
    let mut triggers = trigger::on(&trigger::tables());
    triggers.dedup_by(|one, other| (one.table, &one.argument) == (other.table, &other.argument));
    for trigger in triggers {
        // Triggers with other arguments name no side tables.
        let Ok(spec) = serde_json::from_str::<Spec>(&trigger.argument) else {
            continue;
        };
        let Some(table) = Table::of(trigger.table) else {
            continue;
        };
        // Triggers on a side table have the argument of its table.
        if spec.side_tables.contains(&table.name.relation)
            || !catalog::has_privileges_of(catalog::current_user(), table.owner)
        {
            continue;
        }
        for side in spec.side_tables {
            let place = table.name_in_schema(&spec.side_schema, &side);
            let name = place.to_string();
            let is_in_side_schema = spec.side_schema.is_some();
            if !all
                .iter()
                .rev()
                .take_while(|one| one.table.oid == table.oid)
                .any(|one| one.name == name)
            {
                all.push(ListedSideTable {
                    found: if is_in_side_schema {
                        side_table::find_in_side_schema(&place, table.owner)
                    } else {
                        side_table::find(table.oid, &side)
                    },
                    is_in_side_schema,
                    table: table.clone(),
                    name,
                });
            }
        }
    }
    all.sort_by_cached_key(|one| {
        (
            one.table.name.schema.clone(),
            one.table.name.relation.clone(),
        )
    });
    all
}

/// Returns the schema for a new relation of an engine: that of `community_core.side_schema`, or else the table's. Creates a
/// missing schema for the table's owner, with the current user's rights.
pub fn schema_for(table: &Table) -> String {
    settings::warn_of_misspelled();
    let Some(schema) = settings::side_schema() else {
        return table.name.schema.clone();
    };
    let is_reserved =
        ["community_core", "community_state", "information_schema"].contains(&schema.as_str());
    if is_reserved || schema.starts_with("pg_") {
        error::raise(error::attachment::reserved_side_schema(&schema));
    }
    let create = "SELECT format('CREATE SCHEMA %I AUTHORIZATION %s', $1, $2::regrole)
                  WHERE NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1::name)";
    for statement in Snapshot::Latest
        .run(|| query::values::<String>(create, &[schema.as_str().into(), table.owner.into()]))
    {
        query::execute_ddl(&statement);
    }
    schema
}

/// As [`schema_for`], for the default log of an engine. Warns if the other tables of the schema have theirs elsewhere.
pub fn schema_for_log<K: FeatureSpec>(table: &Table, log: &str) -> String {
    let schema = schema_for(table);
    let mut neighbours = lookup::members_of(&table.name.schema, "pg_class");
    neighbours.retain(|other| *other != table.oid);
    let used = store::on(&[K::engine()], &neighbours)
        .into_iter()
        .flat_map(|one| one.used_objects().relations);
    let logs: Vec<_> = used
        .filter_map(RelationName::of)
        .filter(|name| name.relation == log)
        .collect();
    if let Some(other) = logs
        .iter()
        .find(|name| ![&schema, &table.name.schema].contains(&&name.schema))
    {
        let own = RelationName::new(&schema, log).to_string();
        let setting = catalog::quote_literal(&other.schema);
        error::attachment::second_log(&table.name.to_string(), &own, &other.to_string(), &setting)
            .report(PgLogLevel::WARNING);
    }
    schema
}
