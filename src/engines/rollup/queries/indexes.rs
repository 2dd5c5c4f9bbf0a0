//! Finds the indexes of a child table that a rollup can use, and suggests one if there is none.
//!
//! The rollup's key is the child's referencing columns, such as `comments.post_id`. A count needs
//! an index that begins with the key. `max(score)` needs the key followed by its sort keys, as in
//! `(post_id, score)`. Expressions and filters are compared as the text that PostgreSQL prints. In
//! stored expressions, `t` is the child row.

use crate::engines::rollup::spec::{Rollup, RollupKind, Sort};
use crate::pg::OpenRelation;
use crate::pg::catalog::indexes::{self, IndexDefinition, IndexKey};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, qualified_name, quote_ident};
use crate::pg::trees::expression::Expression;
use crate::pg::trees::indexed_value;

struct Index {
    /// The index's columns, without those that the rollup's filter sets to a constant, and without
    /// leading ones that the filter reads. With the filter `kind = 'a'` or `kind IN ('a', 'b')`,
    /// `(kind, post_id)` becomes `(post_id)`. Columns of the rollup's key are never removed.
    columns: Vec<Sort>,
    /// True if the index certainly returns the rollup's rows in the order of `columns`. False if,
    /// for example, it has another collation, or the filter is not known to imply its predicate.
    is_certain: bool,
    /// True if the index is partial, or has a column that was removed from `columns`.
    uses_filter: bool,
}

/// The child table's valid indexes, except partial ones whose predicate does not match the rollup's
/// filter.
pub struct Indexes<'a> {
    rollup: &'a Rollup,
    child: &'a OpenRelation,
    usable: Vec<Index>,
}

/// Describes how an index returns one parent's child rows in a requested order.
pub struct IndexFit {
    /// Which of the key's columns comes last in the index. For the key `(tenant, post_id)` and an
    /// index on `(post_id, tenant, score)`, it is 0.
    pub last_key: usize,
    /// The order in which the scan returns the index's last key column: `post_id DESC` if
    /// `(post_id, score)` is scanned backward for `max(score)`.
    pub key_order: Sort,
    /// How many leading sort keys the index provides: 1 for `ORDER BY score, id` and an index on
    /// `(post_id, score)`.
    pub sorted: usize,
    /// True if `post_id >= k AND post_id <= k` is as fast as `post_id = k` on the last key column.
    /// Queries then use the range, which steers the planner to this index.
    pub allows_range: bool,
}

impl<'a> Indexes<'a> {
    pub fn of(rollup: &'a Rollup, child: &'a OpenRelation) -> Indexes<'a> {
        let filter = rollup.filter.as_ref();
        let filter = filter.map(|sql| Expression::resolve(sql, child));
        let text = filter.as_ref().map(|one| one.without_alias(child.oid()));
        let text = text.unwrap_or_default();
        let key = key(rollup);

        let read = filter.iter().flat_map(|filter| &filter.columns);
        let read = read.filter_map(|number| lookup::column_name(child.oid(), *number));
        let mut read: Vec<_> = read.map(|name| quote_ident(&name)).collect();
        read.retain(|name| !key.contains(name));
        let mut known = conjuncts(&text);
        known.extend(key.iter().map(|name| format!("({name} IS NOT NULL)")));
        let is_fixed = |column: &Sort| {
            read.contains(&column.expression)
                && known.iter().any(|one| fixes(one, &column.expression))
        };

        let of_child = catalog::columns::all(child.oid());
        let sorts_plainly = |key: &IndexKey| {
            let column = of_child.iter().find(|column| column.number == key.number);
            key.has_default_order && column.is_none_or(|column| column.collation == key.collation)
        };

        let if_usable = |IndexDefinition { keys, predicate }| {
            // A partial index must contain all rows that the rollup reads. That is certain if each
            // AND term of its predicate is in the filter, or is IS NOT NULL on a key column.
            let is_implied = conjuncts(&predicate).iter().all(|one| known.contains(one));

            let columns = keys.iter().map(|key| Sort {
                expression: key.sql.clone(),
                descending: key.descending,
                nulls_first: key.nulls_first,
            });
            let mut columns: Vec<_> = columns.filter(|column| !is_fixed(column)).collect();
            let is_read = |column: &&Sort| read.contains(&column.expression);
            let skipped = columns.iter().take_while(is_read).count();

            let index = Index {
                uses_filter: !predicate.is_empty() || columns.len() - skipped < keys.len(),
                columns: columns.split_off(skipped),
                is_certain: is_implied && skipped == 0 && keys.iter().all(sorts_plainly),
            };
            (is_implied || text.contains(&predicate)).then_some(index)
        };

