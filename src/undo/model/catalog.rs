//! Caches what an undo reads from the catalog, for a call that undoes several transactions.
//!
//! An *attachment* is a feature configured on a table, such as a rollup (a counter cache or another
//! stored aggregate).

use super::consent_source;
use super::foreign_key::{self, TargetForeignKey};
use super::rollup_limits::{self, RollupLimit};
use super::target::UndoTarget;
use super::unique_index::{self, UniqueIndex};
use crate::attachment::feature::{ConsentRule, DerivedData};
use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger;
use crate::engines::audit::spec::{AuditLog, Recording};
use crate::engines::{self, audit};
use crate::pg::catalog::schema_cache::SchemaCache;
use crate::pg::query::Snapshot;
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

pub type TimesByTable = HashMap<Oid, Option<i64>>;

backend_state! {
    static ATTACHMENTS: SchemaCache<Rc<[Attachment]>> = SchemaCache::leak();
    static FOREIGN_KEYS: SchemaCache<Vec<TargetForeignKey>> = SchemaCache::leak();
}

/// Describes all tables of the database, not only those that an undo writes.
#[derive(Default)]
pub struct Catalog {
    pub attachments: Rc<[Attachment]>,
    /// The columns and tables that attachments maintain, such as a rollup's `posts.like_count`.
    pub derived: Vec<DerivedData>,
    pub keys: Vec<TargetForeignKey>,
    /// The tables of the call's items such as `skip jobs`.
    pub skipped: Vec<Oid>,
    /// The time of each table's last TRUNCATE in the log, which the same locks keep valid.
    pub truncations: OnceCell<TimesByTable>,
}

impl Catalog {
    /// Checks whether the call skips the table, or its owner has passed it to `audit_tables` in `skip`.
    pub fn is_skipped(&self, table: Oid) -> bool {
        self.skipped.contains(&table) || audit::is_skipped(table) && !store::has::<Recording>(table)
    }

    pub fn is_filled_by_extension(&self, table: Oid) -> bool {
        let is_filled = |one: &DerivedData| match *one {
            DerivedData::SideTable(own) | DerivedData::Rows { table: own, .. } => own == table,
            DerivedData::Column(..) => false,
        };
        store::has::<AuditLog>(table) || self.derived.iter().any(is_filled)
    }
}

pub struct TableRules {
    pub indexes: Vec<UniqueIndex>,
    pub consents: Vec<Rc<ConsentRule>>,
    pub limits: Vec<Rc<RollupLimit>>,
}

#[derive(Default)]
pub struct CatalogCache {
    catalog: Rc<Catalog>,
    /// The tables that were already locked when `catalog` was read.
    locked_tables: HashSet<Oid>,
    rules: HashMap<Oid, TableRules>,
    set_null: Vec<(Oid, String)>,
    skipped: Vec<Oid>,
}

impl CatalogCache {
    /// `set_null` has the columns to treat as ON DELETE SET NULL.
    pub fn new(set_null: &[(Oid, String)], skipped: Vec<Oid>) -> CatalogCache {
        CatalogCache {
            set_null: set_null.to_vec(),
            skipped,
            ..CatalogCache::default()
        }
    }

    /// Returns the catalog for the writes to `tables`, which the caller has locked.
    ///
    /// The locks keep migrations from changing the attachments and foreign keys of these tables,
    /// so the catalog is read again only for a table that no previous transaction of the call had.
    pub fn for_tables(&mut self, tables: &[Oid]) -> Rc<Catalog> {
        let is_known = |table| self.locked_tables.contains(table);
        if self.catalog.attachments.is_empty() || !tables.iter().all(is_known) {
            self.locked_tables.extend(tables);
            let read = || store::on(&engines::all(), &trigger::tables()).into();
            let attachments = ATTACHMENTS.with(|cache| cache.get(read));
            let derived = attachments
                .iter()
                .flat_map(|one| one.spec.derived_data(&one.table))
                .collect();
            let mut keys = FOREIGN_KEYS.with(|cache| cache.get(foreign_key::all));
            for key in &mut keys {
                key.add_nulled_columns(&self.set_null);
            }
            self.catalog = Rc::new(Catalog {
                attachments,
                derived,
                keys,
                skipped: self.skipped.clone(),
                truncations: OnceCell::new(),
            });
        }
        self.catalog.clone()
    }

    pub fn rules_of(&mut self, target: &UndoTarget) -> &TableRules {
        let attachments = &self.catalog.attachments;
        let read = || TableRules {
            indexes: Snapshot::Latest.run(|| unique_index::all(target)),
            consents: consent_source::rules_of(target, attachments),
            limits: rollup_limits::limits_above(&target.relatives, attachments),
        };
        self.rules.entry(target.table.oid).or_insert_with(read)
    }
}
