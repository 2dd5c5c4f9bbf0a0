//! Stores each person's bracket and each group's counts, so that a read need not run the source for
//! everybody. [`super::source`] corrects the counts for the people whom the triggers have reported
//! since. Nothing is stored if the source can change without such a report.
//!
//! `<name>_people.bucket` and `<name>_groups.brackets` identify a bracket by its lower edge, and
//! not by its number. So they are still right for a reader whose snapshot is older than a change of
//! the edges.

use super::edges::Edges;
use super::option;
use crate::attachment::{check, store, table::Table};
use crate::engines::benchmark::objects::name::{BenchmarkName, SOURCE, fill_placeholder};
use crate::engines::benchmark::objects::person_id::{IdColumn, PersonId};
use crate::engines::benchmark::objects::{anonymous, layout, range, triggers};
use crate::engines::benchmark::over_view::{PersonView, plan::WatchPlan};
use crate::engines::benchmark::spec::{Benchmark, Tie};
use crate::error;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{columns, lookup};
use crate::pg::context::Setting;
use crate::pg::query::{self, Record};
use crate::pg::rows::array;
use crate::pg::transaction::rewrite;
use crate::pg::trees::clock;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;

/// With more reported people than this, the whole source is read instead of a list of ids.
const MOST_REPORTED: usize = 250_000;

/// Returns the latest row in each series of the consenting people $1, or of all for NULL. $2 has the
/// brackets' lower edges, and $3 is the highest edge. `bucket` is the lower edge, or ±1e31 beyond
/// the edges. It is infinite for a value outside the range, and NaN if several latest rows differ.
const LATEST: &str = "
SELECT <key>, dimensions, value,
       CASE WHEN is_tied THEN 'NaN'::float8 WHEN is_outside THEN 'Infinity' WHEN value > $3 THEN 1e31
            ELSE coalesce(($2)[width_bucket(value, $2)], -1e31) END AS bucket
FROM (SELECT DISTINCT ON (<key>) <key>, dimensions COLLATE \"C\", value, is_outside, <is_tied> AS is_tied
      FROM <consenting> AS source WHERE $1 IS NULL OR cardinality($1) > 0 AND subject = ANY ($1::<list>)
      ORDER BY <key>, <latest_first>) AS latest";

/// Lists the reported people. NULL stands for everybody, and is added unless the last refresh has
/// stored the counts. See [`MARK_CURRENT`].
const REPORTED: &str = "
SELECT subject FROM <queue> UNION SELECT subject FROM <withdrawn>
UNION SELECT NULL WHERE NOT EXISTS (SELECT FROM <groups> JOIN <benchmark> ON reviewed_at = refreshed_at)";

/// [`REPORTED`] for a refresh, which also deletes the reports. Later commits remain for the next one.
const TAKE_REPORTED: &str = "
WITH queued AS (DELETE FROM <queue> WHERE true RETURNING subject),
     withdrawn AS (DELETE FROM <withdrawn> WHERE true RETURNING subject)
TABLE queued UNION TABLE withdrawn UNION SELECT NULL WHERE NOT EXISTS (SELECT FROM <groups> JOIN <benchmark> ON reviewed_at = refreshed_at)";

/// Stores the rows of `latest` for the people $1, and moves them in the counts of `<name>_groups`.
/// For everybody, that table must be empty, so that a full refresh also repairs wrong counts.
const STORE: &str = ",
former AS (SELECT <key>, dimensions, bucket FROM <people> WHERE <changed>),
gone AS (DELETE FROM <people> WHERE (<key>) IN (SELECT <key> FROM former EXCEPT SELECT <key> FROM latest)),
stored AS (
    INSERT INTO <people> (<key>, dimensions, bucket)
    SELECT <key>, dimensions, bucket FROM latest EXCEPT TABLE former ORDER BY <key>
    ON CONFLICT (<key>) DO UPDATE SET (dimensions, bucket) = (excluded.dimensions, excluded.bucket)),