        Indexes {
            rollup,
            child,
            usable: indexes::valid(child.oid())
                .into_iter()
                .filter_map(if_usable)
                .collect(),
        }
    }

    /// Returns true if a usable index begins with at least one column of the key, ignoring leading
    /// columns that the filter reads.
    pub fn has_key(&self) -> bool {
        let key = key(self.rollup);
        let mut first = self.usable.iter().filter_map(|index| index.columns.first());
        first.any(|column| key.contains(&column.expression))
    }

    /// Returns true if an index that the planner can certainly use begins with all columns of the
    /// key.
    pub fn has_whole_key(&self) -> bool {
        let key = key(self.rollup);
        self.usable
            .iter()
            .any(|one| one.is_certain && one.fit(&key, &[]).is_some())
    }

    /// Returns true if an index on the whole key also narrows the search by the rollup's filter, as
    /// `(post_id, score) WHERE visible` and `(post_id, visible, score)` do.
    pub fn uses_filter(&self) -> bool {
        let key = key(self.rollup);
        self.usable
            .iter()
            .any(|one| one.uses_filter && one.fit(&key, &[]).is_some())
    }

    /// Chooses among the indexes that have the key followed by at least the first sort key of
    /// `order`, if any. Prefers one that is certainly usable, and then the one with the most sort
    /// keys.
    pub fn fit(&self, order: &[Sort]) -> Option<IndexFit> {
        let key = key(self.rollup);
        let order = self.as_in_an_index(order);
        let fits = self.usable.iter().filter_map(|one| one.fit(&key, &order));
        let mut best = fits.max_by_key(|fit| (fit.allows_range, fit.sorted))?;
        // Do not replace `post_id = k` by a range if the table is partitioned by that column. Hash
        // partitions can only be pruned by an equality.
        if self.child.is_partitioned_table() {
            let tables = [vec![self.child.oid()], lookup::partitions(self.child.oid())].concat();
            best.allows_range &=
                !lookup::partition_keys(&tables).contains(&self.rollup.key[best.last_key].0);
        }
        Some(best)
    }

    /// Returns the CREATE INDEX statement for this rollup, or `None` if a suitable index exists.
    pub fn missing(&self) -> Option<String> {
        use RollupKind::{Distinct, Max, Min};
        let rollup = self.rollup;
        let child = self.child;
        let is_sorted_by_value = matches!(rollup.kind, Distinct | Min | Max);
        let value = if is_sorted_by_value {
            rollup.argument()
        } else {
            None
        };
        let order = value.map(Sort::ascending).into_iter();
        let order = varying(order.chain(rollup.order.clone()), rollup, child);
        if self.fit(&order).is_some() {
            return None;
        }

        let sorted = self.as_in_an_index(&order);
        let sorted = sorted.iter().map(|sort| sort.sql(false));
        let columns: Vec<_> = key(rollup).into_iter().chain(sorted).collect();
        let filter = match &rollup.filter {
            Some(sql) if !order.is_empty() => format!(" WHERE {}", self.index_expression(sql)),
            _ => String::new(),
        };

        // PostgreSQL cannot index a partitioned table concurrently.
        let mode = if child.is_partitioned_table() {
            ""
        } else {
            " CONCURRENTLY"
        };
        Some(format!(
            "CREATE INDEX{mode} ON {} ({}){filter}",
            qualified_name(child),
            columns.join(", ")
        ))
    }

    fn as_in_an_index(&self, order: &[Sort]) -> Vec<Sort> {
        order
            .iter()
            .map(|sort| Sort {
                expression: self.index_expression(&sort.expression),
                ..sort.clone()
            })
            .collect()
    }

    fn index_expression(&self, sql: &str) -> String {
        if let Some(name) = plain_column(sql) {
            return name.to_owned();
        }
        let expression = Expression::resolve(sql, self.child).without_alias(self.child.oid());
        let is_column = expression.starts_with('"') && expression.ends_with('"')
            || !expression.contains(['(', ' ']);
        if is_column {
            expression
        } else {
            format!("({expression})")
        }
    }
}

