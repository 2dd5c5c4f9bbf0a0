//! The health check `erasure_overwritten`. An application calls `erase_person`, commits, and only
//! then blanks `users.name`. That UPDATE writes the name to the audit log again.
//!
//! Unless the person meets the option `deleted_if`, such entries are not erased automatically,
//! because the account may have been reactivated. The check covers the 30 days for which the erasure
//! is pending. For a marked person, it covers the writes that `late_writes` has not erased in time.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::{AuditedTable, Source};
use crate::engines::person::map::defaults;
use crate::engines::person::starts::{late_writes, marks};
use crate::engines::person::verification::is_nested_text;
use crate::pg::catalog::{columns, literal_list};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;

/// Lists the keys of the rows in which an UPDATE has replaced a non-empty value of a column in $2.
const OVERWRITTEN: &str = r#"
SELECT DISTINCT <key> FROM ONLY <log> l WHERE EXISTS (
    SELECT FROM unnest($2) c (name)
    WHERE <old> -> c.name != <new> -> c.name AND <old> -> c.name NOT IN ('null', '""', '{}', '[]'))
  AND (<key> = ANY ($3) AND <time> > $4) IS NOT TRUE"#;

pub fn findings() -> Vec<Finding> {
    guard::each(defaults::declared(), |people| {
        let ids = overwritten_ids(&people.table).filter(|ids| !ids.is_empty())?;

        let call = format!(
            "erase_person({}, id) FROM unnest(ARRAY[{}]) AS id",
            people.table.literal(),
            literal_list(&ids)
        );

        let detail = "an UPDATE after erase_person has logged previous values of the person's row";
        let condition = "remove the ids of reactivated accounts, and repeat the erasure";
        let finding = Finding::warning(&people.table.name, detail).with_value(ids.len() as i64);
        Some(finding.with_fix(Fix::choice(condition, select(&call))))
    })
}

fn overwritten_ids(people: &Table) -> Option<Vec<String>> {
    let ids = queue::people::remaining_ids(people.oid, None);
    if ids.is_empty() {
        return None;
    }
    let logged = AuditedTable::erasable(people.oid)?.in_own_log()?;

    // Ignore columns such as `last_seen_at`, which applications update in anonymized rows too.
    let names: Vec<_> = columns::all(people.oid)
        .into_iter()
        .filter(|column| is_nested_text(column.type_oid).is_some())
        .flat_map(|column| logged.timeline().columns.all_names(&column.name, NOW))
        .collect();
    let marked: Vec<_> = marks::marked_ids(people.oid, ids.clone())
        .into_iter()
        .collect();
    let examined_until = late_writes::examined_until(people.oid);
    let sql = format!(
        "{} AND {} AND {} AND {} AND {} ORDER BY 1",
        logged.layout.sql(OVERWRITTEN),
        logged.layout.is_among(Source::Key),
        logged.is_own,
        logged.has_present_key(),
        logged.is_erasable()?
    );
    Some(as_owner(logged.role, || {
        query::values(
            &sql,
            &[
                ids.into(),
                names.into(),
                marked.into(),
                examined_until.into(),
            ],
        )
    }))
}
