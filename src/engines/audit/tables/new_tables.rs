//! Finds the unrecorded tables of a schema that `audit_tables` has recorded as a whole.

use super::shared_log;
use super::skip::SkipReason;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::kind::Engine;
use crate::attachment::literal::text_array;
use crate::attachment::table::Table;
use crate::attachment::{remembered, secrets, store};
use crate::engines::audit::log::table_name;
use crate::engines::audit::recording::OwnRecording;
use crate::engines::audit::recording::exclusions::Precedents;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{access, findings};
use crate::pg::catalog::{lookup, quote_literal};
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::BTreeMap;

pub fn findings(recordings: &[OwnRecording], engines: &[&Engine]) -> Vec<Finding> {
    let marked = recordings
        .iter()
        .filter(|one| one.spec.covers_schema && access::owns(one.log));
    let precedents = LazyCell::new(|| Precedents::of(findings::notes_of_own_logs()));
    let mut findings = Vec::new();
    for (schema, log) in marked
        .map(|one| (&one.table.name.schema, one.log))
        .collect::<BTreeMap<_, _>>()
    {
        let mut members = lookup::members_of(schema, "pg_class");
        members.retain(|one| lookup::is_table(*one) && !store::has::<Recording>(*one));
        for table in members.into_iter().filter_map(Table::of) {
            // A table that is known was skipped, or has the warning of a lost recording.
            if matches!(
                SkipReason::of(&table, engines),
                None | Some(SkipReason::NoKey)
            ) && !secrets::table_looks_secret(&table)
                && shared_log::takes(log, &table)
                && precedents.last_switch(&table).is_none()
                && remembered::definitions::<Recording>(&table.name).is_empty()
            {
                findings.push(finding(&table, log));
            }
        }
    }
    findings
}

fn finding(table: &Table, log: Oid) -> Finding {
    let name = text_array([&table.name.relation]);
    let schema = quote_literal(&table.name.schema);
    let log = quote_literal(&table_name(log));
    let skip = format!(
        "SELECT community_core.audit_tables('{{}}', {schema}, skip => {name}, log => {log})"
    );
    let record = format!("SELECT community_core.audit_tables({name}, {schema}, log => {log})");
    let (detail, record) = if table.primary_key().is_empty() {
        (
            "is not recorded, because it has no primary key",
            Fix::choice("to audit it with entries that cannot be erased", record),
        )
    } else {
        (
            "is not recorded, unlike the other tables of its schema",
            Fix::repair("to audit it", record),
        )
    };
    Finding::warning(&table.name, detail)
        .with_explanation(format!("{} {detail}.", table.name))
        .with_fixes([record, Fix::choice("to leave it out instead", skip)])
}
