//! Refuses a migration that would export a secret. If an export omits `users.password_hash` only
//! because of its name, it would contain that column after a rename to `pw`.

use crate::attachment::feature::FeatureHooks;
use crate::attachment::fix::select;
use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::engines::person::map;
use crate::error::{self, person as errors};
use crate::pg::catalog::columns;
use crate::pg::trees::ddl_command::DdlCommand;
use crate::state::module_tables;
use crate::text::secret::{looks_like_secret_text, looks_secret};

/// Raises 55000 before such a rename. The hint's declarations store the column's exclusion, which
/// then follows the rename.
pub fn refuse(command: &DdlCommand) {
    let Some([old, new]) = &command.renamed_column else {
        return;
    };
    let Some(table) = command.relations().next().and_then(Table::of) else {
        return;
    };
    let columns = columns::all(table.oid);
    let names: Vec<_> = columns.iter().map(|column| column.name.as_str()).collect();
    if looks_secret(new)
        || looks_like_secret_text(new, &names)
        || !table.is_owned_by_caller()
        || !secrets::suspects(table.oid, &[]).contains(old)
        || module_tables::contains(&table.name)
    {
        return;
    }

    let mut calls = Vec::new();
    for link in map::links() {
        if link.table.oid != table.oid || !link.entry.exported {
            continue;
        }
        if link.is_owned() {
            let name = table.name.to_string();
            error::raise(errors::renames_owned_secret(&name, old, new));
        }
        if link.is_default() {
            calls.push(link.call(true));
        } else if link.omitted_columns().contains(old)
            && !link.entry.excluded_columns().contains(old)
        {
            let stored = map::declared(table.oid, &link.column.name);
            calls.extend(stored.and_then(|entry| entry.create_call(&table)));
        }
    }
    if !calls.is_empty() {
        let statements: Vec<_> = calls.iter().map(|call| select(call)).collect();
        let name = table.name.to_string();
        error::raise(errors::renames_secret(
            &name,
            old,
            new,
            &statements.join("; "),
        ));
    }
}
