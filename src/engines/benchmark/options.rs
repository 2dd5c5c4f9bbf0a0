//! The options that `set_option()` accepts for a benchmark. They are stored with its view.
//!
//! A *block* is a fixed set of at least k people who are published and suppressed together.

use super::brackets;
use super::name::BenchmarkName;
use super::publish::blocks::Blocks;
use super::publish::{renewal, statements as sql};
use crate::attachment::options::OptionDefinition;
use crate::engines::benchmark::compat::Layout;
use crate::pg::query;
use pgrx::pg_sys::Oid;

pub const OPTIONS: [OptionDefinition; 4] = [UNANIMOUS, MIN_COVERAGE, MAX_ERROR, BRACKETS];

pub const DEFAULT_MAX_ERROR: f64 = 0.05;

const SHOW: &str = "show";

const UNANIMOUS: OptionDefinition = OptionDefinition {
    name: "unanimous",
    accepts: "hide or show",
    default: Some("hide"),
    description: "With show, people who all give one answer are published, so readers can learn a member's answer. \
                  Returning to hide suppresses such blocks.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| Some(value.to_lowercase()).filter(|value| value == SHOW || value == "hide"),
    changed: apply_unanimous,
};

const MIN_COVERAGE: OptionDefinition = OptionDefinition {
    name: "min_coverage",
    accepts: "a number from 0 to 1",
    default: Some("0"),
    description: "Suppresses the statistics that include a smaller share of their group. This improves accuracy, not privacy.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| {
        let share = value.trim().parse::<f64>().ok();
        let share = share.filter(|share| (0.0..=1.0).contains(share));
        share.map(|share| share.abs().to_string())
    },
    changed: |_, _| (),
};

const MAX_ERROR: OptionDefinition = OptionDefinition {
    name: "max_error",
    accepts: "a number above 0, such as 0.1 for 10 %",
    default: Some("0.05"),
    description: "The relative difference between a published total and the true average that is accepted without a warning. \
                  It changes no published number.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| {
        let share = value.trim().parse::<f64>().ok()?;
        (share > 0.0 && share.is_finite()).then(|| share.to_string())
    },
    changed: |_, _| (),
};

const BRACKETS: OptionDefinition = OptionDefinition {
    name: brackets::option::NAME,
    accepts: "3 to 21 ascending numbers, such as {0,20,40,60,80,100}",
    default: None,
    description: "Publishes statistics of the brackets between these edges instead of blocks, so readers can learn a person's bracket. \
                  Setting or resetting it excludes the published people for 30 days.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: brackets::option::parse,
    changed: brackets::option::switch,
};

/// Checks whether the option `unanimous` is `show`, which allows publishing people who all gave the
/// same answer.
pub fn shows_unanimous(name: &BenchmarkName) -> bool {
    value(name, &UNANIMOUS).as_deref() == Some(SHOW)
}

pub fn min_coverage(name: &BenchmarkName) -> f64 {
    let share = value(name, &MIN_COVERAGE).and_then(|value| value.parse().ok());
    share.unwrap_or(0.0)
}

pub fn max_error(name: &BenchmarkName) -> f64 {
    let share = value(name, &MAX_ERROR).and_then(|value| value.parse().ok());
    share.unwrap_or(DEFAULT_MAX_ERROR)
}

fn value(name: &BenchmarkName, option: &OptionDefinition) -> Option<String> {
    option.value(name.oid("")?)
}

/// Applies a change of the option `unanimous`. After a change to `show`, the next refresh tries
/// again to form blocks of the people whose values were too equal. A change to `hide` suppresses
/// the blocks that only `show` allowed.
fn apply_unanimous(view: Oid, former: Option<&str>) {
    let Some(name) = BenchmarkName::of_view(view) else {
        return;
    };
    let is_shown = shows_unanimous(&name);
    if is_shown == (former == Some(SHOW)) {
        return;
    }

    name.owner_switch().run(|| {
        query::execute_ddl(&name.sql(sql::WAIT_FOR_REFRESH));
        if is_shown && name.layout() >= Layout::V0_4 {
            query::execute_ddl(
                &name.sql(
                    "UPDATE <people> SET tried = NULL WHERE block IS NULL AND tried IS NOT NULL",
                ),
            );
        } else if !is_shown && let Some(blocks) = Blocks::open(&name, is_shown) {
            renewal::suppress_too_equal(&blocks);
            query::execute_ddl(&name.sql(sql::update_dates(&name)));
        }
    });
}
