//! Finds a person's rows: it passes the person's ids down the `parent` entries, to any depth and around any circle.

use super::foreign_keys::ColumnRef;
use super::link::Link;
use crate::attachment::table::Table;
use crate::engines::person::spec::{Holds, Id, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::catalog::{lookup, operators};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The values by which rows refer to one person.
#[derive(Default)]
pub struct Person {
    pub ids: Vec<String>,
    /// Confirmed addresses, each with the time until which it was the person's.
    pub addresses: Vec<(String, String)>,
}

/// The text of a link's key column in one row, and those of the other columns of its foreign key.
pub type LinkValue = Vec<String>;

/// For each link, its values in the person's rows.
pub type ValuesByLink = Vec<BTreeSet<LinkValue>>;

/// Returns the values of the links that name the person directly.
pub fn start(links: &[Link], person: &Person) -> ValuesByLink {
    let ids = |link: &Link| match link.entry.holds {
        Holds::Person => person.ids.iter().map(|id| vec![id.clone()]).collect(),
        _ => BTreeSet::new(),
    };
    links.iter().map(ids).collect()
}

/// A link with values that it has newly got.
pub struct Visit<'a> {
    pub link_index: usize,
    pub link: &'a Link,
    pub values: Vec<LinkValue>,
    /// The key to which each of its children refers.
    pub keys: Vec<&'a [String]>,
    pub children: Vec<usize>,
}

/// For each key of a [`Visit`], its values in the link's rows.
pub type Referenced = Vec<Vec<LinkValue>>;

/// Completes the values of the `parent` links, one link at a time.
pub fn descend(
    links: &[Link],
    values: &mut ValuesByLink,
    mut read: impl FnMut(&Visit) -> Referenced,
) {
    descend_by_level(links, values, |visits| {
        visits.iter().map(&mut read).collect()
    });
}

/// As [`descend`], but `read` gets all links with new values together.
pub fn descend_by_level(
    links: &[Link],
    values: &mut ValuesByLink,
    mut read: impl FnMut(&[Visit]) -> Vec<Referenced>,
) {
    let mut open: BTreeMap<_, _> = values
        .iter()
        .cloned()
        .map(Vec::from_iter)
        .enumerate()
        .collect();
    open.retain(|link_index, own| {
        !own.is_empty() || links[*link_index].entry.holds == Holds::Address
    });
    let visit = |(link_index, values): (usize, _)| {
        let link = &links[link_index];
        let children = links.iter().enumerate();
        let (children, keys) = children
            .filter(|(_, child)| child.is_child_of(&link.table))
            .filter_map(|(link_index, child)| {
                Some((link_index, &child.parent.as_ref()?.referenced[..]))
            })
            .unzip();
        Visit {
            link_index,
            link,
            values,
            keys,
            children,
        }
    };
    while !open.is_empty() {
        let visits: Vec<_> = std::mem::take(&mut open).into_iter().map(visit).collect();
        for (visit, referenced) in visits.iter().zip(read(&visits)) {
            for (child, mut found) in visit.children.iter().zip(referenced) {
                found.retain(|value| values[*child].insert(value.clone()));
                if !found.is_empty() {
                    open.entry(*child).or_default().extend(found);
                }
            }
        }
    }
}

/// Returns the values of all links that the person's present rows have.
pub fn in_tables(links: &[Link], person: &Person) -> ValuesByLink {
    let mut values = start(links, person);
    descend(links, &mut values, |visit| read_table(visit, person));
    values
}

/// Reads keys of a link's present rows, as the table's owner.
pub fn read_table(visit: &Visit, person: &Person) -> Referenced {
    let Visit {
        link, values, keys, ..
    } = visit;
    let read = |key: &&[String]| {
        if link.ended.is_some()
            || key
                .iter()
                .any(|name| lookup::column_number(link.table.oid, name).is_none())
        {
            return Vec::new();
        }
        let texts = key
            .iter()
            .map(|column| format!("t.{}::text", quote_ident(column)));
        let texts = texts.collect::<Vec<_>>().join(", ");
        let sql = format!(
            "SELECT ARRAY[{texts}] FROM {} t WHERE {} AND ROW({texts}) IS NOT NULL",
            link.table.name,
            condition(link, values, person)
        );
        as_owner(link.table.owner, || query::values(&sql, &[]))
    };
    keys.iter().map(read).collect()
}

