//! An audit log: an append-only table whose rows (entries) are linked in hash chains.
//!
//! [`setup`] adds the triggers and two side tables. One stores a hash record (seal) for each entry, and the other the latest
//! hash (head) of each chain. [`sealing`] writes both before a commit, and [`proof`] verifies and exports them. [`removal`]
//! prunes old entries and erases personal values, which [`personal`] makes possible without changing a hash.
//!
//! This file reads a log's definition from its triggers and the catalog, and caches it as a [`Log`].

pub mod columns;
mod feature;
pub mod find;
pub mod hash;
pub mod note;
pub mod options;
pub mod personal;
pub mod proof;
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
use crate::pg::catalog::lookup::RelationName;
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
    /// The side table with one row for each sealed entry, as SQL writes its name.
    pub seal: String,
    /// The side table with one row for each chain.
    pub head: String,
    /// The OIDs of both, unless they are missing.
    sides: [Option<Oid>; 2],
    /// The option `lanes`.
    pub lanes: u8,
    /// The option `compact_seals`.
    pub has_compact_seals: bool,
    /// In the order of their names, in which they are hashed.
    pub columns: Vec<PersonalColumn>,
    types: Hash,
    /// New digests cover the types. They do once the extension's SQL can seal a change of the shape.
    pub is_typed: bool,
    /// The erasable parts of an entry that no recording writes.
    pub erasable: ErasableColumns,
    /// SQL for the bytes of each column of row `l`.
    pub sent: Vec<String>,
    /// The number of each column and the way to get its bytes without SQL, if all have one.
    pub direct: Option<Vec<(i16, SendMethod)>>,
    settings: Vec<(&'static CStr, &'static str)>,
    /// The columns that the engine fills, once an entry was written.
    stamps: OnceCell<Vec<(StoredColumn, Stamp)>>,
    /// `attach_side_tables` ran in this session.
    pub is_attached: Cell<bool>,
    /// Reads the rows that a statement inserted.
    pub inserted: Statement,
    /// Reads the rows with some keys.
    pub by_keys: Statement,
    pub last_note: Statement,
}

/// The catalog's description of a table that may be a log.
pub struct CachedLookup {
    table: Oid,
    /// The log, or else the name of the table.
    log: Result<Log, String>,
}

/// The type that holds any key of a log.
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

/// A value that the engine puts into each new entry.
#[derive(Clone, Copy)]
enum Stamp {
    /// The start of the entry's transaction.
    Start,
    Clock,
    Login,
}

/// A log as it is remembered.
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

/// A row of a log.
pub struct LogRow<'a> {
    pub key: String,
    pub chain: String,
    pub values: ColumnBytes<'a>,
}

/// The names of the options that a [`Log`] caches.
pub const LANES: &str = "lanes";
const COMPACT_SEALS: &str = "compact_seals";

/// The column with the time at which an entry was written, where other times are the start of its transaction.
pub const HAPPENED_AT: &str = "happened_at";

/// The defaults that return the start of the transaction.
pub const STARTS: [&str; 3] = ["now()", "CURRENT_TIMESTAMP", "transaction_timestamp()"];

/// Send functions write text in the encoding of the client.
pub const UTF8_CLIENT: (&CStr, &str) = (c"client_encoding", "UTF8");

/// The settings on which the text of a date or a time depends.
pub const DATE_SETTINGS: [(&CStr, &str); 2] = [(c"DateStyle", "ISO, MDY"), (c"TimeZone", "UTC")];

/// The settings on which the text of other values depends.
pub const TEXT_SETTINGS: [(&CStr, &str); 5] = [
    (c"IntervalStyle", "postgres"),
    (c"extra_float_digits", "1"),
    (c"bytea_output", "hex"),
    (c"lc_monetary", "C"),
    (c"xmlbinary", "base64"),
];

