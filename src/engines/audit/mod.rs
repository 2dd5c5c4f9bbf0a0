//! The audit engine: a log that cannot be changed unnoticed, and from which a person can still be erased.
//!
//! A log is an ordinary table. Its rows are entries, which are added and never changed. Right before a transaction
//! commits, each entry that it wrote is sealed: it gets the next number of its chain, and a hash that covers it and the
//! entry before it. The head of a chain, kept elsewhere, exposes a superuser who rewrites everything.
//!
//! Words that the code uses:
//! - **seal**: the row of side table `<log>_seal` that has an entry's number and hashes;
//! - **head**: the row of side table `<log>_head` that has a chain's size and last hash;
//! - **secret**: a personal value of an entry, with its person and a random salt;
//! - **commitment**: the salted hash that stands for a secret in the entry's hash, and stays when the secret is erased;
//! - **order**: the sealed record of an erasure. A secret that is gone without one is a fault;
//! - **note**: a sealed fact about the log itself, such as its shape or a former name;
//! - **fill**: the value that older entries got when a column was added.
//!
//! `recording` writes an entry when a recorded table changes. `log` seals, verifies, exports and erases entries. `history`
//! reads the past of a row from them. `follow` seals or refuses DDL.

mod follow;
mod history;
mod log;
mod recording;
pub mod spec;
mod triggers;
mod undo;

use crate::error::{self, required};
use crate::pg::arguments::{Appended, Document, Regclass, Texts};
use crate::pg::catalog;
use crate::pg::subtransaction::{attempt, message};
use log::checkpoint::{self, Checkpoint};
use log::{Log, create, erase, export, personal, seal_shape, verify};
use pgrx::prelude::*;

/// Makes a table an audit log: UPDATE, DELETE and TRUNCATE are refused for everybody, and each new entry is sealed into a
/// hash chain before its transaction commits. Rows that are there already are sealed in the order in which they are
/// stored. Calling it again repairs triggers and tables, and seals no entry. After `drop_audit_log` it continues the chains.
///
/// - `log`: an ordinary table of the caller's with a primary key of one uuid, integer or text column.
/// - `chain_by`: columns of these types. Each combination of their values is a chain of its own. NULL keeps what the log
///   has; for a new log it is one chain.
/// - `erasable`: nullable columns that `erase_audit_subject` may empty. A uuid column names a person, as does a text
///   or integer column that comes first. The columns after it in the list belong to that person.
///   `column.key` names the ids under a key of a document. NULL keeps the log's
///   list. Deleting a person's row in auth.users also erases the person from the log.
///
/// `log` NULL: 22004. Volatile. Errors: 42501 not the owner, 42P16 a table or an erasable column that does not fit, 42703
/// no such column, 42804 a type that cannot name a chain, 55000 another `chain_by` or fewer erasable columns than before.
///
/// ```sql
/// SELECT community_core.create_audit_log('staff_actions', chain_by => '{organization_id}',
///                                        erasable => '{actor_id,ip_address}');
/// ```
#[pg_extern]
fn create_audit_log(
    log: Option<Regclass>,
    chain_by: default!(Option<Texts>, "NULL"),
    erasable: default!(Option<Texts>, "NULL"),
) {
    let log = required(log, "log").oid();
    create::create(
        log,
        chain_by.map(|names| names.0),
        erasable.map(|names| names.0),
    );
}

/// Records INSERT, UPDATE, DELETE and TRUNCATE of a table in an audit log: one entry for each row that changed, written
/// with the rights of the table's owner. An UPDATE that changes no recorded column writes none. A value of more than
/// 1,000,000 bytes is recorded as its SHA-256 and its length. Calling it again with `log` replaces `mapping` and
/// `exclude`. Without `log`, an empty one keeps its setting. The end of an exclusion raises a warning.
///
/// - `target`: a table of the caller's. Its owner needs INSERT on the log. Its partitions are recorded too.
/// - `log`: made by `create_audit_log`. NULL: the table's present log, or else `audit_log` in its schema, which is created
///   if it is missing.
/// - `mapping`: an object of log columns and what fills them: operation, table, schema, old, new, old.changed, new.changed,
///   user, role, key, old.key, transaction, context, `row.<column>` or `default.<text>`.
///   NULL or {}: by the usual names of the columns.
/// - `exclude`: columns of the table that never reach the log.
/// - `erasable`: lets `erase_audit_record` erase the entries of one row. NULL keeps the setting, at first false.
///
/// `target` or `exclude` NULL: 22004. Volatile. Errors: 42501 not the owner, 42703 no such column, 55000 not an audit
/// log, 22023 an invalid mapping, or a log of itself.
///
/// ```sql
/// SELECT community_core.audit_changes('customers', 'audit_logs', exclude => '{password_hash}');
/// ```
#[pg_extern]
fn audit_changes(
    target: Option<Regclass>,
    log: default!(Option<Regclass>, "NULL"),
    mapping: default!(Option<Document>, "NULL"),
    exclude: default!(Option<Texts>, "'{}'"),
    erasable: default!(Appended<bool, 4>, "NULL"),
) {
    let (target, exclude) = (required(target, "target"), required(exclude, "exclude"));
    recording::setup::attach(
        target.oid(),
        log.map(Regclass::oid),
        mapping.map(|mapping| mapping.0),
        exclude.0,
        erasable.0,
    );
}

