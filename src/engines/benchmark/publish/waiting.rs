//! Assigns the *waiting* people, who have no block and are in no cooldown, to new blocks: first
//! within their own combinations, then under the wider labels that [`crate::engines::benchmark::arithmetic::labels`] chooses.
//!
//! A label's *depth* is the number of values that are not NULL. The *monthly regrouping* computes
//! the depth that each combination *deserves*: the greatest at which enough people share a label.

use super::assignment::{BlockAssigner, Candidate, array};
use super::blocks::{Blocks, Series};
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::arithmetic::labels::{Census, Label, Occasion, Waiting};
use crate::engines::benchmark::objects::name::collect_rows;
use crate::pg::query::Record;
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

const WAITING: &str = "
SELECT subject, value, bucket, tried, dimensions, to_json(dimensions) FROM <people> WHERE block IS NULL AND rests_until <= now()";

/// Lists each combination or label with the number of people who have it as their combination, the
/// histogram counts of the blocks that have it as their label, and the depth that it deserves.
const CENSUS: &str = "
SELECT to_json(dimensions), people, counts, depth FROM <groups> ORDER BY dimensions";

const STORE_DEPTHS: &str = "
UPDATE <groups> SET depth = deserved FROM unnest($1, $2) AS found (label, deserved)
WHERE dimensions = convert_from(label, 'UTF8')::text[]";

/// Finds the blocks with a member who deserves more depth than the label has, such as a nurse in an
/// `{Oslo,NULL}` block once Oslo has k nurses.
const TOO_WIDE: &str = "
SELECT to_json(label), block, cardinality(members) FROM <groups> AS wider JOIN <blocks> ON label = wider.dimensions
WHERE num_nulls(VARIADIC wider.dimensions) > 0 AND EXISTS (
    SELECT FROM <people> AS person JOIN <groups> AS own USING (dimensions)
    WHERE subject = ANY (members) <in_series> AND own.depth > num_nonnulls(VARIADIC label) - <series> OFFSET 0)";

/// Encodes each dimension value, such as `Oslo`, as a number from 1, because labels of numbers are
/// compared much faster.
#[derive(Default)]
struct Dictionary {
    has_series: bool,
    dimensions: usize,
    numbers: FxHashMap<String, u32>,
    texts: Vec<String>,
}

/// The waiting people of one series.
#[derive(Default)]
struct WaitingPeople {
    people: Vec<Candidate>,
    /// The combination of each person, at the person's index in `people`.
    combinations: Vec<Label>,
}

/// Assigns the waiting people of all series. `has_monthly` says whether any of them has its monthly
/// regrouping now. Returns true if people are still waiting because blocks of their values would
/// not be safe to publish.
pub fn assign(
    blocks: &Blocks,
    dimensions: usize,
    has_monthly: bool,
    occasion: impl Fn(&Series) -> Occasion,
) -> bool {
    let mut dictionary = Dictionary {
        has_series: blocks.name.has_series(),
        dimensions,
        ..Dictionary::default()
    };
    let mut assigner = BlockAssigner::new(blocks);
    let mut queues = read_queues(blocks, &mut dictionary, assigner.seed);

    for (series, queue) in &mut queues {
        for (label, indexes) in queue.by_combination(blocks.k) {
            let label = dictionary.literal(series, label);
            assigner.assign((series, &label), &mut queue.people, &indexes);
        }
    }
    assigner.publish();

    // Between monthly regroupings, look for wider labels only if k people are left. With one
    // dimension, the only wider label is the total, which no ordinary refresh fills.
    let has_enough = |(series, queue): (&Series, &WaitingPeople)| {
        let fresh = queue.waiting().into_iter().filter(|one| one.is_fresh);
        (dimensions > 1 || occasion(series) != Occasion::Ordinary)
            && fresh.count() as i64 >= blocks.k
    };
    if dimensions > 0 && (has_monthly || queues.iter().any(has_enough)) {
        let mut censuses = read_censuses(blocks, &mut dictionary);
        if has_monthly {
            let all = censuses.iter_mut();
            let due = all.filter(|(series, _)| occasion(series) == Occasion::Monthly);
            update_depths(blocks, &mut dictionary, due.collect(), assigner.seed);
        }

        for (series, queue) in &mut queues {
            let Some(census) = censuses.get_mut(series) else {
                continue;
            };
            census.assign(&mut queue.waiting(), occasion(series), |label, indexes| {
                let label = dictionary.literal(series, label);
                assigner.assign((series, &label), &mut queue.people, indexes)
            });
        }
        assigner.publish();
    }

    let mut people = queues.values().flat_map(|queue| &queue.people);
    people.any(|one| one.tried.is_some())
}

/// Stores the depth that each combination deserves. Then suppresses blocks with a member who
/// deserves more depth, as long as their groups keep enough published people.
fn update_depths(
    blocks: &Blocks,
    dictionary: &mut Dictionary,
    mut censuses: BTreeMap<&Series, &mut Census>,
    seed: u64,
) {
    let mut depths = Vec::new();
    for (series, census) in &mut censuses {
        let changed = census.compute_depths().into_iter();
        depths.extend(changed.map(|(label, depth)| (dictionary.literal(series, label), depth)));
    }
    let labels = array(&depths, |(label, _)| label.clone().into_bytes());
    let numbers = array(&depths, |(_, depth)| *depth as i32);
    blocks.execute(STORE_DEPTHS, &[labels, numbers]);

    let read = |row: &Record| (row.text(1), row.value::<i32>(2), row.value::<i32>(3));
    let mut too_wide = blocks.name.indexed_rows(TOO_WIDE, &[], read);
    too_wide.sort_by_cached_key(|(_, block, _)| distribution::shuffle_key(seed, block));
    let mut by_series: BTreeMap<Series, Vec<_>> = BTreeMap::new();
    for (label, block, members) in too_wide {
        let (series, label) = dictionary.parse(label);
        let all = by_series.entry(series).or_default();
        all.push((block, label, members.into()));
    }

    let mut suppressed = Vec::new();
    for (series, census) in censuses {
        suppressed.extend(census.choose_suppressed(by_series.remove(series).unwrap_or_default()));
    }
    blocks.suppress(suppressed);
}

