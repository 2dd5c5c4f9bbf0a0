//! The blocks of a benchmark during a refresh: judges their values, and keeps the groups' sums equal to theirs.

use super::distribution::{self, BucketedValue};
use super::statements as sql;
use crate::engines::benchmark::name::BenchmarkName;
use crate::engines::benchmark::person_id::IdType;
use crate::pg::query::Record;
use pgrx::datum::DatumWithOid;
use rustc_hash::FxHashMap;
use std::cell::OnceCell;
use std::iter::zip;

/// The question or round, in a benchmark with series.
pub type Series = Option<String>;

pub struct Blocks<'a> {
    pub name: &'a BenchmarkName,
    pub id_type: IdType,
    /// The minimum block size. It is at least 3, because two people could each derive the other's value.
    pub k: i64,
    pub is_bounded: bool,
    shows_unanimous: bool,
    /// The bucket of more than half of the people of each series. Most refreshes never need it.
    pub usual: OnceCell<FxHashMap<Series, f64>>,
}

impl Blocks<'_> {
    /// Reads the rules of a benchmark that the transaction has locked against other refreshes.
    pub fn open(name: &BenchmarkName, shows_unanimous: bool) -> Option<Blocks<'_>> {
        let rules = "SELECT greatest(<k>, 3), step IS NOT NULL FROM <benchmark>";
        let read = |row: &Record| (row.value(1), row.value(2));
        let (k, is_bounded) = name.rows(rules, &[], read).pop()?;
        Some(Blocks {
            name,
            id_type: name.id_type(),
            k,
            is_bounded,
            shows_unanimous,
            usual: OnceCell::new(),
        })
    }

    /// Checks whether a block with these values may be published.
    pub fn is_fit(&self, series: &Series, values: &[BucketedValue]) -> bool {
        (self.is_bounded || distribution::is_balanced(values.iter().map(|value| value.exact)))
            && !self.are_too_equal(series, values)
    }

    /// Checks whether all values, or all but one, are equal and not the usual answer, and the options forbid that.
    pub fn are_too_equal(&self, series: &Series, values: &[BucketedValue]) -> bool {
        let find_usual = || {
            let read = |row: &Record| (row.text(1), row.value(2));
            FxHashMap::from_iter(self.name.indexed_rows(sql::USUAL, &[], read))
        };
        let is_rare = |bucket| self.usual.get_or_init(find_usual).get(series) != Some(&bucket);
        !self.shows_unanimous && distribution::shared_bucket(values).is_some_and(is_rare)
    }

    pub fn suppress(&self, blocks: Vec<i32>) {
        self.publish(&blocks, -1);
        self.change(sql::SUPPRESS, &blocks);
    }

    pub fn renew(&self, blocks: Vec<i32>) {
        self.publish(&blocks, -1);
        self.change(sql::RENEW, &blocks);
        self.publish(&blocks, 1);
    }

    /// Adds blocks to the sums of their labels, or subtracts them if `sign` is -1.
    pub fn publish(&self, blocks: &[i32], sign: i64) {
        if !blocks.is_empty() {
            let arguments = [blocks.to_vec().into(), sign.into()];
            self.name.indexed_rows(sql::PUBLISH, &arguments, |_| ());
        }
    }

    /// Runs a statement about the blocks $1, if there are any.
    pub fn change(&self, statement: &str, blocks: &[i32]) {
        if !blocks.is_empty() {
            self.name
                .indexed_rows(statement, &[blocks.to_vec().into()], |_| ());
        }
    }

    /// Runs a statement and returns the block numbers in its first column.
    pub fn execute(&self, statement: &str, arguments: &[DatumWithOid]) -> Vec<i32> {
        self.name.rows(statement, arguments, |row| row.value(1))
    }
}

/// Reads an array of exact values in `column`, and their buckets in the next one.
pub fn values(row: &Record, column: usize) -> Vec<BucketedValue> {
    let pairs = zip(
        row.value::<Vec<f64>>(column),
        row.value::<Vec<f64>>(column + 1),
    );
    pairs
        .map(|(exact, bucket)| BucketedValue { exact, bucket })
        .collect()
}

/// Reads an array of buckets.
pub fn buckets(row: &Record, column: usize) -> Vec<BucketedValue> {
    let buckets = row.value::<Vec<f64>>(column).into_iter();
    buckets.map(BucketedValue::rounded).collect()
}
