//! Finds the consents to group statistics, and the yeses in a mutual choice, that the writes of an
//! undo or `restore_row` restore. These features report who consents, before and after the writes.

use crate::attachment::feature::{Consent, ConsentRule};
use crate::engines::audit::image::plain_text;
use crate::engines::audit::{ENTRY_SETTINGS, Operation, key};
use crate::error::{self, ErrorReport, undo as errors};
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::undo::model::consent_source::ConsentSource;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::request::UndoRequest;
use crate::undo::model::target::{UndoRowId, UndoTarget};
use crate::undo::model::write::{UndoWrite, by_table};
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::rc::Rc;

#[derive(PartialEq)]
pub enum ConsentEffect {
    Restored {
        action: String,
    },
    /// The person consents neither before nor after the write, like a suspended user.
    StillMissing,
}

/// A write of a column that a consent reads.
pub struct ConsentChange {
    pub rule: Rc<ConsentRule>,
    pub key: String,
    pub row: UndoRowId,
    /// The primary key as text, if the table has one.
    pub row_key: Option<String>,
    pub effect: ConsentEffect,
    pub operation: Operation,
    /// The written columns that the consent reads.
    pub columns: Vec<String>,
    /// The time of the undone transaction.
    pub time: Option<i64>,
    /// The [`folded_key`] of a choice's match, in both orders.
    pub match_keys: Vec<String>,
    /// The mutual choice's trigger has inserted the match, which was not restored from the log.
    pub creates_match: bool,
}

/// Compares the consents before and after the planned writes of one transaction.
#[derive(Default)]
pub struct ConsentCheck {
    /// Caches the column values, such as `user_id`, that select the people to check. The writes can
    /// change or delete them, and the checks before and after must cover the same people.
    values: RefCell<BTreeMap<(usize, String), ColumnValues>>,
    /// Each consent has the index of a table from which it is read.
    before: BTreeMap<Consent, usize>,
    matches_before: HashSet<(Oid, PackedRow)>,
}

/// A result of [`column_values`].
type ColumnValues = Option<Vec<String>>;

impl ConsentCheck {
    pub fn before_writes(plan: &UndoPlan) -> ConsentCheck {
        let mut check = ConsentCheck::default();
        check.before = check.consents(plan);
        check.matches_before = unwritten_matches(plan);
        check
    }

    fn consents(&self, plan: &UndoPlan) -> BTreeMap<Consent, usize> {
        let mut all = BTreeMap::new();
        for (index, own) in by_table(&plan.writes) {
            let rows = |column: &str| {
                let mut known = self.values.borrow_mut();
                let entry = known.entry((index, column.to_owned()));
                entry
                    .or_insert_with(|| column_values(&plan.targets[index], own, column))
                    .clone()
            };
            for source in plan.consent_sources_of(&own[0]) {
                let read = || source.rule.current_consents(&rows);
                // A choice's key can contain a timestamp, which must be printed as in the log.
                let found = match source.rule.matches {
                    Some(_) => with_settings(&ENTRY_SETTINGS, read),
                    None => read(),
                };
                for consent in found {
                    all.entry(consent).or_insert(index);
                }
            }
        }
        all
    }

    /// Raises 55000 if a person consents now who did not before the writes.
    pub fn refuse_restored(&self, plan: &UndoPlan) {
        let after = self.consents(plan);
        self.refuse_others(plan, &after, &BTreeSet::new(), errors::consent);
    }

    fn refuse_others(
        &self,
        plan: &UndoPlan,
        after: &BTreeMap<Consent, usize>,
        allowed: &BTreeSet<Consent>,
        report: impl Fn(&str, &str) -> ErrorReport,
    ) {
        let is_refused = |one| !self.before.contains_key(one) && !allowed.contains(one);
        let refused = after.iter().filter(|(one, _)| is_refused(*one));
        if let Some((consent, index)) = refused.min_by_key(|(_, index)| **index) {
            error::raise(report(&plan.targets[*index].name, &consent.action));
        }
    }

    /// Returns what the writes did to consents. Raises 55000 for a restored consent if the caller
    /// does not own its table, or if no written row explains it, as when a trigger gave it.
    pub fn changes(
        &self,
        plan: &UndoPlan,
        time: Option<i64>,
        request: &UndoRequest,
    ) -> Vec<ConsentChange> {
        let after = self.consents(plan);
        let new_matches = &unwritten_matches(plan) - &self.matches_before;
        let mut changes = Vec::new();
        let mut explained = BTreeSet::new();
        let mut confirmable = BTreeSet::new();
        for source in &plan.consent_sources {
            let rule = &source.rule;
            let target = &plan.targets[source.target];
            let is_owner = catalog::has_privileges_of(catalog::current_user(), target.table.owner);

            // A write that changes `user_id` in a row that denies consent can restore the consent
            // of the previous user. So check the row's key both before and after the write.
            let keys = relevant_writes(plan, source).flat_map(|write| {
                let rows = [write.live.clone(), write.live.with(&write.wanted)];
                let keys: BTreeSet<_> = rows
                    .iter()
                    .flat_map(|row| consent_keys(rule, row))
                    .collect();
                keys.into_iter().map(move |key| (write, key))
            });
            for (write, key) in keys {
                pgrx::check_for_interrupts();
                let consents = rule.consents_of(&key);
                let Some(effect) = self.effect(rule, &consents, &after) else {
                    continue;
                };
                if is_owner {
                    confirmable.extend(rule.consents_of(&key));
                }
                explained.extend(consents);

                let mut columns = rule.inputs.clone();
                columns.retain(|name| write.columns.contains(name));
                let mut change = ConsentChange {
                    rule: rule.clone(),
                    key,
                    row: target.id_of(write.row()),
                    row_key: target.result_key(write.row()),
                    effect,
                    operation: write.operation,
                    columns,
                    time,
                    match_keys: Vec::new(),
                    creates_match: false,
                };
                if let Some((table, columns)) = &rule.matches {
                    for pair in source.match_keys(&write.live.with(write.row())) {
                        change.match_keys.extend(folded_key(&pair, columns));
                        change.creates_match |= new_matches.contains(&(*table, pair));
                    }
                }
                changes.push(change);
            }
        }
        self.refuse_others(plan, &after, &explained, errors::consent);
        self.refuse_others(plan, &after, &confirmable, |table, action| {
            errors::consent_needs_owner(table, action, &request.as_arguments())
        });
        changes
    }

