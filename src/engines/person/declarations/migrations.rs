//! Detects DDL that removes a link, such as `orders.user_id`. If its table is audited with
//! `erasable => true`, the link is then stored in `community_state.former_link`, so that deleting a
//! user still erases the old audit log entries of their orders. A dropped personal column is stored
//! there too.
//!
//! Most links are derived from foreign keys and have no trigger of their own. Dropping the key on
//! `orders.user_id` also removes the link `items.order_id`. So the event triggers compare the whole
//! map before and after each statement that could remove a link.

use super::exclusions;
use crate::attachment::module_script;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::EntryNames;
use crate::engines::audit::log_copies::{self, AuditedTable, stopped};
use crate::engines::person::erasure::job;
use crate::engines::person::map;
use crate::engines::person::map::defaults;
use crate::engines::person::map::former::{self, FormerLink};
use crate::engines::person::map::link::Link;
use crate::engines::person::map::personal_columns::{self, DroppedColumn, ValueColumn};
use crate::engines::person::spec::Holds;
use crate::engines::person::starts::deletion;
use crate::error::person as errors;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, constraints};
use crate::pg::context::{is_extension_script, message_start};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlEvent};
use crate::pg::trees::trigger_command::TriggerCommand;
use crate::{attachment, settings, state};
use pgrx::PgLogLevel;
use pgrx::datum::TimestampWithTimeZone;
use pgrx::datum::datetime_support::clock_timestamp;
use pgrx::pg_sys::{Oid, TimestampTz};
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::mem::DropGuard;

/// A link of an audited table to one table of `people` (`None` is `auth.users`). Its `description`
/// is prepared before the DDL runs, while the names of its tables can still be looked up.
struct AuditedLink {
    link: Link,
    people: Option<Oid>,
    description: FormerLink,
    /// The link's personal columns with their numbers, if the statement alters its table.
    personal_columns: Vec<(i16, DroppedColumn)>,
}

/// The links of audited tables before a DDL statement. Those that are missing afterwards get
/// stored.
struct MapBeforeDdl {
    links: Vec<AuditedLink>,
    /// The audit logs of each table that the statement may drop. They cannot be looked up
    /// afterwards.
    logs: HashMap<Oid, Vec<(Oid, EntryNames)>>,
    at: TimestampWithTimeZone,
}

backend_state! {
    /// The map as it was before each running DDL statement, since statements can nest. The key is
    /// the start time of the client's query and the statement's id. What a failed statement leaves
    /// here is discarded by the DDL of a later query.
    static RUNNING: RefCell<HashMap<(TimestampTz, usize), MapBeforeDdl>> = RefCell::default();
    static IS_WATCHING: Cell<bool> = const { Cell::new(true) };
}

/// Runs `work` without comparing the map, which saves reading it twice per DDL statement. A link
/// that `work` removes is not stored.
pub fn unwatched(work: impl FnOnce()) {
    let before = IS_WATCHING.replace(false);
    let _restore = DropGuard::new(before, |before| IS_WATCHING.set(before));
    work();
}

pub fn before_statement(event: &DdlEvent) {
    let id = (message_start(), event.id());
    RUNNING.with_borrow_mut(|all| all.retain(|other, _| other.0 == id.0 && *other != id));
    if !settings::follows_ddl()
        || !IS_WATCHING.get()
        || module_script::is_running()
        || is_extension_script()
        || !state::has_table(former::TABLE)
    {
        return;
    }

    if let Some(command) = TriggerCommand::of(event).filter(ends_recording) {
        warn_on_error(|| {
            let end = clock_timestamp();
            for one in audited_links()
                .into_iter()
                .filter(|one| one.link.table.oid == command.table)
            {
                one.description.store(&logs_of(command.table), end);
            }
        });
    }

    let Some(command) = event.command() else {
        return;
    };
    exclusions::refuse_column_rename(&command);
    if let Some(before) = read_map_before(&command) {
        RUNNING.with_borrow_mut(|all| all.insert(id, before));
    }
}

pub fn after_statement(event: &DdlEvent) {
    deletion::clear_link_cache();
    if let Some(MapBeforeDdl { links, logs, at }) =
        RUNNING.with_borrow_mut(|all| all.remove(&(message_start(), event.id())))
        && state::has_table(former::TABLE)
    {
        warn_on_error(|| {
            let end = clock_timestamp();
            let now = Snapshot::Latest.run(map::links);

            for AuditedLink {
                link,
                people,
                description,
                personal_columns,
            } in links
            {
                store_dropped_columns(link.table.oid, &description, personal_columns, at);

                let parent = |link: &Link| link.parent.as_ref().map(|parent| parent.table);
                let stays = now.iter().any(|new| {
                    new.column == link.column && parent(new) == parent(&link) && new.leads_to(people)
                    // A declared column stays on the map when its foreign key is dropped. Store its
                    // link anyway: if `author_id` later references `authors` instead of `users`,
                    // its older logged values must still be read as ids of users.
                    && (new.action.is_some() || link.action.is_none())
                });

                let table = link.table.oid;
                match logs.get(&table) {
                    _ if stays => (),
                    Some(logs) => description.store(logs, end),
                    // Date the link at the statement's start (`at`). The log resolves column names
                    // by time, and at the statement's end it may already list the column as
                    // dropped.
                    None => description.store(&logs_of(table), at),
                }
            }
        });
    }
}

fn store_dropped_columns(
    table: Oid,
    link: &FormerLink,
    mut columns: Vec<(i16, DroppedColumn)>,
    at: TimestampWithTimeZone,
) {
    columns.retain(|(number, _)| lookup::column_name(table, *number).is_none());
    if !columns.is_empty() {
        let dropped = columns.into_iter().map(|(_, column)| column).collect();
        link.with_dropped_columns(dropped)
            .store(&logs_of(table), at);
    }
}

