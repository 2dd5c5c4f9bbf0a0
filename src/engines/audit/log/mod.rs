//! An audit log: an append-only table whose rows (entries) are linked in hash chains.
//!
//! [`setup`] adds the triggers and two side tables. `<log>_seal` stores a hash record (seal) for
//! each entry, which includes the hash of its contents (digest). `<log>_head` stores the length and
//! latest hash (head) of each chain. [`sealing`] writes both before a commit, and [`proof`]
//! verifies and exports them. [`removal`] prunes old entries and erases personal values, which
//! [`personal`] makes possible without changing a hash. [`note`] records events such as a rename,
//! and [`shape`] keeps older entries verifiable after a column is added. [`audited_tables`] finds
//! the tables that write to a log, and [`access`] checks who may read or change it.
//!
//! This file reads a log's definition from its triggers and the catalog, and caches it as a
//! [`Log`]. Generated SQL gives the log the alias `l`, and its seals the alias `s`.

pub mod accepted;
pub mod access;
pub mod audited_tables;
pub mod column_name;
pub mod columns;
pub mod find;
pub mod hash;
pub mod insert_columns;
pub mod name_list;
pub mod note;
pub mod notes;
pub mod options;
pub mod owner_indexes;
pub mod personal;
pub mod proof;
pub mod readers;
pub mod removal;
pub mod sealing;
pub mod setup;
pub mod shape;
pub mod statements;
pub mod stored_secrets;

use super::spec::AuditLog;
use crate::attachment::argument;
use crate::attachment::options as stored_options;
use crate::attachment::table::Table;
use crate::error;
use crate::pg::catalog::constraints;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::side_table;
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::catalog::{self, quote_ident, quote_qualified};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Record, Snapshot, Statement};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::rows::row::StoredColumn;
use crate::pg::rows::sent_rows::SendMethod;
use crate::pg::utf8;
use crate::text::template;
use columns::HashEncoding;
use hash::{Hash, typed};
use personal::{ColumnBytes, ErasableColumns, PersonalColumn, Secret, ValueFormat};
use pgrx::pg_sys::{Oid, REGCLASSOID, TEXTARRAYOID};
use removal::pack;
use sealing::lane;
use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;
use std::ffi::CStr;
use std::ops::Deref;
use std::rc::Rc;
use std::sync::LazyLock;

pub struct Log {
    pub table: Oid,
    pub owner: Oid,
    pub schema: String,
    pub relation: String,
    pub spec: AuditLog,
    /// The quoted, qualified name of `<log>_seal`.
    pub seal: String,
    /// The quoted, qualified name of `<log>_head`.
    pub head: String,
    /// The OIDs of `<log>_seal` and `<log>_head`. `None` for a table that is missing.
    sides: [Option<Oid>; 2],
    /// The option `lanes`: how many transactions can commit to one chain concurrently.
    pub lanes: u8,
    /// The option `compact_seals`: whether a new seal stores one random seed instead of a salt for
    /// each personal value.
    pub has_compact_seals: bool,
    /// Sorted by name, which is the order in which they are hashed.
    pub columns: Vec<PersonalColumn>,
    /// The hash of all column names and types.
    types: Hash,
    /// Whether new digests also cover the column types. False only while the installed extension
    /// version is too old to have `seal_audit_shape()`, which records column changes.
    pub is_typed: bool,
    /// The columns with personal values, from the argument `erasable` of `create_audit_log()`. They
    /// apply to entries that the application inserts itself. The triggers that log a table's
    /// changes compute a list for that table instead.
    pub erasable: ErasableColumns,
    /// For each of `columns`, the SQL expression for its hashed bytes, such as
    /// `pg_catalog.uuid_send(l.id)`.
    pub sent: Vec<String>,
    /// For each of `columns`, its attribute number and how to compute its hashed bytes without a
    /// query. `None` if entries must be read by SQL, for example because of a composite column.
    pub direct: Option<Vec<(i16, SendMethod)>>,
    settings: Vec<(&'static CStr, &'static str)>,
    /// The columns that are overwritten in each new entry, such as `created_at`. Looked up on first
    /// use.
    stamps: OnceCell<Vec<(StoredColumn, Stamp)>>,
    /// Whether the side tables are known to have the log's owner and to depend on the log, so that
    /// a write can skip [`Log::attach_side_tables`].
    pub is_attached: Cell<bool>,
    /// Reads the new entries from the transition table of the log's AFTER INSERT trigger.
    pub inserted: Statement,
    /// Reads the entries whose primary keys are in the array $1.
    pub by_keys: Statement,
    pub last_note: Statement,
}

