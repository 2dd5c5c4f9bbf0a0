//! Lists side tables, and chooses the schema for new ones. A side table is a feature's internal
//! table, such as `audit_log_seal` for `audit_log`.
//!
//! [`side_table::bind`] protects a side table from DROP with a dependency on its main table. A dump
//! omits that dependency, but includes the trigger argument
//! `{"side_tables": ["audit_log_seal"], …}`. So the arguments show which side tables must be bound
//! again after a restore.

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

/// A side table that a trigger argument of `table` lists. `found` is `None` if it is missing.
pub struct ListedSideTable {
    pub table: Table,
    /// Qualified and quoted as in SQL.
    pub name: String,
    pub found: Option<SideTable>,
    /// The side table is in a separate schema. It is then never bound, because dropping that schema
    /// with CASCADE would drop the main table too.
    pub is_in_side_schema: bool,
}

/// The part of a trigger's argument that this file reads.
#[derive(Deserialize)]
struct Spec {
    side_tables: Vec<String>,
    side_schema: Option<String>,
}

/// Returns the side tables listed in the trigger arguments of all tables whose owner's privileges
/// the current user has, ordered by the main table's name.
pub fn all() -> Vec<ListedSideTable> {
    let mut all = Vec::<ListedSideTable>::new();
    let mut triggers = trigger::on(&trigger::tables());
    triggers.dedup_by(|one, other| (one.table, &one.argument) == (other.table, &other.argument));
    for trigger in triggers {
        // Skip the triggers whose argument has no key `side_tables`.
        let Ok(spec) = serde_json::from_str::<Spec>(&trigger.argument) else {
            continue;
        };
        let Some(table) = Table::of(trigger.table) else {
            continue;
        };
        // A side table's own triggers have the main table's argument. Skip them, or the side table
        // would be listed as its own main table.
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

/// Returns the schema for a feature's new relation: the setting `community_core.side_schema`, or
/// else the table's schema. A missing schema is created with the current user's privileges, and
/// belongs to the table's owner.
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

/// Returns the schema for a default log named `log`: `community_core.side_schema`, or else the
/// table's schema. Warns if the setting was probably forgotten or changed, as when `public.posts`
/// would get `public.audit_log` while `public.users` uses `side.audit_log`.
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
