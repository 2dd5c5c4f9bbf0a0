//! Retires all blocks of a benchmark at once.

use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::BenchmarkName;
use crate::engines::benchmark::publish::statements as sql;
use crate::engines::benchmark::setup::triggers;
use crate::pg::catalog::{self};
use crate::pg::query;
use std::collections::BTreeSet;

/// Retires all blocks, and keeps only the time until which each person rests.
const SUPPRESS_ALL_BLOCKS: &str = "
INSERT INTO <memory> AS old
SELECT <hash>, CASE WHEN block IS NULL THEN rests_until ELSE now() + <cooldown> END
FROM <people> WHERE block IS NOT NULL OR rests_until > now()
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until);
DELETE FROM <people> WHERE true;
DELETE FROM <blocks> WHERE true;
DELETE FROM <groups> WHERE true;
INSERT INTO <queue> VALUES (NULL)";

/// Lets all people rest, including those whom the benchmark does not know yet.
const START_FOR_EVERYBODY: &str = "
INSERT INTO <memory> VALUES (<everybody>, now() + <cooldown>)
ON CONFLICT (person) DO UPDATE SET rests_until = excluded.rests_until";

/// Retires all blocks. The caller has locked the benchmark against refreshes.
pub fn suppress_all_blocks(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(SUPPRESS_ALL_BLOCKS));
    if name.layout() >= Layout::V0_4 {
        // The monthly deal then falls on the end of the rest.
        query::execute_ddl(&name.sql("UPDATE <benchmark> SET deal_in = NULL WHERE one"));
    }
}

/// Forms no block for 30 days, because the benchmark cannot tell which people it has published.
pub fn start_for_everybody(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(START_FOR_EVERYBODY));
}

/// Lets the caller's benchmarks publish nothing for 30 days, and returns their number.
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
