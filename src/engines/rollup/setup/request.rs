//! Turns the arguments of `create_rollup` and `compare_rollup` into a [`Rollup`]. The parent table,
//! such as `posts`, stores the value, and the child table, such as `comments`, references it by a
//! key.

use crate::engines::rollup::resolve::primary_key;
use crate::engines::rollup::spec::{Rollup, RollupKind, Sort};
use crate::error::{self, rollup as errors};
use crate::pg::catalog::{
    self, columns, constraints, open, qualified_name, quote_ident, quote_literal,
};
use crate::pg::trees::aggregate_call::{self, AggregateCall};
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

pub struct Request {
    pub parent: Oid,
    pub column: String,
    pub aggregate: String,
    pub child: Oid,
    pub child_key: Option<Vec<String>>,
    pub parent_key: Option<Vec<String>>,
    pub filter: Option<String>,
}

impl Request {
    /// Builds the rollup's definition. Names in the aggregate and the filter are resolved under the
    /// caller's search path.
    pub fn rollup(&self) -> Rollup {
        let child = open(self.child);
        let parent = open(self.parent);
        catalog::require_owner(&child);
        catalog::require_owner(&parent);
        self.refuse_swapped_tables();

        let call = aggregate_call::parse(&self.aggregate, &child);
        let Some((kind, call)) = call.and_then(|call| Some((kind_of(&call)?, call))) else {
            error::raise(errors::unknown_aggregate(&self.aggregate))
        };
        self.require_column(kind, call.argument.as_deref());

        let columns = child.tuple_desc();
        let mut names = columns.iter().map(|column| column.name());
        let value = names.find(|name| call.argument == Some(format!("t.{}", quote_ident(name))));
        let order = call.order.into_iter().map(|key| Sort {
            expression: key.expression,
            descending: key.is_descending,
            nulls_first: key.has_nulls_first,
        });

        Rollup {
            parent: qualified_name(&parent),
            column: self.column.clone(),
            kind,
            key: self.key(),
            value: value.map(str::to_owned),
            expression: if value.is_none() { call.argument } else { None },
            order: order.collect(),
            filter: self
                .filter
                .as_ref()
                .map(|sql| Expression::of_condition("filter", sql, &child).sql),
            ..Rollup::default()
        }
    }

    fn table_names(&self) -> [String; 2] {
        [self.child, self.parent].map(|table| qualified_name(&open(table)))
    }

    /// Raises a specific error if the user seems to have swapped `parent` and `child`, as when only
    /// `child` has the column, and the only foreign keys between the tables lead from `parent` to
    /// `child`.
    fn refuse_swapped_tables(&self) {
        let refers = |from, to| {
            constraints::foreign_keys(from)
                .iter()
                .any(|key| key.referenced == to)
        };
        let has_column = |table| columns::named(table, &self.column).is_some();
        let cannot_work = !has_column(self.parent) || self.child_key.is_none();
        let fits_swapped =
            has_column(self.child) || !has_column(self.parent) && self.child_key.is_none();
        if cannot_work
            && fits_swapped
            && refers(self.parent, self.child)
            && !refers(self.child, self.parent)
        {
            let [child, parent] = self.table_names();
            error::raise(errors::swapped_tables(&child, &parent));
        }
    }

