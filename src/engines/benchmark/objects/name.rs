//! Finds a benchmark's tables and views by its name, and fills the placeholders of its SQL.
//!
//! A benchmark `pay` has the view `pay` for readers, the view `pay_source` around the user's query,
//! and tables with a *suffix*, such as `pay_people`, which statements write as `<people>`.

use super::consent::ConsentRelation;
use super::person_id::{IdColumn, IdType};
use super::person_row::PersonRow;
use super::tenant;
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record, Uncached, Unpinned};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::rewrite;
use crate::pg::trees::comparisons::{self, FragileComparison};
use crate::text::template;
use crate::{error, pg, settings};
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;

/// The most bytes in a benchmark's name. The longest name derived from it, that of the trigger
/// `benchmark_<name>_truncate`, must fit into PostgreSQL's 63 bytes.
const LONGEST: usize = 40;

/// The estimated memory that a refresh needs per person, for raising an error before it runs out.
pub const BYTES_PER_PERSON: usize = 256;

/// The suffixes of a benchmark's tables.
pub const TABLES: [&str; 7] = [
    "benchmark",
    "people",
    "blocks",
    "groups",
    "memory",
    "queue",
    "withdrawn",
];
pub const SOURCE: &str = "source";
/// The suffix of the consent view that `benchmark_table()` creates.
pub const CONSENTS: &str = "consents";
/// A column that marks `<name>_consents` as created by `benchmark_table()`, so that a user's view
/// of that name is never replaced or dropped. Unlike a comment, it survives every kind of dump.
pub const CONSENTS_MARK: &str = "created_by_benchmark_table";
/// The column in which the source query of `benchmark_table()` returns the consent of its own row.
/// The long name keeps it apart from the dimensions.
pub const CONSENT_IN_ROW: &str = "consent_of_benchmark_table";

/// The fewest people that a statistic may describe: the benchmark's k, or `min_k` if that is
/// larger.
const K: &str = "greatest(k, current_setting('community_core.min_k')::bigint)";
/// The members of a suppressed block can enter a new one only after this time.
const COOLDOWN: &str = "interval '30 days'";
/// The salted hash under which `<name>_memory` stores the cooldown of a person who left, without
/// the id.
const HASH: &str = "md5((SELECT salt FROM <benchmark>)::text || <identity>)::uuid";
/// Sorts a person's source rows so that the one to publish comes first. At equal times the
/// dimensions decide before the value, so that the person's group never depends on the value.
const LATEST_FIRST: &str = "observed_at DESC NULLS LAST, dimensions COLLATE \"C\", value DESC";
/// True for a person's latest source row if another one has the same time and a different value.
/// Neither counts then, because any choice between them would bias the statistics.
const IS_TIED: &str = "
min(value) OVER (PARTITION BY <key> ORDER BY observed_at DESC NULLS LAST)
<> max(value) OVER (PARTITION BY <key> ORDER BY observed_at DESC NULLS LAST)";
/// The key of the row in `<name>_memory` that puts all people into a cooldown.
const EVERYBODY: &str = "'00000000-0000-0000-0000-000000000000'::uuid";
/// True for the rows of `<name>_memory` that belong to one person. The three lowest keys are
/// [`EVERYBODY`] and those of `cooldown::CooldownCause`.
const IS_PERSONAL: &str = "person > '00000000-0000-0000-0000-000000000002'";

/// The rows of `<name>_source`, which only requires a consenting row, without the people who also
/// have a row with `enabled = false`.
const WITHOUT_REFUSALS: &str = "
(SELECT * FROM <source> AS source WHERE NOT EXISTS (SELECT FROM <answers> AS answer WHERE person = subject AND NOT enabled))";

