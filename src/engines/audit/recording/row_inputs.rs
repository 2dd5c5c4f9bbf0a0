//! Computes the inputs that the INSERT into an audit log needs for each changed row: the key, the
//! columns that the log copies, and the images (the audited columns as `jsonb`, before and after
//! the change). Each changed row becomes an entry, which is a row of the log.

use super::entry_sql::{EntrySql, Input, InsertVariant};
use super::images::LARGE;
use super::unfit_json::{self, JsonProbe};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::settings::{SettingColumns, is_secret_name};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Statement};
use crate::pg::rows::changed_rows::{ChangedRow, RowSide, each_changed_row};
use crate::pg::rows::jsonb_extent::JsonbExtent;
use crate::pg::rows::row::StoredColumn;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::rows::transition_tables::count_rows;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use std::cell::LazyCell;
use std::ops::ControlFlow;

/// A value is logged as its hash if its text would have more bytes, or if it has more levels. A
/// dump prints each entry as one text of at most 1 GB, and a restore parses it by recursion.
const MAX_VALUE: JsonbExtent = JsonbExtent {
    text: 32_000_000,
    depth: 1_000,
};
/// The limit for the text of all values of a row, of which an entry can have four images. No longer
/// value is printed to compute its hash either.
const MAX_IMAGE_TEXT: usize = 200_000_000;
/// An image of at most this many stored bytes cannot reach [`MAX_VALUE`], because a number of
/// 147,456 characters takes 12 bytes, and a level 8.
const UNMEASURED: usize = 2_048;

