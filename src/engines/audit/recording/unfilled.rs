//! Finds the columns of an audit log that a table's recording (its audit triggers) does not fill.
//!
//! If `tenant_id` is added to a log, a policy on it may show a tenant each entry in which that
//! column is filled. So only the owner may decide to fill it for a table, and no hint does.

use crate::attachment::table::Table;
use crate::engines::audit::log::{Log, OpenLog, insert_columns};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Mapping, Recording};
use crate::pg::catalog;

pub fn open_log(table: &Table, recording: &Recording) -> Option<OpenLog> {
    let name = table.name_in_schema(&recording.schema, &recording.log);
    Log::look_up(name.find()?).ok()
}

/// Returns the log columns that stay NULL although a new recording would copy them from the row,
/// such as a `tenant_id` that was added later. Omits those in `chain_by`, because filling one would
/// move the table's entries to other hash chains.
pub fn unfilled_columns(table: &Table, recording: &Recording, exclude: &[String]) -> Mapping {
    let Some(log) = open_log(table, recording) else {
        return Mapping::new();
    };
    let mut unfilled = insert_columns::by_column_names(&catalog::open(table.oid), &log, exclude);
    unfilled.retain(|column, source| {
        matches!(source, Source::Row(_))
            && !recording.mapping.contains_key(column)
            && !log.spec.chain_by.contains(column)
            && catalog::columns::named(log.table, column).is_some_and(|one| !one.fills_itself())
    });
    unfilled
}
