//! Finds recordings that have lost all their triggers, and auditors whose role is gone.

use super::access;
use super::log::note::{self, Cause, Event, Identity, Privacy};
use super::log::setup::auditor;
use super::log::{Log, table_name};
use super::spec::Recording;
use crate::attachment::lapse::Lapse;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{self, quote_literal};
use crate::pg::transaction::subtransaction::rehearse;
use std::collections::HashMap;

/// Returns the tables without a recording that the notes of the caller's logs still know as recorded.
pub fn recordings() -> Vec<Lapse> {
    let mut lapses = Vec::new();
    for log in access::owned(None)
        .into_iter()
        .filter_map(|log| Log::look_up(log).ok())
    {
        let has_seals = Name::parse(&log.seal)
            .and_then(|seals| seals.find())
            .is_some();
        let names = has_seals.then(|| rehearse(|| recorded_names(&log)));
        let tables = names
            .into_iter()
            .flatten()
            .filter_map(|(name, privacy)| Some((Table::of(name.find_table()?)?, privacy)));
        for (table, privacy) in
            tables.filter(|(one, _)| !store::has::<Recording>(one.oid) && !one.is_part())
        {
            lapses.push(Lapse {
                object: table.name.to_string(),
                detail: format!("its recording in {} has lost all triggers, and with them its mapping", log.name()),
                hint: format!(
                    "SELECT community_core.audit_changes({}, {}{}) -- with the other arguments that it had",
                    table.literal(),
                    quote_literal(&log.name()),
                    arguments(&privacy)
                ),
            });
        }
    }
    lapses.sort_by(|one, other| one.object.cmp(&other.object));
    lapses
}

fn arguments(Privacy { exclude, erasable }: &Privacy) -> String {
    let names = Vec::from_iter(exclude.iter().map(|name| quote_literal(name))).join(", ");
    let exclude = (!names.is_empty()).then(|| format!(", exclude => ARRAY[{names}]"));
    exclude.unwrap_or_default() + if *erasable { ", erasable => true" } else { "" }
}

fn recorded_names(log: &Log) -> HashMap<Name, Privacy> {
    let name = |table: Identity| Name::new(&table.schema, &table.name);
    let mut names = HashMap::new();
    for note in note::all(log) {
        match note.event {
            Event::RecordingStopped { table, .. }
            | Event::PartitionLeft {
                partition: table, ..
            }
            | Event::Gap {
                table,
                cause: Cause::TableDropped,
                ..
            } => names.remove(&name(table)),
            Event::RecordingStarted { table, .. } => names.insert(name(table), Privacy::default()),
            Event::Gap {
                table,
                cause: Cause::TriggersOff,
                privacy,
                ..
            } => names.insert(name(table), privacy.unwrap_or_default()),
            Event::TableRenamed { former, table, .. } => names
                .remove(&name(former))
                .and_then(|privacy| names.insert(name(table), privacy)),
            _ => None,
        };
    }
    names
}

/// Finds the roles that have an auditor's grant, but own no table, create no logs, and are none of the auditors $1.
const RENAMED: &str = "
SELECT r.rolname::text FROM pg_proc f, aclexplode(f.proacl) g JOIN pg_roles r ON r.oid = g.grantee
WHERE (f.pronamespace, f.proname) = (to_regnamespace('community_core'), 'export_audit') AND g.grantee <> f.proowner
  AND r.rolname !~ '^pg_' AND r.rolname::text <> ALL ($1) AND NOT EXISTS (SELECT FROM pg_class WHERE relowner = r.oid)
  AND NOT EXISTS (SELECT FROM pg_proc o, aclexplode(o.proacl) WHERE (o.pronamespace, o.proname, grantee) = (f.pronamespace, 'create_audit_log', r.oid))";

/// Returns the caller's logs whose option `auditor` names no role. A renamed role keeps its grants, which tells its new name.
pub fn auditors() -> Vec<Lapse> {
    let named = Vec::from_iter(
        access::owned(None)
            .into_iter()
            .filter_map(|log| Some((log, auditor::name(log)?))),
    );
    let lapse = |(log, name): &(_, String)| {
        let known = Vec::from_iter(named.iter().map(|(_, name)| name.clone()));
        let successor = match &catalog::values::<String>(RENAMED, &[known.into()])[..] {
            [only] => quote_literal(only),
            _ => "NULL".to_owned(),
        };
        Lapse {
            object: table_name(*log),
            detail: format!("its auditor {name} was renamed or dropped, and can verify nothing"),
            hint: format!(
                "SELECT community_core.set_option({}, 'auditor', {successor})",
                quote_literal(&table_name(*log))
            ),
        }
    };
    named
        .iter()
        .filter(|(_, name)| auditor::role(name).is_none())
        .map(lapse)
        .collect()
}
