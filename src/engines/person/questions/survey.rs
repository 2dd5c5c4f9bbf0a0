//! The part of the personal data map that the questions about one table of people are based on.

use crate::attachment::feature::Engine;
use crate::attachment::table::Table;
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// What is known about the whole database, for all tables of people.
pub struct SurveyedSchema<'a> {
    pub engines: &'a [&'static Engine],
    pub links: Vec<Link>,
    pub keys: ForeignKeys,
    /// The application's tables, of any owner, ordered by name.
    pub tables: Vec<Table>,
    /// The columns that may identify a person, but are not on the map: those without a foreign key
    /// that are named like `user_id`, and undeclared keys to `auth.users`.
    pub unmapped: Vec<Link>,
    /// The mapped tables whose rows can belong to a person. This excludes a table such as `boards`
    /// if its only link, `last_poster_id`, is declared to merely mention a person.
    pub personal: HashSet<Oid>,
}

impl SurveyedSchema<'_> {
    /// Checks whether a table has a key to people, other than one like `updated_by`. Its rows then
    /// do not belong to their parent's owner, as a comment does not belong to the post's author.
    pub fn has_party(&self, table: Oid) -> bool {
        let mut links = self.links.iter().chain(&self.unmapped);
        links.any(|link| link.table.oid == table && is_party(link) && !link.is_acting())
    }
}

/// Checks whether the link identifies a person: directly, or as a key such as `posts.login_id` to a
/// table with one row per person.
pub fn is_party(link: &Link) -> bool {
    link.is_direct() && !link.is_typed() || link.case == LinkCase::Open && link.is_one_of_several
}

pub struct Survey<'a> {
    pub schema: &'a SurveyedSchema<'a>,
    /// The table of `declare_people`, or `None` for the accounts in `auth.users`.
    pub people: Option<Oid>,
    /// The tables to ask about.
    pub tables: Vec<&'a Table>,
    /// The links that lead to these people.
    pub mapped: Vec<&'a Link>,
}

impl<'a> Survey<'a> {
    /// Returns the table if questions may be asked about it.
    pub fn own(&self, table: Oid) -> Option<&'a Table> {
        self.tables.iter().copied().find(|one| one.oid == table)
    }

    pub fn links_of(&self, table: Oid) -> impl Iterator<Item = &'a Link> {
        let links = self.mapped.iter().copied();
        links.filter(move |link| link.table.oid == table)
    }

    /// Returns the links of `table` that identify its rows' owner and may erase log entries, such as
    /// `user_id`, but not `updated_by`.
    pub fn owning(&self, table: Oid) -> impl Iterator<Item = &'a Link> {
        let is_personal = self.schema.personal.contains(&table);
        self.links_of(table).filter(move |link| {
            let may_erase =
                link.case == LinkCase::Open || link.erasure_scope() != ErasureScope::Nothing;
            is_personal && !link.is_acting() && may_erase
        })
    }

    /// Returns the tables whose rows an export finds. A child that is declared as exported does not
    /// count while its parent is not exported.
    pub fn exported_tables(&self) -> HashSet<Oid> {
        let exporting = self.mapped.iter().filter(|link| link.entry.exported);
        let (mut open, mut children): (Vec<&Link>, Vec<&Link>) =
            exporting.partition(|link| link.is_direct());

        let mut tables = HashSet::new();
        while let Some(link) = open.pop() {
            tables.insert(link.table.oid);
            open.extend(children.extract_if(.., |child| child.is_child_of(&link.table)));
        }
        tables
    }
}
