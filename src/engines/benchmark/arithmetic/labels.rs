//! Chooses wider groups for people whose own group is too small. It works with numbers of people,
//! never with their values or their order of arrival. Makes no calls to PostgreSQL.
//!
//! The *depth* of a label is the number of values that it specifies. A block with the label
//! (Oslo, any) has depth 1, and counts in the groups Oslo and total, but in no job.
//!
//! A combination *deserves* the greatest depth at which it shares a label with k people who deserve
//! no greater one, whether they are published, in a cooldown or waiting. With k = 5, three nurses
//! and two cooks in Oslo deserve depth 1.
//!
//! An *assignment* of waiting people to new blocks fails if the blocks would reveal their values.
//! It needs k *fresh* people, whose current rounded value was not in their last failed assignment.
//!
//! - Every refresh first assigns each combination with k fresh people, in `publish::waiting`.
//! - The *monthly regrouping* happens at the first refresh, every 30 days, and in a refresh that
//!   doubles the number of people. It computes the depths and fills the wider labels: the deepest
//!   first, and at equal depth the group with the smallest published share first.
//! - A group of one dimension without a block can get one at any refresh. If the group has 2 × k
//!   people, that block may use people who deserve more depth.
//! - Other people wait for the depth that they deserve, but only as many as the total can lack.
//!   The first refresh of each day gives the rest the deepest labels that k of them share. Doing
//!   that at every refresh would spend the first batches of an import on wide labels.

use super::margin;
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

/// Limits the work per person, who counts in 2^dimensions groups: sixteen with four dimensions.
pub const MOST_DIMENSIONS: usize = 4;

/// A label or a combination. Each dimension's value is encoded as a number, and 0 means any value.
pub type Label = [u32; MOST_DIMENSIONS];

/// A group is large if it has this many times k people, so 50 with k = 5. Without series (such as
/// survey rounds), leftover people get blocks of depth 0 only if the total is large. A regrouping
/// may suppress over half of the published people of the total, or of a group of one dimension,
/// only if those who stay published still make a large group.
const LARGE_GROUP_FACTOR: i64 = 10;

/// From this many people on, the total takes precedence over narrow groups. A smaller community
/// would put nearly everybody into wide blocks, and need many months to regroup them.
const LEAST_FOR_COMPLETE_TOTAL: i64 = 140;
/// The percentage of all people that the total should include. The default `min_coverage` is 75.
const COVERED_PERCENT: i64 = 78;
/// The percentage of all people who may be missing although their combination has no block. With
/// values that vary as salaries do, the margin of error hides the total at about 16.
const WITHOUT_BLOCK_PERCENT: i64 = 11;
/// The percentage of all people whose blocks one regrouping may suppress. They are missing from the
/// total during their cooldown, so this must stay below [`WITHOUT_BLOCK_PERCENT`].
const REGROUPED_PERCENT: i64 = 8;

/// Returns how many people a benchmark needs before leftover people get blocks of depth 0, which
/// count only in the total. A small community saves its people for the groups that they will fill
/// as it grows. A series, such as a closed survey round, may never grow, so k people are enough
/// there.
pub fn least_for_total(k: i64, has_series: bool) -> i64 {
    if has_series {
        k
    } else {
        LARGE_GROUP_FACTOR * k
    }
}

/// A person who had no block and was in no cooldown when this refresh began to assign people.
pub struct Waiting {
    pub combination: Label,
    /// The person counts towards the k fresh people that an assignment needs. False once an
    /// assignment has been attempted with the person's current rounded value.
    pub is_fresh: bool,
    pub is_assigned: bool,
}

/// Counts how many people each group has, and how many of them are published in it. A benchmark
/// with several series, such as survey questions, has one census for each.
#[derive(Default)]
pub struct Census {
    k: i64,
    dimensions: usize,
    has_series: bool,
    /// The number of people who have each combination.
    combinations: FxHashMap<Label, i64>,
    /// The depth that each combination deserved at the last monthly regrouping.
    depths: FxHashMap<Label, usize>,
    groups: FxHashMap<Label, LabelGroup>,
    /// The total's [`margin::without_block`].
    without_block: i64,
}

