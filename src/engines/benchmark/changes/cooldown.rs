//! Suppresses all blocks of a benchmark at once, after a change of its definition or lost commits.
//!
//! `<name>_memory` stores the cooldowns of people who have no row in `<name>_people`, under a
//! salted hash of the id.

use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::pg::catalog::{self};
use crate::pg::query;
use pgrx::datum::{TimestampWithTimeZone, Uuid};
use std::collections::BTreeSet;

/// Empties the benchmark, and keeps only the end of each cooldown, which is in 30 days for the
/// people who are published now. The queued NULL makes the next refresh read the whole source. It
/// also restarts the 30-day schedule on which people of small groups are regrouped into wider ones,
/// so that a regrouping coincides with the end of the cooldown. A person's copy of the cooldown for
/// everybody is not kept, because it would outlast [`end_for_everybody`].
const SUPPRESS_ALL_BLOCKS: &str = "
INSERT INTO <memory> AS old
SELECT <hash>, CASE WHEN block IS NULL THEN rests_until ELSE now() + <cooldown> END
FROM <people>
WHERE block IS NOT NULL OR rests_until > now() AND rests_until IS DISTINCT FROM (SELECT rests_until FROM <memory> WHERE person = <everybody>)
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until);
DELETE FROM <people> WHERE true;
DELETE FROM <blocks> WHERE true;
DELETE FROM <groups> WHERE true;
UPDATE <benchmark> SET deal_in = NULL WHERE one;
INSERT INTO <queue> VALUES (NULL)";

/// Starts or extends a cooldown for all people, including those who first appear in the source
/// during it. It ends at $1, or in 30 days for NULL. If there was none, a second row with the same
/// end and the key $2 records its cause.
const START_FOR_EVERYBODY: &str = "
INSERT INTO <memory> AS old
SELECT person, coalesce($1, now() + <cooldown>) FROM unnest(ARRAY[<everybody>, $2]) AS person
WHERE person = <everybody> OR person = $2 AND NOT EXISTS (SELECT FROM <memory> WHERE person = <everybody> AND rests_until > now())
ON CONFLICT (person) DO UPDATE SET rests_until = greatest(old.rests_until, excluded.rests_until)";

const FORGET_CAUSES: &str =
    "DELETE FROM <memory> WHERE NOT <is_personal> AND person <> <everybody>";

/// Ends the cooldown for everybody if $1 is its only cause. A refresh may have copied that cooldown
/// to people's rows in `<name>_people`, so those rows are deleted too. The cooldowns that
/// individual people had before remain in `<name>_memory`.
const END_FOR_EVERYBODY: &str = "
WITH cause AS (DELETE FROM <memory> WHERE person = $1 AND rests_until > now() RETURNING rests_until),
ended AS (DELETE FROM <memory> WHERE person = <everybody> AND rests_until = (TABLE cause) RETURNING rests_until),
copies AS (DELETE FROM <people> WHERE block IS NULL AND rests_until = (TABLE ended))
SELECT true FROM ended";

/// A cause of a cooldown for everybody that the owner can remove. Its number is the key of a row in
/// `<name>_memory`.
#[derive(Clone, Copy)]
pub enum CooldownCause {
    /// The option `brackets` was reset. Setting it again ends the cooldown.
    Brackets = 1,
    /// Another benchmark has published the same column. `forget_rules()` ends the cooldown.
    Predecessor = 2,
}

impl CooldownCause {
    fn key(self) -> Uuid {
        Uuid::from_bytes((self as u128).to_be_bytes())
    }
}

/// Deletes all blocks, and starts their members' cooldown. The caller must have locked the row of
/// `<name>_benchmark` against refreshes.
pub fn suppress_all_blocks(name: &BenchmarkName) {
    query::execute_ddl(&name.sql(SUPPRESS_ALL_BLOCKS));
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
    start_until(name, None, None);
}

/// Like [`start_for_everybody`], with an `end` other than in 30 days, or a removable `cause`.
pub fn start_until(
    name: &BenchmarkName,
    end: Option<TimestampWithTimeZone>,
    cause: Option<CooldownCause>,
) {
    query::execute_ddl(&name.sql(FORGET_CAUSES));
    let arguments = [end.into(), cause.map(CooldownCause::key).into()];
    name.rows(START_FOR_EVERYBODY, &arguments, |_| ());
}

pub fn excludes_everybody(name: &BenchmarkName) -> bool {
    let find = "SELECT rests_until > now() FROM <memory> WHERE person = <everybody>";
    query::is_true(&name.sql(find), &[])
}

pub fn has_cause(name: &BenchmarkName, cause: CooldownCause) -> bool {
    let find = "SELECT rests_until > now() FROM <memory> WHERE person = $1";
    query::is_true(&name.sql(find), &[cause.key().into()])
}

/// Ends the cooldown for everybody if it has only this cause, and returns whether it did. The
/// caller must then call [`suppress_all_blocks`], so that the next refresh reads everybody.
pub fn end_for_everybody(name: &BenchmarkName, cause: CooldownCause) -> bool {
    let ended = name.rows(END_FOR_EVERYBODY, &[cause.key().into()], |_| ());
    !ended.is_empty()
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
            layout::lock_out_refreshes(name);
            suppress_all_blocks(name);
            start_for_everybody(name);
        });
    }
    names.len() as i64
}
