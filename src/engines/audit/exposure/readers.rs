//! Reports roles that can bypass an audited table's row-level security by reading its audit log.
//! Skips a log that has row-level security enabled, whatever its policies allow.

use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::engines::audit::log::accepted;
use crate::engines::audit::log::readers::{self, UnlimitedReader};
use crate::engines::audit::log::table_name;
use crate::engines::audit::recording::OwnRecording;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

pub fn findings(recordings: &[OwnRecording]) -> Vec<Finding> {
    let logs: BTreeSet<_> = recordings.iter().map(|one| one.log.to_u32()).collect();
    logs.into_iter()
        .flat_map(|log| of_log(log.into(), recordings))
        .collect()
}

fn of_log(log: Oid, recordings: &[OwnRecording]) -> Vec<Finding> {
    let recorded = recordings.iter().filter(|one| one.log == log);
    let tables: Vec<_> = recorded.map(|one| one.table.oid).collect();
    let enable = format!("ALTER TABLE {} ENABLE ROW LEVEL SECURITY", table_name(log));
    let finding = |UnlimitedReader {
                       grantee,
                       role,
                       table_names,
                       ..
                   }| {
        let object = format!("{} {grantee}", table_name(log));
        let detail =
            format!("role {role} reads all entries, but row security limits it on {table_names}");
        Finding::warning(object, detail).with_fixes([
            Fix::choice("to show only what the log's policies allow", &enable),
            Fix::choice("if it may read all", accepted::call(log, &grantee)),
        ])
    };
    readers::find(log, tables, None)
        .into_iter()
        .map(finding)
        .collect()
}
