//! Implements `create_audit_log()`: creates a table's side tables and triggers, and seals its
//! existing rows (entries). A second call recreates missing side tables and triggers, but only
//! warns about entries without a seal.
//!
//! Terms:
//! - side tables: `<log>_seal` and `<log>_head`, which store the hash chains
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - note: metadata in the log's hash chain `~notes`, such as a rename
//! - erasure record: a sealed list of the personal values that an erasure removed

use super::columns::{self, ID_TYPES, check_columns};
use super::key_sequence;
use super::protection;
use crate::attachment::check::{self, refuse_citus};
use crate::attachment::locks::SetupLocks;
use crate::attachment::module_script;
use crate::engines::audit::log::note::{self, NoteEvent};
use crate::engines::audit::log::owner_indexes::SealIndexes;
use crate::engines::audit::log::proof::fault::FaultKind;
use crate::engines::audit::log::proof::verify;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::sealing::seal_shape;
use crate::engines::audit::log::sealing::unsealed;
use crate::engines::audit::log::{Log, LogRow, STARTS};
use crate::engines::audit::log::{find, options, owner_indexes, statements};
use crate::engines::audit::spec::AuditLog;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::constraints;
use crate::pg::catalog::defaults;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::query::{self, Snapshot, Statement, snapshot};

use crate::pg::catalog::side_table;
use crate::pg::owner_rights;
use pgrx::pg_sys::{self, Oid};
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

pub fn create(
    table: Oid,
    chain_by: Option<Vec<String>>,
    erasable: Option<Vec<String>>,
    indexes: SealIndexes,
) {
    catalog::require_own_table(table);
    refuse_citus(&[table]);
    let mut locks = SetupLocks::default()
        .block_writers([table])
        .block_everybody(side_tables_of(table));
    if erasable.as_ref().is_some_and(|columns| !columns.is_empty()) {
        locks = locks.block_writers(accounts_without_trigger());
    }
    locks.acquire();

    let relation = catalog::open(table);
    let name = catalog::qualified_name(&relation);

    let before = Log::look_up(table).ok();
    side_table::follow_owner(table);
    let dropped = if before.is_none() {
        dropped_definition(&relation)
    } else {
        None
    };
    let known = before.as_ref().map(|log| &log.spec).or(dropped.as_ref());

    let spec = AuditLog {
        side_tables: match known {
            Some(known) => known.side_tables.clone(),
            None => side_tables(table),
        },
        key: key(&relation, &name),
        chain_by: resolve_column_list(
            &name,
            "chain_by",
            known.map(|known| &known.chain_by),
            chain_by,
            |before, given| before == given,
        ),
        erasable: resolve_column_list(
            &name,
            "erasable",
            known.map(|known| &known.erasable),
            erasable,
            |before, given| before.iter().all(|column| given.contains(column)),
        ),
        times: match known {
            Some(known) => known
                .times
                .iter()
                .filter(|time| catalog::has_column(&relation, time))
                .cloned()
                .collect::<Vec<_>>(),
            None => times(table),
        },
    };
    check(&relation, &name, &spec);
    check::require_that(table, |check| spec.expect_stored_chain(check));

    let log = Log::new(
        table,
        catalog::owner(&relation),
        relation.namespace().to_owned(),
        relation.name().to_owned(),
        spec,
    );
    drop(relation);

    let is_new = before.is_none() && !exists(&log.seal);
    if is_new
        && !module_script::is_running()
        && let Some(other) = find::log_name_of(table)
    {
        error::raise(error::audit::recorded_log(&name, &other));
    }
    for (column, reason) in columns::unerasable(&log) {
        let is_listed = |item: &String| item.split('.').next() == Some(&column) || *item == column;
        if known.map_or(is_new, |known| !known.erasable.iter().any(is_listed)) {
            error::raise(error::audit::not_erasable(&name, &column, &reason));
        }
    }
    if is_new && let Some(time) = columns::imprecise_times(&log).first() {
        error::raise(error::audit::imprecise_time(
            &name,
            &quote_ident(&time.name),
        ));
    }
    columns::widen_times(&log);

    log.attach_side_tables();
    log.owner_switch().run(|| create_side_tables(&log, indexes));
    log.attach_side_tables();
    protection::install(&log);
    if !log.spec.erasable.is_empty() {
        create_account_trigger(&name, is_new);
    }

    // Load the log again, because the first `Log` lacks the OIDs of side tables that were just
    // created.
    let log = Log::open(table);
    key_sequence::advance(&log);
    if is_new {
        seal_all(&log);
        // Under REPEATABLE READ, `seal_all` misses changes that were committed between the snapshot
        // and our lock. Verify the log under the latest snapshot, and fail if it differs.
        if snapshot::is_repeatable_read() && Snapshot::Latest.run(|| !is_sealed_as_it_is(&log)) {
            error::raise(error::audit::newer_rows(&name));
        }
        return;
    }

    if dropped.is_some() {
        seal::write_note(&log, NoteEvent::LogContinued);
    }
    seal_shape::seal(&log, BTreeMap::new());
    // Write the options `keep` (retention period) and `hold` (legal hold) to a note if
    // `drop_audit_log()` has reset them, or if no note has them yet. In other cases they may have
    // been lost with the triggers, and a new note would lift the hold by accident.
    if dropped.is_some() || options::sealed(table).is_empty() {
        options::seal_terms(&log);
    }

    let unsealed = count_unsealed(&log) - unsealed::entries(table).len() as i64;
    if unsealed > 0 {
        error::audit::unsealed_entries(&name, unsealed).report(PgLogLevel::WARNING);
    }
}