    /// Classifies what the writes did to one person's `consents`. Returns `Restored` if one was
    /// missing before and exists now. Otherwise returns `StillMissing` if one remains missing and
    /// none has ended, or else `None`. A mutual choice is never `StillMissing`, because no other
    /// column can turn its answer into a yes.
    fn effect(
        &self,
        rule: &ConsentRule,
        consents: &[Consent],
        after: &BTreeMap<Consent, usize>,
    ) -> Option<ConsentEffect> {
        let (given, missing): (Vec<_>, Vec<_>) = consents
            .iter()
            .partition(|one| self.before.contains_key(one));
        if let Some(restored) = missing.iter().rfind(|one| after.contains_key(one)) {
            let action = restored.action.clone();
            return Some(ConsentEffect::Restored { action });
        }
        let is_still_missing =
            !missing.is_empty() && given.iter().all(|one| after.contains_key(one));
        (is_still_missing && rule.matches.is_none()).then_some(ConsentEffect::StillMissing)
    }
}

fn relevant_writes<'a>(
    plan: &'a UndoPlan,
    source: &ConsentSource,
) -> impl Iterator<Item = &'a UndoWrite> {
    let writes = plan.writes.iter();
    writes.filter(|write| write.table == source.target && write.changes(&source.rule.inputs))
}

/// Returns the existing matches of the written choices, except those that the undo itself writes.
fn unwritten_matches(plan: &UndoPlan) -> HashSet<(Oid, PackedRow)> {
    let mut found = HashSet::new();
    for source in &plan.consent_sources {
        let Some((table, columns)) = &source.rule.matches else {
            continue;
        };
        let choices =
            relevant_writes(plan, source).filter(|one| one.operation != Operation::Delete);
        let mut pairs: HashSet<_> = choices
            .flat_map(|write| source.match_keys(&write.live.with(write.row())))
            .collect();
        for write in &plan.writes {
            if plan.targets[write.table].relatives.contains(table) {
                pairs.remove(&write.wanted.project(columns));
            }
        }
        let existing = UndoTarget::existing_values(*table, columns, &pairs);
        found.extend(existing.into_iter().map(|pair| (*table, pair)));
    }
    found
}

/// Returns the keys of the consents that a row affects, or none if it lacks the columns that tell.
pub fn consent_keys(rule: &ConsentRule, row: &PackedRow) -> Vec<String> {
    let Some(people_of_rows) = &rule.people_of_rows else {
        return key_of(row, &rule.key).into_iter().collect();
    };
    let value = |column: &str| {
        let json = row.get(column)?;
        Some(
            (json != "null")
                .then(|| plain_text(json))
                .into_iter()
                .collect(),
        )
    };
    people_of_rows(&value).unwrap_or_default()
}

fn key_of(row: &PackedRow, columns: &[String]) -> Option<String> {
    key::in_image(&row.project(columns).unpack(), columns)
}

/// Returns the values of `columns` as a key in lower case, because an actor's UUID or a `citext`
/// can be logged in several spellings. Returns `None` if a value is missing or NULL.
pub fn folded_key(row: &PackedRow, columns: &[String]) -> Option<String> {
    key_of(row, columns).map(|key| key.to_lowercase())
}

/// Returns the non-NULL values that `column` has in the rows before and after their writes. Returns
/// `None` if one is not known in advance, as in a generated column. The whole table is then
/// checked.
fn column_values(target: &UndoTarget, writes: &[UndoWrite], column: &str) -> Option<Vec<String>> {
    if target.columns.get(column)?.is_computed() {
        return None;
    }

    let mut values = BTreeSet::new();
    let mut live = Vec::new();
    for write in writes {
        match write.operation {
            Operation::Insert if !write.wanted.has(column) => return None,
            Operation::Insert => (),
            _ => live.push(&write.expected),
        }
        values.extend(write.wanted.get(column).map(str::to_owned));
    }

    target.each_image(&live, &[column.to_owned()], "", &mut |_, row| {
        values.extend(row.get(column).map(str::to_owned))
    });
    values.remove("null");
    Some(values.iter().map(|value| plain_text(value)).collect())
}
