//! Counts the consenting people whose latest value is unusable, because it is outside the range
//! from `minimum` to `maximum`, or because another row has the same time and a different value.
//!
//! They may have no row in `<name>_people`, from which a refresh could tell that one of them has
//! changed. So they stay in `<name>_queue`, and each refresh reads and counts them again.

use super::blocks::Blocks;
use super::drift;
use crate::engines::benchmark::changes::queue;
use crate::engines::benchmark::objects::name::{collect_rows, fill_placeholder};
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::engines::benchmark::objects::{anonymous, layout, range};

/// Queues those of the people $1 whose latest value is outside the range, and returns the JSON of
/// `Exclusions::outside` for them and the tied people $2, or NULL if there are none. A person who is
/// tied in one series can have a usable value in another.
const OUTSIDE: &str = "
WITH latest AS (
    SELECT DISTINCT ON (<key>) <key>, dimensions COLLATE \"C\", is_outside
    FROM <consenting> AS source WHERE subject = ANY ($1::<list>)
    ORDER BY <key>, observed_at DESC NULLS LAST, is_outside DESC, dimensions COLLATE \"C\"),
queued AS (INSERT INTO <queue> SELECT DISTINCT subject FROM latest WHERE is_outside)
SELECT jsonb_agg(counted ORDER BY dimensions) FROM (
    SELECT latest.dimensions, count(*) FILTER (WHERE is_outside) AS people, count(*) - count(person.value) AS unlisted
    FROM latest LEFT JOIN <people> AS person USING (<key>)
    WHERE is_outside OR subject = ANY ($2) AND person.value IS NULL GROUP BY 1) AS counted";

const STORE: &str = "
UPDATE <benchmark> SET exclusions = counted
FROM jsonb_build_object('outside', convert_from($1, 'UTF8')::jsonb, 'tied', $2) AS counted
WHERE exclusions IS DISTINCT FROM counted";

/// Stores the column `exclusions`. `candidates` must include everybody whose latest value is
/// outside the range. `<name>_people` must be up to date.
pub fn store(blocks: &Blocks, candidates: &[PersonId], tied: &[PersonId]) {
    let name = blocks.name;
    let outside = count_unusable(blocks, candidates, tied);
    queue::insert(name.required("queue"), blocks.id_type, tied);

    // Adding the column blocks readers, so leave that to the update unless it is needed now.
    if !layout::is_current(name) {
        if outside.is_none() {
            return;
        }
        layout::migrate(name);
        drift::recount(name);
    }
    let outside = outside.as_deref().unwrap_or("[]").as_bytes();
    blocks.execute(STORE, &[outside.into(), (tied.len() as i64).into()]);
}

fn count_unusable(blocks: &Blocks, candidates: &[PersonId], tied: &[PersonId]) -> Option<String> {
    let name = blocks.name;
    if candidates.is_empty() && tied.is_empty() {
        return None;
    }

    let source_id = name.source_id()?;
    let fitting = candidates
        .iter()
        .chain(tied)
        .filter(|id| source_id.fits(id));
    let arguments = [
        blocks.id_type.array(Some(fitting)),
        blocks.id_type.array(Some(tied)),
    ];
    let statement = fill_placeholder(OUTSIDE, "list", &source_id.list_type());
    let statement = range::with_any_value(name, &anonymous::exclude(name, &statement));

    let mut counted = None;
    name.read_many(|| collect_rows(&statement, &arguments, |row| counted = row.text(1)));
    counted
}
