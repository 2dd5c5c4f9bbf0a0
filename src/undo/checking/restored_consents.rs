//! Decides which of the consents that an undo has restored the table's owner may confirm.
//!
//! A script suspends all users, which ends their consent to a benchmark, and the owner undoes that.
//! Ada's consent cannot be confirmed if she was the script's actor, or if a column that her consent
//! reads has changed since. Her consent then stays off. A yes in a mutual choice is treated alike,
//! and must not revive a match that has ended.
//!
//! A suspended person consents neither before nor after the undo. It must still not revert or
//! overwrite a withdrawal of hers, or she would count as consenting once the suspension ends.

use super::consent::{ConsentChange, ConsentEffect, consent_keys, folded_key};
use super::staying::StayingRows;
use crate::attachment::feature::ConsentRule;
use crate::engines::audit::{Operation, has_pseudonym, table_name};
use crate::error::{self, undo as errors};
use crate::pg::query::Snapshot;
use crate::undo::model::catalog::Catalog;
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::consent_source::with_all_inputs;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::UndoTarget;
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use crate::undo::reading::entries::UndoEntry;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::Hash;
use std::rc::Rc;

/// Reviews the `changes` of a whole call, and returns the confirmation that they need. A consent
/// that cannot be confirmed is added to `staying`. Raises an error if all restored consents were
/// withdrawn by their own people.
pub fn review(
    changes: &[ConsentChange],
    catalog: &Catalog,
    log: &LogActivity,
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
    let mut are_all_own = true;
    for (feature, changes) in by_feature {
        let history = ConsentHistory::read(&changes, catalog, log);
        for change in changes {
            let is_own = history.own.contains(&change.key.to_lowercase());
            let must_stay = match &change.effect {
                ConsentEffect::Restored { action } => {
                    refusal.get_or_insert_with(|| {
                        errors::consent(&table_name(change.row.table), action)
                    });
                    restored.insert((feature, &change.key));
                    are_all_own &= is_own;
                    is_own || history.has_objection(change)
                }
                // If all inputs of the consent are in the row, removing it cannot give her one later.
                ConsentEffect::StillMissing => {
                    is_own && (change.operation != Operation::Delete || history.has_several_tables)
                        || history.may_overwrite_withdrawal(change)
                }
            };
            if must_stay {
                keep(change, staying);
            }
        }
    }

    let refusal = refusal?;
    if are_all_own {
        error::raise(refusal);
    }
    Some(Confirmation::Consents(restored.len()))
}

/// Makes the next attempt keep the row of a consent as it is. An UPDATE still writes the columns
/// that the consent does not read.
fn keep(change: &ConsentChange, staying: &mut StayingRows) {
    let row = change.row.clone();
    let cause = StayCause {
        table: row.table,
        row: row.key.clone(),
        columns: change.rule.inputs.clone(),
    };
    let stay = Stay::caused_by(StayReason::Consent, cause);
    if change.operation == Operation::Update {
        staying.add_values(row, stay.of_columns(change.columns.clone()));
    } else {
        staying.add([(row, stay)]);
    }
}

/// What the log shows about one feature's consents. All keys are those of [`folded_key`], and not
/// primary keys, because a repeated like is a new row.
#[derive(Default)]
struct ConsentHistory {
    /// The consents whose person was the actor of an undone change to them.
    own: HashSet<String>,
    /// When a transaction that is not undone last changed each consent's columns.
    changed_at: HashMap<String, i64>,
    /// When such a transaction last updated a column that the consent reads, by table, primary key
    /// as text, and column.
    updated_at: HashMap<(Oid, String, String), i64>,
    /// When such a transaction last deleted a row of each consent, by table.
    deleted_at: HashMap<(Oid, String), i64>,
    /// When such a transaction last deleted each match.
    unmatched_at: HashMap<String, i64>,
    are_matches_audited: bool,
    /// The consent reads more than one table.
    has_several_tables: bool,
}

