//! Warns when the entries (rows) of an audit log may contain values of an excluded column.
//!
//! That happens if `users.pin` is excluded only after it was logged, or if a migration copies it to
//! an audited column `new_pin`, which then replaces it. The second case is stored in the triggers'
//! argument as [`Recording::leaked`], and `status()` reports it.
//!
//! Previous names of tables and columns come from the log's notes, its metadata on migrations.

use super::{OwnRecording, exclusions};
use crate::attachment::feature::{DerivedData, Engine, FeatureSpec};
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::table::Table;
use crate::attachment::{module_script, partitions, store, trigger};
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::column_name::counterpart;
use crate::engines::audit::log::note::{self, Note, NoteEvent};
use crate::engines::audit::log::notes;
use crate::engines::audit::log::sealing::lane;
use crate::engines::audit::log::{KeyType, Log, statements};
use crate::engines::audit::reading::layout::EntryLayout;
use crate::engines::audit::reading::names::{self, NameTrail, TableAlias};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::lookup;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use std::cell::LazyCell;
use std::rc::Rc;

/// Checks for an entry since time $4 for the tables $1 in the schemas $2, with a non-null value in
/// one of the columns $3 (any entry, if $3 is empty). The caller blocks the table's writers, so
/// only the last 10,000 entries are read. Returns NULL if none matches, but an older one could.
const HAS_VALUES: &str = "
WITH newest AS (
    SELECT * FROM (SELECT * FROM ONLY <log> l ORDER BY <entry_id> DESC LIMIT 10000) l
    WHERE (<happened_at> >= $4::timestamptz) IS NOT FALSE)
SELECT CASE WHEN EXISTS (
    SELECT FROM newest l <join_rows> WHERE (<table>::text = ANY ($1) AND <schema>::text = ANY ($2)) IS NOT FALSE
       AND ($3 = '{}' OR EXISTS (SELECT FROM unnest($3) c (name) WHERE coalesce(r.after ->> c.name, r.before ->> c.name) IS NOT NULL)))
    THEN true WHEN (SELECT count(*) FROM newest) < 10000 THEN false END";

/// Checks whether the log may contain values of `column`, or, for `None`, any entry of the table.
/// Returns true in case of doubt, for example if the log is damaged.
pub fn may_be_logged(table: &Table, recording: &Recording, column: Option<&str>) -> bool {
    let Some(log) = table
        .name_in_schema(&recording.schema, &recording.log)
        .find()
    else {
        return false;
    };
    let layout = || EntryLayout::new(Log::open(log), vec![recording.mapping.clone()]);
    attempt_unless_locked(|| Snapshot::Latest.run(|| search(&layout(), table, column)))
        .unwrap_or(true)
}

fn search(layout: &EntryLayout, table: &Table, column: Option<&str>) -> bool {
    let log = &layout.log;
    let notes = notes::of(log);
    let family = audited_tables::with_partitions(table.oid).into_iter();
    let family = family.filter_map(|one| Some(TableAlias::present(&Table::of(one)?)));
    let aliases = names::aliases(&notes, family.collect());
    let tables: Vec<_> = aliases
        .iter()
        .map(|one| one.identity.name.clone())
        .collect();
    let schemas: Vec<_> = aliases
        .iter()
        .map(|one| one.identity.schema.clone())
        .collect();

    let (columns, added) = column
        .map(|name| logged_names(&notes, table, name))
        .unwrap_or_default();
    // Ignore entries from before the column was added, but only if the log's ids are integers. The
    // search reads the 10,000 highest ids. With uuids, finding an old entry among them would not
    // prove that all newer entries were read.
    let since = if log.key_type() == KeyType::Integer {
        added.map(note::moment)
    } else {
        None
    };
    let arguments = [
        tables.clone().into(),
        schemas.into(),
        columns.into(),
        since.into(),
    ];

    log.owner_switch().run(|| {
        if let Some(answer) = query::value(&layout.sql(HAS_VALUES), &arguments) {
            return answer;
        }

        // The newest entries were inconclusive, so assume a match. The exception is a log with one
        // hash chain per table name: a table without a chain has no entries.
        let chains: Vec<_> = tables
            .iter()
            .flat_map(|name| lane::with_lanes(name))
            .collect();
        log.spec.chain_by.is_empty()
            || log.spec.chain_by != layout.filled(&[Source::Table])
            || query::is_true(&log.sql(statements::HAS_CHAIN), &[chains.into()])
    })
}

/// Returns the names under which a column was logged, oldest first. If a note shows that the column
/// was added later, also returns the start time of that transaction.
fn logged_names(notes: &[Note], table: &Table, column: &str) -> (Vec<String>, Option<i64>) {
    let mut names = vec![column.to_owned()];
    let mut trail = NameTrail::new(vec![TableAlias::present(table)]);
    for note in notes.iter().rev() {
        trail.step_back(note);
        if let NoteEvent::Gap {
            table,
            columns: Some(change),
            ..
        } = &note.event
            && trail.has(table)
            && change.after.iter().any(|(_, name)| *name == names[0])
        {
            match counterpart(&names[0], &change.after, &change.before) {
                Some(former) if former == names[0] => (),
                Some(former) => names.insert(0, former),
                None => return (names, note.began),
            }
        }
    }
    (names, None)
}

