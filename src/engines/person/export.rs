//! Collects a person's rows by the map. Each table is read once, as its owner.

use super::map::{self, as_modules_owner};
use super::spec::{Entry, Holds, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, qualified_name, quote_ident, quote_literal};
use crate::pg::claims;
use crate::pg::keeper::as_owner;
use pgrx::pg_sys::{self, Oid};
use pgrx::{PgRelation, Uuid};

/// Lists the columns to export, because Supabase keeps passwords and tokens in the same table.
const ACCOUNT: &str = "SELECT jsonb_object_agg(c.key, c.value)::text FROM auth.users u, jsonb_each(to_jsonb(u)) c
    WHERE u.id = ANY ($1) AND c.key IN ('id', 'email', 'phone', 'raw_user_meta_data', 'created_at', 'updated_at', 'deleted_at',
                                        'email_confirmed_at', 'phone_confirmed_at', 'last_sign_in_at') GROUP BY u.id";
const PRESENT_ADDRESS: &str = "SELECT i.value, 'infinity' FROM auth.users u, community_core.account_identifiers(to_jsonb(u)) i
    WHERE u.id = ANY ($1) AND i.kind = 'address'";
const SCHEMAS_WITH: &str = "SELECT quote_ident(schema) FROM community_state.module_object
    WHERE origin = 'module' AND kind = $1 AND relation = $2 AND name = $3";

/// The values by which rows refer to one person.
#[derive(Default)]
struct Person {
    /// The account and its linkup users.
    ids: Vec<Uuid>,
    /// Confirmed addresses, each with the time until which it was the person's.
    addresses: Vec<(String, String)>,
}

/// Returns the table and the JSON text of each row. Raises 42501 unless the caller is the person or the service.
pub fn export(person: Option<Uuid>) -> Vec<(String, String)> {
    let id = error::required(person.or_else(claims::user), "person");
    let incomplete = || catalog::values::<String>(include_str!("incomplete.sql"), &[]);
    if let Some(schema) = as_modules_owner(incomplete).first() {
        error::raise(errors::incomplete_map(schema));
    }
    let ids = as_modules_owner(|| ids_of(id));
    let is_guest = catalog::role(c"anon") == Some(catalog::current_user());
    let is_own = !is_guest && claims::user().is_some_and(|caller| ids.contains(&caller));
    if !is_own && catalog::values::<bool>("SELECT community_core.is_service()", &[]) != [true] {
        error::raise(errors::not_yours(&id.to_string()));
    }
    let (mut rows, mut addresses) = (Vec::new(), Vec::new());
    if catalog::find("auth", "users").is_some() {
        as_modules_owner(|| {
            addresses = addresses_of(&ids);
            let accounts = catalog::values::<String>(ACCOUNT, &[ids.clone().into()]);
            rows.extend(
                accounts
                    .into_iter()
                    .map(|row| ("auth.users".to_owned(), row)),
            );
        });
    }
    let person = Person { ids, addresses };
    let mut map = map::entries();
    map.retain(|(_, entry)| entry.exported);
    for entries in map.chunk_by(|one, other| one.0 == other.0) {
        let table = catalog::open(entries[0].0);
        let query = query(
            &table,
            entries.iter().map(|(_, entry)| entry).collect(),
            &map,
            &person,
        );
        let found = as_owner(catalog::owner(&table), || {
            catalog::values::<String>(&query, &[person.ids.clone().into()])
        });
        let name = qualified_name(&table);
        rows.extend(found.into_iter().map(|row| (name.clone(), row)));
    }
    rows
}

/// Raises the error that an export would meet with this entry, so that one entry cannot break all exports.
pub fn rehearse(table: &PgRelation, entry: &Entry) {
    let anybody = Person {
        addresses: vec![(String::new(), "infinity".to_owned())],
        ..Person::default()
    };
    let query = format!("{} LIMIT 0", query(table, vec![entry], &[], &anybody));
    as_owner(catalog::owner(table), || {
        catalog::values::<String>(&query, &[anybody.ids.into()])
    });
}

fn schemas_with(kind: &str, relation: &str, name: &str) -> Vec<String> {
    catalog::values(SCHEMAS_WITH, &[kind.into(), relation.into(), name.into()])
}

