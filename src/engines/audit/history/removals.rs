//! Checks whether a TRUNCATE, or a partition that left the table, explains that a row is gone.

use super::order;
use super::reader::HistoryReader;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::timeline::RemovalExtent;
use crate::engines::audit::recording::bounds;
use crate::pg::catalog::{self, Column, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys;
use std::collections::HashMap;
use std::rc::Rc;

/// An extent, and the version of the columns that its bounds name.
type Area = (RemovalExtent, usize);

pub struct Removals {
    reader: Rc<HistoryReader>,
    /// The entries of the TRUNCATEs.
    pub truncations: Vec<LogEntry>,
    bounds_queries: HashMap<Area, Statement>,
}

impl Removals {
    pub fn new(reader: Rc<HistoryReader>) -> Removals {
        Removals {
            reader,
            truncations: Vec::new(),
            bounds_queries: HashMap::new(),
        }
    }

    /// Checks whether the row was removed after the change that left it as `row`.
    pub fn was_removed(&mut self, latest: &LogEntry, row: &Image) -> bool {
        let reader = &self.reader;
        let columns = &reader.timeline.columns;
        let truncated = self
            .truncations
            .iter()
            .filter(|one| order::may_follow(reader, one, latest))
            .filter_map(|one| reader.table_of(one));
        let truncated = truncated.map(|one| (RemovalExtent::Table(one), columns.present()));
        let noted = reader
            .timeline
            .removals
            .iter()
            .rev()
            .filter(|one| latest.moment <= Some(one.at));
        let noted = noted.map(|one| match one.extent {
            RemovalExtent::Table(_) => (one.extent.clone(), columns.present()),
            RemovalExtent::Bounds(_) => (one.extent.clone(), columns.version(one.at)),
        });
        // A primary key has all columns by which its table is partitioned.
        let mut key = row.clone();
        key.retain(|name, _| reader.key.columns.iter().any(|column| column.name == *name));
        let key = image::json(&key);
        truncated.chain(noted).any(|area| {
            area.0 == RemovalExtent::Table(reader.table)
                || may_be_in_bounds(
                    reader,
                    self.bounds_queries
                        .entry(area)
                        .or_insert_with_key(|area| bounds_query(reader, area)),
                    &key,
                )
        })
    }
}

/// Returns the query that checks whether the key $1 lies in an area.
fn bounds_query(reader: &HistoryReader, (extent, version): &Area) -> Statement {
    let bounds = match extent {
        RemovalExtent::Table(partition) => bounds::of(*partition, reader.table),
        // The log's owner can write any note, and must not borrow the rights of the table's owner.
        RemovalExtent::Bounds(_) if !catalog::has_privileges_of(reader.log.owner, reader.owner) => {
            "true".to_owned()
        }
        RemovalExtent::Bounds(bounds) => bounds.clone(),
    };
    let columns = &reader.timeline.columns;
    let describe = |column: &Column| {
        let collate = "SELECT 'COLLATE ' || nullif($1, 0)::regcollation";
        let collate = query::values::<String>(collate, &[column.collation.into()]).concat();
        let type_name = catalog::type_name(column.type_oid, column.type_mod);
        let former = columns.name(column.name.clone(), columns.present(), *version);
        let [name, former] =
            [&column.name, former.as_ref().unwrap_or(&column.name)].map(|name| quote_ident(name));
        (format!("{name} {type_name} {collate}"), former)
    };
    let (definitions, names): (Vec<_>, Vec<_>) = reader.key.columns.iter().map(describe).unzip();
    let sql = format!(
        "SELECT ({bounds}) IS TRUE FROM (SELECT * FROM jsonb_to_record($1::jsonb) r ({})) t ({})",
        definitions.join(", "),
        names.join(", ")
    );
    Statement::new(sql, &[pg_sys::TEXTOID, pg_sys::OIDOID])
}

/// Bounds that can no longer be evaluated, as after the rename of their type, may have held any row.
fn may_be_in_bounds(reader: &HistoryReader, test: &Statement, key: &str) -> bool {
    let read = || {
        query::rows(test, &[key.into(), reader.table.into()], |row| {
            row.get::<bool>(1)
        })
    };
    let result = attempt_unless_locked(|| as_owner(reader.owner, || Snapshot::Active.run(read)));
    result != Ok(vec![Some(false)])
}