/// Returns the notes of a table's log, or an empty list if the log is missing or damaged.
fn notes_of(table: &Table) -> Rc<[Note]> {
    let read = || {
        Some(notes::of(&Log::open(audited_tables::current_log(
            table.oid,
        )?)))
    };
    attempt_unless_locked(|| Snapshot::Latest.run(read))
        .ok()
        .flatten()
        .unwrap_or_default()
}

pub type RollupTest<'a> = dyn Fn(&Table, &str) -> bool + 'a;

/// Returns a function that checks whether a column is a rollup, such as `posts.like_count`. Rollups
/// are excluded from the log but are not secret, so they need no warning. The catalog is read at
/// the first call.
pub fn rollup_test(engines: &[&'static Engine]) -> impl Fn(&Table, &str) -> bool {
    let derived = LazyCell::new(|| {
        let all = store::on(engines, &trigger::tables());
        all.iter()
            .flat_map(|one| one.spec.derived_data(&one.table))
            .collect::<Vec<_>>()
    });
    move |table, column| derived.contains(&DerivedData::Column(table.oid, column.to_owned()))
}

/// Warns if `audit_changes` or `audit_tables` has just excluded more columns of a table that may
/// already have entries. `before` is the table's audit configuration before that call. Rollups and
/// modules' scripts cause no warning.
pub fn warn_of_late_exclusions(table: &Table, before: Option<Recording>, is_rollup: &RollupTest) {
    let now = store::read::<Recording>(table.oid).unwrap_or_default();
    if now.exclude.is_empty() || module_script::is_running() {
        return;
    }
    let stopped = || Some(exclusions::last_end(&notes_of(table), table)?.1.clone());
    let Some(former) = before.as_ref().map(Recording::privacy).or_else(stopped) else {
        return;
    };
    let mut late = now.exclude.clone();
    late.retain(|name| !former.excludes(name) && !is_rollup(table, name));
    if !late.is_empty() && may_be_logged(table, &before.unwrap_or(now), None) {
        error::audit::late_exclusion(&table.name.to_string(), &late.join(", "))
            .report(PgLogLevel::WARNING);
    }
}

/// Adds a column to [`Recording::leaked`] if it was audited before a DDL statement (`recorded`),
/// and now has an excluded name: `new_pin` was renamed to `pin`, or its table to `users`. Key
/// columns are exempt, and so are excluded ones that are known to have no logged values.
pub fn mark_renamed_copies(
    table: &Table,
    former_table: &note::TableIdentity,
    recorded: &[(i16, String)],
) {
    let Some(mut recording) = store::read::<Recording>(table.oid) else {
        return;
    };
    let mut wanted = recording.privacy();
    if !former_table.has_name_of(&TableAlias::present(table).identity) {
        wanted.add(&exclusions::under_name([&*notes_of(table)], table));
    }

    for (number, former) in recorded {
        if let Some(name) = lookup::column_name(table.oid, *number)
            && wanted.excludes(&name)
            && !wanted.leaked.contains(&name)
            && !table.primary_key().contains(&name)
            // Search the log only if the column is now excluded. One that is still audited counts
            // as leaked in any case, because future entries will contain it.
            && (!recording.excludes(&name) || may_be_logged(table, &recording, Some(former)))
        {
            wanted.leaked.push(name);
        }
    }

    if wanted.leaked != recording.leaked
        && let Some(mut attachment) = store::on(&[Recording::engine()], &[table.oid]).pop()
    {
        recording.leaked = wanted.leaked;
        attachment.spec = Box::new(recording);
        partitions::write(&attachment);
    }
}

pub fn findings(recordings: &[OwnRecording], engines: &[&'static Engine]) -> Vec<Finding> {
    let is_rollup = rollup_test(engines);
    let mut findings = Vec::new();
    for OwnRecording { table, spec, .. } in recordings {
        let mut leaked = spec.leaked.clone();
        leaked.retain(|name| !is_rollup(table, name));
        if leaked.is_empty() {
            continue;
        }

        let open = leaked
            .iter()
            .filter(|name| !spec.excludes(name) && table.column(name).is_some());
        let exclude: Vec<_> = spec.exclude.iter().chain(open).cloned().collect();
        // Read the exclusions when the hint runs, because another hint may have added one by then.
        let call = if exclude.is_empty() {
            select(&format!("audit_changes({})", table.literal()))
        } else {
            format!(
                "SELECT community_core.audit_changes({}, exclude => excluded) FROM community_core.{}",
                table.literal(),
                super::secrets::audit_tables_call(table, &exclude, "NULL")
            )
        };
        let detail = format!(
            "a copy was recorded, so entries may have excluded values: {}",
            leaked.join(", ")
        );
        let fix = Fix::choice("after you have erased or accepted those entries", call);
        let explanation = format!(
            "{}: {detail}. {}",
            table.name,
            super::secrets::RUNBOOK_ADVICE
        );
        findings.push(
            Finding::warning(&table.name, detail)
                .with_explanation(explanation)
                .with_fix(fix),
        );
    }
    findings
}
