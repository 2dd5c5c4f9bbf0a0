//! Reads an audit log's definition from its triggers and the catalog, and builds the SQL that reads its rows.

pub mod chain;
pub mod checkpoint;
pub mod columns;
pub mod create;
pub mod entries;
pub mod erase;
pub mod export;
pub mod fault;
pub mod hash;
pub mod note;
pub mod personal;
pub mod protection;
pub mod seal;
pub mod seal_shape;
pub mod shape;
pub mod unsealed;
pub mod verify;

use super::spec::AuditLog;
use crate::attachment::argument;
use crate::error;
use crate::pg::catalog::quote_qualified;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role_restricted, with_settings};
use crate::pg::latest_snapshot;
use crate::pg::record::Record;
use crate::pg::row::Stored;
use crate::pg::side_table;
use crate::pg::statement::Statement;
use crate::pg::trigger_cache::{Known, Registry, Remembered};
use hash::{Hash, typed};
use personal::{Column, Erasable, Kind, Secret, Values};
use pgrx::pg_sys::{BYTEAOID, INT8OID, Oid, TEXTARRAYOID, TEXTOID, TIMESTAMPTZOID};
use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;
use std::ffi::CStr;
use std::ops::Deref;
use std::rc::Rc;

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
    /// In the order of their names, in which they are hashed.
    pub columns: Vec<Column>,
    types: Hash,
    /// New digests cover the types. They do once the extension's SQL can seal a change of the shape.
    pub is_typed: bool,
    /// The erasable parts of an entry that no recording writes.
    pub erasable: Erasable,
    /// SQL for the bytes of each column of row `l`.
    pub sent: Vec<String>,
    settings: Vec<(&'static CStr, &'static str)>,
    /// The columns of `spec.times`, once an entry was written.
    pub times: OnceCell<Vec<Stored>>,
    /// `attach_side_tables` ran in this session.
    pub is_attached: Cell<bool>,
    /// Reads the rows that a statement inserted.
    pub inserted: Statement,
    /// Reads the rows with these keys.
    pub by_key: Statement,
    /// Locks the heads of these chains, in their order.
    pub heads: Statement,
    /// Makes heads for these chains, where there are none.
    pub new_heads: Statement,
    /// Stores the next seal of a chain, and its new head.
    pub seal_one: Statement,
    /// Stores the next seals of a chain, and its new head.
    pub seals: Statement,
}

/// The catalog's description of a table that may be a log.
pub struct Found {
    table: Oid,
    /// The log, or else the name of the table.
    log: Result<Log, String>,
}

/// A log as it is remembered.
pub struct OpenLog(Rc<Known<Found>>);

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
pub struct Row<'a> {
    pub key: String,
    pub chain: String,
    pub values: Values<'a>,
}

/// The triggers of the logs. A log whose own triggers are gone is still known by those on its side tables: these depend on
/// it, or after a restore are only named after it. Its own triggers come first. $1 is a log, or NULL for all.
const TRIGGERS: &str = "
SELECT l.oid, t.tgargs, pg_has_role(l.relowner, 'USAGE')
FROM pg_proc p JOIN pg_trigger t ON t.tgfoid = p.oid
JOIN pg_class l ON l.relkind = 'r' AND l.oid = CASE WHEN p.proname <> 'audit_protect' THEN t.tgrelid ELSE coalesce(
    (SELECT min(refobjid) FROM pg_depend
     WHERE (classid, objid, refclassid, deptype) = ('pg_class'::regclass, t.tgrelid, 'pg_class'::regclass, 'i')),
    (SELECT log.oid FROM pg_class side JOIN pg_class log USING (relnamespace)
     WHERE side.oid = t.tgrelid AND right(side.relname, 5) = '_seal' AND log.relname = left(side.relname, -5)::name)) END
WHERE p.proname IN ('audit_append', 'audit_append_only', 'audit_protect')
  AND p.pronamespace = to_regnamespace('community_core') AND l.oid = coalesce($1, l.oid)
ORDER BY l.oid, t.tgrelid <> l.oid";

/// Reads the catalog's description of a table.
const DESCRIPTION: &str = "
SELECT n.nspname::text, c.relname::text, c.relowner,
       (SELECT a.attname::text FROM pg_index i JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = i.indkey[0]
        WHERE i.indrelid = c.oid AND i.indisprimary AND i.indnkeyatts = 1)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = $1";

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

impl Remembered for Found {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table
    }
}

thread_local! {
    static LOGS: &'static Registry<Found> = Registry::leak();
}

