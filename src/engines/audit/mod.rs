//! Tamper-evident audit logs, from which a person can still be erased.
//!
//! A log is an ordinary table. Its rows are entries, which are added and never changed. Right
//! before a transaction commits, each entry that it wrote is sealed: it gets the next number of its
//! chain, and a hash that covers it and the entry before it. A copy of the latest hash, stored
//! outside the database, reveals even a superuser's rewrite of the whole log.
//!
//! Words that the code uses:
//! - **seal**: the row of side table `<log>_seal` that has an entry's number and hashes;
//! - **head**: the row of side table `<log>_head` that has a chain's size and last hash;
//! - **secret**: a personal value of an entry, with its person and a random salt;
//! - **commitment**: the salted hash that replaces a secret in the entry's hash, and is retained
//!   when the secret is erased;
//! - **erasure record** (`order` in exports): the sealed record of an erasure. Verification fails
//!   if a secret is missing without one;
//! - **note**: sealed metadata about the log, such as its column definitions (its shape) or a
//!   former name;
//! - **fill**: the value that older entries got when a column was added;
//! - **lane**: one of several parallel chains for one value of `chain_by`, which let writers commit
//!   concurrently;
//! - **pruning** (`cut` in SQL names): the removal of a log's oldest entries. Their seals are
//!   retained, packed into fewer rows.
//!
//! `recording` writes an entry when an audited table changes. `log` seals, verifies, exports and
//! erases entries. `history` reconstructs earlier versions of a row, and `log_copies` erases logged
//! values for retention policies and personal data erasure. Both share the reader in `reading` with
//! `src/undo/`. `tables` implements `audit_tables`, and `exposure` detects logged passwords and
//! roles that can read other tenants' entries. `docs/architecture.md` shows which of these folders
//! may import which.
//!
//! # The steps of one write
//!
//! 1. **Capture.** At the end of a statement, the trigger `audit_record` inserts an entry for each
//!    changed row, as the table's owner (`recording/capture.rs`). The writer still locks the rows,
//!    and that orders the entries of one row.
//! 2. **Append.** The log sets the entry's times (`log/sealing/stamps.rs`), salts its secrets and
//!    hashes its values into a digest (`log/sealing/append.rs`). The log's triggers do this for an
//!    INSERT by SQL. A single entry is written without them, if the INSERT would run only
//!    PostgreSQL's built-in code.
//! 3. **Buffer.** The digest is kept in backend memory, or in a temporary file, with the id of its
//!    subtransaction (`log/sealing/unsealed.rs`). A rollback to a savepoint drops it. An erasure in
//!    the same transaction replaces it, and needs no erasure record.
//! 4. **Seal.** After all deferred triggers, a pre-commit callback locks one lane of each chain,
//!    inserts the seals and updates the heads (`log/sealing/seal.rs`, `log/sealing/heads.rs`). It
//!    locks logs in OID order and chains in name order, and reads heads without a snapshot.
//!
//! A sealed entry can later have its secrets erased, or be deleted by pruning. Its seal is retained
//! in both cases.
//!
//! A writer holds RowExclusiveLock on the log from step 1, and the row locks of its heads from step
//! 4, until it ends. A note is sealed immediately, so a migration locks the head of `~notes` until
//! it commits, and other writers of notes wait for it. Readers acquire AccessShareLock only.
//! Verification and exports check that their snapshot is younger than any rewrite
//! (`pg/transaction/rewrite.rs`).

pub mod exposure;
mod feature;
pub mod findings;
mod history;
pub mod log;
pub mod log_copies;
mod operation;
mod reading;
pub mod recording;
pub mod slices;
mod source;
pub mod spec;
pub mod tables;
mod triggers;

// `src/undo/` uses only these items and `spec`. `scripts/check-house` enforces that.
pub use history::{audited_row::AuditedRow, order::has_pseudonym, reader::HistoryReader};
pub use history::{spelling, version};
pub use log::audited_tables::{current_log, tables_of};
pub use log::removal::queue::{postponed, waiting};
pub use log::{ENTRY_SETTINGS, KeyType, Log, OpenLog, TEXT_SETTINGS, in_entry_format, table_name};
pub use log::{name_list, options::IGNORE_REFERENCES};
pub use log::{note::is_on_hold, setup::create::erases_accounts};
pub use log::{notes, readers};
pub use operation::Operation;
pub use reading::{entry, image, key, layout, scope, settings};
pub use recording::{images, is_on as is_recorded, mapping::is_string};
pub use source::Source;
pub use tables::stopped::is_marked as is_skipped;

use crate::error::{self, required};
use crate::pg::arguments::{Regclass, Texts};
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::{attempt, message};
use log::access::{self, auditable, owned};
use log::note::NoteEvent;
use log::proof::checkpoint::{self, Checkpoint};
use log::proof::export::{Export, Since};
use log::proof::fault::{Fault, FaultKind};
use log::proof::verify;
use log::removal::{everywhere, prune};
use log::sealing::{seal, seal_shape};
use log::setup::{create, key_sequence};
use log::{options, personal};
use log_copies::erase;
use pgrx::prelude::*;
use tables::detach;

