//! The options of a log.

use super::cuts::Cuts;
use super::note::{self, Event, Terms};
use super::{LANES, Log, lane, seal};
use crate::attachment::options::{self, Known};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::with_settings;
use crate::pg::subtransaction::attempt;
use crate::pg::{keeper, latest_snapshot};
use pgrx::pg_sys::Oid;

const KEEP: &str = "keep";
const HOLD: &str = "hold";
const AUDITOR: &str = "auditor";

pub const OPTIONS: [Known; 4] = [
    Known {
        name: LANES,
        accepts: "a whole number from 1 to 64",
        default: Some("1"),
        description: "The number of transactions that can commit to one chain of an audit log at the same time.",
        applies: is_log,
        parse: |text| {
            Some(
                text.trim()
                    .parse::<u8>()
                    .ok()
                    .filter(|lanes| (1..=lane::MOST).contains(lanes))?
                    .to_string(),
            )
        },
        changed: |_, _| (),
    },
    Known {
        name: KEEP,
        accepts: "a positive interval of at most 1000 years, such as 7 years",
        default: None,
        description: "The time for which the entries of an audit log stay. maintain() cuts older ones.",
        applies: is_log,
        parse: parse_keep,
        changed: |table, _| seal_terms(&Log::open(table)),
    },
    Known {
        name: HOLD,
        accepts: "a reason of 1 to 1000 bytes",
        default: None,
        description: "The reason for which an audit log must not be cut until this option is reset.",
        applies: is_log,
        parse: |text| (!text.trim().is_empty() && text.len() <= 1000).then(|| text.to_owned()),
        changed: |table, _| seal_terms(&Log::open(table)),
    },
    Known {
        name: AUDITOR,
        accepts: "the name of a role",
        default: None,
        description: "A role that may verify an audit log, take its checkpoints and export it, without owning it.",
        applies: is_log,
        parse: |text| role(text).map(|_| text.to_owned()),
        changed: admit_auditor,
    },
];

fn is_log(table: Oid) -> bool {
    Log::look_up(table).is_ok()
}

const INTERVAL: &str = "
SELECT keep::text FROM CAST($1 AS interval) AS keep
WHERE keep > interval '0' AND keep <= interval '1000 years' AND now() - keep < now()";

fn parse_keep(text: &str) -> Option<String> {
    let read = || catalog::values::<String>(INTERVAL, &[text.into()]).pop();
    attempt(|| with_settings(&[(c"IntervalStyle", "postgres")], read)).ok()?
}

/// Seals `keep` and `hold`, unless the latest note on them has the same values.
pub fn seal_terms(log: &Log) {
    let keep = options::stored(log.table, KEEP);
    let microseconds = "SELECT (extract(epoch FROM $1::interval) * 1e6)::int8";
    let terms = Terms {
        keep_microseconds: catalog::values(microseconds, &[keep.as_deref().into()]).pop(),
        keep,
        hold: options::stored(log.table, HOLD),
    };
    if terms != Cuts::of(&latest_snapshot::reading(|| note::all(log))).terms {
        seal::note(log, Event::Terms(terms));
    }
}

/// Checks whether `maintain()` is to cut the log.
pub fn is_due_for_cuts(table: Oid) -> bool {
    options::stored(table, KEEP).is_some()
        && options::stored(table, HOLD).is_none()
        && Log::look_up(table).is_ok_and(|log| !seal::is_replica(&log))
}

fn role(name: &str) -> Option<Oid> {
    catalog::values(
        "SELECT oid FROM pg_roles WHERE rolname::text = $1",
        &[name.into()],
    )
    .pop()
}

/// Checks whether the current user has the privileges of the log's auditor.
pub fn is_auditor(table: Oid) -> bool {
    let auditor = options::stored(table, AUDITOR).and_then(|name| role(&name));
    auditor.is_some_and(|auditor| catalog::has_privileges_of(catalog::current_user(), auditor))
}

/// Returns the grants that role $1 lacks for an auditor's calls, each with the role that can make it.
const GRANTS: &str = "
SELECT 'USAGE ON SCHEMA community_core', nspowner FROM pg_namespace
WHERE nspname = 'community_core' AND NOT has_schema_privilege($1, oid, 'USAGE')
UNION ALL
SELECT 'EXECUTE ON FUNCTION ' || oid::regprocedure, proowner FROM pg_proc
WHERE pronamespace = to_regnamespace('community_core') AND NOT has_function_privilege($1, oid, 'EXECUTE')
  AND proname IN ('verify_audit', 'verify_audit_since', 'audit_checkpoint', 'export_audit', 'export_audit_since')";

/// Lets the auditor call its functions, which only a superuser could grant. Each of them checks the option itself.
fn admit_auditor(table: Oid, _former: Option<&str>) {
    let Some(name) = options::stored(table, AUDITOR) else {
        return;
    };
    let grants = catalog::rows(GRANTS, &[role(&name).into()], |row| {
        Ok(row.get::<String>(1)?.zip(row.get::<Oid>(2)?))
    });
    for (privilege, grantor) in grants.into_iter().flatten() {
        keeper::as_owner(grantor, || {
            catalog::run(&format!("GRANT {privilege} TO {}", quote_ident(&name)))
        });
    }
}