impl Log {
    /// Returns the logs of the database, or those that the current user owns.
    pub fn all(of_everybody: bool) -> Vec<Oid> {
        let logs = catalog::rows(TRIGGERS, &[None::<Oid>.into()], |row| {
            let is_own = row.get(3)? == Some(true);
            Ok(row.get::<Oid>(1)?.filter(|_| of_everybody || is_own))
        });
        let mut logs: Vec<Oid> = logs.into_iter().flatten().collect();
        logs.dedup();
        logs
    }

    /// Returns the log that the table is, or raises 55000.
    pub fn open(table: Oid) -> OpenLog {
        Log::look_up(table).unwrap_or_else(|name| error::raise(error::audit::not_a_log(&name)))
    }

    /// Returns the log that the table is, or else the name of the table.
    pub fn look_up(table: Oid) -> Result<OpenLog, String> {
        let read = || Found {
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
        let found = catalog::rows(DESCRIPTION, &[table.into()], |row| {
            let text = |place| row.get::<String>(place).map(Option::unwrap_or_default);
            Ok((
                text(1)?,
                text(2)?,
                row.get::<Oid>(3)?,
                row.get::<String>(4)?,
            ))
        });
        let Some((schema, relation, owner, key)) = found.into_iter().next() else {
            return Err(table.to_u32().to_string());
        };
        let name = quote_qualified(&schema, &relation);
        let triggers = catalog::rows(TRIGGERS, &[table.into()], |row| row.get::<Vec<u8>>(2));
        let Some(arguments) = triggers.into_iter().flatten().next() else {
            return Err(name);
        };
        let mut spec: AuditLog = argument::read(
            "audit_append",
            &name,
            &catalog::trigger_arguments(&arguments),
        );
        spec.key = key.unwrap_or(spec.key);
        Ok(Log::new(
            table,
            owner.unwrap_or(Oid::INVALID),
            schema,
            relation,
            spec,
        ))
    }

    pub fn new(table: Oid, owner: Oid, schema: String, relation: String, spec: AuditLog) -> Log {
        let (names, sent): (Vec<_>, Vec<_>) = columns::of(table).into_iter().unzip();
        // Send functions write text in the encoding of the client.
        let mut settings = vec![SAFE_SEARCH_PATH, (c"client_encoding", "UTF8")];
        if sent
            .iter()
            .any(|bytes| bytes.ends_with("::pg_catalog.text)"))
        {
            settings.extend(DATE_SETTINGS.iter().chain(&TEXT_SETTINGS));
        }
        let [seal, head] = spec.side_tables.each_ref().map(|name| {
            let found = side_table::find(table, name);
            found.map_or_else(|| quote_qualified(&schema, name), |side| side.name)
        });
        let is_typed = "SELECT true FROM pg_proc WHERE proname = 'seal_audit_shape' AND pronamespace = to_regnamespace('community_core')";
        let mut log = Log {
            types: personal::types(&names, &[]),
            is_typed: !catalog::values::<bool>(is_typed, &[]).is_empty(),
            erasable: Erasable {
                personal: spec.erasable.clone(),
                ..Erasable::default()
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
            settings,
            times: OnceCell::new(),
            is_attached: Cell::new(false),
            inserted: Statement::new(String::new(), &[]),
            by_key: Statement::new(String::new(), &[]),
            heads: Statement::new(String::new(), &[]),
            new_heads: Statement::new(String::new(), &[]),
            seal_one: Statement::new(String::new(), &[]),
            seals: Statement::new(String::new(), &[]),
        };
        log.prepare();
        log
    }

    fn prepare(&mut self) {
        let (name, seal, head) = (self.name(), &self.seal, &self.head);
        let (reader, key, key_type) = (self.reader(), self.key(), self.key_type());
        self.inserted = Statement::new(format!("SELECT {reader} FROM entries l"), &[]);
        self.by_key = Statement::new(
            format!("SELECT {reader} FROM ONLY {name} l WHERE {key} = ANY ($1::{key_type}[])"),
            &[TEXTARRAYOID],
        );
        self.heads = Statement::new(
            format!(
                "SELECT chain, size, hash FROM {head} WHERE chain = ANY ($1) ORDER BY chain FOR NO KEY UPDATE"
            ),
            &[TEXTARRAYOID],
        );
        self.new_heads = Statement::new(
            format!(
                "INSERT INTO {head} (chain, size, hash) SELECT chain, 0, decode(repeat('00', 32), 'hex')
                 FROM unnest($1) chain ORDER BY chain COLLATE \"C\" ON CONFLICT (chain) DO NOTHING"
            ),
            &[TEXTARRAYOID],
        );
        self.seal_one = Statement::new(
            format!(
                "WITH next AS (
                     UPDATE {head} SET size = size + 1, hash = sha256(array_send(ARRAY[
                         hash, textsend($1), int8send(size + 1), timestamptz_send($2), $4]))
                     WHERE chain = $1 RETURNING size, hash)
                 INSERT INTO {seal} (chain, sequence, entry, written_at, digest, hash, personal, erasure)
                 SELECT $1, size, $3::{key_type}, $2, $4, hash, $5::jsonb, $6::json FROM next"
            ),
            &[TEXTOID, TIMESTAMPTZOID, TEXTOID, BYTEAOID, TEXTOID, TEXTOID],
        );
        self.seals = Statement::new(
            format!(
                "WITH sealed AS (
                     INSERT INTO {seal} (chain, sequence, entry, written_at, digest, hash, personal, erasure)
                     SELECT $1, $2 + place + 1, entry::{key_type}, $3, substr($5, 32 * place + 1, 32),
                            substr($6, 32 * place + 1, 32), personal::jsonb, erasure::json
                     FROM (SELECT generate_series(0, cardinality($4) - 1), unnest($4), unnest($7), unnest($8))
                          AS e (place, entry, personal, erasure))
                 UPDATE {head} SET size = $2 + cardinality($4), hash = $9 WHERE chain = $1"
            ),
            &[
                TEXTOID,
                INT8OID,
                TIMESTAMPTZOID,
                TEXTARRAYOID,
                BYTEAOID,
                BYTEAOID,
                TEXTARRAYOID,
                TEXTARRAYOID,
                BYTEAOID,
            ],
        );
    }

