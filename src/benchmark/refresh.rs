//! Refreshes a benchmark: reads the changed values, retires or renews the affected blocks, and forms new blocks.
//!
//! A block is a fixed set of at least k people who enter and leave the published figures together.
//! `docs/glossary.md` defines label, bucket, deal, retire and rest.

use super::deal::{self, Person};
use super::name::Name;
use super::{report, statements as sql};
use crate::pg::record::Record;
use crate::pg::statement::each_row;
use crate::pg::{catalog, transaction};
use pgrx::datum::{DatumWithOid, Uuid};
use pgrx::prelude::*;
use rustc_hash::FxHashMap;

/// A label's dimensions as a UTF-8 array literal, and an optional limit on its number of new blocks.
type Label = (Option<Vec<u8>>, Option<i64>);

struct Refresh<'a> {
    name: &'a Name,
    /// The minimum block size. It is at least 3, because two people could each derive the other's value.
    k: i64,
    dimensions: i32,
    is_watched: bool,
    is_bounded: bool,
}

/// Refreshes the benchmark. Returns false, with a notice, if another session is already refreshing it.
pub fn refresh(name: &str, full: bool) -> bool {
    let name = Name::find(name);
    catalog::require_owner(&name.definition());
    name.as_owner(|| {
        let refresh = Refresh::begin(&name);
        if refresh.is_none() {
            let name = name.view();
            notice!("benchmark {name} is being refreshed by another session");
        }
        refresh.map(|refresh| refresh.run(full)).is_some()
    })
}

