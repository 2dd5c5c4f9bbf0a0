//! Switches a benchmark between blocks and brackets, with its option `brackets`.
//!
//! Nobody may be published both ways within 30 days, because a reader could use people's brackets
//! to narrow down their values in a block's sum.
//!
//! - Setting the option suppresses all blocks. Brackets exclude their members for the cooldown,
//!   unless the benchmark is still [`unread`].
//! - Resetting it starts a cooldown for everybody, because nothing records whom the brackets have
//!   included. Setting it again ends that cooldown, since those people were published in brackets.
//!   Edges that split those brackets start it anew instead.
//!   A benchmark in which nobody consents yet needs no cooldown.

use crate::engines::benchmark::brackets::{option, stored, unread};
use crate::engines::benchmark::changes::cooldown::{self, CooldownCause};
use crate::engines::benchmark::changes::queue;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options::period;
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::setup::{definition, transition};
use crate::error::{self, brackets as errors};
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Deletes the people of an [`unread`] benchmark, so that suppressing its blocks starts no
/// cooldown. If the transaction has repeated the create call, that call may have started cooldowns
/// for the members of these unpublished blocks, and they are deleted too.
const DISCARD_UNREAD: &str = "
DELETE FROM <people> WHERE true;
DELETE FROM <memory> WHERE <is_personal>";

/// Applies a change of the option.
pub fn switch(view: Oid, former: Option<&str>) {
    let Some(name) = BenchmarkName::of_view(view) else {
        return;
    };
    let edges = option::value(&name);
    // A create call that has replaced the view sets its options again, which changes nothing.
    if former.is_none() && edges == option::copy(&name) {
        return;
    }

    name.owner_switch().run(|| {
        definition::restore(&name);
        layout::lock_out_refreshes(&name);
        option::store_copy(&name, edges.as_deref());
        match (&edges, former) {
            (Some(edges), Some(_)) => {
                option::admit(&name, edges, former);
                // This deletes the stored brackets, and makes the next refresh read everybody.
                cooldown::suppress_all_blocks(&name);
            }
            (Some(edges), None) => switch_to_brackets(&name, edges),
            (None, Some(former)) => switch_to_blocks(&name, former),
            (None, None) => (),
        }
    });
}

fn switch_to_brackets(name: &BenchmarkName, edges: &str) {
    // A reset that is taken back during its cooldown must find the same default edges.
    if !cooldown::has_cause(name, CooldownCause::Brackets) {
        option::choose_default_edges(name);
    } else if option::splits_published(name, edges) {
        cooldown::start_for_everybody(name);
    }
    let had_brackets = cooldown::end_for_everybody(name, CooldownCause::Brackets);
    option::admit(name, edges, had_brackets.then_some(edges));
    if unread::contains(name) {
        transition::require_latest_people(name);
        query::execute_ddl(&name.sql(DISCARD_UNREAD));
    }
    cooldown::suppress_all_blocks(name);
    query::execute_ddl(&name.sql("UPDATE <benchmark> SET ambiguous_people = 0 WHERE one"));
    if layout::is_current(name) {
        query::execute_ddl(&name.sql("UPDATE <benchmark> SET exclusions = NULL WHERE one"));
    }
    if cooldown::is_remembered(name) {
        errors::switched_on(&name.view()).report(PgLogLevel::NOTICE);
    }
}

fn switch_to_blocks(name: &BenchmarkName, former: &str) {
    if period(name).is_some() {
        error::raise(errors::period_needs_brackets(&name.view()));
    }
    // There are no blocks, but this also deletes the stored brackets.
    cooldown::suppress_all_blocks(name);
    if option::may_have_published(name) {
        option::remember(name, former);
        cooldown::start_until(name, None, Some(CooldownCause::Brackets));
        errors::switched_off(&name.view()).report(PgLogLevel::NOTICE);
    }
}

/// Refreshes a benchmark whose option has this `value`. The caller must have locked the row of
/// `<name>_benchmark`.
pub fn refresh(name: &BenchmarkName, value: &str, full: bool) {
    queue::flush();
    query::execute_ddl(&name.sql("DELETE FROM <memory> WHERE rests_until <= now()"));
    let is_stored = stored::refresh(name, option::edges(name, value).as_ref(), full);
    // That has also deleted the row of `<name>_withdrawn` that hides the benchmark while its view
    // raises errors. Read the view, so that the refresh fails if it is still broken.
    if !is_stored && PersonView::of(name).is_some() {
        query::execute_ddl(&name.sql(failure::READ_SOURCE));
    }
    query::execute_ddl(&name.sql(sql::FINISH));
}
