//! Checks the arguments of `create_bracket_view()`, and creates or replaces the view.
//!
//! A reader receives the errors of a view, and a failed cast such as `note::integer` would quote a
//! person's value. So the view reads only stored columns and a leakproof consent.

use super::from_table::{self, TableRequest};
use crate::attachment::table::{Table, TableColumn};
use crate::attachment::{check, locks::SetupLocks, side_tables};
use crate::engines::benchmark::arithmetic::brackets::BracketCounts;
use crate::engines::benchmark::brackets::edges::{self, Edges};
use crate::engines::benchmark::brackets::{existing, rules};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::{anonymous, tenant};
use crate::engines::benchmark::setup::measure::{self, Grouping};
use crate::engines::benchmark::setup::{admission::Admission, views};
use crate::error::{self, benchmark as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, lookup, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, sql_error_code};
use crate::text::template::substitute;
use pgrx::pg_sys::{FLOAT4OID, FLOAT8OID, INT2OID, INT4OID, INT8OID, NUMERICOID};
use pgrx::{AnyNumeric, Array, PgSqlErrorCode};

/// More than the default edges have.
const MOST_BRACKETS: usize = 1_000;

struct BracketView {
    table: Table,
    is_integer: bool,
    edges: Edges,
    /// The query of `bracket_people.sql`.
    people: String,
    grouping: Grouping,
}

/// Creates or replaces the view. Returns the number of people in each state, such as `included`.
pub fn create(request: TableRequest, edges: Option<Array<AnyNumeric>>) -> Vec<(String, i64)> {
    let given_name = request.name;
    let view = BracketView::check(request, edges);
    let name = view.choose_name(given_name);

    as_owner(view.table.owner, || {
        // Read the table first, because replacing the view blocks its readers.
        let people = &view.people;
        let count = format!(
            "SELECT state, count(*) FROM ({people}) AS person GROUP BY 1 ORDER BY 2 DESC, 1"
        );
        let states = query::rows(&count, &[], |row| (row.value(1), row.value(2)));
        let admission = Admission::of_bracket_view(&name);
        view.store(&name);
        admission.admit_bracket_view();
        rules::store(&Table::existing(name.required("")), &view.table);
        states
    })
}

impl BracketView {
    fn check(request: TableRequest, edges: Option<Array<AnyNumeric>>) -> BracketView {
        if lookup::is_view(request.target)
            && let Some(view) = lookup::RelationName::of(request.target)
        {
            error::raise(error::brackets::target_is_view(&view.to_string()));
        }
        let relation = catalog::open(request.target);
        catalog::require_owner(&relation);
        check::refuse_citus(&[request.target]);
        let table = Table::existing(request.target);
        let Some(value) = find_column(&relation, request.value) else {
            error::raise(errors::value_is_no_column(request.value, &relation.name()));
        };
        let grouping = request.grouping;
        grouping.check(&[&value.name, "contributors", "average", "median"]);
        let subject = from_table::unique_subject(&relation, request.subject);

        let is_integer = [INT2OID, INT4OID, INT8OID].contains(&value.base_type);
        // `money` is refused, because its cast depends on the reader's `lc_monetary`.
        let is_fractional = [FLOAT4OID, FLOAT8OID, NUMERICOID].contains(&value.base_type);
        if value.is_virtual || !(is_integer || is_fractional) {
            error::raise(errors::no_stored_number(&value.name, &value.type_name));
        }
        let edges = edges.map_or(edges::DEFAULT.to_owned(), edges::of_argument);
        let Some(edges) = Edges::parse(&edges, is_integer) else {
            error::raise(errors::bad_edges());
        };
        let last = edges.all.len() - 1;

        let consent = from_table::resolve_in_row("consent", request.consent, &relation)
            .inspect(|consent| measure::require_boolean_consent(consent.type_oid))
            .filter(|consent| consent.is_leakproof())
            .unwrap_or_else(|| error::raise(errors::leaky_consent()));
        let of_consent = lookup::column_names(table.oid, &consent.columns);
        for name in grouping.dimensions.iter().chain(&of_consent) {
            if catalog::column(&relation, name).is_virtual() {
                error::raise(errors::virtual_in_brackets(name));
            }
        }

        let id = format!("t.{}", quote_ident(&subject.name));
        let is_anonymous = as_owner(table.owner, || anonymous::condition(&id, subject.type_oid));
        let inputs = per_dimension(&grouping.dimensions, "t.<column> AS <key>, ").concat();
        let parts = [
            ("<inputs>", inputs.as_str()),
            ("<id>", &id),
            ("<value>", &format!("t.{}", quote_ident(&value.name))),
            ("<consent>", &consent.sql),
            ("<is_anonymous>", &is_anonymous),
            (
                "<inner_edges>",
                &quote_literal(&edges::literal(&edges.all[1..last])),
            ),
            ("<lowest>", &edges.all[0].to_string()),
            ("<highest>", &edges.all[last].to_string()),
            ("<above>", &(last + 1).to_string()),
            ("<table>", &table.name.to_string()),
        ];
        let people = substitute(include_str!("bracket_people.sql"), &parts);
        BracketView {
            table,
            is_integer,
            edges,
            people,
            grouping,
        }
    }