/// [`WITHOUT_REFUSALS`] for a source that has the consent in its own row, as over a view. The
/// planner may answer NOT EXISTS by computing the application's whole view for each person. This
/// has no join, and PostgreSQL still passes a condition on `subject` into both branches, provided
/// that their types are equal. coalesce() keeps the planner from expecting a single refusal.
const WITHOUT_REFUSALS_IN_ROW: &str = "
(SELECT *<series_output> FROM (
    SELECT *, bool_and(enabled) OVER (PARTITION BY subject) AS consents FROM (
        SELECT subject, value, bucket, observed_at, dimensions, true AS enabled, false AS is_outside FROM <source> AS source
        UNION ALL SELECT person::<source_id>, NULL, NULL, NULL, NULL, false, false FROM <answers> AS answer WHERE NOT coalesce(enabled, true)
    ) AS answer) AS person WHERE consents)";

/// Checks whether one of the views $1 has a window function, GROUP BY or DISTINCT.
const COMBINES_ROWS: &str = "
SELECT bool_or(ev_action::text ~ ':hasWindowFuncs true|:(group|distinct)Clause [(]') FROM pg_rewrite WHERE ev_class = ANY ($1)";

/// Each placeholder with its SQL for a benchmark with series, and its SQL for one without.
const SERIES_PLACEHOLDERS: [(&str, &str, &str); 6] = [
    // The primary key of `<name>_people`.
    ("key", "subject, series", "subject"),
    ("identity", "subject::text || md5(series)", "subject::text"),
    // The subscript of the series in an array of dimension values. Without series, `dimensions[0]`
    // yields NULL.
    ("series", "1", "0"),
    ("series_name", "series", "NULL"),
    (
        "series_output",
        ", dimensions[1] COLLATE \"C\" AS series",
        "",
    ),
    // A person has a row in `<name>_people` for each series. This selects the row for a block's
    // series, which is the first element of the block's `label`.
    ("in_series", "AND series = label[1]", ""),
];

/// Returns the owner of the view $1 if it calls `community_core.benchmark()`. This identifies a
/// benchmark whose tables were dropped together with the consent table.
const VIEW_OWNER: &str = "
SELECT c.relowner FROM pg_class c JOIN pg_rewrite r ON r.ev_class = c.oid
JOIN pg_depend d ON (d.classid, d.objid, d.refclassid) = ('pg_rewrite'::regclass, r.oid, 'pg_proc'::regclass)
JOIN pg_proc f ON f.oid = d.refobjid
WHERE c.oid = $1 AND f.proname = 'benchmark' AND f.pronamespace = 'community_core'::regnamespace";

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BenchmarkName {
    pub schema: String,
    pub table: String,
}

impl BenchmarkName {
    /// Splits `name` or `schema.name`, with SQL's rules for quotes and case. Raises an error if the
    /// name is too long.
    pub fn parse(text: &str) -> (Option<String>, String) {
        let parts: Vec<Vec<String>> = query::values("SELECT parse_ident($1)", &[text.into()]);
        let mut parts = parts.into_iter().flatten().rev();
        let table = parts.next().unwrap_or_default();
        let schema = parts.next();
        if table.len() > LONGEST || parts.next().is_some() {
            let wanted = format!("name or schema.name, the name with at most {LONGEST} bytes");
            error::raise(error::benchmark::bad_argument("name", text, &wanted));
        }
        (schema, table)
    }

    /// Finds a benchmark, or raises an error. An unqualified name is looked up along the search
    /// path, and then in the schema of the setting `community_core.side_schema`.
    pub fn find(text: &str) -> BenchmarkName {
        let (schema, table) = BenchmarkName::parse(text);
        let shared = if schema.is_none() {
            settings::side_schema()
        } else {
            None
        };
        let usual = || {
            search_path()
                .into_iter()
                .chain(settings::side_schema())
                .collect::<Vec<_>>()
        };
        let schemas = schema.map_or_else(usual, |schema| vec![schema]);

        let names = schemas.into_iter().map(|schema| BenchmarkName {
            schema,
            table: table.clone(),
        });
        let mut found = names.filter(|name| name.owner().is_some());
        let name = found
            .next()
            .unwrap_or_else(|| error::raise(error::benchmark::no_such_benchmark(text)));

        if shared.as_ref() == Some(&name.schema) {
            tenant::require_own(&name.view(), name.oid(SOURCE), &search_path());
        }
        name
    }