#[derive(Clone, Copy, Default)]
struct LabelGroup {
    people: i64,
    published: i64,
}

/// The kind of refresh, which decides the wider labels that it fills.
#[derive(Clone, Copy, PartialEq)]
pub enum Occasion {
    Ordinary,
    FirstOfDay,
    Monthly,
}

/// One round of assigning waiting people. It selects the labels to fill, and who may enter them.
#[derive(Clone, Copy)]
enum Pass {
    /// Fills the labels of this depth with the waiting people who deserve this depth or less.
    Deserved(usize),
    /// Gives a first block to each group of one dimension, such as Oslo, that has none. Uses only
    /// people who deserve depth 1 or 0.
    FirstBlocks,
    /// Gives a first block to each group of one dimension that has none and has 2 × k people. Also
    /// uses people who deserve a greater depth.
    FirstBlocksFromAny,
    /// Fills the labels of this depth with any waiting people, until the total has enough.
    ForTotal(usize),
}

fn depth(label: Label) -> usize {
    label.iter().filter(|value| **value != 0).count()
}

/// Returns the groups in which a label counts. For (Oslo, nurse), these are the total, Oslo, all
/// nurses, and the nurses of Oslo.
fn groups_of(label: Label) -> impl Iterator<Item = Label> {
    let named = (0..MOST_DIMENSIONS).filter(move |index| label[*index] != 0);
    let named: u32 = named.map(|index| 1 << index).sum();
    let subsets = (0..=named).filter(move |kept| kept & !named == 0);
    subsets.map(move |kept| std::array::from_fn(|index| label[index] * (kept >> index & 1)))
}

fn groups_at(label: Label, level: usize) -> impl Iterator<Item = Label> {
    groups_of(label).filter(move |group| depth(*group) == level)
}

impl Census {
    pub fn new(k: i64, dimensions: usize, has_series: bool) -> Census {
        Census {
            k,
            dimensions,
            has_series,
            ..Census::default()
        }
    }

    /// Adds a row of `<name>_groups` to the counts. `people` have `label` as their combination, and
    /// `published` people are in blocks with exactly that label.
    pub fn add(&mut self, label: Label, people: i64, published: i64, stored_depth: usize) {
        if people > 0 {
            self.combinations.insert(label, people);
            self.depths.insert(label, stored_depth);
        }
        self.without_block +=
            margin::without_block(people, published, depth(label) < self.dimensions);
        self.count(label, people, published);
    }

    /// Counts the members of new blocks with a wider label, or of suppressed ones if negative.
    fn count_wider(&mut self, label: Label, members: i64) {
        self.without_block -= members;
        self.count(label, 0, members);
    }

    fn count(&mut self, label: Label, people: i64, published: i64) {
        for group in groups_of(label) {
            let group = self.groups.entry(group).or_default();
            group.people += people;
            group.published += published;
        }
    }

    fn group(&self, label: Label) -> LabelGroup {
        self.groups.get(&label).copied().unwrap_or_default()
    }

    /// Returns how many more people must be published so that readers see the total.
    fn missing_from_total(&self) -> i64 {
        let LabelGroup { people, published } = self.group(Label::default());
        let for_coverage = people * COVERED_PERCENT / 100 - published;
        let for_margin = self.without_block - people * WITHOUT_BLOCK_PERCENT / 100;
        for_coverage.max(for_margin)
    }

    fn needs_complete_total(&self) -> bool {
        self.group(Label::default()).people >= LEAST_FOR_COMPLETE_TOTAL
    }

    /// Computes the depth that each combination deserves, and returns those that differ from the
    /// stored ones.
    pub fn compute_depths(&mut self) -> Vec<(Label, usize)> {
        let mut left = self.combinations.clone();
        let mut changed = Vec::new();
        for level in (0..=self.dimensions).rev() {
            let mut sharing: FxHashMap<Label, i64> = FxHashMap::default();
            for (combination, people) in &left {
                for label in groups_at(*combination, level) {
                    *sharing.entry(label).or_default() += people;
                }
            }

            left.retain(|combination, _| {
                let mut labels = groups_at(*combination, level);
                let deserves = level == 0 || labels.any(|label| sharing[&label] >= self.k);
                if deserves && self.depths.insert(*combination, level) != Some(level) {
                    changed.push((*combination, level));
                }
                !deserves
            });
        }
        changed
    }

