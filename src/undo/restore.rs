//! Implements `restore_row`, which resets one row to an earlier version.
//!
//! The caller selects the version by an *entry*, a row of the audit log, and can replace some of
//! its values with *overrides*. [`version::at_entry`] finds the values, and an [`UndoPlan`] writes
//! them. The *live* row is the one in the table now.
//!
//! There is no argument `confirm`. A column that cannot be restored exactly needs an override.

use super::checking::consent::ConsentCheck;
use super::checking::derived_consents::DerivedConsents;
use super::checking::live_rows;
use super::checking::replaced_parents::WrittenReferences;
use super::checking::trees::StoredTree;
use super::checking::trigger_values::TriggerValues;
use super::exactness::migrations::{Migrations, TableWrites};
use super::exactness::triggers::FiredTriggers;
use super::exactness::{read_back, values};
use super::guards;
use super::model::bookkeeping::{BookkeepingValues, next_bookkeeping_values};
use super::model::catalog::CatalogCache;
use super::model::column::Bookkeeping;
use super::model::comparison::has_value;
use super::model::context::{self, RESTORE_CONTEXT};
use super::model::findings::Findings;
use super::model::foreign_key::new_parent;
use super::model::packed_row::PackedRow;
use super::model::plan::UndoPlan;
use super::model::target::{UndoTarget, WritePurpose};
use super::model::write::{self, UndoWrite};
use super::reading::activity::LogActivity;
use super::reading::entries::{LoggedTransaction, Writers};
use super::reading::{entries, log_tables, undo_calls, used_entries, waiting_entries};
use super::writing::{missing_values, trial};
use crate::attachment::feature::DerivedData;
use crate::engines::audit::entry::LogEntry;
use crate::engines::audit::images::ImageColumn;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::version::{self, RowVersion};
use crate::engines::audit::{
    AuditedRow, ENTRY_SETTINGS, HistoryReader, Operation, has_pseudonym, readers, spelling,
    table_name,
};
use crate::error::{self, undo as errors};
use crate::pg::catalog;
use crate::pg::query;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::rows::changed_rows::RowSide;
use crate::pg::transaction::{self, table_lock};
use pgrx::pg_sys::Oid;

pub struct RestoreRequest<'a> {
    pub table: Oid,
    pub key: &'a str,
    pub entry: &'a str,
    /// A JSON object of columns and values, such as `{"price": 35}`.
    pub overrides: &'a str,
    /// Selects the version before (`Old`) or after (`New`) the entry's change.
    pub side: RowSide,
}

/// Updates or reinserts the row. Returns the audited columns that the caller may read, as JSON.
pub fn restore(request: &RestoreRequest) -> String {
    let (log, recording) = guards::open_log(request.table);
    if !guards::has_privilege(request.table, "INSERT, UPDATE") {
        error::raise(errors::unwritable_table(&table_name(request.table)));
    }
    readers::require_visible(log.table, [request.table]);
    table_lock::lock_for_writing(request.table);

    let audited_row = spelling::as_in_table(AuditedRow::new(
        HistoryReader::of(request.table, None),
        request.key,
    ));
    let mut cache = CatalogCache::default();
    let mut plan = UndoPlan::new(cache.for_tables(&[request.table]));
    let mut target = UndoTarget::of(
        request.table,
        &audited_row.reader.recording,
        &plan.catalog.derived,
    );
    target.purpose = WritePurpose::Restore;
    target.settings = audited_row.reader.settings.clone();
    let key = PackedRow::from_iter(
        target
            .key
            .iter()
            .zip(audited_row.key.values.iter().map(ToString::to_string)),
    );
    if plan
        .catalog
        .derived
        .contains(&DerivedData::SideTable(request.table))
    {
        target.refuse(
            errors::beyond_repair,
            &key,
            "only an engine writes this table",
        );
    }
    let overrides = read_overrides(&target, &key, request.overrides);
    let layout = entries::layout(log, &recording);
    let waits = waiting_entries::KnownWaits::read();
    if waiting_entries::blocks_restore(&waits, &layout, request.entry, &target, &key) {
        error::raise(errors::erasure_waiting(&target.action(&key)));
    }

    context::run_in(
        &format!("{RESTORE_CONTEXT} entry {}", request.entry),
        || {
            // Lock the row before reading its entries. Otherwise a concurrent UPDATE could commit in
            // between, and the live row would have a change that the entries lack.
            let live =
                live_rows::lock_visible(&target, &[&key], &target.audited(), "FOR NO KEY UPDATE")
                    .remove(0);
            let version = version::at_entry(
                &audited_row,
                request.entry,
                request.side,
                live.as_ref().map(PackedRow::unpack),
            );

            let mut conversions = version.conversions.clone();
            conversions.retain(|name, _| !overrides.has(name));
            target.set_conversions(conversions);
            target.fills = PackedRow::from_iter(&version.fills);
            let changes = audited_row.changes();
            let named = changes.iter().find(|one| one.id == request.entry);
            target.first_change = named.and_then(|one| one.moment).unwrap_or(i64::MIN);
            let tables = log_tables::all(&layout.log);
            let table = tables.iter().find(|one| one.includes(request.table));
            target.added = table.map_or_else(Vec::new, |table| table.added_columns(&target));

            let mut findings = Findings::default();
            let values = known_values(
                &target,
                &key,
                &version,
                &overrides,
                live.as_ref(),
                &mut findings,
            );
            plan.writes.extend(match &live {
                Some(live) => update(&target, live, &values, &overrides),
                None => Some(insert(&target, &version, key.with(&values), &overrides)),
            });
            plan.targets.push(target);

            plan.add_constraints(&mut cache, &[]);
            live_rows::lock(&mut plan);

            let target = &plan.targets[0];
            for write in &mut plan.writes {
                if write.operation == Operation::Insert {
                    live_rows::renew_converted(target, write, &mut BookkeepingValues::default());
                }
            }
            missing_values::require_values(target, &plan.writes);
            values::review(target, &plan.writes, &overrides, &mut findings);
            values::warn_of_uncommitted(&mut findings.warnings, target, &key, &version, &overrides);
            review_history(&plan, &key, &layout, request, &changes, &mut findings);
            require_overrides(target, &key, &overrides, &mut findings);

            let began = transaction::clock();
            write_checked(&mut plan, &layout, &overrides, &mut findings);
            undo_calls::record(layout.log.table, WritePurpose::Restore, began);
            let target = &plan.targets[0];
            require_overrides(target, &key, &overrides, &mut findings);
            findings.warnings.send();
            let row = readable_row(target, &key);

            let used_ids: Vec<_> = changes.into_iter().map(|entry| entry.id).collect();
            used_entries::lock(&audited_row.reader.layout, &used_ids);
            waits.refuse_new_waits(&layout, &used_ids);
            row
        },
    )
}

