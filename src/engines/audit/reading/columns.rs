//! Translates the column names of an audited table across its migrations. Contains no calls to
//! PostgreSQL.
//!
//! An entry (a row of an audit log) stores a changed row as an image: JSON with the column names of
//! its time. Each migration that adds, drops, renames or excludes columns writes a note (metadata)
//! to the log, and begins a new version of the columns. If `orders.total` was renamed to `amount`,
//! version 0 has `total`, and version 1 has `amount`. Times are in microseconds.

use super::image::Image;
use crate::engines::audit::log::note::ColumnChange;
use std::collections::{BTreeMap, BTreeSet};

pub struct ColumnMigration {
    pub at: i64,
    /// The start time of the migration's transaction, whereas `at` is when its note was written.
    pub began: Option<i64>,
    pub change: ColumnChange,
}

/// A logged column whose name a migration gave to another column. For example, `total` was copied
/// to `total_new` and dropped, and the copy was renamed to `total`.
pub struct ColumnReplacement {
    /// The name under which the entry stores the column that was later replaced.
    pub logged: String,
    /// The current name of the column that took over the original's name. It may have been renamed
    /// again since.
    pub present: String,
    pub at: i64,
}

/// The migrations of a table, the oldest first.
#[derive(Default)]
pub struct ColumnHistory(pub Vec<ColumnMigration>);

impl ColumnHistory {
    /// Returns the version of an entry written at `moment`: the number of migrations until then.
    pub fn version(&self, moment: i64) -> usize {
        self.0.iter().take_while(|one| one.at <= moment).count()
    }

    pub fn present(&self) -> usize {
        self.0.len()
    }

    /// Converts an image written at time `from` to the column names of time `to`, omitting columns
    /// that did not exist then. `i64::MAX` stands for now.
    pub fn translate(&self, image: &Image, from: i64, to: i64) -> Image {
        self.convert(image.clone(), self.version(from), self.version(to))
    }

    /// Renames the columns of an image from one version to another, and removes those that the
    /// other lacks.
    pub fn convert(&self, image: Image, from: usize, to: usize) -> Image {
        if from == to {
            return image;
        }
        let renamed = |(name, value)| Some((self.name(name, from, to)?, value));
        image.into_iter().filter_map(renamed).collect()
    }

    /// Returns the name that a column of version `from` has in version `to`, or `None` if it is not
    /// audited in that version or in one between them.
    pub fn name(&self, name: String, from: usize, to: usize) -> Option<String> {
        let mut changes = self.0[from.min(to)..from.max(to)].iter();
        if from < to {
            changes.try_fold(name, |name, ColumnMigration { change, .. }| {
                name_across_migration(name, &change.before, &change.after)
            })
        } else {
            changes.try_rfold(name, |name, ColumnMigration { change, .. }| {
                name_across_migration(name, &change.after, &change.before)
            })
        }
    }

    /// Checks whether the column that is now called `present` has been among the audited columns
    /// ever since `moment`, under any name.
    pub fn existed(&self, present: &str, moment: i64) -> bool {
        self.name(present.to_owned(), self.present(), self.version(moment))
            .is_some()
    }

    /// Returns all names up to `moment` of the column that was called `name` at that time.
    pub fn all_names(&self, name: &str, moment: i64) -> BTreeSet<String> {
        let last = self.version(moment);
        (0..=last)
            .filter_map(|version| self.name(name.to_owned(), last, version))
            .collect()
    }

    /// Returns a name that two different columns have had, for example because `total` was dropped
    /// and added again. An entry without a timestamp could then mean either column.
    pub fn reused_name(&self) -> Option<&String> {
        (1..).zip(&self.0).find_map(|(version, migration)| {
            let mut names = migration.change.after.iter().map(|(_, name)| name);
            names.find(|name| self.name((*name).clone(), 0, version).as_ref() != Some(name))
        })
    }

    /// Returns the columns of an entry written at `moment` whose names have since been given to
    /// other columns, after the original was dropped or renamed.
    pub fn replacements(&self, moment: i64) -> Vec<ColumnReplacement> {
        let from = self.version(moment);
        // Maps each name that a drop, rename or exclusion has freed to the column that had it: its
        // number at that time, and its name in the entry.
        let mut vacated = BTreeMap::new();
        let mut found = Vec::new();
        for (version, ColumnMigration { at, change, .. }) in self.0.iter().enumerate().skip(from) {
            let ColumnChange { before, after, .. } = change;
            for (number, name) in before.iter().filter(|one| !after.contains(one)) {
                if let Some(logged) = self.name(name.clone(), version, from) {
                    vacated.insert(name, (number, logged));
                }
            }

            for (number, name) in after.iter().filter(|one| !before.contains(one)) {
                let Some((former_number, logged)) = vacated.get(name) else {
                    continue;
                };
                // A column that was excluded and is audited again reappears with its old number. It
                // is the same column, and not a replacement.
                let was_excluded =
                    number == *former_number && before.iter().all(|(other, _)| other != number);
                let original = self.name(logged.clone(), from, self.present());
                if !was_excluded
                    && let Some(present) = self.name(name.clone(), version + 1, self.present())
                    && original.is_none_or(|original| original != present && original != *name)
                {
                    found.push(ColumnReplacement {
                        logged: logged.clone(),
                        present,
                        at: *at,
                    });
                }
            }
        }
        found
    }

    /// Returns the audited columns of a version. For the latest version, it returns `present`, the
    /// table's current audited columns.
    pub fn names(&self, version: usize, present: &[String]) -> Vec<String> {
        match self.0.get(version) {
            Some(next) => next
                .change
                .before
                .iter()
                .map(|(_, name)| name.clone())
                .collect::<Vec<_>>(),
            None => present.to_vec(),
        }
    }

    /// Returns the values that existing rows got in columns added between two versions, such as 0
    /// for `ADD tax int DEFAULT 0`. Values that the notes lack, as with `random()`, are omitted.
    pub fn fills(&self, from: usize, to: usize) -> Image {
        let of_version =
            |version: usize| self.convert(self.0[version].change.fills.clone(), version + 1, to);
        (from..to).flat_map(of_version).collect::<BTreeMap<_, _>>()
    }
}

/// Translates a column's name across one migration, or returns `None` if `to` lacks the column. A
/// name that `from` does not list is returned unchanged: in a log that stores only transaction
/// start times, an entry can be assigned to the wrong version.
fn name_across_migration(
    name: String,
    from: &[(i16, String)],
    to: &[(i16, String)],
) -> Option<String> {
    let Some((number, _)) = from.iter().find(|(_, known)| *known == name) else {
        return Some(name);
    };
    let found = to.iter().find(|(other, _)| other == number);
    found.map(|(_, name)| name.clone())
}
