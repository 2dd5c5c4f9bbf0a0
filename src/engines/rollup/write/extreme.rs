//! Settles the figures that pick a child without a look at its siblings.
//!
//! A new child whose `y` lies beyond the stored `max(y)` is the maximum, and the last in any order that begins with `y`.
//! A child short of it is neither, whether it comes or goes. The comparison holds once the parent is locked, as a sum does.

use crate::engines::rollup::queries::rollup_sql::RollupSql;
use crate::engines::rollup::spec::{Rollup, RollupKind};
use crate::pg::catalog::column_value::base_type;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self, operators};
use crate::pg::trees::expression::Expression;
use pgrx::{PgRelation, pg_sys};

/// A stored minimum or maximum, with conditions on a parent `p` and a child `t`. If none of them is true, it takes a look.
pub struct Extreme {
    /// The places in the group of the figures that it settles, its own included.
    pub positions: Vec<usize>,
    /// The inserted child gives these figures their values.
    pub wins: String,
    /// The inserted child leaves them as they are.
    pub loses: String,
    /// The deleted child leaves them as they are.
    pub had_lost: String,
}

/// Returns the extremes of a group if they settle all figures that pick a child, and otherwise none.
pub fn all(
    rollups: &[&Rollup],
    resolved: &[RollupSql],
    child: &PgRelation,
    parent: &PgRelation,
) -> Vec<Extreme> {
    let picking: Vec<_> = (0..rollups.len())
        .filter(|i| rollups[*i].kind.selects_one_row())
        .collect();
    // The application may have written an unprotected figure.
    if picking
        .iter()
        .any(|i| rollups[*i].pending || !rollups[*i].protect)
    {
        return Vec::new();
    }
    let mut undecided = picking.clone();
    let mut all = Vec::new();
    for i in picking {
        if let Some(less) = exact_order(rollups[i], child, parent) {
            let decided = undecided.extract_if(.., |j| {
                *j == i || selects_row_of(rollups[*j], rollups[i], child)
            });
            all.push(Extreme::of(&resolved[i], &less, decided.collect()));
        }
    }
    if undecided.is_empty() {
        all
    } else {
        Vec::new()
    }
}

/// Returns `<` for a minimum or maximum whose column neither rounds the value nor sorts it by a collation.
fn exact_order(rollup: &Rollup, child: &PgRelation, parent: &PgRelation) -> Option<String> {
    if !rollup.order.is_empty() {
        return None;
    }
    let value = Expression::resolve(&rollup.argument()?, child);
    let column = catalog::column(parent, &rollup.column);
    let stored = base_type(column.type_oid, column.type_mod);
    let value = base_type(value.type_oid, value.type_mod);
    let is_exact =
        [value, (value.0, -1)].contains(&stored) && column.collation == pg_sys::InvalidOid;
    if !is_exact {
        return None;
    }
    operators::less(stored.0, stored.0)
}

/// Checks whether `first` or `last` picks a child that has the extreme value.
fn selects_row_of(rollup: &Rollup, extreme: &Rollup, child: &PgRelation) -> bool {
    let is_never_null =
        |name: &String| constraints::has_no_nulls(child.oid(), &catalog::column(child, name));
    rollup.order.first().is_some_and(|key| {
        let key = key.reversed_if(rollup.kind == RollupKind::Last);
        rollup.filter == extreme.filter
            && Some(key.expression) == extreme.argument()
            && key.descending == (extreme.kind == RollupKind::Max)
            && (!key.nulls_first || extreme.value.as_ref().is_some_and(is_never_null))
    })
}

impl Extreme {
    fn of(rollup: &RollupSql, less: &str, positions: Vec<usize>) -> Extreme {
        let stored = rollup.stored();
        let value = rollup.cast(&rollup.value);
        let is_beyond = |a: &str, b: &str| {
            if rollup.kind == RollupKind::Max {
                format!("{b} {less} {a}")
            } else {
                format!("{a} {less} {b}")
            }
        };
        let filtered = |condition: String, otherwise: bool| match &rollup.filter {
            Some(filter) => format!("CASE WHEN {filter} THEN {condition} ELSE {otherwise} END"),
            None => format!("({condition})"),
        };
        // The column's default may be the value of no child.
        let keeps = |condition: String| match rollup.empty_value {
            Some(_) => filtered(
                format!(
                    "{condition} AND {}",
                    rollup.differs(&stored, &rollup.empty_value())
                ),
                true,
            ),
            None => filtered(condition, true),
        };
        let wins = is_beyond(&value, &stored);
        let had_lost = keeps(is_beyond(&stored, &value));
        Extreme {
            // A tie matters only to `first` and `last`.
            loses: if positions.len() == 1 {
                keeps(format!("NOT {wins}"))
            } else {
                had_lost.clone()
            },
            wins: filtered(
                format!("COALESCE({wins}, {value} IS DISTINCT FROM NULL)"),
                false,
            ),
            had_lost,
            positions,
        }
    }
}
