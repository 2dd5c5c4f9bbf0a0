//! Counts the audit log entries that still contain a person's data, for `verify_erasure`. It finds
//! rows as an erasure does, but also follows links that erase nothing, and reads logs that are not
//! erasable.

use super::deleted_together;
use crate::attachment::literal::nullable;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::{AuditedTable, Source};
use crate::engines::person::erasure::attribution::{Attribution, RowOwner};
use crate::engines::person::erasure::discovery::{Discovery, Reason};
use crate::engines::person::erasure::found::{FoundKeys, KeyOrigin};
use crate::engines::person::erasure::queued::QueuedErasure;
use crate::engines::person::erasure::row_history::{RowHistory, RowStatus};
use crate::engines::person::map::column_names::refers_to;
use crate::engines::person::map::defaults;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, ValuesByLink};
use crate::engines::person::spec::{Holds, Id};
use crate::error::person as errors;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// A result row of `verify_erasure`: the table, the column, `found_in` (`table`, `log`, `key` or
/// `actor`), and the number of rows or entries.
pub type RemainsRow = (String, String, String, i64);

/// An audit log on which the caller has the SELECT privilege. Other logs are not searched.
pub struct SearchedLog {
    pub table: Table,
    /// The log's owner, if the caller has that role's privileges. The log is then read as its
    /// owner, and otherwise as the caller.
    pub owner: Option<Oid>,
    /// Each text or JSON column of the log, with an SQL condition on the alias `l` that is true if
    /// it contains one of the strings passed to `verify_erasure`.
    pub text_tests: Vec<(String, String)>,
}

impl SearchedLog {
    fn as_reader<T>(&self, work: impl FnOnce() -> T) -> T {
        match self.owner {
            Some(owner) => as_owner(owner, work),
            None => work(),
        }
    }

    /// Returns the elements of `audited` whose entries are stored in this log.
    fn own<'a>(
        &self,
        audited: &'a [(RelationName, LoggedTable)],
    ) -> Vec<&'a (RelationName, LoggedTable)> {
        let all = audited.iter();
        all.filter(|(_, logged)| logged.log().oid == self.table.oid)
            .collect()
    }
}

pub struct LogSearch<'a> {
    pub people: Table,
    pub id: Option<String>,
    pub links: &'a [Link],
    pub stored: FoundKeys,
    pub erasure: Option<QueuedErasure>,
    pub logs: &'a [SearchedLog],
}

/// The number of entries for each table, column and `found_in`, such as
/// `["public.orders", "user_id", "log"]`.
#[derive(Default)]
struct EntryCounts {
    counts: BTreeMap<[String; 3], i64>,
    seen: HashSet<(Oid, String)>,
}

impl EntryCounts {
    /// Counts an entry once. If it is found through both `sender_id` and `recipient_id`, it counts
    /// for the column that is added first.
    fn add_entry(&mut self, log: Oid, entry: &str, table: &str, column: &str) {
        if self.seen.insert((log, entry.to_owned())) {
            *self
                .counts
                .entry([table, column, "log"].map(str::to_owned))
                .or_default() += 1;
        }
    }
}

