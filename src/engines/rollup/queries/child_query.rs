//! Generates the subquery that reads the child rows `t` of one parent row `p`, so that its prepared
//! plan uses the right index.
//!
//! With few parents, the planner expects to find a child of any parent among the first rows that it
//! reads. For `post_id = k ORDER BY y LIMIT 1` it then walks an index on `y`, through the children
//! of all other posts. The equivalent range `post_id >= k AND post_id <= k ORDER BY post_id, y`
//! keeps the key in the sort order, which only the index on both columns provides.

use super::indexes::IndexFit;
use crate::engines::rollup::spec::Sort;
use crate::pg::catalog::operators;
use pgrx::pg_sys::Oid;

pub struct ChildQuery {
    /// The query without its SELECT list, such as `FROM likes AS t WHERE p.id = t.post_id`. It
    /// includes the rollup's filter. For `min`, `max`, `first` and `last`, it ends with `LIMIT 1`.
    pub sql: String,
    /// True if a key column is compared with `>=` and `<=` instead of `=`.
    pub has_range: bool,
    /// True if the rollup can use an index to search by a key column, such as `post_id`. Always
    /// false for incremental counts and sums, whose indexes are not looked up.
    pub is_indexed: bool,
}

/// An equality such as `p.id = t.post_id`, which can also be written as a range.
pub struct Comparison {
    /// SQL for the value to search for, such as `p.id`.
    pub known: String,
    pub child: String,
    pub equals: String,
    /// The types of both sides, for finding `<=` and `>=`. `None` if their collations differ, so
    /// that the child's index could not serve a range.
    pub types: Option<(Oid, Oid)>,
}

impl Comparison {
    pub fn equality(&self) -> String {
        format!("{} {} {}", self.known, self.equals, self.child)
    }

    /// Returns `a <= b AND a >= b` in place of `a = b`, or `None` if there are no suitable
    /// operators.
    pub fn range(&self) -> Option<String> {
        let (left, right) = self.types?;
        let (at_most, at_least) = operators::bounds(left, right)?;
        let known = &self.known;
        let child = &self.child;
        Some(format!(
            "{known} {at_most} {child} AND {known} {at_least} {child}"
        ))
    }
}

/// Builds a [`ChildQuery`] from the child table, the join with `p` and the rollup's filter.
pub struct ChildScan<'a> {
    pub table: &'a str,
    pub key: &'a [Comparison],
    pub condition: Option<&'a str>,
    pub is_indexed: bool,
}

impl ChildScan<'_> {
    /// Returns the FROM and WHERE clauses. `range` has the index of one key column, and the SQL to
    /// use instead of its equality.
    fn rows(&self, range: Option<(usize, &str)>) -> String {
        let key = self.key.iter().enumerate().map(|(i, own)| match range {
            Some((column, range)) if column == i => range.to_owned(),
            _ => own.equality(),
        });
        let conditions: Vec<_> = key.chain(self.condition.map(str::to_owned)).collect();
        format!(
            "FROM {} AS t WHERE {}",
            self.table,
            conditions.join(" AND ")
        )
    }

    /// Returns the query for all of the parent's child rows, as for a sum. It uses `=`, because the
    /// planner would overestimate the rows of a range.
    pub fn all(&self) -> ChildQuery {
        ChildQuery {
            sql: self.rows(None),
            has_range: false,
            is_indexed: self.is_indexed,
        }
    }

    /// Returns the query for the parent's first child row in `order`. If the index `fit` covers
    /// only the leading sort keys, the query fetches the rows that tie on those, and sorts them by
    /// the others.
    pub fn first(&self, order: &[Sort], fit: Option<IndexFit>) -> ChildQuery {
        let range = fit.as_ref().filter(|fit| fit.allows_range).and_then(|fit| {
            let key = &self.key[fit.last_key];
            let sort = Sort {
                expression: key.child.clone(),
                ..fit.key_order.clone()
            };
            Some((fit.last_key, key.range()?, sort))
        });
        let rows = self.rows(range.as_ref().map(|(i, sql, _)| (*i, sql.as_str())));

        let sorted = fit.map_or(order.len(), |fit| fit.sorted);
        let key = range.as_ref().map(|(_, _, sort)| sort);
        let by_index = order_by(key.into_iter().chain(&order[..sorted]));
        let sql = match &order[sorted..] {
            [] => format!("{rows}{by_index} LIMIT 1"),
            ties => format!(
                "FROM (SELECT t.* {rows}{by_index} FETCH FIRST ROW WITH TIES) AS t{} LIMIT 1",
                order_by(ties)
            ),
        };

        ChildQuery {
            sql,
            has_range: range.is_some(),
            is_indexed: self.is_indexed,
        }
    }
}

fn order_by<'a>(keys: impl IntoIterator<Item = &'a Sort>) -> String {
    let keys: Vec<_> = keys.into_iter().map(|key| key.sql(false)).collect();
    if keys.is_empty() {
        String::new()
    } else {
        format!(" ORDER BY {}", keys.join(", "))
    }
}
