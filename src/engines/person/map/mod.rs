//! Reads and changes the personal data map, which is a list of links.
//!
//! Only a stored answer makes a link export rows, and `defaults` derives the unanswered links from
//! the `foreign_keys`. A link's `case` decides which log entries are erased. `former` stores the links that a migration
//! has removed, which older entries still need.
//! `search` finds a person's rows by following the links from parents to children.
//! `personal_columns` decides which values are erased from the log although their row stays.

pub mod case;
pub mod column_names;
pub mod condition;
pub mod defaults;
pub mod foreign_keys;
pub mod former;
pub mod gaps;
pub mod link;
pub mod personal_columns;
pub mod polymorphic;
pub mod search;

use self::foreign_keys::{ColumnRef, ForeignKeys};
use self::link::Link;
use super::spec::{Entry, Holds, People, Role};
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{argument, check, module_script, store, trigger};
use crate::error::{self, person as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{self};
use crate::pg::context::{with_settings, with_standard_sql};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys;
use std::cell::{LazyCell, OnceCell, RefCell};
use std::mem::DropGuard;
use std::rc::Rc;

const TRIGGER: &str = "personal_data_";

const ERASURE_OF_SHARED_ROWS: &str =
    "The rows are shared, so only the entries of deleted rows are erased, and the others are kept.";

/// Runs `work` as the owner of the table `community_state.module`, so that the caller needs no
/// privileges in that schema. Uses the current user if the table does not exist.
pub fn as_modules_owner<T>(work: impl FnOnce() -> T) -> T {
    let registry = catalog::find("community_state", "module");
    as_owner(
        registry.map_or_else(catalog::current_user, |table| {
            catalog::owner(&catalog::open(table))
        }),
        work,
    )
}

/// Returns all current links, both declared and derived, ordered by table and column name.
pub fn links() -> Vec<Link> {
    read_links(None)
}

backend_state! {
    /// The links of the running [`with_shared_links`], which are read at their first use.
    static SHARED: RefCell<Option<Rc<OnceCell<Rc<[Link]>>>>> = const { RefCell::new(None) };
}

/// Runs `work`, which must not change the schema, and lets its calls of [`shared_links`] read the
/// map only once. `status()` would otherwise read it for each declaration.
pub fn with_shared_links<T>(work: impl FnOnce() -> T) -> T {
    let outer = SHARED.with_borrow(Clone::clone);
    SHARED.set(Some(outer.clone().unwrap_or_default()));
    let _restore = DropGuard::new(outer, |outer| SHARED.set(outer));
    work()
}

/// Returns the same as [`links`].
pub fn shared_links() -> Rc<[Link]> {
    let shared = SHARED.with_borrow(Clone::clone).unwrap_or_default();
    shared.get_or_init(|| links().into()).clone()
}

/// Returns a test of whether a column may lead to a person: it is a link, or it is named like a
/// person's id, which also applies before `declare_people` is called.
pub fn person_test() -> impl Fn(&Table, &str) -> bool {
    let links = LazyCell::new(links);
    move |table, column| {
        let is_link = |link: &Link| {
            link.table.oid == table.oid
                && link.column.name == column
                && !matches!(link.entry.holds, Holds::Nobody | Holds::Copy)
        };
        column_names::suggests_a_person(column) || links.iter().any(is_link)
    }
}

/// Returns the links that the map would have if `column` were not declared.
pub fn links_without(column: &ColumnRef) -> Vec<Link> {
    read_links(Some(column))
}

fn read_links(undeclared: Option<&ColumnRef>) -> Vec<Link> {
    let read = || {
        query::rows(include_str!("map.sql"), &[], |row| {
            let mut entry: Entry =
                argument::read(TRIGGER, "a table of the map", &[row.required(2)]);
            let action = row
                .get::<String>(3)
                .and_then(|letter| letter.bytes().next())
                .map(KeyAction::of);
            entry.erasure = entry
                .erasure
                .or(action.map(foreign_keys::describe_on_delete));
            Table::of(row.required(1)).zip(Some(entry))
        })
    };

    with_standard_sql(|| {
        // A plan that is cached while `pg_trigger` is small would scan it for each declaration.
        let by_index = [(c"enable_seqscan", "off"), (c"jit", "off")];
        let entries = as_modules_owner(|| with_settings(&by_index, read));
        let keys = ForeignKeys::read();
        let (plain, mut links): (Vec<_>, Vec<_>) = entries
            .into_iter()
            .flatten()
            .map(|(table, entry)| Link::new(table, entry, &keys))
            .filter(|link| Some(&link.column) != undeclared)
            .partition(|link| link.entry.is_plain);
        let owning = links.iter().filter(|link| link.entry.holds == Holds::Owned);
        let owned: Vec<_> = owning.filter_map(|one| one.to_owned_rows(&keys)).collect();
        links.extend(owned);

        let people = defaults::declared();
        if !people.is_empty() {
            defaults::add(&mut links, &plain, &people, &keys);
        }
        for link in links.iter_mut().filter(|link| !link.is_typed()) {
            link.lacks_condition = polymorphic::lacks_condition(link)
                || condition::changed_comparison(&link.table, link.entry.condition.as_ref())
                    .is_some();
        }
        link::mark_other_parties(&mut links);
        link::mark_unreached(&mut links);
        for link in links.iter_mut().filter(|link| link.entry.is_shared()) {
            let sentences = [link.entry.erasure.as_deref(), Some(ERASURE_OF_SHARED_ROWS)];
            let sentences: Vec<_> = sentences.into_iter().flatten().collect();
            link.entry.erasure = Some(sentences.join(" "));
        }

        links.sort_by_cached_key(|link| (link.table.name.to_string(), link.column.name.clone()));
        links
    })
}

/// Returns the links that `select` chooses for `people`, which is a table of `declare_people` or
/// `auth.users`. As in [`Link::leads_to`], the argument `None` of `select` stands for the accounts.
///
/// After `declare_people('auth.users')`, that table is both, so this combines both selections. Only
/// the accounts have the declared columns without a foreign key in another role's table, and the
/// links that were removed before that call.
pub fn select_links(
    people: pg_sys::Oid,
    select: impl Fn(Option<pg_sys::Oid>) -> Vec<Link>,
) -> Vec<Link> {
    if !store::has::<People>(people) {
        return select(None);
    }

    let mut links = select(Some(people));
    if accounts().is_some_and(|table| table.oid == people) {
        let identity = |link: &Link| {
            let parent = link.parent.as_ref().map(|parent| parent.table);
            (link.table.name.clone(), link.columns(), parent)
        };
        let known: Vec<_> = links.iter().map(identity).collect();

        // Omit email addresses and integer columns, in which an account's uuid cannot be found.
        let is_searchable = |link: &Link| match link.entry.holds {
            Holds::Person => link.ended.is_some() || search::holds_uuids(link),
            holds => holds == Holds::Parent,
        };
        let of_accounts = select(None).into_iter().filter(is_searchable);
        links.extend(of_accounts.filter(|link| !known.contains(&identity(link))));
    }
    links
}

/// Returns `auth.users`, if its ids are uuids.
pub fn accounts() -> Option<Table> {
    let table = Table::of(catalog::find("auth", "users")?)?;
    (table.column("id")?.base_type == pg_sys::UUIDOID).then_some(table)
}

pub fn open_own(table: pg_sys::Oid) -> OpenRelation {
    catalog::require_own_table(table);
    SetupLocks::default().block_writers([table]).acquire();
    catalog::open(table)
}

/// Validates a column's declaration and stores it in a trigger on `table`. It replaces any earlier
/// declaration of that column.
pub fn store(table: pg_sys::Oid, mut entry: Entry) {
    let key = entry.key();
    entry.trigger = declared(table, &key).map_or_else(|| free_name(table, &key), |old| old.trigger);
    check::require_valid(table, &entry);
    store::write(table, &entry);
}

/// Checks that the caller owns the table, and acquires the locks for dropping the trigger that
/// stores the declaration of column `key`.
pub fn lock_for_removal(table: pg_sys::Oid, key: &str) {
    catalog::require_own_table(table);
    let mut locks = SetupLocks::default().block_writers([table]);
    if let Some(entry) = declared(table, key) {
        locks = locks.for_removal(table, &entry);
    }
    locks.acquire();
}

/// Drops the declaration of column `key`, and returns whether there was one.
pub fn remove(table: pg_sys::Oid, key: &str) -> bool {
    let Some(entry) = declared(table, key) else {
        return false;
    };
    store::remove(table, &entry);
    true
}

pub fn declared(table: pg_sys::Oid, key: &str) -> Option<Entry> {
    let mut entries = declarations(table).into_iter();
    entries.find(|entry| entry.key() == key)
}

pub fn declarations(table: pg_sys::Oid) -> Vec<Entry> {
    let all = store::attachments::<Entry>(table);
    all.iter().filter_map(|one| one.typed().cloned()).collect()
}

pub fn free_name(table: pg_sys::Oid, key: &str) -> String {
    let stem = format!("{TRIGGER}{}", &key[..key.floor_char_boundary(40)]);
    let taken = trigger::on(&[table]);
    let mut name = stem.clone();
    let mut number = 1;
    while taken.iter().any(|trigger| trigger.name == name) {
        number += 1;
        name = format!("{stem}_{number}");
    }
    name
}

/// Resolves the declared column's parent table and tables of people. For `holds => 'owned'` on
/// `orders.address_id`, returns the reverse link, `addresses.id`, by which an export reads
/// addresses.
pub fn link_of(table: pg_sys::Oid, entry: &Entry) -> Link {
    // The installation scripts of modules declare only columns that lead to `auth.users`. So skip
    // the tables of `declare_people`, which would require reading every foreign key in the
    // database.
    let people = if module_script::is_running() {
        Vec::new()
    } else {
        defaults::declared()
    };
    let keys = if people.is_empty() {
        ForeignKeys::of_table(table)
    } else {
        ForeignKeys::read()
    };
    let mut link = Link::new(Table::existing(table), entry.clone(), &keys);

    if entry.holds == Holds::Owned {
        if entry.condition.is_some() || !entry.columns_with(Role::Excluded).is_empty() {
            error::raise(errors::owned_takes_whole_rows());
        }
        let is_no_person = |owned: &Link| people.iter().all(|one| one.table.oid != owned.table.oid);
        let needed = "a foreign key to a table other than one of people";
        let refuse = || {
            error::raise(errors::unfit_column(
                &link.table.name.to_string(),
                &link.column.name,
                needed,
            ))
        };
        return link
            .to_owned_rows(&keys)
            .filter(is_no_person)
            .unwrap_or_else(refuse);
    }

    if !people.is_empty() {
        defaults::assign_people(std::slice::from_mut(&mut link), &people, &keys);
    }
    link
}