impl Refresh<'_> {
    fn begin(name: &Name) -> Option<Refresh<'_>> {
        // Assigns a transaction id, so that the following statements may write and see each other's changes.
        transaction::current();
        let read = |row: &Record| Refresh {
            name,
            k: row.value(1),
            dimensions: row.value(2),
            is_watched: row.value(3),
            is_bounded: row.value(4),
        };
        name.rows(sql::LOCK, &[], read).pop()
    }

    fn run(self, full: bool) {
        report::enqueue_noted();
        let lists = |row: &Record| [1, 2].map(|column| row.get::<Vec<Uuid>>(column));
        let [changed, withdrawn] = self.name.rows(sql::TAKE, &[], lists).remove(0);
        let changed = changed.filter(|_| self.is_watched && !full);
        if self.name.rows(sql::IS_EMPTY, &[], |row| row.value(1))[0] && changed.is_none() {
            self.deal(sql::FROM_SOURCE, self.k);
        } else {
            self.apply_changes(changed, withdrawn);
        }
        // Deals the people who still have no block. Larger blocks pass `is_fit` more easily, so the size doubles
        // until no label has enough people left.
        let mut size = self.k;
        while self.deal(sql::BY_COMBINATION, size).1 {
            size *= 2;
        }
        while self.dimensions > 1 && self.deal(sql::BY_DIMENSION, self.k).0 {}
        self.execute(sql::FINISH, &[]);
    }

    /// Reads the changed people's values, and retires or renews their blocks. None in either list means all people.
    fn apply_changes(&self, changed: Option<Vec<Uuid>>, withdrawn: Option<Vec<Uuid>>) {
        let is_partial = changed.is_some();
        let changed = || DatumWithOid::from(changed.clone());
        let lists = |row: &Record| (row.value::<Vec<Uuid>>(1), row.value::<Vec<i32>>(2));
        let (mut left, blocks) = self.name.rows(sql::READ, &[changed()], lists).remove(0);
        self.execute(sql::REMEMBER, &[changed()]);

        // Checks only people who left, changed group or withdrew. A changed value alone does not retire a block.
        left.extend(withdrawn.iter().flatten());
        let left = || DatumWithOid::from(is_partial.then(|| left.clone()));
        let broken = self.execute(sql::BROKEN, &[left(), withdrawn.into(), self.k.into()]);
        self.change(sql::RETIRE, broken);
        self.execute(sql::FORGET, &[left()]);

        let fit = |row: &Record| {
            let [buckets, values] = [2, 3].map(|column| row.value::<Vec<f64>>(column));
            row.get(1).filter(|_| self.is_fit(&buckets, &values))
        };
        let outdated = self
            .name
            .rows(sql::OUTDATED, &[blocks.into(), self.k.into()], fit);
        self.change(sql::RENEW, outdated.into_iter().flatten().collect());
    }

    fn is_fit(&self, buckets: &[f64], values: &[f64]) -> bool {
        deal::is_diverse(buckets) && (self.is_bounded || deal::is_balanced(values))
    }

    /// Subtracts the blocks from the histograms, runs the statement on them, and adds back those that still exist.
    fn change(&self, statement: &str, blocks: Vec<i32>) {
        if !blocks.is_empty() {
            self.execute(sql::PUBLISH, &[blocks.clone().into(), (-1_i64).into()]);
            self.execute(statement, &[blocks.clone().into()]);
            self.execute(sql::PUBLISH, &[blocks.into(), 1_i64.into()]);
        }
    }

    /// Deals the people from the query `candidates` into blocks of at least `size`.
    /// Returns two flags: a block was formed, and some label had at least `size` candidates.
    fn deal(&self, candidates: &str, size: i64) -> (bool, bool) {
        let read = |row: &Record| (row.value::<i32>(1), row.value::<f64>(2).to_bits());
        let (before, seed) = self.name.rows(sql::LAST_BLOCK, &[], read)[0];
        let (labels, mut people) = self.candidates(candidates, size);
        deal::shuffle(&mut people, seed);
        let (mut last, mut is_enough) = (before, false);
        for people in people.chunk_by_mut(|a, b| a.label == b.label) {
            is_enough |= people.len() as i64 >= size;
            let (label, before) = (&labels[people[0].label as usize], last.into());
            self.form(label, people, size, &mut last);
            if candidates == sql::FROM_SOURCE {
                let dealt = people
                    .iter()
                    .filter_map(|one| one.block.map(|_| one.bucket));
                let (label, count) = (label.0.clone().into(), (people.len() as i64).into());
                let buckets = Vec::from_iter(dealt).into();
                self.execute(sql::FIRST_GROUP, &[label, count, buckets, before]);
            }
        }
        if candidates == sql::FROM_SOURCE {
            // Sorts by primary key, which speeds up the index inserts.
            people.sort_unstable_by_key(|one| u128::from_be_bytes(*one.subject));
            let arguments = [
                array(&labels, |label| label.0.clone()),
                array(&people, |one| one.label),
                array(&people, |one| one.subject),
                array(&people, |one| one.value),
                array(&people, |one| one.bucket),
                array(&people, |one| one.block),
            ];
            self.execute(sql::ENTER, &arguments);
        } else if last > before {
            let formed = Vec::from_iter(before + 1..=last);
            self.execute(sql::PLACE, &[formed.clone().into()]);
            self.execute(sql::PUBLISH, &[formed.into(), 1_i64.into()]);
        }
        (last > before, is_enough)
    }

    /// Splits one label's people into blocks and stores those that pass `is_fit`. Numbers them from `last + 1`.
    fn form(&self, (label, limit): &Label, people: &mut [Person], size: i64, last: &mut i32) {
        let buckets = Vec::from_iter(people.iter().map(|one| one.bucket));
        let values = Vec::from_iter(people.iter().map(|one| one.value));
        let mut blocks = Vec::from_iter(deal::split(people.len(), size as usize, *limit));
        blocks.retain(|block| self.is_fit(&buckets[block.clone()], &values[block.clone()]));
        for block in &blocks {
            *last += 1;
            block.clone().for_each(|i| people[i].block = Some(*last));
        }
        if !blocks.is_empty() {
            let arguments = [
                label.clone().into(),
                array(people, |one| one.subject),
                buckets.into(),
                array(&blocks, |block| people[block.start].block),
                array(&blocks, |block| values[block.clone()].iter().sum::<f64>()),
                array(&blocks, |block| block.start as i32 + 1),
                array(&blocks, |block| block.end as i32),
            ];
            self.execute(sql::FORM, &arguments);
        }
    }

    /// Returns the labels of the candidates, and the latest value of each candidate.
    fn candidates(&self, query: &str, size: i64) -> (Vec<Label>, Vec<Person>) {
        let (mut labels, mut places) = (Vec::new(), FxHashMap::default());
        let (mut people, mut read) = (FxHashMap::default(), Vec::new());
        each_row(&self.name.sql(query), &[size.into()], |row| {
            let label = row.bytes(5).unwrap_or_default();
            let label = places.get(label).copied().unwrap_or_else(|| {
                places.insert(label.to_vec(), labels.len() as i32);
                labels.push((row.text(5).map(String::into_bytes), row.get(6)));
                labels.len() as i32 - 1
            });
            // Updates the hash map in batches, so that the processor can overlap the cache misses.
            if read.len() == 1_000 {
                deal::keep_latest(&mut people, &mut read);
            }
            let time = row.get(4).map(TimestampWithTimeZone::into_inner);
            read.extend(row.get(1).map(|subject| Person {
                subject,
                observed_at: time.unwrap_or(i64::MIN),
                value: row.value(2),
                bucket: row.value(3),
                label,
                block: None,
            }));
        });
        deal::keep_latest(&mut people, &mut read);
        (labels, people.into_values().collect())
    }

    /// Runs a statement and returns the block numbers in its first column.
    fn execute(&self, statement: &str, arguments: &[DatumWithOid]) -> Vec<i32> {
        self.name.rows(statement, arguments, |row| row.value(1))
    }
}

fn array<T, V: IntoDatum>(items: &[T], value: impl Fn(&T) -> V) -> DatumWithOid<'static> {
    Vec::from_iter(items.iter().map(value)).into()
}