    fn deserved(&self, combination: Label) -> usize {
        match self.combinations.get(&combination) {
            Some(people) if *people >= self.k => depth(combination),
            _ => self.depths.get(&combination).copied().unwrap_or(0),
        }
    }

    /// Chooses which `blocks` to suppress so that their members can enter deeper ones, the
    /// widest first. Each is given as its id, label and size. The total and each group of one
    /// dimension keep at least half of their published people, or 10 × k if that is less.
    pub fn choose_suppressed<T>(&mut self, mut blocks: Vec<(T, Label, i64)>) -> Vec<T> {
        blocks.sort_by_key(|(_, label, _)| depth(*label));
        let before = self.groups.clone();
        let mut allowance = i64::MAX;
        if self.needs_complete_total() {
            let people = self.group(Label::default()).people;
            allowance = self.k.max(people * REGROUPED_PERCENT / 100);
        }

        let mut suppressed = Vec::new();
        for (block, label, members) in blocks {
            let is_spare = groups_of(label).filter(|one| depth(*one) <= 1).all(|one| {
                let left = self.group(one).published - members;
                let had = before.get(&one).map_or(0, |group| group.published);
                2 * left >= had || left >= LARGE_GROUP_FACTOR * self.k
            });
            if is_spare && allowance >= self.k {
                allowance -= members;
                self.count_wider(label, -members);
                suppressed.push(block);
            }
        }
        suppressed
    }

    /// Chooses labels for the people who could not enter a block of their own combination. `form`
    /// gets each label with indexes of `people`, of whom at least k are fresh, and returns whether
    /// it made blocks of them.
    pub fn assign(
        &mut self,
        people: &mut [Waiting],
        occasion: Occasion,
        mut form: impl FnMut(Label, &[usize]) -> bool,
    ) {
        for pass in self.passes(occasion) {
            for (label, indexes) in self.people_by_label(people, pass) {
                let is_assigned = form(label, &indexes);
                for one in &indexes {
                    people[*one].is_assigned = is_assigned;
                    people[*one].is_fresh = false;
                }
                self.count_wider(label, if is_assigned { indexes.len() as i64 } else { 0 });
            }
        }
    }

    fn passes(&self, occasion: Occasion) -> Vec<Pass> {
        let is_monthly = occasion == Occasion::Monthly;
        let mut passes = Vec::new();
        if is_monthly {
            passes.extend((1..self.dimensions).rev().map(Pass::Deserved))
        } else {
            passes.push(Pass::FirstBlocks)
        }
        passes.push(Pass::FirstBlocksFromAny);
        let people = self.group(Label::default()).people;
        if is_monthly && people >= least_for_total(self.k, self.has_series) {
            passes.push(Pass::Deserved(0));
        }
        if occasion != Occasion::Ordinary && self.needs_complete_total() {
            passes.extend((0..self.dimensions).rev().map(Pass::ForTotal));
        }
        passes
    }