/// Returns the existing side tables of a log, also after `drop_audit_log()`.
pub fn side_tables_of(table: Oid) -> Vec<Oid> {
    match Log::look_up(table) {
        Ok(log) => log.tables().split_off(1),
        Err(_) => side_table::bound_to(table).collect(),
    }
}

/// Returns `auth.users` if it still needs the trigger that erases deleted accounts from logs, and
/// the current user may create that. Callers lock it together with their own tables. Locking it
/// later could deadlock with a sign-up, which writes `auth.users` and then `profiles`.
pub fn accounts_without_trigger() -> Option<Oid> {
    let accounts = catalog::find("auth", "users")?;
    query::is_true(MAY_CREATE_ACCOUNT_TRIGGER, &[]).then_some(accounts)
}

fn is_sealed_as_it_is(log: &Log) -> bool {
    let faults = verify::verify(&[log.table], true, None, None);
    faults
        .iter()
        .all(|fault| fault.finding.fault == FaultKind::Protection)
}

/// Returns the configuration that `drop_audit_log()` saved in the table's last note, or `None` if
/// that function has not ended the log.
pub fn dropped_definition(table: &OpenRelation) -> Option<AuditLog> {
    let name = catalog::qualified_name(table);
    let candidates = query::rows(ABANDONED_SEAL_TABLES, &[table.oid().into()], |row| {
        let seals = row.required(3);
        let has_columns = ["chain", "sequence", "erasure"]
            .iter()
            .all(|name| lookup::column_number(seals, name).is_some());
        if !has_columns {
            return None;
        }
        row.get::<String>(1).zip(row.get::<bool>(2))
    });

    candidates
        .into_iter()
        .flatten()
        .find_map(|(seal, is_bound)| {
            let last =
                owner_rights::as_owner(catalog::owner(table), || note::in_table(&seal)).pop()?;
            match last.event {
                NoteEvent::LogDropped { definition } if is_bound || last.log == name => {
                    Some(definition)
                }
                _ => None,
            }
        })
}

/// Finds candidates for the `<log>_seal` of the former log $1: tables of the same owner that are
/// named like one and lack the protective trigger. Those that depend on $1 come first. A restore
/// loses that dependency, so independent tables in the same schema are included.
const ABANDONED_SEAL_TABLES: &str = "
SELECT s.oid::regclass::text, d.refobjid IS NOT NULL, s.oid FROM pg_class c
JOIN pg_class s ON s.relowner = c.relowner AND s.relkind = 'r' AND s.relname LIKE '%seal%'
LEFT JOIN pg_depend d ON (d.classid, d.objid, d.refclassid, d.deptype) = ('pg_class'::regclass, s.oid, 'pg_class'::regclass, 'i')
WHERE c.oid = $1 AND coalesce(d.refobjid = c.oid, s.relnamespace = c.relnamespace)
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE table_id = s.oid AND trigger_name = 'audit_protect') ORDER BY 2 DESC";