impl ConsentHistory {
    fn read(changes: &[&ConsentChange], catalog: &Catalog, log: &LogActivity) -> ConsentHistory {
        let rule = &changes[0].rule;
        let mut history = ConsentHistory::default();

        // If no consent and no row was restored, `review` only needs the history of the written
        // rows. Then search only their entries, by their keys.
        let is_harmless = changes.iter().all(|one| {
            one.effect == ConsentEffect::StillMissing && one.operation != Operation::Insert
        });
        // A benchmark's consent can also depend on tables that the undo has not written.
        let attachments = catalog.attachments.iter();
        let others = attachments
            .filter_map(|one| one.spec.consent_rule(&one.table))
            .filter(|other| other.feature == rule.feature)
            .map(|other| Rc::new(with_all_inputs(other)));
        let mut seen = HashSet::new();
        for own in others.chain([rule.clone()]) {
            if seen.insert(own.table) {
                let rows = changes.iter().filter(|one| one.row.table == own.table);
                let keys =
                    is_harmless.then(|| rows.filter_map(|one| one.row_key.clone()).collect());
                history.read_table(&own, keys.as_ref(), log);
            }
        }
        history.has_several_tables = seen.len() > 1;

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
                if source == ChangeSource::Other {
                    self.add_update(rule, &target, &entry);
                }
                if !self.add(rule, &entry, source, &PackedRow::default()) {
                    let logged = entry.key.as_ref().map(|id| target.key_of_id(id));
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

    fn add_update(&mut self, rule: &ConsentRule, target: &UndoTarget, entry: &UndoEntry) {
        let (Some(old), Some(new)) = (&entry.old, &entry.new) else {
            return;
        };
        let key = match &entry.key {
            Some(key) if target.key_of(new).is_empty() => key.clone(),
            _ => target.key_text(new),
        };
        for name in rule
            .inputs
            .iter()
            .filter(|name| old.get(name) != new.get(name))
        {
            store_latest(
                &mut self.updated_at,
                (rule.table, key.clone(), name.clone()),
                entry,
            );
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
            for key in consent_keys(rule, &row) {
                let key = key.to_lowercase();
                let person = match rule.people_of_rows {
                    Some(_) => Some(key.clone()),
                    None => folded_key(&row, std::slice::from_ref(&rule.person)),
                };
                is_identified = true;
                if source == ChangeSource::Other {
                    if entry.operation == Operation::Delete {
                        store_latest(&mut self.deleted_at, (rule.table, key.clone()), entry);
                    }
                    store_latest(&mut self.changed_at, key, entry);
                } else if actor == person {
                    self.own.insert(key);
                }
            }
        }
        is_identified
    }

    /// Checks whether a write replaces a value that was set again later, or reinserts a row of a
    /// person who has had one deleted since. A later suspension alone is no such change.
    fn may_overwrite_withdrawal(&self, change: &ConsentChange) -> bool {
        let table = change.rule.table;
        let is_later = |time: Option<&i64>| time.is_some_and(|time| Some(*time) >= change.time);
        match (change.operation, &change.row_key) {
            (Operation::Insert, _) => {
                is_later(self.deleted_at.get(&(table, change.key.to_lowercase())))
            }
            (Operation::Update, Some(key)) => change
                .columns
                .iter()
                .any(|name| is_later(self.updated_at.get(&(table, key.clone(), name.clone())))),
            _ => false,
        }
    }

    /// Checks whether a restored consent has changed since, or would revive a match that has ended.
    /// If the matches are not audited, any match that it creates may have ended.
    fn has_objection(&self, change: &ConsentChange) -> bool {
        let key = change.key.to_lowercase();
        let is_later = |time: &i64| Some(*time) >= change.time;
        let unmatched_at = change
            .match_keys
            .iter()
            .find_map(|key| self.unmatched_at.get(key));

        self.changed_at.get(&key).is_some_and(is_later)
            || unmatched_at.is_some_and(|time| is_later(time) || change.creates_match)
            || change.creates_match && !self.are_matches_audited
    }
}

/// An entry without a time counts as the latest.
fn store_latest<K: Eq + Hash>(times: &mut HashMap<K, i64>, key: K, entry: &UndoEntry) {
    let latest = times.entry(key).or_insert(i64::MIN);
    *latest = entry.moment.unwrap_or(i64::MAX).max(*latest);
}
