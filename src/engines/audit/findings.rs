//! The health checks of whole audit logs for `status()`: weakened protection against changes,
//! audited tables that have lost all their triggers, and auditor roles that no longer exist.
//!
//! Terms:
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - side tables: `<log>_seal` and `<log>_head`, which store the hash chains

use super::log::access;
use super::log::note::{self, Note, NoteEvent};
use super::log::proof::verify;
use super::log::setup::{auditor, create};
use super::log::{Log, OpenLog, table_name};
use super::reading::names;
use super::recording::unfilled::unfilled_columns;
use super::spec::{AuditLog, Privacy, Recording};
use crate::attachment::feature::FeatureHooks;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::{Fix, select};
use crate::attachment::table::Table;
use crate::attachment::{guard, store, stored_rules};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, literal_list, quote_literal};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::run_and_roll_back;

/// Reads the notes of each log that the current user owns, skipping a log whose `<log>_seal` is
/// missing. Each read is rolled back, which releases its locks.
pub(super) fn notes_of_own_logs() -> impl Iterator<Item = (OpenLog, Vec<Note>)> {
    access::owned(None).into_iter().filter_map(|log| {
        let log = Log::look_up(log).ok()?;
        RelationName::parse(&log.seal)?.find()?;
        let notes = run_and_roll_back(|| Snapshot::Latest.run(|| note::all(&log)));
        Some((log, notes))
    })
}

/// Reports an error for each of the current user's logs whose protection is weakened, such as by
/// DISABLE TRIGGER, or whose columns contradict its notes. Does not verify the hash chains.
pub fn protection() -> Vec<Finding> {
    let mut findings = guard::each(access::owned(None), |log| {
        let (name, _, entries, problem) = verify::summary(log);
        let Some(problem) = problem else {
            let detail = format!("{} entries are sealed", entries?);
            return Some(Finding::new(Severity::Ok, name, detail).with_value(0));
        };

        let verify = format!(
            "SELECT * FROM community_core.verify_audit({})",
            quote_literal(&name)
        );
        let attachment = store::attachments::<AuditLog>(log).pop();
        let create = match attachment.and_then(|one| one.spec.create_call(&one.table)) {
            Some(call) => Fix::choice("afterwards, to protect the log again", select(&call)),
            None => Fix::advice("Afterwards, repeat your call of create_audit_log."),
        };
        Some(Finding {
            fixes: vec![Fix::repair("to look for modified entries", verify), create],
            causes: verify::weaknesses(log),
            ..Finding::new(Severity::Error, name, problem)
        })
    });

    findings.sort_by(|one, other| one.object.cmp(&other.object));
    findings
}

/// Warns about tables that have no audit triggers although their log's notes show them as audited,
/// for example after DROP TRIGGER instead of `stop_audit_changes()`.
pub fn recordings() -> Vec<Finding> {
    let mut findings = Vec::new();
    for (log, notes) in notes_of_own_logs() {
        let tables = names::noted_tables(&notes).into_iter();
        for table in
            tables.filter(|one| !store::has::<Recording>(one.oid) && !one.has_parent_table())
        {
            let privacy = match names::last_start_or_stop(&notes, &table).map(|note| &note.event) {
                Some(NoteEvent::RecordingStarted { .. }) => None,
                Some(NoteEvent::Gap { privacy, .. }) => privacy.as_ref(),
                _ => continue,
            };

            let detail = format!(
                "its recording in {} has lost all triggers, and with them its mapping",
                log.name()
            );
            let call = format!(
                "audit_changes({}, {}{})",
                table.literal(),
                quote_literal(&log.name()),
                privacy
                    .map(|privacy| privacy_arguments(&table, privacy))
                    .unwrap_or_default()
            );

            // That call fills each log column that the table has too, such as `tenant_id`, and a
            // policy on the log may then show the entries to tenants. If the lost triggers did not
            // fill one, restore their mapping from `community_state.rule` instead. Do the same if
            // only that has their exclusions.
            let call = stored_rules::definitions::<Recording>(&table.name)
                .first()
                .filter(|lost| {
                    privacy.is_none() && !lost.exclude.is_empty()
                        || !unfilled_columns(&table, lost, &lost.exclude).is_empty()
                })
                .and_then(|lost| lost.create_call(&table))
                .unwrap_or(call);
            findings.push(Finding::warning(&table.name, detail).with_fixes([
                Fix::repair("to audit it again", select(&call)),
                Fix::advice("Add any other arguments that your original call had."),
            ]));
        }
    }

    findings.sort_by(|one, other| one.object.cmp(&other.object));
    findings
}

/// Checks whether the log's triggers were removed on purpose, by `drop_audit_log()`. Only its last
/// note shows that, because the side tables also remain if the triggers are lost by accident.
pub fn was_ended(log: &str) -> bool {
    let table = RelationName::parse(log).and_then(|name| name.find_table());
    table.is_some_and(|table| create::dropped_definition(&catalog::open(table)).is_some())
}

fn privacy_arguments(table: &Table, privacy: &Privacy) -> String {
    let returned = privacy
        .absent
        .iter()
        .filter(|name| table.column(name).is_some());
    let names = literal_list(privacy.exclude.iter().chain(returned));
    let exclude = (!names.is_empty()).then(|| format!(", exclude => ARRAY[{names}]"));
    let erasable = privacy.erasable.then_some(", erasable => true");
    exclude.unwrap_or_default() + erasable.unwrap_or_default()
}

/// Finds the roles that may be a renamed auditor. They have a grant on `export_audit` but none on
/// `create_audit_log`, own no relation, and are not among the configured auditors $1.
const RENAMED_AUDITORS: &str = "
SELECT r.rolname::text FROM pg_proc f, aclexplode(f.proacl) g JOIN pg_roles r ON r.oid = g.grantee
WHERE (f.pronamespace, f.proname) = (to_regnamespace('community_core'), 'export_audit') AND g.grantee <> f.proowner
  AND r.rolname !~ '^pg_' AND r.rolname::text <> ALL ($1) AND NOT EXISTS (SELECT FROM pg_class WHERE relowner = r.oid)
  AND NOT EXISTS (SELECT FROM pg_proc o, aclexplode(o.proacl) WHERE (o.pronamespace, o.proname, grantee) = (f.pronamespace, 'create_audit_log', r.oid))";

/// Warns about the current user's logs whose option `auditor` refers to a missing role. A renamed
/// role keeps its grants, so the hint suggests the new name if the grants point to exactly one
/// role.
pub fn auditors() -> Vec<Finding> {
    let named: Vec<_> = access::owned(None)
        .into_iter()
        .filter_map(|log| Some((log, auditor::name(log)?)))
        .collect();

    let finding = |(log, name): &(_, String)| {
        let known: Vec<_> = named.iter().map(|(_, name)| name.clone()).collect();
        let successor = match &query::values::<String>(RENAMED_AUDITORS, &[known.into()])[..] {
            [only] => quote_literal(only),
            _ => "NULL".to_owned(),
        };
        let log = table_name(*log);
        let call = format!(
            "set_option({}, 'auditor', {successor})",
            quote_literal(&log)
        );
        let detail = format!("its auditor {name} was renamed or dropped, and can verify nothing");
        Finding::warning(log, detail).with_fix(Fix::repair("to update the option", select(&call)))
    };

    named
        .iter()
        .filter(|(_, name)| auditor::role(name).is_none())
        .map(finding)
        .collect()
}