/// Creates the trigger on `auth.users` that erases a deleted account from all logs, unless it
/// exists or there is no uuid column `auth.users.id`. If the current user lacks the TRIGGER
/// privilege, a new log is refused, whereas a repair or a module's script only warns.
fn create_account_trigger(name: &str, is_new: bool) {
    let role = || query::values::<String>("SELECT quote_ident(current_user)", &[]).concat();
    let id = catalog::find("auth", "users").and_then(|users| catalog::columns::named(users, "id"));
    if id.is_none_or(|id| id.type_oid != pg_sys::UUIDOID) {
        return;
    }
    match query::values::<bool>(MAY_CREATE_ACCOUNT_TRIGGER, &[]).first() {
        Some(true) => query::execute_ddl(
            "CREATE TRIGGER audit_erase_person AFTER DELETE ON auth.users FOR EACH ROW
             EXECUTE FUNCTION community_core.audit_erase_person()",
        ),
        Some(false) if is_new && !module_script::is_running() => {
            error::raise(error::audit::accounts_not_erased(name, &role()))
        }
        Some(false) => error::audit::accounts_not_erased(name, &role()).report(PgLogLevel::WARNING),
        None => (),
    }
}

/// Returns whether the current user may create the trigger `audit_erase_person` on `auth.users`.
/// Returns no row if the table is missing or already has it.
const MAY_CREATE_ACCOUNT_TRIGGER: &str = "
SELECT has_table_privilege(c.oid, 'TRIGGER') FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE n.nspname = 'auth' AND c.relname = 'users' AND c.relkind = 'r'
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE table_id = c.oid AND trigger_name = 'audit_erase_person')";

/// Resolves the argument `chain_by` or `erasable`: returns `given`, or else the existing log's list
/// `before`. Raises an error if both are set and `fits` rejects the change: `chain_by` must stay
/// the same, and `erasable` must keep all its columns.
fn resolve_column_list(
    name: &str,
    argument: &str,
    before: Option<&Vec<String>>,
    given: Option<Vec<String>>,
    fits: fn(&Vec<String>, &Vec<String>) -> bool,
) -> Vec<String> {
    match (before, given) {
        (Some(before), Some(given)) if !fits(before, &given) => {
            error::raise(error::audit::other_definition(
                name,
                argument,
                &format!("{before:?}"),
                &format!("{given:?}"),
            ))
        }
        (_, Some(given)) => given,
        (Some(before), None) => before.clone(),
        (None, None) => Vec::new(),
    }
}

/// Chooses the names of the side tables, with a number appended if they are taken. The side tables
/// of an earlier log of this table are reused, as after DROP EXTENSION.
fn side_tables(log: Oid) -> [String; 2] {
    let has_columns = |table: Oid, wanted: &[(&str, Oid)]| {
        lookup::is_table(table)
            && wanted.iter().all(|(name, type_oid)| {
                catalog::columns::named(table, name).is_some_and(|one| one.type_oid == *type_oid)
            })
    };
    let names = query::rows(SIDE_TABLES, &[log.into()], |row| {
        let is_free = match (row.get::<Oid>(3), row.get::<Oid>(4)) {
            (None, None) => true,
            // An application's own hash chain can have exactly the three columns of our heads.
            (None, Some(head)) => side_table::bound_to(log).any(|side| side == head),
            (Some(seal), head) => {
                has_columns(seal, &SEAL_COLUMNS)
                    && head.is_none_or(|head| has_columns(head, &HEAD_COLUMNS))
            }
        };
        is_free.then_some([row.required(1), row.required(2)])
    });
    let no_name = || {
        error::raise(error::audit::wrong_table(
            &crate::engines::audit::log::table_name(log),
            "has no free names for its side tables",
        ))
    };
    names.into_iter().flatten().next().unwrap_or_else(no_name)
}

