//! Finds what the map does not know about a table of people, for `status()` and `verify_erasure`.

use super::column_names::{is_named_after, only_acts, refers_plainly_to, refers_to};
use super::defaults::{self, Declared};
use super::foreign_keys::Place;
use super::job;
use super::link::{Link, Takes};
use super::map::{self, as_modules_owner};
use super::spec::{Holds, Id};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::Recorded;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{self, Required, quote_literal};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Lists the application's tables. The map of a module is complete, and the engines' own tables belong to no person.
const TABLES: &str = "
SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'community_core', 'community_state', 'auth')
  AND (n.nspname::text, c.relname::text) NOT IN (
      SELECT schema || CASE WHEN is_private THEN '_private' ELSE '' END, relation
      FROM community_state.module_object WHERE origin = 'module' AND kind = 'table')
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE table_id = c.oid AND trigger_name IN ('audit_append', 'audit_protect'))";

const WITHOUT_KEY: &str = "
SELECT attrelid, attname::text, atttypid FROM pg_attribute a
WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped
  AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = a.attrelid AND contype = 'f' AND a.attnum = ANY (conkey))
ORDER BY attrelid::regclass::text, attnum";

/// The things that the owner of a table of people has yet to decide.
pub struct Gaps {
    pub people: String,
    /// Each gap's description, and the call that ends it.
    pub items: Vec<(String, String)>,
}

/// Returns the application's tables, but for those that are declared to have nobody's rows.
fn tables(links: &[Link]) -> Vec<Oid> {
    let mut tables = as_modules_owner(|| catalog::values::<Oid>(TABLES, &[]));
    let nobodys = Vec::from_iter(links.iter().filter(|link| link.frees_table()));
    tables.retain(|table| nobodys.iter().all(|link| link.table.oid != *table));
    tables
}

/// Returns the columns without a foreign key or an entry that are named like the people, or like a mapped column.
pub fn look_alikes(people: &Declared, links: &[Link]) -> Vec<Place> {
    let is_key = |link: &Link| link.place.1 == people.key || link.place.1 == "id";
    let mapped = links
        .iter()
        .filter(|link| link.serves(Some(people.table.oid)));
    let mapped = mapped.filter(|link| link.entry.holds == Holds::Person && !is_key(link));
    let names = HashSet::<&String>::from_iter(mapped.map(|link| &link.place.1));
    let columns = catalog::rows(WITHOUT_KEY, &[tables(links).into()], |row| {
        Ok((
            (row.required::<Oid>(1)?, row.required::<String>(2)?),
            row.required::<Oid>(3)?,
        ))
    });
    let fits = |(place, type_oid): &(Place, Oid)| {
        (names.contains(&place.1) || refers_to(&place.1, &people.table.name.relation))
            && [people.id, Some(Id::Text)].contains(&Id::of(catalog::base_type(*type_oid)))
            && links.iter().all(|link| link.place != *place)
    };
    Vec::from_iter(columns.into_iter().filter(fits).map(|(place, _)| place))
}

/// Returns the gaps of each table of people that the caller owns.
pub fn all() -> Vec<Gaps> {
    let mut declared = defaults::declared();
    declared
        .retain(|people| catalog::has_privileges_of(catalog::current_user(), people.table.owner));
    if declared.is_empty() {
        return Vec::new();
    }
    let links = map::links();
    let gaps = declared.iter().map(|people| Gaps {
        people: people.table.name.to_string(),
        items: items(people, &links),
    });
    gaps.filter(|gaps| !gaps.items.is_empty()).collect()
}