impl Index {
    fn fit(&self, key: &[String], order: &[Sort]) -> Option<IndexFit> {
        let (own_key, rest) = self.columns.split_at_checked(key.len())?;
        let has = |name: &String| own_key.iter().any(|own| own.expression == *name);
        if !key.iter().all(has) {
            return None;
        }
        let last = own_key.last()?;

        let first = order.first().zip(rest.first());
        let is_backward = first.is_some_and(|(wanted, own)| wanted.descending != own.descending);
        let bare = |sort: &Sort| sort.sql(false).replace(['(', ')'], "");
        let pairs = order.iter().zip(rest);
        let sorted = pairs
            .take_while(|(wanted, own)| bare(wanted) == bare(&own.reversed_if(is_backward)))
            .count();

        (sorted > 0 || order.is_empty()).then_some(IndexFit {
            last_key: key.iter().position(|name| *name == last.expression)?,
            key_order: last.reversed_if(is_backward),
            sorted,
            allows_range: self.is_certain,
        })
    }
}

/// Returns true if an index has the computed `value` of all rows that `rollup` aggregates.
pub fn has_value(rollup: &Rollup, child: &OpenRelation, value: &Expression) -> bool {
    // The queries exclude NULL in the key and in the value, and so an index may exclude it too.
    let columns = value.columns.iter();
    let columns = columns.filter_map(|number| lookup::column_name(child.oid(), *number));
    let mut not_null = key(rollup);
    not_null.extend(columns.map(|name| quote_ident(&name)));
    not_null.push(value.sql.clone());

    let tests = not_null.iter().map(|sql| format!("({sql}) IS NOT NULL"));
    let filter = rollup.filter.iter().map(|sql| format!("({sql})"));
    let terms: Vec<_> = filter.chain(tests).collect();
    let condition = Expression::resolve(&terms.join(" AND "), child);
    indexed_value::is_indexed(child.oid(), value, &condition)
}

fn key(rollup: &Rollup) -> Vec<String> {
    rollup
        .key
        .iter()
        .map(|(child, _)| quote_ident(child))
        .collect()
}

/// Returns the name in `t.name` or `(t.name)`, if it needs no quotes.
fn plain_column(sql: &str) -> Option<&str> {
    let name = sql.trim_matches(['(', ')']).strip_prefix("t.")?;
    let is_plain = name.chars().all(|one| one.is_alphanumeric() || one == '_');
    is_plain.then_some(name)
}

/// Removes the sort keys that cannot distinguish the children of one parent: constants, key columns
/// and repetitions. A key column in parentheses, such as `(t.post_id)`, is not recognized.
pub fn varying(
    order: impl IntoIterator<Item = Sort>,
    rollup: &Rollup,
    child: &OpenRelation,
) -> Vec<Sort> {
    let mut seen: Vec<_> = key(rollup).iter().map(|name| format!("t.{name}")).collect();
    let mut order = Vec::from_iter(order);
    order.retain(|Sort { expression, .. }| {
        let varies = !seen.contains(expression)
            && (plain_column(expression).is_some()
                || !Expression::resolve(expression, child).columns.is_empty());
        seen.push(expression.clone());
        varies
    });
    order
}

/// Splits a condition, as PostgreSQL prints it, into its AND terms: `(a AND (b OR c))` yields `a`
/// and `(b OR c)`.
fn conjuncts(condition: &str) -> Vec<String> {
    if condition.is_empty() {
        return Vec::new();
    }

    let mut parts = Vec::new();
    let mut start = 1;
    let mut depth = 0;
    let mut quote = None;
    for (place, character) in condition.char_indices() {
        match (quote, character) {
            (Some(open), _) => quote = (open != character).then_some(open),
            (None, '\'' | '"') => quote = Some(character),
            (None, '(') => depth += 1,
            (None, ')') => depth -= 1,
            (None, ' ') if depth == 1 && condition[place..].starts_with(" AND ") => {
                parts.extend(condition.get(start..place));
                start = place + " AND ".len();
            }
            _ => (),
        }
    }

    if parts.is_empty() {
        return vec![condition.to_owned()];
    }
    parts.extend(condition.get(start..condition.len() - 1));
    parts.into_iter().flat_map(conjuncts).collect()
}

/// Returns true if `condition` restricts `column` to one value, as `(kind = 'a'::text)`, `visible`
/// and `(NOT visible)` do.
fn fixes(condition: &str, column: &str) -> bool {
    let compared = [format!("({column} = "), format!("(({column})::text = ")];
    let is_constant = |value: &str| value.starts_with(|one: char| one == '\'' || one.is_numeric());
    let mut values = compared
        .iter()
        .filter_map(|one| condition.strip_prefix(one));
    condition == column
        || condition == format!("(NOT {column})")
        || values.any(|value| is_constant(value) || ["true)", "false)"].contains(&value))
}
