//! The name of a benchmark, and the names of its tables and view.

use super::consent::ConsentRelation;
use super::person_id::IdType;
use super::setup::tenant;
use crate::engines::benchmark::compat::{COLUMNS_SINCE_0_4, Layout};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Record, Uncached, Unpinned};
use crate::pg::role_switch::RoleSwitch;
use crate::text::template;
use crate::{error, pg, settings};
use pgrx::prelude::*;
use pgrx::{PgRelation, datum::DatumWithOid};

/// The longest name made from it is `benchmark_<name>_<event>`, which must have at most 63 bytes.
const LONGEST: usize = 40;

/// The memory that a refresh needs for each person whom it reads.
pub const BYTES_PER_PERSON: usize = 256;

/// The relations beside the view: `<name>_people` and so on.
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
/// The consent view that `benchmark_table` creates.
pub const CONSENTS: &str = "consents";
/// The column that distinguishes this view from one of the user's. Unlike a comment, it survives every kind of dump.
pub const CONSENTS_MARK: &str = "created_by_benchmark_table";

/// The fewest people of a figure.
const K: &str = "greatest(k, current_setting('community_core.min_k')::bigint)";
/// People whose figures were published rest this long before they enter a new block.
const COOLDOWN: &str = "interval '30 days'";
/// The person in the table `memory`.
const HASH: &str = "md5((SELECT salt FROM <benchmark>)::text || <identity>)::uuid";
/// Puts the row of the source that counts first. The value never chooses between two groups.
const LATEST_FIRST: &str = "observed_at DESC NULLS LAST, dimensions COLLATE \"C\", value DESC";
/// The entry of the table `memory` that stands for all people.
const EVERYBODY: &str = "'00000000-0000-0000-0000-000000000000'::uuid";
/// Counts all people by their bucket at the last refresh. It corrects the published histograms, and so reads few people.
const PRESENT: &str = "
SELECT dimensions, bucket, count FROM <groups> CROSS JOIN unnest(buckets, counts) AS bin (bucket, count)
UNION ALL SELECT dimensions, bucket, 1 FROM <people> WHERE block IS NULL
UNION ALL SELECT dimensions, unnest(ARRAY[bucket, released]), unnest(ARRAY[1, -1]) FROM <people> WHERE bucket <> released";

/// The rows of the source without the people who have a no beside their yes.
const WITHOUT_REFUSALS: &str = "
(SELECT * FROM <source> AS source WHERE NOT EXISTS (SELECT FROM <answers> AS answer WHERE person = subject AND NOT enabled))";

/// Words with their meanings in a benchmark with series, and in one without.
const SERIES_PLACEHOLDERS: [(&str, &str, &str); 5] = [
    // The key of the table `people`.
    ("key", "subject, series", "subject"),
    ("identity", "subject::text || md5(series)", "subject::text"),
    // The place of the series in a label. The element at 0 is NULL.
    ("series", "1", "0"),
    ("series_name", "series", "NULL"),
    // Restricts people to the series of `label`.
    ("in_series", "AND series = label[1]", ""),
];

