//! Lists the options that `set_option()` accepts for a benchmark, and defines those whose change
//! suppresses blocks.

use super::brackets_switch;
use crate::attachment::options::OptionDefinition;
use crate::engines::benchmark::brackets;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::options::{
    self, MAX_ERROR, MIN_COVERAGE, SHOW, SUBJECTS_ARE_USERS, shows_unanimous,
};
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::publish::blocks::Blocks;
use crate::engines::benchmark::publish::renewal;
use crate::pg::query;
use pgrx::pg_sys::Oid;

pub const OPTIONS: [OptionDefinition; 5] = [
    UNANIMOUS,
    MIN_COVERAGE,
    MAX_ERROR,
    BRACKETS,
    SUBJECTS_ARE_USERS,
];

const UNANIMOUS: OptionDefinition = OptionDefinition {
    name: options::UNANIMOUS,
    accepts: "hide or show",
    default: Some("hide"),
    description: "With show, people who all give one answer are published, so readers can learn a member's answer. \
                  Returning to hide suppresses such blocks.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: |value| Some(value.to_lowercase()).filter(|value| value == SHOW || value == "hide"),
    changed: apply_unanimous,
};

pub const BRACKETS: OptionDefinition = OptionDefinition {
    name: brackets::option::NAME,
    accepts: "on, or 3 to 21 ascending edges such as {0,20,40,60,80,100}",
    default: None,
    description: "Publishes statistics of brackets instead of blocks, so readers can learn a person's bracket. \
                  With on, the brackets are the ninths of the range, or grow by about a quarter each without a range. \
                  Setting or resetting it excludes the published people for 30 days.",
    applies: |view| BenchmarkName::of_view(view).is_some(),
    parse: brackets::option::parse,
    changed: brackets_switch::switch,
};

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
        layout::lock_out_refreshes(&name);
        if is_shown {
            query::execute_ddl(
                &name.sql(
                    "UPDATE <people> SET tried = NULL WHERE block IS NULL AND tried IS NOT NULL",
                ),
            );
        } else if let Some(blocks) = Blocks::open(&name, is_shown) {
            renewal::suppress_too_equal(&blocks);
            query::execute_ddl(&name.sql(sql::UPDATE_DATES));
        }
    });
}
