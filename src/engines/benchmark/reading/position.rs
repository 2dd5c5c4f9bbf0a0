//! Tells members their own place among the published figures.

use super::read::{GroupStatistics, LabelTexts, as_reader};
use super::statistics::round;
use crate::pg::query::Record;
use pgrx::JsonB;
use std::cell::LazyCell;
use std::collections::BTreeMap;

/// The caller in each series, unless a withdrawal concerns that series.
const PERSON: &str = "
SELECT dimensions, bucket, released FROM <people> AS person WHERE subject = $1 AND NOT EXISTS (
    SELECT FROM <withdrawn> AS withdrawn WHERE (withdrawn.subject = $1 OR withdrawn.subject IS NULL)
       AND (to_jsonb(withdrawn) -> 'present' -> dimensions[<series>] -> 'dimensions') IS DISTINCT FROM to_jsonb(dimensions))";

/// Counts the people whose present value differs from the published one.
const OUTDATED: &str = "
SELECT dimensions, bucket, released, count(*) FROM <people> WHERE bucket <> released GROUP BY dimensions, bucket, released";

/// People with the same dimensions, present value and published value.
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

    /// Returns the outer quarter that the present value lies in and the published one does not.
    fn new_quarter(&self, group: &GroupStatistics) -> Option<&'static str> {
        let before = self.released.and_then(|value| quarter(group, value));
        quarter(group, self.current).filter(|now| before != Some(now))
    }
}

/// Most of a group can equal a quartile, so a quarter lies strictly beyond it.
fn quarter(group: &GroupStatistics, value: f64) -> Option<&'static str> {
    match group.values {
        [.., Some(p75), _] if value > p75 => Some("top quarter"),
        [_, _, Some(p25), ..] if value < p25 => Some("bottom quarter"),
        _ => None,
    }
}

/// The average decides the half of those who equal the median, and of everybody if there is no median.
fn half(group: &GroupStatistics, value: f64) -> &'static str {
    let [average, median, ..] = group.values;
    if (Some(value), Some(value)) >= (median.or(average), average) {
        "upper half"
    } else {
        "lower half"
    }
}

/// Returns the caller's place in each published group. It compares the caller's value with the published figures, so
/// trying out values finds no other person's. A quartile that many people have crossed since its release counts for none of them.
pub fn position(name: &str) -> Vec<(JsonB, &'static str)> {
    as_reader(name, |benchmark| {
        let read = |row: &Record| Standing::read(row, benchmark.rules.step);
        let id_type = benchmark.name.id_type();
        let caller = id_type.one(id_type.caller().as_ref());
        let standings = benchmark.name.rows(PERSON, &[caller], read);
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
            // More than k, so that the answer is about k people besides the caller.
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
