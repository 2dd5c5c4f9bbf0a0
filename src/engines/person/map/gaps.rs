//! Lets exports and erasures ask whether the map has gaps, which are open questions.
//!
//! They cannot import the code that finds these: it builds on both, and needs the list of all
//! features. So the library registers it when it is loaded.

use super::link::Link;
use super::search::Person;
use crate::attachment::table::Table;
use pgrx::pg_sys::Oid;
use std::sync::OnceLock;

pub struct GapFinder {
    pub require_complete_export: fn(&Table, &Person, &[Link]),
    pub digest: fn(Oid) -> Option<String>,
}

static FINDER: OnceLock<GapFinder> = OnceLock::new();

pub fn register(finder: GapFinder) {
    FINDER.get_or_init(|| finder);
}

fn finder() -> &'static GapFinder {
    FINDER.get().expect("_PG_init registers the finder")
}

/// Raises 55000 if an answer could add rows to the export of `person`, which follows `links`.
pub fn require_complete_export(people: &Table, person: &Person, links: &[Link]) {
    (finder().require_complete_export)(people, person, links)
}

/// Returns a hash of the open questions, which changes with each answer, or `None` if there are none.
pub fn digest(people: Oid) -> Option<String> {
    (finder().digest)(people)
}
