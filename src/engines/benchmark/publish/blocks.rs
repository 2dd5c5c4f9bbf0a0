//! Checks, renews and suppresses blocks during a refresh, and keeps the sums in `<name>_groups`
//! equal to those of `<name>_blocks`.
//!
//! The *usual answer* is the bucket that more than half of all people have.

use super::drift;
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::arithmetic::statistics::is_scale;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::objects::{anonymous, buckets, range};
use crate::pg::query::Record;
use pgrx::datum::DatumWithOid;
use rustc_hash::FxHashMap;
use std::cell::OnceCell;
use std::iter::zip;

/// The source's column `series`, such as a survey question, or `None` if the benchmark has none.
pub type Series = Option<String>;

pub struct Blocks<'a> {
    pub name: &'a BenchmarkName,
    pub id_type: IdType,
    /// The minimum block size. It is at least 3, because two people could each derive the other's
    /// value.
    pub k: i64,
    /// Values are rounded to multiples of this. `None` if the benchmark has no range.
    pub step: Option<f64>,
    /// The range spans at most 100. A block may then be published even if one or two values make
    /// up nearly all of its sum.
    pub is_scale: bool,
    shows_unanimous: bool,
    /// The usual answer of each series that has one. It is computed on first use, because most
    /// refreshes never need it.
    pub usual: OnceCell<FxHashMap<Series, f64>>,
}

impl Blocks<'_> {
    /// Reads k and the rounding from `<name>_benchmark`, or returns `None` if that table is empty.
    /// The caller must have locked its row against other refreshes.
    pub fn open(name: &BenchmarkName, shows_unanimous: bool) -> Option<Blocks<'_>> {
        let rules = "SELECT greatest(<k>, 3), step FROM <benchmark>";
        let read = |row: &Record| (row.value(1), row.get(2));
        let (k, step) = name.rows(rules, &[], read).pop()?;
        Some(Blocks {
            name,
            id_type: name.id_type(),
            k,
            step,
            is_scale: step.is_some() && is_scale(range::of(name)),
            shows_unanimous,
            usual: OnceCell::new(),
        })
    }

    /// Checks whether a block with these values is safe to publish. It is not if nearly all share
    /// an unusual bucket while the option `unanimous` is `hide`, or if one or two values dominate
    /// the sum and the range is not that of a scale.
    pub fn is_fit(&self, series: &Series, values: &[BucketedValue]) -> bool {
        (self.is_scale || distribution::is_balanced(values.iter().map(|value| value.exact)))
            && !self.are_too_equal(series, values)
    }

    /// Checks whether all values, or all but one, share a bucket other than the usual answer.
    /// Always false if the option `unanimous` is `show`.
    pub fn are_too_equal(&self, series: &Series, values: &[BucketedValue]) -> bool {
        let find_usual = || {
            let mut usual = FxHashMap::default();
            for (series, histogram) in buckets::by_series(self.name) {
                let everybody = histogram.people();
                let majority = histogram.bins().find(|(_, people)| 2 * people > everybody);
                if let Some((bucket, _)) = majority {
                    usual.insert(series, bucket);
                }
            }
            usual
        };
        let is_rare = |bucket| self.usual.get_or_init(find_usual).get(series) != Some(&bucket);
        !self.shows_unanimous && distribution::shared_bucket(values).is_some_and(is_rare)
    }

    pub fn suppress(&self, blocks: Vec<i32>) {
        drift::subtract_blocks(self.name, &blocks);
        self.publish(&blocks, -1);
        self.change(sql::SUPPRESS, &blocks);
    }

    pub fn renew(&self, blocks: Vec<i32>) {
        drift::subtract_blocks(self.name, &blocks);
        self.change(&[sql::RENEW, sql::PUBLISH].concat(), &blocks);
    }

    /// Adds blocks to the sums of their labels, or subtracts them if `sign` is -1.
    pub fn publish(&self, blocks: &[i32], sign: i64) {
        if !blocks.is_empty() {
            let arguments = [blocks.to_vec().into(), sign.into()];
            let statement = [sql::MOVE, sql::PUBLISH].concat();
            self.name.indexed_rows(&statement, &arguments, |_| ());
        }
    }

    /// Runs `statement` with the block numbers as $1. Does nothing if `blocks` is empty.
    pub fn change(&self, statement: &str, blocks: &[i32]) {
        if !blocks.is_empty() {
            self.name
                .indexed_rows(statement, &[blocks.to_vec().into()], |_| ());
        }
    }

    /// Fills the placeholders of a statement that reads `<consenting>`. Its rows then exclude
    /// anonymous accounts, and include those outside the range, for which `<is_outside>` is true.
    pub fn source_sql(&self, statement: &str) -> String {
        let name = self.name;
        let statement = anonymous::exclude(name, statement);
        if self.step.is_none() {
            return name.sql(&fill_placeholder(&statement, "is_outside", "false"));
        }
        range::with_any_value(
            name,
            &fill_placeholder(&statement, "is_outside", "is_outside"),
        )
    }

    /// Runs a statement and returns the block numbers in its first column.
    pub fn execute(&self, statement: &str, arguments: &[DatumWithOid]) -> Vec<i32> {
        self.name.rows(statement, arguments, |row| row.value(1))
    }
}

/// Pairs the array of exact values in `column` with the array of their buckets in the next column.
pub fn values(row: &Record, column: usize) -> Vec<BucketedValue> {
    let pairs = zip(
        row.value::<Vec<f64>>(column),
        row.value::<Vec<f64>>(column + 1),
    );
    pairs
        .map(|(exact, bucket)| BucketedValue { exact, bucket })
        .collect()
}

/// Reads an array of buckets, and uses each as its own exact value.
pub fn buckets(row: &Record, column: usize) -> Vec<BucketedValue> {
    let buckets = row.value::<Vec<f64>>(column).into_iter();
    buckets.map(BucketedValue::rounded).collect()
}
