//! Tells an undo whose consent a row can affect, for a table under a benchmark's view. A row of
//! `consents (profile_id, revoked_at)` lacks the person's id, which must be looked up in `profiles`.
//! A row of `blocks (blocker_id, blocked_id)` can affect two people.

use crate::attachment::feature::ColumnTexts;
use crate::attachment::table::Table;
use crate::engines::benchmark::objects::person_id::IdColumn;
use crate::engines::benchmark::spec::{Link, Tie};
use crate::error;
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use crate::pg::role_switch::RoleSwitch;
use pgrx::pg_sys::Oid;

/// Returns the ids of the people whom `rows` affect, as text. Returns `None`, which stands for
/// everybody, if the values of a tied column are unknown. Links are read as `owner`.
pub fn people(ties: &[Tie], owner: Oid, rows: ColumnTexts) -> Option<Vec<String>> {
    let mut people = Vec::new();
    for tie in ties {
        let values = rows(&tie.column)?;
        match &tie.link {
            None => people.extend(values),
            Some(_) if values.is_empty() => (),
            Some(link) => {
                people.extend(RoleSwitch::restricted(owner).run(|| look_up(link, values)))
            }
        }
    }
    Some(people)
}

fn look_up(link: &Link, keys: Vec<String>) -> Vec<String> {
    let table = Table::parse(&link.table);
    let Some(key_column) = table.and_then(|table| IdColumn::named(table.oid, &link.key)) else {
        error::raise(error::undefined_column(&link.table, &link.key));
    };

    let [key, person] = [&link.key, &link.person].map(|name| quote_ident(name));
    let statement = format!(
        "SELECT link.{person}::text FROM unnest($1) AS wanted (id) JOIN {} AS link ON link.{key} = wanted.id",
        link.table
    );
    query::values(&statement, &[key_column.list_of_texts(Some(&keys))])
}
