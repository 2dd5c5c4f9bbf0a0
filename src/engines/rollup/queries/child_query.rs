//! Writes the query that reads the children of one parent, so that its prepared plan uses the right index.
//!
//! With few parents, the planner expects a child of any parent among the first rows of the table. Under `key = k ORDER BY y`
//! it then walks an index on `y`, through the children of all other parents. A range `key >= k AND key <= k` makes the key
//! part of the order, which only the index on both has.

use crate::engines::rollup::setup::indexes::IndexFit;
use crate::engines::rollup::spec::Sort;
use crate::pg::catalog::operators;
use pgrx::pg_sys::Oid;

pub struct ChildQuery {
    /// `FROM` and `WHERE` of the children of `p` that count. For a figure that picks a child, it ends with `LIMIT 1`.
    pub sql: String,
    /// The query compares the key by a range.
    pub has_range: bool,
    /// An index finds the children of one parent.
    pub is_indexed: bool,
}

/// Two expressions that are to be equal.
pub struct Comparison {
    /// The parent's side, or the value that is searched.
    pub known: String,
    pub child: String,
    pub equals: String,
    /// The types of both sides, unless the child's index compares in another way.
    pub types: Option<(Oid, Oid)>,
}

impl Comparison {
    pub fn equality(&self) -> String {
        format!("{} {} {}", self.known, self.equals, self.child)
    }

    /// Returns the same condition as a range.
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

/// The children of `p` that count.
pub struct ChildScan<'a> {
    pub table: &'a str,
    pub key: &'a [Comparison],
    pub condition: Option<&'a str>,
    pub is_indexed: bool,
}

impl ChildScan<'_> {
    /// `range` replaces the equality of one column of the key.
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

    /// Reads all children. The estimate of a range would be too large here.
    pub fn all(&self) -> ChildQuery {
        ChildQuery {
            sql: self.rows(None),
            has_range: false,
            is_indexed: self.is_indexed,
        }
    }

    /// Reads the first child in `order`.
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
