//! Counts the people in each bracket, for a reader of a benchmark with the option `brackets`. It
//! starts from the [`stored`] counts, and reads the source only for the people who have changed
//! since the last refresh. So every write shows at once.
//!
//! A source is any query, and its errors can quote a person's value, as a failed cast does. So no
//! message of the source reaches the reader, who gets an error of ours instead.

use super::edges::Edges;
use super::stored;
use crate::engines::benchmark::arithmetic::statistics::Histogram;
use crate::engines::benchmark::changes::queue;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::error::{self, ErrorReport, brackets as errors};
use crate::pg::context::with_settings;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record, Snapshot, snapshot};
use crate::pg::rows::array;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::{DatumWithOid, Uuid};
use pgrx::prelude::*;

const COOLDOWNS: &str = "SELECT person, rests_until FROM <memory> WHERE rests_until > now()";

/// Counts the rows of `latest`, and subtracts the stored brackets of the same people $1. $4 and $5
/// are the keys and the ends of the cooldowns.
const CHANGES: &str = ",
cooldown (person, rests_until) AS (SELECT * FROM unnest($4, $5)),
moved AS (
    SELECT dimensions, greatest(own.rests_until, (SELECT rests_until FROM cooldown WHERE person = <everybody>))::date AS back_on, bucket, 1 AS change
    FROM latest LEFT JOIN cooldown AS own ON cardinality($4) > 0 AND own.person = <hash>
    UNION ALL SELECT dimensions, NULL, bucket, -1 FROM <people> WHERE $1 IS NOT NULL AND subject = ANY ($1))
SELECT dimensions, back_on, array_agg(bucket), array_agg(people)
FROM (SELECT dimensions, back_on, bucket, sum(change) AS people FROM moved GROUP BY 1, 2, 3 HAVING sum(change) <> 0) AS counted
GROUP BY 1, 2";

const AND_STORED: &str = "
UNION ALL SELECT dimensions, NULL, brackets, bracket_counts FROM <groups>";

const OWN_VALUES: &str = " SELECT dimensions, value FROM latest WHERE bucket < 'Infinity'";

/// The estimated memory for one row of a query, including its copies in the groups.
const BYTES_PER_ROW: usize = 4096;

/// The series, if there are any, and then each dimension's value.
type Dimensions = Vec<Option<String>>;

/// The caller must have switched to the benchmark's owner.
pub struct SourceBrackets {
    name: BenchmarkName,
    /// `None` if the values have become integers, for which a bracket is too narrow.
    pub edges: Option<Edges>,
}

/// Counts people with equal dimension values. Several of these can have the same dimensions, and
/// must be added up, because a correction has negative counts.
#[derive(Default)]
pub struct CountedPeople {
    pub dimensions: Dimensions,
    /// The day on which their cooldown ends, if they are in one.
    pub back_on: Option<Date>,
    /// The people by the number of their bracket.
    pub brackets: Histogram,
    pub outside_range: i64,
    /// The people who have different values in several rows with their latest time.
    pub tied: i64,
}

impl SourceBrackets {
    pub fn of(name: &BenchmarkName, value: &str) -> SourceBrackets {
        let edges = stored::edges(name, value);
        let name = name.clone();
        SourceBrackets { name, edges }
    }

    pub fn count(&self) -> Vec<CountedPeople> {
        self.or_raise(|edges| self.read_counts(edges))
    }

    /// Returns a consenting person's latest value in each series, if it is within the range.
    pub fn values_of(&self, person: &PersonId) -> Vec<(Dimensions, f64)> {
        self.or_raise(|edges| {
            let people = std::slice::from_ref(person);
            let (statement, arguments) =
                stored::after_latest(&self.name, edges, Some(people), OWN_VALUES);
            self.rows(&statement, &arguments, |row| (row.value(1), row.value(2)))
        })
    }

    /// If the source cannot be read, returns the error that readers get.
    pub fn failure(&self) -> Option<ErrorReport> {
        self.quietly(|edges| self.read_counts(edges)).err()
    }

    fn read_counts(&self, edges: &Edges) -> Vec<CountedPeople> {
        // The option comes from the latest catalog. A reader's own snapshot can be older, and would
        // lack the cooldowns that began when the option was set.
        let name = &self.name;
        let cooldown = |row: &Record| (row.required(1), row.required(2));
        let cooldowns: Vec<(Uuid, TimestampWithTimeZone)> =
            Snapshot::Latest.run(|| name.rows(COOLDOWNS, &[], cooldown));

        // The queue, the stored counts and the source must be read under one snapshot.
        let _snapshot = if snapshot::has_written() {
            Snapshot::New.enter()
        } else {
            Snapshot::Active.enter()
        };
        let mut outdated = None;
        if cooldowns.is_empty() {
            outdated = stored::outdated_people(name);
        }
        let mut rest = CHANGES.to_owned();
        if let Some(people) = &mut outdated {
            people.extend(queue::buffered(name));
            rest += AND_STORED;
        }

        let (statement, mut arguments) =
            stored::after_latest(name, edges, outdated.as_deref(), &rest);
        arguments.push(array::of(cooldowns.iter().map(|(person, _)| *person)));
        arguments.push(array::of(cooldowns.iter().map(|(_, end)| *end)));
        self.rows(&statement, &arguments, |row| {
            CountedPeople::read(row, edges)
        })
    }

    fn rows<T>(&self, sql: &String, with: &[DatumWithOid], read: impl Fn(&Record) -> T) -> Vec<T> {
        let mut rows = Vec::new();
        let mut growth = MemoryGrowth::default();
        with_settings(stored::planner_settings(&self.name), || {
            query::for_each(sql, with, |row| {
                growth.add(BYTES_PER_ROW);
                rows.push(read(row));
            });
        });
        rows
    }

    fn or_raise<T>(&self, read: impl FnOnce(&Edges) -> T) -> T {
        self.quietly(read)
            .unwrap_or_else(|failure| error::raise(failure))
    }

    fn quietly<T>(&self, read: impl FnOnce(&Edges) -> T) -> Result<T, ErrorReport> {
        let name = &self.name;
        let Some(edges) = &self.edges else {
            return Err(errors::too_narrow(&name.view()));
        };
        let run = || with_settings(&[(c"client_min_messages", "error")], || read(edges));
        attempt_unless_locked(run)
            .map_err(|_| errors::failing_source(&name.view(), &name.sql("<source>")))
    }
}

impl CountedPeople {
    fn read(row: &Record, edges: &Edges) -> CountedPeople {
        let mut counted = CountedPeople {
            dimensions: row.value(1),
            back_on: row.get(2),
            ..CountedPeople::default()
        };
        let mut brackets = Vec::new();
        for (bucket, people) in std::iter::zip(row.numbers::<f64>(3), row.numbers::<i64>(4)) {
            if bucket.is_nan() {
                counted.tied += people;
            } else if bucket.is_infinite() {
                counted.outside_range += people;
            } else {
                brackets.push((edges.bracket(bucket) as f64, people));
            }
        }
        counted.brackets = Histogram::new(brackets);
        counted
    }
}
