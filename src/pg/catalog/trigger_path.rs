//! Derives the search path for statements that fire the application's triggers.
//!
//! A new like makes a rollup update `app.posts` as the table's owner. A trigger on that table runs
//! `INSERT INTO versions`, and its function has no search path of its own. Under our usual path,
//! `pg_catalog, pg_temp`, it would fail, or write a temporary table of the client. The client's own
//! path would let the client choose the code that runs as the owner. So the path comes from the
//! catalog: `pg_catalog`, the table's schema, the trigger functions' schemas, `public`, `pg_temp`.
//!
//! Our own statement is parsed under that path too. Another role's `+ (numeric, bigint)` in
//! `public` would fit better than PostgreSQL's operator, although `pg_catalog` comes first. So a
//! schema is omitted if a less privileged role can have code in it. The schemas after it are
//! omitted as well, because `versions` could otherwise resolve to the wrong table of that name.

use super::trigger_cache::{Cacheable, TriggerCache};
use super::unpinned::{self, PathWarning, PathlessTrigger, TableWrite};
use super::{current_user, invalidation, lookup, quote_ident, scan, triggers};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::transaction::table_lock;
use pgrx::pg_sys::Oid;
use std::cell::RefCell;
use std::rc::Rc;

/// The search path of one statement.
#[derive(Default)]
pub struct TriggerPath {
    /// The triggers that depend on the path.
    pub triggers: Vec<PathlessTrigger>,
    /// The schemas between `pg_catalog` and `pg_temp`.
    pub schemas: Vec<String>,
    /// The first unsafe schema, and those after it.
    omitted: Vec<String>,
    /// The value for `search_path`.
    setting: String,
}

impl TriggerPath {
    /// Derives the path for a statement that `role` runs, and that makes all of these writes.
    pub fn derive(role: Oid, writes: &[(Oid, TableWrite)]) -> TriggerPath {
        // A trigger fires even if it is newer than the transaction's snapshot.
        let _snapshot = Snapshot::Latest.enter();
        let mut path = TriggerPath::default();
        let mut table_schemas = Vec::new();
        for (table, write) in writes {
            let fired = unpinned::fired_by(*table, *write);
            if !fired.is_empty() {
                table_schemas.push(lookup::schema(*table));
            }
            for trigger in fired {
                if !path.triggers.contains(&trigger) {
                    path.triggers.push(trigger);
                }
            }
        }

        if !path.triggers.is_empty() {
            let function_schemas: Vec<_> = path
                .triggers
                .iter()
                .map(|one| one.function_schema)
                .collect();
            let arguments = [table_schemas.into(), function_schemas.into(), role.into()];
            let read = |row: &Record| (row.required(1), row.required(2));
            for (schema, is_safe) in query::rows(include_str!("trigger_path.sql"), &arguments, read)
            {
                if is_safe && path.omitted.is_empty() {
                    path.schemas.push(schema);
                } else {
                    path.omitted.push(schema);
                }
            }
        }

        let schemas = path.schemas.iter().map(|name| quote_ident(name) + ", ");
        path.setting = format!("pg_catalog, {}pg_temp", schemas.collect::<String>());
        path
    }

    /// Returns the warnings for a call such as `create_rollup()`: one for each trigger that is not
    /// deferred, if the path omits an unsafe schema or lacks a schema of the caller's path. The
    /// application probably runs with the caller's path.
    pub fn warnings(&self) -> Vec<PathWarning> {
        let callers = unpinned::search_path();
        let is_missing = |name: &&String| !name.starts_with("pg_") && !self.schemas.contains(name);
        let place = if let Some(schema) = self.omitted.first() {
            format!(
                "in schema {}, where other roles can create or own objects,",
                quote_ident(schema)
            )
        } else if let Some(schema) = callers.iter().find(is_missing) {
            format!("in schema {}", quote_ident(schema))
        } else {
            return Vec::new();
        };
        let wanted = [&callers[..], &self.schemas, &self.omitted].concat();
        unpinned::warn_of_each(&self.triggers, &place, &wanted)
    }

    /// Runs `work` under this path. That affects only `Unpinned` queries and unpinned statements,
    /// because all others set `pg_catalog, pg_temp` themselves.
    pub fn run<T>(&self, work: impl FnOnce() -> T) -> T {
        with_settings(&[(c"search_path", &self.setting)], work)
    }
}

/// Runs `statement`, an INSERT or UPDATE of `table` that sets no search path itself, under the
/// cached path for the table's triggers. The caller has switched to the owner and to
/// `pg_catalog, pg_temp`, which remains the path if no trigger needs another.
///
/// A DELETE needs [`TriggerPath::derive`], because the cache does not watch the tables to which it
/// cascades.
pub fn writing<T>(table: Oid, write: TableWrite, statement: impl FnOnce() -> T) -> T {
    match cached_path(table, write) {
        Some(path) => path.run(statement),
        None => statement(),
    }
}

/// The paths that have been derived for one table.
struct TablePaths {
    /// The table, with its partitions and inheritance children.
    tables: Vec<Oid>,
    has_pathless_trigger: bool,
    paths: RefCell<Vec<CachedPath>>,
}

struct CachedPath {
    /// The role, and the event and columns of the write.
    key: (Oid, (i32, Vec<String>)),
    type_changes: u64,
    path: Rc<TriggerPath>,
}

impl Cacheable for TablePaths {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

backend_state! {
    static BY_TABLE: &'static TriggerCache<TablePaths> = TriggerCache::leak();
}

fn cached_path(table: Oid, write: TableWrite) -> Option<Rc<TriggerPath>> {
    // The statement is about to acquire this lock anyway. If it waited there for a migration that
    // creates a trigger, it would fire that trigger under the outdated path.
    table_lock::lock_for_writing(table);
    let inspect = || {
        let tables = scan::with_descendants(table);
        TablePaths {
            has_pathless_trigger: triggers::may_lack_search_path(&tables),
            tables,
            paths: RefCell::default(),
        }
    };
    let known = BY_TABLE.with(|cache| cache.get(table, inspect));
    if !known.has_pathless_trigger {
        return None;
    }

    // Derive incomplete paths again after any change to `pg_type`: an omitted schema can become
    // safe when another role's table or type is dropped or reassigned. Complete paths are kept,
    // because every temporary table changes `pg_type`.
    let type_changes = invalidation::type_changes();
    let mut paths = known.paths.borrow_mut();
    paths.retain(|one| one.path.omitted.is_empty() || one.type_changes == type_changes);

    let role = current_user();
    let key = (role, write.event_and_columns());
    if let Some(cached) = paths.iter().find(|one| one.key == key) {
        return Some(Rc::clone(&cached.path));
    }
    let path = Rc::new(TriggerPath::derive(role, &[(table, write)]));
    paths.push(CachedPath {
        key,
        type_changes,
        path: Rc::clone(&path),
    });
    Some(path)
}
