//! Suggests indexes for large audit logs, so that erasing a person can look up logged values such
//! as `orders.user_id` without scanning the whole log.

use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::erasure::job;
use crate::engines::person::erasure::logged_rows::{self, LoggedRows};
use crate::engines::person::map::defaults;
use crate::pg::query;
use std::collections::{BTreeMap, BTreeSet};

const HAS_LARGE: &str = "
SELECT true FROM pg_class c JOIN @triggers@ t ON table_id = c.oid AND trigger_name = 'audit_append' WHERE reltuples >= 100000 LIMIT 1";

const IS_LARGE: &str = "SELECT true FROM pg_class WHERE oid = $1 AND pg_has_role(relowner, 'USAGE') AND reltuples >= 100000";

/// Returns the missing CREATE INDEX statements by log name, for the current user's logs with an
/// estimated 100,000 rows or more.
pub fn missing_indexes() -> BTreeMap<String, BTreeSet<String>> {
    let mut missing = BTreeMap::<_, BTreeSet<_>>::new();
    if !query::is_true(HAS_LARGE, &[]) {
        return missing;
    }

    for people in defaults::all_people() {
        let links = job::links(people);
        for link in &links {
            // If a child references a unique column such as `teams.slug`, an erasure also searches
            // for other teams that have had the same slug. So that column needs an index too.
            let children = links
                .iter()
                .filter(|child| child.is_child_of(&link.table) && !child.is_owned());
            let mut columns: Vec<_> = children
                .filter_map(|child| logged_rows::referenced(child).into_iter().next())
                .collect();
            columns.retain(|column| !link.table.primary_key().contains(&column.name));
            columns.push(link.columns().remove(0));

            let audited = AuditedTable::erasable(link.table.oid).map(|one| one.searchable());
            for logged in LoggedRows::new(&link.table, audited.unwrap_or_default(), &links).logs {
                let log = logged.log();
                if query::is_true(IS_LARGE, &[log.oid.into()]) {
                    missing
                        .entry(log.name.to_string())
                        .or_default()
                        .extend(columns.iter().flat_map(|one| logged.missing_indexes(one)));
                }
            }
        }
    }

    missing.retain(|_, statements| !statements.is_empty());
    missing
}