const SEAL_COLUMNS: [(&str, Oid); 6] = [
    ("chain", pg_sys::TEXTOID),
    ("sequence", pg_sys::INT8OID),
    ("digest", pg_sys::BYTEAOID),
    ("hash", pg_sys::BYTEAOID),
    ("personal", pg_sys::JSONBOID),
    ("erasure", pg_sys::JSONOID),
];
const HEAD_COLUMNS: [(&str, Oid); 3] = [
    ("chain", pg_sys::TEXTOID),
    ("size", pg_sys::INT8OID),
    ("hash", pg_sys::BYTEAOID),
];

/// Lists candidate names for the side tables of log $1 (`<log>_seal`, `<log>_seal2` and so on),
/// with any relations that have them. Skips another log's side tables, which keep their names when
/// that log is renamed, for example to archive it.
const SIDE_TABLES: &str = "
SELECT seal, head, taken[1], taken[2] FROM pg_class c, generate_series(1, 99) n, coalesce(nullif(n, 1)::text, '') number,
       concat(c.relname, '_seal', number) seal, concat(c.relname, '_head', number) head,
       LATERAL (SELECT ARRAY(SELECT (SELECT oid FROM pg_class s WHERE (s.relnamespace, s.relname) = (c.relnamespace, side::name))
                             FROM unnest(ARRAY[seal, head]) side)) t (taken)
WHERE c.oid = $1 AND NOT EXISTS (
    SELECT FROM pg_depend WHERE (classid, refclassid, deptype) = ('pg_class'::regclass, 'pg_class'::regclass, 'i')
                            AND objid = ANY (taken) AND refobjid <> c.oid OFFSET 0)
ORDER BY n";

/// Returns the primary key column. Raises an error unless the key is a single uuid, integer or text
/// column.
fn key(relation: &OpenRelation, name: &str) -> String {
    constraints::single_key_column(relation.oid())
        .filter(|key| ID_TYPES.contains(&catalog::column(relation, key).type_oid))
        .unwrap_or_else(|| error::raise(error::audit::wrong_table(name, "has no such primary key")))
}

fn check(relation: &OpenRelation, name: &str, spec: &AuditLog) {
    let oid = relation.oid();
    let inherits = !lookup::inheritance_relatives(oid).is_empty();
    if let Some(reason) = query::values::<String>(UNFIT, &[oid.into(), inherits.into()]).first() {
        error::raise(error::audit::wrong_table(name, reason));
    }
    let mut writing = constraints::foreign_keys(oid);
    writing.retain(|key| key.updates() || key.on_delete == constraints::KeyAction::Cascade);
    if let Some(constraint) = &writing.iter().map(|key| key.name()).min() {
        error::raise(error::audit::wrong_foreign_key(name, constraint));
    }
    check_columns(relation, spec);
}

const UNFIT: &str = "
SELECT CASE WHEN relkind = 'p' OR relispartition THEN 'is partitioned'
            WHEN $2 THEN 'inherits'
            WHEN relpersistence <> 'p' THEN 'does not survive a crash'
            WHEN octet_length(relname::text) > 56 THEN 'has a name of more than 56 bytes' END
FROM pg_class c WHERE c.oid = $1";

/// Checks whether a table has the trigger that erases a deleted account from the logs.
pub fn erases_accounts(table: Oid) -> bool {
    let triggers = catalog::triggers::on(&[table]);
    triggers
        .iter()
        .any(|one| one.function == "audit_erase_person")
}

/// Returns the sorted names of the `timestamptz` columns whose default is `now()` or a synonym.
fn times(table: Oid) -> Vec<String> {
    let is_start = |sql: String| STARTS.contains(&&*sql);
    let mut all = catalog::columns::all(table);
    all.retain(|column| {
        column.type_oid == pg_sys::TIMESTAMPTZOID
            && defaults::own(table, column).is_some_and(is_start)
    });
    let sorted: BTreeSet<_> = all.into_iter().map(|column| column.name).collect();
    sorted.into_iter().collect()
}

