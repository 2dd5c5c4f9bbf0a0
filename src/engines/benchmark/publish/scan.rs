//! Reads the whole source query of a benchmark into memory, and keeps each person's latest row.
//! Unlike DISTINCT ON, this needs no sort.
//!
//! The first refresh of a benchmark without series usually fills it from this scan. A later full
//! refresh compares the scan with `<name>_people`, and processes only the people who differ, if
//! they are at most a quarter.

use super::blocks::{Blocks, Series};
use crate::engines::benchmark::objects::name::BYTES_PER_PERSON;
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::pg::context::with_settings;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record};
use pgrx::prelude::*;
use rustc_hash::FxHashMap;
use std::ffi::CStr;

/// Omits the rounded value, because rounding to significant digits is slow.
const FROM_SOURCE: &str = "
SELECT subject, value, observed_at, dimensions, <series_name>, <is_outside>
FROM <consenting> AS source";

const STORED: &str = "SELECT subject, value, dimensions FROM <people>";

/// Makes the planner look up the consent once per person instead of once per source row. It would
/// otherwise prefer the latter, because it charges `cpu_tuple_cost` for each row of a join, but
/// hardly for a join with a unique key. A consent view is planned without this setting, which makes
/// nested loops over its subqueries look cheap.
const WITHOUT_ROW_COST: (&CStr, &str) = (c"cpu_tuple_cost", "0");

/// A row of the source. In [`SourceScan::people`], it has the person's latest time and value.
#[derive(Clone, Copy)]
pub struct Observation {
    at: i64,
    pub value: f64,
    /// The row's combination, as an index into [`SourceScan::combinations`].
    pub combination: u32,
    /// Another row of the person has the same `observed_at`, so the latest value is ambiguous.
    pub is_tied: bool,
    /// Another row of the person has another combination.
    pub has_several_groups: bool,
}

/// A person, and the number that the scan gave to the series. A person has one value per series.
type PersonKey = (PersonId, u32);

#[derive(Default)]
pub struct SourceScan {
    pub people: FxHashMap<PersonKey, Observation>,
    /// Each distinct combination as an array literal, such as `{Oslo,nurse}`.
    pub combinations: Vec<String>,
    /// The person of each row that is outside the range.
    pub outside: Vec<PersonId>,
    /// Maps the bytes of a row's `dimensions` array to its index in `combinations` and the number
    /// of its series, so that each distinct array is converted to text only once.
    numbers: FxHashMap<Vec<u8>, (u32, u32)>,
    series: FxHashMap<Series, u32>,
}

impl SourceScan {
    pub fn read(blocks: &Blocks) -> SourceScan {
        let name = blocks.name;
        let query = blocks.source_sql(FROM_SOURCE);
        let has_view = name.consent().is_some_and(|consent| consent.is_view());
        let settings: &[_] = if has_view { &[] } else { &[WITHOUT_ROW_COST] };
        name.read_many(|| with_settings(settings, || Self::of_query(blocks, &query)))
    }

    fn of_query(blocks: &Blocks, query: &String) -> SourceScan {
        let mut scan = SourceScan::default();
        let mut batch = Vec::new();
        let mut growth = MemoryGrowth::default();
        query::for_each(query, &[], |row| {
            if row.value(6) {
                growth.add(BYTES_PER_PERSON);
                scan.outside.extend(blocks.id_type.read(row));
                return;
            }

            // Update the hash map in batches, so that the processor can overlap the cache misses.
            if batch.len() == 1_000 {
                let known = scan.people.len();
                scan.keep_latest(&mut batch);
                growth.add(BYTES_PER_PERSON * (scan.people.len() - known));
            }

            let (combination, series) = scan.number_combination(row);
            let at = row.get(3);
            let observation = Observation {
                at: at.map_or(i64::MIN, TimestampWithTimeZone::into_inner),
                value: row.value(2),
                combination,
                is_tied: false,
                has_several_groups: false,
            };
            if let Some(subject) = blocks.id_type.read(row) {
                batch.push(((subject, series), observation));
            }
        });
        scan.keep_latest(&mut batch);
        scan
    }

    /// Returns the index of a row's combination in `combinations`, and the number of its series. A
    /// new combination or series gets the next free number.
    fn number_combination(&mut self, row: &Record) -> (u32, u32) {
        let bytes = row.bytes(4).unwrap_or_default();
        if let Some(numbers) = self.numbers.get(bytes) {
            return *numbers;
        }

        let next_series = self.series.len() as u32;
        let series = *self.series.entry(row.text(5)).or_insert(next_series);
        let numbers = (self.combinations.len() as u32, series);
        self.combinations.push(row.text(4).unwrap_or_default());
        self.numbers.insert(bytes.to_vec(), numbers);
        numbers
    }

    /// Drains `batch` into `people`, and keeps each person's latest value.
    fn keep_latest(&mut self, batch: &mut Vec<(PersonKey, Observation)>) {
        for (key, new) in batch.drain(..) {
            let compare = |known: &mut Observation| {
                known.has_several_groups |= known.combination != new.combination;
                if known.at <= new.at {
                    known.is_tied = known.at == new.at;
                    known.at = new.at;
                    known.value = new.value;
                }
            };
            self.people.entry(key).and_modify(compare).or_insert(new);
        }
    }

    /// Returns the people who were added, removed or changed since `<name>_people` was written.
    /// People with several combinations or several latest rows are always included, because the
    /// refresh must choose their row and count them.
    ///
    /// Returns `None`, which means everybody, if more than a quarter differ. Looking up each of
    /// them would be slower than another scan.
    pub fn differing_people(mut self, blocks: &Blocks) -> Option<Vec<PersonId>> {
        let most = self.people.len() / 4;
        let mut differing = Vec::new();
        query::for_each(&blocks.name.sql(STORED), &[], |row| {
            if differing.len() <= most && self.take_and_compare(blocks, row) != Some(true) {
                differing.extend(blocks.id_type.read(row));
            }
        });
        if differing.len() + self.people.len() > most {
            return None;
        }

        differing.extend(self.people.into_keys().map(|(subject, _)| subject));
        Some(differing)
    }

    /// Removes the person of a `<name>_people` row from the scan, and returns whether the row is up
    /// to date and unambiguous. Returns `None` if the scan lacks the person or the combination.
    fn take_and_compare(&mut self, blocks: &Blocks, row: &Record) -> Option<bool> {
        let (combination, series) = *self.numbers.get(row.bytes(3)?)?;
        let latest = self.people.remove(&(blocks.id_type.read(row)?, series))?;
        let is_equal = latest.combination == combination && Some(latest.value) == row.get(2);
        Some(is_equal && !latest.is_tied && !latest.has_several_groups)
    }
}
