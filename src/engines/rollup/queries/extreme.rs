//! Updates `min`, `max`, `first` and `last` for one inserted or deleted child row without reading
//! the parent's other child rows, where possible.
//!
//! Suppose that `topics` stores `max(posted_at)` and `last(author ORDER BY posted_at)` of its
//! `posts`. A new post that is later than the stored maximum supplies both values. An earlier post
//! changes neither, whether it is inserted or deleted. So the stored maximum, an "extreme", decides
//! both rollups. Like adding to a sum, the comparison is safe once the parent row is locked.

use super::rollup_sql::RollupSql;
use crate::engines::rollup::spec::{Rollup, RollupKind};
use crate::pg::OpenRelation;
use crate::pg::catalog::column_value::base_type;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self, operators};
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys;

/// SQL conditions that compare a child row `t` with a minimum or maximum stored in its parent `p`.
/// If none applies, as when the latest post is deleted, the child rows must be reread.
pub struct Extreme {
    /// The indexes in `Group::rollups` of the rollups that this extreme decides, including itself.
    pub positions: Vec<usize>,
    /// SQL that is true if an inserted row certainly becomes the new minimum or maximum.
    pub wins: String,
    /// SQL that is true if an inserted row certainly changes none of the rollups that this extreme
    /// decides.
    pub loses: String,
    /// SQL that is true if a deleted row certainly did not have the minimum or maximum, so that the
    /// stored values remain valid.
    pub had_lost: String,
}

/// Returns the extremes among `rollups`, provided that they decide every `min`, `max`, `first` and
/// `last` there. Otherwise the child rows must be read anyway, and the result is empty.
pub fn all(
    rollups: &[&Rollup],
    resolved: &[RollupSql],
    child: &OpenRelation,
    parent: &OpenRelation,
) -> Vec<Extreme> {
    let picking: Vec<_> = (0..rollups.len())
        .filter(|i| rollups[*i].kind.selects_one_row())
        .collect();

    // Do not compare with a stored value that may be wrong, because it has not been validated yet
    // or the application can overwrite it.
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

/// Returns the `<` operator for comparing a child's value with a stored `min` or `max`. Returns
/// `None` for `first` and `last`, and if the parent's column has another type, could round the
/// value, or has a collation.
fn exact_order(rollup: &Rollup, child: &OpenRelation, parent: &OpenRelation) -> Option<String> {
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

/// Returns true if `rollup` always selects a row that has the value of `extreme`, as
/// `last(x ORDER BY y)` does for `max(y)` if the filters are equal and `y` is NOT NULL.
fn selects_row_of(rollup: &Rollup, extreme: &Rollup, child: &OpenRelation) -> bool {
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

        // A parent without children stores the column's default. If that is 0, a first child with
        // -5 is still the new maximum. So never conclude "unchanged" from a value that equals the
        // default.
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
            // A row that ties with the extreme leaves a lone `min` or `max` unchanged. If `first`
            // or `last` depends on it, the row could win the tie-break, so the comparison must be
            // strict.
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
