//! Suppresses all blocks of a benchmark at once, after a change of its definition or lost commits.
//!
//! A *block* is a fixed set of at least k people who are published and suppressed together. The
//! members of a suppressed block are excluded for a *cooldown* of 30 days. `<name>_memory` stores
//! the cooldowns of people who have no row in `<name>_people`, under a salted hash of the id.

use crate::engines::benchmark::objects::layout::Layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::objects::triggers;
use crate::pg::catalog::{self};
use crate::pg::query;
use std::collections::BTreeSet;

/// Empties the benchmark, and keeps only the end of each cooldown, which is in 30 days for the
/// people who are published now. The queued NULL makes the next refresh read the whole source.
const SUPPRESS_ALL_BLOCKS: &str = "
INSERT INTO <memory> AS old
SELECT <hash>, CASE WHEN block IS NULL THEN rests_until ELSE now() + <cooldown> END
FROM <people> WHERE block IS NOT NULL OR rests_until > now()
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until);
DELETE FROM <people> WHERE true;
DELETE FROM <blocks> WHERE true;
DELETE FROM <groups> WHERE true;
INSERT INTO <queue> VALUES (NULL)";

/// Starts a cooldown for all people, including those who first appear in the source during it.
const START_FOR_EVERYBODY: &str = "
INSERT INTO <memory> VALUES (<everybody>, now() + <cooldown>)
ON CONFLICT (person) DO UPDATE SET rests_until = excluded.rests_until";

/// Deletes all blocks, and starts their members' cooldown. The caller must have locked the row of
/// `<name>_benchmark` against refreshes.
pub fn suppress_all_blocks(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(SUPPRESS_ALL_BLOCKS));
    if name.layout() >= Layout::V0_4 {
        // Restart the 30-day schedule on which people of small groups are regrouped into wider
        // ones, so that a regrouping coincides with the end of the cooldown.
        query::execute_ddl(&name.sql("UPDATE <benchmark> SET deal_in = NULL WHERE one"));
    }
}

pub fn has_blocks(name: &BenchmarkName) -> bool {
    query::is_true(&name.sql("SELECT EXISTS (TABLE <blocks>)"), &[])
}

/// Checks for a cooldown in `<name>_memory`, which has them all after [`suppress_all_blocks`].
pub fn is_remembered(name: &BenchmarkName) -> bool {
    let any = "SELECT EXISTS (SELECT FROM <memory> WHERE rests_until > now())";
    query::is_true(&name.sql(any), &[])
}

/// Prevents new blocks for 30 days, for a benchmark that no longer knows whom it has published.
/// Call it after `<name>_people` was emptied.
pub fn start_for_everybody(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(START_FOR_EVERYBODY));
}

/// Makes the current user's benchmarks publish nothing for 30 days, and returns their number.
/// `note_lost_commits()` needs this, because the lost commits may have published other blocks.
pub fn start_in_own_benchmarks() -> i64 {
    let mut names = BTreeSet::from_iter(triggers::benchmarks());
    names.retain(|name| {
        name.oid("benchmark").is_some() && name.is_owned_by(catalog::current_user())
    });

    for name in &names {
        name.owner_switch().run(|| {
            query::execute_ddl(&name.sql(sql::WAIT_FOR_REFRESH));
            suppress_all_blocks(name);
            start_for_everybody(name);
        });
    }
    names.len() as i64
}