/// Ends the recording of a table and its partitions, and seals a note of it into the log. The entries stay.
///
/// `target`: of the caller's. Volatile. Errors: 22004 NULL, 22023 not recorded, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.stop_audit_changes('customers');
/// ```
#[pg_extern]
fn stop_audit_changes(target: Option<Regclass>) {
    undo::stop_recording(required(target, "target").oid());
}

/// Makes an audit log an ordinary table again, and seals a note of it. Rows and seals stay. A later `create_audit_log`
/// continues the chains, so `verify_audit` reports what was changed in between.
///
/// `log`: of the caller's. Volatile. Errors: 22004 NULL, 2BP01 a table is still recorded in it, 42501 not the owner, 55000
/// not an audit log.
///
/// ```sql
/// SELECT community_core.drop_audit_log('staff_actions');
/// ```
#[pg_extern]
fn drop_audit_log(log: Option<Regclass>) {
    undo::drop_log(required(log, "log").oid());
}

/// Seals the columns of a log that were added under release 0.2.0, or while the event triggers were off.
///
/// `log`: of the caller's. NULL: every log that the caller owns, with a warning for one that cannot be written to.
/// Volatile. Errors: 42501 not the owner, 55000 not an audit log.
///
/// ```sql
/// SELECT community_core.seal_audit_shape('staff_actions');
/// ```
#[pg_extern]
fn seal_audit_shape(log: default!(Option<Regclass>, "NULL")) {
    for table in owned(log) {
        match attempt(|| seal_shape::seal(&Log::open(table), Default::default())) {
            Ok(_) => (),
            Err(failure) if log.is_some() => failure.rethrow(),
            Err(failure) => warning!(
                "the shape of audit log {} is not sealed: {}",
                log::table_name(table),
                message(&failure)
            ),
        }
    }
}

/// Remembers a log or a recorded table of the caller's before DDL. The event triggers call this.
#[pg_extern]
fn audit_before_ddl(target: Regclass) {
    catalog::require_owner(&target.open());
    follow::before(target.oid());
}

/// Seals what has changed since `audit_before_ddl`, or refuses it with 0A000. The event triggers call this.
#[pg_extern]
fn audit_after_ddl(target: Regclass) {
    catalog::require_owner(&target.open());
    follow::after(target.oid());
}

/// Returns one row for each fault of a log, and none if it is intact. Takes no transaction id, so it runs on a standby.
///
/// - `log`: of the caller's. NULL: every log that the caller owns.
/// - `chain`: its name, as in the table of heads. NULL: every chain.
/// - `checkpoint`: the text that `audit_checkpoint` returned earlier. A chain that does not continue it is a fault.
///
/// Result: the log; the chain, the number of the entry in it (from 1) and the entry's primary key, as far as they apply;
/// the kind of the fault, as listed in docs/audit.md; and a sentence about it. Stable. Errors: 42501 not the owner, 55000
/// not an audit log, 22023 an invalid or empty checkpoint.
///
/// ```sql
/// SELECT * FROM community_core.verify_audit('staff_actions');
/// ```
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
    let checkpoint = checkpoint.map(Checkpoint::parse);
    let faults: Vec<_> = verify::verify(&owned(log), log.is_some(), chain, checkpoint)
        .into_iter()
        .map(|fault| {
            let finding = fault.finding;
            (
                fault.log,
                fault.chain,
                finding.sequence,
                finding.entry,
                finding.fault,
                finding.detail,
            )
        })
        .collect();
    TableIterator::new(faults)
}