    /// Returns the benchmark that readers query through `view`, or `None` for any other relation.
    pub fn of_view(view: pg_sys::Oid) -> Option<BenchmarkName> {
        let lookup::RelationName { schema, relation } = lookup::RelationName::of(view)?;
        let name = BenchmarkName {
            schema,
            table: relation,
        };
        let is_view = || !query::values::<pg_sys::Oid>(VIEW_OWNER, &[view.into()]).is_empty();
        (name.oid("benchmark").is_some() && is_view()).then_some(name)
    }

    /// Returns the benchmark to which the table `<name>_<suffix>` belongs, unless it was dropped.
    pub fn of_table(table: pg_sys::Oid, suffix: &str) -> Option<BenchmarkName> {
        let lookup::RelationName { schema, relation } = lookup::RelationName::of(table)?;
        let table = relation.strip_suffix(suffix)?.strip_suffix('_')?.to_owned();
        Some(BenchmarkName { schema, table })
    }

    /// Returns the qualified name of the readers' view, quoted for SQL, such as `public."Pay"`.
    pub fn view(&self) -> String {
        format!("{}.{}", quote_ident(&self.schema), quote_ident(&self.table))
    }

    /// Fills the placeholders of a statement. A suffix such as `<people>` becomes
    /// `public.pay_people`, and a word such as `<cooldown>` becomes its SQL expression. Unknown
    /// words are unchanged.
    pub fn sql(&self, statement: &str) -> String {
        template::fill(statement, |word| match word {
            "view" => Some(self.view()),
            "source_id" => Some(self.source_id()?.type_name()),
            "answers" => Some(
                self.consent()?
                    .answers(&self.sql("(SELECT category FROM <benchmark>)")),
            ),
            suffix if [SOURCE, CONSENTS].contains(&suffix) || TABLES.contains(&suffix) => Some(
                catalog::quote_qualified(&self.schema, &format!("{}_{suffix}", self.table)),
            ),
            _ => Some(self.sql(self.expression(word)?)),
        })
    }

