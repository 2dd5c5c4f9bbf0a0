//! The options of a benchmark. Its view stores them.

use super::name::BenchmarkName;
use super::publish::blocks::Blocks;
use super::publish::{renewal, statements as sql};
use crate::attachment::options::Known;
use crate::engines::benchmark::compat::Layout;
use crate::pg::catalog::run;
use pgrx::pg_sys::Oid;

pub const OPTIONS: [Known; 2] = [UNANIMOUS, MIN_COVERAGE];

const SHOW: &str = "show";

const UNANIMOUS: Known = Known {
    name: "unanimous",
    accepts: "hide or show",
    default: Some("hide"),
    description: "With show, people who all give one answer are published, so readers can learn a member's answer. \
                  Returning to hide retires such blocks.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| Some(value.to_lowercase()).filter(|value| value == SHOW || value == "hide"),
    changed: apply_unanimous,
};

const MIN_COVERAGE: Known = Known {
    name: "min_coverage",
    accepts: "a number from 0 to 1",
    default: Some("0"),
    description: "Hides the figures that contain a smaller share of their group. This is no protection of privacy.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| {
        let share = value.trim().parse::<f64>().ok();
        let share = share.filter(|share| (0.0..=1.0).contains(share));
        share.map(|share| share.abs().to_string())
    },
    changed: |_, _| (),
};

/// Checks whether the rules on equal values are off.
pub fn shows_unanimous(name: &BenchmarkName) -> bool {
    value(name, &UNANIMOUS).as_deref() == Some(SHOW)
}

pub fn min_coverage(name: &BenchmarkName) -> f64 {
    let share = value(name, &MIN_COVERAGE).and_then(|value| value.parse().ok());
    share.unwrap_or(0.0)
}

fn value(name: &BenchmarkName, option: &Known) -> Option<String> {
    option.value(name.oid("")?)
}

/// Lets the people of failed deals be dealt again, or retires the blocks that only `show` has allowed.
fn apply_unanimous(view: Oid, former: Option<&str>) {
    let Some(name) = BenchmarkName::of_view(view) else {
        return;
    };
    let is_shown = shows_unanimous(&name);
    if is_shown == (former == Some(SHOW)) {
        return;
    }
    name.owner_switch().run(|| {
        run(&name.sql(sql::WAIT_FOR_REFRESH));
        if is_shown && name.layout() >= Layout::V0_4 {
            run(&name
                .sql("UPDATE <people> SET tried = NULL WHERE block IS NULL AND tried IS NOT NULL"));
        } else if let Some(blocks) = Blocks::open(&name, is_shown).filter(|_| !is_shown) {
            renewal::retire_equal(&blocks);
            run(&name.sql(sql::date(&name)));
        }
    });
}
