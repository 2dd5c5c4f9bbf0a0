//! Finds columns with a rule that were dropped and added again.

use super::spec::ValueRules;
use crate::attachment::lapse::Lapse;
use crate::attachment::store::{self, Attachment};
use crate::pg::catalog::{self, lookup};

pub fn columns() -> Vec<Lapse> {
    store::all::<ValueRules>()
        .iter()
        .filter_map(lapse)
        .collect()
}

fn lapse(attachment: &Attachment) -> Option<Lapse> {
    let (table, spec) = (&attachment.table, attachment.typed::<ValueRules>()?);
    let mut back = spec.dropped.clone();
    back.retain(|name| {
        lookup::column_number(table.oid, name).is_some() && !spec.columns.contains_key(name)
    });
    let is_callers = catalog::has_privileges_of(catalog::current_user(), table.owner);
    (is_callers && !back.is_empty()).then(|| Lapse {
        object: table.name.to_string(),
        detail: format!(
            "dropped and added again, so they accept any value: {}",
            back.join(", ")
        ),
        hint: format!("Call create_value_rules({}, …) again.", table.literal()),
    })
}
