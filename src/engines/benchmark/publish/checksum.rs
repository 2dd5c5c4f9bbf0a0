//! Tells whether the source differs from `<name>_people` in anybody whom the triggers have not
//! reported. On most days it does not, and the daily full refresh then reads only the reported
//! people again, instead of comparing all rows in memory.
//!
//! Both sides are reduced to a sum of hashes, which needs no memory and no order, and
//! can use parallel workers. Each hash covers a person's id, value and dimensions together, so two
//! people who swap their values change the sum. The hashes have a new random key for each check.

use super::blocks::Blocks;
use crate::engines::benchmark::objects::name::{BenchmarkName, fill_placeholder};
use crate::engines::benchmark::objects::person_id::{IdColumn, IdType, PersonId};
use crate::pg::query;
use std::hash::{BuildHasher, RandomState};

/// Returns whether both sides agree without the people $1. Both must have one snapshot, and so be
/// in one statement. They differ if anybody else has a value outside the range. $3 has those of $1
/// that fit the type of the source's ids.
///
/// Looking up the people $1 to subtract their hashes is cheaper than testing each row's id.
const AGREES: &str = "
WITH found AS NOT MATERIALIZED (SELECT subject, <row_hash> AS hash FROM <consenting> AS source),
     stored AS NOT MATERIALIZED (SELECT subject, <row_hash> AS hash FROM <people>)
SELECT coalesce(sum(hashes), 0) = 0 FROM (
    SELECT sum(hash) FROM found UNION ALL SELECT -sum(hash) FROM found WHERE subject = ANY ($3::<list>)
    UNION ALL SELECT -sum(hash) FROM stored UNION ALL SELECT sum(hash) FROM stored WHERE subject = ANY ($1)) AS part (hashes)";

/// Hashes a person's dimensions, id and value in that order, with each hash as the seed of the
/// next. `hash_array_extended` ignores its seed if the array is empty or has only NULLs, so in a
/// later position it would discard the earlier hashes. It would also discard the random key $2,
/// which [`SEED`] therefore applies again with XOR.
const ROW_HASH: &str = "hashfloat8extended(value, <id_hash>)";
const SEED: &str = "hash_array_extended(dimensions COLLATE \"C\", $2) # $2";

/// Looking up more than this share of the people would be slower than comparing all rows.
const IS_FEW: &str = "SELECT $1 <= sum(people) / 4 FROM <groups>";

/// Checks whether one row has all of a person's data. Other sources have several rows for a person,
/// whose sum never agrees, or are too costly to read twice.
fn has_row_per_person(name: &BenchmarkName) -> bool {
    let consent = name.consent();
    consent.is_some_and(|consent| name.person_row(&consent).is_some())
}

/// Returns true if only the `reported` people can differ from `<name>_people`, and false if the
/// rows must be compared.
pub fn confirm(blocks: &Blocks, reported: &[PersonId]) -> bool {
    let name = blocks.name;
    let is_few = || query::is_true(&name.sql(IS_FEW), &[(reported.len() as i64).into()]);
    if !has_row_per_person(name) || !is_few() {
        return false;
    }

    let Some(source_id) = name.source_id() else {
        return false;
    };

    // SQL's random() would shift the sequence from which `setseed()` reproduces the blocks.
    let key = RandomState::new().hash_one(()) as i64;
    let fitting = reported.iter().filter(|id| source_id.fits(id));
    let arguments = [
        blocks.id_type.array(Some(reported)),
        key.into(),
        blocks.id_type.array(Some(fitting)),
    ];
    query::is_true(&statement(blocks, source_id), &arguments)
}

fn statement(blocks: &Blocks, source_id: IdColumn) -> String {
    // The hash of a `bigint` first folds it into 32 bits, so the seed must contain the whole id too.
    let id_hash = match blocks.id_type {
        IdType::Integer => "hashint8extended(subject, <seed> # subject)",
        IdType::Uuid => "uuid_hash_extended(subject, <seed>)",
        IdType::Text => "hashtextextended(subject COLLATE \"C\", <seed>)",
    };

    let mut statement = AGREES.to_owned();
    for (placeholder, sql) in [
        ("row_hash", ROW_HASH),
        ("id_hash", id_hash),
        ("seed", SEED),
        ("list", &source_id.list_type()),
    ] {
        statement = fill_placeholder(&statement, placeholder, sql);
    }
    blocks.source_sql(&statement)
}
