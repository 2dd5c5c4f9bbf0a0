//! Creates and drops the triggers of `create_value_rules`. A sentence is the caller's error message
//! for a CHECK constraint, such as `until must be after since`.

use super::quota_settings;
use super::rule::ValueRule;
use super::spec::{Quota, Sentences, ValueRules};
use crate::attachment::call::CallKind;
use crate::attachment::locks::SetupLocks;
use crate::attachment::{bypass, check, module_base, store};
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::arguments::Document;
use crate::pg::catalog::{self, lookup, qualified_name};
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

type TextMap = BTreeMap<String, String>;

pub fn parse_text_map(document: Option<Document>, argument: &str) -> TextMap {
    serde_json::from_value(error::required(document, argument).0)
        .unwrap_or_else(|_| error::raise(error::input::not_texts(argument)))
}

/// Adds the given rules to the owner's earlier ones. A module's call replaces the module's rules.
/// On a module's table, each of the two keeps the other's rules.
pub fn attach(table: Oid, columns: TextMap, checks: TextMap, quota: Option<String>) {
    catalog::require_own_table(table);

    for rule in columns.values() {
        // Called only to raise an error for an unknown rule, such as `emial`.
        ValueRule::parse(rule);
    }
    let call = CallKind::of(table, |stored: &ValueRules| {
        columns.keys().all(|name| stored.columns.contains_key(name))
    });
    let mut rules = ValueRules {
        columns,
        ..ValueRules::default()
    };
    if !rules.columns.is_empty() {
        bypass::refuse_children::<ValueRules>(call, table);
    }
    check::require_valid_in(call, table, &rules);
    let mut sentences = by_column(&catalog::open(table), &checks);
    if call == CallKind::Module {
        return store_rules(call, table, rules, sentences, quota);
    }
    refuse_weaker_rules(table, &rules);

    // Lock first, so that the rules of a concurrent call are kept too.
    SetupLocks::default().block_writers([table]).acquire();
    let former = module_base::owners_part::<ValueRules>(table);
    let mut kept = Vec::new();
    for (name, rule) in former.columns.into_iter().chain(former.absent) {
        if !rules.columns.contains_key(&name) && has_column(table, &name) {
            kept.push(name.clone());
        }
        rules.columns.entry(name).or_insert(rule);
    }
    for (column, mut messages) in module_base::owners_part::<Sentences>(table).columns {
        messages.retain(|constraint, _| !checks.contains_key(constraint));
        kept.extend(messages.keys().cloned());
        sentences
            .columns
            .entry(column)
            .or_default()
            .extend(messages);
    }
    let former_quota = module_base::owners_part::<Quota>(table).quota;
    let former_quota = (quota.is_none() && !former_quota.is_empty()).then_some(former_quota);
    kept.extend(former_quota.iter().map(|name| format!("the quota {name}")));

    check::report_kept(table, &rules, kept.iter().collect());
    store_rules(call, table, rules, sentences, quota.or(former_quota));
}

/// Replaces the part of the caller, who is a module or the table's owner.
fn store_rules(
    call: CallKind,
    table: Oid,
    rules: ValueRules,
    sentences: Sentences,
    quota: Option<String>,
) {
    let quota = complete_quota(call, table, quota);
    let mut locks = SetupLocks::default().for_write(table, &complete_rules(call, table, &rules));
    if quota.is_none() {
        locks = locks.for_removal(table, &Quota::default());
    }
    locks.acquire();

    // Another session may have changed the stored rules before the lock was acquired.
    store::write(table, &complete_rules(call, table, &rules));
    let mut sentences = module_base::complete(call, table, sentences);
    sentences
        .columns
        .retain(|name, messages| has_column(table, name) && !messages.is_empty());
    store::write(table, &sentences);

    let Some(quota) = quota else {
        return store::remove(table, &Quota::default());
    };
    // Called only to raise an error for an unknown quota name.
    quota_settings::limit(&quota);
    let quota = Quota { quota };
    check::require_valid_in(call, table, &quota);
    store::write(table, &quota);
}

fn has_column(table: Oid, name: &str) -> bool {
    lookup::column_number(table, name).is_some()
}

fn complete_rules(call: CallKind, table: Oid, given: &ValueRules) -> ValueRules {
    let mut rules = module_base::complete(call, table, given.clone());
    let mut all = std::mem::take(&mut rules.absent);
    all.append(&mut rules.columns);
    (rules.columns, rules.absent) = all
        .into_iter()
        .partition(|(name, _)| has_column(table, name));
    rules
}

fn refuse_weaker_rules(table: Oid, given: &ValueRules) {
    let of_module = module_base::recorded::<ValueRules>(table).unwrap_or_default();
    for (name, rule) in &of_module.columns {
        if let Some(own) = given.columns.get(name)
            && !ValueRule::parse(own).is_as_strict_as(ValueRule::parse(rule))
        {
            error::raise(error::input::weaker_than_module(name, own, rule));
        }
    }
}

/// A table has one quota, which is its module's if that has any.
fn complete_quota(call: CallKind, table: Oid, given: Option<String>) -> Option<String> {
    let of_module = || module_base::recorded::<Quota>(table).map(|one| one.quota);
    if call == CallKind::Module {
        let stored = store::read::<Quota>(table).map(|one| one.quota);
        return given.or(stored.filter(|_| of_module().is_none()));
    }

    let of_module = of_module();
    if let (Some(given), Some(of_module)) = (&given, &of_module)
        && given != of_module
    {
        error::raise(error::input::other_quota_than_module(of_module));
    }
    of_module.or(given)
}

/// Groups the sentences by their first word, and raises an error if that is not a column.
///
/// The constraint names are not checked: when a module is installed on an existing table, its
/// constraints are added after this call.
fn by_column(table: &OpenRelation, sentences: &TextMap) -> Sentences {
    let mut spec = Sentences::default();
    for (constraint, sentence) in sentences {
        let parts = sentence
            .split_once(' ')
            .filter(|(column, _)| catalog::has_column(table, column));
        let Some((column, requirement)) = parts else {
            error::raise(error::input::invalid_sentence(
                constraint,
                &qualified_name(table),
            ));
        };
        spec.columns
            .entry(column.to_owned())
            .or_default()
            .insert(constraint.clone(), requirement.to_owned());
    }
    spec
}

/// Removes the rules, except those of a module.
pub fn detach(table: Oid) {
    catalog::require_own_table(table);
    if module_base::recorded::<Sentences>(table).is_some() {
        let call = CallKind::new(table, || true);
        return store_rules(
            call,
            table,
            ValueRules::default(),
            Sentences::default(),
            None,
        );
    }

    SetupLocks::default()
        .for_removal(table, &ValueRules::default())
        .for_removal(table, &Sentences::default())
        .for_removal(table, &Quota::default())
        .acquire();

    store::remove(table, &ValueRules::default());
    store::remove(table, &Sentences::default());
    store::remove(table, &Quota::default());
}
