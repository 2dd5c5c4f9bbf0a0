//! Watches the tables behind a view through which an engine reads.

use crate::attachment::store::Attachment;
use crate::pg::catalog::latest;
use crate::pg::catalog::lookup::{self, Name};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

#[derive(Clone, Default)]
pub struct SourceView {
    columns: Vec<ViewColumn>,
    /// The partitions of the view's tables.
    partitions: HashSet<Oid>,
}

#[derive(Clone)]
struct ViewColumn {
    object: (Oid, i16),
    table: Name,
    name: String,
}

const COLUMNS: &str = "
SELECT ARRAY[d.refobjid, d.refobjsubid::oid] FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid)
WHERE r.ev_class = $1 AND d.refobjsubid > 0";

impl SourceView {
    pub fn of(attachment: &Attachment) -> SourceView {
        let Some(view) = attachment.spec.source_view(&attachment.table) else {
            return SourceView::default();
        };
        let column = |found: Vec<Oid>| {
            let (table, number) = (found[0], found[1].to_u32() as i16);
            Some(ViewColumn {
                object: (table, number),
                table: Name::of(table)?,
                name: lookup::column_name(table, number)?,
            })
        };
        let columns = latest(COLUMNS, &[view.into()]).into_iter();
        let mut source = SourceView {
            columns: columns.filter_map(column).collect(),
            partitions: HashSet::new(),
        };
        source.follow_partitions();
        source
    }

    /// Notes the present partitions, and checks whether one has left since the last call.
    pub fn follow_partitions(&mut self) -> bool {
        let tables: HashSet<_> = self.columns.iter().map(|column| column.object.0).collect();
        let present = tables.into_iter().flat_map(lookup::partitions).collect();
        let former = std::mem::replace(&mut self.partitions, present);
        !former.is_subset(&self.partitions)
    }

    /// Names a column of the view whose name now belongs to another one.
    pub fn replaced_column(&self) -> Option<String> {
        self.columns.iter().find_map(|column| {
            let table = column.table.find_table()?;
            let present = (table, lookup::column_number(table, &column.name)?);
            let title = || format!("column \"{}\" of {}", column.name, column.table);
            (present != column.object).then(title)
        })
    }
}