fn table_named(name: &str) -> Option<Oid> {
    query::value("SELECT to_regclass($1)::oid", &[name.into()])
}

fn exists(table: &str) -> bool {
    table_named(table).is_some()
}

/// Creates any missing side tables, and revokes all other roles' privileges on both.
fn create_side_tables(log: &Log, indexes: SealIndexes) {
    let seal = &log.seal;
    let head = &log.head;
    let key_type = log.key_type().sql();
    let [seal_name, head_name] = &log.spec.side_tables;
    let name = |table: &str, suffix: &str| quote_ident(&format!("{table}_{suffix}"));

    let is_new = !exists(seal);
    query::execute_ddl(&format!(
        "CREATE TABLE IF NOT EXISTS {seal} (
             chain text COLLATE \"C\" NOT NULL, sequence bigint NOT NULL, entry {key_type}, written_at timestamptz,
             digest bytea NOT NULL, hash bytea NOT NULL, personal jsonb, erasure json,
             CONSTRAINT {} PRIMARY KEY (chain, sequence));
         COMMENT ON TABLE {seal} IS 'One row for each sealed entry: its number in its chain, when it was written, the hash of its values (digest), and the hash that links it to the entry before (hash).';
         CREATE TABLE IF NOT EXISTS {head} (
             chain text COLLATE \"C\" NOT NULL, size bigint NOT NULL, hash bytea NOT NULL,
             CONSTRAINT {} PRIMARY KEY (chain)) WITH (fillfactor = 50);
         COMMENT ON TABLE {head} IS 'One row for each chain: the number of its entries, and the hash of the last one.'",
        name(seal_name, "pkey"),
        name(head_name, "pkey"),
    ));

    if !log.spec.erasable.is_empty()
        && let Some(seals) = table_named(seal)
    {
        owner_indexes::create(log, seals, indexes);
    }

    // This index finds a chain's erasure records. Building it on an existing table would block the
    // log's writers, so `status()` only suggests it there.
    if is_new {
        query::execute_ddl(&format!(
            "CREATE INDEX ON {seal} (chain, sequence) WHERE erasure IS NOT NULL"
        ));
    }

    for table in [seal, head] {
        revoke_all(table);
        query::execute_ddl(&format!("ALTER TABLE {table} ENABLE ROW LEVEL SECURITY"));
    }
}

/// Revokes the table privileges of all roles except the owner, such as those that a new table got
/// from ALTER DEFAULT PRIVILEGES.
pub fn revoke_all(table: &str) {
    for grantee in query::values::<String>(GRANTEES, &[table.into()]) {
        query::execute_ddl(&format!("REVOKE ALL ON {table} FROM {grantee}"));
    }
}

const GRANTEES: &str = "
SELECT DISTINCT CASE a.grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(a.grantee)) END
FROM pg_class c, aclexplode(c.relacl) a WHERE c.oid = $1::regclass AND a.grantee <> c.relowner";

/// Seals the entries without a seal in physical order, and returns their number. Skips those that
/// the current transaction will seal when it commits.
pub fn seal_all(log: &Log) -> i64 {
    const BATCH_SIZE: usize = 10_000;
    let unsealed = log.sql(statements::TO_SEAL);
    let waiting = unsealed::entries(log.table);
    let mut items = Vec::new();
    let mut count = 0;

    log.owner_switch().run(|| {
        query::connect(|connection| {
            connection.for_each(&Statement::new(unsealed, &[]), &[], |row| {
                let row = LogRow::read(log, row, 1);
                if !waiting.contains_key(&row.key) {
                    items.push(seal::item(log, row, &log.erasable));
                    count += 1;
                }
                if items.len() == BATCH_SIZE {
                    seal::seal(log, &std::mem::take(&mut items), None);
                }
            });
        });
    });

    seal::seal(log, &items, None);
    count
}

fn count_unsealed(log: &Log) -> i64 {
    let count = format!(
        "SELECT count(*) FROM ({}) AS unsealed",
        log.sql(statements::UNSEALED)
    );
    log.owner_switch().run(|| {
        query::values::<i64>(&count, &[None::<Vec<String>>.into()])
            .iter()
            .sum()
    })
}
