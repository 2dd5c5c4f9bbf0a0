//! The arguments of the triggers on a child and on a parent.

use crate::pg::catalog::{quote_ident, quote_literal};
use serde::{Deserialize, Serialize};
use std::ops::Not;

/// The function of a child's triggers. Their names add the event: start, insert, update, delete or truncate.
pub const CHILD: &str = "maintain_counter";

/// The name of a parent's trigger and of its function.
pub const PARENT: &str = "maintain_new_parent";

/// The parent's trigger for `protect`. Row triggers fire in the order of their names, and this one has the last word.
pub const PROTECT: &str = "zz_protect_rollups";

/// The comment on a counter's column. It tells `status()` which columns nothing maintains after DROP EXTENSION … CASCADE.
pub const COUNTER_COMMENT: &str = "Maintained by community_core.";

/// Returns the name of the step that an upgrade leaves to `catch_up` when it changes a counter of `parent`.
pub fn recount_step(parent: &str) -> String {
    format!("Recounts {parent}.")
}

/// The counters of a child table: the argument of `maintain_counter`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Rollups {
    pub counters: Vec<Rollup>,
    /// For the triggers of a partition: the partitioned table that has the counters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partition_of: Option<String>,
}

/// A rollup: a column of a parent that aggregates its children. Tables are qualified and quoted as in SQL, and
/// expressions read the child as `t`, with each operator qualified.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Rollup {
    pub parent: String,
    pub column: String,
    pub kind: RollupKind,
    /// Columns of the child, each with the column of the parent that it refers to.
    pub key: Vec<(String, String)>,
    /// The aggregate's argument, if it is a column of the child.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// Any other argument.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expression: Option<String>,
    /// The order of `first` and `last`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub order: Vec<Sort>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<String>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub protect: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub at_commit: bool,
    /// The existing rows have not been counted yet.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub pending: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Sort {
    pub expression: String,
    pub descending: bool,
    pub nulls_first: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RollupKind {
    #[default]
    Count,
    Sum,
    Average,
    Distinct,
    Min,
    Max,
    First,
    Last,
}

/// The tables whose rows a parent counts: the argument of `maintain_new_parent`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Children {
    pub children: Vec<String>,
    /// One of their rollups protects its column.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub protect: bool,
}

impl Rollups {
    pub fn of(rollup: Rollup) -> Rollups {
        Rollups {
            counters: vec![rollup],
            partition_of: None,
        }
    }
}

impl RollupKind {
    /// Returns the name in `counters()`.
    pub fn name(self) -> &'static str {
        match self {
            RollupKind::Average => "average",
            RollupKind::Distinct => "distinct",
            Self::Count | Self::Sum | Self::Min | Self::Max | Self::First | Self::Last => {
                self.function()
            }
        }
    }

    pub fn function(self) -> &'static str {
        match self {
            RollupKind::Count | RollupKind::Distinct => "count",
            RollupKind::Sum => "sum",
            RollupKind::Average => "avg",
            RollupKind::Min => "min",
            RollupKind::Max => "max",
            RollupKind::First => "first",
            RollupKind::Last => "last",
        }
    }

    /// Checks whether the figure is the value of one child.
    pub fn selects_one_row(self) -> bool {
        match self {
            Self::Min | Self::Max | Self::First | Self::Last => true,
            Self::Count | Self::Sum | Self::Average | Self::Distinct => false,
        }
    }

    pub fn starts_at_zero(self) -> bool {
        match self {
            Self::Count | Self::Sum | Self::Distinct => true,
            Self::Average | Self::Min | Self::Max | Self::First | Self::Last => false,
        }
    }
}

impl Sort {
    pub fn ascending(expression: String) -> Sort {
        Sort {
            expression,
            descending: false,
            nulls_first: false,
        }
    }

    pub fn reversed_if(&self, is_reversed: bool) -> Sort {
        Sort {
            expression: self.expression.clone(),
            descending: self.descending != is_reversed,
            nulls_first: self.nulls_first != is_reversed,
        }
    }

    /// Writes the key as in ORDER BY.
    pub fn sql(&self, is_reversed: bool) -> String {
        let descending = self.descending != is_reversed;
        let nulls = match (descending, self.nulls_first != is_reversed) {
            (false, true) => " NULLS FIRST",
            (true, false) => " NULLS LAST",
            _ => "",
        };
        let direction = if descending { " DESC" } else { "" };
        format!("{}{direction}{nulls}", self.expression)
    }
}

impl Rollup {
    pub fn expressions_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let order = self.order.iter_mut().map(|key| &mut key.expression);
        self.filter
            .iter_mut()
            .chain(&mut self.expression)
            .chain(order)
    }

    /// Returns the aggregate's argument as an expression, unless it is `*`.
    pub fn argument(&self) -> Option<String> {
        let column = self
            .value
            .as_ref()
            .map(|name| format!("t.{}", quote_ident(name)));
        column.or_else(|| self.expression.clone())
    }

    /// Returns the aggregate as `create_rollup` takes it.
    pub fn aggregate(&self) -> String {
        let distinct = if self.kind == RollupKind::Distinct {
            "DISTINCT "
        } else {
            ""
        };
        let argument = self.argument().unwrap_or("*".to_owned());
        let order = match self
            .order
            .iter()
            .map(|key| key.sql(false))
            .collect::<Vec<_>>()
            .join(", ")
        {
            none if none.is_empty() => none,
            keys => format!(" ORDER BY {keys}"),
        };
        format!("{}({distinct}{argument}{order})", self.kind.function())
    }

    /// Returns the call that creates the rollup as it is.
    pub fn create_call(&self, child: &str) -> String {
        let names = [&self.parent, &self.column, &self.aggregate(), child].map(quote_literal);
        let keys = self
            .key
            .iter()
            .map(|(child, parent)| (quote_literal(child), quote_literal(parent)));
        let (child_key, parent_key): (Vec<_>, Vec<_>) = keys.unzip();
        let filter = self
            .filter
            .as_ref()
            .map(|sql| format!(", filter => {}", quote_literal(sql)));
        let options = [
            (!self.protect, ", protect => false"),
            (self.at_commit, ", at_commit => true"),
            (self.pending, ", validate => false"),
        ];
        let options = options
            .iter()
            .filter(|(is_set, _)| *is_set)
            .map(|(_, text)| *text);
        format!(
            "create_rollup({}, ARRAY[{}], ARRAY[{}]{}{})",
            names.join(", "),
            child_key.join(", "),
            parent_key.join(", "),
            filter.unwrap_or_default(),
            String::from_iter(options)
        )
    }

    /// Returns the column with its table, for messages.
    pub fn title(&self) -> String {
        format!("{}.{}", self.parent, self.column)
    }
}
