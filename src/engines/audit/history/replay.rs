//! Rebuilds a row at a point in its history, for `audit_row_at`, `audit_table_at`,
//! `verify_recording` and `restore_row`.
//!
//! An *image* is a row's logged values before or after a change. It is *whole*, or has only the
//! columns that an UPDATE changed. The earlier changes are applied in order. A column that they
//! leave unknown, say `products.name`, gets the old value of the first later change that has it, or
//! else its value in the current (*live*) row.
//!
//! A *gap* is a point at which changes may be missing from the log, as after disabled triggers or
//! pruning. Each migration of the audited columns begins a new, numbered *column version*.

use super::reader::HistoryReader;
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::settings::SettingColumns;
use crate::engines::audit::reading::timeline::ChangeKind;
use crate::engines::audit::source::Source;
use std::collections::BTreeSet;

/// The values of a row that are known so far, under the names of one column version.
pub struct Replay<'a> {
    reader: &'a HistoryReader,
    version: usize,
    pub values: Image,
    /// A whole image or the live row has contributed to `values`.
    pub is_whole: bool,
    /// The columns whose old value an erasure or a retention policy removed from a later change.
    /// They must stay unknown, since any still later value would be wrong.
    lost: BTreeSet<String>,
    /// The whole old image of a later change was erased, so the columns still unknown cannot be
    /// recovered.
    is_erased: bool,
    settings: SettingColumns,
    /// A later change has given the row the name of a secret setting, so the changes of its value
    /// are missing from then on.
    becomes_secret: bool,
    /// A migration that only converted the types of some columns is not treated as a gap.
    /// `restore_row` sets this, because it does not write the logged values of those columns.
    pub skips_conversions: bool,
}