/// Returns the present end of each chain as a short text: a line of JSON with log, chain, size and hash. Store it where the
/// database's administrators cannot change it, and pass it to `verify_audit` later.
///
/// `log`: of the caller's. NULL: every log that the caller owns. Stable. Errors: 42501 not the owner, 55000 not an audit
/// log.
///
/// ```sql
/// SELECT community_core.audit_checkpoint('staff_actions');
/// ```
#[pg_extern(stable)]
fn audit_checkpoint(log: default!(Option<Regclass>, "NULL")) -> String {
    let marks = owned(log).into_iter().flat_map(checkpoint::take);
    marks
        .map(|mark| crate::attachment::argument::write(&mark) + "\n")
        .collect()
}

/// Erases a person from every log that the caller owns, and seals an order that records it. Data of other people stays, and
/// so do the rows that the person changed. Every chain still verifies.
///
/// `person`: the uuid. NULL: nothing happens. Result: the name of each log that had entries about the person, and their
/// number. Volatile. A log that cannot be written to raises a warning and no error.
///
/// ```sql
/// SELECT * FROM community_core.erase_audit_subject('11111111-1111-4111-8111-111111111111');
/// ```
#[pg_extern]
fn erase_audit_subject(
    person: pgrx::Uuid,
) -> TableIterator<'static, (name!(log, String), name!(entries, i64))> {
    TableIterator::new(erase::erase_from(owned(None), &person.to_string()))
}

/// As `erase_audit_subject`, for a person whose id is a number or a text.
///
/// `actor`: the id as text. `log`: of the caller's. NULL: every log that the caller owns. Result: each log that had
/// entries about the person, and their number. Volatile. Errors: 22004 `actor` NULL, 42501 not the owner, 55000 not a log.
///
/// ```sql
/// SELECT * FROM community_core.erase_audit_actor('7');
/// ```
#[pg_extern]
fn erase_audit_actor(
    actor: Option<&str>,
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<'static, (name!(log, String), name!(entries, i64))> {
    let person = personal::person(required(actor, "actor"));
    TableIterator::new(erase::erase_from(owned(log), &person))
}

/// Seals the entries that `verify_audit` reports as unsealed, as the latest of their chains. Look at them first: this
/// vouches for them.
///
/// `log`: of the caller's. NULL: 22004. Result: how many entries were sealed. Volatile. Errors: 42501 not the owner, 55000
/// not an audit log.
///
/// ```sql
/// SELECT community_core.seal_audit('staff_actions');
/// ```
#[pg_extern]
fn seal_audit(log: Option<Regclass>) -> i64 {
    let log = required(log, "log");
    create::seal_all(&Log::open(owned(Some(log))[0]))
}

/// Returns the audit logs that the caller owns: name, number of chains and of sealed entries, and what weakens the
/// protection of the log, NULL if nothing does. Stable; raises no error of its own.
///
/// ```sql
/// SELECT log, entries FROM community_core.audit_logs() WHERE problem IS NULL;
/// ```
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
    TableIterator::new(owned(None).into_iter().map(verify::summary))
}

/// Returns the log as JSON Lines for review outside the database. `examples/verify_export` checks them.
///
/// - `log`: of the caller's. NULL: 22004.
/// - `chain`: its name. NULL: every chain.
/// - `since`: only entries with a higher number. 0: all.
///
/// Result: a set of lines; docs/audit.md describes them. Stable. Errors: 42501 not the owner, 55000 not an audit log, 22023
/// a negative `since`.
///
/// ```sql
/// SELECT community_core.export_audit('staff_actions');
/// ```
#[pg_extern(stable)]
fn export_audit(
    log: Option<Regclass>,
    chain: default!(Option<String>, "NULL"),
    since: default!(Option<i64>, "0"),
) -> SetOfIterator<'static, String> {
    let since = required(since, "since");
    let log = owned(Some(required(log, "log")))[0];
    if since < 0 {
        error::raise(error::audit::negative_sequence(since));
    }
    SetOfIterator::new(export::Export::new(log, chain, since))
}

/// Returns the log, whose owner the caller must be, or every log that the caller owns.
fn owned(log: Option<Regclass>) -> Vec<pg_sys::Oid> {
    match log {
        Some(log) => {
            catalog::require_owner(&log.open());
            vec![Log::open(log.oid()).table]
        }
        None => Log::all(false),
    }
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
        audit_before_ddl,
        audit_after_ddl,
        erase_audit_actor,
        history::audit_history,
        history::audit_row_at,
        history::erase_audit_record,
        verify_audit,
        audit_checkpoint,
        erase_audit_subject,
        seal_audit,
        audit_logs,
        export_audit,
        triggers::audit_append,
        triggers::audit_append_only,
        triggers::audit_protect,
        triggers::audit_time,
        triggers::audit_erase_person,
        triggers::audit_record
    ]
);
