//! The health check for columns that lost the protection of `protect_columns`, because a migration
//! dropped them and added them again.

use super::spec::Protection;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::store::{self, Attachment};
use crate::pg::catalog::{self, lookup};

pub fn columns() -> Vec<Finding> {
    store::all::<Protection>()
        .iter()
        .filter_map(finding)
        .collect()
}

fn finding(attachment: &Attachment) -> Option<Finding> {
    let table = &attachment.table;
    let spec = attachment.typed::<Protection>()?;

    let is_recreated = |name: &String| {
        lookup::column_number(table.oid, name).is_some() && !spec.columns().any(|own| own == name)
    };
    let dropped = spec.dropped.as_ref()?;
    let recreated: Vec<_> = dropped
        .columns()
        .filter(|name| is_recreated(name))
        .cloned()
        .collect();
    if recreated.is_empty() || !catalog::has_privileges_of(catalog::current_user(), table.owner) {
        return None;
    }

    let mut repaired = spec.clone();
    repaired.extend_from(dropped, is_recreated);
    let detail = format!(
        "dropped and added again, so clients can write them: {}",
        recreated.join(", ")
    );
    let fix = Fix::repair(
        "to protect them again",
        select(&repaired.create_call(table)?),
    );
    Some(Finding::warning(&table.name, detail).with_fix(fix))
}
