//! Recognizes rows that only mention a person, as a board mentions its last poster. Such rows
//! outlive the person, and so do their audit log entries, including any copy of the person's name.
//! `status()` therefore offers to exclude copied columns from the log.
//!
//! A *link* is a column of the personal data map that references a person, directly
//! (`orders.user_id`) or through parent rows (`items.order_id`).

use crate::attachment::fix::FixStatement;
use crate::attachment::literal::text_array;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::Holds;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{columns, quote_literal};
use crate::text::secret::words;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// The last words of column names that suggest a copy from a person's row, as in
/// `last_poster_email`.
const COPIED: &str = "name username nickname fullname firstname lastname surname displayname slug login handle email phone avatar";

/// Checks whether the link contains a person's id, or its parent is the table of people itself, as
/// for a foreign key to `users.name`.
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

/// Returns the mapped tables whose rows can belong to a person. A key to people that is nullable,
/// does not cascade and is declared with `exported => false` is a mere mention. Tables with only
/// such links are omitted, and so are their undeclared children.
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

/// Checks whether `column` is named like a value of the person whom the column `key` references, as
/// `last_poster_name` is for `last_poster_id`.
fn is_named_like_copy(column: &str, key: &str) -> bool {
    let is_copied = |word: &str| COPIED.split(' ').any(|copied| copied == word);
    let name = words(column);
    let mut stem = words(key);
    stem.pop_if(|last| ["id", "uid", "uuid"].contains(&last.as_str()));
    let Some((noun, role)) = stem.split_last() else {
        return false;
    };

    // For the key `last_post_user_id`, `role` is `last_post` and `noun` is `user`. Examine the
    // words of the column's name that follow `last_post`.
    match name.strip_prefix(role) {
        // `last_post_user_display_name` is a copy for the key `last_post_user_id`: it repeats
        // `user`, and ends in a word of `COPIED`.
        Some([first, .., last]) if first == noun => is_copied(last),
        // For the key `last_post_user_id`, `last_post_email` is a copy, but `last_post_name` and
        // `last_post_slug` describe the post.
        Some([word]) if !role.is_empty() && noun.starts_with("user") && is_copied(word) => {
            word != "name" && word != "slug"
        }
        // Ignore word boundaries, so that `last_post_useremail` and `lastpostusername` count as
        // copies for the key `last_post_user_id`.
        _ => name
            .concat()
            .strip_prefix(&stem.concat())
            .is_some_and(is_copied),
    }
}

/// The audited columns of one table that seem to copy a person's values, such as
/// `last_poster_name`.
pub struct CopiedColumns {
    table: RelationName,
    columns: Vec<String>,
}

impl CopiedColumns {
    /// Finds audited columns such as `last_poster_name` beside `last_poster_id`. Returns `None` if
    /// there are none, or if the link cascades, because the row is then deleted with the person.
    pub fn beside(link: &Link) -> Option<CopiedColumns> {
        if link.action == Some(KeyAction::Cascade) {
            return None;
        }

        let names = columns::all(link.table.oid)
            .into_iter()
            .map(|column| column.name);
        let columns: Vec<_> = names
            .filter(|name| {
                is_named_like_copy(name, &link.column.name)
                    && !link.table.primary_key().contains(name)
            })
            .filter(|name| {
                AuditedTable::of(link.table.oid).is_some_and(|table| table.records(name))
            })
            .collect();
        (!columns.is_empty()).then(|| CopiedColumns {
            table: link.table.name.clone(),
            columns,
        })
    }

    pub fn exclusion(&self) -> FixStatement {
        let qualified = |column| format!("{}.{column}", self.table.relation);
        let columns: Vec<_> = self.columns.iter().map(qualified).collect();
        FixStatement::new(
            "if the rows only mention the user, a copied name outlives an erasure. \
             Do not accept this for the user's own rows, which are erased anyway. \
             To keep the copy out of the log (an undo then cannot restore it)",
            format!(
                "SELECT community_core.audit_tables({}, {}, exclude => {})",
                text_array([&self.table.relation]),
                quote_literal(&self.table.schema),
                text_array(&columns)
            ),
        )
    }
}
