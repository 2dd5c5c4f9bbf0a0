//! Finds a person's rows by following the links of the personal data map from parents to children.
//!
//! For user 42, the link `orders.user_id` starts with the value 42. If that finds orders 1 and 2,
//! the *child link* `items.order_id` gets the values 1 and 2, and so on to any depth. Each value is
//! visited at most twice per link, so cyclic foreign keys are safe.
//!
//! If user 42 is only the seller, the orders have *another party*, their buyer. The search keeps such
//! keys apart at every depth, because no live row below them may be erased with the seller.

use super::foreign_keys::ColumnRef;
use super::link::{Link, RowState};
use crate::attachment::table::Table;
use crate::engines::person::spec::{Holds, Id, Role, is_citext};
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::catalog::{lookup, operators};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The ids and email addresses to search for.
#[derive(Default)]
pub struct Person {
    pub ids: Vec<String>,
    /// Confirmed email addresses, each with the time until which it was the person's. That is
    /// `infinity` for the current address.
    pub addresses: Vec<(String, String)>,
}

/// The value of a link in one row, as text: one element per column of its foreign key.
pub type LinkValue = Vec<String>;

/// Parallel to a list of links: the values of each link that lead to the person.
pub type ValuesByLink = Vec<BTreeSet<LinkValue>>;

/// Returns the initial values: the person's ids for links such as `orders.user_id`, and an empty
/// set for the other links.
pub fn start(links: &[Link], person: &Person) -> ValuesByLink {
    let ids = |link: &Link| match link.entry.holds {
        Holds::Person => person.ids.iter().map(|id| vec![id.clone()]).collect(),
        _ => BTreeSet::new(),
    };
    links.iter().map(ids).collect()
}

/// One step of the search: read the rows in which `link` has one of the new `values`, to get the
/// values for its child links.
#[derive(Clone)]
pub struct Visit<'a> {
    pub link_index: usize,
    pub link: &'a Link,
    pub values: Vec<LinkValue>,
    /// For each child link, the columns of this link's table that it references, such as `["id"]`.
    pub keys: Vec<&'a [String]>,
    pub children: Vec<usize>,
    /// The values are the keys of rows that have another party, or of their descendants.
    pub is_below_other_party: bool,
}

impl Visit<'_> {
    /// Checks whether the rows of this visit may belong to somebody else.
    pub fn has_other_party(&self) -> bool {
        self.is_below_other_party || self.link.may_belong_to_others()
    }

    /// Decides whether an erasure descends from a row of this visit to its children.
    pub fn passes_keys(&self, row: RowState) -> bool {
        row == RowState::Deleted || !self.has_other_party() && self.link.passes_live_keys()
    }
}

/// The result of visiting a link: for each of its child links, the referenced values in the rows
/// that were found, such as the ids of the person's orders.
pub type Referenced = Vec<Vec<LinkValue>>;

/// Fills in the `values` of all child links. `read` gets one link with its new values, and returns
/// the keys of the matching rows that the child links reference.
pub fn descend(
    links: &[Link],
    values: &mut ValuesByLink,
    mut read: impl FnMut(&Visit) -> Referenced,
) {
    let mut of_others = vec![BTreeSet::new(); links.len()];
    descend_by_level(links, values, &mut of_others, |visits| {
        visits.iter().map(&mut read).collect()
    });
    merge(values, &of_others);
}

pub fn merge(values: &mut ValuesByLink, added: &ValuesByLink) {
    for (values, added) in values.iter_mut().zip(added) {
        values.extend(added.iter().cloned());
    }
}

/// Fills in the `values` of all child links, or `of_others` below a link with another party. `read`
/// is called once per level, with all links that have new values, so that it can look them up in a
/// single scan of an audit log.
pub fn descend_by_level(
    links: &[Link],
    values: &mut ValuesByLink,
    of_others: &mut ValuesByLink,
    mut read: impl FnMut(&[Visit]) -> Vec<Referenced>,
) {
    let mut open = BTreeMap::<_, Vec<_>>::new();
    for (link_index, link) in links.iter().enumerate() {
        let own = &values[link_index];
        if !own.is_empty() || link.entry.holds == Holds::Address {
            open.insert((link_index, false), own.iter().cloned().collect());
        }
        if !of_others[link_index].is_subset(own) {
            let others = of_others[link_index].difference(own);
            open.insert((link_index, true), others.cloned().collect());
        }
    }

    let visit = |((link_index, is_below_other_party), values): ((usize, bool), _)| {
        let mut visit = Visit {
            link_index,
            link: &links[link_index],
            values,
            keys: Vec::new(),
            children: Vec::new(),
            is_below_other_party,
        };
        for (child_index, child) in links.iter().enumerate() {
            // The address that an order owns is the buyer's, and never the seller's.
            if child.is_child_of(&visit.link.table)
                && !(child.is_owned() && visit.has_other_party())
                && let Some(parent) = &child.parent
            {
                visit.children.push(child_index);
                visit.keys.push(&parent.referenced);
            }
        }
        visit
    };

    while !open.is_empty() {
        let visits: Vec<_> = std::mem::take(&mut open).into_iter().map(visit).collect();
        for (visit, referenced) in visits.iter().zip(read(&visits)) {
            let has_other_party = visit.has_other_party();
            for (&child, mut found) in visit.children.iter().zip(referenced) {
                found.retain(|value| {
                    if has_other_party {
                        !values[child].contains(value) && of_others[child].insert(value.clone())
                    } else {
                        values[child].insert(value.clone())
                    }
                });
                if !found.is_empty() {
                    open.entry((child, has_other_party))
                        .or_default()
                        .extend(found);
                }
            }
        }
    }
}

