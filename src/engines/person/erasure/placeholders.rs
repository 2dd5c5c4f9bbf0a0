//! Makes an erasure read an id that no person has or had like NULL.
//!
//! Without a foreign key, an application may set `comments.user_id = 0` before it deletes the user.
//! The comment would otherwise count as having been transferred to user 0.

use super::discovery::Discovery;
use super::logged_rows::PlaceholderTest;
use crate::engines::audit::log_copies::entries;
use crate::engines::audit::log_copies::queue;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::search;
use crate::engines::person::spec::Holds;
use std::collections::HashSet;
use std::rc::Rc;

/// Must run before `discovery` reads a history. `own_ids` are those of the people to erase.
pub fn read_as_null(discovery: &mut Discovery, key: &ColumnRef, own_ids: &[String]) {
    let test = test(discovery, key.clone(), own_ids);
    for link in discovery.links {
        if link.entry.holds == Holds::Person
            && link.action.is_none()
            && link.ended.is_none()
            && link.people == [key.table]
            && !link.is_key_of_people()
            && let Some(rows) = discovery.tables.get_mut(&link.table.name)
        {
            let indexes = rows.column_indexes(&link.columns()).into_iter();
            rows.loose_ids
                .extend(indexes.map(|index| (index, test.clone())));
        }
    }
}

/// An id was a person's if the table of people has it, its log has entries under it, or its erasure
/// is queued.
fn test(discovery: &Discovery, key: ColumnRef, own_ids: &[String]) -> Rc<PlaceholderTest> {
    let people = discovery
        .tables
        .values()
        .filter(|rows| rows.table.oid == key.table);
    let logs: Vec<_> = people.flat_map(|rows| rows.logs.clone()).collect();
    // Keep the other spellings of a `citext` or `char(n)` key too.
    let fold = |id: &String| id.trim_end().to_lowercase();
    let own: HashSet<_> = own_ids.iter().map(fold).collect();

    Rc::new(move |mut ids: HashSet<String>| {
        let list = |ids: &HashSet<String>| ids.iter().cloned().collect::<Vec<_>>();
        ids.retain(|id| !own.contains(&fold(id)));
        if !ids.is_empty() {
            ids = &ids - &search::existing_ids(&key, list(&ids));
        }
        if !ids.is_empty() {
            let mut known = queue::people::stored_ids(key.table, list(&ids));
            for logged in &logs {
                known.extend(entries::read(logged, &list(&ids)).into_keys());
            }
            ids = &ids - &HashSet::from_iter(known);
        }
        ids
    })
}
