//! Computes the inputs that the INSERT into an audit log needs for each changed row: the key, the
//! columns that the log copies, and the images (the audited columns as `jsonb`, before and after
//! the change). Each changed row becomes an entry, which is a row of the log.

use super::entry_sql::{EntrySql, Input};
use super::images::LARGE;
use super::unfit_json::{self, JsonProbe};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Statement};
use crate::pg::rows::changed_rows::{ChangedRow, RowSide, each_changed_row};
use crate::pg::rows::row::StoredColumn;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::rows::transition_tables::count_rows;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::cell::LazyCell;
use std::ops::ControlFlow;

pub struct RowInputs {
    pub entry_sql: EntrySql,
    /// The SQL type of each input, in the order of `entry_sql.inputs`. An image is `jsonb`.
    pub types: Vec<pg_sys::Oid>,
    stored: Vec<StoredColumn>,
    is_key: Vec<bool>,
    /// For each audited column, whether it references the person who owns the row, as `author_id`
    /// does.
    is_owner: Vec<bool>,
    /// For each audited column that may need it, the query that replaces a large value by its hash,
    /// or an unrepresentable `json` or geometry value by its text.
    conversions: Vec<Option<Statement>>,
    probes: Vec<JsonProbe>,
    changes_only: bool,
    /// The index of the key column, if the table has `erasable => true` and its single-column
    /// primary key was dropped. A NULL in it is rejected, because erasure finds entries by key.
    required: Option<usize>,
}

impl RowInputs {
    pub fn new(table: &pgrx::PgRelation, entry_sql: EntrySql, recording: &Recording) -> RowInputs {
        let columns = &entry_sql.columns;
        let stored: Vec<_> = columns
            .iter()
            .map(|column| catalog::stored_column(&catalog::column(table, &column.name)))
            .collect();
        let are_among = |names: &[String]| {
            columns
                .iter()
                .map(|column| names.contains(&column.name))
                .collect::<Vec<_>>()
        };
        let is_key = are_among(&entry_sql.table.key);
        let recorded_keys = is_key.iter().filter(|is_key| **is_key).count();

        let types = entry_sql.inputs.iter().map(|input| match input {
            Input::Value(_, place) => stored[*place].type_oid,
            Input::Image(..) => pg_sys::JSONBOID,
        });
        let conversions = columns.iter().zip(&stored).map(|(column, stored)| {
            Some(Statement::new(
                column.conversion_query()?,
                &[stored.type_oid, pg_sys::TEXTARRAYOID],
            ))
        });

        RowInputs {
            types: types.collect(),
            conversions: conversions.collect(),
            // Log whole rows despite `record = changes` unless the table has a primary key whose
            // columns are all audited. Partial entries could not be attributed to one row.
            changes_only: recording.changes_only
                && recording.dropped_key.is_empty()
                && recorded_keys == entry_sql.table.key.len().max(1),
            required: columns.iter().position(|column| {
                recording.erasable && recording.dropped_key == [column.name.as_str()]
            }),
            is_owner: are_among(&entry_sql.owners),
            probes: unfit_json::probes(&entry_sql),
            is_key,
            stored,
            entry_sql,
        }
    }

    /// Passes the inputs of each changed row to `take`, with the size of its largest image. Skips
    /// updated rows in which no audited column changed. If `is_retention`, a retention policy is
    /// removing values, and the images omit them. `take` can end the iteration.
    pub fn each(
        &self,
        trigger: &PgTrigger,
        is_retention: bool,
        mut take: impl FnMut(Vec<DatumWithOid>, usize) -> ControlFlow<()>,
    ) {
        let unfit = LazyCell::new(|| {
            self.probes
                .iter()
                .flat_map(|probe| probe.unfit(trigger, count_rows(trigger)))
                .collect::<Vec<_>>()
        });
        let is_update = self.entry_sql.operation == Operation::Update;

        let mut has_ended = false;
        each_changed_row(trigger, &self.stored, |row| {
            if has_ended {
                return;
            }
            let changed: Vec<_> = (0..self.stored.len())
                .map(|place| !is_update || row.is_changed(place))
                .collect();
            if is_update && !changed.contains(&true) {
                return;
            }
            if let Some(index) = self.required {
                self.require_value(row, index);
            }

            let mut largest = 0;
            let inputs = self.entry_sql.inputs.iter().map(|input| match input {
                Input::Value(side, place) => row.argument(*side, *place),
                Input::Image(side, source) => {
                    let places = self.columns_in_image(source, &changed, is_retention);
                    if places.is_empty() && (is_update || is_retention) {
                        return None::<StoredJsonb>.into();
                    }
                    let (image, size) = row.image(*side, &places, |place| {
                        self.converted(row, *side, place, || &unfit)
                    });
                    largest = size.max(largest);
                    image
                }
            });
            let inputs = inputs.collect();
            has_ended = take(inputs, largest).is_break();
        });
    }

    fn require_value(&self, row: &ChangedRow, index: usize) {
        let side = match self.entry_sql.operation {
            Operation::Delete => RowSide::Old,
            _ => RowSide::New,
        };
        if row.argument(side, index).datum().is_none() {
            let EntrySql { table, columns, .. } = &self.entry_sql;
            error::raise(error::audit::null_key(&table.name, &columns[index].name));
        }
    }

    /// Returns the indexes of the columns that go into one image. Even an image of only the changed
    /// columns includes those that reference the row's owner, so that erasing that person finds it.
    fn columns_in_image(
        &self,
        source: &Source,
        changed: &[bool],
        is_retention: bool,
    ) -> Vec<usize> {
        let operation = self.entry_sql.operation;
        // An UPDATE that changes the key logs whole rows despite `record = changes`, because the
        // new key has no earlier entries that could supply the other columns.
        let is_partial = self.changes_only
            && !changed
                .iter()
                .zip(&self.is_key)
                .any(|(changed, is_key)| *changed && *is_key);
        let is_hidden = is_retention && matches!(source, Source::Old | Source::OldChanged);
        let holds = |&place: &usize| match source {
            _ if operation != Operation::Update => !is_hidden || self.is_key[place],
            _ if changed[place] => !is_hidden,
            Source::OldChanged | Source::NewChanged => self.is_owner[place],
            _ => !is_partial || self.is_key[place] || self.is_owner[place],
        };
        (0..changed.len()).filter(holds).collect()
    }

    /// Converts a value with SQL if it is large, a geometry, or possibly among the `unfit` texts
    /// that `jsonb` rejects. Returns `None` if the ordinary conversion to `jsonb` applies.
    fn converted<'a>(
        &self,
        row: &ChangedRow,
        side: RowSide,
        place: usize,
        unfit: impl Fn() -> &'a Vec<String>,
    ) -> Option<StoredJsonb> {
        let statement = self.conversions[place].as_ref()?;
        let size = row.size(side, place)?;
        let has_json = self.entry_sql.columns[place].json_type.is_some();
        let texts = if has_json { Some(unfit()) } else { None };

        let mut short = None;
        let is_geometry = self.entry_sql.columns[place].geometry.is_some();
        if size > LARGE || is_geometry || texts.is_some_and(|texts| !texts.is_empty()) {
            let arguments = [row.argument(side, place), texts.cloned().into()];
            with_settings(&[SAFE_SEARCH_PATH], || {
                query::for_each(statement, &arguments, |row| short = row.jsonb(1))
            });
        }
        short
    }
}
