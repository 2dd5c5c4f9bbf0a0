//! Reads which rows were overwritten or deleted in a period. The times are in microseconds, and are
//! those at which the entries' transactions began. A period excludes its start.

use super::logged_table::LoggedTable;
use crate::engines::audit::reading::entry::timestamp;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::datum::TimestampWithTimeZone;
use std::collections::{BTreeMap, BTreeSet};

const IN_PERIOD: &str = "FROM ONLY <log> l WHERE <time> > $1 AND <time> <= $2";

/// Returns the time up to which the log has about `size` entries after `start`, but at most `end`.
/// Returns `None` if it has no entry in that period.
pub fn end_of_batch(logged: &LoggedTable, start: i64, end: i64, size: usize) -> Option<i64> {
    let sql = logged.layout.sql(&format!(
        "SELECT CASE count(*) WHEN {size} THEN max(at) WHEN 0 THEN NULL ELSE $2 END
         FROM (SELECT <time>::timestamptz {IN_PERIOD} ORDER BY <time> LIMIT {size}) first (at)"
    ));
    let period = [start, end].map(|time| timestamp(Some(time)).into());
    let found = as_owner(logged.role, || query::value(&sql, &period));
    found.map(TimestampWithTimeZone::into_inner)
}

/// Returns for each table, which is given by its logs, the keys in the period's entries that still
/// have old values. The second result is the time at which the last of these was written.
pub fn overwritten_keys(
    tables: &[&[LoggedTable]],
    start: i64,
    end: i64,
) -> (Vec<BTreeSet<String>>, i64) {
    // The tables of one log share a scan if they fill the same columns.
    let mut scans = BTreeMap::<_, (&LoggedTable, String)>::new();
    for (index, logs) in tables.iter().enumerate() {
        for logged in logs.iter().filter(|logged| logged.logged_key().is_some()) {
            let rest = logged.layout.sql(&format!(
                "<key>, <happened_at>::timestamptz {IN_PERIOD} AND <old> IS NOT NULL"
            ));
            let scan = scans.entry((rest, logged.role.to_u32()));
            let (_, cases) = scan.or_insert((logged, String::new()));
            *cases += &format!("WHEN {} THEN {index} ", logged.is_own);
        }
    }

    let period = [start, end].map(|time| timestamp(Some(time)).into());
    let mut keys = vec![BTreeSet::new(); tables.len()];
    let mut last = i64::MIN;
    for ((rest, _), (logged, cases)) in scans {
        let sql = format!(
            "SELECT index, key, max(at) FROM (SELECT CASE {cases}END, {rest}) entry (index, key, at)
             WHERE index IS NOT NULL AND key IS NOT NULL GROUP BY 1, 2"
        );
        as_owner(logged.role, || {
            query::for_each(&sql, &period, |row| {
                keys[row.required::<i32>(1) as usize].extend(row.text(2));
                let at = row.get(3).map(TimestampWithTimeZone::into_inner);
                last = last.max(at.unwrap_or(last));
            })
        });
    }
    (keys, last)
}
