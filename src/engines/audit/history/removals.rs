//! Checks whether a row was removed by a TRUNCATE, or with a detached or dropped partition. The
//! audit log has no DELETE for such a row, but `verify_recording` must not report it as missing.
//!
//! *Bounds* are a partition's constraint as SQL. Those of a removed partition are stored in the
//! log's metadata (its *notes*).

use super::reader::HistoryReader;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::{self, Image};
use crate::engines::audit::reading::key::RowKey;
use crate::engines::audit::reading::timeline::RemovalExtent;
use crate::engines::audit::recording::bounds;
use crate::pg::catalog::{self, Column, operators, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot, Statement};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys;
use std::collections::HashMap;
use std::rc::Rc;

/// The table or the bounds whose rows were removed, and how many of the table's column migrations
/// preceded those bounds. If `day` was renamed to `created_on` later, the bounds still say `day`.
type Area = (RemovalExtent, usize);

pub struct Removals {
    reader: Rc<HistoryReader>,
    /// The logged TRUNCATEs of the table and its partitions, which the caller must fill in.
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

    /// Checks whether a TRUNCATE or a partition's removal may have covered `row` after `latest`,
    /// the row's last logged change.
    pub fn was_removed(&mut self, latest: &LogEntry, row: &Image) -> bool {
        let reader = &self.reader;
        let columns = &reader.timeline.columns;
        // A copy-and-swap migration need not have copied every row of the original table.
        if latest.moment < reader.timeline.swapped_at {
            return true;
        }

        let truncated = self
            .truncations
            .iter()
            .filter(|one| one.may_follow(latest, &reader.log))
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

        // The primary key suffices to evaluate bounds, because it must include all partitioning
        // columns.
        let mut key = row.clone();
        key.retain(|name, _| reader.key.columns.iter().any(|column| column.name == *name));
        let key = image::json(&key);
        let areas: Vec<_> = truncated.chain(noted).collect();
        areas.into_iter().any(|area| self.may_contain(area, &key))
    }

    /// Checks whether a TRUNCATE entry is about the table, or about a partition that may contain
    /// the row with this key.
    pub fn truncates(&mut self, truncation: &LogEntry, key: &RowKey) -> bool {
        let reader = &self.reader;
        let Some(table) = reader.table_of(truncation) else {
            return false;
        };
        let values = key.values.iter().map(ToString::to_string);
        let key = image::json(&reader.key.names().into_iter().zip(values).collect());
        self.may_contain(
            (
                RemovalExtent::Table(table),
                reader.timeline.columns.present(),
            ),
            &key,
        )
    }

    /// Checks whether `key`, a JSON object, lies within the area. Also returns true if the bounds
    /// can no longer be evaluated, for example because their type was renamed.
    fn may_contain(&mut self, area: Area, key: &str) -> bool {
        let reader = &self.reader;
        if area.0 == RemovalExtent::Table(reader.table) {
            return true;
        }

        let test = &*self
            .bounds_queries
            .entry(area)
            .or_insert_with_key(|area| bounds_query(reader, area));
        let read = || query::values::<bool>(test, &[key.into(), reader.table.into()]);
        attempt_unless_locked(|| as_owner(reader.owner, || Snapshot::Active.run(read)))
            != Ok(vec![false])
    }
}

/// Returns the query that checks whether the primary key $1, a JSON object, lies within the bounds
/// of a truncated or removed partition.
fn bounds_query(reader: &HistoryReader, (extent, version): &Area) -> Statement {
    let bounds = match extent {
        RemovalExtent::Table(partition) => bounds::of(*partition, reader.table),
        // Stored bounds run as SQL with the privileges of the table's owner, and the log's owner
        // can forge them. Unless it has those privileges anyway, do not run the bounds, and assume
        // that the row was within them.
        RemovalExtent::Bounds(_) if !catalog::has_privileges_of(reader.log.owner, reader.owner) => {
            "true".to_owned()
        }
        RemovalExtent::Bounds(bounds) => bounds.clone(),
    };

    let columns = &reader.timeline.columns;
    let describe = |column: &Column| {
        let collate = operators::collate(column.collation);
        let type_name = catalog::type_name(column.type_oid, column.type_mod);
        let former = columns.name(column.name.clone(), columns.present(), *version);
        let [name, former] =
            [&column.name, former.as_ref().unwrap_or(&column.name)].map(|name| quote_ident(name));
        (format!("{name} {type_name}{collate}"), former)
    };
    let (definitions, names): (Vec<_>, Vec<_>) = reader.key.columns.iter().map(describe).unzip();

    let sql = format!(
        "SELECT ({bounds}) IS TRUE FROM (SELECT * FROM jsonb_to_record($1::jsonb) r ({})) t ({})",
        definitions.join(", "),
        names.join(", ")
    );
    Statement::new(sql, &[pg_sys::TEXTOID, pg_sys::OIDOID])
}
