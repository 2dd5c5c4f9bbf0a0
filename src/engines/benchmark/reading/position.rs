//! `benchmark_position()` tells members in which quarter or half of each group their value is.
//!
//! It compares the member's *current* rounded value (`bucket`, as of the last refresh) with the
//! published quartiles. These lag behind, because they use each person's *published* value
//! (`released`), which is replaced only when at least k people have changed.
//!
//! With the option `brackets`, it compares the exact value with quartiles that are interpolated
//! within the brackets.

use super::read::{GroupStatistics, as_reader};
use super::sums::LabelTexts;
use crate::engines::benchmark::arithmetic::statistics::round;
use crate::pg::query::Record;
use pgrx::JsonB;
use std::cell::LazyCell;
use std::collections::BTreeMap;

/// Returns the row of person $1 in each series, such as a survey question. A pending withdrawal
/// excludes a row, unless its column `present` shows the person with unchanged dimensions in that
/// series. `to_jsonb` is needed because only a benchmark with series has that column.
const PERSON: &str = "
SELECT dimensions, bucket, released FROM <people> AS person WHERE subject = $1 AND NOT EXISTS (
    SELECT FROM <withdrawn> AS withdrawn WHERE (withdrawn.subject = $1 OR withdrawn.subject IS NULL)
       AND (to_jsonb(withdrawn) -> 'present' -> dimensions[<series>] -> 'dimensions') IS DISTINCT FROM to_jsonb(dimensions))";

const PERSON_IN_BRACKETS: &str = "
SELECT dimensions, exact::float8 FROM (<people>) AS person WHERE subject = $3 AND bracket IS NOT NULL";

/// Counts the people whose current value differs from the published one.
const OUTDATED: &str = "
SELECT dimensions, bucket, released, count(*) FROM <people> WHERE bucket <> released GROUP BY dimensions, bucket, released";

/// The dimension values, current value and published value of the caller, or of several people for
/// whom all three are equal.
struct Standing {
    label: LabelTexts,
    current: f64,
    released: Option<f64>,
}

impl Standing {
    fn read(row: &Record, step: Option<f64>) -> Option<Standing> {
        Some(Standing {
            label: row.get(1)?,
            current: round(row.get(2)?, step),
            released: row.get(3).map(|released| round(released, step)),
        })
    }

    /// Returns the top or bottom quarter if the current value is in it and the published one is
    /// not.
    fn new_quarter(&self, group: &GroupStatistics) -> Option<&'static str> {
        let before = self.released.and_then(|value| quarter(group, value));
        quarter(group, self.current).filter(|now| before != Some(now))
    }
}

/// Returns the top quarter for a value above p75, and the bottom quarter for one below p25. A value
/// that equals the quartile is in neither, because most of a group can have that value.
fn quarter(group: &GroupStatistics, value: f64) -> Option<&'static str> {
    match group.quartiles {
        [_, Some(p75)] if value > p75 => Some("top quarter"),
        [Some(p25), _] if value < p25 => Some("bottom quarter"),
        _ => None,
    }
}

/// Returns the upper or lower half, by comparing `value` with the median. If it equals the median,
/// or there is none, it is in the upper half if it is at least the average.
fn half(group: &GroupStatistics, value: f64) -> &'static str {
    let [average, median, ..] = group.values;
    if (Some(value), Some(value)) >= (median.or(average), average) {
        "upper half"
    } else {
        "lower half"
    }
}

/// Returns the caller's quarter or half in each of their published groups. It compares with
/// published statistics, so trying out values reveals no other person's. If a quarter of a group,
/// and more than k people, have moved beyond a published quartile, as after a general raise, that
/// quartile is outdated, and these people are told only their half.
pub fn position(name: &str) -> Vec<(JsonB, &'static str)> {
    as_reader(name, |benchmark| {
        let read = |row: &Record| Standing::read(row, benchmark.rules.step);
        let mut standings = Vec::new();
        if let Some(brackets) = benchmark.brackets() {
            brackets.for_each(PERSON_IN_BRACKETS, |row| {
                standings.push(Some(Standing {
                    label: row.value(1),
                    current: row.value(2),
                    released: Some(row.value(2)),
                }));
            });
        } else {
            let id_type = benchmark.name.id_type();
            let caller = id_type.one(id_type.caller().as_ref());
            standings = benchmark.name.rows(PERSON, &[caller], read);
        }

        let mut own = BTreeMap::new();
        for standing in standings.iter().flatten() {
            let groups = benchmark.groups_of(&standing.label).into_iter();
            own.extend(groups.map(|group| (group, standing)));
        }
        if own.is_empty() {
            return Vec::new();
        }

        let outdated = LazyCell::new(|| {
            let counted = |row: &Record| Some((read(row)?, row.value::<i64>(4)));
            benchmark.name.indexed_rows(OUTDATED, &[], counted)
        });
        let is_crowded = |group: &GroupStatistics, quarter: &str| {
            let entered = outdated.iter().flatten().filter(|(people, _)| {
                people.new_quarter(group) == Some(quarter)
                    && benchmark.groups_of(&people.label).contains(&group.label)
            });
            let entered: i64 = entered.map(|(_, count)| count).sum();
            // Require more than k people to have entered the quarter. The caller is one of them,
            // and what the result reveals must describe at least k others.
            entered > benchmark.rules.k && 4 * entered >= group.people
        };

        let positions = benchmark.statistics().into_iter().filter_map(|group| {
            let caller = own.get(&group.label)?;
            let position = match caller.new_quarter(&group) {
                Some(quarter) if is_crowded(&group, quarter) => None,
                _ => quarter(&group, caller.current),
            };
            let position = position.unwrap_or_else(|| half(&group, caller.current));
            Some((benchmark.object(&group.label), position))
        });
        positions.collect()
    })
}
