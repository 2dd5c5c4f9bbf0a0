//! Adds up the blocks of each group, and what they omit.
//!
//! `<name>_groups` has the sum of each label's blocks, and the number of people who have exactly
//! these values as their combination. A *group* is a row of the view: Oslo adds up `{Oslo,NULL}`,
//! `{Oslo,nurse}` and so on. A withdrawal in `<name>_withdrawn` can *hide* a block, which is then
//! subtracted.

use crate::engines::benchmark::arithmetic::margin::{self, Omissions};
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::changes::hidden;
use crate::engines::benchmark::objects::exclusions::Exclusions;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::person_id::IdType;
use crate::pg::query::{self, Record};
use crate::pg::{catalog, owner_rights, transaction};
use pgrx::AnyNumeric;
use pgrx::datum::TimestampWithTimeZone;
use rustc_hash::FxHashMap;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::zip;

/// Returns each label's sums, or no rows if any withdrawal is pending. It is tried first, because
/// it takes less time to plan than [`SUMS_LESS_HIDDEN`].
const SUMS: &str = "
SELECT dimensions, buckets, counts, total, date_trunc('day', released_at), NULL::bigint[], people, <drifts> FROM <groups>
WHERE NOT EXISTS (TABLE <withdrawn>)";

/// Returns each label's sums, and the negated sums of the hidden blocks with the ids of the
/// transactions that hid them. Both must come from one snapshot, and so from one statement, because
/// a concurrent refresh subtracts the same blocks from the labels' sums.
const SUMS_LESS_HIDDEN: &str = "
WITH withdrawn AS (SELECT DISTINCT xmin::text::bigint AS writer, * FROM <withdrawn>), <hidden>
SELECT dimensions, buckets, counts, total, date_trunc('day', released_at), NULL::bigint[], people, <drifts> FROM <groups>
WHERE NOT EXISTS (SELECT FROM withdrawn WHERE subject IS NULL)
UNION ALL
SELECT negated.*, writers, 0, drift.* FROM hidden
LEFT JOIN (SELECT block, array_agg(writer) AS writers FROM hit GROUP BY block) AS cause USING (block) CROSS JOIN LATERAL (
    SELECT label, buckets, ARRAY(SELECT -1::bigint FROM unnest(buckets)), -total, NULL::timestamptz
    FROM <blocks> WHERE block = hidden.block OFFSET 0) AS negated CROSS JOIN LATERAL (
    SELECT array_agg(abs(bucket - released)), array_agg(-1::bigint) FROM <people> WHERE block = hidden.block AND bucket <> released) AS drift";

/// Computes the histograms of `publish::drift` from the people, until a refresh has stored them.
const DRIFTS: &str = "
SELECT label, array_agg(abs(bucket - released)), array_agg(1::bigint) FROM <people> JOIN <blocks> USING (block)
WHERE bucket <> released GROUP BY label";

/// A label or a group: the series, if the benchmark has series, and then each dimension's value, or
/// `None` for any value.
pub type LabelTexts = Vec<Option<String>>;

/// The sums over the blocks of a label or a group.
#[derive(Clone, Default)]
pub struct Sum {
    pub histogram: Histogram,
    /// `None` if there is no block.
    pub total: Option<AnyNumeric>,
    pub released_at: Option<TimestampWithTimeZone>,
    /// The reading transaction has itself hidden one of the blocks, so the group is not shown. A
    /// member could otherwise withdraw, learn the block's sum from the difference, and roll back.
    pub is_withheld: bool,
    pub omissions: Omissions,
}

impl Sum {
    fn add(&mut self, other: &Sum) {
        self.omissions.add(&other.omissions);
        let Some(total) = other.total.clone() else {
            return;
        };
        self.total = Some(match self.total.take() {
            Some(own) => own + total,
            None => total,
        });
        self.histogram.add(&other.histogram);
        let dates = [self.released_at, other.released_at];
        self.released_at = dates.into_iter().flatten().min();
        self.is_withheld |= other.is_withheld;
    }
}

/// Returns the sums of each group that has or had a block. `groups_of` lists the groups that a label
/// counts in.
pub fn by_group(
    name: &BenchmarkName,
    groups_of: impl Fn(&LabelTexts) -> BTreeSet<LabelTexts>,
) -> BTreeMap<LabelTexts, Sum> {
    let mut labels = by_label(name, SUMS);
    if labels.is_empty() {
        labels = by_label(name, &hidden::expand(name, SUMS_LESS_HIDDEN));
    }
    for (label, sum) in &mut labels {
        let published = sum.histogram.people();
        sum.omissions.without_block =
            margin::without_block(sum.omissions.people, published, label.contains(&None));
    }
    add_exclusions(name, &mut labels);

    // Add the labels with blocks first, because the others create no group.
    let mut labels: Vec<_> = labels.into_iter().collect();
    labels.sort_by_key(|(_, sum)| sum.total.is_none());
    let mut groups: BTreeMap<LabelTexts, Sum> = BTreeMap::new();
    for (label, sum) in labels {
        pgrx::check_for_interrupts();
        for group in groups_of(&label) {
            if sum.total.is_some() {
                groups.entry(group).or_default().add(&sum);
            } else if let Some(group) = groups.get_mut(&group) {
                group.add(&sum);
            }
        }
    }
    groups
}

fn by_label(name: &BenchmarkName, query: &str) -> FxHashMap<LabelTexts, Sum> {
    // The owner and `service_role` can read the values anyway, so they count as members only if the
    // request has the claim `sub`.
    let is_member =
        !owner_rights::is_service(catalog::current_user()) || IdType::Text.caller().is_some();

    let mut labels: FxHashMap<LabelTexts, Sum> = FxHashMap::default();
    let drifts = if layout::is_current(name) {
        "drifts, drift_counts"
    } else {
        "NULL::float8[], NULL::bigint[]"
    };
    let query = name.sql(&fill_placeholder(query, "drifts", drifts));
    query::for_each(&query, &[], |row| {
        let mut writers = row.value::<Vec<i64>>(6).into_iter();
        let is_own = writers.any(|writer| transaction::is_own((writer as u32).into()));
        let histogram = read_histogram(row, 2);
        let part = Sum {
            total: (histogram.people() != 0).then(|| row.required(4)),
            histogram,
            released_at: row.get(5),
            is_withheld: is_member && is_own,
            omissions: Omissions {
                people: row.value(7),
                drifts: read_histogram(row, 8),
                ..Omissions::default()
            },
        };
        match labels.entry(row.value(1)) {
            Entry::Occupied(known) => known.into_mut().add(&part),
            Entry::Vacant(place) => drop(place.insert(part)),
        }
    });
    labels
}

fn add_exclusions(name: &BenchmarkName, labels: &mut FxHashMap<LabelTexts, Sum>) {
    let Some(exclusions) = Exclusions::of(name) else {
        let read = |row: &Record| (row.value::<LabelTexts>(1), read_histogram(row, 2));
        for (label, drifts) in name.indexed_rows(DRIFTS, &[], read) {
            labels
                .entry(label)
                .or_default()
                .omissions
                .drifts
                .add(&drifts);
        }
        return;
    };
    for outside in exclusions.outside {
        let omissions = &mut labels.entry(outside.dimensions).or_default().omissions;
        omissions.people += outside.unlisted;
        omissions.outside_range += outside.people;
    }
}

/// Reads an array of values from `column`, and their numbers of people from the next column.
fn read_histogram(row: &Record, column: usize) -> Histogram {
    Histogram::new(zip(row.numbers(column), row.numbers(column + 1)).collect())
}
