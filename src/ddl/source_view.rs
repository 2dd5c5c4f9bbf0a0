//! Tracks the columns and partitions that a benchmark reads through its view `<name>_source`, and
//! through the application's views below that one.
//!
//! Views reference columns by number. If a migration renames `salaries.amount` to `old_amount` and
//! adds a new `amount`, the view still reads the old column, which this file calls *replaced*.

use crate::attachment::names::is_replaced;
use crate::attachment::store::Attachment;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::view_columns::{self, ReadColumn};
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;
use std::collections::HashSet;

#[derive(Clone, Default)]
pub struct SourceView {
    view: Option<Oid>,
    columns: Vec<ViewColumn>,
    /// The partitions of the view's tables.
    partitions: HashSet<Oid>,
}

#[derive(Clone)]
struct ViewColumn {
    object: (Oid, i16),
    table: RelationName,
    name: String,
    /// The view that reads the column.
    reader: Oid,
}

impl SourceView {
    pub fn of(attachment: &Attachment) -> SourceView {
        let Some(view) = attachment.spec.source_view(&attachment.table) else {
            return SourceView::default();
        };
        let column = |found: ReadColumn| {
            let table = found.relation;
            let number = found.number;
            Some(ViewColumn {
                object: (table, number),
                table: RelationName::of(table)?,
                name: lookup::column_name(table, number)?,
                reader: found.reader,
            })
        };

        let columns = view_columns::of(view).into_iter();
        let mut source = SourceView {
            view: Some(view),
            columns: columns.filter_map(column).collect(),
            partitions: HashSet::new(),
        };
        source.follow_partitions();
        source
    }

    /// Records the current partitions. Returns true if one was detached or dropped since the last
    /// call.
    pub fn follow_partitions(&mut self) -> bool {
        let tables: HashSet<_> = self.columns.iter().map(|column| column.object.0).collect();
        let present = tables.into_iter().flat_map(lookup::partitions).collect();
        let former = std::mem::replace(&mut self.partitions, present);
        !former.is_subset(&self.partitions)
    }

    /// Describes, for an error message, a replaced column that `<name>_source` reads directly.
    pub fn replaced_column(&self) -> Option<String> {
        let mut own = self
            .columns
            .iter()
            .filter(|column| Some(column.reader) == self.view);
        own.find(|column| column.is_replaced())
            .map(ViewColumn::title)
    }

    /// Returns a view of the application that still reads a replaced column, and that column's
    /// description. Repeating `create_benchmark()` does not update such a view.
    pub fn outdated_view(&self, now: &Attachment) -> Option<(RelationName, String)> {
        let present = LazyCell::new(|| SourceView::of(now));
        for column in self.columns.iter().filter(|column| column.is_replaced()) {
            for other in &present.columns {
                if other.object == column.object && Some(other.reader) != present.view {
                    return Some((RelationName::of(other.reader)?, column.title()));
                }
            }
        }
        None
    }
}

impl ViewColumn {
    fn is_replaced(&self) -> bool {
        // After renaming a table, a migration may create a view under the old name for older
        // clients. That is no replacement, so only a table can replace a table.
        let namesake = if lookup::is_view(self.object.0) {
            self.table.find()
        } else {
            self.table.find_table()
        };
        namesake.is_some_and(|table| is_replaced(table, &self.name, |column| column == self.object))
    }

    fn title(&self) -> String {
        format!("column \"{}\" of {}", self.name, self.table)
    }
}
