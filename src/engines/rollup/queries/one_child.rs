//! Generates the SQL that applies one inserted or deleted child row `t`, such as a comment, to its
//! parent row `p`, such as a post. The child's values are the parameters, which avoids the grouping
//! and joins of [`super::changes`].
//!
//! A row "counts" for a rollup if it passes the filter and can affect the value, unlike a 0 in a
//! sum. An [`Extreme`] compares the row with a stored `min` or `max`, and the row "wins" if it
//! replaces that value.

use super::extreme::Extreme;
use super::group::{Group, each};
use super::rollup_sql::{Method, RollupSql};
use crate::engines::rollup::spec::RollupKind;
use crate::pg::catalog::operators::collate;
use crate::pg::catalog::{Column, quote_ident};
use pgrx::pg_sys;

pub struct OneChild<'a> {
    group: &'a Group,
    is_new: bool,
    /// The FROM item for the child row, such as `(SELECT $1 AS post_id) AS t`.
    row: String,
}

impl<'a> OneChild<'a> {
    /// `columns` are the child columns for `$1`, `$2` and so on. `is_new` is true for an inserted
    /// row, and false for a deleted one. Returns `None` for unsupported rollups, such as `avg`.
    /// Supported are incremental counts and sums alone, or counts and integer sums together with an
    /// indexed `min`, `max`, `first` or `last`.
    pub fn of(group: &'a Group, columns: &[Column], is_new: bool) -> Option<OneChild<'a>> {
        let fits = |one: &RollupSql| {
            one.kind.selects_one_row() || one.method == Method::Add { is_numeric: false }
        };
        // To find the post's other comments, `OneChild::reread` substitutes this row's `post_id`
        // for `p.id` in `p.id = t.post_id`. That `=` must therefore also be the operator that
        // compares two child keys.
        let is_alike = group
            .keys
            .iter()
            .all(|key| key.equals == key.children_equal);
        if !(group.only_adds() || group.is_indexed && is_alike && group.rollups.iter().all(fits)) {
            return None;
        }

        let values = each(columns, ", ", |i, column| {
            let collation = match (column.type_oid, column.collation) {
                (pg_sys::TEXTOID | pg_sys::VARCHAROID, pg_sys::DEFAULT_COLLATION_OID) => {
                    String::new()
                }
                (_, collation) => collate(collation),
            };
            format!("${}{collation} AS {}", i + 1, quote_ident(&column.name))
        });
        let row = format!("(SELECT {values}) AS t");
        Some(OneChild { group, is_new, row })
    }

    fn is_parent(&self) -> String {
        self.group.refers(|_, key| format!("t.{}", key.child))
    }

    /// Returns SQL for a count or sum after this row has been added or subtracted.
    fn added(&self, rollup: &RollupSql) -> String {
        let sign = if self.is_new { '+' } else { '-' };
        format!("COALESCE(p.{}, 0) {sign} {}", rollup.column, amount(rollup))
    }

    /// Returns SQL that is true if the row counts for any rollup that `is_wanted` accepts.
    fn counts(&self, is_wanted: impl Fn(&RollupSql) -> bool) -> String {
        let wanted = self.group.rollups.iter().filter(|one| is_wanted(one));
        let all: Vec<_> = wanted
            .map(|one| match &one.condition {
                None if one.kind.selects_one_row() || one.value == "*" => "true".to_owned(),
                Some(condition) if one.kind.selects_one_row() => condition.clone(),
                _ => format!("{} <> 0", amount(one)),
            })
            .collect();

        if all.is_empty() {
            "false".to_owned()
        } else if all.iter().any(|one| one == "true") {
            "true".to_owned()
        } else {
            format!("({})", all.join(" OR "))
        }
    }

    fn adds(&self) -> String {
        self.counts(|one| !one.kind.selects_one_row())
    }

    fn keeps(&self, extreme: &Extreme) -> String {
        if self.is_new {
            &extreme.loses
        } else {
            &extreme.had_lost
        }
        .clone()
    }

    /// Returns a query that has a row if the child counts for any rollup. Returns `None` if every
    /// child does, as with an unfiltered `count(*)`.
    pub fn any_change(&self) -> Option<String> {
        let counts = self.counts(|_| true);
        (counts != "true").then(|| format!("SELECT FROM {} WHERE {counts}", self.row))
    }

    /// Returns a query that locks the parent if the child counts. It yields true if no value can
    /// change, for example because the child is below the stored maximum and there is no count.
    pub fn lock(&self) -> String {
        let group = self.group;
        let row = &self.row;
        let stays = match &group.extremes[..] {
            [] => "false".to_owned(),
            all => format!(
                "{} AND NOT {}",
                each(all, " AND ", |_, one| self.keeps(one)),
                self.adds()
            ),
        };

        let all = group.all_parents();
        let is_it = self.is_parent();
        let counts = self.counts(|_| true);
        format!("SELECT {stays} {all}, {row} WHERE {is_it} AND {counts} FOR NO KEY UPDATE OF p")
    }

    /// Returns a query for the `tableoid` and `ctid` of the parent row.
    pub fn find(&self) -> String {
        let all = self.group.all_parents();
        let row = &self.row;
        let is_it = self.is_parent();
        format!("SELECT p.tableoid, p.ctid {all}, {row} WHERE {is_it}")
    }

    /// Returns an UPDATE that needs no earlier lock and reads no other child row. It matches the
    /// parent only if the values change and follow from this row alone, as for a count or a new
    /// maximum. Returns `None` if that is never so, as for `last` without a stored extreme.
    pub fn update_directly(&self) -> Option<String> {
        let group = self.group;
        let mut changes = vec![self.adds()];
        let adds = group
            .rollups
            .iter()
            .filter(|one| !one.kind.selects_one_row());
        let mut set = Vec::new();
        let mut conditions = vec![self.is_parent()];

        for rollup in adds {
            set.push(format!("{} = {}", rollup.column, self.added(rollup)));
            if rollup.method == (Method::Add { is_numeric: true }) {
                conditions.push(format!("{0} - ({0}) = 0", self.added(rollup)));
            }
        }

        let must_win = set.is_empty() && group.extremes.len() == 1;
        for extreme in &group.extremes {
            let wins = if self.is_new { &extreme.wins } else { "false" };
            changes.push(wins.to_owned());
            if !must_win {
                conditions.push(format!("({wins} OR {})", self.keeps(extreme)));
            }

            for rollup in extreme.positions.iter().map(|i| &group.rollups[*i]) {
                // If WHERE already requires the row to win, SET need not test that again, unless
                // there is a filter. Take `max(answer::int)` with a filter that excludes the answer
                // `'n/a'`. A custom plan evaluates `$2::int` during planning, which would fail for
                // that row unless a CASE with the filter guards it.
                let wins = if must_win && rollup.filter.is_none() {
                    "true"
                } else {
                    wins
                };
                let column = &rollup.column;
                let value = rollup.cast(&rollup.value);
                let stored = rollup.stored();
                set.push(format!(
                    "{column} = CASE WHEN {wins} THEN {value} ELSE {stored} END"
                ));
            }
        }

        changes.retain(|one| one != "false");
        if set.len() != group.rollups.len() || changes.is_empty() {
            return None;
        }

        let set = set.join(", ");
        let conditions = conditions.join(" AND ");
        let any = changes.join(" OR ");
        Some(format!(
            "UPDATE {} AS p SET {set} FROM {} WHERE {conditions} AND ({any})",
            group.parent, self.row
        ))
    }

    /// Returns an UPDATE that recomputes `min`, `max`, `first` and `last` from the child table in
    /// the subquery `w`, and adjusts counts and sums. The parent must already be locked.
    pub fn reread(&self) -> String {
        let group = self.group;
        let row = &self.row;
        let mut found = Vec::new();
        let mut set = Vec::new();
        let mut changes = vec![self.adds()];

        for (i, rollup) in group.rollups.iter().enumerate() {
            let column = &rollup.column;
            let stored = rollup.stored();
            if !rollup.kind.selects_one_row() {
                set.push(format!("{column} = {}", self.added(rollup)));
                continue;
            }

            let filter = rollup.filter.as_deref().unwrap_or("true");
            let next = format!("CASE WHEN {filter} THEN w.a{i} ELSE {stored} END");
            found.push(format!(
                "CASE WHEN {filter} THEN {} END AS a{i}",
                rollup.reread()
            ));
            set.push(format!("{column} = {next}"));

            changes.push(rollup.differs(&stored, &next));
        }

        format!(
            "UPDATE {} AS p SET {} FROM {row}, (SELECT {} FROM {row}, (SELECT {} FROM {row}) AS p OFFSET 0) AS w WHERE {} AND ({})",
            group.parent,
            set.join(", "),
            found.join(", "),
            group.keys(|_, key| format!("t.{} AS {}", key.child, key.parent)),
            self.is_parent(),
            changes.join(" OR ")
        )
    }
}

/// Returns SQL for the amount that the row contributes to a count or sum, which is 0 if the filter
/// excludes it.
fn amount(rollup: &RollupSql) -> String {
    let amount = match (rollup.kind, rollup.value.as_str()) {
        (_, "*") => "1".to_owned(),
        (RollupKind::Count, value) => format!("num_nonnulls({value})"),
        (
            RollupKind::Sum
            | RollupKind::Average
            | RollupKind::Distinct
            | RollupKind::Min
            | RollupKind::Max
            | RollupKind::First
            | RollupKind::Last,
            value,
        ) => format!("COALESCE({value}, 0)"),
    };
    match &rollup.condition {
        Some(condition) => format!("CASE WHEN {condition} THEN {amount} ELSE 0 END"),
        None => amount,
    }
}