/// Raises 55000 for the first column of the `findings` that has no override.
fn require_overrides(
    target: &UndoTarget,
    key: &PackedRow,
    overrides: &PackedRow,
    findings: &mut Findings,
) {
    for inexact in findings.take_inexact(&[]) {
        if let Some(column) = inexact.column.filter(|name| !overrides.has(name)) {
            let reason = inexact.report.message();
            error::raise(errors::needs_override(&target.action(key), reason, &column));
        }
    }
}

/// Reports the columns whose logged values a migration has outdated, or whose referenced key belongs
/// to another row now. `changes` has the row's entries.
fn review_history(
    plan: &UndoPlan,
    key: &PackedRow,
    layout: &EntryLayout,
    request: &RestoreRequest,
    changes: &[LogEntry],
    findings: &mut Findings,
) {
    let target = &plan.targets[0];
    let tables = log_tables::all(&layout.log);
    let table = tables.iter().find(|one| one.includes(request.table));
    let named = changes.iter().find(|one| one.id == request.entry);
    let (Some(table), Some(named)) = (table, named) else {
        return;
    };
    let mut require = |column: &str, report| {
        findings
            .inexact(request.table, report)
            .in_column(column)
            .add_keys([target.result_key(key)])
    };

    let transaction = LoggedTransaction::of(&named.origin);
    let mut activity = LogActivity::new(layout);
    activity.since = named.origin.time;
    activity.undone.extend(transaction.clone());
    let mut references = WrittenReferences::default();
    references.add(plan);
    for (parent, value) in references.replaced(&activity) {
        for key in plan
            .keys
            .iter()
            .filter(|key| key.constraint.referenced == parent)
        {
            if plan
                .writes
                .iter()
                .any(|write| new_parent(key, write).as_ref() == Some(&value))
            {
                let column = &key.child_columns[0];
                require(column, errors::replaced_parent(column, &table_name(parent)));
            }
        }
    }

    // If the version had another value in a dropped column, such as `is_private`, then an existing
    // row has the wrong value in the column that a backfill has derived from it.
    let is_reverted = request.side == RowSide::Old || named.new.is_none();
    let has_dropped_value = changes.iter().any(|change| {
        let images =
            [&change.old, &change.new].map(|image| image.as_ref().map(PackedRow::from_iter));
        let moment = change.moment.unwrap_or(i64::MAX);
        (change.moment > named.moment || is_reverted && change.id == named.id)
            && !table
                .dropped_changes(target, images.each_ref().map(Option::as_ref), moment)
                .is_empty()
    });
    let own = TableWrites {
        log: &layout.log,
        table,
        target,
        writes: &plan.writes,
        transaction: transaction.as_ref(),
    };
    let mut migrations = Migrations::default();
    for name in &target.added {
        if has_dropped_value
            && target.is_restored_exactly(name)
            && migrations.is_filled(&own, name, Writers::WithoutActor)
        {
            require(name, errors::migrated(&target.name, name, "added"));
        }
    }

    // `access = 'password'` must not return without the password that the same UPDATE cleared.
    for write in plan
        .writes
        .iter()
        .filter(|write| write.operation == Operation::Update)
    {
        let keys = [target.key_text(key)].into();
        let mut columns = write.columns.to_vec();
        columns.retain(|name| target.columns[name].bookkeeping.is_none());
        activity.each_change(
            table.oid,
            &columns,
            Some(&keys),
            named.moment,
            &mut |entry, _| {
                let is_own = entry
                    .row_key(&target.key)
                    .is_some_and(|key| keys.contains(&key));
                let is_overwritten = is_own && (is_reverted || entry.id != named.id);
                for name in entry.new.iter().flat_map(PackedRow::unlogged_changes) {
                    if is_overwritten
                        && target.columns.contains_key(&name)
                        && target.misses_value_of(&name)
                    {
                        require(&name, errors::changed_secret(&target.name, &name));
                    }
                }
            },
        );
    }
    migrations.review(plan, &own, findings);
}

