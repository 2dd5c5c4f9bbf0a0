//! The SQL of one rollup. `p` is a parent and `t` a child.

use super::child_query::ChildQuery;
use crate::engines::rollup::spec::RollupKind;

/// The way in which a write brings a figure up to date.
#[derive(Clone, PartialEq)]
pub enum Method {
    /// Adds the change. Sums of numeric values can reach infinity and NaN, from which nothing can be subtracted.
    Add { is_numeric: bool },
    /// Divides two other figures of the group, which these numbers name.
    Divide { sum: usize, count: usize },
    /// Adds the values that are new to the parent, and subtracts those that are gone. It has the condition that
    /// finds the children with the value `x.v`.
    Distinct(String),
    /// Reads the parent's children.
    Reread,
}

pub struct RollupSql {
    pub name: String,
    pub column: String,
    /// The column's type, or the base type of a domain.
    pub type_name: String,
    pub is_number: bool,
    /// The operator that compares two figures. Without one, their texts are compared.
    pub equals: Option<String>,
    pub kind: RollupKind,
    pub method: Method,
    /// The aggregate's argument.
    pub value: String,
    pub filter: Option<String>,
    /// The children that count, unless all do: those that pass the filter, and have a value where NULL is skipped.
    pub condition: Option<String>,
    /// For a figure that is the value of one child: the order in which that child comes first.
    pub order: String,
    pub children: ChildQuery,
    /// The expressions on which the figure depends, beside its key and its condition.
    pub inputs: Vec<String>,
    /// The figure of a parent without children, unless it is NULL.
    pub empty_value: Option<String>,
}

impl RollupSql {
    /// Checks whether children are compared one by one, because no sum describes their change.
    fn compares_rows(&self) -> bool {
        self.kind.selects_one_row() || self.kind == RollupKind::Distinct
    }

    fn call(&self, function: &str, argument: &str) -> String {
        match &self.condition {
            Some(condition) => format!("{function}({argument}) FILTER (WHERE {condition})"),
            None => format!("{function}({argument})"),
        }
    }

    /// Returns the aggregate over children, for a figure that is not the value of one child.
    pub fn aggregate(&self) -> String {
        let distinct = if self.kind == RollupKind::Distinct {
            "DISTINCT "
        } else {
            ""
        };
        self.call(self.kind.function(), &format!("{distinct}{}", self.value))
    }

    /// Returns aggregates over written rows. The figure can change only if one of them differs between the old and the
    /// new rows. For a count or a sum, that difference is the change.
    pub fn amounts(&self, has_both_sides: bool) -> Vec<String> {
        if self.compares_rows() {
            let row = format!("ROW({})::text COLLATE \"C\"", self.inputs.join(", "));
            let hashes = self.call("sum", &format!("hashtextextended({row}, 0)"));
            let count = self.call("count", "*");
            return if has_both_sides {
                vec![count, hashes]
            } else {
                vec![count]
            };
        }
        match (&self.method, self.kind) {
            (Method::Divide { .. }, _) => Vec::new(),
            (_, RollupKind::Average) => {
                vec![
                    self.call("sum", &self.value),
                    self.call("count", &self.value),
                ]
            }
            (
                _,
                RollupKind::Count
                | RollupKind::Sum
                | RollupKind::Distinct
                | RollupKind::Min
                | RollupKind::Max
                | RollupKind::First
                | RollupKind::Last,
            ) => vec![self.aggregate()],
        }
    }

    /// Returns `AND` and the condition, if there is one.
    pub fn and_condition(&self) -> String {
        let condition = self.condition.as_ref();
        condition.map_or(String::new(), |condition| format!(" AND {condition}"))
    }

    pub fn cast(&self, sql: &str) -> String {
        format!("({sql})::{}", self.type_name)
    }

    pub fn stored(&self) -> String {
        self.cast(&format!("p.{}", self.column))
    }

    /// Returns the stored figure plus an amount.
    pub fn plus(&self, amount: &str) -> String {
        format!("COALESCE(p.{}, 0) + {amount}", self.column)
    }

    pub fn empty_value(&self) -> String {
        self.cast(self.empty_value.as_deref().unwrap_or("NULL"))
    }

    /// Returns the figure for a result over the children. A picked child's NULL stays, so `is_found` tells of that child.
    pub fn or_empty_value(&self, result: &str, is_found: &str) -> String {
        let result = self.cast(result);
        match &self.empty_value {
            None => result,
            Some(_) if self.kind.selects_one_row() => {
                format!(
                    "CASE WHEN {is_found} THEN {result} ELSE {} END",
                    self.empty_value()
                )
            }
            Some(_) => format!("COALESCE({result}, {})", self.empty_value()),
        }
    }

    /// Computes the figure of `p` from its children.
    pub fn reread(&self) -> String {
        let value = &self.value;
        let children = &self.children.sql;
        if !self.kind.selects_one_row() {
            return self.or_empty_value(&format!("SELECT {} {children}", self.aggregate()), "true");
        }
        if self.empty_value.is_none() {
            return self.cast(&format!("SELECT {value} {children}"));
        }
        format!(
            "(SELECT {} FROM (SELECT) AS one \
              LEFT JOIN (SELECT {value} AS v, true AS is_found {children}) AS f ON true)",
            self.or_empty_value("f.v", "f.is_found")
        )
    }

    /// Compares two figures.
    pub fn differs(&self, a: &str, b: &str) -> String {
        match &self.equals {
            Some(equals) => format!("NOT COALESCE({a} {equals} {b}, {a} IS NULL AND {b} IS NULL)"),
            None => format!("{a}::text COLLATE \"C\" IS DISTINCT FROM {b}::text"),
        }
    }
}
