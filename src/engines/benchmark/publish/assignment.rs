//! Assigns waiting people to new blocks, and records the assignments that fail.
//!
//! An assignment *fails* if the blocks would reveal their members' values, for example because
//! nearly all are equal.

use super::blocks::{Blocks, Series};
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::pg::direct::bulk_insert::insert_all;
use crate::pg::query::Record;
use crate::pg::rows::{self, typed_datum};
use pgrx::datum::DatumWithOid;

/// Returns the highest block number in use, and a random seed for shuffling people.
const LAST_BLOCK: &str = "SELECT coalesce(max(block), 0), random() FROM <blocks>";

pub const BLOCK_COLUMNS: &[&str; 6] = &[
    "block",
    "label",
    "members",
    "buckets",
    "total",
    "released_at",
];

/// Updates the members of the new blocks $1 in `<name>_people`: stores each one's block, and the
/// current bucket as the published one (`released`).
const ASSIGN_MEMBERS: &str = "
UPDATE <people> SET (block, released) = (formed.block, bucket)
FROM <blocks> AS formed CROSS JOIN unnest(members) AS member WHERE formed.block = ANY ($1) AND subject = member <in_series>";

/// Records whether assigning the people $2 to the label $1 has failed ($3). A failure stores each
/// person's bucket in `tried`, and a success clears that column.
const RECORD_OUTCOME: &str = "
WITH deal AS (SELECT convert_from($1, 'UTF8')::text[] AS label),
flagged AS (UPDATE <groups> SET has_failed_deal = $3 WHERE dimensions = (TABLE deal))
UPDATE <people> SET tried = CASE WHEN $3 THEN bucket END FROM deal WHERE subject = ANY ($2) <in_series>";

pub struct Candidate {
    pub subject: PersonId,
    pub value: BucketedValue,
    /// The person's bucket at the last assignment, if that failed.
    pub tried: Option<f64>,
    pub block: Option<i32>,
}

impl Candidate {
    /// Checks whether the person counts towards the k people that an assignment needs. After a
    /// failed assignment, that requires a changed bucket. Otherwise one new person could cause
    /// another attempt, and its success would reveal something about that person's value.
    pub fn is_fresh(&self) -> bool {
        self.tried != Some(self.value.bucket)
    }
}

pub struct BlockAssigner<'a> {
    blocks: &'a Blocks<'a>,
    pub seed: u64,
    /// The highest block number in use. The next block gets this number plus one.
    last: i32,
    /// The new blocks that are not yet added to the sums in `<name>_groups`, which readers see.
    formed: Vec<i32>,
}

impl<'a> BlockAssigner<'a> {
    pub fn new(blocks: &'a Blocks<'a>) -> BlockAssigner<'a> {
        let read = |row: &Record| (row.value(1), row.value::<f64>(2).to_bits());
        let (last, seed) = blocks.name.rows(LAST_BLOCK, &[], read)[0];
        BlockAssigner {
            blocks,
            seed,
            last,
            formed: Vec::new(),
        }
    }

    /// Tries to form blocks of the `people` at `indexes`, and returns whether it succeeded. A
    /// failure is recorded in their rows of `<name>_people`, which must exist.
    pub fn assign(
        &mut self,
        (series, label): (&Series, &str),
        people: &mut [Candidate],
        indexes: &[usize],
    ) -> bool {
        let has_failed = !self.form((series, label), people, indexes);
        let were_tried = indexes.iter().any(|one| people[*one].tried.is_some());
        for one in indexes {
            people[*one].tried = has_failed.then_some(people[*one].value.bucket);
        }

        if has_failed || were_tried {
            let subjects = indexes.iter().map(|one| &people[*one].subject);
            let subjects = self.blocks.id_type.array(Some(subjects));
            let arguments = [label.as_bytes().into(), subjects, has_failed.into()];
            self.blocks
                .name
                .indexed_rows(RECORD_OUTCOME, &arguments, |_| ());
        }
        !has_failed
    }

    /// Inserts blocks that contain all the `people` at `indexes`. Returns false, and inserts
    /// nothing, if the assignment fails. `label` is an array literal, such as `{"Oslo",NULL}`.
    fn form(
        &mut self,
        (series, label): (&Series, &str),
        people: &mut [Candidate],
        indexes: &[usize],
    ) -> bool {
        let assigned = self.split(series, people, indexes);
        if assigned.is_empty() {
            return false;
        }

        let label = typed_datum::text_array(label);
        let table = self.blocks.name.required("blocks");
        insert_all(table, BLOCK_COLUMNS, &assigned, |members| {
            block_row(self.blocks, &label, people, members)
        });
        true
    }

    /// Splits all the `people` at `indexes` into blocks, and numbers these. Returns the indexes of
    /// each block's members, or no block if the assignment fails. Writes no table.
    pub fn split(
        &mut self,
        series: &Series,
        people: &mut [Candidate],
        indexes: &[usize],
    ) -> Vec<Vec<usize>> {
        let blocks = self.blocks;
        let values: Vec<_> = indexes.iter().map(|one| people[*one].value).collect();
        let is_fit = |block: &[BucketedValue]| blocks.is_fit(series, block);
        let mut assigned =
            distribution::split_evenly(&values, blocks.k as usize, self.seed, is_fit);

        for block in &mut assigned {
            self.last += 1;
            self.formed.push(self.last);
            for member in block {
                *member = indexes[*member];
                people[*member].block = Some(self.last);
            }
        }
        assigned
    }

    /// Publishes the blocks formed since the last call: stores each member's block in
    /// `<name>_people`, and adds the blocks to their labels' sums in `<name>_groups`.
    pub fn publish(&mut self) {
        let formed = std::mem::take(&mut self.formed);
        self.blocks.change(ASSIGN_MEMBERS, &formed);
        self.blocks.publish(&formed, 1);
    }
}

/// Returns the [`BLOCK_COLUMNS`] of the block that has the `people` at the indexes `members`.
pub fn block_row<'a>(
    blocks: &Blocks,
    label: &DatumWithOid<'a>,
    people: &[Candidate],
    members: &[usize],
) -> [DatumWithOid<'a>; 6] {
    let all = || members.iter().map(|index| &people[*index]);
    [
        people[members[0]].block.into(),
        typed_datum::shared(label),
        blocks.id_type.array(Some(all().map(|one| &one.subject))),
        rows::array::of(all().map(|one| one.value.bucket)),
        typed_datum::numeric(all().map(|one| one.value.exact).sum()),
        typed_datum::now(),
    ]
}

pub fn array<T, V: pgrx::IntoDatum>(items: &[T], value: impl Fn(&T) -> V) -> DatumWithOid<'static> {
    rows::array::of(items.iter().map(value))
}