impl<'a> Replay<'a> {
    pub fn new(reader: &'a HistoryReader, version: usize) -> Replay<'a> {
        Replay {
            reader,
            version,
            values: Image::new(),
            is_whole: false,
            lost: BTreeSet::new(),
            is_erased: false,
            settings: reader
                .settings
                .in_version(&reader.timeline.columns, version),
            becomes_secret: false,
            skips_conversions: false,
        }
    }

    /// Applies the new images of `changes`, which are sorted oldest first. Returns false if the
    /// last one removed the row, or was erased. With `forgets_at_gaps`, values from before a gap
    /// are ignored.
    pub fn apply(&mut self, changes: &[LogEntry], forgets_at_gaps: bool) -> bool {
        let cut = self.reader.timeline.last_cut().map(|cut| cut.at);
        let is_start = |index: &usize| {
            let change = &changes[*index];
            let Some(before) = index.checked_sub(1).map(|index| &changes[index]) else {
                return true;
            };
            // Start at this change if the previous ones are unnecessary or unreliable. A change
            // from before the pruning cutoff is unreliable: parts of the log (hash chains) are
            // pruned separately, so it may have survived while the row's next change did not.
            self.is_whole_image(change, &change.new)
                || image_after(before).is_none()
                || before.moment.is_some() && before.moment < cut
                || forgets_at_gaps && self.has_gap(before.moment, change.moment)
        };
        let start = (0..changes.len()).rev().find(is_start).unwrap_or(0);

        for change in &changes[start..] {
            let Some(new) = image_after(change) else {
                return false;
            };
            self.is_whole |= self.is_whole_image(change, &change.new);
            let new = self.convert(new.clone(), change);
            self.values.extend(new);
            self.forget_secrets();
        }
        true
    }

    /// Fills the unknown columns from the old images of the `later` changes, and then from the live
    /// row. Stops at the first gap after `since`, the time of the last applied change. With `None`,
    /// gaps before the first of the `later` changes are ignored.
    pub fn fill_from_later(
        &mut self,
        later: &[LogEntry],
        mut since: Option<i64>,
        live: impl FnOnce() -> Option<Image>,
    ) {
        for change in later {
            if self.has_gap(since, change.moment) || change.operation == Operation::Truncate {
                return;
            }
            if !change.existed {
                self.is_erased = false;
                return;
            }
            let Some(old) = change.old.clone() else {
                self.is_erased = true;
                return;
            };

            let old = self.convert(old, change);
            let is_whole = self.is_whole_image(change, &change.old);
            // List the columns that the old image should have, to detect removed values. A
            // retention policy removes old values from an UPDATE, and all but the primary key from
            // a DELETE.
            let new = change.new.clone().map(|new| self.convert(new, change));
            let is_secret = new
                .as_ref()
                .is_some_and(|new| !self.settings.secret_in(new).is_empty());
            let expected = match new {
                Some(new) => new.into_keys().collect::<Vec<_>>(),
                None if old.len() <= self.reader.key.columns.len() => {
                    self.columns_existing_at(change)
                }
                None => Vec::new(),
            };
            self.fill(old);
            self.becomes_secret |= is_secret;
            let lost = expected.into_iter();
            self.lost
                .extend(lost.filter(|name| !self.values.contains_key(name)));

            self.is_whole |= is_whole;
            if is_whole || !change.exists {
                return;
            }
            since = change.moment;
        }

        if !self.has_gap(since, Some(i64::MAX))
            && let Some(live) = live()
        {
            let columns = &self.reader.timeline.columns;
            self.fill(columns.convert(live, columns.present(), self.version));
            self.is_whole = true;
        }
    }

    /// Gives each unknown column that was added after `change` the value that existing rows got
    /// then, such as 0 for `ADD COLUMN stock integer DEFAULT 0`, if the log has that value.
    pub fn add_columns_since(&mut self, change: &LogEntry) {
        let from = self.reader.version_of(change);
        self.fill(self.reader.timeline.columns.fills(from, self.version));
    }

    pub fn has(&self, names: &[String]) -> bool {
        self.missing(names).next().is_none()
    }

    /// Returns those of `names` whose values are unknown, apart from the value of a secret setting,
    /// which counts as excluded.
    pub fn missing<'n>(&self, names: &'n [String]) -> impl Iterator<Item = &'n String> {
        let secret = self.settings.secret_in(&self.values);
        let names = names.iter();
        names.filter(move |name| !self.values.contains_key(*name) && !secret.contains(name))
    }

    /// Removes the value of a secret setting. The current row and the entries of earlier releases
    /// have one, but its changes are not logged, so it may be wrong for any other time.
    fn forget_secrets(&mut self) {
        for name in self.settings.secret_in(&self.values) {
            self.values.remove(name);
        }
    }

    /// Checks whether an erasure or a retention policy has removed logged values that the replay
    /// tried to read.
    pub fn has_lost_values(&self) -> bool {
        self.is_erased || !self.lost.is_empty()
    }

    /// Checks whether one of `names` stays unknown whatever the live row contains.
    pub fn has_lost_any(&self, names: &[String]) -> bool {
        self.lost.iter().any(|name| names.contains(name))
    }

    fn fill(&mut self, image: Image) {
        for (name, value) in image {
            let is_unlogged = self.becomes_secret && self.settings.values.contains(&name);
            if !self.lost.contains(&name) && !is_unlogged {
                self.values.entry(name).or_insert(value);
            }
        }
        self.forget_secrets();
    }

    fn convert(&self, image: Image, change: &LogEntry) -> Image {
        let columns = &self.reader.timeline.columns;
        columns.convert(image, self.reader.version_of(change), self.version)
    }

    /// Returns the columns of the replay's column version that still existed at the time of
    /// `change`.
    fn columns_existing_at(&self, change: &LogEntry) -> Vec<String> {
        let columns = &self.reader.timeline.columns;
        let to = self.reader.version_of(change);
        let mut names = self.reader.names(self.version);
        names.retain(|name| columns.name(name.clone(), self.version, to).is_some());
        names
    }

    pub fn is_whole_image(&self, change: &LogEntry, image: &Option<Image>) -> bool {
        let has_all = |image: &Image| {
            let names = self.reader.names(self.reader.version_of(change));
            names.iter().all(|name| image.contains_key(name))
        };
        change.operation != Operation::Update
            || change.moment > self.reader.partial_until()
            || self.reader.partial_until().is_none()
            || change.moment < self.reader.timeline.columns_since && self.reader.has(Source::New)
            || image.as_ref().is_some_and(has_all)
    }

    fn has_gap(&self, from: Option<i64>, to: Option<i64>) -> bool {
        let mut breaks = self.reader.timeline.breaks.iter();
        from.zip(to).is_some_and(|(from, to)| {
            breaks.any(|one| {
                matches!(one.kind, ChangeKind::Gap | ChangeKind::Pruned)
                    && (one.converted.is_empty() || !self.skips_conversions)
                    && from < one.at
                    && one.at < to
            })
        })
    }
}

/// Returns the new image, unless the change deleted the row or moved it to another primary key.
fn image_after(change: &LogEntry) -> Option<&Image> {
    if change.exists {
        change.new.as_ref()
    } else {
        None
    }
}