/// Returns SQL that is true for the rows `t` that the link finds by these values.
pub fn condition(link: &Link, values: &[LinkValue], person: &Person) -> String {
    let key = ComparedColumn::of(&link.table, &link.column.name);
    let kind = Id::of(key.base);
    let mut ids = texts(values, 0);
    ids.retain(|id| kind.is_none_or(|kind| kind.accepts(id)));
    let ids = array(&ids);
    let found = match link.entry.holds {
        Holds::Address => has_address(link, &key.column, person),
        _ if key.base == pg_sys::UUIDARRAYOID => format!("{} && {ids}::uuid[]", key.column),
        _ => format!(
            "{} {} ANY ({ids}::{}[])",
            key.column, key.equal, key.type_name
        ),
    };
    let conditions = [
        Some(found),
        has_whole_key(link, values),
        link.entry.condition.clone(),
    ];
    let conditions: Vec<_> = conditions.into_iter().flatten().collect();
    format!("({})", conditions.join(") AND ("))
}

/// Returns SQL that compares all columns of a foreign key with the values, or `None` if the key has one column.
pub fn has_whole_key(link: &Link, values: &[LinkValue]) -> Option<String> {
    let parent = link.parent.as_ref().filter(|parent| parent.own.len() > 1)?;
    let mut lists = Vec::new();
    let mut names = Vec::new();
    let mut tests = Vec::new();
    for (index, name) in parent.own.iter().enumerate() {
        let part = ComparedColumn::of(&link.table, name);
        let list = array(&texts(values, index));
        lists.push(format!("{list}::{}[]", part.type_name));
        names.push(format!("part_{index}"));
        tests.push(format!("{} {} v.part_{index}", part.column, part.equal));
    }
    Some(format!(
        "EXISTS (SELECT FROM unnest({}) AS v ({}) WHERE {})",
        lists.join(", "),
        names.join(", "),
        tests.join(" AND ")
    ))
}

/// Returns the text that each value has for one column.
pub fn texts(values: &[LinkValue], index: usize) -> Vec<String> {
    let texts = values.iter().filter_map(|value| value.get(index));
    texts.cloned().collect()
}

/// A column of row `t`, with the operator and the type for a comparison, all as SQL.
struct ComparedColumn {
    column: String,
    base: pg_sys::Oid,
    equal: String,
    type_name: String,
}

impl ComparedColumn {
    fn of(table: &Table, name: &str) -> ComparedColumn {
        let column = catalog::column(&catalog::open(table.oid), name);
        let base = catalog::base_type(column.type_oid);
        // The column may be narrower than the one that it refers to.
        let wide = match Id::of(base) {
            Some(Id::Integer) => pg_sys::INT8OID,
            _ => base,
        };
        ComparedColumn {
            column: format!("t.{}", quote_ident(&column.name)),
            base,
            equal: operators::equal(base, wide).unwrap_or("=".to_owned()),
            type_name: catalog::type_name(wide, -1),
        }
    }
}

/// Raises 22023 if an export would miss the link's rows.
pub fn require_searchable(link: &Link) {
    let needed = match (link.entry.holds, &link.parent) {
        (Holds::Parent, None) => "a foreign key without a PERIOD, or a parent of declare_parent",
        (Holds::Parent, Some(parent)) if lookup::owner(parent.table) != Some(link.table.owner) => {
            "a foreign key to a table of the same owner"
        }
        (Holds::Person, _) if link.people.is_empty() && !holds_uuids(link) => {
            "the person's id as uuid, uuid[] or text, or a foreign key to a table of declare_people"
        }
        _ => return,
    };
    error::raise(errors::unfit_column(
        &link.table.name.to_string(),
        &link.column.name,
        needed,
    ))
}

pub fn holds_uuids(link: &Link) -> bool {
    let column = link.table.column(&link.column.name);
    column.is_none_or(|column| matches!(Id::of(column.base_type), Some(Id::Uuid | Id::Text)))
}

/// Returns those of the ids that have a row in a table of people. Returns all if the table or its key is gone.
pub fn existing_ids(key: &ColumnRef, mut ids: Vec<String>) -> HashSet<String> {
    let Some(table) = Table::of(key.table).filter(|table| table.column(&key.name).is_some()) else {
        return HashSet::from_iter(ids);
    };
    let ComparedColumn {
        column,
        base,
        equal,
        type_name,
    } = ComparedColumn::of(&table, &key.name);
    ids.retain(|id| Id::of(base).is_some_and(|kind| kind.accepts(id)));
    let sql = format!(
        "SELECT id FROM unnest($1) id WHERE EXISTS (SELECT FROM {} t WHERE {column} {equal} id.id::{type_name})",
        table.name
    );
    HashSet::from_iter(as_owner(table.owner, || {
        query::values::<String>(&sql, &[ids.into()])
    }))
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

pub fn array(values: &[String]) -> String {
    let quoted =
        |value: &String| format!("\"{}\"", value.replace('\\', "\\\\").replace('"', "\\\""));
    quote_literal(&format!(
        "{{{}}}",
        values.iter().map(quoted).collect::<Vec<_>>().join(",")
    ))
}

pub fn any_of(conditions: impl IntoIterator<Item = String>) -> String {
    conditions
        .into_iter()
        .fold("false".to_owned(), |all, one| format!("{all} OR {one}"))
}
