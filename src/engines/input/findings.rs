//! The health check for columns that lost their value rule, because they were dropped under a
//! release before 0.14.0, and added again.

use super::spec::ValueRules;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::store::{self, Attachment};
use crate::pg::catalog::{self, lookup};

pub fn columns() -> Vec<Finding> {
    store::all::<ValueRules>()
        .iter()
        .filter_map(finding)
        .collect()
}

fn finding(attachment: &Attachment) -> Option<Finding> {
    let table = &attachment.table;
    let spec = attachment.typed::<ValueRules>()?;
    let mut recreated = spec.dropped.clone();
    recreated.retain(|name| {
        lookup::column_number(table.oid, name).is_some() && !spec.columns.contains_key(name)
    });
    let is_owner = catalog::has_privileges_of(catalog::current_user(), table.owner);
    if !is_owner || recreated.is_empty() {
        return None;
    }

    let detail = format!(
        "dropped and added again, so they accept any value: {}",
        recreated.join(", ")
    );
    let advice = format!("Repeat your call of create_value_rules for {}.", table.name);
    Some(Finding::warning(&table.name, detail).with_fix(Fix::advice(advice)))
}
