//! The option of a recording. The arguments of its triggers repeat the value, so that partitions and readers have it.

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
    description: "The content of a recorded table's UPDATE entries: both whole rows, or the key and the columns that changed.",
    applies: |table| !store::on(&[Recording::engine()], &[table]).is_empty(),
    parse: |text| {
        Some(text.trim().to_ascii_lowercase()).filter(|text| text == "rows" || text == "changes")
    },
    changed: |table, _| switch(table),
}];

pub fn changes_only(table: Oid) -> bool {
    options::stored(table, RECORD).as_deref() == Some("changes")
}

/// Sets the option for a recording that is about to start, which spares it the note of a switch.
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
    // Writing the triggers would enable them.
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
