//! Reports roles that can bypass an audited table's row-level security by reading its audit log.
//! Skips a role to which the log's own row-level security applies, whatever its policies allow.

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
    let finding = |reader: UnlimitedReader| {
        let name = table_name(log);
        let mut enable = format!("ALTER TABLE {name} ENABLE ROW LEVEL SECURITY");
        if reader.is_owner {
            enable += ", FORCE ROW LEVEL SECURITY";
        }
        let detail = format!(
            "role {} reads all entries, but row security limits it on {}",
            reader.role, reader.table_names
        );
        Finding::warning(format!("{name} {}", reader.grantee), detail).with_fixes([
            Fix::choice("to show only what the log's policies allow", enable),
            Fix::choice("if it may read all", accepted::call(log, &reader.grantee)),
        ])
    };
    readers::find(log, tables, None)
        .into_iter()
        .map(finding)
        .collect()
}
