//! Finds the indexes that would spare an erasure the scan of a large log.

use super::job;
use super::logged_rows::LoggedRows;
use crate::engines::audit::log_copies::Recorded;
use crate::engines::person::map::defaults;
use crate::pg::catalog;
use std::collections::{BTreeMap, BTreeSet};

const HAS_LARGE: &str = "
SELECT true FROM pg_class c JOIN @triggers@ t ON table_id = c.oid AND trigger_name = 'audit_append' WHERE reltuples >= 100000 LIMIT 1";

const IS_LARGE: &str = "SELECT true FROM pg_class WHERE oid = $1 AND pg_has_role(relowner, 'USAGE') AND reltuples >= 100000";

/// Returns the large logs of the caller, each with the statements that create the indexes which an erasure lacks.
pub fn missing_indexes() -> BTreeMap<String, BTreeSet<String>> {
    let mut missing = BTreeMap::<_, BTreeSet<_>>::new();
    if catalog::values::<bool>(HAS_LARGE, &[]).is_empty() {
        return missing;
    }
    for people in defaults::all_people() {
        let links = job::links(people);
        for link in &links {
            let recorded = Recorded::erasable(link.table.oid).map(|one| one.searchable());
            for logged in LoggedRows::new(&link.table, recorded.unwrap_or_default(), &links).logs {
                let log = logged.log();
                if !catalog::values::<bool>(IS_LARGE, &[log.oid.into()]).is_empty() {
                    missing
                        .entry(log.name.to_string())
                        .or_default()
                        .extend(logged.missing_indexes(&link.columns()[0]));
                }
            }
        }
    }
    missing.retain(|_, statements| !statements.is_empty());
    missing
}
