//! The JSON arguments of the triggers of canonical pairs and mutual choices.
//!
//! A mutual choice reads a choices table, such as `choices (event, chooser, target, choice)`. When
//! two people both say yes, it inserts into a matches table, such as `contacts (event, a, b)`. Here
//! `event` is the scope. Its internal state is in a side table.

use crate::attachment::table::Table;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::side_table::{self, SideTable};
use serde::{Deserialize, Serialize};

/// The argument of `canonicalize_pair`: the columns for the smaller and the larger id.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct CanonicalPair {
    pub low: String,
    pub high: String,
}

/// The argument of `maintain_mutual_choice`, the trigger function on the choices table.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct MutualChoice {
    /// The unqualified name of the side table, such as `choices_mutual`.
    pub side_tables: [String; 1],
    /// The side table's schema. `None` means the schema of the choices table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub side_schema: Option<String>,
    /// The matches table's schema. `None` means the schema of the choices table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    pub matches: String,
    /// The column of the matches table for the smaller id.
    pub low: String,
    pub high: String,
    pub chooser: String,
    pub target: String,
    pub choice: String,
    /// The columns of the choices table that must be equal in both people's choices. They are
    /// copied into the match.
    pub scope: Vec<String>,
    /// The names of the scope columns in the matches table. `None` unless a rename has made them
    /// differ from those in the choices table.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub match_scope: Option<Vec<String>>,
}

impl MutualChoice {
    pub fn side_name(&self, choices: &Table) -> RelationName {
        choices.name_in_schema(&self.side_schema, &self.side_tables[0])
    }

    pub fn matches_name(&self, choices: &Table) -> RelationName {
        choices.name_in_schema(&self.schema, &self.matches)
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