/// The owner of a benchmark's view, which outlasts the tables if the consent table is dropped.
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
    /// Reads `name` or `schema.name` as SQL does.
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

    /// Finds a benchmark, without a schema along the search path and then in the side schema.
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

    /// Returns the benchmark whose view a relation is.
    pub fn of_view(view: pg_sys::Oid) -> Option<BenchmarkName> {
        let lookup::RelationName { schema, relation } = lookup::RelationName::of(view)?;
        let name = BenchmarkName {
            schema,
            table: relation,
        };
        let is_view = || !query::values::<pg_sys::Oid>(VIEW_OWNER, &[view.into()]).is_empty();
        (name.oid("benchmark").is_some() && is_view()).then_some(name)
    }

    /// The view that is read, as SQL writes its name.
    pub fn view(&self) -> String {
        format!("{}.{}", quote_ident(&self.schema), quote_ident(&self.table))
    }

    /// Replaces each `<part>` of a statement by the benchmark's relation of that name, for example `<people>` by
    /// `founders.irs_people`, and the other words in angle brackets by their expressions.
    pub fn sql(&self, statement: &str) -> String {
        template::fill(statement, |word| match word {
            "view" => Some(self.view()),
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

    /// Returns the meaning of a word in angle brackets, which can contain further ones.
    fn expression(&self, word: &str) -> Option<&'static str> {
        let choose = |words: &[(&str, &'static str, &'static str)], holds: &dyn Fn() -> bool| {
            let (_, with, without) = words.iter().find(|(known, ..)| *known == word)?;
            Some(if holds() { *with } else { *without })
        };
        Some(match word {
            "present" => PRESENT,
            "changed" => "($1 IS NULL OR subject = ANY ($1))",
            "k" => K,
            "hash" => HASH,
            "cooldown" => COOLDOWN,
            "everybody" => EVERYBODY,
            "latest_first" => LATEST_FIRST,
            "consenting" if self.consent().is_none_or(|consent| consent.is_keyed()) => "<source>",
            "consenting" => WITHOUT_REFUSALS,
            _ => choose(&SERIES_PLACEHOLDERS, &|| self.has_series())
                .or_else(|| choose(&COLUMNS_SINCE_0_4, &|| self.layout() >= Layout::V0_4))?,
        })
    }

    pub fn consent(&self) -> Option<ConsentRelation> {
        ConsentRelation::of_source(self.oid(SOURCE)?)
    }

    /// Returns the consent view, if `benchmark_table` has created one.
    pub fn own_consent_view(&self) -> Option<pg_sys::Oid> {
        let view = self.oid(CONSENTS)?;
        self.has_column(CONSENTS, CONSENTS_MARK).then_some(view)
    }

    /// Runs a statement about the benchmark's tables, and returns what `read` makes of each row.
    pub fn rows<T>(&self, sql: &str, with: &[DatumWithOid], read: impl Fn(&Record) -> T) -> Vec<T> {
        let mut rows = Vec::new();
        collect_rows(&self.sql(sql), with, |row| rows.push(read(row)));
        rows
    }

    /// As [`BenchmarkName::rows`], for a statement about few people. The planner believes that nearly all people are outdated.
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

    /// The OID of a part; "" is the view.
    pub fn oid(&self, suffix: &str) -> Option<pg_sys::Oid> {
        let underscore = if suffix.is_empty() { "" } else { "_" };
        catalog::find(&self.schema, &format!("{}{underscore}{suffix}", self.table))
    }

    pub fn tables(&self) -> impl Iterator<Item = pg_sys::Oid> {
        TABLES.iter().filter_map(|suffix| self.oid(suffix))
    }

    /// Checks whether the source and the tables exist. DROP with CASCADE of an application's table removes them.
    pub fn is_complete(&self) -> bool {
        self.oid(SOURCE).is_some() && self.oid("benchmark").is_some()
    }

    pub fn layout(&self) -> Layout {
        Layout::of(|suffix, column| self.has_column(suffix, column))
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

    fn open(&self, suffix: &str) -> PgRelation {
        catalog::open(self.required(suffix))
    }

    /// Returns the OID of a part, or raises an error.
    pub fn required(&self, suffix: &str) -> pg_sys::Oid {
        self.oid(suffix).unwrap_or_else(|| self.missing())
    }

    fn missing(&self) -> ! {
        error::raise(error::benchmark::no_such_benchmark(&self.view()))
    }

    /// Returns the role that the benchmark acts as, if the benchmark exists.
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

    /// Returns the switch to the benchmark's owner, with the settings of [`with_settings`].
    pub fn owner_switch(&self) -> RoleSwitch<'static> {
        let owner = self.owner().unwrap_or_else(|| self.missing());
        RoleSwitch::restricted(owner).with_settings(&SETTINGS)
    }
}

/// As [`each_row`], for a caller that keeps each row until the end of the refresh. Raises 53200 if memory is short.
pub fn collect_rows(sql: &str, arguments: &[DatumWithOid], mut keep: impl FnMut(&Record)) {
    let mut growth = MemoryGrowth::default();
    query::for_each(Uncached(sql), arguments, |row| {
        growth.add(BYTES_PER_PERSON);
        keep(row);
    });
}

/// Fills one hole of a statement with a part of ours, before [`BenchmarkName::sql`] fills the holes of both.
pub fn fill_placeholder(statement: &str, placeholder: &str, sql: &str) -> String {
    template::fill(statement, |word| {
        (word == placeholder).then(|| sql.to_owned())
    })
}

/// Runs `work` with settings under which the text of a dimension does not depend on the session.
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
    // Rows from parallel workers cost less than the planner believes.
    (c"parallel_tuple_cost", "0"),
];

fn search_path() -> Vec<String> {
    let schemas = "SELECT pg_catalog.current_schemas(false)::pg_catalog.text[]";
    let mut path = Vec::new();
    query::for_each(Unpinned(schemas), &[], |row| path = row.value(1));
    path
}
