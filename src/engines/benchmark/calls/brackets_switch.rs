//! Switches a benchmark between blocks and brackets, with its option `brackets`. A *block* is a
//! fixed set of at least k people who are published and suppressed together.
//!
//! Nobody may be published both ways within 30 days, because a reader could use people's brackets
//! to narrow down their values in a block's sum.
//!
//! - Setting the option suppresses all blocks. Brackets exclude their members for the *cooldown*,
//!   unless the benchmark is still [`unread`].
//! - Resetting it starts a cooldown for everybody, because nothing records whom the brackets have
//!   included. Setting it again ends that cooldown, since those people were published in brackets.
//!   Edges that split those brackets start it anew instead.
//!   A benchmark in which nobody consents yet needs no cooldown.

use crate::engines::benchmark::brackets::{option, unread};
use crate::engines::benchmark::changes::cooldown::{self, CooldownCause};
use crate::engines::benchmark::changes::queue;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::setup::definition;
use crate::error::brackets as errors;
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Deletes the people of an [`unread`] benchmark, so that suppressing its blocks starts no
/// cooldown. If the transaction has repeated the create call, that call may have started cooldowns
/// for the members of these unpublished blocks, and they are deleted too.
const DISCARD_UNREAD: &str = "
DELETE FROM <people> WHERE true;
DELETE FROM <memory> WHERE <is_personal>";

const DISCARD_REPORTS: &str = "
DELETE FROM <queue> WHERE true;
DELETE FROM <withdrawn> WHERE true;
DELETE FROM <memory> WHERE rests_until <= now()";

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
            (Some(edges), Some(_)) => option::admit(&name, edges, former),
            (Some(edges), None) => switch_to_brackets(&name, edges),
            (None, Some(former)) => switch_to_blocks(&name, former),
            (None, None) => (),
        }
    });
}

fn switch_to_brackets(name: &BenchmarkName, edges: &str) {
    if cooldown::has_cause(name, CooldownCause::Brackets) && option::splits_published(name, edges) {
        cooldown::start_for_everybody(name);
    }
    let had_brackets = cooldown::end_for_everybody(name, CooldownCause::Brackets);
    option::admit(name, edges, had_brackets.then_some(edges));
    if unread::contains(name) {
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
    // There are no blocks, but this also makes the next refresh read the whole source.
    cooldown::suppress_all_blocks(name);
    if option::may_have_published(name) {
        option::remember(name, former);
        cooldown::start_until(name, None, Some(CooldownCause::Brackets));
        errors::switched_off(&name.view()).report(PgLogLevel::NOTICE);
    }
}

/// Refreshes a benchmark with brackets, which stores nothing about people but their cooldowns. The
/// caller must have locked the row of `<name>_benchmark`.
pub fn refresh(name: &BenchmarkName) {
    queue::flush();
    query::execute_ddl(&name.sql(DISCARD_REPORTS));
    // `DISCARD_REPORTS` has also deleted the row of `<name>_withdrawn` that hides the benchmark
    // while its view raises errors. Read the view, so that the refresh fails if it is still broken.
    if PersonView::of(name).is_some() {
        query::execute_ddl(&name.sql(failure::READ_SOURCE));
    }
    query::execute_ddl(&name.sql(sql::FINISH));
}
