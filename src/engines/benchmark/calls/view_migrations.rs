//! Keeps the triggers of a benchmark in line with its view. CREATE OR REPLACE VIEW can make the view
//! read other tables, and dropping a foreign key can let a joined row vanish unnoticed.

use super::refresh::refresh;
use crate::attachment::problem::{ProblemCollector, ProblemLevel};
use crate::engines::benchmark::changes::report;
use crate::engines::benchmark::objects::consent;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::engines::benchmark::over_view::PersonView;
use crate::engines::benchmark::over_view::plan::WatchPlan;
use crate::engines::benchmark::setup::{transition, view_checks};
use crate::error::{self, ErrorReport, benchmark as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::transaction::savepoint_list::SavepointList;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{self, rewrite};
use crate::pg::{query, writer};
use pgrx::pg_sys::Oid;

/// The tables `<name>_withdrawn` of the benchmarks that a replaced view has left unsafe. Unlike a
/// benchmark's name, an OID survives the renaming of its schema.
static OUTDATED: SavepointList<Oid> = SavepointList::empty();

/// Adds the reasons why the view is no longer safe to publish.
pub fn find_problems(name: &BenchmarkName, target: &PersonView, check: &mut ProblemCollector) {
    consent::check_view(check, &target.view);
    let plan = match WatchPlan::without_index(target, check.without_index) {
        Ok(plan) => plan,
        // `pg_restore --clean` drops the foreign keys before the triggers, and adds them last.
        Err(refusal) if writer::is_restore(target.view.owner) => {
            let message = refusal.message().to_owned();
            return check.add_message(message, ProblemLevel::MissingOrDisabled);
        }
        Err(refusal) => return check.refuse(*refusal),
    };

    // A restore creates the triggers table by table, so their absence rejects no migration.
    for one in plan.unreported(|table| triggers::ties_in(table, name)) {
        if one.can_withdraw {
            let error = errors::view_needs_triggers(&name.view(), &one.table.name.to_string());
            check.add_message(error.message().to_owned(), ProblemLevel::MissingOrDisabled);
        }
    }
}

/// Runs after CREATE OR REPLACE VIEW of `replaced`, and refreshes the benchmark if it reads that
/// view. If the new query is unsafe with the existing triggers, hides the benchmark instead, and
/// fails the commit unless the transaction has corrected that.
pub fn follow_replaced_view(name: &BenchmarkName, replaced: Oid) {
    let Some(target) = PersonView::of(name) else {
        return;
    };
    // Do nothing during a restore. pg_dump writes a view that groups by a primary key as a
    // placeholder, and a later CREATE OR REPLACE VIEW. That statement can run when only some tables
    // have their triggers, and the view would be refused for the missing ones.
    if !rewrite::relations_of_view(target.view.oid).contains(&replaced)
        || writer::is_restore(target.view.owner)
    {
        return;
    }

    // CREATE OR REPLACE VIEW resets `security_invoker`, and the migration's next statement may set it
    // again. A missing option hides no withdrawal, so it only fails the commit.
    let is_safe = objection(name, &target).is_none();
    name.owner_switch().run(|| {
        if is_safe && let Ok(plan) = WatchPlan::of(&target) {
            transition::require_latest_people(name);
            view_checks::warn_of_whole_reads(name, &plan);
        }
        if !is_safe || !refresh(&name.view(), true) {
            query::execute(&name.sql(report::HIDE_EVERYBODY), &[]);
        }
    });
    if !is_safe || consent::open_view(&target.view).is_some() {
        OUTDATED.push(name.required("withdrawn"));
        transaction::before_commit(refuse_outdated);
    }
}

fn refuse_outdated() {
    for withdrawn in OUTDATED.take() {
        if let Some(name) = BenchmarkName::of_table(withdrawn, "withdrawn")
            && let Some(target) = PersonView::of(&name)
        {
            if let Some((error, _)) = consent::open_view(&target.view) {
                error::raise(error);
            }
            if let Some(error) = objection(&name, &target) {
                error::raise(error);
            }
        }
    }
}

/// Returns the error of a create call for this view's query and owners, or the one that asks for such
/// a call because the view needs other triggers.
fn objection(name: &BenchmarkName, target: &PersonView) -> Option<ErrorReport> {
    if let Some(refusal) = consent::other_owners(&target.view).into_iter().next() {
        return Some(refusal);
    }
    let needed = match WatchPlan::of(target) {
        Ok(plan) => plan.triggers(),
        Err(refusal) => return Some(*refusal),
    };

    let watched = triggers::tables(name).into_iter();
    for table in needed.keys().map(|oid| Oid::from(*oid)).chain(watched) {
        if needed.get(&table.to_u32()) != Some(&triggers::ties_in(table, name)) {
            let table = RelationName::of(table).unwrap_or_default().to_string();
            return Some(errors::view_needs_triggers(&name.view(), &table));
        }
    }

    let search = || attempt_unless_locked(|| target.has_repeated_people());
    (name.owner_switch().run(search) == Ok(true)).then(|| target.repeated_people_error())
}
