//! Updates `community_state.rule` after a DDL statement. [`super::renames`] updates its table
//! names.
//!
//! That table has a copy of each feature's definition, with the previous names of its columns. If a
//! later transaction adds a column with such a name, and the feature does not cover it, `status()`
//! reports `rule_lost`. Features on temporary tables and on those of modules have no such copy.

use super::scope::DdlScope;
use crate::attachment::store::Attachment;
use crate::attachment::table::Table;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::trees::ddl_command::{DdlCommand, DdlTarget};

/// Stores a feature's new trigger argument and previous column names. `before` is its state before
/// the statement. If CASCADE has removed one of a table's rollups, nothing is stored or deleted, so
/// that the loss can still be reported.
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
            // Record a name that `marked_columns` no longer returns, as after renaming a column
            // with a property such as being immutable. In a swap, `old_id` can lose the property to
            // a new `user_id` but still exist. Do not record `old_id` then, or `rule_lost` would
            // report that column.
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

/// If the statement renamed a column that the feature uses, records its previous name, which a
/// later transaction may give to a replacement.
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

/// Records the previous name of a table or view for each benchmark that reads it. The benchmark
/// keeps reading the renamed relation, even if a later transaction gives the name to a replacement.
pub fn record_renamed_source(former: &Table, now: &Table) {
    for reader in DdlScope::around(vec![now.oid]).attachments {
        if reader.sources().contains(&now.oid) {
            reader
                .rule_key()
                .record_renamed_source(&former.name, &now.name);
        }
    }
}
