//! Brings installed modules to this version. All rehearsals and locks come before the first change.

use super::adopt::Former;
use super::definition::{IDENTITY, Module};
use super::describe::{Description, Key, describe};
use super::install::{bring_about, intact, prepare, rehearsed};
use super::kind::ObjectKind;
use super::lock_budget::LockBudget;
use super::migration;
use super::own_changes::{Gap, OwnChanges};
use super::placeholders::in_schema;
use super::registry;
use super::scope::Scope;
use super::statements::qualified;
use crate::attachment::later_triggers;
use crate::pg::catalog;
use crate::pg::keeper::as_keeper;
use crate::pg::transaction::subtransaction;
use crate::{engines, error};
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use pgrx::prelude::*;

/// An installed module and what this version defines.
pub struct Upgrade {
    module: &'static Module,
    schema: String,
    parts: usize,
    expected: Description,
    scope: Scope,
    locks: Vec<(Oid, LOCKMODE)>,
}

impl Upgrade {
    pub fn rehearse(schema: &str, budget: &mut LockBudget) -> Upgrade {
        let module = registry::require(schema).module;
        let parts = prepare(module, schema).unwrap_or_default();
        let expected = intact(module, schema, parts).unwrap_or_else(|| {
            subtransaction::rehearse(|| {
                budget.lock(rehearsal_lock(module).as_slice());
                budget.within(|| rehearsed(module, schema, parts))
            })
        });
        let (ours, found) = (
            Former::recorded(schema).without_theirs(expected.clone()),
            describe(schema),
        );
        let gap = Gap {
            is_other_release: !registry::is_of_this_release(module, schema, parts),
            is_other_server: !registry::is_of_this_server(schema),
        };
        let mut scope = Scope::of_upgrade(OwnChanges::find(schema, &ours, gap));
        if migration::can_be_brief(schema) {
            scope.make_brief(schema, &ours, &found);
        }
        Upgrade {
            module,
            schema: schema.to_owned(),
            parts,
            locks: locks(schema, &ours, &found, &scope),
            scope,
            expected,
        }
    }

    pub fn run(self) {
        bring_about(
            self.module,
            &self.schema,
            self.parts,
            Some(self.expected),
            &self.scope,
        );
    }
}

/// Returns the lock that a rehearsal needs for its foreign keys and triggers on `auth.users`.
fn rehearsal_lock(module: &Module) -> Option<(Oid, LOCKMODE)> {
    let users = catalog::find_named(c"auth", c"users").filter(|_| module.name != IDENTITY.name)?;
    Some((users, pg_sys::ShareRowExclusiveLock as LOCKMODE))
}

/// Locks all relations that the upgrades change, together with `others`.
pub fn lock<'a>(
    upgrades: impl Iterator<Item = &'a Upgrade>,
    others: &'a [(Oid, LOCKMODE)],
    budget: &mut LockBudget,
) {
    let locks = upgrades.flat_map(|upgrade| &upgrade.locks).chain(others);
    budget.lock(&locks.copied().collect::<Vec<_>>());
}

/// Returns the relations that will change and those to which new foreign keys refer, each with the strongest lock that
/// it needs.
fn locks(
    schema: &str,
    expected: &Description,
    found: &Description,
    scope: &Scope,
) -> Vec<(Oid, LOCKMODE)> {
    let obsolete = scope.obsolete(schema, expected);
    let mut changes: Vec<_> = scope
        .differences(expected, found)
        .into_iter()
        .map(|difference| difference.key)
        .chain(obsolete.into_iter().map(|(key, _)| key))
        .collect();
    changes.retain(|key| {
        !key.relation.is_empty()
            && !matches!(
                key.kind,
                ObjectKind::Grant | ObjectKind::FunctionGrant | ObjectKind::SchemaGrant
            )
    });
    let is_new = |constraint: &Key| {
        let mut changes = changes.iter();
        changes.any(|key| {
            key == constraint
                || key.kind == ObjectKind::Table && key.relation == constraint.relation
        })
    };
    let referenced = expected
        .of_kind(ObjectKind::Constraint)
        .filter(|(key, _)| is_new(key))
        .filter_map(|(_, definition)| definition.split_once(" REFERENCES ")?.1.split('(').next())
        .map(|table| (table.to_owned(), pg_sys::ShareRowExclusiveLock));
    let changed = changes
        .iter()
        .map(|key| key.relation.clone())
        .chain(migration::tables(schema))
        .map(|table| (qualified(&table), pg_sys::AccessExclusiveLock));
    in_schema(schema, || {
        let all = changed.chain(referenced);
        all.filter_map(|(name, mode)| Some((find(&name)?, mode as LOCKMODE)))
            .collect()
    })
}

fn find(relation: &str) -> Option<Oid> {
    Spi::get_one_with_args(
        "SELECT pg_catalog.to_regclass($1)::pg_catalog.oid",
        &[relation.into()],
    )
    .unwrap_or_else(|failure| error::spi(failure))
}

/// Brings the engines and every installed module to this version.
pub fn upgrade() {
    let own_tables = later_triggers::locks(&engines::all());
    let mut budget = LockBudget::of_caller();
    let upgrades = as_keeper(|| {
        crate::state::follow_modules();
        let upgrades = Vec::from_iter(
            registry::schemas()
                .iter()
                .map(|schema| Upgrade::rehearse(schema, &mut budget)),
        );
        lock(upgrades.iter(), &own_tables, &mut budget);
        upgrades
    });
    budget.within(|| {
        // Writers lock a table before its side tables, so the engines' steps come after the modules' locks.
        migration::migrate_engines();
        as_keeper(|| upgrades.into_iter().for_each(Upgrade::run));
        later_triggers::add(&engines::all());
    });
}
