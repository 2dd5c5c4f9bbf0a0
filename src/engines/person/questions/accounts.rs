//! Makes `status()` ask about undeclared foreign keys to `auth.users` (the *accounts*), such as
//! `orders.user_id`, and about children such as `items.order_id`.
//!
//! Without `declare_people('auth.users')`, the personal data map connects an application's tables
//! to the accounts only through declared links.

use super::survey::{Survey, SurveyedSchema};
use super::wording::Question;
use super::{paths, related};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::erasure::job;
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::Holds;
use crate::pg::catalog::constraints::KeyAction;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Returns the columns of `tables` that contain an account's id by a foreign key, but that no
/// export or erasure follows.
pub fn undeclared_keys(
    accounts: &Table,
    tables: &[Table],
    links: &[Link],
    keys: &ForeignKeys,
) -> Vec<Link> {
    let holders = keys.id_columns(ColumnRef::new(accounts.oid, "id"));
    let decided = links
        .iter()
        .filter(|link| link.case != LinkCase::OtherOwner);
    let mut known: HashSet<_> = decided.map(|link| &link.column).collect();

    let mut found = Vec::new();
    for table in tables {
        for key in keys.iter().filter(|key| key.child.table == table.oid) {
            if holders.contains(&key.child) && known.insert(&key.child) {
                let mut link =
                    Link::of_default(table.clone(), &key.child.name, Holds::Person, keys);
                link.entry.exported = false;
                found.push(link);
            }
        }
    }
    found
}

/// Returns the questions about the current user's tables. Asks about one of the `undeclared` keys
/// only if its table has an erasable audit log, or is an ancestor of a table that has one.
pub fn questions(accounts: &Table, undeclared: &[Link], schema: &SurveyedSchema) -> Vec<Question> {
    // After `declare_people('auth.users')`, `open_questions` already asks about the tables that
    // have the same owner as `auth.users`. Skip these here, to avoid duplicates.
    let surveyed_owner = defaults::key_of(accounts.oid).map(|_| accounts.owner);
    let mut tables: Vec<_> = schema.tables.iter().collect();
    tables.retain(|table| Some(table.owner) != surveyed_owner && table.is_owned_by_caller());
    let survey = Survey {
        schema,
        people: None,
        mapped: followed_links(accounts.oid, &tables, &schema.links),
        tables,
    };

    let mut questions = paths::unaudited_parents(&survey.mapped, accounts.oid);
    for link in &survey.mapped {
        questions.extend(paths::excluded_link(link, accounts.oid));
    }

    let relevant = audited_with_ancestors(&schema.keys);
    for link in undeclared {
        if relevant.contains(&link.table.oid) && survey.own(link.table.oid).is_some() {
            questions.push(Question::of_account_key(link, schema.engines));
        }
    }
    related::add_questions(&survey, &[], &mut questions);
    questions
}

/// Returns the tables audited with `erasable => true`, and all tables that they reference, directly
/// or indirectly. Foreign keys with ON DELETE SET NULL or SET DEFAULT are not followed.
fn audited_with_ancestors(keys: &ForeignKeys) -> HashSet<Oid> {
    let mut found = HashSet::new();
    let mut open = AuditedTable::tables();
    while let Some(table) = open.pop() {
        if found.insert(table) {
            let own = keys
                .iter()
                .filter(|key| key.child.table == table && key.action != KeyAction::Reset);
            open.extend(own.map(|key| key.parent.table));
        }
    }
    found
}

/// Returns the links in `tables` through which deleting an account erases its own rows and their
/// children. Omits links that also lead to another table of people, which has its own questions.
fn followed_links<'a>(accounts: Oid, tables: &[&Table], links: &'a [Link]) -> Vec<&'a Link> {
    let erasing = links.iter().filter(|link| {
        job::follows(link, None)
            && link.erasure_scope() != ErasureScope::Nothing
            && !link.is_acting()
            && link.people.iter().all(|people| *people == accounts)
            && tables.iter().any(|table| table.oid == link.table.oid)
    });

    let (mut open, mut children): (Vec<_>, Vec<_>) =
        erasing.partition(|link| link.entry.holds == Holds::Person);
    let mut followed = Vec::new();
    while let Some(link) = open.pop() {
        open.extend(children.extract_if(.., |child| child.is_child_of(&link.table)));
        followed.push(link);
    }
    followed
}
