//! Decides which of the consents that an undo has restored the table's owner may confirm.
//!
//! A script suspends all users, which ends their consent to a benchmark, and the owner undoes that.
//! Ada's consent cannot be confirmed if she was the script's actor, or if a column that her consent
//! reads has changed since. Her row is then a conflict. A yes in a mutual choice is treated alike,
//! and must not revive a match that has ended.

use super::confirmations::Confirmation;
use super::conflicts::Conflicts;
use super::consent::{ConsentChange, ConsentEffect, folded_key};
use super::staying::StayingRows;
use crate::attachment::feature::ConsentRule;
use crate::engines::audit::history::order::has_pseudonym;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::arguments::UndoArguments;
use crate::engines::audit::undo::planning::{plan, target::UndoTarget};
use crate::engines::audit::undo::reading::activity::{ChangeSource, LogActivity};
use crate::engines::audit::undo::reading::entries::UndoEntry;
use crate::engines::audit::undo::reading::packed_row::PackedRow;
use crate::engines::audit::undo::writing::writer::UndoWriter;
use crate::error::{self, undo as errors};
use crate::pg::query::Snapshot;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::rc::Rc;

/// Reviews the `changes` of a whole call, and returns the confirmation that they need. The row of a
/// consent that cannot be confirmed is added to `staying` if `keep_later` allows it, and raises an
/// error otherwise.
pub fn review(
    changes: &[ConsentChange],
    writer: &UndoWriter,
    log: &LogActivity,
    arguments: &UndoArguments,
    staying: &mut StayingRows,
) -> Option<Confirmation> {
    let mut by_feature = BTreeMap::<&str, Vec<&ConsentChange>>::new();
    for change in changes {
        by_feature
            .entry(&change.rule.feature)
            .or_default()
            .push(change);
    }

    let mut refusal = None;
    let mut restored = HashSet::new();
    let mut conflicts = Conflicts::default();
    let mut are_all_own = true;
    for (feature, changes) in by_feature {
        let history = ConsentHistory::read(&changes, writer, log);
        for change in changes {
            let is_own = history.own.contains(&change.key.to_lowercase());
            let table = change.row.table.to_string();
            let ConsentEffect::Restored { action } = &change.effect else {
                if is_own {
                    writer.sent.warn_once(errors::own_change_reverted(&table));
                }
                continue;
            };

            refusal.get_or_insert_with(|| errors::consent(&table, action));
            restored.insert((feature, &change.key));
            are_all_own &= is_own;
            if let Some(reason) = history.objection(change) {
                conflicts.add_row(&change.row, reason);
            }
        }
    }

    let refusal = refusal?;
    staying.add(conflicts.take_staying());
    if are_all_own {
        error::raise(refusal);
    }
    if !conflicts.is_empty() {
        error::raise(conflicts.offer(refusal, arguments));
    }
    Some(Confirmation::of_consents(restored.len(), refusal))
}

/// What the log shows about one feature's consents. All keys are those of [`folded_key`], and not
/// primary keys, because a repeated like is a new row.
#[derive(Default)]
struct ConsentHistory {
    /// The consents whose person was the actor of an undone change to them.
    own: HashSet<String>,
    /// When a transaction that is not undone last changed each consent's columns.
    changed_at: HashMap<String, i64>,
    /// When such a transaction last deleted each match.
    unmatched_at: HashMap<String, i64>,
    are_matches_audited: bool,
}

