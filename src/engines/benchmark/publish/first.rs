//! Fills an empty benchmark and deals each combination. This is faster than a refresh, because it writes each person once.

use super::blocks::Blocks;
use super::deal::{self, Value};
use super::form::{Candidate, Dealer, array};
use crate::engines::benchmark::name::BYTES_PER_PERSON;
use crate::engines::benchmark::setup::anonymous;
use crate::engines::benchmark::subject::Subject;
use crate::pg::context::with_settings;
use crate::pg::direct::bulk_insert::insert_all;
use crate::pg::limited::Growth;
use crate::pg::query;
use crate::pg::rows::typed_datum;
use pgrx::prelude::*;
use rustc_hash::FxHashMap;
use std::ffi::CStr;

/// Checks whether the benchmark knows no person yet.
const IS_EMPTY: &str = "SELECT NOT EXISTS (TABLE <people>) AND NOT EXISTS (TABLE <memory>)";

const FROM_SOURCE: &str =
    "SELECT subject, value, bucket, observed_at, dimensions FROM <consenting> AS source";

/// Stores the first group with label $1. It has $2 people, the buckets $3 with the counts $4, and the blocks after $5.
const FIRST_GROUP: &str = "
INSERT INTO <groups>
SELECT convert_from($1, 'UTF8')::text[], $2, $3, $4, coalesce(sum(total), 0), now()
FROM <blocks> WHERE block > $5 AND block <= $5 + $2";

const PERSON_COLUMNS: &[&str; 6] = &[
    "subject",
    "dimensions",
    "value",
    "bucket",
    "block",
    "released",
];

/// The planner charges this cost for each row of a join, but hardly for a join with a unique key. So it would look up the
/// consent once for each row of the source, where once for each person is enough.
const WITHOUT_ROW_COST: (&CStr, &str) = (c"cpu_tuple_cost", "0");

/// A row of the source.
#[derive(Clone, Copy)]
struct Observation {
    at: i64,
    value: Value,
    /// The index of the person's combination.
    combination: u32,
    /// Another row of the person has the same time.
    is_tied: bool,
}

/// A combination as an array literal, with its people.
type Combination = (String, Vec<Candidate>);

/// Returns the people with several latest rows. Returns None, and writes nothing, if the benchmark has people or series,
/// or if a person is in several groups.
pub fn fill(blocks: &Blocks) -> Option<Vec<Subject>> {
    let name = blocks.name;
    if name.has_series() || !name.rows(IS_EMPTY, &[], |row| row.value::<bool>(1))[0] {
        return None;
    }
    let (mut combinations, tied) = with_settings(&[WITHOUT_ROW_COST], || read_source(blocks))?;
    blocks.usual.get_or_init(|| {
        let people = combinations.iter().flat_map(|(_, people)| people);
        let usual = deal::majority(&people.map(|one| one.value).collect::<Vec<_>>());
        FxHashMap::from_iter(usual.map(|(bucket, _)| (None, bucket)))
    });
    let (mut dealer, mut people) = (Dealer::new(blocks), Vec::new());
    let first_group = name.sql(FIRST_GROUP);
    for (place, (label, candidates)) in combinations.iter_mut().enumerate() {
        let (before, count) = (dealer.last.into(), candidates.len());
        candidates.sort_by_cached_key(|one| deal::lot(dealer.seed, &one.subject));
        dealer.form((&None, label), candidates, &Vec::from_iter(0..count));
        let dealt = candidates.iter().filter(|one| one.block.is_some());
        let mut buckets: Vec<_> = dealt.map(|one| one.value.bucket).collect();
        buckets.sort_unstable_by(f64::total_cmp);
        let bins = Vec::from_iter(buckets.chunk_by(f64::eq));
        let buckets = array(&bins, |bin| bin[bin.len() - 1]);
        let counts = array(&bins, |bin| bin.len() as i64);
        let (label, count) = (label.as_bytes().into(), (count as i64).into());
        query::for_each(
            &first_group,
            &[label, count, buckets, counts, before],
            |_| (),
        );
        people.extend(candidates.drain(..).map(|one| (one, place)));
    }
    // Sorts by primary key, which speeds up the index inserts.
    people.sort_unstable_by(|a, b| a.0.subject.order(&b.0.subject));
    let labels: Vec<_> = combinations
        .iter()
        .map(|(label, _)| typed_datum::text_array(label))
        .collect();
    insert_all(
        name.required("people"),
        PERSON_COLUMNS,
        &people,
        |(one, place)| {
            [
                blocks.id_type.one(Some(&one.subject)),
                typed_datum::shared(&labels[*place]),
                one.value.exact.into(),
                one.value.bucket.into(),
                one.block.into(),
                one.block.map(|_| one.value.bucket).into(),
            ]
        },
    );
    Some(tied)
}

/// Returns each combination with the latest values of its people, and the people with several latest rows. Returns None if
/// a person has several combinations.
fn read_source(blocks: &Blocks) -> Option<(Vec<Combination>, Vec<Subject>)> {
    let (mut combinations, mut places) = (Vec::<Combination>::new(), FxHashMap::default());
    let (mut people, mut read, mut is_unique) = (FxHashMap::default(), Vec::new(), true);
    let mut growth = Growth::default();
    let query = anonymous::leave_out(blocks.name, FROM_SOURCE);
    query::for_each(&blocks.name.sql(&query), &[], |row| {
        let label = row.bytes(5).unwrap_or_default();
        let combination = places.get(label).copied().unwrap_or_else(|| {
            places.insert(label.to_vec(), combinations.len());
            combinations.push((row.text(5).unwrap_or_default(), Vec::new()));
            combinations.len() - 1
        });
        // Updates the hash map in batches, so that the processor can overlap the cache misses.
        if read.len() == 1_000 {
            let known = people.len();
            is_unique &= keep_latest(&mut people, &mut read);
            growth.add(BYTES_PER_PERSON * (people.len() - known));
        }
        let at = row.get(4);
        let observation = Observation {
            at: at.map_or(i64::MIN, TimestampWithTimeZone::into_inner),
            value: Value {
                exact: row.value(2),
                bucket: row.value(3),
            },
            combination: combination as u32,
            is_tied: false,
        };
        let subject = blocks.id_type.read(row);
        read.extend(subject.map(|subject| (subject, observation)));
    });
    is_unique &= keep_latest(&mut people, &mut read);
    let mut tied = Vec::new();
    for (subject, latest) in people {
        tied.extend(latest.is_tied.then(|| subject.clone()));
        combinations[latest.combination as usize].1.push(Candidate {
            subject,
            value: latest.value,
            tried: None,
            block: None,
        });
    }
    // With setseed(), the result does not depend on the query's plan.
    combinations.sort_by(|a, b| a.0.cmp(&b.0));
    is_unique.then_some((combinations, tied))
}

/// Drains `read` into `people`, keeping each person's latest value. If the times are equal, the larger value wins. Returns
/// false if a person has two combinations.
fn keep_latest(
    people: &mut FxHashMap<Subject, Observation>,
    read: &mut Vec<(Subject, Observation)>,
) -> bool {
    let mut is_unique = true;
    for (subject, new) in read.drain(..) {
        let compare = |known: &mut Observation| {
            is_unique &= known.combination == new.combination;
            let is_tied = known.at == new.at;
            if (known.at, known.value.exact) < (new.at, new.value.exact) {
                *known = new;
            }
            known.is_tied |= is_tied;
        };
        people.entry(subject).and_modify(compare).or_insert(new);
    }
    is_unique
}
