//! A copy of a view's query that safe code can analyze. It keeps only what decides which rows of
//! which tables can affect a row of the result.
//!
//! Each item of a FROM clause and each subquery is a [`Relation`] with a number of its own, so a
//! self-join has two. Inner views and WITH queries are copied into every place that reads them.

pub mod reader;

use pgrx::pg_sys::Oid;
use std::ops::Range;

/// An index into [`ViewQuery::relations`].
pub type RelationId = usize;

/// The column number that stands for all columns.
pub const WHOLE_ROW: i16 = 0;

pub struct ViewQuery {
    pub relations: Vec<Relation>,
}

impl ViewQuery {
    /// The view's own SELECT.
    pub const ROOT: RelationId = 0;

    /// Follows a column through the subqueries that output it unchanged. Returns the table and its
    /// column, or `None` if the column is computed.
    pub fn origin(&self, column: RelationColumn) -> Option<(Oid, RelationColumn)> {
        match &self.relations[column.relation] {
            Relation::Table(table) => Some((*table, column)),
            Relation::Select(select) if !select.has_grouping_sets => {
                let index = usize::try_from(column.number - 1).ok()?;
                self.origin(select.outputs.get(index)?.term.column()?)
            }
            _ => None,
        }
    }
}

pub enum Relation {
    /// Anything that stores rows, including a materialized view and a foreign table.
    Table(Oid),
    Select(Box<Select>),
    /// UNION, INTERSECT or EXCEPT. Only UNION ALL does not compare the rows of its branches.
    SetOperation {
        branches: Vec<RelationId>,
        compares_rows: bool,
    },
    /// Rows that depend on the term in a way that is not described: those of a function, VALUES, a
    /// recursive query or TABLESAMPLE.
    Computed(Term),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RelationColumn {
    pub relation: RelationId,
    pub number: i16,
}

pub struct Select {
    /// Includes the items of this query's FROM clause, and none of another query.
    pub own_relations: Range<RelationId>,
    /// The FROM and WHERE clauses.
    pub from: Join,
    /// The columns in the order of their numbers, followed by the hidden keys of ORDER BY and
    /// GROUP BY.
    pub outputs: Vec<Output>,
    /// HAVING, and the expressions of LIMIT, OFFSET and window frames.
    pub other_clauses: Term,
    pub limit: RowLimit,
    /// The output numbers of the keys of GROUP BY, DISTINCT or DISTINCT ON, which together are
    /// unique in the result. An aggregate without GROUP BY has an empty list.
    pub unique_outputs: Option<Vec<i16>>,
    /// The output numbers of the keys of DISTINCT ON, and of each window's PARTITION BY. Rows that
    /// agree in the keys of one list affect each other.
    pub partitions: Vec<Vec<i16>>,
    pub has_distinct_on: bool,
    pub has_grouping_sets: bool,
    /// An output calls a set-returning function, such as `unnest`.
    pub expands_rows: bool,
    /// The query is an aggregate that returns one row even if its tables are empty.
    pub always_has_row: bool,
}

pub struct Output {
    pub term: Term,
    /// GROUP BY, DISTINCT, ORDER BY or a window uses the column.
    pub is_key: bool,
}

#[derive(Clone, Copy, PartialEq)]
pub enum RowLimit {
    Unlimited,
    /// LIMIT 1 without OFFSET, whose result does not change if rows are duplicated.
    FirstRow,
    Other,
}

/// Relations that are combined by inner joins. `a JOIN b ON x LEFT JOIN c ON y WHERE z` has the
/// relations `a` and `b`, the conditions `x` and `z`, and an optional join of `c` with `y`.
#[derive(Default)]
pub struct Join {
    pub relations: Vec<RelationId>,
    pub conditions: Vec<Term>,
    /// The sides of outer joins that may be missing.
    pub optional: Vec<Join>,
    /// This is one side of a FULL JOIN, so its rows also appear without a match.
    pub is_full: bool,
}

impl Join {
    /// Returns its relations, including the optional ones.
    pub fn all_relations(&self) -> Vec<RelationId> {
        let optional = self.optional.iter().flat_map(Join::all_relations);
        optional.chain(self.relations.iter().copied()).collect()
    }
}

/// An expression.
pub enum Term {
    /// A column, possibly cast to a wider integer or to a type with the same representation.
    Column(RelationColumn),
    /// A built-in `=`. With `compares_ids`, its operands are integers, uuids or strings, and are
    /// equal only if they are identical.
    Equal {
        operands: Box<[Term; 2]>,
        compares_ids: bool,
    },
    /// `id IN (SELECT …)`, under an `=` that compares ids.
    In {
        id: RelationColumn,
        query: RelationId,
    },
    Exists(RelationId),
    /// Any other subquery. As an operand of `Equal`, it is a scalar subquery.
    Subquery(RelationId),
    /// An aggregate or a window function over the rows of `query`. `count` notices a duplicated
    /// row, and `max` does not.
    Aggregate {
        query: RelationId,
        notices_duplicates: bool,
        arguments: Vec<Term>,
    },
    /// A function whose result may depend on more than its arguments and the time.
    Opaque(Oid),
    /// Anything else, with its operands. A constant has none.
    Other(Vec<Term>),
}

impl Term {
    pub fn column(&self) -> Option<RelationColumn> {
        match self {
            Term::Column(column) => Some(*column),
            _ => None,
        }
    }

    /// Returns the operands of an equality in both orders, and nothing for another term.
    pub fn equated(&self) -> Vec<(&Term, &Term)> {
        match self {
            Term::Equal { operands, .. } => {
                let [left, right] = &**operands;
                vec![(left, right), (right, left)]
            }
            _ => Vec::new(),
        }
    }

    /// Returns the terms directly below this one, without entering subqueries.
    pub fn operands(&self) -> &[Term] {
        match self {
            Term::Equal { operands, .. } => &operands[..],
            Term::Aggregate { arguments, .. } | Term::Other(arguments) => arguments,
            _ => &[],
        }
    }
}
