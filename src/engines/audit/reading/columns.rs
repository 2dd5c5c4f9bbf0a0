//! Follows the recorded columns of a table through its migrations. Contains no calls to PostgreSQL.
//!
//! Each note with a [`ColumnChange`] begins a version of the columns. Version 0 precedes the first note.

use super::image::Image;
use crate::engines::audit::log::note::ColumnChange;
use std::collections::{BTreeMap, BTreeSet};

pub struct ColumnMigration {
    pub at: i64,
    /// The start of its transaction.
    pub began: Option<i64>,
    pub change: ColumnChange,
}

/// A logged column whose name a migration gave to another column, such as a copy with a wider type.
pub struct ColumnReplacement {
    /// The name of the original column in the entry.
    pub logged: String,
    /// The present name of the column that replaced it.
    pub present: String,
    pub at: i64,
}

/// The migrations of a table, the oldest first.
#[derive(Default)]
pub struct ColumnHistory(pub Vec<ColumnMigration>);

impl ColumnHistory {
    /// Returns the version that an entry of this time has.
    pub fn version(&self, moment: i64) -> usize {
        self.0.iter().take_while(|one| one.at <= moment).count()
    }

    pub fn present(&self) -> usize {
        self.0.len()
    }

    /// Gives the image of one time the columns of another. `i64::MAX` stands for the present.
    pub fn translate(&self, image: &Image, from: i64, to: i64) -> Image {
        self.convert(image.clone(), self.version(from), self.version(to))
    }

    /// Renames the columns of an image from one version to another, and removes those that the other lacks.
    pub fn convert(&self, image: Image, from: usize, to: usize) -> Image {
        if from == to {
            return image;
        }
        let renamed = |(name, value)| Some((self.name(name, from, to)?, value));
        image.into_iter().filter_map(renamed).collect()
    }

    /// Returns the name that a column of one version has in another.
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

    /// Checks whether the column with this present name existed at a time.
    pub fn existed(&self, present: &str, moment: i64) -> bool {
        self.name(present.to_owned(), self.present(), self.version(moment))
            .is_some()
    }

    /// Returns the name that a column had at a time, and each earlier one.
    pub fn all_names(&self, name: &str, moment: i64) -> BTreeSet<String> {
        let last = self.version(moment);
        (0..=last)
            .filter_map(|version| self.name(name.to_owned(), last, version))
            .collect()
    }

    /// Returns a name that two columns have had in turn.
    pub fn reused_name(&self) -> Option<&String> {
        (1..).zip(&self.0).find_map(|(version, migration)| {
            let mut names = migration.change.after.iter().map(|(_, name)| name);
            names.find(|name| self.name((*name).clone(), 0, version).as_ref() != Some(name))
        })
    }

    /// Returns the columns of an entry of this time that were replaced since, whether the original was dropped or renamed.
    pub fn replacements(&self, moment: i64) -> Vec<ColumnReplacement> {
        let from = self.version(moment);
        // For each name that a logged column has lost: the column's last number, and its name in the entry.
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
                // A column that was excluded for a while returns with its number.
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

    /// Returns the names of a version, given the present ones.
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

    /// Returns the values that a row got in the columns that were added between two versions, as far as the notes have them.
    pub fn fills(&self, from: usize, to: usize) -> Image {
        let of_version =
            |version: usize| self.convert(self.0[version].change.fills.clone(), version + 1, to);
        (from..to).flat_map(of_version).collect::<BTreeMap<_, _>>()
    }
}

/// A name that the note does not list stays: a log without exact times can misjudge the version of an entry.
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
