//! The blocks of a benchmark during a refresh: judges their values, and keeps the groups' sums equal to theirs.

use super::deal::{self, Value};
use super::name::Name;
use super::statements as sql;
use super::subject::IdType;
use crate::pg::record::Record;
use pgrx::datum::DatumWithOid;
use std::cell::OnceCell;
use std::iter::zip;

pub struct Blocks<'a> {
    pub name: &'a Name,
    pub id_type: IdType,
    /// The minimum block size. It is at least 3, because two people could each derive the other's value.
    pub k: i64,
    pub is_bounded: bool,
    /// The bucket of more than half of the benchmark's people. Most refreshes never need it.
    pub usual: OnceCell<Option<f64>>,
}

impl Blocks<'_> {
    /// Checks whether a block with these values may be published.
    pub fn is_fit(&self, values: &[Value]) -> bool {
        let find_usual = || {
            self.name
                .indexed_rows(sql::USUAL, &[], |row| row.value(1))
                .pop()
        };
        let is_usual = |bucket| *self.usual.get_or_init(find_usual) == Some(bucket);
        (self.is_bounded || deal::is_balanced(values.iter().map(|value| value.exact)))
            && deal::shared_bucket(values).is_none_or(is_usual)
    }

    pub fn retire(&self, blocks: Vec<i32>) {
        self.publish(&blocks, -1);
        self.change(sql::RETIRE, &blocks);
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
pub fn values(row: &Record, column: usize) -> Vec<Value> {
    let pairs = zip(
        row.value::<Vec<f64>>(column),
        row.value::<Vec<f64>>(column + 1),
    );
    pairs
        .map(|(exact, bucket)| Value { exact, bucket })
        .collect()
}
