//! The JSON arguments of the rollup triggers, which are the definition of the rollups. If
//! `posts.like_count` counts `likes`, the triggers on the child table `likes` store [`Rollups`],
//! and those on the parent table `posts` store [`Children`].

use crate::pg::catalog::{quote_ident, quote_literal};
use serde::{Deserialize, Serialize};
use std::ops::Not;

/// The trigger function on a child table. Trigger names add the event, as in
/// `maintain_counter_insert`.
pub const CHILD: &str = "maintain_counter";

/// The trigger function on a parent table, and also the name of its AFTER ROW trigger.
pub const PARENT: &str = "maintain_new_parent";

/// The BEFORE ROW trigger that discards direct writes to rollup columns with the option `protect`.
/// Triggers fire in name order, so the prefix lets it also override the application's triggers.
pub const PROTECT: &str = "zz_protect_rollups";

/// The copy of [`PROTECT`] that fires before the application's triggers. See [`super::order`].
pub const FIRST: &str = "!protect_rollups";

/// Set on each rollup column that has no comment. It survives DROP EXTENSION … CASCADE, so
/// `status()` can later report the columns that have lost their triggers.
pub const COUNTER_COMMENT: &str = "Maintained by community_core.";

/// Returns the name of the step that a module upgrade queues in `community_state.catch_up` if the
/// rollups of `parent` need a recount.
pub fn recount_step(parent: &str) -> String {
    format!("Recounts {parent}.")
}

/// All rollups that aggregate one child table: the argument of `maintain_counter`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Rollups {
    pub counters: Vec<Rollup>,
    /// Set only in the triggers of a partition: the partitioned table on which the rollups are
    /// defined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partition_of: Option<String>,
}

/// A column of a parent table that aggregates child rows. `parent` is qualified and quoted as in
/// SQL. Expressions refer to the child row as `t`, and their operators do not depend on the
/// caller's search path.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Rollup {
    pub parent: String,
    pub column: String,
    pub kind: RollupKind,
    /// Pairs of a child column and the parent column that it references, such as `(post_id, id)`.
    pub key: Vec<(String, String)>,
    /// The create call has chosen `key` although a foreign key links its columns differently.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub ignores_foreign_key: bool,
    /// The aggregate's argument, if it is a column of the child.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The aggregate's argument, if it is neither a column nor `*`, as in `sum(price * quantity)`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expression: Option<String>,
    /// The ORDER BY keys of `first(x ORDER BY y)` and `last(x ORDER BY y)`. Empty for other
    /// aggregates.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub order: Vec<Sort>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<String>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub protect: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub at_commit: bool,
    /// True from `create_rollup(…, validate => false)` until the existing rows have been counted,
    /// as by `validate_rollups`.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub pending: bool,
    /// `status()` reports these until the next create call for the column.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doubts: Vec<Doubt>,
}

/// Why a stored rollup may have a wrong definition. `create_rollup` refuses both causes, so only
/// rollups from before 0.14.0 have one.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Doubt {
    /// The call had no `parent_key`, and the parent's primary key may be unrelated to `child_key`.
    AssumedKey,
    /// The first recount left less than half of the total that the column had stored.
    LowerTotal,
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
    /// True if any rollup of the parent table has the option `protect`. The table then needs the
    /// trigger [`PROTECT`].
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
    /// Returns the text that `counters()` shows in its column `kind`.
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

    /// Returns true if the aggregate copies a value from one child row, as `max` does and `sum`
    /// does not.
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

    /// Returns an ORDER BY item such as `t.score DESC`. `is_reversed` inverts both the direction
    /// and the position of NULLs.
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

    /// Returns the aggregate's argument as SQL, such as `t.price`, or `None` for `count(*)`.
    pub fn argument(&self) -> Option<String> {
        let column = self
            .value
            .as_ref()
            .map(|name| format!("t.{}", quote_ident(name)));
        column.or_else(|| self.expression.clone())
    }

    /// Returns the argument `aggregate` for `create_rollup`, such as `sum(t.price)`.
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

    /// Returns the `create_rollup(…)` call that recreates this rollup with its current options.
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

    pub fn has_column_of(&self, other: &Rollup) -> bool {
        self.parent == other.parent && self.column == other.column
    }

    /// Returns the key with the parent's column first in each pair.
    pub fn reversed_key(&self) -> Vec<(String, String)> {
        let pairs = self.key.iter().cloned();
        pairs.map(|(child, parent)| (parent, child)).collect()
    }

    /// Returns a name for messages, such as `public.posts.like_count`.
    pub fn title(&self) -> String {
        format!("{}.{}", self.parent, self.column)
    }
}