/// Writes the row, and raises an error if that restores a consent or breaks a tree. A caller who
/// overrides `lft` or `path` has chosen the node's position, and may correct the other nodes next.
fn write_checked(
    plan: &mut UndoPlan,
    layout: &EntryLayout,
    overrides: &PackedRow,
    findings: &mut Findings,
) {
    let has_position = overrides.has("lft") || overrides.has("path");
    let mut tree = None;
    if !has_position {
        tree = StoredTree::changed_by(&plan.targets[0], &plan.writes);
    }
    let mut derived = DerivedConsents::default();
    derived.before_writes(plan);
    let consents = ConsentCheck::before_writes(plan);

    let triggers = FiredTriggers::of(plan);
    read_back::write_and_verify(
        plan,
        layout,
        &triggers,
        &mut TriggerValues::default(),
        findings,
    );

    consents.refuse_restored(plan);
    derived.refuse_unexplained(&[]);
    if tree.is_some_and(|tree| tree.was_broken(&mut findings.warnings)) {
        error::raise(errors::broken_tree(&plan.targets[0].name));
    }
}

/// A column of the primary `key` is accepted only with the value that it has there.
fn read_overrides(target: &UndoTarget, key: &PackedRow, text: &str) -> PackedRow {
    if !text.starts_with('{') {
        error::raise(errors::overrides_not_object());
    }

    let overrides = PackedRow::parse(text).unwrap_or_default();
    for name in overrides.names() {
        if !catalog::has_column(&catalog::open(target.table.oid), name) {
            error::raise(errors::unknown_override(&target.name, name));
        }
        if key.has(name) && key.get(name) != overrides.get(name) {
            error::raise(errors::fixed_override(
                &target.name,
                name,
                "is part of the primary key",
            ));
        }
        if target
            .columns
            .get(name)
            .is_none_or(|column| column.is_computed())
        {
            error::raise(errors::fixed_override(
                &target.name,
                name,
                "the database computes",
            ));
        }
    }
    overrides
}

/// Returns the version's values that can be written, except overridden ones. Raises an error if a
/// needed value was erased, its column was replaced, or, for a live row, its type was changed. A
/// value that was logged only as its hash needs an override, unless the live row has it.
fn known_values(
    target: &UndoTarget,
    key: &PackedRow,
    version: &RowVersion,
    overrides: &PackedRow,
    live: Option<&PackedRow>,
    findings: &mut Findings,
) -> PackedRow {
    for replacement in &version.replacements {
        let column = target.columns.get(&replacement.present);
        if column.is_some_and(|one| !one.is_computed() && !one.is_bookkeeping_by_name()) {
            target.refuse_if_converted(key, &replacement.present);
        }
    }

    let mut known = Vec::new();
    let secrets = target.secret_settings([key, &PackedRow::from_iter(&version.values)]);
    let is_needed = |name: &&String| !overrides.has(name) && !secrets.contains(name);
    for name in version.names.iter().filter(is_needed) {
        let Some(column) = target.columns.get(name) else {
            continue;
        };
        let Some(value) = version
            .values
            .get(name)
            .filter(|value| !has_pseudonym(value))
        else {
            if !column.is_computed() && !column.is_bookkeeping_by_name() {
                target.refuse(
                    errors::unknown_value,
                    key,
                    &format!("the value of column \"{name}\" was erased, or no entry holds it"),
                );
            }
            continue;
        };

        if live.is_some() && target.is_converted(name) {
            if !is_renewed(target, key, name, value) {
                target.refuse_if_converted(key, name);
            }
            continue;
        }

        let loss = if column.is_computed() {
            None
        } else {
            column.loss_reason(value)
        };
        match (loss, live) {
            (None, _) => known.push((name, value)),
            (Some(_), Some(live)) if has_value(target, live, name, value) => (),
            (Some(reason), _) => {
                let inexact =
                    findings.inexact(target.table.oid, errors::lost_value(&target.name, &reason));
                inexact.in_column(name).add_keys([target.result_key(key)]);
            }
        }
    }
    require_overrides(target, key, overrides, findings);
    known.into_iter().collect()
}

