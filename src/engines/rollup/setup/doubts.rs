//! Keeps a rollup with a wrong definition from replacing the application's own counts, and lets
//! `status()` report each [`Doubt`] that an earlier release has stored with a rollup.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::engines::rollup::repair::inspect;
use crate::engines::rollup::spec::{Doubt, Rollup};
use crate::error::{self, rollup as errors};
use crate::pg::catalog::{quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::AnyNumeric;
use pgrx::pg_sys::Oid;

/// The total of a column before its first rollup replaces the application's own counts.
///
/// Drift changes many rows a little, whereas a wrong definition removes most of the total. That can
/// happen in few rows, as when a fifth of the accounts store follower counts from other servers.
pub struct FormerTotal<'a> {
    rollup: &'a Rollup,
    owner: Oid,
    total: AnyNumeric,
}

impl<'a> FormerTotal<'a> {
    /// Reads the total, which must happen before the recount. Returns `None` unless the rollup is a
    /// count or sum that is validated immediately, and the total is not 0.
    pub fn read(rollup: &'a Rollup, owner: Oid) -> Option<FormerTotal<'a>> {
        if rollup.pending || !rollup.kind.starts_at_zero() {
            return None;
        }

        let total = total(rollup, owner).filter(|total| *total != AnyNumeric::from(0))?;
        Some(FormerTotal {
            rollup,
            owner,
            total,
        })
    }

    /// Raises an error, which rolls the recount back, if that has left less than half of the total.
    pub fn compare_with_recount(self) {
        if let Some(left) = total(self.rollup, self.owner)
            && left.clone() + left.clone() < self.total
        {
            error::raise(errors::lower_total(
                &self.rollup.title(),
                &self.total.to_string(),
                &left.to_string(),
                &self.rollup.parent,
                &quote_ident(&self.rollup.column),
            ));
        }
    }
}

/// Returns the sum of the absolute values in the rollup's column. Returns `None` if there are none,
/// or if the sum is NaN or infinite, for which `x - x = 0` is false.
fn total(rollup: &Rollup, owner: Oid) -> Option<AnyNumeric> {
    let sum = format!("sum(abs(p.{}::numeric))", quote_ident(&rollup.column));
    let parent = &rollup.parent;
    let sql = format!("SELECT {sum} FROM {parent} AS p HAVING {sum} - {sum} = 0");
    as_owner(owner, || query::value(&sql, &[]))
}

/// Returns a warning for each of the current user's rollups that has a doubt.
pub fn findings() -> Vec<Finding> {
    let mut findings = Vec::new();
    for (child, spec) in inspect::of_caller(None) {
        for rollup in spec.counters.iter().filter(|one| !one.doubts.is_empty()) {
            let reasons: Vec<_> = rollup.doubts.iter().copied().map(reason).collect();
            let confirm = rollup.create_call(&child.name.to_string());
            let parent = quote_literal(&rollup.parent);
            let remove = format!("drop_rollup({parent}, {})", quote_literal(&rollup.column));

            let finding = Finding::warning(rollup.title(), reasons.join("; "));
            findings.push(finding.with_value(1).with_fixes([
                Fix::choice("if this definition is right", select(&confirm)),
                Fix::choice("otherwise", select(&remove)),
            ]));
        }
    }
    findings
}

fn reason(doubt: Doubt) -> &'static str {
    match doubt {
        Doubt::AssumedKey => "the call had no parent_key, and the primary key may be the wrong one",
        Doubt::LowerTotal => "its first recount removed more than half of the column's total",
    }
}