pub struct RowInputs {
    pub entry_sql: EntrySql,
    /// The SQL type of each input, in the order of `entry_sql.inputs`. An image is `jsonb`.
    pub types: Vec<pg_sys::Oid>,
    /// The audited columns, followed by those that name a setting, and by the excluded ones.
    stored: Vec<StoredColumn>,
    /// The index in `stored` of the first excluded column.
    first_excluded: usize,
    /// For each audited column, whether it is the value of a setting, which may be a secret.
    is_setting: Vec<bool>,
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
    pub fn new(
        table: &crate::pg::OpenRelation,
        entry_sql: EntrySql,
        recording: &Recording,
        log: pg_sys::Oid,
    ) -> RowInputs {
        let columns = &entry_sql.columns;
        let settings = SettingColumns::of(table.oid(), recording, log);
        let audited = columns.iter().map(|column| &column.name);
        let mut stored: Vec<_> = audited
            .chain(&settings.names)
            .map(|name| catalog::stored_column(&catalog::column(table, name)))
            .collect();
        let first_excluded = stored.len();
        for column in catalog::columns::all(table.oid()) {
            if recording.excludes(&column.name) && !column.is_virtual() {
                stored.push(catalog::stored_column(&column));
            }
        }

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
            is_setting: are_among(&settings.values),
            probes: unfit_json::probes(&entry_sql),
            is_key,
            stored,
            first_excluded,
            entry_sql,
        }
    }

    /// Passes the inputs of each changed row to `take`, with the size of its largest image. Skips
    /// updated rows in which no audited column changed. That size is the one of the image's text if
    /// `variant` is for bulk entries. `take` can end the iteration.
    pub fn each(
        &self,
        trigger: &PgTrigger,
        variant: InsertVariant,
        mut take: impl FnMut(Vec<DatumWithOid>, usize) -> ControlFlow<()>,
    ) {
        let unfit = LazyCell::new(|| {
            self.probes
                .iter()
                .flat_map(|probe| probe.unfit(trigger, count_rows(trigger)))
                .collect::<Vec<_>>()
        });
        let is_update = self.entry_sql.operation == Operation::Update;

        let is_retention = variant.is_retention;
        let audited = self.is_key.len();

        let mut has_ended = false;
        each_changed_row(trigger, &self.stored, |row| {
            if has_ended {
                return;
            }
            let is_secret_row = self.first_excluded > audited && self.is_secret_setting(row);
            let is_secret = |place: usize| is_secret_row && self.is_setting[place];
            let changed: Vec<_> = (0..audited)
                .map(|place| !is_update || !is_secret(place) && row.is_changed(place))
                .collect();
            if is_update && !changed.contains(&true) {
                return;
            }
            if let Some(index) = self.required {
                self.require_value(row, index);
            }

            // Like a DELETE, the UPDATE of a retention policy has a known result. Listing a column
            // there would reveal that it had a value.
            let mut unlogged = Vec::new();
            if is_update && !is_retention {
                unlogged = self.unlogged_changes(row, is_secret_row);
            }

            let mut largest = 0;
            let inputs = self.entry_sql.inputs.iter().map(|input| match input {
                Input::Value(_, place) if is_secret(*place) => row.null(*place),
                Input::Value(side, place) => row.argument(*side, *place),
                Input::Image(side, source) => {
                    let mut places = self.columns_in_image(source, &changed, is_retention);
                    if is_secret_row {
                        places.retain(|place| !is_secret(*place));
                    }
                    if places.is_empty() && (is_update || is_retention) {
                        return None::<StoredJsonb>.into();
                    }
                    let convert = |place| self.converted(row, *side, place, || &unfit);
                    let unlogged = match side {
                        RowSide::Old => &[][..],
                        RowSide::New => &unlogged,
                    };
                    let (image, stored) = row.image(*side, &places, unlogged, convert);
                    if stored.size() <= UNMEASURED && !variant.is_bulk {
                        return image;
                    }
                    let (shortened, size) =
                        self.shortened(row, *side, &places, unlogged, &stored, convert);
                    largest = size.max(largest);
                    shortened.unwrap_or(image)
                }
            });
            let inputs = inputs.collect();
            has_ended = take(inputs, largest).is_break();
        });
    }

    /// Returns the excluded columns that an UPDATE changed, including the value of a secret setting.
    /// The new image lists their names, so that an undo knows that it cannot restore the whole row.
    fn unlogged_changes(&self, row: &ChangedRow, is_secret_row: bool) -> Vec<usize> {
        let mut places = Vec::new();
        for place in self.first_excluded..self.stored.len() {
            if row.is_changed(place) {
                places.push(place);
            }
        }
        if is_secret_row {
            let values = (0..self.is_setting.len()).filter(|place| self.is_setting[*place]);
            places.extend(values.filter(|place| row.is_changed(*place)));
        }
        places
    }

    /// Checks whether the row is named like a secret, before or after its change.
    fn is_secret_setting(&self, row: &ChangedRow) -> bool {
        (self.is_key.len()..self.first_excluded).any(|place| {
            let mut texts = [RowSide::Old, RowSide::New]
                .into_iter()
                .filter_map(|side| row.text(side, place));
            texts.any(|text| is_secret_name(&text))
        })
    }

    /// Measures `image`, which has the columns `places`. Returns another image if it has values
    /// beyond [`MAX_VALUE`], which are replaced by their hashes, and the size of the remaining text.
    fn shortened<'r>(
        &self,
        row: &'r ChangedRow,
        side: RowSide,
        places: &[usize],
        unlogged: &[usize],
        image: &StoredJsonb,
        convert: impl Fn(usize) -> Option<StoredJsonb>,
    ) -> (Option<DatumWithOid<'r>>, usize) {
        let mut oversized = Vec::new();
        let mut size = 0;
        for (&place, extent) in places.iter().zip(image.member_extents()) {
            size += self.entry_sql.columns[place].name.len();
            if extent.text > MAX_VALUE.text || extent.depth > MAX_VALUE.depth {
                oversized.push(place);
            } else {
                size += extent.text;
            }
        }
        if size > MAX_IMAGE_TEXT {
            error::raise(error::audit::large_image(MAX_IMAGE_TEXT as u32));
        }
        if oversized.is_empty() {
            return (None, size);
        }

        let replace = |place| {
            if !oversized.contains(&place) {
                return convert(place);
            }
            let mut hash = self.unprintable(row, side, place);
            if hash.is_some() {
                return hash;
            }
            let sql = self.entry_sql.columns[place].hash_query();
            with_settings(&[SAFE_SEARCH_PATH], || {
                query::for_each(&sql, &[row.argument(side, place)], |found| {
                    hash = found.jsonb(1)
                })
            });
            hash
        };
        (Some(row.image(side, places, unlogged, replace).0), size)
    }

    /// Handles a value whose text would exceed [`MAX_IMAGE_TEXT`], as 20 kB of numbers such as
    /// `1e131071` do. Raises an error for a new value. For one that the table already had, returns
    /// the hash of its stored form, so that its row can still be updated and deleted.
    fn unprintable(&self, row: &ChangedRow, side: RowSide, place: usize) -> Option<StoredJsonb> {
        let EntrySql { table, columns, .. } = &self.entry_sql;
        if !columns[place].has_numerics {
            return None;
        }
        let (_, stored) = row.image(side, &[place], &[], |_| None);
        let length = stored.member_extents().next()?.text;
        if length <= MAX_IMAGE_TEXT {
            return None;
        }

        if side == RowSide::New && row.is_changed(place) {
            let table = catalog::quote_qualified(&table.schema, &table.name);
            let column = &columns[place].name;
            error::raise(error::audit::long_value(&table, column, MAX_IMAGE_TEXT));
        }
        let sql = "SELECT jsonb_build_object('sha256', encode(sha256($1), 'hex'), 'length', $2)";
        let arguments = [stored.bytes().into(), (length as i64).into()];
        query::rows(sql, &arguments, |found| found.jsonb(1)).pop()?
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
        if size > LARGE
            && let Some(hash) = self.unprintable(row, side, place)
        {
            return Some(hash);
        }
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
