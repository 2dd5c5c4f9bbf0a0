//! `benchmark_position()` tells members in which quarter or half of each group their value is.
//!
//! It compares the member's *current* rounded value (`bucket`, as of the last refresh) with the
//! published quartiles. These lag behind, because they use each person's *published* value
//! (`released`), which is replaced only when at least k people have changed.
//!
//! With the option `brackets`, it compares the exact value with quartiles that are interpolated
//! within the brackets. `benchmark_position_of()` answers for any subject.

use super::read::{GroupStatistics, PublishedBenchmark, as_permitted_reader, as_reader};
use super::sums::LabelTexts;
use crate::attachment::options;
use crate::engines::benchmark::arithmetic::statistics::round;
use crate::engines::benchmark::brackets::source::SourceBrackets;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options::{ON, SUBJECTS_ARE_USERS};
use crate::engines::benchmark::objects::person_id::{IdType, PersonId};
use crate::error::{self, benchmark as errors};
use crate::pg::catalog;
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

/// A group, and the person's quarter or half in it.
type Position = (JsonB, &'static str);

/// Returns the positions of the person in the claim `sub`.
pub fn of_caller(name: &str) -> Vec<Position> {
    as_reader(name, |benchmark| {
        let name = &benchmark.name;
        let id_type = name.id_type();
        // A uuid is unique across tables, but user 7 need not be subject 7. A benchmark of an
        // earlier release gets the option when its tables are migrated.
        let has_users = match options::stored(name.required(""), SUBJECTS_ARE_USERS.name) {
            Some(value) => value == ON,
            None => !layout::has_bracket_counts(name),
        };
        if id_type != IdType::Uuid && !has_users {
            error::raise(error::brackets::subjects_may_be_no_users(&name.view()));
        }
        let caller = id_type.caller();
        caller.map_or_else(Vec::new, |caller| positions(&benchmark, &caller))
    })
}

/// Returns the positions of any subject, to the owner or `service_role`. It checks the current user,
/// so that a SECURITY DEFINER function of the owner can look up the caller's company.
pub fn of_subject(name: &str, subject: &str) -> Vec<Position> {
    let name = BenchmarkName::find(name);
    let user = catalog::current_user();
    let service = catalog::role(c"service_role");
    if !name.is_owned_by(user)
        && !service.is_some_and(|role| catalog::has_privileges_of(user, role))
    {
        error::raise(error::brackets::position_of_others(&name.view()));
    }

    as_permitted_reader(&name, |benchmark| {
        let id_type = name.id_type();
        let Some(person) = id_type.parse(subject) else {
            let wanted = format!("an id of type {}", id_type.name());
            error::raise(errors::bad_argument("subject", subject, &wanted));
        };
        positions(&benchmark, &person)
    })
}

/// Returns a person's quarter or half in each of their published groups. It compares with published
/// statistics, so trying out values reveals no other person's.
fn positions(benchmark: &PublishedBenchmark, person: &PersonId) -> Vec<Position> {
    match benchmark.brackets() {
        Some(brackets) => in_brackets(benchmark, brackets, person),
        None => in_blocks(benchmark, person),
    }
}

fn in_brackets(
    benchmark: &PublishedBenchmark,
    brackets: &SourceBrackets,
    person: &PersonId,
) -> Vec<Position> {
    let mut own = BTreeMap::new();
    for (label, value) in brackets.values_of(person) {
        let groups = benchmark.groups_of(&label).into_iter();
        own.extend(groups.map(|group| (group, value)));
    }
    if own.is_empty() {
        return Vec::new();
    }

    let positions = benchmark.statistics().into_iter().filter_map(|group| {
        let value = *own.get(&group.label)?;
        let bracket = brackets.edges.as_ref()?.bracket(value);
        let middle = group.brackets.as_ref()?.middle_if_crowded(bracket);
        let value = middle.unwrap_or(value);
        let position = quarter(&group, value).unwrap_or_else(|| half(&group, value));
        Some((benchmark.object(&group.label), position))
    });
    positions.collect()
}

/// If a quarter of a group, and more than k people, have moved beyond a published quartile, as after
/// a general raise, that quartile is outdated, and these people are told only their half.
fn in_blocks(benchmark: &PublishedBenchmark, person: &PersonId) -> Vec<Position> {
    let read = |row: &Record| Standing::read(row, benchmark.rules.step);
    let person = benchmark.name.id_type().one(Some(person));
    let standings = benchmark.name.rows(PERSON, &[person], read);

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
}