impl LogSearch<'_> {
    /// Returns the result rows for all logs. Also adds the keys of parent rows that it finds in the
    /// logs, such as deleted orders, to `values`, so that the caller can search for their live
    /// items.
    pub fn findings(&self, values: &mut ValuesByLink) -> Vec<RemainsRow> {
        let mut audited = Vec::new();
        for one in AuditedTable::all() {
            audited.extend(
                one.searchable()
                    .into_iter()
                    .map(|logged| (one.table.name.clone(), logged)),
            );
        }

        let mut discovery = Discovery::new(self.links, Reason::Verification, |table| {
            audited
                .iter()
                .filter(|(name, _)| *name == table.name)
                .map(|(_, logged)| logged.clone())
                .collect()
        });

        discovery.tables.retain(|name, rows| {
            rows.logs.retain_mut(|logged| {
                let log = self
                    .logs
                    .iter()
                    .find(|log| log.table.oid == logged.log().oid);
                let Some(log) = log else {
                    return false;
                };
                logged.role = log.owner.unwrap_or_else(catalog::current_user);
                true
            });
            if audited.iter().all(|(known, _)| known != name) {
                audited.extend(
                    rows.logs
                        .iter()
                        .map(|logged| (name.clone(), logged.clone())),
                );
            }
            !rows.logs.is_empty()
        });

        let mut of_others = vec![BTreeSet::new(); values.len()];
        discovery.descend(values, &mut of_others);
        search::merge(values, &of_others);
        if let Some(id) = &self.id {
            warn_of_unknown_owners(&discovery);
            self.warn_of_deleted_together(id, &audited);
        }

        let mut tally = EntryCounts::default();
        self.count_rows(&discovery, values, &mut tally);
        for log in self.logs {
            let own = log.own(&audited);
            log.as_reader(|| {
                self.count_single_entries(log, &own, values, &mut tally);
                self.count_by_column_names(log, &own, &mut tally);
            });
        }

        tally
            .counts
            .into_iter()
            .map(|([table, column, kind], count)| (table, column, kind, count))
            .collect()
    }

    fn warn_of_deleted_together(&self, id: &str, audited: &[(RelationName, LoggedTable)]) {
        // While a legal hold or `erase_after` defers the erasure, all values are retained on
        // purpose, so do not warn about them.
        if let Some(erasure) = &self.erasure
            && erasure.state == ErasureState::Waiting
        {
            return;
        }

        // Collect the start times of the transactions that may have deleted the person. A later
        // `erase_person` or the deadline of a mark overwrites `erased_at`, so also use the stored
        // transactions, and the time of the person's DELETE entry.
        let mut starts: Vec<_> = self
            .erasure
            .iter()
            .map(|erasure| erasure.erased_at)
            .collect();
        let removals = self.erasure.iter().flat_map(|one| &one.transactions);
        let stamped = removals.filter_map(|removal| removal.start);
        starts.extend(stamped.flat_map(pgrx::datum::TimestampWithTimeZone::try_from));
        for log in self.logs {
            for (name, logged) in log.own(audited) {
                if *name == self.people.name {
                    starts.extend(log.as_reader(|| deleted_together::time_of_deletion(logged, id)));
                }
            }
        }

        let mut tables = BTreeSet::new();
        for log in self.logs {
            tables.extend(log.as_reader(|| deleted_together::tables(&log.own(audited), &starts)));
        }
        if !tables.is_empty() {
            errors::deleted_together(id, &Vec::from_iter(tables).join(", "))
                .report(pgrx::PgLogLevel::WARNING);
        }
    }

    /// Counts all unerased entries of each row that has referenced the person, or a parent row that
    /// was last theirs, including those from the time of another owner.
    fn count_rows(&self, discovery: &Discovery, values: &ValuesByLink, tally: &mut EntryCounts) {
        let people = defaults::key_of(self.people.oid).unwrap_or_default();
        let attribution = Attribution::new(discovery, values, &people, &[]);
        for (link_index, link, rows) in discovery.logged_links() {
            let found = &discovery.found[link_index];
            let mut stored = BTreeSet::new();
            if link.includes_children() {
                for origin in [KeyOrigin::Outliving, KeyOrigin::PartlyKept] {
                    stored.extend(self.stored.rows(link.table.oid, origin));
                }
            }
            rows.read(&stored);

            let table = link.table.name.to_string();
            let logs: Vec<_> = rows.logs.iter().map(|logged| logged.log().oid).collect();
            for key in found.keys.union(&stored) {
                let named_person = |history: &&RowHistory| {
                    history.status == RowStatus::Live && found.live.contains(key)
                        || history.versions.iter().any(|version| {
                            if version.is_erased {
                                stored.contains(key)
                            } else {
                                attribution.owner_of_version(link_index, rows, version)
                                    == RowOwner::Person
                            }
                        })
                };

                let histories = rows.histories(key);
                let versions = histories
                    .iter()
                    .filter(named_person)
                    .flat_map(|history| &history.versions);
                for (log, entry) in versions
                    .filter(|version| version.keeps_values())
                    .flat_map(|version| &version.entry)
                {
                    tally.add_entry(logs[*log], entry, &table, &link.column.name);
                }
            }
        }
    }

    /// Counts, in one scan of the log, the entries that contain a searched string, or have the
    /// person's id as their actor or within a composite primary key. Also counts the entries
    /// without a primary key, such as bulk entries, in which a link leads to the person.
    fn count_single_entries(
        &self,
        log: &SearchedLog,
        audited: &[&(RelationName, LoggedTable)],
        values: &ValuesByLink,
        tally: &mut EntryCounts,
    ) {
        let label = |column: &str, kind: &str, test: &str| {
            format!(
                "CASE WHEN {test} THEN {} END",
                quote_literal(&format!("{kind} {column}"))
            )
        };
        let id = nullable(self.id.as_ref());
        let mut hits: Vec<_> = log
            .text_tests
            .iter()
            .map(|(column, test)| label(column, "log", test))
            .collect();

        let mut actors = BTreeSet::from_iter(AuditedTable::actor_columns(&log.table));
        let mut table = String::new();
        for (name, logged) in audited {
            let is_own = &logged.is_own;
            table += &format!("WHEN {is_own} THEN {} ", quote_literal(&name.to_string()));
            actors.extend(logged.layout.filled(&[Source::User]));

            let key = logged.logged_key().unwrap_or("NULL::text".to_owned());
            let mut unkeyed = vec!["NULL".to_owned()];
            let mut in_key = unkeyed.clone();
            for (link, values) in self
                .links
                .iter()
                .zip(values)
                .filter(|(link, _)| link.table.name == *name)
            {
                let column = &link.columns()[0];
                let texts = search::texts(&values.iter().cloned().collect::<Vec<_>>(), 0);
                let texts = format!("{}::text[]", search::array(&texts));
                let has_value = format!(
                    "{} OR {}",
                    logged.has_value(column, &texts),
                    logged.has_value_in_bulk(column, &texts)
                );
                unkeyed.push(label(&column.name, "log", &has_value));

                let index = logged
                    .key_columns()
                    .iter()
                    .position(|part| *part == column.name);
                if let Some(index) = index
                    && link.entry.holds == Holds::Person
                    && logged.key_columns().len() > 1
                {
                    in_key.push(label(
                        &column.name,
                        "key",
                        &format!("{key}::jsonb ->> {index} = {id}"),
                    ));
                }
            }
            if unkeyed.len() > 1 {
                hits.push(format!(
                    "CASE WHEN {is_own} THEN CASE WHEN {key} IS NULL THEN coalesce({}) WHEN {key} LIKE '[%]' THEN coalesce({}) END END",
                    unkeyed.join(", "),
                    in_key.join(", ")
                ));
            }
        }

        actors.retain(|name| {
            log.table
                .column(name)
                .is_some_and(|column| Id::of(column.base_type).is_some())
        });
        hits.extend(actors.iter().map(|column| {
            label(
                column,
                "actor",
                &format!("concat(l.{}) = {id}", quote_ident(column)),
            )
        }));

        let sql = format!(
            "SELECT CASE {table} WHEN false THEN NULL ELSE {} END, h.hit, count(*)
             FROM {} l, unnest(array_remove(ARRAY[{}]::text[], NULL)) h (hit) GROUP BY 1, 2",
            log.table.literal(),
            log.table.name,
            hits.join(", "),
        );
        query::rows(&sql, &[], |row| {
            let hit = row.required::<String>(2);
            let (kind, column) = hit.split_once(' ').unwrap_or_default();
            *tally
                .counts
                .entry([row.required(1), column.to_owned(), kind.to_owned()])
                .or_default() += row.required::<i64>(3);
        });
    }

    /// Counts the entries that have the person's id in a field named like a key to people, such as
    /// `user_id`. This finds tables and columns that were dropped before the map knew them.
    fn count_by_column_names(
        &self,
        log: &SearchedLog,
        audited: &[&(RelationName, LoggedTable)],
        tally: &mut EntryCounts,
    ) {
        let any = audited.first().map(|(_, logged)| logged.clone());
        let any = any.or_else(|| LoggedTable::of_unknown_table(log.table.oid));
        let (Some(any), Some(id)) = (any, &self.id) else {
            return;
        };

        let known = audited
            .iter()
            .enumerate()
            .map(|(index, (_, logged))| format!("WHEN {} THEN {index} ", logged.is_own));
        let [schema, table] =
            ["<schema>", "<table>"].map(|placeholder| any.layout.sql(placeholder));
        let number = id
            .parse::<i64>()
            .map_or("$id".to_owned(), |number| number.to_string());
        let sql = format!(
            "SELECT DISTINCT {}, field.pair ->> 'key', CASE {} WHEN false THEN 0 END, {schema}::text, {table}::text, {} IS NULL
             FROM {} l, {}, jsonb_path_query(image,
                 '$[*] ? (@.* == $id || @.* == {number}).keyvalue() ? (@.value == $id || @.value == {number})',
                 jsonb_build_object('id', $1), true) field (pair) ORDER BY 2",
            any.entry_id(),
            String::from_iter(known),
            any.logged_key().unwrap_or("NULL".to_owned()),
            log.table.name,
            any.images(),
        );

        // Look for fields that are named like a mapped column, except `id`: the `id` 42 of a
        // dropped table probably has nothing to do with user 42.
        let mapped = self
            .links
            .iter()
            .filter(|link| link.entry.holds == Holds::Person && link.column.name != "id");
        let mapped = HashSet::<&String>::from_iter(mapped.map(|link| &link.column.name));

        query::rows(&sql, &[id.as_str().into()], |row| {
            let column = row.required::<String>(2);
            if !mapped.contains(&column) && !refers_to(&column, &self.people.name.relation) {
                return;
            }

            let name = match (row.get::<i32>(3), row.get::<String>(5)) {
                (Some(index), _) => {
                    let name = &audited[index as usize].0;
                    // Skip entries without a primary key (column 6), and columns that the table
                    // still has. `count_single_entries` and `count_rows` are responsible for these.
                    if row.required(6)
                        || Table::named(name).is_some_and(|table| table.column(&column).is_some())
                    {
                        return;
                    }
                    name.clone()
                }
                (None, Some(table)) => RelationName::new(
                    &row.get::<String>(4)
                        .unwrap_or(log.table.name.schema.clone()),
                    &table,
                ),
                (None, None) => log.table.name.clone(),
            };
            tally.add_entry(
                log.table.oid,
                &row.required::<String>(1),
                &name.to_string(),
                &column,
            );
        });
    }
}

/// Warns about rows of a dropped or no longer audited table whose entries never contain the link's
/// column, as when only changed columns were logged. They may be the person's, but cannot be found.
fn warn_of_unknown_owners(discovery: &Discovery) {
    for (_, link, rows) in discovery.logged_links() {
        if link.ended.is_some()
            && link.includes_children()
            && AuditedTable::of(link.table.oid).is_none()
        {
            let count = rows
                .logs
                .iter()
                .map(|logged| logged.rows_without(&link.columns()[0]))
                .sum();
            if count > 0 {
                errors::unknown_owners(&link.table.name.to_string(), &link.column.name, count)
                    .report(pgrx::PgLogLevel::WARNING);
            }
        }
    }
}