#[pg_extern]
fn create_audit_log(
    log: Option<Regclass>,
    chain_by: default!(Option<Texts>, "NULL"),
    erasable: default!(Option<Texts>, "NULL"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    create::create(
        required(log, "log").oid(),
        chain_by.map(|names| names.0),
        erasable.map(|names| names.0),
        log::owner_indexes::SealIndexes::ByOwner,
    );
}

#[pg_extern]
fn stop_audit_changes(target: Option<Regclass>) {
    let _snapshot = Snapshot::PerQuery.enter();
    detach::stop_recording(required(target, "target").oid());
}

#[pg_extern]
fn seal_audit_shape(log: default!(Option<Regclass>, "NULL")) {
    let _snapshot = Snapshot::PerQuery.enter();
    for table in owned(log) {
        match attempt(|| seal_shape::seal(&Log::open(table), Default::default())) {
            Ok(_) => (),
            Err(failure) if log.is_some() => failure.rethrow(),
            Err(failure) => {
                error::audit::unsealed_shape(&log::table_name(table), &message(&failure))
                    .report(PgLogLevel::WARNING)
            }
        }
    }
}

#[pg_extern(stable)]
fn verify_audit(
    log: default!(Option<Regclass>, "NULL"),
    chain: default!(Option<&str>, "NULL"),
    checkpoint: default!(Option<&str>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(log, String),
        name!(chain, Option<String>),
        name!(sequence, Option<i64>),
        name!(entry, Option<String>),
        name!(fault, &'static str),
        name!(detail, String),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let checkpoint = checkpoint.map(Checkpoint::parse);
    let (logs, others) = access::all_auditable(log);
    let mut faults = verify::verify(&logs, log.is_some(), chain, checkpoint);
    for other in others {
        let name = log::table_name(other);
        let reason = error::audit::log_not_audited(&name, &access::owner_name(other));
        faults.push(Fault::of_log(name, FaultKind::Unreadable, reason.message()));
    }
    TableIterator::new(faults.into_iter().map(Fault::into_row))
}

#[pg_extern(stable)]
fn verify_audit_since(
    checkpoint: Option<&str>,
) -> TableIterator<
    'static,
    (
        name!(log, String),
        name!(chain, Option<String>),
        name!(sequence, Option<i64>),
        name!(entry, Option<String>),
        name!(fault, &'static str),
        name!(detail, String),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let checkpoint = Checkpoint::parse(required(checkpoint, "checkpoint"));
    // If the checkpoint lists a log that the user may not verify, `verify_since` reports a fault.
    let (logs, _) = access::all_auditable(None);
    TableIterator::new(
        verify::verify_since(&logs, &checkpoint)
            .into_iter()
            .map(Fault::into_row),
    )
}

#[pg_extern(stable)]
fn audit_checkpoint(log: default!(Option<Regclass>, "NULL")) -> String {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let (logs, others) = access::all_auditable(log);
    if let Some(&other) = others.first() {
        let name = log::table_name(other);
        error::raise(error::audit::log_not_audited(
            &name,
            &access::owner_name(other),
        ));
    }
    let lines = logs.into_iter().flat_map(checkpoint::take);
    lines
        .map(|line| crate::attachment::argument::write(&line) + "\n")
        .collect()
}

#[pg_extern]
fn erase_audit_subject(
    person: pgrx::Uuid,
) -> TableIterator<'static, (name!(log, String), name!(entries, Option<i64>))> {
    let _snapshot = Snapshot::PerQuery.enter();
    TableIterator::new(everywhere::erase_as_caller(None, &person.to_string()))
}

#[pg_extern]
fn erase_audit_actor(
    actor: Option<&str>,
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<'static, (name!(log, String), name!(entries, Option<i64>))> {
    let _snapshot = Snapshot::PerQuery.enter();
    let person = personal::person(required(actor, "actor"));
    TableIterator::new(everywhere::erase_as_caller(log, &person))
}

#[pg_extern]
fn erase_audit_record(
    target: Option<Regclass>,
    key: Option<&str>,
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<'static, (name!(erased, i64), name!(kept, Option<i64>))> {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = required(target, "target");
    let key = required(key, "key");
    TableIterator::once(erase::erase_record(
        target.oid(),
        key,
        log.map(Regclass::oid),
    ))
}

#[pg_extern]
fn erase_audit_record_entries(
    target: Option<Regclass>,
    key: Option<&str>,
    log: Option<Regclass>,
    entries: Option<Texts>,
) -> i64 {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = required(target, "target").oid();
    let log = required(log, "log").oid();
    erase::erase_listed(
        target,
        required(key, "key"),
        log,
        &required(entries, "entries").0,
    )
}

#[pg_extern(strict)]
fn audit_logs_of(target: Regclass) -> SetOfIterator<'static, pg_sys::Oid> {
    let _snapshot = Snapshot::PerQuery.enter();
    SetOfIterator::new(erase::all_logs(target.oid()))
}

#[pg_extern]
fn seal_audit(log: Option<Regclass>) -> i64 {
    let _snapshot = Snapshot::PerQuery.enter();
    let log = required(log, "log");
    let log = Log::open(owned(Some(log))[0]);
    let entries = create::seal_all(&log);
    if entries > 0 {
        seal::write_note(&log, NoteEvent::EntriesSealed { entries });
    }
    entries
}

#[pg_extern(stable)]
fn audit_logs() -> TableIterator<
    'static,
    (
        name!(log, String),
        name!(chains, Option<i64>),
        name!(entries, Option<i64>),
        name!(problem, Option<String>),
    ),
> {
    let _snapshot = Snapshot::Active.enter();
    // Roll back after reading each log, to release its locks. Otherwise a database with many logs
    // could fill the lock table.
    let summary =
        |log| crate::pg::transaction::subtransaction::run_and_roll_back(|| verify::summary(log));
    TableIterator::new(Snapshot::Active.iterate(owned(None).into_iter().map(summary)))
}

#[pg_extern(stable)]
fn export_audit(
    log: Option<Regclass>,
    chain: default!(Option<String>, "NULL"),
    since: default!(Option<i64>, "0"),
) -> SetOfIterator<'static, String> {
    let _snapshot = Snapshot::Active.enter();
    let since = required(since, "since");
    let log = auditable(required(log, "log"));
    if since < 0 {
        error::raise(error::audit::negative_sequence(since));
    }
    let lines = Export::new(log, chain.as_deref(), Since::Number(since));
    SetOfIterator::new(Snapshot::Active.iterate(lines))
}

#[pg_extern(stable)]
fn export_audit_since(
    log: Option<Regclass>,
    checkpoint: Option<&str>,
) -> SetOfIterator<'static, String> {
    let _snapshot = Snapshot::Active.enter();
    let log = auditable(required(log, "log"));
    let sizes = Checkpoint::parse(required(checkpoint, "checkpoint")).sizes(log);
    if sizes.is_empty() {
        error::raise(error::audit::not_in_checkpoint(&log::table_name(log)));
    }
    let lines = Export::new(log, None, Since::Sizes(sizes));
    SetOfIterator::new(Snapshot::Active.iterate(lines))
}

