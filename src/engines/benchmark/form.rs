//! Forms new blocks of the people who have none and do not rest.

use super::blocks::Blocks;
use super::deal::{self, Value};
use super::statements as sql;
use super::subject::Subject;
use crate::pg::record::Record;
use crate::pg::statement::each_row;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use rustc_hash::FxHashMap;

/// A row of a query of candidates.
#[derive(Clone, Copy)]
struct Observation {
    at: i64,
    value: Value,
    /// The index of the person's label.
    label: usize,
}

struct Candidate {
    subject: Subject,
    value: Value,
    block: Option<i32>,
}

struct Label {
    /// The dimensions as a UTF-8 array literal.
    text: Option<Vec<u8>>,
    /// The most new blocks, if the remaining candidates are left for other labels.
    limit: Option<i64>,
    candidates: Vec<Candidate>,
}

pub struct Outcome {
    pub has_formed: bool,
    /// A label has k candidates or more, whose values are unfit.
    pub has_unfit: bool,
}

/// Fills an empty benchmark from the query `source`. Each person's row is written once.
pub fn first(blocks: &Blocks, source: &str) {
    let mut labels = candidates(blocks, source);
    blocks.usual.get_or_init(|| {
        let people = labels.iter().flat_map(|label| &label.candidates);
        deal::majority(&Vec::from_iter(people.map(|one| one.value))).map(|(bucket, _)| bucket)
    });
    let (mut last, seed) = last_block_and_seed(blocks);
    let mut people = Vec::new();
    for (place, label) in labels.iter_mut().enumerate() {
        let before = last.into();
        last += form(blocks, label, last, seed);
        let dealt = label.candidates.iter().filter(|one| one.block.is_some());
        let buckets = Vec::from_iter(dealt.map(|one| one.value.bucket)).into();
        let count = (label.candidates.len() as i64).into();
        blocks.execute(
            sql::FIRST_GROUP,
            &[label.text.clone().into(), count, buckets, before],
        );
        people.extend(label.candidates.drain(..).map(|one| (one, place as i32)));
    }
    // Sorts by primary key, which speeds up the index inserts.
    people.sort_unstable_by(|a, b| a.0.subject.cmp(&b.0.subject));
    let arguments = [
        array(&labels, |label| label.text.clone()),
        array(&people, |(_, label)| *label),
        blocks
            .id_type
            .array(Some(people.iter().map(|(one, _)| &one.subject))),
        array(&people, |(one, _)| one.value.exact),
        array(&people, |(one, _)| one.value.bucket),
        array(&people, |(one, _)| one.block),
    ];
    blocks.execute(sql::ENTER, &arguments);
}

/// Deals the known people that `query` selects.
pub fn further(blocks: &Blocks, query: &str) -> Outcome {
    let mut labels = candidates(blocks, query);
    labels.retain(|label| label.candidates.len() as i64 >= blocks.k);
    let (before, seed) = last_block_and_seed(blocks);
    let (mut last, mut has_unfit) = (before, false);
    for label in &mut labels {
        let formed = form(blocks, label, last, seed);
        has_unfit |= formed == 0;
        last += formed;
    }
    let formed = Vec::from_iter(before + 1..=last);
    blocks.change(sql::PLACE, &formed);
    blocks.publish(&formed, 1);
    Outcome {
        has_formed: last > before,
        has_unfit,
    }
}

fn last_block_and_seed(blocks: &Blocks) -> (i32, u64) {
    let read = |row: &Record| (row.value(1), row.value::<f64>(2).to_bits());
    blocks.name.rows(sql::LAST_BLOCK, &[], read)[0]
}

/// Deals one label's candidates and stores their blocks, numbered from `last + 1`. Returns the number of blocks.
fn form(blocks: &Blocks, label: &mut Label, last: i32, seed: u64) -> i32 {
    let (people, k) = (&mut label.candidates, blocks.k as usize);
    people.sort_by_cached_key(|one| deal::lot(seed, &one.subject));
    let values = Vec::from_iter(people.iter().map(|one| one.value));
    let deal = |count| deal::evenly(&values[..count], k, seed, |block| blocks.is_fit(block));
    // To draw another sample until one is fit would select people by their values.
    let sample = label
        .limit
        .map(|limit| deal(k * (values.len() / k).min(limit as usize)));
    let dealt = sample
        .filter(|dealt| !dealt.is_empty())
        .unwrap_or_else(|| deal(values.len()));
    let (mut members, mut ranges) = (Vec::new(), Vec::new());
    for (number, block) in (last + 1..).zip(&dealt) {
        block.iter().for_each(|i| people[*i].block = Some(number));
        ranges.push(members.len()..members.len() + block.len());
        members.extend_from_slice(block);
    }
    if !dealt.is_empty() {
        let arguments = [
            label.text.clone().into(),
            blocks
                .id_type
                .array(Some(members.iter().map(|i| &people[*i].subject))),
            array(&members, |i| values[*i].bucket),
            array(&dealt, |block| people[block[0]].block),
            array(&dealt, |block| {
                block.iter().map(|i| values[*i].exact).sum::<f64>()
            }),
            array(&ranges, |range| range.start as i32 + 1),
            array(&ranges, |range| range.end as i32),
        ];
        blocks.execute(sql::FORM, &arguments);
    }
    dealt.len() as i32
}

/// Returns the labels of a query's rows. Each person is a candidate of one label, with the latest value.
fn candidates(blocks: &Blocks, query: &str) -> Vec<Label> {
    let (mut labels, mut places) = (Vec::new(), FxHashMap::default());
    let (mut people, mut read) = (FxHashMap::default(), Vec::new());
    each_row(&blocks.name.sql(query), &[blocks.k.into()], |row| {
        let label = row.bytes(5).unwrap_or_default();
        let label = places.get(label).copied().unwrap_or_else(|| {
            places.insert(label.to_vec(), labels.len());
            labels.push(Label {
                text: row.text(5).map(String::into_bytes),
                limit: row.get(6),
                candidates: Vec::new(),
            });
            labels.len() - 1
        });
        // Updates the hash map in batches, so that the processor can overlap the cache misses.
        if read.len() == 1_000 {
            keep_latest(&mut people, &mut read);
        }
        let observation = Observation {
            at: row
                .get(4)
                .map_or(i64::MIN, TimestampWithTimeZone::into_inner),
            value: Value {
                exact: row.value(2),
                bucket: row.value(3),
            },
            label,
        };
        read.extend(
            blocks
                .id_type
                .read(row)
                .map(|subject| (subject, observation)),
        );
    });
    keep_latest(&mut people, &mut read);
    for (subject, Observation { value, label, .. }) in people {
        labels[label].candidates.push(Candidate {
            subject,
            value,
            block: None,
        });
    }
    // With setseed(), the result does not depend on the query's plan.
    labels.sort_by(|a, b| a.text.cmp(&b.text));
    labels
}

/// Drains `read` into `people`, keeping each person's latest value. If the times are equal, the larger value wins.
fn keep_latest(
    people: &mut FxHashMap<Subject, Observation>,
    read: &mut Vec<(Subject, Observation)>,
) {
    for (subject, new) in read.drain(..) {
        let known = people.entry(subject).or_insert(new);
        if (known.at, known.value.exact) < (new.at, new.value.exact) {
            *known = new;
        }
    }
}

fn array<T, V: IntoDatum>(items: &[T], value: impl Fn(&T) -> V) -> DatumWithOid<'static> {
    Vec::from_iter(items.iter().map(value)).into()
}