    fn query(&self) -> String {
        let each = |text| per_dimension(&self.grouping.dimensions, text);
        let mut cube = String::new();
        if !self.grouping.dimensions.is_empty() {
            // NULL marks a total, so people with NULL in a dimension form no group of their own.
            let is_known = each("(grouping(<key>) = 1 OR num_nulls(<key>) = 0)").join(" AND ");
            cube = format!(", CUBE ({}) HAVING {is_known}", each("<key>").join(", "));
        }

        let parts = [
            ("<people>", self.people.as_str()),
            ("<keys>", &each("<key>, ").concat()),
            ("<outputs>", &each("<key> AS <column>, ").concat()),
            ("<cube>", &cube),
            (
                "<bounds>",
                &quote_literal(&edges::literal(&self.edges.bounds)),
            ),
            ("<k>", &self.grouping.k.to_string()),
        ];
        substitute(include_str!("bracket_view.sql"), &parts)
    }

    /// Qualifies the name, and raises an error if it is taken by another relation, owner or tenant.
    /// If the table already has a bracket view of that unqualified name, its schema is used.
    fn choose_name(&self, given: &str) -> BenchmarkName {
        let (schema, table) = BenchmarkName::parse(given);
        let is_unqualified = schema.is_none();
        let mut own = existing::views(Some(&[self.table.oid])).into_iter();
        let schema = schema
            .or_else(|| Some(own.find(|view| view.name.relation == table)?.name.schema))
            .unwrap_or_else(|| side_tables::schema_for(&self.table));
        let name = BenchmarkName { schema, table };
        let Some(former) = name.oid("") else {
            return name;
        };

        if !existing::views(None).iter().any(|view| view.oid == former) {
            error::raise(errors::no_bracket_view(&name.view()));
        }
        if lookup::owner(former) != Some(self.table.owner) {
            let table = self.table.name.to_string();
            error::raise(errors::brackets_of_other_owner(&name.view(), &table));
        }
        if is_unqualified {
            let mut read = tenant::schemas(Some(former), Vec::new());
            let current = tenant::schemas(None, vec![self.table.oid]);
            // The views of all tenants read these two schemas.
            read.retain(|schema| !["auth", "community_core"].contains(&schema.as_str()));
            tenant::require_same(&name.view(), &read, &current);
        }
        name
    }

