//! Reports audited columns whose names or logged values look like secrets, such as passwords or
//! tokens, and audited tables that look secret as a whole. A daily check samples the values and
//! stores its result for `status()`.

use crate::attachment::daily::DailyCheck;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::{Fix, select};
use crate::attachment::secrets::table_looks_secret;
use crate::attachment::table::Table;
use crate::engines::audit::log::column_name::ColumnName;
use crate::engines::audit::log::{Log, find};
use crate::engines::audit::recording::{OwnRecording, secrets};
use crate::engines::audit::tables::new_tables;
use crate::pg::catalog::{columns, quote_ident};
use crate::pg::query;
use crate::state::module_tables;
use crate::text::secret::looks_secret;
use pgrx::pg_sys::{JSONBOID, TEXTOID};
use std::collections::BTreeMap;

pub const CHECK: DailyCheck = DailyCheck {
    name: "audit_secret",
    subjects: searchable_logs,
    run: search_newest_entries,
};

/// Columns, each with what one of its logged values looked like, such as "a password hash".
type Sightings = Vec<(ColumnName, String)>;

/// Returns the logs that have the four columns which `secret_values.sql` reads, as a log created by
/// `audit_tables()` does.
fn searchable_logs() -> Vec<Table> {
    let mut logs = find::all();
    for (name, type_oid) in [
        ("table_schema", TEXTOID),
        ("table_name", TEXTOID),
        ("old_data", JSONBOID),
        ("new_data", JSONBOID),
    ] {
        logs.retain(|log| columns::named(*log, name).is_some_and(|one| one.type_oid == type_oid));
    }
    logs.into_iter().filter_map(Table::of).collect()
}

/// Searches the log's newest entries for values that look like secrets, and adds their columns to
/// the stored result of earlier searches.
fn search_newest_entries(table: &Table) {
    let log = Log::open(table.oid);
    let mut all: Sightings = CHECK.finding(table).unwrap_or_default();
    let found = log.owner_switch().run(|| {
        query::rows(&log.sql(include_str!("secret_values.sql")), &[], |row| {
            ColumnName::of(&row.required::<Vec<String>>(1)).zip(row.get(2))
        })
    });
    all.extend(found.into_iter().flatten());
    CHECK.store_finding(table, &with_current_names(table, all));
}

/// Updates the names of renamed tables and columns, and removes dropped columns and duplicates.
fn with_current_names(log: &Table, all: Sightings) -> Sightings {
    let by_column: BTreeMap<_, _> = all
        .into_iter()
        .filter_map(|(name, kind)| Some((name.present(log.oid)?, kind)))
        .collect();
    by_column.into_iter().collect()
}

pub fn findings(recordings: &[OwnRecording]) -> Vec<Finding> {
    let sightings: Vec<_> = CHECK
        .findings()
        .into_iter()
        .flat_map(|(log, all)| with_current_names(&log, all))
        .collect();

    let mut findings = Vec::new();
    for one @ OwnRecording { table, spec, .. } in recordings {
        if !spec.may_log_tokens
            && table_looks_secret(table)
            && !module_tables::contains(&table.name)
        {
            findings.push(table_finding(one));
        }

        for (name, kind) in &sightings {
            if name.find() == Some(table.oid)
                && spec.records(&name.column)
                && !secrets::is_accepted(table, spec, &name.column)
            {
                let reason = format!("has a value that looks like {kind}");
                findings.push(finding(one, &name.column, &reason));
            }
        }

        for column in secrets::unaccepted(table, spec) {
            let mut finding = finding(one, &column, "looks like a secret");
            // A whole word such as `password` is stronger evidence than `pagetoken`.
            if looks_secret(&column) {
                finding.level = Severity::Error;
            }
            findings.push(finding);
        }

        for column in secrets::ambiguous(table, spec) {
            findings.push(finding(one, &column, "looks like a secret"));
        }
    }
    findings
}

/// Reports a table such as `password_resets` that an earlier release has audited by default, or that
/// got such a name later.
fn table_finding(OwnRecording { table, log, .. }: &OwnRecording) -> Finding {
    let detail = "looks like a table of sessions or tokens, and its rows reach the audit log";
    let skip = new_tables::skip_statement(&[table], &table.name.schema, *log);
    let keep = select(&format!("audit_changes({})", table.literal()));
    Finding::warning(&table.name, detail)
        .with_explanation(format!(
            "{} {detail}. {}",
            table.name,
            secrets::RUNBOOK_ADVICE
        ))
        .with_fix(Fix::choice(
            "if its rows can sign a user in, stop auditing it",
            skip,
        ))
        .with_fix(Fix::choice("if the log may hold them", keep))
}

fn finding(OwnRecording { table, log, .. }: &OwnRecording, column: &str, reason: &str) -> Finding {
    let object = format!("{}.{}", table.name, quote_ident(column));
    let detail = format!("column \"{column}\" {reason}, and reaches the audit log");
    let explanation = format!("{object} {reason}. {}", secrets::RUNBOOK_ADVICE);
    Finding::warning(object, detail)
        .with_explanation(explanation)
        .with_fixes(secrets::fixes(table, *log, column))
}
