//! Words the questions that `status()` and `doctor()` ask about the personal data map, such as
//! whether a letter belongs to its `sender_id`. Most offer columns for a line of the statement that
//! calls `declare_rows`. The rare others come with their own calls.

use super::line::{Offer, OfferKind};
use super::mentions::CopiedColumns;
use super::survey::is_party;
use super::unmet_conditions;
use crate::attachment::feature::Engine;
use crate::attachment::fix::{FixStatement, select};
use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::defaults::{self, Declared};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::polymorphic::type_condition;
use crate::engines::person::spec::{Entry, Holds};
use crate::pg::catalog::quote_literal;

const IS_OWN: &str = "if the rows are the person's";
const STAYS_SECRET: &str = "to keep each choice secret";
pub(super) const OTHERWISE: &str = "otherwise";

#[derive(Default)]
pub struct Question {
    pub text: String,
    pub(super) offers: Vec<Offer>,
    /// Alternative calls, each preceded by its condition, such as "if the rows are the person's".
    pub(super) choices: Vec<(&'static str, String)>,
    copies: Option<CopiedColumns>,
    /// The links that an answer could add to the export. The question blocks the export of a person
    /// if one of them finds a row of theirs.
    pub(super) candidates: Vec<Link>,
}

impl Question {
    pub(super) fn choice(text: String, choices: Vec<(&'static str, String)>) -> Question {
        Question {
            text,
            choices,
            ..Question::default()
        }
    }

    pub(super) fn offering(text: String, offers: Vec<Offer>) -> Question {
        Question {
            text,
            offers,
            ..Question::default()
        }
    }

    /// Returns a sentence that needs no answer, and is only listed in `personal_data_left_out`.
    pub(super) fn remark(text: String) -> Question {
        Question::choice(text, Vec::new())
    }

    pub(super) fn blocking(self, candidates: impl IntoIterator<Item = Link>) -> Question {
        Question {
            candidates: candidates.into_iter().collect(),
            ..self
        }
    }

    pub(super) fn is_remark(&self) -> bool {
        self.offers.is_empty() && self.choices.is_empty()
    }

    pub(super) fn calls(&self) -> impl Iterator<Item = FixStatement> {
        self.choices
            .iter()
            .map(|(case, call)| FixStatement::new(case, select(call)))
    }

    /// Returns the call that keeps a column such as `last_poster_name` out of the log.
    pub(super) fn exclusion(&self) -> Option<FixStatement> {
        self.copies.as_ref().map(CopiedColumns::exclusion)
    }

    pub(super) fn of_key(link: &Link, doubt: &str, kind: OfferKind, note: &str) -> Question {
        Question {
            copies: CopiedColumns::beside(link),
            candidates: vec![link.clone()],
            ..Question::offering(about(link, doubt), vec![Offer::of_key(link, kind, note)])
        }
    }

    /// Returns the question about an undeclared foreign key to `auth.users`, which the map ignores.
    /// A key like `updated_by` has one only if it is NOT NULL, or the row copies the person's name.
    pub(super) fn of_account_key(link: &Link, engines: &[&'static Engine]) -> Question {
        let doubt = "refers to an account, but is not declared";
        if is_hidden_from_person(link, engines) {
            Question::choice(about(link, doubt), vec![(STAYS_SECRET, link.call(false))])
        } else if link.is_acting() && link.is_nullable && CopiedColumns::beside(link).is_none() {
            Question::remark(about(
                link,
                "names a person who may only have acted on the row",
            ))
        } else {
            Question::of_key(link, doubt, OfferKind::Account, "")
        }
    }

    /// Returns the question about a key to people that has no answer, or whose declaration seems to
    /// be a mistake or incomplete. `note` is for its line.
    pub(super) fn of_link(
        link: &Link,
        note: &str,
        engines: &[&'static Engine],
    ) -> Option<Question> {
        if link.may_hold_values() && !link.entry.confirmed {
            let doubt = "is declared as a person's id, but does not look like one";
            let repetition = link.call(link.entry.exported);
            let calls = vec![
                ("if it holds ids, repeat your call", repetition),
                (OTHERWISE, undeclare_call(link)),
            ];
            return Some(Question::choice(about(link, doubt), calls));
        }

        if let Some(copies) = CopiedColumns::never_erased(link) {
            let doubt = format!(
                "has copies of its person's values that no erasure removes: {}",
                copies.names()
            );
            let calls = vec![("to retain the copies in the log", copies.call("no"))];
            return Some(Question {
                copies: Some(copies),
                ..Question::choice(about(link, &doubt), calls)
            });
        }

        let doubt = match link.case {
            LinkCase::Open if is_party(link) => "references a person, and has no answer",
            LinkCase::WithinPeople => "references another person, and is not followed",
            _ => return None,
        };
        Some(
            if link.case == LinkCase::WithinPeople || is_hidden_from_person(link, engines) {
                Question::remark(about(link, doubt))
            } else {
                Question::of_key(link, doubt, OfferKind::Party, note)
            },
        )
    }

    /// Returns the question whether a column such as `author_name` has the name of a `shared` row's
    /// person.
    pub(super) fn of_uncertain_copy(link: &Link, look_alikes: &[Link]) -> Option<Question> {
        let copies = CopiedColumns::uncertain(link, look_alikes)?;
        let doubt = format!(
            "is beside columns that may copy its person's name: {}",
            copies.names()
        );
        let calls = vec![
            (
                "if they do, to erase their former values",
                copies.call("personal"),
            ),
            (OTHERWISE, copies.call("no")),
        ];
        Some(Question::choice(about(link, &doubt), calls))
    }

    /// Returns the question whether a column without a foreign key, but with a name like `user_id`,
    /// contains ids of `people`.
    pub(super) fn of_look_alike(
        mut link: Link,
        people: &Declared,
        keys: &ForeignKeys,
        engines: &[&'static Engine],
    ) -> Question {
        let doubt = "looks like a person's id";
        if link.table.oid == people.table.oid {
            return Question::remark(about(&link, doubt));
        }

        let declared = defaults::declared();
        let leads_to_people = |link: &mut Link| {
            defaults::assign_people(std::slice::from_mut(link), &declared, keys);
            link.leads_to(Some(people.table.oid))
        };
        let is_hidden = is_hidden_from_person(&link, engines);
        if !is_hidden && leads_to_people(&mut link) {
            return Question::of_key(&link, doubt, OfferKind::Party, "no foreign key");
        }

        // `declare_rows` could not tell which of several tables of people the column references.
        link.entry.condition = type_condition(&link.table, &link.column.name, &[people.table.oid]);
        let mut calls = if is_hidden {
            vec![(STAYS_SECRET, link.call(false))]
        } else if leads_to_people(&mut link) {
            vec![(IS_OWN, link.call(true))]
        } else {
            calls_for_each_table(&link, &declared)
        };
        calls.push((OTHERWISE, dismissal(&link.table, &link.column.name)));
        Question::choice(about(&link, doubt), calls).blocking((!is_hidden).then_some(link))
    }

    /// Returns the question which table of people a declared column references, if it has no
    /// foreign key and several tables fit. Until the answer, nothing is exported or erased.
    pub(super) fn of_ambiguous_id(link: &Link, declared: &[Declared]) -> Question {
        let doubt = "has no foreign key, and fits several tables of people";
        let mut calls = calls_for_each_table(link, declared);
        calls.push((OTHERWISE, dismissal(&link.table, &link.column.name)));
        Question::choice(about(link, doubt), calls)
            .blocking(link.entry.exported.then(|| link.clone()))
    }
}

fn calls_for_each_table(link: &Link, declared: &[Declared]) -> Vec<(&'static str, String)> {
    let tables = defaults::candidates(link, declared).into_iter();
    let case = "if it has the ids of this table";
    tables
        .map(|people| (case, call_for_people(link, &people.table)))
        .collect()
}

/// Returns the call which declares that a column without a foreign key references `people`. If the
/// column is declared already, a second call restores the other settings, such as `exported`.
fn call_for_people(link: &Link, people: &Table) -> String {
    let call = parent_call(&link.table, &link.column.name, people);
    if link.is_default() {
        return call;
    }

    let condition = (link.entry.condition.clone())
        .or_else(|| type_condition(&link.table, &link.column.name, &[people.oid]))
        .unwrap_or("true".to_owned());
    let entry = Entry {
        holds: Holds::Parent,
        ..link.entry.clone()
    };
    let settings = unmet_conditions::calls(&link.table, &entry, condition);
    format!("{call}; {settings}")
}

pub(super) fn about(link: &Link, doubt: &str) -> String {
    format!("{}.{} {doubt}", link.table.name, link.column.name)
}

pub(super) fn holds_call(table: &Table, column: &str, holds: &str) -> String {
    format!(
        "declare_personal_data({}, {}, holds => '{holds}')",
        table.literal(),
        quote_literal(column)
    )
}

pub fn parent_call(table: &Table, column: &str, parent: &Table) -> String {
    format!(
        "declare_parent({}, {}, {})",
        table.literal(),
        quote_literal(column),
        parent.literal()
    )
}

pub(super) fn undeclare_call(link: &Link) -> String {
    format!(
        "undeclare_personal_data({}, {})",
        link.table.literal(),
        quote_literal(&link.column.name)
    )
}

/// Returns the call which declares that a column leads to no person.
pub fn dismissal(table: &Table, column: &str) -> String {
    let column = quote_literal(column);
    format!("declare_rows({}, {column}, 'no')", table.literal())
}

/// Returns `Nobody`, except for the first primary key column, where that would make the map ignore
/// the whole table.
pub fn holds_of_dismissal(table: &Table, column: &str) -> Holds {
    match table.primary_key().first() {
        Some(first) if first == column => Holds::Copy,
        _ => Holds::Nobody,
    }
}

/// Checks whether the person in the link's column must not learn of the row. For example, Bob's
/// export must not reveal that Ann has chosen him in a mutual choice (a double opt-in match).
pub fn is_hidden_from_person(link: &Link, engines: &[&'static Engine]) -> bool {
    let (attachments, _) = store::group(engines, trigger::on(&[link.table.oid]));
    attachments
        .iter()
        .any(|one| one.spec.hides_rows_from(&link.column.name))
}