/// The cached result of [`Log::look_up`]. It is also cached for a table that is not a log.
pub struct CachedLookup {
    table: Oid,
    /// `Err` has the table's name, for the error message, if the table is not a log.
    log: Result<Log, String>,
}

/// The type in which `<log>_seal.entry` stores the log's primary key. All integer keys are stored
/// as `bigint`.
#[derive(Clone, Copy, PartialEq)]
pub enum KeyType {
    Uuid,
    Text,
    Integer,
}

impl KeyType {
    pub fn sql(self) -> &'static str {
        match self {
            KeyType::Uuid => "uuid",
            KeyType::Text => "text",
            KeyType::Integer => "bigint",
        }
    }
}

/// A value that the extension writes into a column of each new entry, whatever the INSERT supplies.
#[derive(Clone, Copy)]
enum Stamp {
    /// The start of the entry's transaction.
    Start,
    Clock,
    Login,
}

/// A shared reference to a cached [`Log`].
#[derive(Clone)]
pub struct OpenLog(Rc<Cached<CachedLookup>>);

impl Deref for OpenLog {
    type Target = Log;

    fn deref(&self) -> &Log {
        match &self.0.log {
            Ok(log) => log,
            Err(name) => error::raise(error::audit::not_a_log(name)),
        }
    }
}

/// An entry that is ready to be hashed: its primary key, its chain's name, and each column's bytes.
pub struct LogRow<'a> {
    pub key: String,
    pub chain: String,
    pub values: ColumnBytes<'a>,
}

pub const LANES: &str = "lanes";
const COMPACT_SEALS: &str = "compact_seals";

/// The optional log column with the clock time at which an entry was written. In contrast,
/// `created_at` is the start of its transaction.
pub const HAPPENED_AT: &str = "happened_at";

/// The spellings of a column default that returns the start of the transaction.
pub const STARTS: [&str; 3] = ["now()", "CURRENT_TIMESTAMP", "transaction_timestamp()"];

/// Binary send functions convert text to the client's encoding. This setting is applied while
/// hashing, so that all clients get the same hashes.
pub const UTF8_CLIENT: (&CStr, &str) = (c"client_encoding", "UTF8");

/// Makes dates and times print the same in every session.
pub const DATE_SETTINGS: [(&CStr, &str); 2] = [(c"DateStyle", "ISO, MDY"), (c"TimeZone", "UTC")];

/// Makes intervals, floats, binary data and money print the same in every session.
pub const TEXT_SETTINGS: [(&CStr, &str); 5] = [
    (c"IntervalStyle", "postgres"),
    (c"extra_float_digits", "1"),
    (c"bytea_output", "hex"),
    (c"lc_monetary", "C"),
    (c"xmlbinary", "base64"),
];

/// The fixed output settings with which values are written to entries, such as the time zone UTC,
/// and a safe search path. Use them to print a value that will be compared with a logged one.
pub static ENTRY_SETTINGS: LazyLock<Vec<(&CStr, &str)>> =
    LazyLock::new(|| [&DATE_SETTINGS[..], &TEXT_SETTINGS, &[SAFE_SEARCH_PATH]].concat());

/// Runs `work` as `role`, as `as_owner` does, and with [`ENTRY_SETTINGS`], so that values are
/// printed as in entries.
pub fn in_entry_format<T>(role: Oid, work: impl FnOnce() -> T) -> T {
    RoleSwitch::restricted(role)
        .with_settings(&ENTRY_SETTINGS)
        .run(work)
}

impl Cacheable for CachedLookup {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table
            || self
                .log
                .as_ref()
                .is_ok_and(|log| log.sides.contains(&Some(table)) || log.sides.contains(&None))
    }
}