    /// Returns the indexes of the `people` whom `pass` gives to each label. Hands k fresh people at
    /// a time to the label whose group has the smallest share of its people published.
    fn people_by_label(&self, people: &[Waiting], pass: Pass) -> BTreeMap<Label, Vec<usize>> {
        let (level, mut wanted) = match pass {
            Pass::Deserved(level) => (level, i64::MAX),
            Pass::FirstBlocks | Pass::FirstBlocksFromAny => (1, i64::MAX),
            Pass::ForTotal(level) => (level, self.missing_from_total()),
        };
        let takes_all = matches!(pass, Pass::Deserved(_) | Pass::ForTotal(_));
        let deserves_no_more = |person: &Waiting| self.deserved(person.combination) <= level;
        let is_open = |person: &Waiting, group: LabelGroup| match pass {
            Pass::Deserved(_) => deserves_no_more(person),
            Pass::FirstBlocks => group.published == 0 && deserves_no_more(person),
            Pass::FirstBlocksFromAny => group.published == 0 && group.people >= 2 * self.k,
            // With few dimensions, a combination of 2 × k people soon has k waiting people again.
            Pass::ForTotal(_) => {
                self.dimensions > 2
                    || self.combinations.get(&person.combination) < Some(&(2 * self.k))
            }
        };

        let waiting = || {
            people
                .iter()
                .enumerate()
                .filter(|(_, one)| !one.is_assigned)
        };
        // If too many people are in a cooldown, wide blocks cannot bring the total back.
        if matches!(pass, Pass::ForTotal(_)) && !(1..=waiting().count() as i64).contains(&wanted) {
            return BTreeMap::new();
        }

        let mut candidates: FxHashMap<Label, Vec<usize>> = FxHashMap::default();
        for (index, person) in waiting().filter(|(_, one)| one.is_fresh) {
            for label in groups_at(person.combination, level) {
                if is_open(person, self.group(label)) {
                    candidates.entry(label).or_default().push(index);
                }
            }
        }

        // The heap yields the label with the smallest published share first, including the people
        // planned here. The share is a fixed-point number, because floats are not `Ord`.
        let turn = |label: Label, planned: usize| {
            let LabelGroup { people, published } = self.group(label);
            let covered = ((published + planned as i64) << 24) / people.max(1);
            Reverse((covered, label))
        };
        let mut turns = BinaryHeap::from_iter(candidates.keys().map(|label| turn(*label, 0)));

        let mut people_by_label: BTreeMap<Label, Vec<usize>> = BTreeMap::new();
        let mut is_taken = vec![false; people.len()];
        while wanted > 0
            && let Some(Reverse((_, label))) = turns.pop()
        {
            let left = candidates.entry(label).or_default();
            let free = std::iter::from_fn(|| left.pop()).filter(|one| !is_taken[*one]);
            let members: Vec<_> = free.take(self.k as usize).collect();
            if members.len() == self.k as usize {
                for one in &members {
                    is_taken[*one] = true;
                }
                let indexes = people_by_label.entry(label).or_default();
                indexes.extend(members);
                wanted -= self.k;
                if takes_all {
                    turns.push(turn(label, indexes.len()));
                }
            }
        }

        // Add each leftover person to the matching label that got the fewest people in this pass. A
        // pass that gives groups their first block adds only the people of a failed assignment.
        // They were rejected for their values, so omitting them would bias the group's statistics.
        let joins = |person: &Waiting| deserves_no_more(person) && (takes_all || !person.is_fresh);
        for (index, person) in waiting().filter(|(index, one)| !is_taken[*index] && joins(one)) {
            let labels = groups_at(person.combination, level);
            let sizes =
                labels.filter_map(|label| Some((people_by_label.get(&label)?.len(), label)));
            if let Some((_, smallest)) = sizes.min() {
                people_by_label.entry(smallest).or_default().push(index);
            }
        }
        people_by_label
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_combination_deserves_the_depth_at_which_it_finds_k_people_who_deserve_no_more() {
        let mut census = Census::new(5, 2, false);
        let combinations = [([1, 1], 9), ([1, 2], 3), ([2, 3], 2), ([2, 4], 3)];
        for ([stage, industry], people) in combinations {
            census.add([stage, industry, 0, 0], people, 0, 0);
        }
        census.compute_depths();
        let deserved = combinations.map(|([a, b], _)| census.deserved([a, b, 0, 0]));
        assert_eq!(deserved, [2, 0, 1, 1]);
    }

    #[test]
    fn a_group_keeps_half_of_its_published_people_or_ten_times_k() {
        for (blocks, suppressed) in [(1, 0), (2, 1), (5, 2), (100, 90)] {
            let mut census = Census::new(5, 2, false);
            census.add([1, 0, 0, 0], 0, 5 * blocks, 0);
            let all = (0..blocks).map(|block| (block, [1, 0, 0, 0], 5));
            assert_eq!(
                census.choose_suppressed(all.collect()).len(),
                suppressed,
                "of {blocks}"
            );
        }
    }
}