moved AS (
    SELECT dimensions, bucket, sum(change) AS people
    FROM (SELECT dimensions, bucket, 1 AS change FROM latest UNION ALL SELECT dimensions, bucket, -1 FROM former WHERE $1 IS NOT NULL) AS part
    GROUP BY 1, 2 HAVING sum(change) <> 0),
counted AS (
    SELECT dimensions, bucket, sum(people)::bigint AS people FROM (
        TABLE moved UNION ALL
        SELECT dimensions, unnest(brackets), unnest(bracket_counts) FROM <groups> WHERE dimensions IN (SELECT dimensions FROM moved)) AS part
    GROUP BY 1, 2)
INSERT INTO <groups> (dimensions, people, brackets, bracket_counts)
SELECT dimensions, sum(people), array_agg(bucket) FILTER (WHERE people > 0), array_agg(people) FILTER (WHERE people > 0)
FROM counted GROUP BY 1
ON CONFLICT (dimensions) DO UPDATE SET (people, brackets, bracket_counts) = (excluded.people, excluded.brackets, excluded.bracket_counts)";

/// Gives one group the time of this refresh. A session that still has the library of 0.14.0 empties
/// the queue without updating the counts, which would then include people who have withdrawn. Its
/// refresh leaves no group with its time, so readers ignore the counts until they are stored again.
const MARK_CURRENT: &str = "
UPDATE <groups> SET reviewed_at = now() WHERE dimensions = (SELECT min(dimensions) FROM <groups> WHERE people > 0)";

const FORGET: &str = "DELETE FROM <people> WHERE true; DELETE FROM <groups> WHERE true";

/// What a session caches about a benchmark's source, because the analysis costs more than a read.
struct SourceFacts {
    may_be_stored: bool,
    id: IdColumn,
    planner_settings: &'static [Setting<'static>],
    /// The value of the option `brackets`, and its edges.
    edges: OnceCell<(String, Option<Edges>)>,
    /// The text of [`LATEST`] with anonymous accounts, and without them.
    latest: [OnceCell<String>; 2],
}

impl Cacheable for SourceFacts {
    fn depends_on(&self, _table: Oid) -> bool {
        true
    }
}

backend_state! {
    static FACTS: &'static TriggerCache<SourceFacts> = TriggerCache::leak();
}

fn with_facts<T>(name: &BenchmarkName, work: impl FnOnce(&SourceFacts) -> T) -> T {
    let (Some(source), Some(id)) = (name.oid(SOURCE), name.source_id()) else {
        error::raise(error::benchmark::no_source(&name.view()));
    };
    let analyze = || SourceFacts {
        may_be_stored: layout::has_bracket_counts(name) && reports_each_change(name, source),
        id,
        planner_settings: name.settings_for_many(),
        edges: OnceCell::new(),
        latest: Default::default(),
    };
    work(&FACTS.with(|known| known.get(source, analyze)))
}

/// Like [`option::edges`], but cached.
pub fn edges(name: &BenchmarkName, value: &str) -> Option<Edges> {
    with_facts(name, |facts| {
        let parse = || option::edges(name, value);
        let (known, edges) = facts.edges.get_or_init(|| (value.to_owned(), parse()));
        if known == value {
            edges.clone()
        } else {
            parse()
        }
    })
}

/// Like [`BenchmarkName::settings_for_many`], but cached.
pub fn planner_settings(name: &BenchmarkName) -> &'static [Setting<'static>] {
    with_facts(name, |facts| facts.planner_settings)
}

