//! `benchmark_table()` derives a benchmark's source query and its consent view from one table, such
//! as `users (id, salary, city, shares_salary)`. It then creates and refreshes the benchmark.
//! The table may be a view, whose tables [`crate::engines::benchmark::over_view`] finds.
//! `benchmark_brackets()` does the same, and sets the option `brackets` before the refresh.
//!
//! A dry run builds a second, *trial* benchmark without triggers, and rolls it back. So it locks
//! the table only for reading.

use super::create;
use super::options::{BRACKETS, OPTIONS};
use super::refresh::refresh;
use crate::attachment::{check, options, table::Table};
use crate::engines::benchmark::accuracy;
use crate::engines::benchmark::arithmetic::statistics::WIDEST_RANGE;
use crate::engines::benchmark::brackets::{edges, option};
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{
    BenchmarkName, CONSENT_IN_ROW, CONSENTS, CONSENTS_MARK, with_settings,
};
use crate::engines::benchmark::objects::triggers::{self, CreatePurpose};
use crate::engines::benchmark::over_view::plan::WatchPlan;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::setup::admission::Admission;
use crate::engines::benchmark::setup::definition::BenchmarkDefinition;
use crate::engines::benchmark::setup::measure::{self, Grouping, Measure};
use crate::engines::benchmark::setup::view_checks;
use crate::engines::benchmark::setup::{series, source, transition, views};
use crate::error::{self, benchmark as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, Column, columns, constraints, lookup, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::subtransaction::run_and_roll_back;
use crate::pg::trees::expression::Expression;
use crate::text::template;
use pgrx::PgLogLevel;
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeMap;

const CATEGORY: &str = "benchmarks";

/// Counts the people in each state, for the range from $1 to $2. $3 and $4 have the states and
/// the numbers of the consenting people with a usable value. Any other person with a consent and a
/// value is outside the range, or else not eligible.
const STATES: &str = "
WITH stored (state, people) AS (SELECT * FROM unnest($3, $4)),
own AS (
    SELECT count(*) AS everybody, count(id) AS identified, count(id) FILTER (WHERE consents) AS consenting,
           count(value) FILTER (WHERE consents) AS valued,
           count(nullif(value BETWEEN $1 AND $2, true)) FILTER (WHERE consents) AS outside
    FROM (SELECT t.<id>, <value>, t.<id> IS NOT NULL AND (<consent>) FROM <table> AS t) AS person (id, value, consents))
SELECT state, people
FROM own, LATERAL (SELECT valued - coalesce(sum(people), 0)::bigint FROM stored) AS difference (missing), LATERAL (
    TABLE stored UNION ALL
    VALUES ('no consent', identified - consenting), ('no value', consenting - valued),
           ('outside the range', least(outside, missing)),
           ('not eligible', everybody - identified + greatest(missing - outside, 0))) AS counted
WHERE people > 0 ORDER BY 2 DESC, 1";

/// The arguments that `benchmark_table()` and `create_bracket_view()` have in common.
pub struct TableRequest<'a> {
    pub name: &'a str,
    pub target: Oid,
    pub subject: &'a str,
    pub value: &'a str,
    pub consent: &'a str,
    pub grouping: Grouping,
}

/// The further arguments of `benchmark_brackets()`.
pub struct BracketRequest<'a> {
    /// An array literal. `None` keeps the edges of an existing benchmark.
    pub edges: Option<String>,
    pub period: Option<&'a str>,
}

/// The validated arguments of `benchmark_table()`. The SQL in `value`, `consent` and `source`
/// refers to the table as `t`, and does not depend on the search path.
struct TableBenchmark<'a> {
    /// The target, which may be a view.
    table: Table,
    /// The tables under the target, if that is a view.
    plan: Option<WatchPlan>,
    subject: Column,
    value: String,
    consent: String,
    source: String,
    grouping: Grouping,
    measure: Measure,
    brackets: Option<BracketRequest<'a>>,
}

