//! Implements `export_person` (for `auth.users`) and `export_person_of` (for a table of
//! `declare_people`), which return a person's rows as JSON. Each mapped table is read as its owner,
//! and the account in `auth.users` as the owner of `community_state.module`.

use super::map::condition::changed_comparison;
use super::map::defaults;
use super::map::gaps;
use super::map::link::Link;
use super::map::search::{self, Person, any_of};
use super::map::{self, as_modules_owner};
use super::spec::{Holds, People};
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, quote_literal};
use crate::pg::claims;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::rewrite;
use pgrx::Uuid;
use pgrx::pg_sys::Oid;

/// Lists the columns to export, because Supabase keeps passwords and tokens in the same table.
const ACCOUNT: &str = "SELECT jsonb_object_agg(c.key, c.value)::text FROM auth.users u, jsonb_each(to_jsonb(u)) c
    WHERE u.id = ANY ($1) AND c.key IN ('id', 'email', 'phone', 'raw_user_meta_data', 'created_at', 'updated_at', 'deleted_at',
                                        'email_confirmed_at', 'phone_confirmed_at', 'last_sign_in_at') GROUP BY u.id";
const PRESENT_ADDRESS: &str = "SELECT i.value, 'infinity' FROM auth.users u, community_core.account_identifiers(to_jsonb(u)) i
    WHERE u.id = ANY ($1) AND i.kind = 'address'";
const SCHEMAS_WITH: &str = "SELECT quote_ident(schema) FROM community_state.module_object
    WHERE origin = 'module' AND kind = $1 AND relation = $2 AND name = $3";

/// Returns the table name and JSON text of each row of an account, by default the signed-in user's.
/// Raises 42501 unless the caller is that user, or the backend (`is_service()`).
pub fn export(person: Option<Uuid>) -> Vec<(String, String)> {
    let id = error::required(person.or_else(claims::user), "person");
    require_complete_map();
    let ids = as_modules_owner(|| ids_of(id));
    let is_guest = catalog::role(c"anon") == Some(catalog::current_user());
    let is_own = !is_guest && claims::user().is_some_and(|caller| ids.contains(&caller));
    if !is_own && !query::is_true("SELECT community_core.is_service()", &[]) {
        error::raise(errors::not_yours(&id.to_string()));
    }

    let mut links = map::links();
    // The ids in `auth.users` are uuids, so skip columns such as an integer `member_id`, which can
    // only identify the people of another table.
    let has_people = !defaults::declared().is_empty();
    let is_number = |link: &Link| {
        link.entry.holds == Holds::Person
            && (has_people || link.action.is_some())
            && !search::holds_uuids(link)
    };
    links.retain(|link| link.leads_to(None) && link.entry.exported && !is_number(link));
    for link in &links {
        if let Some(comparison) = changed_comparison(&link.table, link.entry.condition.as_ref()) {
            error::raise(comparison.refusal());
        }
    }
    links.retain(|link| !link.lacks_condition);

    let accounts = catalog::find("auth", "users");
    let tables: Vec<_> = links
        .iter()
        .map(|link| link.table.oid)
        .chain(accounts)
        .collect();
    rewrite::lock_and_read_consistently(&tables, || {
        let mut rows = Vec::new();
        let mut addresses = Vec::new();
        if accounts.is_some() {
            as_modules_owner(|| {
                addresses = addresses_of(&ids);
                let accounts = query::values::<String>(ACCOUNT, &[ids.clone().into()]);
                rows.extend(
                    accounts
                        .into_iter()
                        .map(|row| ("auth.users".to_owned(), row)),
                );
            });
        }

        let ids = ids.iter().map(Uuid::to_string).collect();
        rows.extend(collect(&links, &Person { ids, addresses }));
        rows
    })
}

/// Normalizes `id` by casting it to the type of the table's primary key, so that `042` becomes
/// `42`. Raises an error unless `declare_people` was called for the table.
pub fn person_of(people: Oid, id: Option<&str>) -> Person {
    let table = Table::existing(people);
    let Some(People { key, .. }) = store::read(people) else {
        error::raise(errors::not_people(&table.name.to_string()))
    };
    let key = catalog::column(&catalog::open(people), &key);
    let spell = format!(
        "SELECT $1::{}::text",
        catalog::type_name(catalog::base_type(key.type_oid), -1)
    );
    let ids = as_owner(table.owner, || query::values(&spell, &[id.into()]));
    Person {
        ids,
        ..Person::default()
    }
}