    /// Returns the SQL for a placeholder such as `<hash>`. It can contain further placeholders.
    fn expression(&self, word: &str) -> Option<&'static str> {
        Some(match word {
            "changed" => "($1 IS NULL OR subject = ANY ($1))",
            "k" => K,
            "hash" => HASH,
            "cooldown" => COOLDOWN,
            "everybody" => EVERYBODY,
            "latest_first" => LATEST_FIRST,
            "consenting" => self.consenting(),
            "is_tied" => IS_TIED,
            "is_personal" => IS_PERSONAL,
            _ => {
                let mut words = SERIES_PLACEHOLDERS.into_iter();
                let (_, with, without) = words.find(|(known, ..)| *known == word)?;
                if self.has_series() { with } else { without }
            }
        })
    }

    pub fn consent(&self) -> Option<ConsentRelation> {
        ConsentRelation::of_source(self.oid(SOURCE)?)
    }

    /// Returns the SQL for the consenting people's rows. It tests for a refusal only if a person
    /// who has a consenting row can also have one.
    fn consenting(&self) -> &'static str {
        let allows_both =
            |consent: &ConsentRelation| !consent.is_keyed() && self.person_row(consent).is_none();
        match self.consent().filter(allows_both) {
            Some(consent) if consent.is_in_source_row => WITHOUT_REFUSALS_IN_ROW,
            Some(_) => WITHOUT_REFUSALS,
            None => "<source>",
        }
    }

    /// Runs `work`, which reads `<consenting>` for many people.
    pub fn read_many<T>(&self, work: impl FnOnce() -> T) -> T {
        pg::context::with_settings(self.settings_for_many(), work)
    }

    /// The planner expects few rows from a consent view with `row_number() = 1`, and a nested loop
    /// would compute it for each person.
    pub fn settings_for_many(&self) -> &'static [pg::context::Setting<'static>] {
        let combines_rows = |consent: ConsentRelation| {
            let views = || rewrite::relations_of_view(consent.relation.oid);
            consent.is_view()
                && !consent.is_in_source_row
                && query::is_true(COMBINES_ROWS, &[views().into()])
        };
        if self.consent().is_some_and(combines_rows) {
            &[pg::context::NO_NESTED_LOOP]
        } else {
            &[]
        }
    }

    /// Describes the one row that has all of a person's data, if the benchmark still has the form
    /// that `benchmark_table()` gave it.
    pub fn person_row(&self, consent: &ConsentRelation) -> Option<PersonRow> {
        if self.own_consent_view()? != consent.relation.oid || self.has_series() {
            return None;
        }
        PersonRow::of(self.oid(SOURCE)?, consent)
    }

    /// Returns the consent view, if `benchmark_table` has created one.
    pub fn own_consent_view(&self) -> Option<pg_sys::Oid> {
        let view = self.oid(CONSENTS)?;
        self.has_column(CONSENTS, CONSENTS_MARK).then_some(view)
    }

    /// Fills the placeholders of `sql`, runs it with the arguments `with`, and maps each row with
    /// `read`.
    pub fn rows<T>(&self, sql: &str, with: &[DatumWithOid], read: impl Fn(&Record) -> T) -> Vec<T> {
        let mut rows = Vec::new();
        collect_rows(&self.sql(sql), with, |row| rows.push(read(row)));
        rows
    }

    /// Runs a statement about few people, with sequential and parallel scans disabled. The planner
    /// estimates that `bucket <> released` is true for nearly all rows of `<name>_people`, and
    /// would ignore the partial indexes on that condition.
    pub fn indexed_rows<T>(
        &self,
        sql: &str,
        with: &[DatumWithOid],
        read: impl Fn(&Record) -> T,
    ) -> Vec<T> {
        let settings = [
            (c"enable_seqscan", "off"),
            (c"max_parallel_workers_per_gather", "0"),
        ];
        pg::context::with_settings(&settings, || self.rows(sql, with, read))
    }

    /// Returns the OID of `<name>_<suffix>`, or of the readers' view if `suffix` is empty.
    pub fn oid(&self, suffix: &str) -> Option<pg_sys::Oid> {
        let underscore = if suffix.is_empty() { "" } else { "_" };
        catalog::find(&self.schema, &format!("{}{underscore}{suffix}", self.table))
    }

    pub fn tables(&self) -> impl Iterator<Item = pg_sys::Oid> {
        TABLES.iter().filter_map(|suffix| self.oid(suffix))
    }

    /// Checks whether `<name>_source` and `<name>_benchmark` exist. Dropping an application's table
    /// with CASCADE can remove them.
    pub fn is_complete(&self) -> bool {
        self.oid(SOURCE).is_some() && self.oid("benchmark").is_some()
    }

    /// Returns a comparison in the source or the consent that does not mean what its author wrote.
    /// Only an earlier release can have stored one.
    pub fn changed_comparison(&self) -> Option<FragileComparison> {
        let views = self.oid(SOURCE).into_iter().chain(self.own_consent_view());
        views
            .filter_map(comparisons::in_view)
            .find(|one| one.has_lost_operator)
    }

    pub fn has_series(&self) -> bool {
        self.has_column("people", "series")
    }

    pub fn has_column(&self, suffix: &str, column: &str) -> bool {
        let table = self.oid(suffix);
        table.is_some_and(|table| lookup::column_number(table, column).is_some())
    }

    pub fn id_type(&self) -> IdType {
        let column = catalog::column(&self.open("queue"), "subject");
        IdType::of(column.type_oid).unwrap_or_else(|| self.missing())
    }

    /// Returns the type of the ids in `<name>_source`, which may be narrower than the stored ones.
    pub fn source_id(&self) -> Option<IdColumn> {
        IdColumn::named(self.oid(SOURCE)?, "subject")
    }

    fn open(&self, suffix: &str) -> OpenRelation {
        catalog::open(self.required(suffix))
    }

    /// Returns the OID of `<name>_<suffix>`, or raises the error that the benchmark does not exist.
    pub fn required(&self, suffix: &str) -> pg_sys::Oid {
        self.oid(suffix).unwrap_or_else(|| self.missing())
    }

    fn missing(&self) -> ! {
        error::raise(error::benchmark::no_such_benchmark(&self.view()))
    }

    /// Returns the owner of `<name>_benchmark`, or of the readers' view if that table was dropped.
    /// Returns `None` if there is no such benchmark.
    pub fn owner(&self) -> Option<pg_sys::Oid> {
        match self.oid("benchmark") {
            Some(table) => Some(catalog::owner(&catalog::open(table))),
            None => query::value(VIEW_OWNER, &[self.oid("")?.into()]),
        }
    }

    pub fn is_owned_by(&self, role: pg_sys::Oid) -> bool {
        self.owner()
            .is_some_and(|owner| catalog::has_privileges_of(role, owner))
    }

    pub fn require_owner(&self) {
        if !self.is_owned_by(catalog::current_user()) {
            error::raise(error::not_owner(&self.sql("<benchmark>")));
        }
    }

    /// Returns a switch for running code as the benchmark's owner, with a fixed search path, time
    /// zone and output formats ([`SETTINGS`]).
    pub fn owner_switch(&self) -> RoleSwitch<'static> {
        let owner = self.owner().unwrap_or_else(|| self.missing());
        RoleSwitch::restricted(owner).with_settings(&SETTINGS)
    }
}