/// Checks that a person's rows in `source` change only through writes whose triggers report that
/// person. That fails for a table without enabled triggers, another person's row, a function that
/// is not immutable, and the clock, except as `observed_at`.
fn reports_each_change(name: &BenchmarkName, source: Oid) -> bool {
    let mut read = rewrite::relations_of_view(source)
        .into_iter()
        .chain([source]);
    if read.any(|one| lookup::is_view(one) && clock::is_read_by(one, c"observed_at")) {
        return false;
    }

    let ties_in = |table| {
        let mut attachments = store::attachments::<Benchmark>(table);
        attachments.retain(|one| triggers::benchmark_of(one).is_some_and(|(own, _)| own == *name));
        let working = attachments.pop().filter(check::has_all_triggers);
        match working.as_ref().and_then(|one| one.typed::<Benchmark>()) {
            None => Vec::new(),
            Some(spec) if spec.ties.is_empty() => vec![Tie {
                column: spec.subject.clone(),
                link: None,
            }],
            Some(spec) => spec.ties.clone(),
        }
    };
    let rows = PersonView {
        view: Table::existing(source),
        subject: 1,
        period: None,
        consent: Vec::new(),
        values: columns::all(source).iter().map(|one| one.number).collect(),
    };
    WatchPlan::of(&rows).is_ok_and(|plan| plan.unreported(ties_in).is_empty())
}

/// Returns a statement that begins with [`LATEST`] as the WITH query `latest`, and continues with
/// `rest`. Also returns its first three arguments. `None` stands for all people.
pub fn after_latest(
    name: &BenchmarkName,
    edges: &Edges,
    people: Option<&[PersonId]>,
    rest: &str,
) -> (String, Vec<DatumWithOid<'static>>) {
    with_facts(name, |facts| {
        let latest = facts.latest[usize::from(anonymous::are_excluded(name))].get_or_init(|| {
            let statement = fill_placeholder(LATEST, "list", &facts.id.list_type());
            range::with_any_value(name, &anonymous::exclude(name, &statement))
        });

        let fitting = people.map(|all| all.iter().filter(|id| facts.id.fits(id)));
        let last = edges.all.len() - 1;
        let arguments = vec![
            name.id_type().array(fitting),
            array::of(edges.all[..last].iter().copied()),
            edges.all[last].into(),
        ];
        let rest = name.sql(rest);
        (format!("WITH latest AS ({latest}){rest}"), arguments)
    })
}

/// Returns the people whose stored brackets may be outdated, or `None` if a read must not use the
/// stored counts. The caller must read those under the same snapshot.
pub fn outdated_people(name: &BenchmarkName) -> Option<Vec<PersonId>> {
    if !with_facts(name, |facts| facts.may_be_stored) {
        return None;
    }
    reported(name, REPORTED)
}

fn reported(name: &BenchmarkName, statement: &str) -> Option<Vec<PersonId>> {
    let id_type = name.id_type();
    let mut people = Some(Vec::new());
    query::for_each(&name.sql(statement), &[], |row: &Record| {
        match (id_type.read(row), &mut people) {
            (Some(person), Some(all)) if all.len() < MOST_REPORTED => all.push(person),
            _ => people = None,
        }
    });
    people
}

/// Empties the queue, and stores the brackets of the reported people, or of all if `full` is true.
/// Returns false, and deletes the stored brackets, if reads could not use them.
pub fn refresh(name: &BenchmarkName, edges: Option<&Edges>, full: bool) -> bool {
    let Some(edges) = edges.filter(|_| with_facts(name, |facts| facts.may_be_stored)) else {
        query::execute_ddl(
            &name.sql("DELETE FROM <queue> WHERE true; DELETE FROM <withdrawn> WHERE true"),
        );
        query::execute_ddl(&name.sql(FORGET));
        return false;
    };

    let people = reported(name, TAKE_REPORTED).filter(|_| !full);
    if people.is_none() {
        query::execute_ddl(&name.sql("DELETE FROM <groups> WHERE true"));
    }
    let (statement, arguments) = after_latest(name, edges, people.as_deref(), STORE);
    name.read_many(|| query::execute(&statement, &arguments));
    query::execute(&name.sql(MARK_CURRENT), &[]);

    // No trigger reports that an account has become permanent, or that the setting for anonymous
    // accounts has changed. So they stay in the queue, and each read decides about them.
    if anonymous::are_known(name) {
        let enqueue = range::with_any_value(name, anonymous::ENQUEUE);
        name.read_many(|| query::execute(&enqueue, &[name.id_type().array(people.as_ref())]));
    }
    true
}
