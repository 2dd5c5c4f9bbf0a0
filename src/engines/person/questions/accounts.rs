//! Makes `status()` ask about undeclared foreign keys to `auth.users` (the *accounts*), such as
//! `orders.user_id`. Once that column is declared, it asks about children such as `items.order_id`.
//!
//! Without `declare_people('auth.users')`, the personal data map connects an application's tables
//! to the accounts only through declared columns, which are called *links*.

use super::wording::{
    IS_CHILD, OTHERWISE, Question, about, dismissal, exports_plainly, is_first_in_primary_key,
};
use super::{form, mentions, paths};
use crate::attachment::feature::Engine;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::erasure::job;
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::{Link, Withheld};
use crate::engines::person::spec::Holds;
use crate::pg::catalog::{self, constraints::KeyAction};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Returns the questions about those `tables` that the current user owns, and that have an erasable
/// audit log or are ancestors of a table that has one.
pub fn questions(
    accounts: &Table,
    mut tables: Vec<Table>,
    links: &[Link],
    keys: &ForeignKeys,
    engines: &[&'static Engine],
) -> Vec<Question> {
    // After `declare_people('auth.users')`, `open_questions` already asks about the tables that
    // have the same owner as `auth.users`. Skip these here, to avoid duplicates.
    let surveyed_owner = defaults::key_of(accounts.oid).map(|_| accounts.owner);
    let relevant = audited_with_ancestors(keys);
    tables.retain(|table| {
        relevant.contains(&table.oid)
            && Some(table.owner) != surveyed_owner
            && catalog::has_privileges_of(catalog::current_user(), table.owner)
    });

    let followed = followed_links(accounts.oid, &tables, links);
    let personal = mentions::personal_tables(links);
    let holders = keys.id_columns(ColumnRef::new(accounts.oid, "id"));
    let decided = links
        .iter()
        .filter(|link| link.withheld != Some(Withheld::OtherOwner));
    let mut known = HashSet::<&ColumnRef>::from_iter(decided.map(|link| &link.column));

    let mut questions = paths::unaudited_parents(&followed, accounts.oid);
    questions.extend(
        followed
            .iter()
            .filter_map(|link| paths::excluded_link(link, accounts.oid)),
    );

    for table in &tables {
        let case = match holders.iter().filter(|one| one.table == table.oid).count() {
            1 => LinkCase::LoneKey,
            _ => LinkCase::OneOfSeveral,
        };

        for key in keys.iter().filter(|key| key.child.table == table.oid) {
            let parent = followed
                .iter()
                .find(|link| link.table.oid == key.parent.table && !link.is_owned());
            if holders.contains(&key.child) && known.insert(&key.child) {
                let mut link =
                    Link::of_default(table.clone(), &key.child.name, Holds::Person, keys);
                link.case = case.with_name(&key.child.name, link.action);
                questions.push(Question::of_account_key(&link, engines));
            } else if let Some(Link { table: parent, .. }) = parent
                && personal.contains(&parent.oid)
                && parent.oid != table.oid
                && parent.owner == table.owner
                && key.action != KeyAction::Reset
                && !key.is_temporal
                && keys.represents_key(key)
                && known.insert(&key.child)
            {
                let link = Link::of_default(table.clone(), &key.child.name, Holds::Parent, keys);
                let doubt = format!("refers to an account's row of {}", parent.name);
                let calls = vec![
                    (IS_CHILD, link.call(true)),
                    (OTHERWISE, dismissal(table, &key.child.name)),
                ];
                let fits =
                    exports_plainly(&link) && !is_first_in_primary_key(table, &key.child.name);
                let question = Question::choice(about(&link, &doubt), calls);
                questions.push(question.in_form(
                    fits.then_some(&form::CHILD_OF_ACCOUNT),
                    table,
                    &key.child.name,
                ));
            }
        }
    }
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
fn followed_links<'a>(accounts: Oid, tables: &[Table], links: &'a [Link]) -> Vec<&'a Link> {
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
