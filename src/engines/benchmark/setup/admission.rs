//! Refuses a benchmark or bracket view that would reveal a value, miss a withdrawal or omit people.
//!
//! The checks read the views that the create call has just stored. They also run before it changes
//! anything, and an objection that existed then is tolerated. So the call of an existing benchmark
//! can always be repeated, as a repair or a migration must, and `status()` reports the problem.

use super::consent_checks;
use super::overlap::{self, ValueColumns};
use super::predecessors;
use crate::attachment::module_script;
use crate::engines::benchmark::brackets::existing;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::error::{self, ErrorReport, benchmark as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{quote_ident, scan};
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Checks whether the forced row-level security of table $1 can hide a row from its owner. It cannot
/// if a permissive policy and all restrictive ones are `USING (true)`. `row_security_active()` would
/// return false, because our switch to an owner suspends forced policies.
const HAS_FORCED_POLICIES: &str = "
SELECT relrowsecurity AND relforcerowsecurity AND NOT (rolsuper OR rolbypassrls) AND (
    SELECT bool_or(polpermissive AND condition = 'true') AND bool_and(polpermissive OR condition = 'true')
    FROM pg_policy, pg_get_expr(polqual, polrelid) AS condition
    WHERE polrelid = c.oid AND polcmd IN ('r', '*') AND condition IS NOT NULL
      AND EXISTS (SELECT FROM unnest(polroles) AS role WHERE pg_has_role(relowner, nullif(role, 0), 'USAGE') IS NOT FALSE)) IS NOT TRUE
FROM pg_class c JOIN pg_roles r ON r.oid = relowner WHERE c.oid = $1";

/// What a create call must know about the benchmark or bracket view that it replaces. All methods
/// must run as its owner, with a pinned search path.
pub struct Admission {
    name: BenchmarkName,
    former: Former,
}

enum Former {
    Absent,
    /// DROP with CASCADE has removed `<name>_source`, so the call is assumed to be a repair.
    Incomplete,
    Present {
        columns: ValueColumns,
        objections: Vec<ErrorReport>,
    },
}

impl Admission {
    pub fn of_benchmark(name: &BenchmarkName) -> Admission {
        let former = match ValueColumns::of_benchmark(name) {
            _ if name.oid("benchmark").is_none() => Former::Absent,
            None => Former::Incomplete,
            Some(columns) => Former::Present {
                objections: against_benchmark(name, name, &columns, &triggers::tables(name)),
                columns,
            },
        };
        let name = name.clone();
        Admission { name, former }
    }

    pub fn of_bracket_view(name: &BenchmarkName) -> Admission {
        let former = match name.oid("").and_then(ValueColumns::of_bracket_view) {
            None => Former::Absent,
            Some(columns) => Former::Present {
                objections: against_bracket_view(name, &columns),
                columns,
            },
        };
        let name = name.clone();
        Admission { name, former }
    }

    /// Checks the benchmark `created`, which has triggers on `watched`. For a dry run, that is the
    /// temporary copy. A benchmark that takes over a column from another one starts a cooldown.
    pub fn admit_benchmark(&self, created: &BenchmarkName, watched: &[Oid]) {
        let columns = ValueColumns::of_benchmark(created).unwrap_or_default();
        let former_columns = match &self.former {
            Former::Absent => None,
            Former::Incomplete => return,
            Former::Present { columns, .. } => Some(columns),
        };
        // A module's script also runs to repair or to update the module.
        if !module_script::is_running() {
            self.refuse_new(against_benchmark(created, &self.name, &columns, watched));
        }

        let taken_over = predecessors::find(&self.name, &columns, former_columns);
        if *created != self.name {
            if taken_over.is_some() {
                errors::would_start_cooldown(&self.name.view()).report(PgLogLevel::WARNING);
            }
            return;
        }
        if let Some(former) = former_columns {
            predecessors::remember_replaced(created, former, &columns);
        }
        if let Some(predecessors) = taken_over {
            predecessors.start_cooldown(created);
        }
    }

    /// Refuses a new dimension or series in which `Oslo` equals `oslo`. Each spelling would get a row
    /// that describes only a part of the city.
    pub fn admit_case_insensitive(&self, column: &str) {
        let report = errors::case_insensitive_dimension(&quote_ident(column));
        let has_lost_view = self.name.oid("").is_none() && !matches!(self.former, Former::Absent);
        if !self.name.has_column("", column) && !has_lost_view && !module_script::is_running() {
            error::raise(report);
        }
        report.report(PgLogLevel::WARNING);
    }

    pub fn admit_bracket_view(&self) {
        let name = &self.name;
        let columns = ValueColumns::of_bracket_view(name.required("")).unwrap_or_default();
        self.refuse_new(against_bracket_view(name, &columns));
    }

    fn refuse_new(&self, objections: Vec<ErrorReport>) {
        let tolerated: &[ErrorReport] = match &self.former {
            Former::Present { objections, .. } => objections,
            Former::Absent | Former::Incomplete => &[],
        };
        for objection in objections {
            if !tolerated
                .iter()
                .any(|one| one.message() == objection.message())
            {
                error::raise(objection);
            }
        }
    }
}

/// Returns the objections to the benchmark `checked`, in whose messages it is called `name`.
fn against_benchmark(
    checked: &BenchmarkName,
    name: &BenchmarkName,
    columns: &ValueColumns,
    watched: &[Oid],
) -> Vec<ErrorReport> {
    let view = name.view();
    let mut objections = Vec::new();
    if let Some(consent) = checked.consent() {
        objections.extend(consent_checks::unwatched_table(checked, &consent));
    }

    for table in watched
        .iter()
        .filter(|table| !lookup::is_partitioned(**table))
    {
        let mut children = scan::with_descendants(*table).into_iter();
        if children.any(|child| !watched.contains(&child)) {
            let table = RelationName::of(*table).unwrap_or_default().to_string();
            objections.push(errors::inheritance_children(&view, &table));
        }
    }

    for other in overlap::publishers_of(columns) {
        if other != view && other != checked.view() {
            objections.push(errors::same_column(&view, &other));
        }
    }
    objections
}

fn against_bracket_view(name: &BenchmarkName, columns: &ValueColumns) -> Vec<ErrorReport> {
    let view = name.view();
    let mut objections = Vec::from_iter(forced_policies(name.required("")));
    for other in overlap::publishers_of(columns) {
        if other != view {
            objections.push(errors::same_column(&view, &other));
        }
    }
    // A plain view has nowhere to store a cooldown.
    if let Some(predecessors) = predecessors::find(name, columns, None) {
        objections.push(errors::recently_published(&view, &predecessors.table));
    }
    objections
}

/// Returns an error if policies can hide people from the bracket view `view`. That cannot happen to
/// a benchmark, which reads its owner's tables with forced policies suspended.
pub fn forced_policies(view: Oid) -> Option<ErrorReport> {
    let table = existing::table_of(view)?.oid;
    let [view_name, table_name] = [RelationName::of(view)?, RelationName::of(table)?];
    query::is_true(HAS_FORCED_POLICIES, &[table.into()])
        .then(|| errors::forced_policies(&view_name.to_string(), &table_name.to_string()))
}
