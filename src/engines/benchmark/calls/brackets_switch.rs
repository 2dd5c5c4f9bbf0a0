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

use crate::engines::benchmark::brackets::option;
use crate::engines::benchmark::brackets::source::SourceBrackets;
use crate::engines::benchmark::brackets::unread;
use crate::engines::benchmark::changes::{cooldown, queue};
use crate::engines::benchmark::objects::layout::Layout;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::setup::definition;
use crate::error::{self, brackets as errors};
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// The key of a marker row in `<name>_memory`, the table of cooldowns. The marker means that the
/// cooldown for everybody was caused only by resetting the option, so setting the option again may
/// end it. Both rows have the same `rests_until`.
const AFTER_BRACKETS: &str = "'00000000-0000-0000-0000-000000000001'::uuid";

/// Inserts the marker [`AFTER_BRACKETS`], unless a cooldown for everybody is already in effect for
/// another reason, such as `note_lost_commits()`. It must run before the reset starts its own
/// cooldown for everybody, or it would find that one.
const MARK_COOLDOWN: &str = "
DELETE FROM <memory> WHERE person = <after_brackets>;
INSERT INTO <memory> SELECT <after_brackets>, now() + <cooldown>
WHERE NOT EXISTS (SELECT FROM <memory> WHERE person = <everybody> AND rests_until > now())";

/// Ends the cooldown for everybody if it has the marker [`AFTER_BRACKETS`]. A refresh may have
/// copied that cooldown to people's rows in `<name>_people`, so those rows are deleted too. The
/// cooldowns that individual people had before remain in `<name>_memory`.
const END_MARKED_COOLDOWN: &str = "
WITH mark AS (DELETE FROM <memory> WHERE person = <after_brackets> RETURNING rests_until),
ended AS (DELETE FROM <memory> WHERE person = <everybody> AND rests_until = (TABLE mark) RETURNING rests_until)
DELETE FROM <people> WHERE block IS NULL AND rests_until = (TABLE ended)";

/// Deletes the people of an [`unread`] benchmark, so that suppressing its blocks starts no
/// cooldown. If the transaction has repeated the create call, that call may have started cooldowns
/// for the members of these unpublished blocks, and they are deleted too.
const DISCARD_UNREAD: &str = "
DELETE FROM <people> WHERE true;
DELETE FROM <memory> WHERE person <> <everybody>";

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
        query::execute_ddl(&name.sql(sql::WAIT_FOR_REFRESH));
        option::store_copy(&name, edges.as_deref());
        let Some(edges) = &edges else {
            return switch_to_blocks(&name);
        };

        option::require_fit(&name, edges);
        if former.is_some() {
            error::benchmark::changed_edges(&name.view()).report(PgLogLevel::WARNING);
        } else {
            switch_to_brackets(&name);
        }
        if SourceBrackets::of(&name, edges).is_inaccurate() {
            errors::inaccurate(&name.view()).report(PgLogLevel::WARNING);
        }
    });
}

fn switch_to_brackets(name: &BenchmarkName) {
    execute_with_mark(name, END_MARKED_COOLDOWN);
    if unread::contains(name) {
        query::execute_ddl(&name.sql(DISCARD_UNREAD));
    }
    cooldown::suppress_all_blocks(name);
    if name.layout() >= Layout::V0_4 {
        query::execute_ddl(&name.sql("UPDATE <benchmark> SET ambiguous_people = 0 WHERE one"));
    }
    if cooldown::is_remembered(name) {
        errors::switched_on(&name.view()).report(PgLogLevel::NOTICE);
    }
}

fn switch_to_blocks(name: &BenchmarkName) {
    // There are no blocks, but this also makes the next refresh read the whole source.
    cooldown::suppress_all_blocks(name);
    execute_with_mark(name, MARK_COOLDOWN);
    cooldown::start_for_everybody(name);
    errors::switched_off(&name.view()).report(PgLogLevel::NOTICE);
}

fn execute_with_mark(name: &BenchmarkName, statement: &str) {
    let statement = fill_placeholder(statement, "after_brackets", AFTER_BRACKETS);
    query::execute_ddl(&name.sql(&statement));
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
