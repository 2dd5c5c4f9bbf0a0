//! Computes the groups and the histograms of a benchmark with the option `brackets`, which uses only
//! the *bracket* of each value, such as 40,000 to 50,000.

use super::group::{GroupStatistics, HiddenReason, JudgedGroup};
use super::sums::LabelTexts;
use crate::engines::benchmark::arithmetic::brackets::BracketCounts;
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::brackets::source::SourceBrackets;
use std::collections::{BTreeMap, BTreeSet};

/// What decides whether the statistics of a group are shown.
pub struct BracketRules {
    pub k: i64,
    pub min_coverage: f64,
    pub has_range: bool,
}

#[derive(Default)]
struct GroupCounts {
    brackets: Histogram,
    /// The people in a cooldown, and those whose latest rows differ.
    missing: i64,
    outside_range: i64,
}

/// Returns each group of at least k people. `groups_of` lists the groups in which a label counts.
pub fn groups(
    source: &SourceBrackets,
    rules: &BracketRules,
    groups_of: impl Fn(&LabelTexts) -> BTreeSet<LabelTexts>,
) -> Vec<JudgedGroup> {
    let mut groups: BTreeMap<LabelTexts, GroupCounts> = BTreeMap::new();
    for counted in source.count() {
        pgrx::check_for_interrupts();
        for label in groups_of(&counted.dimensions) {
            let group = groups.entry(label).or_default();
            group.missing += counted.tied;
            if counted.back_on.is_some() {
                group.missing += counted.brackets.people();
            } else {
                group.brackets.add(&counted.brackets);
                group.outside_range += counted.outside_range;
            }
        }
    }

    let Some(edges) = &source.edges else {
        return Vec::new();
    };
    groups.retain(|_, group| group.brackets.people() + group.missing >= rules.k);
    let judge = |(label, group): (_, GroupCounts)| group.judge(label, &edges.bounds, rules);
    groups.into_iter().map(judge).collect()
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
