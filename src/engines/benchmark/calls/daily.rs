//! Makes `maintain()` run a full refresh of each benchmark once a day. That finds the withdrawals
//! that no trigger saw, such as those of a bulk load with disabled triggers.

use super::refresh::refresh;
use crate::attachment::daily::DailyCheck;
use crate::attachment::table::Table;
use crate::engines::benchmark::objects::triggers;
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

fn views() -> Vec<Table> {
    let mut names = BTreeSet::from_iter(triggers::benchmarks());
    names.retain(|name| name.is_complete());
    names
        .iter()
        .filter_map(|name| Table::of(name.oid("")?))
        .collect()
}
