//! The option `module_access` and the checks of adopted tables. `set_option` and `status()` import only this file of the installer.

use super::adoption::addresses;
use super::adoption::table_access::{self, Access};
use super::adoption::usage::TableUsage;
use super::compare::kind::ObjectKind;
use super::registry::{self, Origin, objects, record_objects};
use super::upgrading::migration;
use super::upgrading::upgrade::Upgrade;
use crate::attachment::options::Known;
use crate::error;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{self, quote_ident, quote_qualified, unpinned};
use crate::pg::owner_rights::{as_state_owner, is_state_owner};
use pgrx::pg_sys::Oid;

/// The registry stores this option, so [`set_access`] and [`access`] take the place of the methods of [`Known`].
pub static MODULE_ACCESS: Known = Known {
    name: table_access::OPTION,
    accepts: "on or off",
    default: None,
    description: "With `on`, app roles get the module's policies, grants and functions for an adopted table, which cover your own columns too. A table that has such columns at its adoption starts with `off`.",
    applies: |table| access(table).is_some(),
    parse: |value| parse(value).map(|access| access.name().to_owned()),
    changed: |_, _| (),
};

fn parse(value: &str) -> Option<Access> {
    [Access::On, Access::Off]
        .into_iter()
        .find(|access| value.eq_ignore_ascii_case(access.name()))
}

/// Returns `None` unless a module of the caller has adopted the table.
pub fn access(table: Oid) -> Option<Access> {
    let name = Name::of(table).filter(|_| crate::state::has("module_run") && is_state_owner())?;
    as_state_owner(|| Access::recorded(&objects(&name.schema, Origin::Before), &name.relation))
}

/// Stores the choice, and carries it out as an upgrade does, which keeps the owner's other changes.
pub fn set_access(table: Oid, value: Option<&str>) {
    let invalid =
        |value| error::attachment::invalid_option(MODULE_ACCESS.name, value, MODULE_ACCESS.accepts);
    let chosen = value.map(|value| parse(value).unwrap_or_else(|| error::raise(invalid(value))));
    let Name { schema, relation } = &Name::of(table).unwrap_or_default();
    as_state_owner(|| {
        migration::require_updated_extension();
        registry::lock(schema);
        if migration::is_due(schema) {
            error::raise(error::module::needs_rehearsal(schema));
        }
        let mut before = objects(schema, Origin::Before);
        if Access::recorded(&before, relation).filter(|former| former.is_chosen()) == chosen {
            return;
        }
        let definition = &objects(schema, Origin::Module);
        let usage = TableUsage {
            schema,
            table: relation,
            definition,
        };
        let access = chosen.unwrap_or_else(|| Access::default_for(usage));
        for (key, _) in &mut before.facts {
            if key.kind == ObjectKind::Access && key.relation == *relation {
                key.name = access.name().to_owned();
            }
        }
        record_objects(schema, Origin::Before, &before);
        Upgrade::plan(schema).lock_and_run();
    });
}

/// A row of `status()` about an adopted table.
pub struct Observation {
    pub check: &'static str,
    pub object: String,
    pub detail: String,
    /// `None` if all is well.
    pub remedy: Option<String>,
}

/// Checks the adopted tables of all modules. The caller acts as the state's owner.
pub fn observations() -> Vec<Observation> {
    let schemas = "SELECT schema FROM community_state.module WHERE adopted <> '{}' AND removed_at IS NULL ORDER BY schema";
    let mut all = Vec::new();
    for schema in &catalog::values::<String>(schemas, &[]) {
        let module = registry::require(schema).module;
        let before = objects(schema, Origin::Before);
        let definition = objects(schema, Origin::Module);
        for usage in table_access::adopted(schema, &before, &definition) {
            let Some(oid) = catalog::find(schema, usage.table) else {
                continue;
            };
            let table = quote_qualified(schema, usage.table);
            let mut add = |check, object, detail, remedy| {
                all.push(Observation {
                    check,
                    object,
                    detail,
                    remedy,
                })
            };
            match Access::recorded(&before, usage.table) {
                Some(Access::Given) => {
                    if let Some(detail) = table_access::exposure(usage) {
                        add(
                            MODULE_ACCESS.name,
                            table.clone(),
                            detail,
                            Some(table_access::both_choices(usage)),
                        );
                    }
                }
                Some(Access::Withheld)
                    if table_access::with_openings(&before).contains(&usage.table) =>
                {
                    let detail = "the table has columns of your own, so the module gives app roles no access until its option module_access is on";
                    add(MODULE_ACCESS.name, table.clone(), detail.to_owned(), None);
                }
                _ => (),
            }
            if let Some(detail) = addresses::leak(module, usage, None) {
                add(
                    "open_addresses",
                    table.clone(),
                    detail,
                    Some(addresses::REMEDY.to_owned()),
                );
            }
            for found in usage.unpinned_triggers(oid, unpinned::find) {
                let object = format!("{} ON {table}", quote_ident(&found.trigger));
                add("trigger_path", object, found.reason, Some(found.remedy));
            }
        }
    }
    all
}