/// Returns the table name and JSON text of each row of the person `id` in the table `people`. Does
/// not check who the caller is: the EXECUTE privilege on `export_person_of` controls access.
pub fn export_of(people: Oid, id: &str) -> Vec<(String, String)> {
    let person = person_of(people, Some(id));
    let table = Table::existing(people);
    let mut links = map::select_links(people, |people| {
        let mut links = map::links();
        links.retain(|link| link.leads_to(people) && link.entry.exported && !link.lacks_condition);
        links
    });
    // `collect` needs the links of each table to be adjacent.
    links.sort_by_cached_key(|link| link.table.name.to_string());

    if links
        .iter()
        .any(|link| link.table.name.schema != table.name.schema)
    {
        require_complete_map();
    }

    let tables: Vec<_> = links.iter().map(|link| link.table.oid).collect();
    rewrite::lock_and_read_consistently(&tables, || {
        gaps::require_complete_export(&table, &person, &links);
        collect(&links, &person)
    })
}

fn require_complete_map() {
    let incomplete = || query::values::<String>(include_str!("incomplete.sql"), &[]);
    if let Some(schema) = as_modules_owner(incomplete).first() {
        error::raise(errors::incomplete_map(schema));
    }
}

fn collect(links: &[Link], person: &Person) -> Vec<(String, String)> {
    links.iter().for_each(search::require_searchable);
    let values = search::in_tables(links, person);
    let conditions = links.iter().zip(values);
    let conditions: Vec<_> = conditions
        .map(|(link, values)| {
            (
                link,
                search::condition(link, &Vec::from_iter(values), person),
            )
        })
        .collect();

    let mut rows = Vec::new();
    for own in conditions.chunk_by(|one, other| one.0.table.oid == other.0.table.oid) {
        let table = &own[0].0.table;
        let query = export_query(own.to_vec());
        let found = as_owner(table.owner, || query::values::<String>(&query, &[]));
        rows.extend(found.into_iter().map(|row| (table.name.to_string(), row)));
    }
    rows
}

/// Runs the export query for a newly declared link with LIMIT 0. An unusable column then fails its
/// declaration, instead of breaking every later export.
pub fn require_exportable(link: &Link) {
    search::require_searchable(link);
    let anybody = Person {
        addresses: vec![(String::new(), "infinity".to_owned())],
        ..Person::default()
    };
    let query = export_query(vec![(link, search::condition(link, &[], &anybody))]) + " LIMIT 0";
    as_owner(link.table.owner, || query::values::<String>(&query, &[]));
}

fn schemas_with(kind: &str, relation: &str, name: &str) -> Vec<String> {
    query::values(SCHEMAS_WITH, &[kind.into(), relation.into(), name.into()])
}

/// Returns `person` and the other ids that a module's `auth_user_map` has for the same user. In
/// `linkup`, a person's id in `users` can differ from their id in `auth.users`.
fn ids_of(person: Uuid) -> Vec<Uuid> {
    let mut ids = vec![person];
    let schemas = schemas_with("table", "auth_user_map", "");
    for (from, to) in [("user_id", "auth_user_id"), ("auth_user_id", "user_id")] {
        for schema in &schemas {
            let query = format!("SELECT {to} FROM {schema}.auth_user_map WHERE {from} = ANY ($1)");
            ids.extend(query::values::<Uuid>(&query, &[ids.clone().into()]));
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
        query::rows(&query, &[ids.to_vec().into()], |row| {
            row.get(1).zip(row.get(2))
        })
    };

    let mut addresses: Vec<_> = queries
        .chain([PRESENT_ADDRESS.to_owned()])
        .flat_map(read)
        .flatten()
        .collect();
    addresses.sort_by(Ord::cmp);
    addresses.dedup();
    addresses
}

/// Builds the export query for one table, from its links and their WHERE conditions. A row that
/// matches several links, such as a letter to oneself, appears once. It gets the shortest `exclude`
/// list among the links that it matches.
fn export_query(mut conditions: Vec<(&Link, String)>) -> String {
    let table = catalog::open(conditions[0].0.table.oid);
    conditions.sort_by_cached_key(|(link, _)| link.omitted_columns().len());

    let case = |(link, condition): &(&Link, String)| {
        // `catalog::column` raises an error if an excluded column is missing. The column may have
        // been renamed, and would otherwise be exported under its new name.
        let literal = |name: &String| quote_literal(&catalog::column(&table, name).name);
        let excluded: Vec<_> = link.omitted_columns().iter().map(literal).collect();
        format!(
            "WHEN {condition} THEN ARRAY[{}]::text[]",
            excluded.join(", ")
        )
    };
    format!(
        "SELECT (to_jsonb(t.*) - CASE {} END)::text FROM {} t WHERE {}",
        conditions.iter().map(case).collect::<Vec<_>>().join(" "),
        catalog::qualified_name(&table),
        any_of(conditions.iter().map(|(_, condition)| condition.clone()))
    )
}
