//! The event triggers that keep features working through schema migrations, or reject a migration
//! before it commits.
//!
//! Each feature configured on a table (an attachment) stores table and column names in its trigger
//! arguments. [`migration`] keeps them valid in three steps:
//!
//! 1. Before a DDL statement, [`scope`] finds the attachments that it can affect, using the index
//!    in [`mentions`], and [`locks`] locks their tables. A [`watch`] for each records the objects to
//!    which its names refer.
//! 2. After the statement, the watch writes the new names back, adds triggers to new partitions,
//!    and has stored values corrected. [`dropped_tables`] handles CASCADE.
//! 3. Before the commit, an error is raised if the transaction has left an attachment broken.
//!
//! These steps access a feature only through its [`crate::attachment::feature::FeatureSpec`].
//! [`renames`] and [`stored_rule_updates`] also record previous names, so that `status()` can
//! detect a table or column swap that spans several transactions.

mod dropped_tables;
mod locks;
mod mentions;
mod migration;
mod options;
mod renames;
mod scope;
mod source_view;
mod stored_rule_updates;
mod trigger_switches;
mod watch;

use crate::attachment::store::{self};
use crate::attachment::table::Table;
use crate::attachment::{cause, listing, lost_rules, trigger};
use crate::engines;
use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::catalog::invalidation;
use crate::pg::catalog::{self};
use crate::pg::query::Snapshot;
use crate::pg::trees::ddl_command::DdlEvent;
use crate::pg::trees::trigger_command;
use crate::settings;
use pgrx::prelude::*;
use scope::DdlScope;

#[pg_extern(
    sql = "CREATE FUNCTION before_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn before_ddl(call: pg_sys::FunctionCallInfo) {
    let _snapshot = Snapshot::PerQuery.enter();
    let Some(event) = DdlEvent::of(&call) else {
        return;
    };

    if event.may_change_writes() && settings::follows_ddl() {
        engines::apply_waiting_writes();
    }
    migration::start(&event);
    trigger_switches::start(&event);
    engines::before_statement(&event);
    renames::start(&event);
}

#[pg_extern(
    sql = "CREATE FUNCTION after_ddl() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn after_ddl(call: pg_sys::FunctionCallInfo) {
    let _snapshot = Snapshot::PerQuery.enter();
    let Some(event) = DdlEvent::of(&call) else {
        return;
    };

    // `before_ddl` does not fire for CREATE VIEW, so there is no recorded state to compare with.
    // Only the view's new definition is checked.
    if event.creates_view() {
        return migration::end_create_view(&event);
    }

    if let Some(table) = trigger_command::table_of_named_trigger(&event) {
        return engines::follow_named_trigger(table);
    }

    if event.may_change_a_type() {
        invalidation::announce_changed_type();
    }
    catalog::emptied_tables::note(&event);
    migration::end(&event);
    engines::after_statement(&event);
    renames::end(&event);
}

#[pg_extern(stable, parallel_unsafe)]
fn attachments(
    table: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(engine, &'static str),
        name!(name, Option<String>),
        name!(undo, String),
        name!(problem, Option<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let listed = match table {
        None => engines::list_attachments(),
        Some(table) => {
            let (_, unreadable) = store::group(&engines::all(), trigger::on(&[table.oid()]));
            listing::of(DdlScope::around(vec![table.oid()]).parts(), unreadable)
        }
    };

    let rows = listed.into_iter().map(|one| {
        (
            one.table,
            one.engine,
            one.name,
            one.detach_call,
            cause::describe_all(&one.causes),
        )
    });
    TableIterator::new(rows.collect::<Vec<_>>())
}

#[pg_extern]
fn forget_rules(target: Option<Regclass>) -> i64 {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = catalog::open(required(target, "target").oid());
    catalog::require_owner(&target);
    lost_rules::forget(&engines::all(), &Table::existing(target.oid()))
}

extension_sql_file!(
    "../../sql/extension/ddl.sql",
    name = "event_triggers",
    requires = [before_ddl, after_ddl, attachments, forget_rules]
);
