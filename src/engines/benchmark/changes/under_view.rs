//! The row trigger on a table under the view of a benchmark. It runs no query, and only passes the
//! ids in the changed row to [`pending`].

use super::pending;
use super::recheck::{ChangedId, LinkColumns};
use crate::attachment::table::Table;
use crate::engines::benchmark::objects::consent::ConsentRelation;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::spec::{Link, Tie};
use crate::pg::catalog::{self, columns, lookup};
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::transaction::table_lock;
use crate::pg::trees::view_inputs::ViewInputs;
use pgrx::pg_sys::Oid;

pub struct ChangeCollector {
    withdrawn: Oid,
    ties: Vec<TiedColumn>,
    /// An UPDATE that changes none of these columns is ignored.
    read_columns: Vec<StoredColumn>,
    /// The views between the table and the benchmark.
    views: Vec<Oid>,
}

struct TiedColumn {
    column: StoredColumn,
    id_type: IdType,
    link: Option<LinkColumns>,
}

impl ChangeCollector {
    /// Returns `None` if the `ties` do not fit the tables or the benchmark any more.
    pub fn new(
        table: Oid,
        ties: &[Tie],
        benchmark: &BenchmarkName,
        consent: &ConsentRelation,
    ) -> Option<ChangeCollector> {
        // The check runs as the benchmark's owner, so another role's trigger must not request it.
        let withdrawn = benchmark.oid("withdrawn")?;
        if lookup::owner(withdrawn) != lookup::owner(table) {
            return None;
        }

        let mut read_columns = columns::all(table);
        let inputs = [&consent.inputs, &consent.source_inputs];
        if !inputs.iter().any(|one| one.is_opaque) {
            let names = inputs.map(|one| one.columns_of(table).unwrap_or_default());
            read_columns.retain(|column| names.iter().any(|all| all.contains(&column.name)));
        }

        let resolve = |tie: &Tie| {
            let column = columns::named(table, &tie.column)?;
            let id_type = IdType::of(column.type_oid)?;
            let link = match &tie.link {
                Some(link) => Some(link_columns(link)?),
                None if id_type == benchmark.id_type() => None,
                None => return None,
            };
            Some(TiedColumn {
                column: catalog::stored_column(&column),
                id_type,
                link,
            })
        };
        let mut views = inputs.map(ViewInputs::relations).concat();
        views.retain(|one| lookup::is_view(*one) && *one != consent.relation.oid);
        views.sort_by_key(|view| view.to_u32());
        views.dedup();
        Some(ChangeCollector {
            withdrawn,
            ties: ties.iter().map(resolve).collect::<Option<_>>()?,
            read_columns: read_columns.iter().map(catalog::stored_column).collect(),
            views,
        })
    }

    /// Makes CREATE OR REPLACE VIEW wait for this transaction. The new query may read a column whose
    /// update [`ChangeCollector::collect`] ignores, and its refresh would not see that update.
    pub fn lock_views(&self) {
        self.views
            .iter()
            .copied()
            .for_each(table_lock::lock_for_reading);
    }

    pub fn collect(&self, rows: &(Option<TriggerTuple>, Option<TriggerTuple>)) {
        if let (Some(old), Some(new)) = rows {
            let is_kept = |one: &StoredColumn| is_same(*one, old.value(*one), new.value(*one));
            if self.read_columns.iter().all(is_kept) {
                return;
            }
        }

        for tie in &self.ties {
            for row in [&rows.0, &rows.1].into_iter().flatten() {
                if let Some(id) = tie.id_type.read_stored(row, tie.column) {
                    pending::add(self.withdrawn, ChangedId { link: tie.link, id });
                }
            }
        }
    }
}

fn link_columns(link: &Link) -> Option<LinkColumns> {
    let table = Table::parse(&link.table)?.oid;
    Some(LinkColumns {
        table: table.into(),
        key: lookup::column_number(table, &link.key)?,
        person: lookup::column_number(table, &link.person)?,
    })
}