    fn store(&self, name: &BenchmarkName) {
        SetupLocks::default()
            .block_everybody(name.oid(""))
            .acquire();
        let former = name.oid("").and_then(views::view_text);

        let query = self.query();
        let view = name.view();
        let statement = format!("CREATE OR REPLACE VIEW {view} WITH (security_barrier) AS {query}");
        if let Err(failure) = attempt(|| query::execute_ddl(&statement)) {
            let code = sql_error_code(&failure);
            if former.is_some() && code == PgSqlErrorCode::ERRCODE_INVALID_TABLE_DEFINITION {
                error::raise(errors::other_bracket_columns(&view));
            }
            failure.rethrow();
        }

        // Only planning finds that some types, such as `xid` and `money`, cannot be grouped together.
        query::is_true(&format!("SELECT true FROM {view} LIMIT 0"), &[]);

        match former {
            None => views::restrict_default_privileges(name.required("")),
            Some(query) if self.splits_brackets_of(&query) => {
                error::raise(errors::splits_brackets(&view));
            }
            Some(_) => (),
        }
    }

    /// Compares the edges with those in the `former` query of the view. Its first array has the
    /// inner edges, and its last one has the bounds, which are 0.5 further out for integers.
    fn splits_brackets_of(&self, former: &str) -> bool {
        let numbers = |before: &str| -> Vec<f64> {
            let list = before.rsplit('{').next().unwrap_or_default();
            list.split(',').filter_map(|one| one.parse().ok()).collect()
        };
        let mut arrays: Vec<_> = former.split("}'::numeric[]").collect();
        arrays.pop();
        let [inner, .., bounds] = arrays[..] else {
            return false;
        };
        let [lowest, .., highest] = numbers(bounds)[..] else {
            return false;
        };

        let overhang = if self.is_integer { 0.5 } else { 0.0 };
        let mut published = numbers(inner);
        published.extend([lowest + overhang, highest - overhang]);
        edges::split(&self.edges.all, &published)
    }
}

/// Returns the average and the median of a group of the view. `numbers` lists its brackets in any
/// order, and `people` their counts.
pub fn statistics(bounds: &[f64], numbers: &[i32], people: &[i64]) -> Vec<Option<AnyNumeric>> {
    // Every role may call this, and the counts are copied.
    let longest = bounds.len().max(numbers.len()).max(people.len());
    if longest > MOST_BRACKETS {
        let unit = "elements";
        error::raise(error::argument_too_large(longest, MOST_BRACKETS, unit));
    }

    let numbers = numbers.iter().map(|number| *number as usize);
    let mut counts: Vec<_> = numbers.zip(people.iter().copied()).collect();
    counts.sort_unstable();
    let counts = BracketCounts::new(bounds, counts.into_iter());
    let [average, median, ..] = counts.map_or([None; 4], |counts| counts.statistics(false));
    let numeric = |value: Option<f64>| AnyNumeric::try_from(value?).ok();
    vec![numeric(average), numeric(median)]
}

/// Fills `template` for each dimension, with its name as `<column>`, and `d0` to `d3` as `<key>`.
/// Those names cannot collide with our own columns.
fn per_dimension(dimensions: &[String], template: &str) -> Vec<String> {
    let fill = |(index, name): (usize, &String)| {
        let key = format!("d{index}");
        substitute(
            template,
            &[("<key>", &key), ("<column>", &quote_ident(name))],
        )
    };
    dimensions.iter().enumerate().map(fill).collect()
}

/// Finds a column by its exact name, or by a spelling of SQL such as `"baseSalary"` or `SALARY`, as
/// `benchmark_table()` does. Returns `None` for any other expression.
fn find_column(relation: &OpenRelation, spelling: &str) -> Option<TableColumn> {
    let resolve = || from_table::resolve_in_row("value", spelling, relation);
    let expression = attempt_unless_locked(resolve).ok()??;
    let name = lookup::column_name(relation.oid(), *expression.columns.first()?)?;
    if expression.sql != format!("t.{}", quote_ident(&name)) {
        return None;
    }
    Table::existing(relation.oid()).column(&name)
}
