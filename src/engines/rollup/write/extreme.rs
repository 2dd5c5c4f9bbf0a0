//! Settles the figures that pick a child without a look at its siblings.
//!
//! A new child whose `y` lies beyond the stored `max(y)` is the maximum, and the last in any order that begins with `y`.
//! A child short of it is neither, whether it comes or goes. The comparison holds once the parent is locked, as a sum does.

use crate::engines::rollup::queries::figure::Figure;
use crate::engines::rollup::spec::{Rollup, RollupKind};
use crate::pg::catalog::column_value::base_type;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self, operators};
use crate::pg::trees::expression::Expression;
use pgrx::{PgRelation, pg_sys};

/// A stored minimum or maximum, with conditions on a parent `p` and a child `t`. If none of them is true, it takes a look.
pub struct Extreme {
    /// The places in the group of the figures that it settles, its own included.
    pub figures: Vec<usize>,
    /// The inserted child gives these figures their values.
    pub wins: String,
    /// The inserted child leaves them as they are.
    pub loses: String,
    /// The deleted child leaves them as they are.
    pub had_lost: String,
}

/// Returns the extremes of a group if they settle all figures that pick a child, and otherwise none.
pub fn all(
    counters: &[&Rollup],
    figures: &[Figure],
    child: &PgRelation,
    parent: &PgRelation,
) -> Vec<Extreme> {
    let picking: Vec<_> = (0..counters.len())
        .filter(|i| counters[*i].kind.picks())
        .collect();
    // The application may have written an unprotected figure.
    if picking
        .iter()
        .any(|i| counters[*i].pending || !counters[*i].protect)
    {
        return Vec::new();
    }
    let (mut open, mut all) = (picking.clone(), Vec::new());
    for i in picking {
        if let Some(less) = exact_order(counters[i], child, parent) {
            let settled =
                open.extract_if(.., |j| *j == i || follows(counters[*j], counters[i], child));
            all.push(Extreme::of(&figures[i], &less, settled.collect()));
        }
    }
    if open.is_empty() { all } else { Vec::new() }
}

/// Returns `<` for a minimum or maximum whose column neither rounds the value nor sorts it by a collation.
fn exact_order(counter: &Rollup, child: &PgRelation, parent: &PgRelation) -> Option<String> {
    let value = Expression::resolve(
        &counter.argument().filter(|_| counter.order.is_empty())?,
        child,
    );
    let column = catalog::column(parent, &counter.column);
    let (stored, value) = (
        base_type(column.type_oid, column.type_mod),
        base_type(value.type_oid, value.type_mod),
    );
    let is_exact =
        [value, (value.0, -1)].contains(&stored) && column.collation == pg_sys::InvalidOid;
    operators::less(stored.0, stored.0).filter(|_| is_exact)
}

/// Checks whether `first` or `last` picks a child that has the extreme value.
fn follows(counter: &Rollup, extreme: &Rollup, child: &PgRelation) -> bool {
    let is_never_null =
        |name: &String| constraints::has_no_nulls(child.oid(), &catalog::column(child, name));
    counter.order.first().is_some_and(|key| {
        let key = key.reversed_if(counter.kind == RollupKind::Last);
        counter.filter == extreme.filter
            && Some(key.expression) == extreme.argument()
            && key.descending == (extreme.kind == RollupKind::Max)
            && (!key.nulls_first || extreme.value.as_ref().is_some_and(is_never_null))
    })
}

impl Extreme {
    fn of(figure: &Figure, less: &str, figures: Vec<usize>) -> Extreme {
        let (stored, value) = (figure.stored(), figure.cast(&figure.value));
        let is_beyond = |a: &str, b: &str| {
            if figure.kind == RollupKind::Max {
                format!("{b} {less} {a}")
            } else {
                format!("{a} {less} {b}")
            }
        };
        let filtered = |condition: String, otherwise: bool| match &figure.filter {
            Some(filter) => format!("CASE WHEN {filter} THEN {condition} ELSE {otherwise} END"),
            None => format!("({condition})"),
        };
        // The column's default may be the value of no child.
        let keeps = |condition: String| match figure.start {
            Some(_) => filtered(
                format!(
                    "{condition} AND {}",
                    figure.differs(&stored, &figure.start())
                ),
                true,
            ),
            None => filtered(condition, true),
        };
        let (wins, had_lost) = (
            is_beyond(&value, &stored),
            keeps(is_beyond(&stored, &value)),
        );
        Extreme {
            // A tie matters only to `first` and `last`.
            loses: if figures.len() == 1 {
                keeps(format!("NOT {wins}"))
            } else {
                had_lost.clone()
            },
            wins: filtered(
                format!("COALESCE({wins}, {value} IS DISTINCT FROM NULL)"),
                false,
            ),
            had_lost,
            figures,
        }
    }
}
