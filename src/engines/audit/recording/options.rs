//! The option `record` of an audited table: whether an UPDATE logs whole rows (`rows`) or only the
//! key and the changed columns (`changes`). The value is copied into the audit triggers' argument,
//! so that partitions and the log's readers have it.

use super::description;
use crate::attachment::feature::FeatureSpec;
use crate::attachment::options::{self, OptionDefinition};
use crate::attachment::store;
use crate::engines::audit::log::table_name;
use crate::engines::audit::spec::Recording;
use crate::error;
use pgrx::pg_sys::Oid;

const RECORD: &str = "record";

pub const OPTIONS: [OptionDefinition; 1] = [OptionDefinition {
    name: RECORD,
    accepts: "rows or changes",
    default: Some("rows"),
    description: "The content of an audited table's UPDATE entries: both whole rows, or the key and the columns that changed.",
    applies: |table| !store::on(&[Recording::engine()], &[table]).is_empty(),
    parse: |text| {
        Some(text.trim().to_ascii_lowercase()).filter(|text| text == "rows" || text == "changes")
    },
    changed: |table, _| switch(table),
}];

pub fn changes_only(table: Oid) -> bool {
    options::stored(table, RECORD).as_deref() == Some("changes")
}

/// Sets `record = changes` before a table's audit triggers are created. Setting it afterwards would
/// replace the triggers, and record a change of the option in the log.
pub fn preset_changes_only(table: Oid) {
    options::store_without_hook(table, RECORD, Some("changes".to_owned()));
}

fn switch(table: Oid) {
    let changes_only = changes_only(table);
    let Some(before) =
        store::read::<Recording>(table).filter(|before| before.changes_only != changes_only)
    else {
        return;
    };

    // Refuse while an audit trigger is disabled or missing. Storing the new value recreates the
    // triggers, which would silently enable them.
    if !super::is_on(table) {
        error::raise(error::audit::switch_while_off(&table_name(table)));
    }

    description::with_change_notes(table, || {
        store::write(
            table,
            &Recording {
                changes_only,
                ..before
            },
        )
    });
}