/// Creates and refreshes the benchmark, or does a dry run. Returns the number of people in each
/// state, such as `included` or `no consent`.
pub fn create(
    request: TableRequest,
    brackets: Option<BracketRequest>,
    purpose: CreatePurpose,
) -> Vec<(String, i64)> {
    let given_name = request.name;
    let benchmark = TableBenchmark::check(request, brackets);
    if purpose == CreatePurpose::DryRun {
        return run_and_roll_back(|| benchmark.dry_run(&benchmark.choose_name(given_name)));
    }

    let name = benchmark.choose_name(given_name);
    create::locks(&name, &benchmark.watched())
        .block_everybody(name.own_consent_view())
        .acquire();
    as_owner(benchmark.table.owner, || {
        let ids_differ = transition::compare_ids(&name, &benchmark.table, &benchmark.subject);
        let admission = Admission::of_benchmark(&name);
        let consent = benchmark.create_consent_view(&name);
        let definition = benchmark.definition(given_name, consent, CreatePurpose::Publish);
        create::create(&definition, ids_differ, Some(admission));
        benchmark.set_brackets(&name);
        benchmark.refresh_and_count(&name, &name)
    })
}

impl<'a> TableBenchmark<'a> {
    fn check(request: TableRequest, brackets: Option<BracketRequest<'a>>) -> TableBenchmark<'a> {
        let relation = open_target(request.target);
        let grouping = request.grouping;
        catalog::require_owner(&relation);
        check::refuse_citus(&[request.target]);
        let period = brackets.as_ref().and_then(|brackets| brackets.period);
        let mut reserved = source::FIXED.to_vec();
        reserved.extend(period.into_iter().flat_map(|name| [name, series::COLUMN]));
        grouping.check(&reserved);
        let period = period.map(|name| catalog::column(&relation, name));

        let table = Table::existing(request.target);
        let subject = if relation.is_view() {
            create::id_type(&relation, request.subject);
            catalog::column(&relation, request.subject)
        } else if let Some(period) = &period {
            subject_with_period(&relation, request.subject, period)
        } else {
            unique_subject(&relation, request.subject)
        };

        let resolve = |argument, sql| {
            resolve_in_row(argument, sql, &relation)
                .unwrap_or_else(|| error::raise(errors::reads_other_rows(argument)))
        };
        let value = resolve("value", request.value);
        let consent = resolve("consent", request.consent);
        measure::require_boolean_consent(consent.type_oid);
        let measure = Measure::new(value.type_oid, &grouping);

        let dimensions = grouping.dimensions.iter();
        let dimensions: Vec<_> = dimensions
            .map(|name| catalog::column(&relation, name))
            .collect();
        let plan = relation.is_view().then(|| {
            let numbers = dimensions.iter().chain(&period).map(|column| column.number);
            let target = PersonView {
                view: table.clone(),
                subject: subject.number,
                period: period.as_ref().map(|column| column.number),
                consent: consent.columns.clone(),
                values: numbers.chain(value.columns.iter().copied()).collect(),
            };
            WatchPlan::for_create_call(&target)
        });

        // One division by zero would fail every refresh, and the UPDATE that withdraws its row.
        let value = value.with_guarded_divisors(table.oid);
        let consent = consent.with_guarded_divisors(table.oid);

        let mut dimensions: String = dimensions
            .iter()
            .map(|column| format!(", t.{}", quote_ident(&column.name)))
            .collect();
        if let Some(period) = &period {
            dimensions += &format!(", t.{} AS {}", quote_ident(&period.name), series::COLUMN);
        }
        let mut number = measure.as_number(&value);
        let mut from = format!("{} AS t", table.name);
        if relation.is_view() {
            // `<name>_source` uses the value four times. OFFSET 0 keeps the planner from copying a
            // subquery of the view to each of these places.
            from += &format!(" CROSS JOIN LATERAL (SELECT {number} AS value OFFSET 0) AS computed");
            number = "computed.value".to_owned();
        }
        let source = format!(
            "SELECT t.{} AS subject, {number} AS value, now() AS observed_at{dimensions}, ({consent}) IS TRUE AS {CONSENT_IN_ROW} FROM {from}",
            quote_ident(&subject.name),
        );
        TableBenchmark {
            table,
            plan,
            subject,
            value,
            consent,
            source,
            grouping,
            measure,
            brackets,
        }
    }

    fn period(&self) -> Option<&str> {
        self.brackets.as_ref()?.period
    }

    fn set_brackets(&self, name: &BenchmarkName) {
        if let Some(brackets) = &self.brackets {
            let value = brackets.edges.clone().or_else(|| option::value(name));
            BRACKETS.set(name.required(""), value.as_deref().or(Some(edges::DEFAULT)));
        }
    }

    /// Returns the tables that get triggers.
    fn watched(&self) -> Vec<Oid> {
        match &self.plan {
            Some(plan) => plan.triggers().into_keys().map(Oid::from).collect(),
            None => vec![self.table.oid],
        }
    }

    /// Qualifies the name, and raises an error if it is taken by another relation or owner. If the
    /// table already has a benchmark of that unqualified name, its schema is used.
    fn choose_name(&self, given: &str) -> BenchmarkName {
        let (schema, table) = BenchmarkName::parse(given);
        let mut existing = self.watched().into_iter().flat_map(triggers::benchmarks_of);
        let schema = schema
            .or_else(|| Some(existing.find(|name| name.table == table)?.schema))
            .unwrap_or_else(|| create::default_schema(&table, &open_target(self.table.oid)));
        let name = BenchmarkName { schema, table };

        create::require_available(&name);
        if name.owner().is_some_and(|owner| owner != self.table.owner) {
            error::raise(errors::of_other_owner(
                &name.view(),
                &self.table.name.to_string(),
            ));
        }
        if name.oid(CONSENTS) != name.own_consent_view() {
            error::raise(errors::part_exists(&name.view(), &name.sql("<consents>")));
        }
        name
    }

    /// Creates the view `<name>_consents`, in which a NULL consent is a refusal. If the id's unique
    /// index were dropped, a person could have one row with true and one with NULL, and the second
    /// row's value must not be published. The view omits the value's column, so that it does not
    /// prevent a change of that column's type.
    fn create_consent_view(&self, name: &BenchmarkName) -> Oid {
        let id_type = |column: &Column| (column.type_oid, column.type_mod, column.collation);
        if let Some(view) = name.oid(CONSENTS)
            && columns::named(view, "user_id").as_ref().map(id_type) != Some(id_type(&self.subject))
        {
            query::execute_ddl(&name.sql("DROP VIEW IF EXISTS <source>, <consents>"));
        }

        query::execute_ddl(&format!(
            "CREATE OR REPLACE VIEW {} WITH (security_invoker) AS
             SELECT t.{} AS user_id, '{CATEGORY}' AS category, ({}) IS TRUE AS enabled, true AS {CONSENTS_MARK} FROM {} AS t",
            name.sql("<consents>"),
            quote_ident(&self.subject.name),
            self.consent,
            self.table.name
        ));
        let view = name.required(CONSENTS);
        views::keep_private(vec![view]);
        view
    }

    fn definition<'b>(
        &'b self,
        name: &'b str,
        consent: Oid,
        purpose: CreatePurpose,
    ) -> BenchmarkDefinition<'b> {
        let (minimum, maximum) = self.measure.range.unzip();
        let mut watch = BTreeMap::new();
        if self.plan.is_none() {
            watch.insert(self.table.name.to_string(), self.subject.name.clone());
        }
        BenchmarkDefinition {
            name,
            source: &self.source,
            dimensions: self.grouping.dimensions.clone(),
            category: CATEGORY,
            k: self.grouping.k,
            consent: Some(consent),
            watch: Some(watch),
            ties: self.plan.iter().flat_map(WatchPlan::triggers).collect(),
            has_consent_in_row: true,
            minimum,
            maximum,
            band: self.grouping.k,
            has_series: self.period().is_some(),
            period: self.period(),
            wants_brackets: self.brackets.is_some(),
            purpose,
        }
    }

    /// Builds the trial benchmark, and returns the number of people that each state, such as
    /// `included`, would have after all cooldowns. The caller must roll this back.
    fn dry_run(&self, name: &BenchmarkName) -> Vec<(String, i64)> {
        let trial = BenchmarkName {
            schema: name.schema.clone(),
            table: format!("benchmark_dry_run_{}", std::process::id()),
        };
        as_owner(self.table.owner, || {
            let view = trial.view();
            let consent = self.create_consent_view(&trial);
            let definition = self.definition(&view, consent, CreatePurpose::DryRun);
            let tables = create::create(&definition, None, Some(Admission::of_benchmark(name)));
            if let Some(existing) = name.oid("") {
                for option in &OPTIONS {
                    let value = options::stored(existing, option.name);
                    options::store_without_hook(trial.required(""), option.name, value);
                }
                option::store_default_edges(&trial, option::default_edges(name));
            }
            if let Some(brackets) = &self.brackets {
                if let Some(edges) = &brackets.edges
                    && option::value(name).is_some()
                    && option::splits_published(name, edges)
                    && option::may_have_published(name)
                {
                    option::refuse_split(name);
                }
                self.set_brackets(&trial);
            }

            let states = self.refresh_and_count(&trial, name);
            if name.oid("benchmark").is_none() {
                return states;
            }
            let has_other_ids = transition::compare_ids(name, &self.table, &self.subject)
                .unwrap_or_else(|| transition::has_other_ids(name, &tables));
            let keeps_blocks =
                !definition.invalidates_blocks(name) && !has_other_ids && self.brackets.is_none();
            if cooldown::has_blocks(name) && (!keeps_blocks || lacks_published(name, &trial))
                || has_other_ids && cooldown::is_remembered(name)
            {
                errors::would_start_cooldown(&name.view()).report(PgLogLevel::WARNING);
            }
            if keeps_blocks && includes_withheld(name, &trial) {
                errors::would_still_exclude(&name.view()).report(PgLogLevel::WARNING);
            }
            if (keeps_blocks || !cooldown::has_blocks(name))
                && let [Some(former), Some(current)] = [name, &trial].map(transition::source_query)
            {
                transition::report_changed_values(name, &former, &current);
                if transition::shifts_brackets(name, &former, &current) {
                    errors::would_start_cooldown(&name.view()).report(PgLogLevel::WARNING);
                }
            }
            states
        })
    }

    /// Refreshes the benchmark `name`, and counts the people in each state, such as `included`.
    /// Accuracy warnings use the name `shown`, so that a dry run does not mention its trial
    /// benchmark.
    fn refresh_and_count(&self, name: &BenchmarkName, shown: &BenchmarkName) -> Vec<(String, i64)> {
        if !refresh(&name.view(), true) && failure::is_hidden(name) {
            // The refresh has only warned. Fail the create call with the view's own error.
            with_settings(|| query::execute(&name.sql(failure::READ_SOURCE), &[]));
        }
        if let Some(plan) = &self.plan {
            view_checks::report_at_creation(shown, plan);
        }
        accuracy::warn(name, shown);
        self.report_null_dimensions(name);
        self.count_states(name)
    }

    /// Sends a notice for each dimension in which enough people for a group have NULL. They get no
    /// row, because NULL marks a total in the benchmark's view.
    fn report_null_dimensions(&self, name: &BenchmarkName) {
        let count =
            name.sql("SELECT sum(people)::bigint FROM <groups> WHERE dimensions[$1] IS NULL");
        let first = 1 + i32::from(self.period().is_some());
        for (subscript, dimension) in (first..).zip(&self.grouping.dimensions) {
            if let Some(people) = query::value::<i64>(&count, &[subscript.into()])
                && people >= self.grouping.k.into()
            {
                errors::null_dimension(people, &quote_ident(dimension)).report(PgLogLevel::NOTICE);
            }
        }
    }

    fn count_states(&self, name: &BenchmarkName) -> Vec<(String, i64)> {
        let id = quote_ident(&self.subject.name);
        let mut consent = self.consent.clone();
        if self.period().is_some() {
            consent = format!("bool_and(({consent}) IS TRUE) OVER (PARTITION BY t.{id})");
        }
        let query = template::substitute(
            STATES,
            &[
                ("<id>", &id),
                ("<value>", &self.measure.as_float(&self.value)),
                ("<consent>", &consent),
                ("<table>", &self.table.name.to_string()),
            ],
        );

        let (minimum, maximum) = self.measure.range.unwrap_or(WIDEST_RANGE);
        let (stored, people) = crate::engines::benchmark::reading::states::count(name);
        let arguments = [minimum.into(), maximum.into(), stored.into(), people.into()];
        let mut states = Vec::new();
        with_settings(|| {
            query::for_each(&query, &arguments, |row| {
                states.push((row.value(1), row.value(2)));
            });
        });
        states
    }
}

