//! Recognizes rows that only mention a person, as a board mentions its last poster. Such rows
//! outlive the person, and so do their audit log entries, including any copy of the person's name.
//! `status()` therefore offers to exclude copied columns from the log.
//!
//! A *link* is a column of the personal data map that references a person, directly
//! (`orders.user_id`) or through parent rows (`items.order_id`).

use crate::attachment::fix::FixStatement;
use crate::attachment::literal::text_array;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::map;
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::column_names::is_named_like_copy;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::personal_columns;
use crate::engines::person::spec::Holds;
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
        let columns: Vec<_> = names
            .filter(|name| {
                is_named_like_copy(name, &link.column.name)
                    && !link.table.primary_key().contains(name)
                    && map::declared(link.table.oid, name).is_none()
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

    /// Returns the call that answers `no` for the columns, so that the log retains them.
    pub fn call_that_keeps(&self) -> String {
        let table = quote_literal(&self.table.to_string());
        let call =
            |column: &String| format!("declare_rows({table}, {}, 'no')", quote_literal(column));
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