backend_state! {
    static LOGS: &'static TriggerCache<CachedLookup> = TriggerCache::leak();
}

impl Log {
    /// Returns the cached log. Raises 55000 if `table` is not a log.
    pub fn open(table: Oid) -> OpenLog {
        Log::look_up(table).unwrap_or_else(|name| {
            error::raise(match find::log_name_of(table) {
                Some(log) => error::audit::table_for_log(&name, &catalog::quote_literal(&log)),
                None => error::audit::not_a_log(&name),
            })
        })
    }

    /// Returns the cached log, or `Err` with the table's name if `table` is not a log.
    pub fn look_up(table: Oid) -> Result<OpenLog, String> {
        let read = || CachedLookup {
            table,
            log: Log::read(table),
        };
        let found = LOGS.with(|logs| logs.get(table, read));
        match &found.log {
            Ok(_) => Ok(OpenLog(found)),
            Err(name) => Err(name.clone()),
        }
    }

    fn read(table: Oid) -> Result<Log, String> {
        let Some(Table {
            name: RelationName { schema, relation },
            owner,
            ..
        }) = Table::of(table)
        else {
            return Err(table.to_u32().to_string());
        };
        let name = quote_qualified(&schema, &relation);
        let Some(text) = find::argument_of(table) else {
            return Err(name);
        };
        let mut spec: AuditLog = argument::read("audit_append", &name, &[text]);
        spec.key = constraints::single_key_column(table).unwrap_or(spec.key);
        Ok(Log::new(table, owner, schema, relation, spec))
    }

    pub fn new(table: Oid, owner: Oid, schema: String, relation: String, spec: AuditLog) -> Log {
        let (names, bytes): (Vec<_>, Vec<_>) = columns::of(table).into_iter().unzip();
        let described = || names.iter().zip(&bytes);
        let sent: Vec<_> = described()
            .map(|(column, bytes)| bytes.sql(&column.name))
            .collect();

        let is_id_column = |name: &String| {
            names
                .iter()
                .any(|column| column.name == *name && column.is_id())
        };
        let mut direct: Option<Vec<_>> = described()
            .map(|(column, bytes)| Some((column.number, bytes.direct()?)))
            .collect();
        if !is_id_column(&spec.key)
            || !spec.chain_by.iter().all(is_id_column)
            || utf8::needs_conversion()
        {
            direct = None;
        }

        let mut settings = vec![SAFE_SEARCH_PATH, UTF8_CLIENT];
        if bytes
            .iter()
            .any(|bytes| matches!(bytes, HashEncoding::Text))
        {
            settings.extend(DATE_SETTINGS.iter().chain(&TEXT_SETTINGS));
        }

        let found = spec
            .side_tables
            .each_ref()
            .map(|name| (name, side_table::find(table, name)));
        let sides = found
            .each_ref()
            .map(|(_, side)| side.as_ref().map(|side| side.oid));
        let is_attached = found.iter().all(|(_, side)| {
            side.as_ref()
                .is_some_and(|side| side.is_bound && lookup::owner(side.oid) == Some(owner))
        });
        let [seal, head] = found.map(|(name, side)| {
            side.map_or_else(|| quote_qualified(&schema, name), |side| side.name)
        });

        let lanes = stored_options::stored(table, LANES).and_then(|text| text.parse().ok());
        let mut log = Log {
            types: personal::types(&names, &[]),
            is_typed: catalog::types::has_own_function(c"seal_audit_shape", &[REGCLASSOID]),
            erasable: ErasableColumns {
                personal: spec.erasable.clone(),
                ..ErasableColumns::default()
            },
            seal,
            head,
            table,
            owner,
            schema,
            relation,
            spec,
            columns: names,
            sent,
            direct,
            sides,
            lanes: lanes.unwrap_or(1).clamp(1, lane::MAX_LANES),
            has_compact_seals: stored_options::stored(table, COMPACT_SEALS).as_deref()
                == Some("on"),
            settings,
            stamps: OnceCell::new(),
            is_attached: Cell::new(is_attached),
            inserted: Statement::new(String::new(), &[]),
            by_keys: Statement::new(String::new(), &[]),
            last_note: Statement::new(String::new(), &[]),
        };

        log.last_note = Statement::new(log.sql(statements::LAST_NOTE), &[]);
        log.inserted = Statement::new(log.sql(statements::INSERTED), &[]);
        log.by_keys = Statement::new(log.sql(statements::ENTRIES_BY_KEYS), &[TEXTARRAYOID]);
        log
    }

