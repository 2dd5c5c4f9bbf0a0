//! The part of the health check `audit_erasable` that reports an audited table of people whose
//! primary key is an email address or a name. An erasure never removes a row's key from the log.

use crate::attachment::feature::Engine;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::accepted;
use crate::engines::audit::recording::OwnRecording;
use crate::engines::audit::tables;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::types::PgType;
use crate::text::secret::words;
use crate::text::words::NAME_KEY_COLUMNS;
use pgrx::pg_sys::{self, Oid};

pub fn findings(recordings: &[OwnRecording], engines: &[&'static Engine]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for OwnRecording { table, log, .. } in recordings {
        let Some(key) = personal_key(table) else {
            continue;
        };
        let attachments = store::on(engines, &[table.oid]);
        if attachments.iter().any(|one| one.spec.has_people())
            && !accepted::columns(*log, table).contains(&key)
        {
            findings.push(finding(table, &key, *log));
        }
    }
    findings
}

fn personal_key(table: &Table) -> Option<String> {
    let [key] = <[String; 1]>::try_from(table.primary_key()).ok()?;
    let is_text = PgType::of(table.column(&key)?.base_type).category == pg_sys::TYPCATEGORY_STRING;
    let is_name = NAME_KEY_COLUMNS.contains(&words(&key).pop()?.as_str());
    (is_text && (is_name || tables::is_personal(&key))).then_some(key)
}

fn finding(table: &Table, key: &str, log: Oid) -> Finding {
    let name = format!("{}.{}", table.name, quote_ident(key));
    let detail =
        "is the primary key of a table of people, so its values stay in the log after an erasure";
    Finding::warning(&name, detail).with_fixes([
        Fix::choice("to keep its values", accepted::call(log, &name)),
        Fix::advice(
            "Otherwise replace the key by an identity column, and make this column unique.",
        ),
    ])
}