/// Opens a table or a view. Raises 42809 for any other relation.
fn open_target(target: Oid) -> OpenRelation {
    if lookup::is_view(target) {
        catalog::open_relation(target, pg_sys::AccessShareLock as _)
    } else {
        catalog::open(target)
    }
}

/// Returns the column with the person's id. Raises an error unless it is unique and has a type that
/// benchmarks support.
pub fn unique_subject(relation: &OpenRelation, name: &str) -> Column {
    let table = Table::existing(relation.oid());
    let subject = catalog::column(relation, name);
    let key = [subject.name.clone()].into();
    if !table.unique_keys(None).contains(&key)
        && constraints::unique_index(table.oid, &[subject.number]).is_none()
    {
        let table = table.name.to_string();
        error::raise(errors::subject_is_not_unique(&table, &subject.name));
    }
    create::id_type(relation, &subject.name);
    subject
}

/// Like [`unique_subject`], for a table with one row for each subject and period.
fn subject_with_period(relation: &OpenRelation, name: &str, period: &Column) -> Column {
    let table = Table::existing(relation.oid());
    let subject = catalog::column(relation, name);
    let both = [subject.name.clone(), period.name.clone()].into();
    let keys = table.unique_keys(None);
    if !keys.iter().any(|key| key.is_subset(&both))
        && constraints::unique_index(table.oid, &[subject.number, period.number]).is_none()
    {
        let columns = catalog::ident_list([&subject.name, &period.name]);
        error::raise(error::brackets::period_is_not_unique(
            &table.name.to_string(),
            &columns,
        ));
    }
    create::id_type(relation, &subject.name);
    subject
}

