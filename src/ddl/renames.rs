//! Reports renamed tables and views to `community_state.rule` and to the features.
//!
//! This also covers tables without triggers of the extension. For example, a table that is no
//! longer audited still has log entries under its previous name. A bracket view has no trigger
//! either, so its renamed columns and its DROP VIEW are reported from here. So is a DROP that takes
//! the tables of a benchmark with it.

use super::stored_rule_updates;
use crate::attachment::stored_rules;
use crate::attachment::table::Table;
use crate::engines::audit::tables::stopped;
use crate::engines::benchmark::brackets::migrations as bracket_views;
use crate::engines::benchmark::setup::predecessors;
use crate::pg::catalog::lookup;
use crate::pg::trees::ddl_command::{DdlAction, DdlEvent};
use crate::{engines, settings};
use std::cell::RefCell;
use std::collections::HashMap;

backend_state! {
    /// For each running RENAME or SET SCHEMA, by [`DdlEvent::id`], its tables and views with their
    /// previous names. Statements can be nested: moving `audit_log` also moves `audit_log_seal`.
    static BEFORE: RefCell<HashMap<usize, Vec<Table>>> = RefCell::default();
}

pub fn start(event: &DdlEvent) {
    // Discard the entry that a failed statement with the same id may have left.
    take(event);
    if !settings::follows_ddl() {
        return;
    }
    let Some(command) = event.command() else {
        return;
    };
    bracket_views::forget_dropped(&command);
    predecessors::remember_before_drop(&command);
    if command.action != DdlAction::Rename {
        return;
    }

    let tables = command
        .relations()
        .filter(|relation| lookup::is_table(*relation) || lookup::is_view(*relation))
        .filter_map(Table::of);
    let tables = tables.collect();
    BEFORE.with_borrow_mut(|before| before.insert(event.id(), tables));
}

pub fn end(event: &DdlEvent) {
    let before = take(event);
    if !before.is_empty()
        && let Some(command) = event.command()
    {
        bracket_views::follow_column_rename(&command);
        stopped::follow_column_rename(&command);
    }

    let renamed = before.into_iter().filter_map(|former| {
        let now = Table::of(former.oid).filter(|now| now.name != former.name)?;
        Some([former, now])
    });
    let (renamed, views): (Vec<_>, Vec<_>) =
        renamed.partition(|[_, now]| lookup::is_table(now.oid));
    for [former, now] in &views {
        bracket_views::follow_view_rename(former, now);
    }
    for [former, now] in &renamed {
        bracket_views::prepare_table_rename(former);
        stored_rules::follow_rename(&former.name, &now.name);
    }

    // A benchmark keeps reading a renamed source, so record the previous name in case another
    // relation takes it. Skip that if several relations were renamed: their whole schema was
    // renamed then, which is assumed to contain their benchmarks too.
    if let ([[former, now]], []) | ([], [[former, now]]) = (&renamed[..], &views[..]) {
        stored_rule_updates::record_renamed_source(former, now);
    }
    if !renamed.is_empty() {
        engines::follow_renames(renamed);
    }
}

fn take(event: &DdlEvent) -> Vec<Table> {
    let before = BEFORE.with_borrow_mut(|before| before.remove(&event.id()));
    before.unwrap_or_default()
}