/// Returns the values of each link that lead to the person. Reads only live rows, and no audit log.
pub fn in_tables(links: &[Link], person: &Person) -> ValuesByLink {
    let mut values = start(links, person);
    descend(links, &mut values, |visit| read_table(visit, person));
    values
}

/// Selects the live rows that match the visit's values, as the table's owner, and returns the keys
/// that child links reference. Returns no keys for a link that a migration has removed.
pub fn read_table(visit: &Visit, person: &Person) -> Referenced {
    let read = |key: &&[String]| read_key(visit, key, person);
    visit.keys.iter().map(read).collect()
}

fn read_key(visit: &Visit, key: &[String], person: &Person) -> Vec<LinkValue> {
    let link = visit.link;
    let is_missing = |name: &String| lookup::column_number(link.table.oid, name).is_none();
    if link.ended.is_some() || key.iter().any(is_missing) {
        return Vec::new();
    }

    let texts = key
        .iter()
        .map(|column| format!("t.{}::text", quote_ident(column)));
    let texts = texts.collect::<Vec<_>>().join(", ");
    let sql = format!(
        "SELECT ARRAY[{texts}] FROM {} t WHERE {} AND ROW({texts}) IS NOT NULL",
        link.table.name,
        condition(link, &visit.values, person)
    );
    as_owner(link.table.owner, || query::values(&sql, &[]))
}

/// Reads the table like [`read_table`], if an erasure descends from rows in this state.
pub fn read_passed_keys(visit: &Visit, row: RowState, person: &Person) -> Referenced {
    if visit.passes_keys(row) {
        read_table(visit, person)
    } else {
        vec![Vec::new(); visit.children.len()]
    }
}

/// Returns an SQL condition on the alias `t` that selects the rows in which the link has one of
/// `values`, or one of the person's email addresses. It includes the link's declared `condition`.
pub fn condition(link: &Link, values: &[LinkValue], person: &Person) -> String {
    let key = ComparedColumn::of(&link.table, &link.column.name);
    let kind = Id::of(key.base);
    let mut ids = texts(values, 0);
    ids.retain(|id| kind.is_none_or(|kind| kind.accepts(id)) && fits(id, key.base));
    let ids = array(&ids);

    let found = match link.entry.holds {
        Holds::Address => has_address(link, &key.column, person),
        _ if key.base == pg_sys::UUIDARRAYOID => format!("{} && {ids}::uuid[]", key.column),
        // PostgreSQL hashes the list only if it has the column's own type. It would compare each
        // `integer` with all elements of a `bigint[]`.
        _ => format!(
            "{} {} ANY ({ids}::{}[])",
            key.column,
            operators::equal(key.base, key.base).unwrap_or("=".to_owned()),
            catalog::type_name(key.base, -1)
        ),
    };

    // A foreign key compares as the referenced column does, so `Ada` is not the `text` key `ada`.
    let is_exact = is_citext(key.base)
        && link.entry.holds != Holds::Address
        && (link.referenced_column()).is_some_and(|other| !is_citext(other.base_type));

    let conditions = [
        Some(found),
        is_exact.then(|| format!("{}::text = ANY ({ids}::text[])", key.column)),
        has_whole_key(link, values),
        link.entry.condition.clone(),
    ];
    let conditions: Vec<_> = conditions.into_iter().flatten().collect();
    format!("({})", conditions.join(") AND ("))
}

/// Returns false for an id that is too large for an integer type. An `integer` column can reference
/// a `bigint` key.
fn fits(id: &str, base_type: pg_sys::Oid) -> bool {
    match base_type {
        pg_sys::INT2OID => id.parse::<i16>().is_ok(),
        pg_sys::INT4OID => id.parse::<i32>().is_ok(),
        _ => true,
    }
}

/// Returns SQL that compares all columns of a foreign key with the values, or `None` if the key has
/// one column.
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

/// Returns column number `index` of each value: `[[1, a], [2, b]]` gives `[1, 2]` for index 0.
pub fn texts(values: &[LinkValue], index: usize) -> Vec<String> {
    let texts = values.iter().filter_map(|value| value.get(index));
    texts.cloned().collect()
}

/// The SQL fragments for comparing a column with values given as text, such as `t.user_id`, its
/// equality operator, and the type `bigint` to cast the values to.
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
        // Cast all integers to `bigint`. An `integer` column can reference a `bigint` key, and
        // casting a large id to the column's own type would fail.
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

/// Raises 22023 if an export could not follow the link, for example because it is declared with
/// `holds => 'parent'` but has no parent table.
pub fn require_searchable(link: &Link) {
    let needed = match (link.entry.holds, &link.parent) {
        (Holds::Parent, None) if link.entry.follows_types => return,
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

/// Returns the `ids` that exist in the column `key`, such as `users.id`. If the table or column was
/// dropped, returns all of them, so that nobody is mistaken for a deleted person.
pub fn existing_ids(key: &ColumnRef, ids: Vec<String>) -> HashSet<String> {
    ids_where(key, ids, "true")
}

/// Like [`existing_ids`], but the row `t` must also meet an SQL condition.
pub fn ids_where(key: &ColumnRef, mut ids: Vec<String>, condition: &str) -> HashSet<String> {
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
        "SELECT id FROM unnest($1) id WHERE EXISTS (SELECT FROM {} t WHERE {column} {equal} id.id::{type_name} AND ({condition}))",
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
    // An email address matches only rows dated up to the time when the person gave it up. A row
    // without a date matches only their current address.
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
