//! Notices that people have got other ids, as when an import replaces all rows of `users`.
//!
//! A benchmark recognizes people only by their ids. It would publish the same people again at once,
//! and the difference from the former statistics could reveal the value of somebody who withdrew.
//! So if most of the recently published ids are gone and new ones appear, nobody is published until
//! the 30-day cooldown of the former ids has ended.

use super::blocks::Blocks;
use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::name::fill_placeholder;
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::engines::benchmark::objects::statements as sql;
use crate::error;
use pgrx::PgLogLevel;

const NEVER_PUBLISHED: &str =
    "SELECT count(*) FROM <people> WHERE block IS NULL AND rests_until = '-infinity'";

/// Checks whether most of the ids that were published in the last 30 days have left the source. At
/// most $1 have left in this refresh, and still have a row in `<name>_people`. The CASE avoids
/// reading that table if there are too few for a majority.
///
/// Those who left earlier have a hash in `<name>_memory`. A benchmark with series ignores these,
/// because a hash also remains if only a series was deleted.
const ARE_MOST_GONE: &str = "
WITH remembered AS (SELECT person FROM <memory> WHERE rests_until > now() AND <is_personal> AND <series> = 0)
SELECT CASE WHEN 2 * $1 + (SELECT count(*) FROM remembered) > (SELECT coalesce(sum(count), 0) FROM <groups>, unnest(counts) AS count) THEN (
    SELECT count(*) FILTER (WHERE is_present) < count(*) FILTER (WHERE NOT is_present) + (
        SELECT count(*) FROM (TABLE remembered EXCEPT SELECT <hash> FROM <people> WHERE block IS NULL AND rests_until > now()) AS gone)
    FROM (SELECT bool_or(value IS NOT NULL) AS is_present FROM <people>
          GROUP BY subject HAVING bool_or(block IS NOT NULL OR rests_until > now())) AS person) END";

/// Counts the people who were never published. If reading the source increases their number, new
/// ids have appeared.
pub fn never_published(blocks: &Blocks) -> i64 {
    blocks.name.rows(NEVER_PUBLISHED, &[], |row| row.value(1))[0]
}

/// Must run before the rows of the people who `left` in this refresh are deleted.
pub fn are_most_gone(blocks: &Blocks, left: usize) -> bool {
    let arguments = [(left as i64).into()];
    blocks
        .name
        .rows(ARE_MOST_GONE, &arguments, |row| row.value(1))[0]
}

/// Suppresses all blocks, and excludes everybody until the last cooldown in `<name>_memory` ends.
pub fn start_cooldown(blocks: &Blocks) {
    let name = blocks.name;
    blocks.suppress(blocks.execute("SELECT block FROM <blocks>", &[]));
    let end = name.rows("SELECT max(rests_until) FROM <memory>", &[], |row| {
        row.get(1)
    })[0];
    cooldown::start_until(name, end, None);

    let statement = fill_placeholder(sql::RESTORE_COOLDOWNS, "hash", "<everybody>");
    blocks.execute(&statement, &[blocks.id_type.array(None::<&[PersonId]>)]);
    error::benchmark::replaced_ids(&name.view()).report(PgLogLevel::NOTICE);
}
