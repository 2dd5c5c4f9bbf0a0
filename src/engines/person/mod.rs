//! A person's data: one map says where it lies, one call exports it, and one redactor removes it from texts.
//!
//! An entry of the map is a trigger on its table that does nothing. Its argument stores the entry, so the entry is
//! dumped, renamed and dropped with the table. In a module's tables, each foreign key to a person is an entry by itself.

mod due;
mod export;
mod map;

use crate::error::{self, person as errors, required};
use crate::pg::arguments::{Regclass, Texts};
use crate::pg::catalog::{self, qualified_name};
use crate::pg::expression::Expression;
use crate::text::redact::{Kind, Redactor};
use map::{Entry, Holds, Role};
use pgrx::prelude::*;
use pgrx::{AllocatedByPostgres, Uuid};
use std::collections::BTreeMap;

/// Puts a column on the map of personal data. Calling it again changes the entry.
///
/// - `target`: a table of the caller's. `column_name`: the column that refers to a person.
/// - `erasure`: a sentence on what an erasure does. The default follows from the column's foreign key.
/// - `holds`: `person` (an id), `address` (an e-mail address), `parent` (a foreign key to a person's row) or `copy`
///   (a text or document that may name people; never exported).
/// - `exported`, `exclude`, `condition`: whether the export has the rows, without which columns, and which rows.
/// - `covers`: further columns that `erasure` describes. `stays`: the columns can still name the person afterwards.
/// - `dated_by`: for an address, the time of the row. With it, former addresses find the rows of their time.
///
/// Volatile. Errors: 22004 NULL, 22023 arguments that do not fit, 42501 not the owner, 42703 no such column, 42809 not a table.
///
/// ```sql
/// SELECT community_core.declare_personal_data('forum.last_visits', 'user_id');
/// ```
#[pg_extern]
fn declare_personal_data(
    target: Option<Regclass>,
    column_name: Option<&str>,
    erasure: default!(Option<String>, "NULL"),
    holds: default!(Option<&str>, "'person'"),
    exported: default!(Option<bool>, "true"),
    exclude: default!(Option<Texts>, "'{}'"),
    condition: default!(Option<&str>, "NULL"),
    covers: default!(Option<Texts>, "'{}'"),
    stays: default!(Option<bool>, "false"),
    dated_by: default!(Option<String>, "NULL"),
) {
    let table = map::open_own(required(target, "target").oid());
    let key = required(column_name, "column_name");
    let mut columns: BTreeMap<String, Vec<Role>> = BTreeMap::new();
    for (role, names) in [
        (Role::Key, vec![key.to_owned()]),
        (Role::Excluded, required(exclude, "exclude").0),
        (Role::Covered, required(covers, "covers").0),
        (Role::Date, Vec::from_iter(dated_by)),
    ] {
        for name in names {
            columns
                .entry(catalog::column(&table, &name).name)
                .or_default()
                .push(role);
        }
    }
    let holds = Holds::named(required(holds, "holds"));
    let entry = Entry {
        columns,
        holds,
        exported: required(exported, "exported") && holds != Holds::Copy,
        condition: condition.map(|text| Expression::resolve(text, &table).sql),
        erasure,
        stays: required(stays, "stays"),
    };
    if entry.stays && entry.erasure.is_none() {
        error::raise(errors::stays_without_reason(&qualified_name(&table), key));
    }
    if entry.exported {
        export::rehearse(&table, &entry);
    }
    map::store(&table, &entry);
}

/// Takes a declared column of the caller's table off the map. No row changes.
///
/// Returns whether it was declared. Volatile. Errors: 22004 NULL, 42501 not the owner, 42809 not a table.
///
/// ```sql
/// SELECT community_core.undeclare_personal_data('forum.last_visits', 'user_id');
/// ```
#[pg_extern]
fn undeclare_personal_data(target: Option<Regclass>, column_name: Option<&str>) -> bool {
    map::remove(
        &map::open_own(required(target, "target").oid()),
        required(column_name, "column_name"),
    )
}

/// Lists the map, with the arguments of `declare_personal_data` as columns. Stable; never an error.
///
/// ```sql
/// SELECT * FROM community_core.personal_data();
/// ```
#[pg_extern(stable)]
fn personal_data() -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(column_name, String),
        name!(holds, String),
        name!(exported, bool),
        name!(exclude, Vec<String>),
        name!(covers, Vec<String>),
        name!(condition, Option<String>),
        name!(erasure, Option<String>),
        name!(stays, bool),
    ),
