//! Computes the statistics of a benchmark with the option `brackets` from its source, at each read.
//!
//! A source is any query, and its errors can quote a person's value, as a failed cast does. So no
//! message of the source reaches the reader, and a failing source publishes nothing.

use super::option;
use super::statistics_query::{ALL_GROUPS, StatisticsQuery};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::{anonymous, range};
use crate::engines::benchmark::over_view::failure;
use crate::error::{self, brackets as errors};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::rows::array;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::text::template::substitute;
use pgrx::datum::Uuid;
use pgrx::pg_sys::panic::ErrorReport;
use pgrx::prelude::*;

const COOLDOWNS: &str = "SELECT person, rests_until FROM <memory> WHERE rests_until > now()";

/// Returns each consenting person's latest row in each series. $1 and $2 are the keys and the ends
/// of the cooldowns. The bracket is NULL if that row is outside the range.
const PEOPLE: &str = "
WITH cooldown (person, rests_until) AS (SELECT * FROM unnest($1, $2))
SELECT <inputs> subject, dimensions, exact, CASE WHEN NOT is_outside THEN width_bucket(exact, <inner_edges>) + 1 END AS bracket, back_at,
       CASE WHEN back_at IS NULL THEN 'included' ELSE 'in cooldown' END AS state
FROM (SELECT DISTINCT ON (<key>) <key>, dimensions COLLATE \"C\", value::numeric AS exact, is_outside, <is_tied> AS is_tied
      FROM <consenting> AS source ORDER BY <key>, <latest_first>) AS latest
LEFT JOIN cooldown AS own ON own.person = <hash>,
LATERAL (SELECT greatest(own.rests_until, (SELECT rests_until FROM cooldown WHERE person = <everybody>))) AS ending (back_at)
WHERE NOT is_tied";

const DEFINITION: &str = "SELECT cardinality(dimensions) + <series>, <k> FROM <benchmark>";

/// The caller must have switched to the benchmark's owner.
pub struct SourceBrackets<'a> {
    name: &'a BenchmarkName,
    /// The number of dimensions, including the series.
    dimensions: usize,
    /// `None` if the values have become integers, for which a bracket is too narrow.
    query: Option<StatisticsQuery>,
    /// The key and the end of each cooldown in `<name>_memory`.
    cooldowns: Vec<(Uuid, TimestampWithTimeZone)>,
}

pub struct BracketGroup {
    /// The series, if there are any, and then each dimension's value, or `None` for any value.
    pub label: Vec<Option<String>>,
    pub people: i64,
    pub average: Option<f64>,
    pub median: Option<f64>,
    pub quartiles: [Option<f64>; 2],
    /// Too many people have a value beyond the edges or outside the range.
    pub is_beyond_edges: bool,
    /// The mean half-width of the people's brackets exceeds 22 % of the average.
    pub has_wide_brackets: bool,
}

impl<'a> SourceBrackets<'a> {
    pub fn of(name: &'a BenchmarkName, edges: &str) -> SourceBrackets<'a> {
        let read = |row: &Record| (row.value::<i32>(1) as usize, row.value(2));
        let Some((dimensions, k)) = name.rows(DEFINITION, &[], read).pop() else {
            error::raise(error::benchmark::no_definition(&name.view()));
        };

        let query = option::edges(name, edges).map(|edges| {
            let input = |index| format!("dimensions[{}] AS d{index}, ", index + 1);
            let inputs: String = (0..dimensions).map(input).collect();
            let parts = [
                ("<inputs>", inputs.as_str()),
                ("<inner_edges>", &edges.inner),
            ];
            let people = anonymous::exclude(name, &substitute(PEOPLE, &parts));
            StatisticsQuery {
                people: range::with_any_value(name, &people),
                dimensions: (0..dimensions).map(|index| format!("d{index}")).collect(),
                edges,
                k,
                band: 1,
            }
        });

        // The option comes from the latest catalog. A reader's own snapshot can be older, and would
        // lack the cooldowns that began when the option was set.
        let cooldown = |row: &Record| (row.required(1), row.required(2));
        let cooldowns = Snapshot::Latest.run(|| name.rows(COOLDOWNS, &[], cooldown));
        SourceBrackets {
            name,
            dimensions,
            query,
            cooldowns,
        }
    }

    pub fn has_cooldowns(&self) -> bool {
        !self.cooldowns.is_empty()
    }

    /// Returns the groups of at least k people.
    pub fn groups(&self) -> Vec<BracketGroup> {
        let count = self.dimensions;
        let mut groups = Vec::new();
        self.for_each(ALL_GROUPS, |row| {
            let number = |column| f64::try_from(row.get::<AnyNumeric>(count + column)?).ok();
            groups.push(BracketGroup {
                label: (1..=count).map(|column| row.text(column)).collect(),
                people: row.value(count + 1),
                average: number(2),
                median: number(3),
                quartiles: [number(4), number(5)],
                is_beyond_edges: row.value(count + 6),
                has_wide_brackets: row.value(count + 7),
            });
        });

        // Each series has its own total, and there is none over all of them.
        if self.name.has_series() {
            groups.retain(|group| group.label[0].is_some());
        }
        groups
    }

    /// If the source cannot be read, returns the reason why the benchmark publishes nothing.
    pub fn failure(&self) -> Option<ErrorReport> {
        self.try_for_each(ALL_GROUPS, |_| ()).err()
    }

    /// Runs a query in which `<people>` stands for [`PEOPLE`], and $3 for the caller's id. A failure
    /// becomes a warning. A query about all people must aggregate them, so that it returns no row
    /// before it has read them all.
    pub fn for_each(&self, template: &str, read: impl FnMut(&Record)) {
        if failure::is_hidden(self.name) {
            return;
        }
        if let Err(failure) = self.try_for_each(template, read) {
            failure.report(PgLogLevel::WARNING);
        }
    }

    fn try_for_each(&self, template: &str, read: impl FnMut(&Record)) -> Result<(), ErrorReport> {
        let name = self.name;
        let Some(query) = &self.query else {
            return Err(errors::too_narrow(&name.view()));
        };

        let id_type = name.id_type();
        let arguments = [
            array::of(self.cooldowns.iter().map(|(person, _)| *person)),
            array::of(self.cooldowns.iter().map(|(_, end)| *end)),
            id_type.one(id_type.caller().as_ref()),
        ];

        let run = || name.read_many(|| query::for_each(&query.sql(template), &arguments, read));
        let quietly = || with_settings(&[(c"client_min_messages", "error")], run);
        attempt_unless_locked(quietly)
            .map_err(|_| errors::failing_source(&name.view(), &name.sql("<source>")))
    }
}
