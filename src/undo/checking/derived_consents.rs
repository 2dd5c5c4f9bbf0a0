//! Refuses an undo or `restore_row` that restores a consent indirectly.
//!
//! Suppose that `users.shares` is a rollup of each user's latest row in `answers`, or that a
//! trigger copies it from there. Undoing the INSERT of a "no" writes only `answers`, from which no
//! feature reads a consent, but the user consents again. So if a consent reads a rollup, or a
//! written table has triggers of the application, all consents are compared at the end of the call.

use super::consent::{ConsentChange, ConsentEffect};
use crate::attachment::feature::{Consent, ConsentRule, DerivedData};
use crate::engines;
use crate::engines::audit::{ENTRY_SETTINGS, table_name};
use crate::error::{self, undo as errors};
use crate::pg::catalog::triggers;
use crate::pg::context::with_settings;
use crate::pg::query::snapshot::WriteMark;
use crate::pg::query::{self, Snapshot};
use crate::undo::model::consent_source::with_all_inputs;
use crate::undo::model::plan::UndoPlan;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

const TABLES_OF_OWNERS: &str = "
SELECT oid FROM pg_class WHERE relkind IN ('r', 'p') AND relowner = ANY ($1)
  AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)";

#[derive(Default)]
pub struct DerivedConsents {
    /// The rules that no write so far can have affected. They are read at the first write.
    unaffected: Option<Vec<ConsentRule>>,
    /// The other rules, each with the moment before the first write that can affect it.
    affected: Vec<(ConsentRule, WriteMark)>,
}

impl DerivedConsents {
    /// Call this before the writes of each transaction.
    pub fn before_writes(&mut self, plan: &UndoPlan) {
        if plan.writes.is_empty() {
            return;
        }
        let rules = self.unaffected.get_or_insert_with(|| all_rules(plan));
        if rules.is_empty() {
            return;
        }

        // A table of choices can have millions of rows, so a trigger alone is no reason to read it.
        let mut targets = plan.targets.iter();
        let has_trigger = targets.any(|one| triggers::has_application_trigger(&one.relatives, 0));
        let is_affected = |rule: &mut ConsentRule| {
            let mut inputs = rule.inputs.iter().cloned();
            inputs.any(|name| {
                plan.catalog
                    .derived
                    .contains(&DerivedData::Column(rule.table, name))
            }) || has_trigger && rule.matches.is_none()
        };
        let affected: Vec<_> = rules.extract_if(.., is_affected).collect();

        if !affected.is_empty() {
            // The caller may have recorded a real consent earlier in this transaction.
            engines::apply_waiting_writes();
            let mark = WriteMark::now();
            self.affected
                .extend(affected.into_iter().map(|rule| (rule, mark)));
        }
    }

    /// Raises 55000 for a consent that the call has restored, unless it is among the `changes`,
    /// which written rows explain. Both readings share one snapshot of the other sessions' work, so
    /// a person who consents during the call causes no refusal.
    pub fn refuse_unexplained(&self, changes: &[ConsentChange]) {
        if self.affected.is_empty() {
            return;
        }
        engines::apply_waiting_writes();

        let explained: BTreeSet<_> = changes
            .iter()
            .filter(|one| one.effect != ConsentEffect::StillMissing)
            .flat_map(|one| one.rule.consents_of(&one.key))
            .collect();
        let _snapshot = Snapshot::New.enter();
        for (rule, mark) in &self.affected {
            let before: BTreeSet<_> = mark
                .hiding_later_writes(|| all_consents(rule))
                .into_iter()
                .collect();
            let is_unexplained = |one: &&Consent| !before.contains(one) && !explained.contains(one);
            if let Some(consent) = all_consents(rule).iter().find(is_unexplained) {
                error::raise(errors::consent(&table_name(rule.table), &consent.action));
            }
        }
    }
}

fn all_consents(rule: &ConsentRule) -> Vec<Consent> {
    // A choice's key can contain a timestamp, which must be printed as in the log.
    with_settings(&ENTRY_SETTINGS, || rule.current_consents(&|_| None))
}

/// Returns the rules of all features, and of the bracket views on the tables of the roles that own
/// the written ones. Anybody can create a view that looks like a bracket view, so those on other
/// roles' tables must not be able to block an undo.
fn all_rules(plan: &UndoPlan) -> Vec<ConsentRule> {
    let attachments = plan.catalog.attachments.iter();
    let mut rules: Vec<_> = attachments
        .filter_map(|one| one.spec.consent_rule(&one.table))
        .collect();

    let owners: Vec<_> = plan.targets.iter().map(|one| one.table.owner).collect();
    let tables: Vec<Oid> = query::values(TABLES_OF_OWNERS, &[owners.into()]);
    for engine in engines::all() {
        rules.extend((engine.consent_rules_of_views)(&tables));
    }
    rules.into_iter().map(with_all_inputs).collect()
}