impl ConsentHistory {
    fn read(changes: &[&ConsentChange], writer: &UndoWriter, log: &LogActivity) -> ConsentHistory {
        let rule = &changes[0].rule;
        let mut history = ConsentHistory::default();

        // If no consent was restored, `review` only needs to know whether a person made the undone
        // change themselves. Then search only the entries of the written rows, by their keys.
        let is_harmless = changes
            .iter()
            .all(|one| one.effect == ConsentEffect::StillMissing);
        // A benchmark's consent can also depend on tables that the undo has not written.
        let attachments = writer.attachments.iter();
        let others = attachments.filter_map(|one| one.spec.consent_rule(&one.table));
        let mut seen = HashSet::new();
        for own in others.map(Rc::new).chain([rule.clone()]) {
            if own.feature == rule.feature && seen.insert(own.table) {
                let rows = changes.iter().filter(|one| one.row.id.table == own.table);
                let keys =
                    is_harmless.then(|| rows.filter_map(|one| one.row.key.clone()).collect());
                history.read_table(&own, keys.as_ref(), log);
            }
        }

        if let Some((table, columns)) = &rule.matches {
            let mut add = |entry: UndoEntry, source| {
                if source == ChangeSource::Other
                    && entry.operation == Operation::Delete
                    && let Some(key) = entry.old.as_ref().and_then(|old| folded_key(old, columns))
                {
                    store_latest(&mut history.unmatched_at, key, &entry);
                }
            };
            history.are_matches_audited = log.each_change(*table, &[], None, None, &mut add);
        }
        history
    }

    fn read_table(
        &mut self,
        rule: &ConsentRule,
        keys: Option<&HashSet<String>>,
        log: &LogActivity,
    ) {
        let target = UndoTarget::of(rule.table, &Default::default(), &[]);
        let mut incomplete = Vec::new();
        log.each_change(
            rule.table,
            &rule.inputs,
            keys,
            log.since,
            &mut |entry, source| {
                if !self.add(rule, &entry, source, &PackedRow::default()) {
                    let logged = entry.key.as_ref().map(|id| plan::key_of_id(&target, id));
                    let key = target.key_of(&logged.or(entry.new.clone()).unwrap_or_default());
                    if !key.is_empty() && !key.iter().any(|(_, value)| has_pseudonym(value)) {
                        incomplete.push((key, entry, source));
                    }
                }
            },
        );

        // An entry that has only the changed columns, or was erased, does not show its person.
        if rule
            .key
            .iter()
            .all(|name| target.columns.contains_key(name))
        {
            let keys: Vec<_> = incomplete.iter().map(|(key, ..)| key).collect();
            let rows = Snapshot::Latest.run(|| target.rows(&keys, &rule.key, ""));
            for ((_, entry, source), live) in incomplete.iter().zip(rows) {
                self.add(rule, entry, *source, &live.unwrap_or_default());
            }
        }
    }

    /// Adds an entry, whose missing columns are taken from `live`. Returns whether that identifies
    /// a consent.
    fn add(
        &mut self,
        rule: &ConsentRule,
        entry: &UndoEntry,
        source: ChangeSource,
        live: &PackedRow,
    ) -> bool {
        let actor = entry.origin.actor.as_deref().map(str::to_lowercase);
        let mut is_identified = false;
        for image in [&entry.old, &entry.new] {
            let row = image
                .as_ref()
                .map_or(live.clone(), |image| live.with(image));
            let Some(key) = folded_key(&row, &rule.key) else {
                continue;
            };
            is_identified = true;
            if source == ChangeSource::Other {
                store_latest(&mut self.changed_at, key, entry);
            } else if actor == folded_key(&row, std::slice::from_ref(&rule.person)) {
                self.own.insert(key);
            }
        }
        is_identified
    }

    /// Returns the reason why a restored consent cannot be confirmed, if there is one.
    fn objection(&self, change: &ConsentChange) -> Option<&'static str> {
        let key = change.key.to_lowercase();
        let is_later = |time: &i64| Some(*time) >= change.time;
        let unmatched_at = change
            .match_keys
            .iter()
            .find_map(|key| self.unmatched_at.get(key));

        if self.own.contains(&key) {
            Some("the person made this change")
        } else if self.changed_at.get(&key).is_some_and(is_later) {
            Some("the person's consent or choice has changed since")
        } else if unmatched_at.is_some_and(|time| is_later(time) || change.creates_match) {
            Some("the pair's match was deleted")
        } else if change.creates_match && !self.are_matches_audited {
            Some("it would create a match, and the log cannot show whether that match has ended")
        } else {
            None
        }
    }
}

/// An entry without a time counts as the latest.
fn store_latest(times: &mut HashMap<String, i64>, key: String, entry: &UndoEntry) {
    let latest = times.entry(key).or_insert(i64::MIN);
    *latest = entry.moment.unwrap_or(i64::MAX).max(*latest);
}