/// Checks whether the column gets a new value anyway, so that the logged `value` is not needed.
/// That holds for generated and rollup columns, for those named like `updated_at` or
/// `lock_version`, and for a timestamp that a trigger sets in a trial UPDATE.
fn is_renewed(target: &UndoTarget, key: &PackedRow, name: &str, value: &str) -> bool {
    let column = &target.columns[name];
    if column.bookkeeping != Some(Bookkeeping::TriggerTime) || column.is_computed() {
        return column.is_computed() || column.is_bookkeeping_by_name();
    }
    let trial = key.with(&PackedRow::from_iter([(name, value)]));
    trial::probe(target, &[&trial], &[name.to_owned()], name) == [true]
}

/// Plans the UPDATE of the live row. Returns `None` if no column needs restoring and there are no
/// overrides.
fn update(
    target: &UndoTarget,
    live: &PackedRow,
    values: &PackedRow,
    overrides: &PackedRow,
) -> Option<UndoWrite> {
    let key = target.key_of(live);
    let mut changed = values.filter(|name, value| {
        let column = &target.columns[name];
        let is_kept = column.is_computed()
            || column.is_bookkeeping_by_name()
            || column.is_identity_always
            || key.has(name);
        !is_kept && live.get(name) != Some(value)
    });

    // Do not restore a column `version` if a trial UPDATE shows that a trigger sets it. A trigger
    // that runs `NEW.version := NEW.version + 1` would continue from the old number.
    for name in changed
        .clone()
        .names()
        .filter(|name| target.columns[*name].bookkeeping == Some(Bookkeeping::TriggerVersion))
    {
        let trial = changed
            .with(overrides)
            .with(&live.project(&[name.to_owned()]));
        let columns: Vec<_> = trial.names().map(str::to_owned).collect();
        if trial::probe(target, &[&trial.with(&key)], &columns, name) == [true] {
            changed = changed.filter(|other, _| other != name);
        }
    }
    if changed.is_empty() && overrides.is_empty() {
        return None;
    }

    let counted = target
        .rows(&[&key], &bookkeeping_columns(target), "")
        .remove(0);
    let wanted = key.with(&changed).with(&next_bookkeeping_values(
        target,
        &counted.unwrap_or_default(),
    ));
    Some(UndoWrite::new(0, target, key, wanted.with(overrides)))
}

fn insert(
    target: &UndoTarget,
    version: &RowVersion,
    values: PackedRow,
    overrides: &PackedRow,
) -> UndoWrite {
    let stamps = next_bookkeeping_values(target, &PackedRow::from_iter(&version.latest));
    let row = values.with(&stamps).with(overrides);
    let wanted = write::with_missing_values(target, row, &target.fills);
    UndoWrite::new(0, target, PackedRow::default(), wanted)
}

fn bookkeeping_columns(target: &UndoTarget) -> Vec<String> {
    let stamps = target
        .columns
        .iter()
        .filter(|(_, column)| column.is_bookkeeping_by_name());
    stamps.map(|(name, _)| name.clone()).collect()
}

/// Returns the audited columns of the live row that the caller may read, as a JSON object. It is
/// empty if row-level security hides the row.
fn readable_row(target: &UndoTarget, key: &PackedRow) -> String {
    let readable =
        "SELECT name FROM unnest($2) name WHERE has_column_privilege($1, name, 'SELECT')";
    let columns = query::values::<String>(
        readable,
        &[target.table.oid.into(), target.audited().into()],
    );
    let mut found = None;
    if target.visible(&[key]) == [true] {
        let image = target.image(&columns, ImageColumn::whole);
        RoleSwitch::restricted(target.table.owner)
            .with_settings(&ENTRY_SETTINGS)
            .run(|| target.select(&[key], &image, "", &mut |_, row| found = row.text(2)));
    }
    found.unwrap_or_else(|| "{}".to_owned())
}
