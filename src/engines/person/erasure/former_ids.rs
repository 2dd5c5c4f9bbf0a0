//! Determines from the audit log which ids a person has had, and when.
//!
//! If an UPDATE changes Ada's primary key from `ada` to `countess`, the older entries of her rows
//! still have `ada`. Her erasure must find them, but not those of a newcomer who has taken `ada`.

use super::logged_rows::LoggedRows;
use super::row_history::{RowHistory, RowStatus, end_of_key};
use crate::engines::audit::log_copies::logged_table::NOW;
use std::collections::HashMap;
use std::ops::RangeInclusive;

const ALWAYS: RangeInclusive<i64> = i64::MIN..=NOW;

/// The periods in which each id belonged to one of the people who are being erased. An id that
/// no UPDATE has changed is not listed, and counts as having always been theirs.
#[derive(Default)]
pub struct IdPeriods {
    periods: HashMap<String, Vec<RangeInclusive<i64>>>,
    pub former_ids: Vec<String>,
}

impl IdPeriods {
    /// Reads the histories of `ids` in the table of people. A row that got one of these ids after
    /// `until` is a newcomer's, whose former ids must not be searched for.
    pub fn read(people: &LoggedRows, ids: &[String], until: i64) -> IdPeriods {
        people.read(ids);
        let mut own = HashMap::new();
        let mut former = Vec::new();

        for id in ids {
            let histories = people.histories(id);
            let begun = histories.partition_point(|one| one.versions[0].moment <= until);
            // If Ada changed her id from `ada` to `countess`, and a newcomer who took `ada` is
            // being erased, the id counts as the newcomer's only after Ada's history under it.
            let previous_holder = histories[..begun.saturating_sub(1)]
                .iter()
                .rposition(|history| history.status == RowStatus::Moved);
            let first = previous_holder.map_or(0, |index| index + 1);
            if previous_holder.is_some() {
                own.insert(id.clone(), vec![start(&histories, first)..=NOW]);
            }

            for history in &histories[first..begun] {
                let mut earlier = predecessor(people, history);
                while let Some((key, index)) = earlier {
                    let histories = people.histories(&key);
                    earlier = predecessor(people, &histories[index]);
                    // The period lasts until another row gets the former id, and not only until the
                    // UPDATE. A `comments.user_id` without a foreign key still has `ada` after Ada
                    // has become `countess`.
                    former.push((
                        key,
                        start(&histories, index)..=end_of_key(&histories, index),
                    ));
                }
            }
        }

        let mut found = IdPeriods {
            periods: own,
            former_ids: Vec::new(),
        };
        for (id, period) in former {
            let is_present_id = ids.contains(&id);
            if let Some(periods) = found.periods.get_mut(&id) {
                periods.push(period);
            } else if !is_present_id {
                found.periods.insert(id.clone(), vec![period]);
                found.former_ids.push(id);
            }
        }
        found
    }

    pub fn of(&self, id: &str) -> Vec<RangeInclusive<i64>> {
        self.periods.get(id).cloned().unwrap_or(vec![ALWAYS])
    }

    /// Checks whether `id` belonged to one of the people at `moment`. Returns `None` unless it is a
    /// former id of theirs, such as `ada`, or an UPDATE has moved an earlier holder away from it.
    pub fn was_own_at(&self, id: &str, moment: i64) -> Option<bool> {
        let periods = self.periods.get(id)?;
        Some(periods.iter().any(|period| period.contains(&moment)))
    }
}

/// Stops at a migration that replaced the primary key, because older ids are those of another column.
fn predecessor(people: &LoggedRows, history: &RowHistory) -> Option<(String, usize)> {
    if people.has_new_key_since(history.versions[0].moment) {
        return None;
    }
    people.predecessor(history)
}

fn start(histories: &[RowHistory], index: usize) -> i64 {
    match index {
        0 => i64::MIN,
        _ if histories[index].has_logged_start => histories[index].versions[0].moment,
        _ => histories[index - 1].end(),
    }
}
