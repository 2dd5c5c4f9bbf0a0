//! Finds a person's rows: it passes the person's ids down the `parent` entries, to any depth and around any circle.

use super::link::Link;
use super::spec::{Holds, Id, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::keeper::as_owner;
use crate::pg::{lookup, operators};
use pgrx::pg_sys;
use std::collections::BTreeSet;

/// The values by which rows refer to one person.
#[derive(Default)]
pub struct Person {
    pub ids: Vec<String>,
    /// Confirmed addresses, each with the time until which it was the person's.
    pub addresses: Vec<(String, String)>,
}

/// For each link, the values that its key column has in the person's rows.
pub type Values = Vec<BTreeSet<String>>;

/// Returns the values of the links that name the person directly.
pub fn start(links: &[Link], person: &Person) -> Values {
    let ids = |link: &Link| match link.entry.holds {
        Holds::Person => person.ids.iter().cloned().collect(),
        _ => BTreeSet::new(),
    };
    links.iter().map(ids).collect()
}

/// Completes the values of the `parent` links. `read` gets a link, new values of it, and the columns to which its children
/// refer. It returns the values of each such column in the link's rows.
pub fn descend(
    links: &[Link],
    values: &mut Values,
    mut read: impl FnMut(&Link, &[String], &[&str]) -> Vec<Vec<String>>,
) {
    let mut open = Vec::from_iter(
        values
            .iter()
            .map(|own| Vec::from_iter(own.clone()))
            .enumerate(),
    );
    open.retain(|(number, own)| !own.is_empty() || links[*number].entry.holds == Holds::Address);
    while let Some((number, new)) = open.pop() {
        let link = &links[number];
        let children = links.iter().enumerate();
        let children = children.filter(|(_, child)| child.is_child_of(link.table.oid));
        let (children, columns): (Vec<_>, Vec<_>) = children
            .filter_map(|(number, child)| Some((number, child.parent.as_ref()?.1.as_str())))
            .unzip();
        for (child, mut found) in children.into_iter().zip(read(link, &new, &columns)) {
            found.retain(|value| values[child].insert(value.clone()));
            if !found.is_empty() {
                open.push((child, found));
            }
        }
    }
}

/// Reads columns of a link's present rows, as the table's owner.
pub fn read_table(
    link: &Link,
    values: &[String],
    columns: &[&str],
    person: &Person,
) -> Vec<Vec<String>> {
    let read = |column: &&str| {
        let (column, table) = (quote_ident(column), &link.table.name);
        let sql = format!(
            "SELECT t.{column}::text FROM {table} t WHERE {}",
            condition(link, values, person)
        );
        as_owner(link.table.owner, || catalog::values(&sql, &[]))
    };
    columns.iter().map(read).collect()
}

/// Returns SQL that is true for the rows `t` that the link finds by these values.
pub fn condition(link: &Link, values: &[String], person: &Person) -> String {
    let column = catalog::column(&catalog::open(link.table.oid), &link.place.1);
    let (key, base) = (
        format!("t.{}", quote_ident(&column.name)),
        catalog::base_type(column.type_oid),
    );
    let found = match link.entry.holds {
        Holds::Address => has_address(link, &key, person),
        _ if base == pg_sys::UUIDARRAYOID => format!("{key} && {}::uuid[]", array(values)),
        // The column may be narrower than the one that it refers to.
        _ if Id::of(base) == Some(Id::Integer) => {
            format!("{key} = ANY ({}::bigint[])", array(values))
        }
        _ => format!(
            "{key} {} ANY ({}::{}[])",
            operators::equal(base, base).unwrap_or("=".to_owned()),
            array(values),
            catalog::type_name(base, -1)
        ),
    };
    format!(
        "({found}) AND ({})",
        link.entry.condition.as_deref().unwrap_or("true")
    )
}

/// Raises 22023 if an export would miss the link's rows.
pub fn require_fit(link: &Link) {
    let needed = match (link.entry.holds, &link.parent) {
        (Holds::Parent, None) => "a foreign key",
        (Holds::Parent, Some((parent, _))) if lookup::owner(*parent) != Some(link.table.owner) => {
            "a foreign key to a table of the same owner"
        }
        (Holds::Person, _) if link.people.is_empty() && !holds_uuids(link) => {
            "the person's id as uuid, uuid[] or text, or a foreign key to a table of declare_people"
        }
        _ => return,
    };
    error::raise(errors::unfit_column(
        &link.table.name.to_string(),
        &link.place.1,
        needed,
    ))
}

pub fn holds_uuids(link: &Link) -> bool {
    let column = catalog::column(&catalog::open(link.table.oid), &link.place.1);
    matches!(
        Id::of(catalog::base_type(column.type_oid)),
        Some(Id::Uuid | Id::Text)
    )
}

fn has_address(link: &Link, key: &str, person: &Person) -> String {
    let date = link.entry.columns_with(Role::Date).pop();
    let date = date.map_or("'infinity'".to_owned(), |date| {
        format!("t.{}", quote_ident(&date))
    });
    // A row without a time belongs to the present address.
    any_of(person.addresses.iter().map(|(address, until)| {
        format!(
            "lower({key}) = {} AND coalesce({date} <= {until}::timestamptz, {until} = 'infinity')",
            quote_literal(address),
            until = quote_literal(until)
        )
    }))
}

fn array(values: &[String]) -> String {
    let quoted =
        |value: &String| format!("\"{}\"", value.replace('\\', "\\\\").replace('"', "\\\""));
    quote_literal(&format!(
        "{{{}}}",
        Vec::from_iter(values.iter().map(quoted)).join(",")
    ))
}

pub fn any_of(conditions: impl IntoIterator<Item = String>) -> String {
    conditions
        .into_iter()
        .fold("false".to_owned(), |all, one| format!("{all} OR {one}"))
}
