//! Finds the unrecorded tables of a schema that `audit_tables` has recorded as a whole.

use super::shared_log;
use super::skip::SkipReason;
use crate::attachment::kind::Engine;
use crate::attachment::lapse::{CHOOSE, Lapse, offer, text_array};
use crate::attachment::table::Table;
use crate::attachment::{remembered, secrets, store};
use crate::engines::audit::log::table_name;
use crate::engines::audit::recording::OwnRecording;
use crate::engines::audit::recording::exclusions::Precedents;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{access, lapses};
use crate::pg::catalog::{lookup, quote_literal};
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::BTreeMap;

pub fn lapses(recordings: &[OwnRecording], engines: &[&Engine]) -> Vec<Lapse> {
    let marked = recordings
        .iter()
        .filter(|one| one.spec.covers_schema && access::owns(one.log));
    let precedents = LazyCell::new(|| Precedents::of(lapses::notes_of_own_logs()));
    let mut lapses = Vec::new();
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
                lapses.push(lapse(&table, log));
            }
        }
    }
    lapses
}

fn lapse(table: &Table, log: Oid) -> Lapse {
    let name = text_array([&table.name.relation]);
    let schema = quote_literal(&table.name.schema);
    let log = quote_literal(&table_name(log));
    let skip = format!(
        "SELECT community_core.audit_tables('{{}}', {schema}, skip => {name}, log => {log})"
    );
    let mut record = format!("SELECT community_core.audit_tables({name}, {schema}, log => {log})");
    let mut detail = "is not recorded, unlike the other tables of its schema";
    if table.primary_key().is_empty() {
        detail = "is not recorded, because it has no primary key";
        record = CHOOSE.to_owned() + &offer("to record entries that cannot be erased", &record);
    }
    Lapse {
        object: table.name.to_string(),
        detail: detail.to_owned(),
        hint: record + &offer("to leave it out instead", &skip),
    }
}