fn personal_columns_of(link: &Link) -> Vec<(i16, DroppedColumn)> {
    if !personal_columns::has_staying_rows(link) {
        return Vec::new();
    }

    let mut found = Vec::new();
    for column in ValueColumn::all(&link.table) {
        if column.can_be_personal_for(link)
            && let Some(number) = lookup::column_number(link.table.oid, &column.name)
        {
            found.push((number, column.into()));
        }
    }
    found
}

/// Adds the new names of renamed tables to `former_link`. Each pair is a table before and after.
pub fn follow_renames(renamed: &[[Table; 2]]) {
    if !module_script::is_running() && state::has_table(former::TABLE) {
        renamed.iter().for_each(exclusions::refuse_table_rename);
        let names = renamed
            .iter()
            .map(|[former, now]| (former.name.clone(), now.name.clone()));
        former::follow_renames(&names.collect::<Vec<_>>());
    }
}

fn ends_recording(command: &TriggerCommand) -> bool {
    let mut switches = command.switches.iter();
    switches.any(|one| !one.is_on && one.trigger.as_deref() == Some(log_copies::TRIGGER))
        && !lookup::is_partition(command.table)
        && AuditedTable::erasable(command.table).is_some()
}

fn read_map_before(command: &DdlCommand) -> Option<MapBeforeDdl> {
    let tables = || command.relations().filter(|one| lookup::is_table(*one));
    let may_have_links = |table: Oid| {
        !lookup::is_partition(table)
            && (attachment::trigger::may_be_on(&[table])
                || !constraints::linked_tables(table).is_empty())
    };

    match command.action {
        DdlAction::Alter | DdlAction::Drop | DdlAction::DropTable | DdlAction::Cascade
            if tables().any(may_have_links) =>
        {
            warn_on_error(|| {
                let mut links = audited_links();
                for one in &mut links {
                    if command.action == DdlAction::Alter
                        && tables().any(|table| table == one.link.table.oid)
                    {
                        one.personal_columns = personal_columns_of(&one.link);
                    }
                }

                let dropped = tables().filter(|table| {
                    command.action != DdlAction::Alter
                        && links.iter().any(|one| one.link.table.oid == *table)
                });
                let logs = dropped.map(|table| (table, logs_of(table))).collect();
                (!links.is_empty()).then(|| MapBeforeDdl {
                    links,
                    logs,
                    at: clock_timestamp(),
                })
            })
        }
        _ => None,
    }
}

/// Stores newly mapped links whose tables were audited with `erasable => true`, but are no longer
/// audited. The links were unknown when auditing stopped, so erasures would otherwise miss those
/// tables' old log entries.
pub fn store_stopped_links(links: &[Link]) {
    let stored = former::read();
    let all_people = defaults::all_people();
    for link in links.iter().filter(|link| is_worth_storing(link)) {
        for stop in stopped::recordings(&link.table) {
            for &people in &all_people {
                let is_known = stored
                    .iter()
                    .any(|one| one.describes(link, people, stop.began));
                if job::follows(link, people) && !is_known {
                    FormerLink::of(link, people).store(&[(stop.log, stop.names.clone())], stop.at);
                }
            }
        }
    }
    deletion::clear_link_cache();
}

/// Returns false for links that cannot erase anything: those declared with `stays => true`, and
/// those with `holds => 'parent'` that have lost their foreign key.
fn is_worth_storing(link: &Link) -> bool {
    !link.entry.stays && (link.entry.holds != Holds::Parent || link.parent.is_some())
}

fn audited_links() -> Vec<AuditedLink> {
    let all_people = defaults::all_people();
    let audited = if all_people.is_empty() {
        Vec::new()
    } else {
        AuditedTable::tables()
    };
    // Reading the map is slow, so skip it unless some table is audited with `erasable => true`.
    if !audited
        .iter()
        .any(|table| AuditedTable::erasable(*table).is_some())
    {
        return Vec::new();
    }

    let mut found = Vec::new();
    for link in Snapshot::Latest.run(map::links) {
        if audited.contains(&link.table.oid) && is_worth_storing(&link) {
            let served = all_people
                .iter()
                .copied()
                .filter(|people| job::follows(&link, *people));
            found.extend(served.map(|people| AuditedLink {
                link: link.clone(),
                people,
                description: FormerLink::of(&link, people),
                personal_columns: Vec::new(),
            }));
        }
    }
    found
}

/// Returns the table's current and previous audit logs, each with the names that identify the
/// table's entries in it. Omits a log if the table's owner lacks the privileges of the log's owner.
fn logs_of(table: Oid) -> Vec<(Oid, EntryNames)> {
    let Some(audited) = AuditedTable::of(table) else {
        return Vec::new();
    };
    let owner = audited.table.owner;
    let logs = as_owner(owner, || audited.searchable()).into_iter();
    let own = logs.filter(|logged| catalog::has_privileges_of(owner, logged.log().owner));
    own.map(|logged| (logged.log().oid, logged.names()))
        .collect()
}

/// Turns an error in `work` into a warning, so that DDL still succeeds if the map cannot be read,
/// as in the middle of a restore. Lock timeouts and deadlocks are raised.
fn warn_on_error<T: Default>(work: impl FnOnce() -> T) -> T {
    attempt_unless_locked(work).unwrap_or_else(|reason| {
        errors::map_not_remembered(&reason).report(PgLogLevel::WARNING);
        T::default()
    })
}