    /// Replaces placeholders such as `<log>` and `<seal>` with this log's names and expressions.
    /// [`statements`] lists them.
    pub fn sql(&self, statement: &str) -> String {
        template::fill(statement, |placeholder| {
            Some(match placeholder {
                "log" => self.name(),
                "oid" => self.table.to_u32().to_string(),
                "seal" => self.seal.clone(),
                "head" => self.head.clone(),
                "key" => self.key(),
                "key_type" => self.key_type().sql().to_owned(),
                "chain" => self.chain(),
                "values" => self.sent.join(", "),
                "is_invented" => self.has_invented_time(),
                "happened_at" if self.has_exact_times() => format!("l.{HAPPENED_AT}"),
                "happened_at" => "NULL::timestamptz".to_owned(),
                _ => return None,
            })
        })
    }

    /// Returns the OIDs of `<log>_seal` and `<log>_head`, or raises 42P01 if one is missing.
    pub fn side_tables(&self) -> [Oid; 2] {
        let missing = |name| error::raise(error::audit::missing_side_table(name, &self.name()));
        [(self.sides[0], &self.seal), (self.sides[1], &self.head)]
            .map(|(oid, name)| oid.unwrap_or_else(|| missing(name)))
    }

    /// Returns the log's table and the side tables that exist.
    pub fn tables(&self) -> Vec<Oid> {
        let sides = self.sides.into_iter().flatten();
        [self.table].into_iter().chain(sides).collect()
    }

    pub fn has_exact_times(&self) -> bool {
        self.type_of(HAPPENED_AT) == Some("timestamp with time zone")
    }

    /// Returns the name under which a column's type is hashed, such as `integer` for a `bigint`.
    pub fn type_of(&self, name: &str) -> Option<&str> {
        Some(&self.columns[self.column_index(name)?].type_name)
    }

    /// Returns the hash that `chain` had after its first `sequence` seals, or `None` if that seal
    /// is missing.
    pub fn hash_at(&self, chain: &str, sequence: i64) -> Option<hash::Hash> {
        let sql = self.sql(statements::SEAL_AT);
        let mut found = None;
        self.owner_switch().run(|| {
            query::for_each(&sql, &[chain.into(), sequence.into()], |row| {
                found = pack::unpack(chain, row).find(|seal| seal.sequence == sequence)
            })
        });
        found.map(|seal| seal.hash)
    }

    /// Returns the log's quoted, qualified name.
    pub fn name(&self) -> String {
        quote_qualified(&self.schema, &self.relation)
    }

    /// Returns the index of a column in `self.columns`.
    pub fn column_index(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }

    pub fn kind(&self, name: &str) -> Option<ValueFormat> {
        Some(self.columns[self.column_index(name)?].kind)
    }

    pub fn column_types(&self) -> BTreeMap<String, String> {
        self.columns
            .iter()
            .map(|column| (column.name.clone(), column.type_name.clone()))
            .collect()
    }

    /// Returns the digest of a new entry, over all current columns. The personal values in
    /// `secrets` are represented by salted hashes, so that they can be erased later.
    pub fn digest(&self, values: &ColumnBytes, secrets: &[Secret]) -> Hash {
        let plain = personal::digest(&self.columns, values, secrets, &[]);
        if self.is_typed {
            typed(&plain, &self.types)
        } else {
            plain
        }
    }

    /// Checks whether the log has a row, also one that is newer than the transaction's snapshot.
    pub fn has_entries(&self) -> bool {
        let sql = self.sql(statements::ANY_ENTRY);
        Snapshot::Latest.run(|| {
            self.owner_switch()
                .run(|| !query::values::<bool>(&sql, &[]).is_empty())
        })
    }