fn ids_of(person: Uuid) -> Vec<Uuid> {
    let (mut ids, schemas) = (vec![person], schemas_with("table", "auth_user_map", ""));
    for (from, to) in [("user_id", "auth_user_id"), ("auth_user_id", "user_id")] {
        for schema in &schemas {
            let query = format!("SELECT {to} FROM {schema}.auth_user_map WHERE {from} = ANY ($1)");
            ids.extend(catalog::values::<Uuid>(&query, &[ids.clone().into()]));
        }
    }
    ids
}

fn addresses_of(ids: &[Uuid]) -> Vec<(String, String)> {
    let schemas = schemas_with("function", "", "known_addresses(person uuid)").into_iter();
    let queries = schemas.map(|schema| {
        format!(
            "SELECT a.address, a.until::text FROM unnest($1) id, {schema}.known_addresses(id) a"
        )
    });
    let read = |query: String| {
        catalog::rows(&query, &[ids.to_vec().into()], |row| {
            Ok(row.get(1)?.zip(row.get(2)?))
        })
    };
    let mut addresses: Vec<_> = queries
        .chain([PRESENT_ADDRESS.to_owned()])
        .flat_map(read)
        .flatten()
        .collect();
    addresses.sort();
    addresses.dedup();
    addresses
}

/// A row that several entries find appears once, as the entry that excludes least shows it.
fn query(
    table: &PgRelation,
    mut entries: Vec<&Entry>,
    map: &[(Oid, Entry)],
    person: &Person,
) -> String {
    entries.sort_by_key(|entry| entry.columns_with(Role::Excluded).len());
    let (mut cases, mut conditions) = (Vec::new(), Vec::new());
    for entry in entries {
        let condition = condition(table, entry, map, person);
        // An excluded column that is missing may have another name now: the error keeps it from the export.
        let literal = |name: &String| quote_literal(&catalog::column(table, name).name);
        let excluded: Vec<_> = entry
            .columns_with(Role::Excluded)
            .iter()
            .map(literal)
            .collect();
        cases.push(format!(
            "WHEN {condition} THEN ARRAY[{}]::text[]",
            excluded.join(", ")
        ));
        conditions.push(condition);
    }
    format!(
        "SELECT (to_jsonb(t.*) - CASE {} END)::text FROM {} t WHERE {}",
        cases.join(" "),
        qualified_name(table),
        any_of(conditions)
    )
}

/// Returns SQL that is true for the person's rows of `t`. `$1` is the list of ids.
fn condition(table: &PgRelation, entry: &Entry, map: &[(Oid, Entry)], person: &Person) -> String {
    let column = catalog::column(table, &entry.key());
    let key = format!("t.{}", quote_ident(&column.name));
    let unfit = |needed| -> ! {
        error::raise(errors::unfit_column(
            &qualified_name(table),
            &column.name,
            needed,
        ))
    };
    let found = match (entry.holds, catalog::base_type(column.type_oid)) {
        (Holds::Person, pg_sys::UUIDOID) => format!("{key} = ANY ($1)"),
        (Holds::Person, pg_sys::UUIDARRAYOID) => format!("{key} && $1"),
        (Holds::Person, pg_sys::TEXTOID | pg_sys::VARCHAROID) => {
            format!("{key} = ANY ($1::text[])")
        }
        (Holds::Person | Holds::Copy, _) => unfit("the person's id as uuid, uuid[] or text"),
        (Holds::Address, _) => {
            let date = entry.columns_with(Role::Date).pop();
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
        (Holds::Parent, _) => {
            let (parent, id) =
                map::parent(table, &column.name).unwrap_or_else(|| unfit("a foreign key"));
            let parent = catalog::open(parent);
            let entries = map
                .iter()
                .filter(|(other, entry)| *other == parent.oid() && entry.holds != Holds::Parent);
            let conditions = entries.map(|(_, entry)| condition(&parent, entry, map, person));
            if catalog::owner(&parent) != catalog::owner(table) {
                unfit("a foreign key to a table of the same owner");
            }
            format!(
                "{key} = ANY (ARRAY(SELECT t.{} FROM {} t WHERE {}))",
                quote_ident(&id),
                qualified_name(&parent),
                any_of(conditions)
            )
        }
    };
    format!(
        "({found}) AND ({})",
        entry.condition.as_deref().unwrap_or("true")
    )
}

fn any_of(conditions: impl IntoIterator<Item = String>) -> String {
    conditions
        .into_iter()
        .fold("false".to_owned(), |all, one| format!("{all} OR {one}"))
}
