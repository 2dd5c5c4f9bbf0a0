//! Lists the modules. Each is a folder of SQL files (*topics*) in `sql/`, which run in the order of
//! their names.
//!
//! A module can have *parts*, each of which needs the preceding ones: `spaces`, `content` and
//! `commerce` in the module `spaces`.

use crate::error;
use crate::sql_files;
use ring::digest::{SHA256, digest};

pub const VERSION: &str = env!("CARGO_PKG_VERSION");

pub struct Module {
    /// The module's name, which is also that of its folder in `sql/`.
    pub name: &'static str,
    /// The parts in order, each a subfolder. Empty if the module can only be installed as a whole.
    parts: &'static [&'static str],
    /// A function by which a restore recognizes the module's schema. It must exist in the first
    /// part of every release, and in no other module.
    pub marker_function: &'static str,
}

const fn without_parts(name: &'static str, marker_function: &'static str) -> Module {
    Module {
        name,
        parts: &[],
        marker_function,
    }
}

pub static MODULES: [Module; 5] = [
    without_parts("founders", "keep_cohort_size"),
    without_parts("forum", "keep_goal_metrics"),
    without_parts("tenancy", "keep_an_admin"),
    without_parts("linkup", "admit_linkup"),
    Module {
        name: "spaces",
        parts: &["spaces", "content", "commerce"],
        marker_function: "appeal_sanction",
    },
];

/// A minimal version of Supabase's schema `auth`, with `auth.users` and `auth.uid()`. It is
/// installed before the first module if the database has no schema `auth`.
pub static IDENTITY: Module = without_parts("identity", "uid");
pub const IDENTITY_SCHEMA: &str = "auth";

impl Module {
    /// Returns the texts of the SQL files in the order in which they run: `sql/common/` (except for
    /// `identity`), the module's own folder, and then its first `parts` parts.
    pub fn topics(&self, parts: usize) -> Vec<String> {
        let folder = self.name;
        let parts = self.parts.iter().take(parts);
        let mut scripts = Vec::new();
        if self.name != IDENTITY.name {
            scripts.extend(sql_files::directly_in("common"));
        }
        scripts.extend(sql_files::directly_in(folder));
        scripts.extend(parts.flat_map(|part| sql_files::below(&format!("{folder}/{part}"))));
        scripts
    }

    /// Returns a hash of the topic files of the first `parts` parts.
    pub fn fingerprint(&self, parts: usize) -> String {
        hex::encode(digest(&SHA256, self.topics(parts).concat().as_bytes()))
    }

    /// Returns how many parts there are up to and including `part`, or raises an error that lists
    /// them.
    pub fn parts_through(&self, part: &str) -> usize {
        let position = self.parts.iter().position(|name| *name == part);
        position.map_or_else(
            || {
                error::raise(error::module::unknown_part(
                    part,
                    self.name,
                    &self.part_names(),
                ))
            },
            |position| position + 1,
        )
    }

    pub fn part_names(&self) -> Vec<&'static str> {
        self.parts.to_vec()
    }

    pub fn default_schema(&self) -> &'static str {
        if self.name == IDENTITY.name {
            IDENTITY_SCHEMA
        } else {
            self.name
        }
    }
}

/// Returns the module called `name`, or raises an error that lists the modules.
pub fn find(name: &str) -> &'static Module {
    let mut modules = MODULES.iter().chain([&IDENTITY]);
    modules
        .find(|module| module.name == name)
        .unwrap_or_else(|| {
            let known: Vec<_> = MODULES.iter().map(|module| module.name).collect();
            error::raise(error::module::unknown(name, &known))
        })
}

/// Parses the setting `community_core.modules`: `all`, `none`, or a list such as
/// `founders, spaces:content`. Returns each module with the last part to install, if one is given.
pub fn chosen(words: &[String]) -> Vec<(&'static Module, Option<&str>)> {
    match words {
        [] => Vec::new(),
        [word] if word == "none" => Vec::new(),
        [word] if word == "all" => MODULES.iter().map(|module| (module, None)).collect(),
        names => names
            .iter()
            .map(|name| match name.split_once(':') {
                Some((name, part)) => (find(name.trim()), Some(part.trim())),
                None => (find(name), None),
            })
            .collect(),
    }
}

#[cfg(test)]
mod topics {
    use super::*;

    #[test]
    fn every_module_has_topics_and_every_part_adds_some() {
        for module in MODULES.iter().chain([&IDENTITY]) {
            let counts: Vec<_> = (1..=module.parts.len().max(1))
                .map(|parts| module.topics(parts).len())
                .collect();
            assert!(
                counts[0] > 0 && counts.is_sorted_by(|few, more| few < more),
                "{}",
                module.name
            );
        }
    }
}
