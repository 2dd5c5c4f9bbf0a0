//! Computes the inputs of a changed row's entry: the columns that the log copies, and the images.

use super::entry_sql::{Entries, Input};
use super::images::LARGE;
use super::operation::Operation;
use super::unfit_json::{self, JsonProbe};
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

pub struct RowInputs {
    pub entries: Entries,
    /// The type of each input.
    pub types: Vec<pg_sys::Oid>,
    /// For each recorded column: its storage, whether it is in the key, and whether it names the row's person.
    stored: Vec<StoredColumn>,
    is_key: Vec<bool>,
    is_owner: Vec<bool>,
    /// Converts a value that is large, that jsonb cannot hold, or that is a geometry.
    shorten: Vec<Option<Statement>>,
    probes: Vec<JsonProbe>,
    changes_only: bool,
    /// The column of a dropped key that no erasure could find if it were NULL.
    required: Option<usize>,
}

impl RowInputs {
    pub fn new(table: &pgrx::PgRelation, entries: Entries, recording: &Recording) -> RowInputs {
        let columns = &entries.columns;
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
        let is_key = are_among(&entries.table.key);
        let recorded_keys = is_key.iter().filter(|is_key| **is_key).count();
        let types = entries.inputs.iter().map(|input| match input {
            Input::Value(_, place) => stored[*place].type_oid,
            Input::Image(..) => pg_sys::JSONBOID,
        });
        let shorten = columns.iter().zip(&stored).map(|(column, stored)| {
            Some(Statement::new(
                column.shortening()?,
                &[stored.type_oid, pg_sys::TEXTARRAYOID],
            ))
        });
        RowInputs {
            types: types.collect(),
            shorten: shorten.collect(),
            // Without a unique key, changed columns would belong to no row, or to several.
            changes_only: recording.changes_only
                && recording.dropped_key.is_empty()
                && recorded_keys == entries.table.key.len().max(1),
            required: columns.iter().position(|column| {
                recording.erasable && recording.dropped_key == [column.name.as_str()]
            }),
            is_owner: are_among(&entries.owners),
            probes: unfit_json::probes(&entries),
            is_key,
            stored,
            entries,
        }
    }

    /// Passes the inputs of each row that needs an entry to `take`, with the size of its largest image.
    /// `is_removal`: retention removes values, which the entries must not copy.
    pub fn each(
        &self,
        trigger: &PgTrigger,
        is_removal: bool,
        mut take: impl FnMut(Vec<DatumWithOid>, usize),
    ) {
        let unfit = LazyCell::new(|| {
            self.probes
                .iter()
                .flat_map(|probe| probe.unfit(trigger, count_rows(trigger)))
                .collect::<Vec<_>>()
        });
        let is_update = self.entries.operation == Operation::Update;
        each_changed_row(trigger, &self.stored, |row| {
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
            let inputs = self.entries.inputs.iter().map(|input| match input {
                Input::Value(side, place) => row.argument(*side, *place),
                Input::Image(side, source) => {
                    let places = self.held(source, &changed, is_removal);
                    if places.is_empty() && (is_update || is_removal) {
                        return None::<StoredJsonb>.into();
                    }
                    let (image, size) = row.image(*side, &places, |place| {
                        self.shortened(row, *side, place, || &unfit)
                    });
                    largest = size.max(largest);
                    image
                }
            });
            let inputs = inputs.collect();
            take(inputs, largest);
        });
    }

    fn require_value(&self, row: &ChangedRow, index: usize) {
        let side = match self.entries.operation {
            Operation::Delete => RowSide::Old,
            _ => RowSide::New,
        };
        if row.argument(side, index).datum().is_none() {
            let Entries { table, columns, .. } = &self.entries;
            error::raise(error::audit::null_key(&table.name, &columns[index].name));
        }
    }

    /// Returns the columns that the image of a source holds. Owner columns stay, so that erasure finds the person's entries.
    fn held(&self, source: &Source, changed: &[bool], is_removal: bool) -> Vec<usize> {
        let operation = self.entries.operation;
        // The history of a new key begins with a whole row.
        let is_partial = self.changes_only
            && !changed
                .iter()
                .zip(&self.is_key)
                .any(|(changed, is_key)| *changed && *is_key);
        let is_hidden = is_removal && matches!(source, Source::Old | Source::OldChanged);
        let holds = |&place: &usize| match source {
            _ if operation != Operation::Update => !is_hidden || self.is_key[place],
            _ if changed[place] => !is_hidden,
            Source::OldChanged | Source::NewChanged => self.is_owner[place],
            _ => !is_partial || self.is_key[place] || self.is_owner[place],
        };
        (0..changed.len()).filter(holds).collect()
    }

    fn shortened<'a>(
        &self,
        row: &ChangedRow,
        side: RowSide,
        place: usize,
        unfit: impl Fn() -> &'a Vec<String>,
    ) -> Option<StoredJsonb> {
        let (statement, size) = (self.shorten[place].as_ref()?, row.size(side, place)?);
        let texts = self.entries.columns[place]
            .json_type
            .as_ref()
            .map(|_| unfit());
        let mut short = None;
        let is_geometry = self.entries.columns[place].geometry.is_some();
        if size > LARGE || is_geometry || texts.is_some_and(|texts| !texts.is_empty()) {
            let arguments = [row.argument(side, place), texts.cloned().into()];
            with_settings(&[SAFE_SEARCH_PATH], || {
                query::for_each(statement, &arguments, |row| short = row.jsonb(1))
            });
        }
        short
    }
}
