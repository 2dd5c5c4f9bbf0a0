//! Finds the values that an undo or `restore_row` cannot restore, because the log does not have them.
//!
//! An *excluded* column, such as a password, is omitted from the audit log. `overrides` are the
//! values that the caller of `restore_row` supplied.

use crate::engines::audit::Operation;
use crate::engines::audit::image::plain_text;
use crate::engines::audit::version::RowVersion;
use crate::error::undo as errors;
use crate::pg::query;
use crate::undo::model::findings::{Findings, Warnings};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::{UndoTarget, WritePurpose};
use crate::undo::model::write::UndoWrite;
use pgrx::pg_sys;
use std::collections::HashSet;

const MISSING_OBJECTS: &str = "
SELECT id FROM unnest($1) id WHERE NOT EXISTS (SELECT FROM pg_largeobject_metadata WHERE oid = id::oid)";

/// Reviews the `writes` of one table.
pub fn review(
    target: &UndoTarget,
    writes: &[UndoWrite],
    overrides: &PackedRow,
    findings: &mut Findings,
) {
    let inserts = writes
        .iter()
        .filter(|write| write.operation == Operation::Insert);
    let has_update = writes
        .iter()
        .any(|write| write.operation == Operation::Update);
    let mut kept_secrets = Vec::new();
    for (name, column) in &target.columns {
        if column.is_computed() || column.is_bookkeeping_by_name() || overrides.has(name) {
            continue;
        }

        if column.is_excluded {
            review_excluded(target, name, inserts.clone().collect(), findings);
            if has_update && target.is_secret(name) {
                kept_secrets.push(name.as_str());
            }
            continue;
        }

        if target.settings.values.contains(name) && !target.key.contains(name) {
            let keeps_secret = review_setting(target, name, writes, findings);
            kept_secrets.extend(keeps_secret.then_some(name.as_str()));
        }

        let has_value = |write: &&UndoWrite| {
            write
                .wanted
                .get(name)
                .is_some_and(|value| value.trim_end() != "null")
        };
        let with_value = writes.iter().filter(has_value);
        if column.image.json_type.is_some() && with_value.clone().next().is_some() {
            findings
                .warnings
                .add(errors::json_normalized(&target.name, name));
        }
        if column.base_type == pg_sys::OIDOID && !target.key.contains(name) {
            find_lost_objects(target, name, with_value.collect(), findings);
        }
        if inserts.clone().any(|write| write.kept.contains(name)) {
            findings
                .warnings
                .add(errors::key_cleared(&target.name, name));
        }
    }

    // After the undo of an account takeover, these columns still contain the intruder's password.
    if !kept_secrets.is_empty() {
        let report = errors::secrets_kept(&target.name, &kept_secrets.join(", "));
        findings.warnings.add(report);
    }
}

/// Reports the secrets of the rows that the undone transaction deleted and inserted again. The undo
/// may have nothing to write for such a row.
pub fn review_reinserted(target: &UndoTarget, findings: &mut Findings) {
    if target.reinserted.is_empty() {
        return;
    }
    for (name, column) in &target.columns {
        if column.is_excluded && target.misses_value_of(name) {
            let keys = target.reinserted.iter().map(|key| target.result_key(key));
            findings
                .inexact(target.table.oid, errors::lost_secret(&target.name, name))
                .in_column(name)
                .add_keys(keys);
        }
    }
}

/// Reviews the `writes` that lack the value of column `name`. A required string has got a random
/// value by now, which `restore_row` accepts, because it cannot ask for a confirmation.
fn review_excluded(
    target: &UndoTarget,
    name: &String,
    mut writes: Vec<&UndoWrite>,
    findings: &mut Findings,
) {
    if writes.iter().any(|write| write.wanted.has(name)) {
        findings
            .warnings
            .add(errors::random_taken(&target.name, name));
    }
    if target.purpose == WritePurpose::Restore {
        writes.retain(|write| !write.wanted.has(name));
    }
    if !writes.is_empty() && target.misses_value_of(name) {
        findings.in_writes(
            target,
            name,
            writes,
            errors::lost_secret(&target.name, name),
        );
    }
}

/// Reviews the column `name` of a table of settings, which counts as excluded in secret rows. Returns
/// whether an UPDATE leaves such a secret as it is.
fn review_setting(
    target: &UndoTarget,
    name: &String,
    writes: &[UndoWrite],
    findings: &mut Findings,
) -> bool {
    let mut lost = Vec::new();
    let mut keeps_secret = false;
    for write in writes {
        let rows = [&write.wanted, &write.expected, &write.live];
        if target.secret_settings(rows).is_empty() {
            continue;
        }
        let mut names = target.settings.names.iter();
        let is_renamed = names.any(|one| write.columns.contains(one));
        match (write.operation, write.wanted.has(name)) {
            (Operation::Insert, _) => lost.push(write),
            // The value may have changed together with the setting's name.
            (Operation::Update, false) if is_renamed => lost.push(write),
            (Operation::Update, false) => keeps_secret = true,
            _ => (),
        }
    }
    review_excluded(target, name, lost, findings);
    keeps_secret
}

/// The log stores the `oid` of a large object, but not the object itself.
fn find_lost_objects(
    target: &UndoTarget,
    name: &str,
    mut writes: Vec<&UndoWrite>,
    findings: &mut Findings,
) {
    let id = |write: &&UndoWrite| write.wanted.get(name).map(plain_text);
    let ids: Vec<_> = writes.iter().filter_map(id).collect();
    let missing = query::values::<String>(MISSING_OBJECTS, &[ids.into()]);
    let missing: HashSet<_> = missing.into_iter().collect();
    writes.retain(|write| id(write).is_some_and(|id| missing.contains(&id)));
    if !writes.is_empty() {
        let report = errors::large_object(&target.name, name);
        findings.in_writes(target, name, writes, report);
    }
}

/// Warns if `restore_row` wrote an intermediate version of a row: one transaction changed restored
/// columns both before and after that version, so it was not the one committed.
pub fn warn_of_uncommitted(
    warnings: &mut Warnings,
    target: &UndoTarget,
    key: &PackedRow,
    version: &RowVersion,
    overrides: &PackedRow,
) {
    let is_restored = |name: &String| {
        let column = target.columns.get(name);
        column.is_some_and(|one| !one.is_computed() && !one.is_bookkeeping_by_name())
            && !overrides.has(name)
    };
    let [before, after] = &version.changed_around;
    if before.iter().any(is_restored) && after.iter().any(is_restored) {
        warnings.add(errors::uncommitted_version(
            &target.name,
            &target.key_text(key),
        ));
    }
}