    /// Raises an error if the parent lacks the rollup column. The hint has the correct spelling if
    /// only case or quotes differ, and otherwise the statement that adds the column.
    fn require_column(&self, kind: RollupKind, value: Option<&str>) {
        let all = columns::all(self.parent);
        if all.iter().any(|column| column.name == self.column) {
            return;
        }

        let [_, parent] = self.table_names();
        let bare = self.column.trim_matches('"');
        if let Some(meant) = all.iter().find(|one| one.name.eq_ignore_ascii_case(bare)) {
            error::raise(errors::column_misspelled(
                &self.column,
                &parent,
                &quote_literal(&meant.name),
            ));
        }

        let column_type = match (kind, value) {
            (RollupKind::Sum, _) => "numeric NOT NULL DEFAULT 0".to_owned(),
            (RollupKind::Average, _) => "numeric".to_owned(),
            (
                RollupKind::Min | RollupKind::Max | RollupKind::First | RollupKind::Last,
                Some(value),
            ) => {
                let value = Expression::resolve(value, &open(self.child));
                catalog::short_type_name(value.type_oid, value.type_mod)
            }
            (RollupKind::Count | RollupKind::Distinct, _) | (_, None) => {
                "integer NOT NULL DEFAULT 0".to_owned()
            }
        };
        let definition = format!("{} {column_type}", quote_ident(bare));
        error::raise(errors::column_not_added(&self.column, &parent, &definition));
    }

    /// Returns the pairs of child and parent columns. Omitted columns come from the one foreign key
    /// that matches the arguments. If none matches, `child_key` is paired with the parent's primary
    /// key.
    fn key(&self) -> Vec<(String, String)> {
        if let (Some(child), Some(parent)) = (&self.child_key, &self.parent_key) {
            return pairs(child.clone(), parent.clone());
        }

        let mut found = Vec::new();
        for key in constraints::foreign_keys(self.child) {
            let names = (key.column_names(), key.referenced_names());
            if key.referenced == self.parent && !found.contains(&names) {
                found.push(names);
            }
        }

        let fits = |given: &Option<Vec<String>>, columns: &Vec<String>| {
            let given = given.as_ref();
            given.is_none_or(|given| {
                given.len() == columns.len() && columns.iter().all(|one| given.contains(one))
            })
        };
        found.retain(|(child, parent)| {
            fits(&self.child_key, child) && fits(&self.parent_key, parent)
        });

        match (&found[..], &self.child_key, primary_key(self.parent)) {
            ([(child, parent)], _, _) => pairs(child.clone(), parent.clone()),
            ([], Some(child), parent) if !parent.is_empty() => pairs(child.clone(), parent),
            _ => {
                let [child, parent] = self.table_names();
                if found.is_empty() {
                    error::raise(errors::no_key(&child, &parent));
                }

                // Several foreign keys match, so suggest the arguments that select one:
                // `child_key`, or `parent_key` if the user has already passed `child_key`.
                let choices = found
                    .iter()
                    .map(|(child_key, parent_key)| match self.child_key {
                        None => array_argument("child_key", child_key),
                        Some(_) => array_argument("parent_key", parent_key),
                    });
                let choices = Vec::from_iter(BTreeSet::from_iter(choices)).join(" or ");
                error::raise(errors::several_keys(found.len(), &child, &parent, &choices))
            }
        }
    }
}

fn array_argument(name: &str, columns: &[String]) -> String {
    let columns: Vec<_> = columns.iter().map(|column| quote_literal(column)).collect();
    format!("{name} => ARRAY[{}]", columns.join(", "))
}

/// Pairs child and parent columns by position. Raises an error if the lists are empty or differ in
/// length.
pub fn pairs(child: Vec<String>, parent: Vec<String>) -> Vec<(String, String)> {
    if child.len() != parent.len() || child.is_empty() {
        error::raise(errors::key_lengths(child.len(), parent.len()));
    }
    child.into_iter().zip(parent).collect()
}

fn kind_of(call: &AggregateCall) -> Option<RollupKind> {
    let is_ordered = !call.order.is_empty();
    Some(
        match (call.function.as_str(), call.is_distinct, is_ordered) {
            ("count", false, false) => RollupKind::Count,
            _ if call.argument.is_none() => return None,
            ("count", true, false) => RollupKind::Distinct,
            ("sum", false, false) => RollupKind::Sum,
            ("avg", false, false) => RollupKind::Average,
            ("min", false, false) => RollupKind::Min,
            ("max", false, false) => RollupKind::Max,
            ("first", false, true) => RollupKind::First,
            ("last", false, true) => RollupKind::Last,
            _ => return None,
        },
    )
}