    /// Runs `work` as the log's owner, with fixed settings such as `TimeZone`, so that the same
    /// value always has the same text.
    pub fn with_text_settings<T>(&self, work: impl FnOnce() -> T) -> T {
        self.owner_switch()
            .run(|| with_settings(&ENTRY_SETTINGS, work))
    }

    /// Returns SQL for an entry's primary key, such as `l.id`.
    pub fn key(&self) -> String {
        format!("l.{}", quote_ident(&self.spec.key))
    }

    pub fn key_type(&self) -> KeyType {
        match self.kind(&self.spec.key) {
            Some(ValueFormat::Uuid) => KeyType::Uuid,
            Some(ValueFormat::Text) => KeyType::Text,
            _ => KeyType::Integer,
        }
    }

    /// Returns SQL that is true if a column such as `l.created_at` differs from the transaction's
    /// start time in the seal, as in a backdated entry.
    fn has_invented_time(&self) -> String {
        let times = self
            .spec
            .times
            .iter()
            .filter(|name| self.column_index(name).is_some());
        times.fold("false".to_owned(), |sql, name| {
            format!("{sql} OR s.written_at <> l.{}", quote_ident(name))
        })
    }

    /// Returns SQL for the name of an entry's chain: its `chain_by` values, joined by slashes.
    fn chain(&self) -> String {
        let exists = |name: &&String| self.columns.iter().any(|column| column.name == **name);
        let values: Vec<String> = self
            .spec
            .chain_by
            .iter()
            .filter(exists)
            .map(|name| format!("coalesce(l.{}::text, '') COLLATE \"C\"", quote_ident(name)))
            .collect();
        if values.is_empty() {
            return "''::text".to_owned();
        }
        values.join(" || '/' || ")
    }

    /// Reads an entry's hashed bytes from a query result, which has one `bytea` for each log
    /// column, beginning at result column `first`.
    pub fn values<'a>(&self, row: &'a Record, first: usize) -> ColumnBytes<'a> {
        let columns = first..first + self.columns.len();
        columns
            .map(|column| row.bytes(column).map(Into::into))
            .collect()
    }

    /// Ensures that the side tables belong to the log's owner and cannot be dropped without the
    /// log.
    pub fn attach_side_tables(&self) {
        side_table::follow_owner(self.table);
        for name in &self.spec.side_tables {
            if let Some(side) = side_table::find(self.table, name).filter(|side| !side.is_bound) {
                side_table::bind(side.oid, self.table);
            }
        }
    }

    /// Returns a role switch that runs code as the log's owner, with fixed settings such as
    /// `client_encoding`, so that the same value always has the same hash.
    pub fn owner_switch(&self) -> RoleSwitch<'_> {
        RoleSwitch::restricted(self.owner).with_settings(&self.settings)
    }
}

impl<'a> LogRow<'a> {
    /// Derives an entry's primary key and chain name from the bytes of its columns, without a
    /// query. Requires that `log.direct` is set.
    pub fn of(log: &Log, values: ColumnBytes<'a>) -> LogRow<'a> {
        let text = |name: &String| {
            let id = log
                .column_index(name)
                .and_then(|index| log.columns[index].id(values[index].as_deref()));
            id.unwrap_or_default()
        };
        let parts = log.spec.chain_by.iter().map(text);
        LogRow {
            key: text(&log.spec.key),
            chain: parts
                .reduce(|all, part| all + "/" + &part)
                .unwrap_or_default(),
            values,
        }
    }

    /// Reads an entry from a query result that has its primary key at column `first`, followed by
    /// its chain name and the bytes of each log column.
    pub fn read(log: &Log, row: &'a Record, first: usize) -> LogRow<'a> {
        LogRow {
            key: row.value(first),
            chain: row.required(first + 1),
            values: log.values(row, first + 2),
        }
    }
}

/// Returns the qualified name of a table, without locking it.
pub fn table_name(table: Oid) -> String {
    RelationName::of(table).map_or_else(String::new, |name| name.to_string())
}
