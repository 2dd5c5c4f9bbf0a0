//! Reads the options that decide what a benchmark shows. They are stored with its view.

use super::name::BenchmarkName;
use crate::attachment::options::{self, OptionDefinition};
use crate::engines::benchmark::arithmetic::margin::DEFAULT_MAX_ERROR;

/// With a finer tolerance, the rows that vanish would reveal small changes of one person's value.
const LEAST_MAX_ERROR: f64 = 0.05;

pub const UNANIMOUS: &str = "unanimous";

pub const SHOW: &str = "show";

pub const ON: &str = "on";

/// Stored on `<name>_benchmark`, and not offered to `set_option()`. It has the name under which the
/// view shows the series, if `benchmark_brackets()` got the argument `period`.
const PERIOD: &str = "period";

pub const SUBJECTS_ARE_USERS: OptionDefinition = OptionDefinition {
    name: "subjects_are_users",
    accepts: "on or off",
    default: Some("off"),
    description: "With on, benchmark_position() takes the claim sub for a subject that is an integer or a string. \
                  Leave it off if the subjects are companies, or user 7 would get the position of company 7.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| Some(value.to_lowercase()).filter(|value| value == ON || value == "off"),
    changed: |_, _| (),
};

pub const MIN_COVERAGE: OptionDefinition = OptionDefinition {
    name: "min_coverage",
    accepts: "a number from 0 to 1",
    default: Some("0.75"),
    description: "Hides the statistics that include a smaller share of their group. This improves accuracy, not privacy.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| {
        let share = value.trim().parse::<f64>().ok();
        let share = share.filter(|share| (0.0..=1.0).contains(share));
        share.map(|share| share.abs().to_string())
    },
    changed: |_, _| (),
};

pub const MAX_ERROR: OptionDefinition = OptionDefinition {
    name: "max_error",
    accepts: "a number above 0, such as 0.1 for 10 %",
    default: Some("0.1"),
    description: "Hides a row whose margin of error exceeds this share of its average, and five rounding steps. \
                  Smaller values than 0.05 count as 0.05.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| {
        let share = value.trim().parse::<f64>().ok()?;
        (share > 0.0 && share.is_finite()).then(|| share.to_string())
    },
    changed: |_, _| (),
};

/// Checks whether the option `unanimous` is `show`, which allows publishing people who all gave the
/// same answer.
pub fn shows_unanimous(name: &BenchmarkName) -> bool {
    let stored = name
        .oid("")
        .and_then(|view| options::stored(view, UNANIMOUS));
    stored.as_deref() == Some(SHOW)
}

pub fn period(name: &BenchmarkName) -> Option<String> {
    options::stored(name.oid("benchmark")?, PERIOD)
}

pub fn store_period(name: &BenchmarkName, period: Option<&str>) {
    let period = period.map(str::to_owned);
    options::store_without_hook(name.required("benchmark"), PERIOD, period);
}

pub fn min_coverage(name: &BenchmarkName) -> f64 {
    let share = value(name, &MIN_COVERAGE).and_then(|value| value.parse().ok());
    share.unwrap_or(0.0)
}

pub fn max_error(name: &BenchmarkName) -> f64 {
    let share = value(name, &MAX_ERROR).and_then(|value| value.parse().ok());
    share.unwrap_or(DEFAULT_MAX_ERROR).max(LEAST_MAX_ERROR)
}

fn value(name: &BenchmarkName, option: &OptionDefinition) -> Option<String> {
    option.value(name.oid("")?)
}
