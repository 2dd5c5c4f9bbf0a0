//! The arguments of the triggers of pairs and choices.

use crate::attachment::table::Table;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::side_table::{self, SideTable};
use serde::{Deserialize, Serialize};

/// The columns of a table whose pairs are kept in order: the argument of `canonicalize_pair`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct CanonicalPair {
    pub low: String,
    pub high: String,
}

/// The argument of the triggers on a table of choices.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct MutualChoice {
    /// The table with one row per pair.
    pub side_tables: [String; 1],
    /// The schema of the side table, unless it is that of the choices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub side_schema: Option<String>,
    /// The schema of the matches, unless it is that of the choices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub matches: String,
    /// Columns of the matches, for the two people of a pair.
    pub low: String,
    pub high: String,
    pub chooser: String,
    pub target: String,
    pub choice: String,
    /// Columns of both tables.
    pub scope: Vec<String>,
    /// The names of these columns in the matches, if a rename made them differ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub match_scope: Option<Vec<String>>,
}

impl MutualChoice {
    pub fn side_name(&self, choices: &Table) -> RelationName {
        choices.name_in_schema(&self.side_schema, &self.side_tables[0])
    }

    pub fn side(&self, choices: &Table) -> Option<SideTable> {
        match self.side_schema {
            None => side_table::find(choices.oid, &self.side_tables[0]),
            Some(_) => side_table::find_in_side_schema(&self.side_name(choices), choices.owner),
        }
    }

    pub fn choice_key(&self) -> impl Iterator<Item = &String> + Clone {
        self.scope.iter().chain([&self.chooser, &self.target])
    }

    pub fn match_key(&self) -> impl Iterator<Item = &String> {
        let scope = self.match_scope.as_ref().unwrap_or(&self.scope);
        scope.iter().chain([&self.low, &self.high])
    }
}