/// The settings under which a value prints as it does in an entry, with the safe search path.
pub static ENTRY_SETTINGS: LazyLock<Vec<(&CStr, &str)>> =
    LazyLock::new(|| [&DATE_SETTINGS[..], &TEXT_SETTINGS, &[SAFE_SEARCH_PATH]].concat());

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
    /// Returns the log that the table is, or raises 55000.
    pub fn open(table: Oid) -> OpenLog {
        Log::look_up(table).unwrap_or_else(|name| {
            error::raise(match find::of_recorded(table) {
                Some(log) => error::audit::table_for_log(&name, &catalog::quote_literal(&log)),
                None => error::audit::not_a_log(&name),
            })
        })
    }

    /// Returns the log that the table is, or else the name of the table.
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
            is_attached: Cell::new(false),
            inserted: Statement::new(String::new(), &[]),
            by_keys: Statement::new(String::new(), &[]),
            last_note: Statement::new(String::new(), &[]),
        };
        log.last_note = Statement::new(log.sql(statements::LAST_NOTE), &[]);
        log.inserted = Statement::new(log.sql(statements::INSERTED), &[]);
        log.by_keys = Statement::new(log.sql(statements::ENTRIES_BY_KEYS), &[TEXTARRAYOID]);
        log
    }

    /// Fills the holes of one of the [`statements`].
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

    /// Returns the tables of seals and of heads, or raises 42P01.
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

    /// Returns the type of a column as it is sealed.
    pub fn type_of(&self, name: &str) -> Option<&str> {
        Some(&self.columns[self.place(name)?].type_name)
    }

    /// Returns the stored hash of a seal.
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

    /// The log's name as SQL writes it.
    pub fn name(&self) -> String {
        quote_qualified(&self.schema, &self.relation)
    }

    /// Returns the place of a column in `columns`.
    pub fn place(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }

    pub fn kind(&self, name: &str) -> Option<ValueFormat> {
        Some(self.columns[self.place(name)?].kind)
    }

    pub fn column_types(&self) -> BTreeMap<String, String> {
        self.columns
            .iter()
            .map(|column| (column.name.clone(), column.type_name.clone()))
            .collect()
    }

    /// Returns the digest of an entry that is written now.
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

    /// As [`Log::as_owner`], with settings under which the same value always has the same text.
    pub fn with_text_settings<T>(&self, work: impl FnOnce() -> T) -> T {
        self.owner_switch()
            .run(|| with_settings(&ENTRY_SETTINGS, work))
    }

    /// SQL for the key of row `l`.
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

    /// SQL that checks whether entry `l` has another time than its seal `s`.
    fn has_invented_time(&self) -> String {
        let times = self
            .spec
            .times
            .iter()
            .filter(|name| self.place(name).is_some());
        times.fold("false".to_owned(), |sql, name| {
            format!("{sql} OR s.written_at <> l.{}", quote_ident(name))
        })
    }

    /// SQL for the chain of row `l`: its `chain_by` values, joined by slashes.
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

    /// Reads the bytes of each column, which a query has selected from column `first` on.
    pub fn values<'a>(&self, row: &'a Record, first: usize) -> ColumnBytes<'a> {
        let columns = first..first + self.columns.len();
        columns
            .map(|column| row.bytes(column).map(Into::into))
            .collect()
    }

    /// Sees to it that the side tables belong to the log's owner and cannot be dropped alone.
    pub fn attach_side_tables(&self) {
        side_table::follow_owner(self.table);
        for name in &self.spec.side_tables {
            if let Some(side) = side_table::find(self.table, name).filter(|side| !side.is_bound) {
                side_table::bind(side.oid, self.table);
            }
        }
    }

    /// Returns the switch to the log's owner, with settings under which the same value always has the same
    /// bytes.
    pub fn owner_switch(&self) -> RoleSwitch<'_> {
        RoleSwitch::restricted(self.owner).with_settings(&self.settings)
    }
}

impl<'a> LogRow<'a> {
    /// Makes a row of the values that [`Log::direct`] describes.
    pub fn of(log: &Log, values: ColumnBytes<'a>) -> LogRow<'a> {
        let text = |name: &String| {
            let id = log
                .place(name)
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

    /// Reads key, chain and values, from column `first` on.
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
