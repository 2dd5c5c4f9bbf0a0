//! The SQL that applies one inserted or deleted child `t` to its parent `p`. The child's columns are the parameters, which
//! saves the grouping and the joins of [`super::changes`].

use super::group::{Group, each};
use super::rollup_sql::{Method, RollupSql};
use crate::engines::rollup::resolve::collate;
use crate::engines::rollup::spec::RollupKind;
use crate::engines::rollup::write::extreme::Extreme;
use crate::pg::catalog::{Column, quote_ident};
use pgrx::pg_sys;

pub struct OneChild<'a> {
    group: &'a Group,
    is_new: bool,
    /// Defines `t`.
    row: String,
}

impl<'a> OneChild<'a> {
    /// `columns` are those of `$1`, …. Returns `None` unless all figures add, or the others pick a child by an index.
    pub fn of(group: &'a Group, columns: &[Column], is_new: bool) -> Option<OneChild<'a>> {
        let fits = |one: &RollupSql| {
            one.kind.selects_one_row() || one.method == Method::Add { is_numeric: false }
        };
        // A look takes the child's key in the place of the parent's.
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

    /// Returns a count or a sum after the change.
    fn added(&self, rollup: &RollupSql) -> String {
        let sign = if self.is_new { '+' } else { '-' };
        format!("COALESCE(p.{}, 0) {sign} {}", rollup.column, amount(rollup))
    }

    /// Checks whether the child counts for one of the figures that `is_wanted` accepts.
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

    /// Returns a row if the child counts, unless every child does.
    pub fn any_change(&self) -> Option<String> {
        let counts = self.counts(|_| true);
        (counts != "true").then(|| format!("SELECT FROM {} WHERE {counts}", self.row))
    }

    /// Locks the parent if the child counts, and returns whether its figures are known to stay.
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

    /// Returns the table and the place of the parent's row.
    pub fn find(&self) -> String {
        let all = self.group.all_parents();
        let row = &self.row;
        let is_it = self.is_parent();
        format!("SELECT p.tableoid, p.ctid {all}, {row} WHERE {is_it}")
    }

    /// Updates a parent that is not locked, if its figures change and the child alone says how. Returns `None` if it never does.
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
                // A custom plan computes the value in advance, unless the filter stands before it.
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

    /// Updates a locked parent from its children. `w` has the values that were picked.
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

/// Returns the child's share of a count or a sum.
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
