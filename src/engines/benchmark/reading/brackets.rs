//! Computes the groups of a benchmark with the option `brackets`, which uses only
//! the *bracket* of each value, such as 40,000 to 50,000.

use super::group::{GroupStatistics, HiddenReason, JudgedGroup};
use super::sums::LabelTexts;
use crate::engines::benchmark::arithmetic::brackets::BracketCounts;
use crate::engines::benchmark::arithmetic::labels::MOST_DIMENSIONS;
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::brackets::source::SourceBrackets;
use rustc_hash::FxHashMap;

/// What decides whether the statistics of a group are shown.
pub struct BracketRules {
    pub k: i64,
    pub min_coverage: f64,
    pub has_range: bool,
    pub has_series: bool,
}

#[derive(Default)]
struct GroupCounts {
    brackets: Histogram,
    /// The people in a cooldown, and those whose latest rows differ.
    missing: i64,
    outside_range: i64,
}

/// A group's series and dimension values, which are borrowed because a read builds thousands.
type GroupKey<'a> = [Option<&'a str>; MOST_DIMENSIONS + 1];

/// Returns each group of at least k people.
pub fn groups(source: &SourceBrackets, rules: &BracketRules) -> Vec<JudgedGroup> {
    let all = source.count();
    let (Some(edges), Some(first)) = (&source.edges, all.first()) else {
        return Vec::new();
    };

    let mut groups: FxHashMap<GroupKey, GroupCounts> = FxHashMap::default();
    for counted in &all {
        pgrx::check_for_interrupts();
        for key in groups_of(&counted.dimensions, rules.has_series) {
            let group = groups.entry(key).or_default();
            group.missing += counted.tied;
            if counted.back_on.is_some() {
                group.missing += counted.brackets.people();
            } else {
                group.brackets.add(&counted.brackets);
                group.outside_range += counted.outside_range;
            }
        }
    }

    groups.retain(|_, group| group.brackets.people() + group.missing >= rules.k);
    let judge = |(key, group): (GroupKey, GroupCounts)| {
        let label = key.iter().take(first.dimensions.len());
        let label = label.map(|value| value.map(str::to_owned)).collect();
        group.judge(label, &edges.bounds, rules)
    };
    groups.into_iter().map(judge).collect()
}

/// Returns the groups in which a label counts: one for each subset of its values, with its series.
fn groups_of(label: &LabelTexts, has_series: bool) -> Vec<GroupKey<'_>> {
    let mut groups = vec![GroupKey::default()];
    for (index, value) in label.iter().enumerate() {
        if value.is_none() {
            continue;
        }
        // Each series has its own total, and there is none over all of them.
        if has_series && index == 0 {
            groups[0][0] = value.as_deref();
            continue;
        }
        let without = groups.len();
        groups.extend_from_within(..);
        for group in &mut groups[without..] {
            group[index] = value.as_deref();
        }
    }
    groups
}

impl GroupCounts {
    fn judge(self, label: LabelTexts, bounds: &[f64], rules: &BracketRules) -> JudgedGroup {
        let people = self.brackets.people();
        let mut group = GroupStatistics {
            label,
            people,
            missing: self.missing,
            ..GroupStatistics::default()
        };
        let numbered = (self.brackets.bins()).map(|(number, people)| (number as usize, people));
        let counts = BracketCounts::new(bounds, numbered);
        let is_covered = people as f64 / (people + self.missing) as f64 >= rules.min_coverage;
        let Some(counts) = counts.filter(|_| people >= rules.k && is_covered) else {
            return (group, Some(HiddenReason::LowCoverage));
        };

        let [average, median, p25, p75] = counts.statistics(rules.has_range);
        let hidden = if 8 * self.outside_range > people + self.outside_range {
            Some(HiddenReason::BeyondEdges)
        } else if average.is_some() || median.is_some() {
            None
        } else if counts.has_people_beyond_edges() {
            Some(HiddenReason::BeyondEdges)
        } else {
            Some(HiddenReason::WideBrackets)
        };

        let [p25, p75] = [p25, p75].map(|quartile| quartile.filter(|_| people >= 4 * rules.k));
        group.values = [average, median, p25, p75, None];
        group.quartiles = counts.quartiles().map(Some);
        group.brackets = Some(counts);
        (group, hidden)
    }
}
