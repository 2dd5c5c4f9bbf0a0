//! Remembers erased people in `community_state.erasure`, because applications delete the rest of their rows later.

use super::job::Found;
use super::map::as_modules_owner;
use super::search::Value;
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::pg::catalog::{self, Required, written};
use pgrx::datum::TimestampWithTimeZone;
use pgrx::pg_sys::Oid;

pub struct Note {
    pub people: Oid,
    pub id: String,
    pub row_stays: bool,
    pub parents: Found,
    /// Keys that belong to one of several people who were deleted together.
    pub shared: Found,
    /// The time from which the next search reads entries.
    pub since: TimestampWithTimeZone,
}

/// A table is stored by its name, which survives a dump.
type Stored = Vec<(String, String, Vec<Value>)>;

const READ: &str = "
SELECT people::oid, id, row_stays, parents::text, coalesce(searched_at, erased_at) - interval '1 day', shared::text
FROM community_state.erasure WHERE $1::oid IS NULL OR (people::oid, id) = ($1, $2) ORDER BY 1, 5";

const WRITE: &str = "
INSERT INTO community_state.erasure AS e (people, id, row_stays, parents, shared) VALUES ($1::regclass, $2, $3, $4::jsonb, $5::jsonb)
ON CONFLICT (people, id) DO UPDATE SET row_stays = $3, erased_at = now(), searched_at = NULL, shared = e.shared || $5::jsonb,
    parents = (SELECT coalesce(jsonb_agg(DISTINCT part), '[]') FROM jsonb_array_elements(e.parents || $4::jsonb) part)";

const IS_DUE: &str = "
SELECT true FROM community_state.erasure WHERE searched_at IS NULL OR searched_at < now() - interval '1 day' LIMIT 1";

const SEARCHED: &str = "
WITH ended AS (DELETE FROM community_state.erasure
               WHERE people::oid = $1 AND id = ANY ($2) AND erased_at < now() - interval '30 days' RETURNING id)
UPDATE community_state.erasure SET searched_at = now() WHERE people::oid = $1 AND id = ANY ($2) AND id NOT IN (TABLE ended)";

/// The table is missing before ALTER EXTENSION UPDATE, and in a restored dump of an earlier release.
fn exists() -> bool {
    crate::state::has("erasure")
}

pub fn is_due() -> bool {
    exists() && !as_modules_owner(|| catalog::values::<bool>(IS_DUE, &[])).is_empty()
}

/// Notes people of one table, each with the keys of their parent rows. The first note also gets the `shared` keys.
pub fn write(people: Oid, persons: Vec<(String, Found)>, mut shared: Found, row_stays: bool) {
    if !exists() {
        return;
    }
    as_modules_owner(|| {
        for (id, parents) in persons {
            let [parents, shared] = [parents, std::mem::take(&mut shared)].map(to_text);
            written::<bool>(
                WRITE,
                &[
                    people.into(),
                    id.into(),
                    row_stays.into(),
                    parents.into(),
                    shared.into(),
                ],
            );
        }
    });
}

fn to_text(mut found: Found) -> String {
    found.retain(|(_, values)| !values.is_empty());
    let named =
        |((table, column), values)| Some((Table::of(table)?.name.to_string(), column, values));
    argument::write(&Stored::from_iter(found.into_iter().filter_map(named)))
}

fn from_text(text: &str) -> Found {
    let stored: Stored = serde_json::from_str(text).unwrap_or_default();
    let found = |(table, column, values): (String, _, _)| {
        Some(((Table::parse(&table)?.oid, column), values))
    };
    stored.into_iter().filter_map(found).collect()
}

/// Returns the note of one person, or all notes by table, the earliest first.
pub fn read(person: Option<(Oid, &str)>) -> Vec<Note> {
    if !exists() {
        return Vec::new();
    }
    let (people, id) = person.unzip();
    as_modules_owner(|| {
        catalog::rows(READ, &[people.into(), id.into()], |row| {
            Ok(Note {
                people: row.required(1)?,
                id: row.required(2)?,
                row_stays: row.required(3)?,
                parents: from_text(&row.required::<String>(4)?),
                shared: from_text(&row.required::<String>(6)?),
                since: row.required(5)?,
            })
        })
    })
}

/// Records a finished search, which ends the notes that are older than 30 days.
pub fn finish(people: Oid, ids: Vec<String>) {
    as_modules_owner(|| written::<bool>(SEARCHED, &[people.into(), ids.into()]));
}

pub fn forget(people: Oid, ids: Vec<String>) {
    let delete = "DELETE FROM community_state.erasure WHERE people::oid = $1 AND id = ANY ($2)";
    as_modules_owner(|| written::<bool>(delete, &[people.into(), ids.into()]));
}