/// Resolves a column name or an expression under the caller's search path. Returns `None` if it may
/// read other rows, as a subquery does, because no trigger would report the affected people.
pub fn resolve_in_row(argument: &str, sql: &str, table: &OpenRelation) -> Option<Expression> {
    let sql = if catalog::has_column(table, sql) {
        quote_ident(sql)
    } else {
        sql.to_owned()
    };
    let owner = RoleSwitch::restricted(catalog::owner(table));
    let expression = owner.run(|| Expression::resolve_single(&sql, table))?;
    expression.require_storable(argument, &sql);
    (!expression.may_read_other_rows()).then_some(expression)
}

/// Checks whether the trial lacks a person whom the existing benchmark publishes.
fn lacks_published(name: &BenchmarkName, trial: &BenchmarkName) -> bool {
    let query = name.sql(
        "SELECT subject::text FROM <people> WHERE block IS NOT NULL EXCEPT SELECT subject::text FROM <withdrawn>",
    ) + &trial.sql(" EXCEPT SELECT subject::text FROM <people> LIMIT 1");
    !query::values::<String>(&query, &[]).is_empty()
}

/// Checks whether the trial publishes a person whom the existing benchmark could not put into a
/// block because of equal or dominant values. Only the existing one has recorded that failure, so
/// the real call may publish fewer people than the dry run.
fn includes_withheld(name: &BenchmarkName, trial: &BenchmarkName) -> bool {
    if !layout::is_usable(name) {
        return false;
    }
    let query = name.sql("SELECT subject::text FROM <people> WHERE tried IS NOT NULL")
        + &trial
            .sql(" INTERSECT SELECT subject::text FROM <people> WHERE block IS NOT NULL LIMIT 1");
    !query::values::<String>(&query, &[]).is_empty()
}
