//! Computes the statistics of a benchmark with the option `brackets` from its source, at each read.
//!
//! A source is any query, and its errors can quote a person's value, as a failed cast does. So no
//! message of the source reaches the reader, and a failing source publishes nothing.

use super::edges::Edges;
use super::statistics_query::{CUT_OFF_GROUPS, IS_FAR, STATISTICS, StatisticsQuery};
use crate::engines::benchmark::objects::anonymous;
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE};
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::over_view::failure;
use crate::error::{self, brackets as errors};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::rows::array;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::projection;
use crate::text::template::substitute;
use pgrx::datum::Uuid;
use pgrx::pg_sys::panic::ErrorReport;
use pgrx::prelude::*;

const COOLDOWNS: &str = "SELECT person, rests_until FROM <memory> WHERE rests_until > now()";

/// Returns each consenting person's latest row in each series. $1 and $2 are the keys and the ends
/// of the cooldowns.
const PEOPLE: &str = "
WITH cooldown (person, rests_until) AS (SELECT * FROM unnest($1, $2))
SELECT <inputs> dimensions, exact, width_bucket(exact, <inner_edges>) + 1 AS bracket, back_at,
       CASE WHEN back_at IS NULL THEN 'included' ELSE 'in cooldown' END AS state
FROM (SELECT DISTINCT ON (<key>) <key>, dimensions COLLATE \"C\", value::numeric AS exact
      FROM <consenting> AS source ORDER BY <key>, <latest_first>) AS latest
LEFT JOIN cooldown AS own ON own.person = <hash>,
LATERAL (SELECT greatest(own.rests_until, (SELECT rests_until FROM cooldown WHERE person = <everybody>))) AS ending (back_at)";

const DEFINITION: &str = "SELECT cardinality(dimensions) + <series>, <k> FROM <benchmark>";

/// The caller must have switched to the benchmark's owner.
pub struct SourceBrackets<'a> {
    name: &'a BenchmarkName,
    /// The number of dimensions, including the series.
    dimensions: usize,
    /// `None` if the values have become integers, for which a bracket is too narrow.
    query: Option<StatisticsQuery>,
}

pub struct BracketGroup {
    /// The series, if there are any, and then each dimension's value, or `None` for any value.
    pub label: Vec<Option<String>>,
    pub people: i64,
    pub average: Option<f64>,
    pub median: Option<f64>,
}

/// Describes the edges for the type that the values have in the user's source query. Returns `None`
/// if a bracket is too narrow for integers.
pub(super) fn edges_for_values(name: &BenchmarkName, edges: &str) -> Option<Edges> {
    let Some(source) = name.oid(SOURCE) else {
        error::raise(error::benchmark::no_source(&name.view()));
    };
    let value_type = projection::subquery_column_type(source, "value");
    Edges::parse(
        edges,
        value_type.and_then(IdType::of) == Some(IdType::Integer),
    )
}

impl<'a> SourceBrackets<'a> {
    pub fn of(name: &'a BenchmarkName, edges: &str) -> SourceBrackets<'a> {
        let read = |row: &Record| (row.value::<i32>(1) as usize, row.value(2));
        let Some((dimensions, k)) = name.rows(DEFINITION, &[], read).pop() else {
            error::raise(error::benchmark::no_definition(&name.view()));
        };

        let query = edges_for_values(name, edges).map(|edges| {
            let input = |index| format!("dimensions[{}] AS d{index}, ", index + 1);
            let inputs: String = (0..dimensions).map(input).collect();
            let parts = [
                ("<inputs>", inputs.as_str()),
                ("<inner_edges>", &edges.inner),
            ];
            StatisticsQuery {
                people: name.sql(&anonymous::exclude(name, &substitute(PEOPLE, &parts))),
                dimensions: (0..dimensions).map(|index| format!("d{index}")).collect(),
                edges,
                k,
                band: 1,
            }
        });
        SourceBrackets {
            name,
            dimensions,
            query,
        }
    }

    /// Returns the groups of at least k people.
    pub fn groups(&self) -> Vec<BracketGroup> {
        let count = self.dimensions;
        let mut groups = Vec::new();
        self.for_each(STATISTICS, |row| {
            let number = |column| f64::try_from(row.get::<AnyNumeric>(count + column)?).ok();
            groups.push(BracketGroup {
                label: (1..=count).map(|column| row.text(column)).collect(),
                people: row.value(count + 1),
                average: number(2),
                median: number(3),
            });
        });

        // Each series has its own total, and there is none over all of them.
        if self.name.has_series() {
            groups.retain(|group| group.label[0].is_some());
        }
        groups
    }

    pub fn is_inaccurate(&self) -> bool {
        let query = self.query.as_ref();
        let mut is_inaccurate = query.is_some_and(|query| query.edges.has_wide_bracket);
        self.for_each(IS_FAR, |row| is_inaccurate |= row.value::<bool>(1));
        is_inaccurate || self.cut_off_groups().is_ok_and(|groups| groups > 0)
    }

    /// Counts the groups whose values lie far beyond the edges. If the source cannot be read,
    /// returns the reason why the benchmark publishes nothing.
    pub fn cut_off_groups(&self) -> Result<i64, ErrorReport> {
        let mut groups = 0;
        self.try_for_each(CUT_OFF_GROUPS, |row| groups = row.value(1))?;
        Ok(groups)
    }

    /// Runs a query in which `<people>` stands for [`PEOPLE`]. A failure becomes a warning. The
    /// query must aggregate the people, so that it returns no row before it has read them all.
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

        // The option comes from the latest catalog. A reader's own snapshot can be older, and would
        // lack the cooldowns that began when the option was set.
        let cooldown =
            |row: &Record| -> (Uuid, TimestampWithTimeZone) { (row.required(1), row.required(2)) };
        let cooldowns = Snapshot::Latest.run(|| name.rows(COOLDOWNS, &[], cooldown));
        let arguments = [
            array::of(cooldowns.iter().map(|(person, _)| *person)),
            array::of(cooldowns.iter().map(|(_, end)| *end)),
        ];

        let run = || name.read_many(|| query::for_each(&query.sql(template), &arguments, read));
        let quietly = || with_settings(&[(c"client_min_messages", "error")], run);
        attempt_unless_locked(quietly)
            .map_err(|_| errors::failing_source(&name.view(), &name.sql("<source>")))
    }
}
