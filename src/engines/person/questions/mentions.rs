//! Recognizes rows that only mention a person, as a board mentions its last poster. Such rows
//! outlive the person, and so do their audit log entries, including any copy of the person's name.
//! `status()` therefore offers to exclude copied columns from the log. It also asks about a name in
//! a `shared` row, if the column does not show whose name it is.

use crate::attachment::fix::FixStatement;
use crate::attachment::literal::text_array;
use crate::attachment::store;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::map;
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::column_names::is_named_like_copy;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::personal_columns::{self, ValueColumn};
use crate::engines::person::spec::{Holds, People};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{columns, quote_literal};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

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
        if link.is_direct() {
            !only_mentions(link)
        } else {
            link.parent.is_some() && link.case != LinkCase::Open
        }
    };

    let mut open: Vec<_> = links.iter().filter(is_root).collect();
    let mut tables = HashSet::new();
    while let Some(Link { table, .. }) = open.pop() {
        if tables.insert(table.oid) {
            open.extend(
                links
                    .iter()
                    .filter(|link| !link.is_direct() && link.is_child_of(table)),
            );
        }
    }
    tables
}

/// The audited columns of one table that seem to copy a person's values, such as
/// `last_poster_name`.
pub struct CopiedColumns {
    table: RelationName,
    columns: Vec<String>,
}

impl CopiedColumns {
    /// Finds audited columns such as `last_poster_name` beside `last_poster_id`. Returns `None` if
    /// all have an answer, or if the link cascades, because the row is then deleted with the person.
    pub fn beside(link: &Link) -> Option<CopiedColumns> {
        if link.action == Some(KeyAction::Cascade) {
            return None;
        }

        let names = columns::all(link.table.oid)
            .into_iter()
            .map(|column| column.name);
        let copies = names.filter(|name| {
            is_named_like_copy(name, &link.column.name) && !link.table.primary_key().contains(name)
        });
        CopiedColumns::unanswered(link, copies)
    }

    /// Finds audited columns such as `author_name` beside a `shared` key `user_id`. Ignores those in
    /// `look_alikes`, which have a question of their own.
    pub fn uncertain(link: &Link, look_alikes: &[Link]) -> Option<CopiedColumns> {
        // A cascade deletes the row with its person, but a mark of `deleted_if` does not.
        let is_marked = |people: &Oid| {
            store::read::<People>(*people).is_some_and(|people| people.deleted_if.is_some())
        };
        // The parent of an indirect link can outlive the person, as a shared post does.
        let is_deleted_with_person = link.is_direct()
            && link.action == Some(KeyAction::Cascade)
            && !link.people.iter().any(is_marked);
        if !link.entry.is_shared() || is_deleted_with_person {
            return None;
        }

        let mut columns = ValueColumn::all(&link.table);
        columns.retain(|column| {
            let own = ColumnRef::new(link.table.oid, &column.name);
            column.may_copy_name && look_alikes.iter().all(|alike| alike.column != own)
        });
        CopiedColumns::unanswered(link, columns.into_iter().map(|column| column.name))
    }

    fn unanswered(link: &Link, names: impl Iterator<Item = String>) -> Option<CopiedColumns> {
        let columns: Vec<_> = names
            .filter(|name| map::declared(link.table.oid, name).is_none())
            .filter(|name| {
                AuditedTable::of(link.table.oid).is_some_and(|table| table.records(name))
            })
            .collect();
        (!columns.is_empty()).then(|| CopiedColumns {
            table: link.table.name.clone(),
            columns,
        })
    }

    /// Finds the copies that no erasure removes, because the declared key beside them erases nothing,
    /// or names somebody who only acted on the row.
    pub fn never_erased(link: &Link) -> Option<CopiedColumns> {
        let is_answered = !link.is_default() && link.entry.holds != Holds::Nobody;
        if !is_answered
            || !link.is_direct()
            || link.is_key_of_people()
            || personal_columns::has_staying_rows(link)
        {
            return None;
        }
        CopiedColumns::beside(link)
    }

    pub fn names(&self) -> String {
        self.columns.join(", ")
    }

    /// Returns the calls of `declare_rows` that give each column the `answer`.
    pub fn call(&self, answer: &str) -> String {
        let table = quote_literal(&self.table.to_string());
        let call = |column: &String| {
            format!(
                "declare_rows({table}, {}, '{answer}')",
                quote_literal(column)
            )
        };
        let calls: Vec<_> = self.columns.iter().map(call).collect();
        calls.join(", community_core.")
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
