//! Brings the remembered rules up to date with a statement. [`super::renames`] does so for the names of tables.

use super::scope::DdlScope;
use crate::attachment::store::Attachment;
use crate::attachment::table::Table;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::trees::ddl_command::{DdlCommand, DdlTarget};

/// `before` is the attachment before the statement. The parts that CASCADE has removed stay remembered.
pub fn follow(before: &Attachment, command: &DdlCommand) {
    let Some(now) = before.reload() else {
        return;
    };
    let former_parts = before.detachable_parts();
    let parts = now.detachable_parts();
    if former_parts.len() != parts.len() {
        return;
    }
    for (former, part) in former_parts.iter().zip(parts) {
        record_renamed_column(former, &part, command);
        let marked = part.spec.marked_columns();
        for column in former.spec.marked_columns() {
            // In the middle of a swap, the replaced column loses its mark and stays.
            if !marked.contains(&column) && part.table.column(column).is_none() {
                former
                    .rule_key()
                    .record_former_column(&former.table.name, column);
            }
        }
        if former.spec.text() != part.spec.text() {
            former.rule_key().rewrite(&*part.spec);
        }
    }
}

/// A later transaction may give the column's former name to its replacement.
fn record_renamed_column(former: &Attachment, part: &Attachment, command: &DdlCommand) {
    if let Some([old_name, new_name]) = &command.renamed_column
        && let Some(DdlTarget::Relation(table)) = command.targets.first()
        && let Some(table_name) = RelationName::of(*table)
        && let Some(number) = lookup::column_number(*table, new_name)
        && part.uses_column(*table, number)
    {
        former
            .rule_key()
            .record_former_column(&table_name, old_name);
    }
}

/// A view goes on reading a renamed relation when a later transaction gives the former name to its replacement.
pub fn record_renamed_source(former: &Table, now: &Table) {
    for reader in DdlScope::around(vec![now.oid]).attachments {
        if reader.sources().contains(&now.oid) {
            reader
                .rule_key()
                .record_renamed_source(&former.name, &now.name);
        }
    }
}