#[pg_extern]
fn seal_audit_note(log: Option<Regclass>, note: Option<&str>) {
    let _snapshot = Snapshot::PerQuery.enter();
    let log = Log::open(owned(Some(required(log, "log")))[0]);
    let text = required(note, "note");
    if text.trim().is_empty() || text.len() > 10_000 {
        error::raise(error::audit::empty_note());
    }
    if seal::is_replica(&log) {
        error::raise(error::audit::note_on_replica(&log.name()));
    }

    // `note_lost_commits()` calls this function after a failover. A logical replica has received
    // the log's rows but not its sequence, so new entries would get duplicate keys.
    key_sequence::advance(&log);
    seal::write_note(
        &log,
        NoteEvent::Remark {
            text: text.to_owned(),
        },
    );
}

#[pg_extern]
fn cut_audit_batch(
    log: Option<Regclass>,
    before: default!(Option<TimestampWithTimeZone>, "NULL"),
) -> TableIterator<'static, (name!(entries, i64), name!(has_more, bool))> {
    let _snapshot = Snapshot::PerQuery.enter();
    TableIterator::once(prune::prune_batch(
        owned(Some(required(log, "log")))[0],
        before,
    ))
}

#[pg_extern(stable)]
fn audit_logs_to_cut() -> SetOfIterator<'static, String> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let due = owned(None)
        .into_iter()
        .filter(|log| options::should_be_pruned(*log));
    SetOfIterator::new(due.map(log::table_name).collect::<Vec<_>>())
}

extension_sql_file!(
    "../../../sql/extension/audit.sql",
    name = "audit_comments",
    requires = [
        create_audit_log,
        audit_changes,
        stop_audit_changes,
        drop_audit_log,
        seal_audit_shape,
        erase_audit_actor,
        history::audit_history,
        history::audit_row_at,
        erase_audit_record,
        erase_audit_record_entries,
        audit_logs_of,
        verify_audit,
        audit_checkpoint,
        erase_audit_subject,
        seal_audit,
        audit_logs,
        export_audit,
        export_audit_since,
        verify_audit_since,
        seal_audit_note,
        cut_audit_batch,
        audit_logs_to_cut,
        history::audit_table_at,
        history::verify_recording,
        triggers::audit_append,
        triggers::audit_append_only,
        triggers::audit_protect,
        triggers::audit_time,
        triggers::audit_erase_person,
        triggers::audit_record
    ]
);
extension_sql_file!(
    "../../../sql/extension/audit_recording.sql",
    name = "audit_recording",
    requires = ["audit_comments", undo_transaction]
);
extension_sql_file!(
    "../../../sql/extension/audit_cuts.sql",
    name = "audit_cuts",
    requires = ["audit_comments"]
);
extension_sql_file!(
    "../../../sql/extension/audit_since.sql",
    name = "audit_since",
    requires = ["audit_comments"]
);
extension_sql_file!(
    "../../../sql/extension/audit_tables.sql",
    name = "audit_tables_comments",
    requires = [audit_tables, history::audit_feed]
);
