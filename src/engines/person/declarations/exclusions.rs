//! Keeps a column out of the export until `covers` or `undeclare_personal_data` ends its exclusion.
//!
//! A new declaration inherits the exclusions of earlier ones. A migration must not end one either:
//! if an export omits `users.password_hash` only because of its name, it would contain that column
//! after a rename to `pw`.

use crate::attachment::feature::FeatureHooks;
use crate::attachment::fix::select;
use crate::attachment::table::Table;
use crate::attachment::{secrets, stored_rules};
use crate::engines::person::map;
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::{Entry, Holds, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog::columns;
use crate::pg::trees::ddl_command::DdlCommand;
use crate::state::module_tables;
use crate::text::secret::{looks_like_secret_text, looks_secret};

/// Adds the exclusions of the column's earlier declaration to `entry`, and to an exported one also
/// those of the table's other keys. Declarations on a previous table of the same name count too.
pub fn inherit(table: &Table, entry: &mut Entry) {
    let mut earlier = map::declarations(table.oid);
    let mut stored = stored_rules::definitions::<Entry>(&table.name);
    stored.retain(|old| earlier.iter().all(|present| present.key() != old.key()));
    earlier.extend(stored);

    let exports_table = entry.exported && entry.holds != Holds::Owned;
    earlier.retain(|old| exports_table || old.key() == entry.key());
    for name in earlier.iter().flat_map(Entry::exclusions) {
        entry.exclude(table, name);
    }
}

/// Adds the columns that look like secrets to an exported `entry`, so that a rename cannot reveal
/// them. Those that it names otherwise, as in `covers`, keep their role.
pub fn add_secrets(table: &Table, entry: &mut Entry) {
    if entry.exported && entry.holds != Holds::Owned {
        for name in secrets::suspects(table.oid, &[]) {
            entry.columns.entry(name).or_insert(vec![Role::Secret]);
        }
    }
}

/// Raises 55000 if `api_keys` has lost the name that made its column `key` a secret, and its rows
/// are `owned`. Any other exported table has a declaration, which stores the exclusion.
pub fn refuse_table_rename([former, now]: &[Table; 2]) {
    let is_owned =
        |link: &Link| link.table.oid == now.oid && link.is_owned() && link.entry.exported;
    let key = "key".to_owned();
    if looks_secret(&former.name.relation)
        && now.column(&key).is_some()
        && let Some(link) = map::links().into_iter().find(is_owned)
        && !link.omitted_columns().contains(&key)
        && link.column.name != key
    {
        error::raise(errors::renames_table_of_secret(&former.name.to_string()));
    }
}

/// Raises 55000 before the rename of a secret. The hint's declarations store the column's exclusion, which
/// then follows the rename.
pub fn refuse_column_rename(command: &DdlCommand) {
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
        if link.table.oid != table.oid || !link.entry.exported || link.is_typed() {
            continue;
        }
        if link.is_owned() {
            let name = table.name.to_string();
            error::raise(errors::renames_owned_secret(&name, old, new));
        }
        if link.omitted_columns().contains(old) && !link.entry.excluded_columns().contains(old) {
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
