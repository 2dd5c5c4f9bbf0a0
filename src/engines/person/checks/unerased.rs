//! The health check `erasure_marked`. Only an UPDATE starts the erasure of a person who meets the
//! option `deleted_if`. So nothing erases those who were loaded with their mark, or got it before
//! the option was set.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{AuditedTable, Source};
use crate::engines::person::erasure::job;
use crate::engines::person::map::{self, defaults};
use crate::engines::person::starts::marks;
use crate::pg::catalog::literal_list;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;

/// The hint erases at most this many people, in one transaction.
const MOST_IDS_IN_HINT: usize = 1000;

pub fn findings() -> Vec<Finding> {
    let mut tables = defaults::declared();
    tables.retain(|people| people.table.is_owned_by_caller());
    guard::each(tables, |people| {
        let table = &people.table;
        let ids = unerased_ids(table);
        if ids.is_empty() || job::current_logs(&map::links(), table.oid).is_empty() {
            return None;
        }

        let call = format!(
            "erase_person({}, id) FROM unnest(ARRAY[{}]) AS id",
            table.literal(),
            literal_list(ids.iter().take(MOST_IDS_IN_HINT))
        );
        // The share shows an inverted condition, such as `deleted_at IS NULL`.
        let count = format!("SELECT count(*) FROM {}", table.name);
        let everybody = as_owner(table.owner, || query::value::<i64>(&count, &[]))?;
        let detail = format!(
            "{} of {everybody} people meet the option deleted_if, but their erasure is neither done nor waiting",
            ids.len()
        );
        let condition = "if these people have left for good, to erase them from the log at once";
        let finding = Finding::warning(&table.name, detail).with_value(ids.len() as i64);
        Some(finding.with_fix(Fix::choice(condition, select(&call))))
    })
}

fn unerased_ids(people: &Table) -> Vec<String> {
    let mut ids = marks::ids_without_erasure(people);
    for id in ids_with_only_erased_entries(people, ids.iter().cloned().collect()) {
        ids.remove(&id);
    }

    let mut ids: Vec<_> = ids.into_iter().collect();
    ids.sort();
    ids
}

/// Recognizes the people for whom `erase_person` was called long before the option was set, and who
/// therefore have no row in `community_state.erasure`.
fn ids_with_only_erased_entries(people: &Table, ids: Vec<String>) -> Vec<String> {
    if ids.is_empty() {
        return Vec::new();
    }
    let Some(logged) = AuditedTable::erasable(people.oid).and_then(|one| one.in_own_log()) else {
        return Vec::new();
    };

    let sql = format!(
        "{} WHERE {} AND {} AND {} GROUP BY 1 HAVING NOT bool_or({})",
        logged.layout.sql("SELECT <key> FROM ONLY <log> l"),
        logged.layout.is_among(Source::Key),
        logged.is_own,
        logged.has_present_key(),
        logged.has_values()
    );
    as_owner(logged.role, || query::values(&sql, &[ids.into()]))
}