/// Passes each row of a query to `keep`, which is expected to store it. Raises 53200 if there is
/// not enough memory for [`BYTES_PER_PERSON`] per row.
pub fn collect_rows(sql: &str, arguments: &[DatumWithOid], mut keep: impl FnMut(&Record)) {
    let mut growth = MemoryGrowth::default();
    query::for_each(Uncached(sql), arguments, |row| {
        growth.add(BYTES_PER_PERSON);
        keep(row);
    });
}

/// Replaces one placeholder, such as `<due>`, by `sql`. [`BenchmarkName::sql`] later fills the
/// placeholders in `sql` too, so it must not contain a user's text.
pub fn fill_placeholder(statement: &str, placeholder: &str, sql: &str) -> String {
    template::fill(statement, |word| {
        (word == placeholder).then(|| sql.to_owned())
    })
}

/// Runs `work` with a fixed search path, time zone and output formats. Dimension values are stored
/// as text, so a date would otherwise be another group in a session with another `DateStyle`.
pub fn with_settings<T>(work: impl FnOnce() -> T) -> T {
    pg::context::with_settings(&SETTINGS, work)
}

const SETTINGS: [(&std::ffi::CStr, &str); 8] = [
    pg::context::SAFE_SEARCH_PATH,
    (c"TimeZone", "UTC"),
    (c"DateStyle", "ISO"),
    (c"IntervalStyle", "iso_8601"),
    (c"bytea_output", "hex"),
    (c"extra_float_digits", "1"),
    (c"array_nulls", "on"),
    // Encourage parallel scans of the source. Passing rows from workers costs less than the planner
    // assumes.
    (c"parallel_tuple_cost", "0"),
];

fn search_path() -> Vec<String> {
    let schemas = "SELECT pg_catalog.current_schemas(false)::pg_catalog.text[]";
    let mut path = Vec::new();
    query::for_each(Unpinned(schemas), &[], |row| path = row.value(1));
    path
}
