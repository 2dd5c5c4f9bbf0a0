//! Words the questions that `status()` and `doctor()` ask about the personal data map, such as
//! whether a letter belongs to its `sender_id`. Each comes with the SQL calls that answer it. A
//! *link* is a column that leads to a person, whose export and audit log erasure follow it.
//!
//! The hint of `status()` is valid SQL. Running it unchanged only confirms the defaults of the
//! current map, because all other calls are commented out.

use super::form::{self, Form};
use super::mentions::CopiedColumns;
use crate::attachment::feature::Engine;
use crate::attachment::fix::{Fix, FixStatement, select};
use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::column_names::{is_type_of, models_of, only_acts};
use crate::engines::person::map::defaults::{self, Declared};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::former;
use crate::engines::person::map::link::{Link, Withheld};
use crate::engines::person::spec::{Holds, Role};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{columns, quote_ident, quote_literal};

const IS_OWN: &str = "if the rows are the person's";
const ONLY_MENTIONS: &str = "if the rows only mention the person";
pub(super) const IS_CHILD: &str = "if the rows belong to that parent";
pub(super) const OTHERWISE: &str = "otherwise";

/// Which declaration preserves the current behaviour of a key like `updated_by`: `stays => true`,
/// which erases nothing, or only `exported => false`.
enum ActorDefault {
    KeepEntries,
    NoExport,
}

