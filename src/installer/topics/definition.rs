//! Lists the modules. Each is a folder of topic files in `sql/`, which run in the order of their names.

use crate::error;
use crate::sql_files;
use sha2::{Digest, Sha256};

pub const VERSION: &str = env!("CARGO_PKG_VERSION");

pub struct Module {
    /// Also the name of its folder.
    pub name: &'static str,
    /// The parts in order, each a folder. A part needs those before it and none after it. Empty: the module is one whole.
    parts: &'static [&'static str],
    /// A function of the first part that every release has, and no other module. A restore recognizes the module by it.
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

/// Accounts and the request's user. Installed before the first module, in a schema of its own, where the
/// database has no schema `auth`.
pub static IDENTITY: Module = without_parts("identity", "uid");
pub const IDENTITY_SCHEMA: &str = "auth";

impl Module {
    /// Returns the texts of the topic files of the first `parts` parts, after those that all modules have in common.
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
        hex::encode(Sha256::digest(self.topics(parts).concat()))
    }

    /// Returns how many parts there are up to and including `part`, or raises an error that lists them.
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

    /// The schema that it is installed in by default.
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

/// Returns the modules that the setting `community_core.modules` names: `all`, `none`, or a list, in which
/// a colon precedes the last part wanted.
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