fn items(people: &Declared, links: &[Link]) -> Vec<(String, String)> {
    let (mut items, mut named) = (Vec::new(), HashSet::new());
    let own = |table: Oid| Table::of(table).filter(|table| table.owner == people.table.owner);
    let alike = look_alikes(people, links);
    let mapped = links
        .iter()
        .filter(|link| link.serves(Some(people.table.oid)));
    let parties = mapped
        .clone()
        .filter(|link| link.entry.holds == Holds::Person);
    let parties = Vec::from_iter(
        parties
            .map(|link| link.place.0)
            .chain(alike.iter().map(|place| place.0)),
    );
    let exported = mapped.clone().filter(|link| link.entry.exported);
    let mut parents = Vec::from_iter(exported.filter_map(|link| own(link.table.oid)));
    for (table, column) in alike {
        if let Some(table) = own(table) {
            // The suggested call must not give the person the rows of others, such as the replies to their posts.
            let is_alone = parties.iter().filter(|other| **other == table.oid).count() == 1;
            let is_own = is_alone && !only_acts(&column)
                || refers_plainly_to(&column, &people.table.name.relation);
            parents.extend(is_own.then(|| table.clone()));
            named.insert(table.oid);
            let link = Link::of_default(table, &column, Holds::Person, &Default::default());
            items.push((
                format!("{}.{column} looks like a person's id", link.table.name),
                suggestion(&link, is_own),
            ));
        }
    }
    for link in mapped.filter(|link| own(link.table.oid).is_some()) {
        if let Some(doubt) = link.doubt {
            named.insert(link.table.oid);
            let text = format!("{}.{} {doubt}", link.table.name, link.place.1);
            items.push((text, suggestion(link, link.entry.exported)));
        }
    }
    let is_decided = |link: &&Link| !link.is_default || link.takes() != Takes::Nothing;
    named.extend(links.iter().filter(is_decided).map(|link| link.table.oid));
    let recorded = Recorded::tables();
    let unreached = tables(links)
        .into_iter()
        .filter(|table| recorded.contains(table) && !named.contains(table));
    for table in unreached.filter_map(own) {
        let call = call_for_unreached(&table, &parents);
        items.push((
            format!("no erasure reaches the recording of {}", table.name),
            call,
        ));
    }
    items
}

const COLUMNS: &str = "SELECT attname::text FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum";

/// Suggests the parent after which a column is named, or else that the table has nobody's rows.
fn call_for_unreached(table: &Table, parents: &[Table]) -> String {
    let id = |table: &Table, column: &str| Id::of(table.column(column)?.base_type);
    for column in catalog::values::<String>(COLUMNS, &[table.oid.into()]) {
        let fits = |parent: &&Table| {
            parent.name.schema == table.name.schema
                && is_named_after(&column, &table.name.relation, &parent.name.relation)
                && matches!(&parent.primary_key()[..], [key] if id(parent, key).is_some() && id(parent, key) == id(table, &column))
        };
        if let Some(parent) = parents.iter().find(fits) {
            return format!(
                "declare_parent({}, {}, {})",
                table.literal(),
                quote_literal(&column),
                parent.literal()
            );
        }
    }
    let key = table.primary_key().into_iter().next().unwrap_or_default();
    format!(
        "declare_personal_data({}, {}, holds => 'nobody')",
        table.literal(),
        quote_literal(&key)
    )
}

const HAS_LARGE: &str = "
SELECT true FROM pg_class c JOIN @triggers@ t ON table_id = c.oid AND trigger_name = 'audit_append' WHERE reltuples >= 100000 LIMIT 1";

const IS_LARGE: &str = "SELECT true FROM pg_class WHERE oid = $1 AND pg_has_role(relowner, 'USAGE') AND reltuples >= 100000";

/// Returns the large logs of the caller, each with the statements that create the indexes which an erasure lacks.
pub fn missing_indexes() -> BTreeMap<String, BTreeSet<String>> {
    let mut missing = BTreeMap::<_, BTreeSet<_>>::new();
    if catalog::values::<bool>(HAS_LARGE, &[]).is_empty() {
        return missing;
    }
    let declared = defaults::declared()
        .into_iter()
        .map(|people| Some(people.table.oid));
    let accounts = catalog::find("auth", "users").map(|_| None);
    for people in declared.chain(accounts) {
        for link in job::links(people) {
            let recorded = Recorded::erasable(link.table.oid);
            let is_large = |one: &Recorded| {
                !catalog::values::<bool>(IS_LARGE, &[one.log().find().into()]).is_empty()
            };
            for recorded in recorded
                .iter()
                .flat_map(Recorded::in_each_log)
                .filter(is_large)
            {
                let statements = recorded.missing_indexes(&link.place.1);
                missing
                    .entry(recorded.log().to_string())
                    .or_default()
                    .extend(statements);
            }
        }
    }
    missing.retain(|_, statements| !statements.is_empty());
    missing
}

/// Returns a call that decides a column. It gives an erasure no rows that the person may only have acted on.
fn suggestion(link: &Link, is_own: bool) -> String {
    let is_cleared = link.action == Some(KeyAction::Reset);
    let acts = link.only_acts || link.action.is_none() && only_acts(&link.place.1);
    match !is_own && acts && link.is_nullable && !is_cleared {
        true => link.call_that_keeps(),
        false => link.call(is_own),
    }
}