#[derive(Default)]
pub struct Question {
    pub text: String,
    /// A call that ends the question by declaring what already happens. It is not commented out.
    pub(super) confirming_call: Option<String>,
    /// Alternative calls, each preceded by its condition, such as "if the rows are the person's".
    choices: Vec<(&'static str, String)>,
    /// The question is about a key to people, and not about a child table. `doctor()` asks these
    /// first, because their answers determine which other questions remain.
    pub(super) is_direct: bool,
    /// The template with which `doctor()` combines similar questions into one statement, and this
    /// question's table and column. `None` if the question is printed separately.
    pub(super) form: Option<(&'static Form, [String; 2])>,
    pub(super) copies: Option<CopiedColumns>,
}

impl Question {
    pub(super) fn choice(text: String, choices: Vec<(&'static str, String)>) -> Question {
        Question {
            text,
            choices,
            ..Question::default()
        }
    }

    pub(super) fn in_form(
        mut self,
        form: Option<&'static Form>,
        table: &Table,
        column: &str,
    ) -> Question {
        self.form = form.map(|form| (form, [table.name.to_string(), column.to_owned()]));
        self
    }

    fn direct(mut self, link: &Link, form: Option<&'static Form>) -> Question {
        self.is_direct = true;
        self.copies = CopiedColumns::beside(link);
        let form = match link.entry.holds {
            Holds::Person => form,
            _ if form == Some(&form::OWNER) => Some(&form::INDIRECT_OWNER),
            _ => None,
        };
        self.in_form(form, &link.table, &link.column.name)
    }

    pub(super) fn answers(&self) -> impl Iterator<Item = FixStatement> {
        self.choices
            .iter()
            .map(|(case, call)| FixStatement::new(case, select(call)))
    }

    /// Returns the question about a key like `updated_by`, whose person may only have acted on the
    /// row. If it is the table's only key to people, it also offers to declare that person the
    /// owner.
    fn of_actor(link: &Link, default: ActorDefault, engines: &[&'static Engine]) -> Question {
        let (confirming_call, confirmation, decision) = match default {
            ActorDefault::KeepEntries => (
                link.call_that_keeps(),
                &form::EDITOR,
                &form::OWNER_OR_EDITOR,
            ),
            ActorDefault::NoExport => (link.call(false), &form::MENTION, &form::OWNER),
        };
        let mut question = Question {
            text: about(link, "names a person who may only have acted on the row"),
            confirming_call: Some(confirming_call),
            ..Question::default()
        };

        if link.case != LinkCase::LoneActor || is_hidden_from_person(link, engines) {
            return question.direct(link, Some(confirmation));
        }
        question.choices = vec![("if the rows are the person's after all", link.call(true))];
        question.direct(link, exports_plainly(link).then_some(decision))
    }

    /// Returns the question about an undeclared foreign key to `auth.users`, which the map ignores:
    /// does the account own the row, is it only mentioned, or neither?
    pub(super) fn of_account_key(link: &Link, engines: &[&'static Engine]) -> Question {
        if link.case.is_actor() {
            return Question::of_actor(link, ActorDefault::KeepEntries, engines);
        }
        let mut calls = vec![
            (ONLY_MENTIONS, link.call(false)),
            (OTHERWISE, dismissal(&link.table, &link.column.name)),
        ];
        if !is_hidden_from_person(link, engines) {
            calls.insert(0, (IS_OWN, link.call(true)));
        }
        Question::choice(
            about(link, "refers to an account, but is not declared"),
            calls,
        )
        .direct(link, undeclared_id_form(link, engines))
    }

    /// Returns a question if it is doubtful that a link's rows belong to its person, or may be
    /// exported. Returns `None` for a clear case, such as a lone `orders.user_id` that cascades.
    pub(super) fn of_link(link: &Link, engines: &[&'static Engine]) -> Option<Question> {
        let doubt = match link.withheld {
            _ if link.may_hold_values() && !link.entry.confirmed => {
                let undeclare = format!(
                    "undeclare_personal_data({}, {})",
                    link.table.literal(),
                    quote_literal(&link.column.name)
                );
                let calls = vec![
                    (
                        "if it holds ids, repeat your call",
                        link.call(link.entry.exported),
                    ),
                    (OTHERWISE, undeclare),
                ];
                return Some(
                    Question::choice(
                        about(
                            link,
                            "is declared as a person's id, but does not look like one",
                        ),
                        calls,
                    )
                    .direct(link, None),
                );
            }
            Some(Withheld::Acting) => {
                let keeps = link.erasure_scope() == ErasureScope::Nothing
                    && link.action != Some(KeyAction::Reset);
                let default = if keeps {
                    ActorDefault::KeepEntries
                } else {
                    ActorDefault::NoExport
                };
                return Some(Question::of_actor(link, default, engines));
            }
            Some(Withheld::Several) => "names one of several parties",
            Some(Withheld::Secret) => {
                "is left out of the export, because the table seems to hold secrets"
            }
            None if link.case == LinkCase::LoneCreator => {
                "may name a person who only entered the row"
            }
            None if link.is_default() && link.is_nullable && link.can_outlive() => {
                "has rows that can outlive the person"
            }
            _ => return None,
        };

        let case = match link.withheld {
            Some(Withheld::Secret) => "if no exported column is secret",
            _ => IS_OWN,
        };
        if is_hidden_from_person(link, engines) {
            let calls = vec![("to keep each choice secret", link.call(false))];
            return Some(
                Question::choice(about(link, doubt), calls).direct(link, Some(&form::MENTION)),
            );
        }

        let calls = vec![(case, link.call(true)), (OTHERWISE, link.call(false))];
        let form = match link.withheld {
            _ if !exports_plainly(link) => None,
            Some(Withheld::Secret) if link.entry.holds == Holds::Person => {
                Some(&form::SECRET_TABLE)
            }
            Some(Withheld::Secret) => None,
            _ => Some(&form::OWNER),
        };
        Some(Question::choice(about(link, doubt), calls).direct(link, form))
    }

    /// Returns the question whether a column without a foreign key, but with a name like `user_id`,
    /// contains ids of `people`.
    pub(super) fn of_look_alike(
        mut link: Link,
        people: &Declared,
        keys: &ForeignKeys,
        engines: &[&'static Engine],
    ) -> Question {
        let text = about(&link, "looks like a person's id");
        // If `approved_by` has lost its foreign key, erasures may still follow it in older log
        // entries. `stays => true` would stop that, so the owner must decide instead.
        if only_acts(&link.column.name) && !former::still_erases(&link) {
            let question = Question {
                text,
                confirming_call: Some(link.call_that_keeps()),
                ..Question::default()
            };
            return question.direct(&link, Some(&form::EDITOR));
        }

        let dismissal = (OTHERWISE, dismissal(&link.table, &link.column.name));
        if let Some(kind) = type_column(&link.table, &link.column.name) {
            let tests: Vec<_> = models_of(&people.table.name.relation)
                .iter()
                .map(|model| format!("{} = {}", quote_ident(&kind), quote_literal(model)))
                .collect();
            link.entry.condition = Some(tests.join(" OR "));
        }
        defaults::assign_people(std::slice::from_mut(&mut link), &defaults::declared(), keys);

        let mut form = None;
        let mut calls = if link.leads_to(Some(people.table.oid)) {
            form = undeclared_id_form(&link, engines);
            vec![(IS_OWN, link.call(true)), (ONLY_MENTIONS, link.call(false))]
        } else {
            vec![(
                IS_OWN,
                parent_call(&link.table, &link.column.name, &people.table),
            )]
        };
        calls.retain(|(case, _)| *case != IS_OWN || !is_hidden_from_person(&link, engines));
        calls.push(dismissal);
        Question::choice(text, calls).direct(&link, form)
    }
}

/// Returns the statements for the hint of `status()`. Calls that confirm the current behaviour are
/// ready to run, and all other answers are offered as commented-out alternatives.
pub fn fixes(questions: &[Question]) -> Vec<Fix> {
    let mut fixes = Vec::new();
    for question in questions {
        if let Some(call) = &question.confirming_call {
            fixes.push(Fix::repair("to confirm the default", select(call)));
        }
        let exclusion = question.copies.as_ref().map(CopiedColumns::exclusion);
        let answers: Vec<_> = question.answers().chain(exclusion).collect();
        if !answers.is_empty() {
            fixes.push(Fix::Question(question.text.clone(), answers));
        }
    }
    fixes
}

/// Checks that declaring the link as exported needs neither `exclude` nor `condition`. The
/// statement with which `doctor()` declares many columns at once cannot pass these arguments.
pub(super) fn exports_plainly(link: &Link) -> bool {
    link.entry.condition.is_none() && link.entry.columns_with(Role::Excluded).is_empty()
}

fn undeclared_id_form(link: &Link, engines: &[&'static Engine]) -> Option<&'static Form> {
    let fits = exports_plainly(link)
        && !is_first_in_primary_key(&link.table, &link.column.name)
        && !is_hidden_from_person(link, engines);
    fits.then_some(&form::UNDECLARED_ID)
}

pub(super) fn is_first_in_primary_key(table: &Table, column: &str) -> bool {
    table.primary_key().first().is_some_and(|key| key == column)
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

pub(super) fn parent_call(table: &Table, column: &str, parent: &Table) -> String {
    format!(
        "declare_parent({}, {}, {})",
        table.literal(),
        quote_literal(column),
        parent.literal()
    )
}

/// Returns the call which declares that a column leads to no person: `holds => 'nobody'`. On the
/// first primary key column, that would make the map ignore the whole table, so `'copy'` is used.
pub(super) fn dismissal(table: &Table, column: &str) -> String {
    let is_key = is_first_in_primary_key(table, column);
    holds_call(table, column, if is_key { "copy" } else { "nobody" })
}

/// Returns the type column of a polymorphic key, such as `owner_type` for `owner_id`.
pub(super) fn type_column(table: &Table, column: &str) -> Option<String> {
    columns::all(table.oid)
        .into_iter()
        .map(|other| other.name)
        .find(|other| is_type_of(other, column))
}

/// Checks whether the person in the link's column must not learn of the row. For example, Bob's
/// export must not reveal that Ann has chosen him in a mutual choice (a double opt-in match).
pub fn is_hidden_from_person(link: &Link, engines: &[&'static Engine]) -> bool {
    let (attachments, _) = store::group(engines, trigger::on(&[link.table.oid]));
    attachments
        .iter()
        .any(|one| one.spec.hides_rows_from(&link.column.name))
}
