//! Makes `maintain()` run a full refresh of each benchmark once a day. That finds the withdrawals
//! that no trigger saw, such as those of a bulk load with disabled triggers. Also hides a
//! benchmark whose refreshes keep failing.

use super::refresh::refresh;
use crate::attachment::daily::DailyCheck;
use crate::attachment::table::Table;
use crate::engines::benchmark::objects::triggers;
use crate::engines::benchmark::over_view::failure;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use std::collections::BTreeSet;

pub static CHECK: DailyCheck = DailyCheck {
    name: "benchmark_in_full",
    subjects: views,
    run: |view| {
        if refresh(&view.name.to_string(), true) {
            CHECK.store_finding(view, &());
        }
    },
};

const IS_OVERDUE: &str = "SELECT refreshed_at <= now() - interval '1 day' FROM <benchmark>";

/// Runs after a `task` of `maintain()` has failed. If it is the refresh of a benchmark that was
/// last refreshed a day ago, hides the statistics, because only a refresh finds an expired consent.
pub fn hide_if_overdue(task: &str, error: &str) {
    for name in BTreeSet::from_iter(triggers::benchmarks()) {
        let view = quote_literal(&name.view());
        if task == format!("SELECT community_core.refresh_benchmark({view})") {
            let hide = || {
                name.require_owner();
                name.owner_switch().run(|| {
                    if query::is_true(&name.sql(IS_OVERDUE), &[]) {
                        failure::hide_after_refresh(&name, error);
                    }
                });
            };
            // The task's own error is recorded. A second one, as from a dropped table of the
            // benchmark, must not end `maintain()`.
            attempt(hide).ok();
        }
    }
}

fn views() -> Vec<Table> {
    let mut names = BTreeSet::from_iter(triggers::benchmarks());
    names.retain(|name| name.is_complete());
    names
        .iter()
        .filter_map(|name| Table::of(name.oid("")?))
        .collect()
}