    /// The log's name as SQL writes it.
    pub fn name(&self) -> String {
        quote_qualified(&self.schema, &self.relation)
    }

    /// Returns the place of a column in `columns`.
    pub fn place(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }

    pub fn kind(&self, name: &str) -> Option<Kind> {
        Some(self.columns[self.place(name)?].kind)
    }

    pub fn column_types(&self) -> BTreeMap<String, String> {
        self.columns
            .iter()
            .map(|column| (column.name.clone(), column.type_name.clone()))
            .collect()
    }

    /// Returns the digest of an entry that is written now.
    pub fn digest(&self, values: &Values, secrets: &[Secret]) -> Hash {
        let plain = personal::digest(&self.columns, values, secrets, &[]);
        if self.is_typed {
            typed(&plain, &self.types)
        } else {
            plain
        }
    }

    /// Checks whether the log has a row, also one that is newer than the transaction's snapshot.
    pub fn has_entries(&self) -> bool {
        let sql = format!("SELECT true FROM ONLY {} LIMIT 1", self.name());
        latest_snapshot::reading(|| {
            self.as_owner(|| !catalog::values::<bool>(&sql, &[]).is_empty())
        })
    }

    /// As [`Log::as_owner`], with settings under which the same value always has the same text.
    pub fn with_text_settings<T>(&self, work: impl FnOnce() -> T) -> T {
        self.as_owner(|| with_settings(&[&DATE_SETTINGS[..], &TEXT_SETTINGS].concat(), work))
    }

    /// SQL for the key of row `l`.
    pub fn key(&self) -> String {
        format!("l.{}", quote_ident(&self.spec.key))
    }

    /// The type that a column needs to hold any key of the log.
    pub fn key_type(&self) -> &'static str {
        match self.kind(&self.spec.key) {
            Some(Kind::Uuid) => "uuid",
            Some(Kind::Text) => "text",
            _ => "bigint",
        }
    }

    /// SQL for the chain of row `l`: its `chain_by` values, joined by slashes.
    pub fn chain(&self) -> String {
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

    /// SQL for what [`Row::read`] reads of row `l`.
    pub fn reader(&self) -> String {
        format!(
            "{}::text, {}, {}",
            self.key(),
            self.chain(),
            self.sent.join(", ")
        )
    }

    /// Reads the bytes of each column, which a query has selected from column `first` on.
    pub fn values<'a>(&self, row: &'a Record, first: usize) -> Values<'a> {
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

    /// Runs `work` with the rights of the log's owner, and with settings under which the same value always has the same
    /// bytes.
    pub fn as_owner<T>(&self, work: impl FnOnce() -> T) -> T {
        as_role_restricted(self.owner, || with_settings(&self.settings, work))
    }
}

impl<'a> Row<'a> {
    /// Reads what [`Log::reader`] selects, from column `first` on.
    pub fn read(log: &Log, row: &'a Record, first: usize) -> Row<'a> {
        Row {
            key: row.value(first),
            chain: row.value(first + 1),
            values: log.values(row, first + 2),
        }
    }
}

/// Returns the qualified name of a table, without locking it.
pub fn table_name(table: Oid) -> String {
    let name =
        "SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class WHERE oid = $1";
    catalog::values::<String>(name, &[table.into()]).concat()
}
