//! Updates the stored [`rules`] of bracket views after a rename or DROP VIEW. Rejects a transaction
//! that gives a renamed table's or column's name to a replacement, unless it also repeats
//! `create_bracket_view()`. `status()` reports a swap that spans several transactions.

use super::existing;
use super::rules::{self, FormerName, ViewLoss};
use crate::attachment::stored_rules;
use crate::attachment::table::Table;
use crate::error::{self, ddl as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{scan, view_columns};
use crate::pg::transaction;
use crate::pg::transaction::savepoint_list::SavepointList;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::pg_sys::Oid;

/// Bracket views, each with a name that this transaction has taken from its table or a column.
static VACATED: SavepointList<(Oid, FormerName)> = SavepointList::empty();

/// Forgets the bracket views that a DROP VIEW is about to drop by name. The rule of a view that
/// CASCADE drops stays, so that its loss is reported.
pub fn forget_dropped(command: &DdlCommand) {
    if command.action != DdlAction::Drop {
        return;
    }
    for target in &command.targets {
        if let DdlTarget::Relation(view) = target
            && existing::is_bracket_view(*view)
            && let Some(name) = RelationName::of(*view)
        {
            rules::forget_view(&name);
        }
    }
}

pub fn follow_view_rename(former: &Table, now: &Table) {
    if existing::is_bracket_view(now.oid) {
        // A view that CASCADE has dropped may have had the new name.
        rules::forget_view(&now.name);
        stored_rules::follow_rename(&former.name, &now.name);
    }
}

/// Must run before `stored_rules::follow_rename`, which records the rename in the rules that this
/// adds, as for the views of a schema-only dump.
pub fn prepare_table_rename(former: &Table) {
    for view in views_of(former.oid) {
        rules::store_if_missing(&view, former);
        check_at_commit(view.oid, FormerName::Table(former.name.to_string()));
    }
}

/// Records the previous name of a renamed column for each bracket view that reads it.
pub fn follow_column_rename(command: &DdlCommand) {
    let (Some([old_name, new_name]), [DdlTarget::Relation(target)]) =
        (&command.renamed_column, &command.targets[..])
    else {
        return;
    };

    // The statement has also renamed the column in partitions and inheritance children.
    let tables = scan::with_descendants(*target);
    for view in existing::views(Some(&tables)) {
        let Some(table) = existing::table_of(view.oid).filter(|one| tables.contains(&one.oid))
        else {
            continue;
        };
        let number = lookup::column_number(table.oid, new_name);
        let mut read = view_columns::of(view.oid).into_iter();
        if read.any(|column| column.relation == table.oid && Some(column.number) == number) {
            rules::store_if_missing(&view, &table);
            rules::key(&view.name, &table.name).record_former_column(&table.name, old_name);
            check_at_commit(view.oid, FormerName::Column(old_name.clone()));
        }
    }
}

fn views_of(table: Oid) -> Vec<Table> {
    let mut views = existing::views(Some(&[table]));
    views.retain(|view| existing::table_of(view.oid).is_some_and(|own| own.oid == table));
    views
}

fn check_at_commit(view: Oid, name: FormerName) {
    VACATED.push((view, name));
    transaction::before_commit(refuse_swaps);
}

/// Decides by the stored rules, which reflect a repeated create call. A loss that an earlier
/// transaction caused rejects no migration.
fn refuse_swaps() {
    for (view, name) in VACATED.take() {
        let Some(rule) = RelationName::of(view).and_then(|view| rules::of_view(&view)) else {
            continue;
        };
        for ViewLoss { table, replaced } in rules::losses(&rule) {
            if replaced.as_ref() == Some(&name) {
                let view = &rule.key.partner;
                let problem = format!(
                    "it still reads the former {}, unless the same transaction repeats its create call",
                    name.title(&table)
                );
                let title = format!("bracket view {view}");
                error::raise(errors::breaks(
                    &title,
                    &problem,
                    &format!("DROP VIEW {view}"),
                ));
            }
        }
    }
}