/// Returns the waiting people of each series, shuffled. The order depends on `seed` and not on the
/// query plan, so `setseed()` reproduces it.
fn read_queues(
    blocks: &Blocks,
    dictionary: &mut Dictionary,
    seed: u64,
) -> BTreeMap<Series, WaitingPeople> {
    let mut people = Vec::new();
    let mut indexes = FxHashMap::default();
    let mut texts = Vec::new();
    collect_rows(&blocks.name.sql(WAITING), &[], |row| {
        let stored = row.bytes(5).unwrap_or_default();
        let index = indexes.get(stored).copied().unwrap_or_else(|| {
            indexes.insert(stored.to_vec(), texts.len());
            texts.push(row.text(6));
            texts.len() - 1
        });
        let Some(subject) = blocks.id_type.read(row) else {
            return;
        };
        let candidate = Candidate {
            subject,
            value: BucketedValue {
                exact: row.value(2),
                bucket: row.value(3),
            },
            tried: row.get(4),
            block: None,
        };
        people.push((candidate, index));
    });

    people.sort_by_cached_key(|(one, index)| {
        distribution::shuffle_key(seed, (&one.subject, &texts[*index]))
    });
    let mut parsed = vec![None; texts.len()];
    let mut queues: BTreeMap<Series, WaitingPeople> = BTreeMap::new();
    for (one, index) in people {
        let (series, label) =
            parsed[index].get_or_insert_with(|| dictionary.parse(texts[index].take()));
        let queue = queues.entry(series.clone()).or_default();
        queue.people.push(one);
        queue.combinations.push(*label);
    }
    queues
}

fn read_censuses(blocks: &Blocks, dictionary: &mut Dictionary) -> BTreeMap<Series, Census> {
    let mut censuses = BTreeMap::new();
    collect_rows(&blocks.name.sql(CENSUS), &[], |row| {
        let (series, label) = dictionary.parse(row.text(1));
        let new = || Census::new(blocks.k, dictionary.dimensions, dictionary.has_series);
        let published = row.value::<Vec<i64>>(3).iter().sum();
        let census = censuses.entry(series).or_insert_with(new);
        census.add(label, row.value(2), published, row.value::<i32>(4) as usize);
    });
    censuses
}

impl WaitingPeople {
    /// Returns the indexes of each combination's people. Omits the combinations with fewer than k
    /// people, not counting those whose rounded value is unchanged since a failed assignment.
    fn by_combination(&self, k: i64) -> BTreeMap<Label, Vec<usize>> {
        let mut by_label: BTreeMap<Label, Vec<usize>> = BTreeMap::new();
        for (index, combination) in self.combinations.iter().enumerate() {
            by_label.entry(*combination).or_default().push(index);
        }
        let is_fresh = |one: &&usize| self.people[**one].is_fresh();
        by_label.retain(|_, indexes| indexes.iter().filter(is_fresh).count() as i64 >= k);
        by_label
    }

    fn waiting(&self) -> Vec<Waiting> {
        let all = self.people.iter().zip(&self.combinations);
        let all = all.map(|(one, combination)| Waiting {
            combination: *combination,
            is_fresh: one.block.is_none() && one.is_fresh(),
            is_assigned: one.block.is_some(),
        });
        all.collect()
    }
}

impl Dictionary {
    /// Splits a stored label, such as `["q1","Oslo",null]`, into its series and its encoded values.
    /// It is read as JSON text, which `Record::text` converts to UTF-8 from any database encoding.
    fn parse(&mut self, json: Option<String>) -> (Series, Label) {
        let values = serde_json::from_str::<Vec<Option<String>>>(&json.unwrap_or_default());
        let mut values = values.unwrap_or_default().into_iter();
        let series = if self.has_series {
            values.next().flatten()
        } else {
            None
        };
        let mut number = |text: String| {
            *self.numbers.entry(text).or_insert_with_key(|text| {
                self.texts.push(text.clone());
                self.texts.len() as u32
            })
        };
        let label = std::array::from_fn(|_| values.next().flatten().map_or(0, &mut number));
        (series, label)
    }

    /// Decodes a label into an array literal that begins with the series, if there is one, such as
    /// `{"q1","Oslo",NULL}`.
    fn literal(&self, series: &Series, label: Label) -> String {
        let values = label[..self.dimensions].iter();
        let values = values.map(|number| self.texts.get(number.checked_sub(1)? as usize));
        let quoted = |text: &String| text.replace('\\', "\\\\").replace('"', "\\\"");
        let items =
            series.iter().map(Some).chain(values).map(|value| {
                value.map_or("NULL".to_owned(), |text| format!("\"{}\"", quoted(text)))
            });
        format!("{{{}}}", items.collect::<Vec<_>>().join(","))
    }
}