> {
    TableIterator::new(map::entries().into_iter().map(|(table, entry)| {
        (
            qualified_name(&catalog::open(table)),
            entry.key(),
            entry.holds.name(),
            entry.exported,
            entry.columns_with(Role::Excluded),
            entry.columns_with(Role::Covered),
            entry.condition,
            entry.erasure,
            entry.stays,
        )
    }))
}

/// Returns the rows of `export_person` with the JSON as text, which has no limit on nesting. Stable. Errors: as there.
#[pg_extern(stable)]
fn export_person_as_text(
    person: Option<Uuid>,
) -> TableIterator<'static, (name!(table_name, String), name!(data, String))> {
    TableIterator::new(export::export(person))
}

/// Replaces a person's `names` and `contacts` (addresses, phone numbers and ids) in a text by `mark`.
///
/// `kind` is `own`, `shared`, `record` or `evidence`. Returns NULL for a NULL text. Immutable. Errors: 22004 NULL as
/// `kind` or `mark`, 22023 another kind.
///
/// ```sql
/// SELECT community_core.redact('Ask Jo or João', '{Jo}');
/// ```
#[pg_extern(immutable, parallel_safe)]
fn redact(
    content: Option<&str>,
    names: Option<Vec<Option<String>>>,
    contacts: default!(Option<Vec<Option<String>>>, "'{}'"),
    kind: default!(Option<&str>, "'own'"),
    mark: default!(Option<&str>, "'…'"),
) -> Option<String> {
    Some(redactor(names, contacts, kind, mark).text(content?))
}

/// Does the work of `redact_document` on the text of a document. Immutable. Errors: as `redact`.
#[pg_extern(immutable, parallel_safe)]
fn redact_document_text(
    content: Option<&str>,
    names: Option<Vec<Option<String>>>,
    contacts: Option<Vec<Option<String>>>,
    kind: Option<&str>,
    mark: Option<&str>,
) -> Option<String> {
    Some(redactor(names, contacts, kind, mark).json(content?))
}

fn redactor<'a>(
    names: Option<Vec<Option<String>>>,
    contacts: Option<Vec<Option<String>>>,
    kind: Option<&str>,
    mark: Option<&'a str>,
) -> Redactor<'a> {
    let kind = match required(kind, "kind") {
        "own" => Kind::Own,
        "shared" => Kind::Shared,
        "record" => Kind::Record,
        "evidence" => Kind::Evidence,
        other => error::raise(errors::unknown_choice(
            "kind",
            other,
            "own, shared, record and evidence",
        )),
    };
    let [names, contacts] =
        [names, contacts].map(|list| Vec::from_iter(list.into_iter().flatten().flatten()));
    Redactor::new(&names, &contacts, kind, required(mark, "mark"))
}

/// Takes one step of `delete_due_accounts`: deletes the first account behind `after` that was soft-deleted before `cutoff`.
///
/// Returns the account and, if it stays, the reason; no row if none is due. Makes the transaction's constraints
/// immediate. Volatile. Errors: 22004 NULL, 42501 no privilege on auth.users.
///
/// ```sql
/// SELECT * FROM community_core.delete_next_due_account(now() - interval '30 days');
/// ```
#[pg_extern]
fn delete_next_due_account(
    cutoff: Option<TimestampWithTimeZone>,
    after: default!(Option<Uuid>, "NULL"),
) -> TableIterator<'static, (name!(account, Uuid), name!(refusal, Option<String>))> {
    TableIterator::new(due::delete_next(required(cutoff, "cutoff"), after))
}

/// Trigger function of the map's entries. It fires before TRUNCATE and does nothing: the trigger only stores the entry.
#[pg_trigger]
fn personal_data_entry<'a>(
    _trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    Ok(None)
}

extension_sql_file!(
    "../../../sql/extension/person.sql",
    name = "person_functions",
    requires = [
        declare_personal_data,
        undeclare_personal_data,
        personal_data,
        export_person_as_text,
        redact,
        redact_document_text,
        delete_next_due_account,
        personal_data_entry
    ]
);
