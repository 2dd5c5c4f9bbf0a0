//! Rows that only mention a person, as a board mentions its last poster. They outlive the person, and so do their audit
//! entries, including any copy of the person's name.

use super::form::from_values;
use crate::attachment::fix::{Action, Fix};
use crate::attachment::literal::text_array;
use crate::engines::audit::log_copies::Recorded;
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::Holds;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{columns, quote_literal};
use crate::text::secret::words;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, HashSet};

/// The last words of columns that copy something from a person's row.
const COPIED: &str = "name username nickname fullname firstname lastname surname displayname slug login handle email phone avatar";

/// Checks whether the link's own column references a person.
pub fn is_direct(link: &Link) -> bool {
    let parent = link.parent.as_ref();
    link.entry.holds == Holds::Person
        || parent.is_some_and(|parent| link.people.contains(&parent.table))
}

fn only_mentions(link: &Link) -> bool {
    !link.is_default()
        && !link.entry.exported
        && link.action != Some(KeyAction::Cascade)
        && link
            .table
            .column(&link.column.name)
            .is_some_and(|column| !column.not_null)
}

/// Returns the tables whose rows can be a person's: all on the map, except those that only mention people, and their children.
pub fn personal_tables(links: &[Link]) -> HashSet<Oid> {
    let is_root = |link: &&Link| {
        if is_direct(link) {
            !only_mentions(link)
        } else {
            link.parent.is_some() && link.case != LinkCase::Child
        }
    };
    let mut open: Vec<_> = links.iter().filter(is_root).collect();
    let mut tables = HashSet::new();
    while let Some(Link { table, .. }) = open.pop() {
        if tables.insert(table.oid) {
            open.extend(
                links
                    .iter()
                    .filter(|link| !is_direct(link) && link.is_child_of(table)),
            );
        }
    }
    tables
}

/// The audited columns that seem to copy values of the person whom a key references.
pub struct Copies {
    table: Name,
    columns: Vec<String>,
}

impl Copies {
    /// Finds columns such as `last_poster_name` beside `last_poster_id`.
    pub fn beside(link: &Link) -> Option<Copies> {
        if link.action == Some(KeyAction::Cascade) {
            return None;
        }
        let mut stem = words(&link.column.name);
        stem.pop_if(|last| last == "id");
        let is_copy = |name: &String| {
            let name = words(name);
            let rest = name.strip_prefix(&stem[..]).and_then(<[String]>::last);
            rest.is_some_and(|last| COPIED.split(' ').any(|word| word == last))
                || name == [stem.concat() + "name"]
        };
        let names = columns::all(link.table.oid)
            .into_iter()
            .map(|column| column.name);
        let columns: Vec<_> = names
            .filter(|name| {
                !stem.is_empty() && is_copy(name) && !link.table.primary_key().contains(name)
            })
            .filter(|name| Recorded::of(link.table.oid).is_some_and(|table| table.records(name)))
            .collect();
        (!columns.is_empty()).then(|| Copies {
            table: link.table.name.clone(),
            columns,
        })
    }

    pub fn exclusion(&self) -> Action {
        let qualified = |column| format!("{}.{column}", self.table.relation);
        let columns: Vec<_> = self.columns.iter().map(qualified).collect();
        Action::new(
            "if the rows only mention the user, a copied name outlives an erasure. \
             To keep it out of the log (an undo then cannot restore it)",
            format!(
                "SELECT community_core.audit_tables({}, {}, exclude => {})",
                text_array([&self.table.relation]),
                quote_literal(&self.table.schema),
                text_array(&columns)
            ),
        )
    }
}

/// Offers to exclude the copies beside several keys, with one statement for each schema.
pub fn exclusions(all: &[&Copies]) -> Vec<Fix> {
    if let [only] = all {
        return vec![Fix::Choice(only.exclusion())];
    }
    let mut by_schema = BTreeMap::<_, Vec<_>>::new();
    for Copies { table, columns } in all {
        let rows = columns
            .iter()
            .map(|column| [table.relation.clone(), column.clone()]);
        by_schema.entry(&table.schema).or_default().extend(rows);
    }
    let offer = |(schema, rows): (&String, Vec<_>)| {
        Fix::choice(
            "if a row only mentions a user, a copied name outlives an erasure. For these copies, \
             replace NULL with false to keep them out of the log (an undo then cannot restore them)",
            format!(
                "SELECT community_core.audit_tables(ARRAY[t], {}, exclude => ARRAY[t || '.' || c])\n\
                 {} AS copies (t, c, audited) WHERE NOT audited::bool",
                quote_literal(schema),
                from_values(&rows, ", NULL")
            ),
        )
    };
    by_schema.into_iter().map(offer).collect()
}
