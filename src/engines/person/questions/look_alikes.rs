//! Finds the *look-alikes*: columns that seem to contain a person's id, but have no foreign key and
//! are not on the personal data map, such as `diaries.user_id`. They export and erase nothing, so
//! `doctor()` asks about them, and `verify_erasure` searches them. Also finds the polymorphic keys,
//! such as `record_id` beside `record_type`, which can reference any table.

use crate::attachment::table::Table;
use crate::engines::person::map::column_names::{
    has_role_of_person, is_named_like_an_id, names_a_doer, referenced_noun, refers_to,
};
use crate::engines::person::map::defaults::{self, Declared};
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::{Link, type_column};
use crate::engines::person::map::polymorphic::TypeColumn;
use crate::engines::person::map::{self, as_modules_owner};
use crate::engines::person::spec::{Holds, Id};
use crate::pg::catalog::schema_cache::SchemaCache;
use crate::pg::catalog::{self, lookup::RelationName};
use crate::pg::query;
use crate::text::generic_key;
use crate::text::secret::words;
use crate::text::table_name::spells_table;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Lists the tables of the application and of the modules, without the audit logs and their internal
/// tables.
const TABLES: &str = "
SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'community_core', 'community_state', 'auth')
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE table_id = c.oid AND trigger_name IN ('audit_append', 'audit_protect'))";

const OF_MODULES: &str = "
SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE (c.relname, n.nspname) IN (
    SELECT relation::name, (schema || CASE WHEN is_private THEN '_private' ELSE '' END)::name
    FROM community_state.module_object WHERE origin = 'module' AND kind = 'table')";

const WITHOUT_KEY: &str = "
SELECT attrelid, attname::text, atttypid FROM pg_attribute a
WHERE attrelid = ANY ($1) AND attnum > 0 AND NOT attisdropped
  AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = a.attrelid AND contype = 'f' AND a.attnum = ANY (conkey))
ORDER BY attrelid::regclass::text, attnum";

backend_state! {
    static ALL_TABLES: SchemaCache<Vec<Oid>> = SchemaCache::leak();
}

/// Returns the application's tables, except those whose primary key is declared with
/// `holds => 'nobody'`. The tables of the included modules are fully mapped already.
pub(super) fn tables(links: &[Link]) -> Vec<Oid> {
    let nobodys = links.iter().filter(|link| link.ignores_table());
    let mut excluded: HashSet<_> = nobodys.map(|link| link.table.oid).collect();
    excluded.extend(as_modules_owner(|| query::values::<Oid>(OF_MODULES, &[])));

    let mut tables = ALL_TABLES.with(|cache| cache.get(|| query::values(TABLES, &[])));
    tables.retain(|table| !excluded.contains(table));
    tables
}

/// Returns the unmapped columns without a foreign key that seem to contain ids of `people`. They
/// have a suitable type, and are named after the table (`user_id`), like a mapped column, or after
/// a role (`owner_id`, `created_by`).
pub fn look_alikes(people: &Declared, links: &[Link]) -> Vec<Link> {
    let is_key = |link: &Link| link.column.name == people.key || link.column.name == "id";
    let mapped = links
        .iter()
        .filter(|link| link.leads_to(Some(people.table.oid)));
    let mapped = mapped.filter(|link| {
        link.entry.holds == Holds::Person && !is_key(link) && !link.may_hold_values()
    });
    let mut names: HashSet<_> = mapped.map(|link| link.column.name.clone()).collect();

    let tables = tables(links);
    let columns = columns_without_key(&tables);

    // Report names such as `owner_id` only if there is one table of people. With several, the name
    // does not show which one it references.
    let has_one_table = defaults::declared().len() == 1;
    let nouns = nouns_for(people, &tables, has_one_table);
    let fits = |(column, type_oid): &(ColumnRef, Oid), names: &HashSet<String>| {
        let has_type = || {
            Table::of(column.table).is_some_and(|table| type_column(&table, &column.name).is_some())
        };
        let id = Id::of(catalog::base_type(*type_oid));
        let has_role = || {
            has_role_of_person(&column.name) && (id == people.id || has_type())
                || names_a_doer(&column.name) && id == people.id
        };
        (names.contains(&column.name)
            || has_one_table && has_role()
            || nouns.iter().any(|noun| refers_to(&column.name, noun)))
            && [people.id, Some(Id::Text)].contains(&id)
            && links.iter().all(|link| link.column != *column)
    };

    // Once an integer `owner_id` is declared, a text column of that name is named like a mapped
    // column. Report it now, so that the answer raises no new question.
    let found = columns.iter().filter(|column| fits(column, &names));
    let found: Vec<_> = found.map(|(column, _)| column.name.clone()).collect();
    names.extend(found);

    let mut alike = columns;
    alike.retain(|column| names.contains(&column.0.name) && fits(column, &names));
    alike
        .iter()
        .filter_map(|(column, _)| unmapped(column))
        .collect()
}

fn columns_without_key(tables: &[Oid]) -> Vec<(ColumnRef, Oid)> {
    query::rows(WITHOUT_KEY, &[tables.to_vec().into()], |row| {
        let column = ColumnRef::new(row.required(1), &row.required::<String>(2));
        (column, row.required(3))
    })
}

pub(super) fn unmapped(column: &ColumnRef) -> Option<Link> {
    let table = Table::of(column.table)?;
    let mut link = Link::of_default(table, &column.name, Holds::Person, &ForeignKeys::default());
    link.entry.exported = false;
    Some(link)
}

/// Returns the words after which a key to `people` may be named: `account_id` and `user_id` for
/// `user_account`, and `user_id` for the only table of people, whatever its name. But `shop_id`
/// does not reference `shop_users` if there is a table `shops`.
fn nouns_for(people: &Declared, tables: &[Oid], is_only_table: bool) -> Vec<String> {
    let mut nouns = words(&people.table.name.relation);
    let last = nouns.pop();
    nouns.extend(is_only_table.then(|| "user".to_owned()));
    for table in tables.iter().filter_map(|table| RelationName::of(*table)) {
        nouns.retain(|noun| !spells_table(noun, &table.relation));
    }
    nouns.extend(last);
    nouns
}

/// Returns the undeclared polymorphic keys of `tables`.
pub(super) fn polymorphic_keys(tables: &[Oid], links: &[Link]) -> Vec<Link> {
    let mut found = Vec::new();
    for (column, type_oid) in columns_without_key(tables) {
        if generic_key::stem(&column.name).is_some()
            && Id::of(catalog::base_type(type_oid)).is_some()
            && links.iter().all(|link| link.column != column)
            && let Some(table) = Table::of(column.table)
            && TypeColumn::of(&table, &column.name).is_some()
        {
            found.extend(unmapped(&column));
        }
    }
    found
}

/// Checks whether a polymorphic key is named like a person's id, as `owner_id` and `actor_id` are.
pub fn is_named_like_a_person(column: &ColumnRef) -> bool {
    referenced_noun(&column.name).is_some_and(|noun| is_named_like_an_id(&noun))
        || is_look_alike(column)
}

/// Checks whether [`look_alikes`] would take the column for a person's id if it were not declared,
/// as it does a `user_id` without a foreign key.
pub fn is_look_alike(column: &ColumnRef) -> bool {
    defaults::declared().iter().any(|people| {
        let mut links = map::links();
        links.retain(|link| link.column != *column);
        let alike = look_alikes(people, &links);
        alike.iter().any(|link| link.column == *column)
    })
}
