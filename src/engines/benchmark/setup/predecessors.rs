//! Remembers the columns that a benchmark has published, after it is dropped or gets another value.
//!
//! Suppose that one of six people withdraws, and a migration then drops the benchmark and creates it
//! again. The new one does not know that the other five are in their 30-day cooldown, and the two
//! averages would reveal the sixth salary. So the new benchmark excludes everybody until the last
//! cooldown of its *predecessor* has ended.
//!
//! Until a benchmark takes the column over, `community_state.rule` has a row for it. Its partner is
//! the benchmark that has published the column, or empty if that was dropped.

use super::overlap::{self, ValueColumns};
use crate::attachment::stored_rules::{self, RuleKey, StoredRule};
use crate::attachment::table::Table;
use crate::engines::benchmark::brackets::{option, unread};
use crate::engines::benchmark::changes::cooldown::{self, CooldownCause};
use crate::engines::benchmark::objects::name::{BenchmarkName, TABLES};
use crate::engines::benchmark::objects::{layout, triggers};
use crate::error::benchmark as errors;
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::column_origin::ColumnOrigin;
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The value of `community_state.rule.kind`.
const KIND: &str = "drop_benchmark";

/// The number that stands for all columns of a table.
const ANY_COLUMN: i16 = 0;

/// Returns the end of the last cooldown, if the benchmark stopped publishing now. It is in seconds
/// since 1970, or NULL if nobody is or was recently published. $1 is true if readers may have seen
/// the blocks, and $2 if they may have seen brackets.
const LAST_COOLDOWN: &str = "
WITH everybody AS (SELECT rests_until FROM <memory> WHERE person = <everybody> AND rests_until > now())
SELECT date_part('epoch', max(rests_until)) FROM (
    TABLE everybody
    UNION ALL SELECT rests_until FROM <memory> WHERE $1
    UNION ALL SELECT rests_until FROM <people> WHERE $1 AND block IS NULL
    UNION ALL SELECT now() + <cooldown> WHERE $1 AND EXISTS (TABLE <blocks>) OR $2 AND NOT EXISTS (TABLE everybody)) AS cooldown
WHERE rests_until > now()";

/// The argument of a rule.
#[derive(Serialize, Deserialize)]
struct Publication {
    /// The column's number, which still identifies it after a rename.
    column: i16,
    /// The end of the last cooldown, in seconds since 1970.
    until: f64,
    /// The column was one of [`ValueColumns::auxiliary`].
    #[serde(default)]
    is_auxiliary: bool,
}

/// The recent publications of the columns that a new benchmark reads.
pub struct Predecessors {
    /// The name of one of the columns' tables, for messages.
    pub table: String,
    rules: Vec<(StoredRule, Publication)>,
}

/// Returns the stored publications whose cooldown has not ended, and deletes the others.
fn current() -> Vec<(StoredRule, Publication)> {
    let now = query::value::<f64>("SELECT date_part('epoch', now())", &[]);
    let mut current = Vec::new();
    for rule in stored_rules::all() {
        if rule.key.kind != KIND {
            continue;
        }
        match serde_json::from_str::<Publication>(&rule.argument) {
            Ok(publication) if Some(publication.until) > now => current.push((rule, publication)),
            _ => stored_rules::forget_row(&rule),
        }
    }
    current
}

fn is_about(rule: &StoredRule, table: &Table) -> bool {
    let name = table.name.to_string();
    rule.key.table == name || rule.other_names.contains(&name)
}

/// Runs before a DROP statement, which may take a benchmark's tables and its cooldowns with it, as
/// `DROP SCHEMA side CASCADE` does. Tables in the schema of the consent table are dropped with it.
pub fn remember_before_drop(command: &DdlCommand) {
    if ![DdlAction::DropTable, DdlAction::Cascade].contains(&command.action) {
        return;
    }
    let mut dropped: Vec<Oid> = command.relations().collect();
    dropped.retain(|relation| lookup::is_table(*relation));

    let mut names = BTreeSet::new();
    for &table in &dropped {
        let named = |suffix: &&str| BenchmarkName::of_table(table, suffix);
        names.extend(TABLES.iter().filter_map(named));
        let is_bound = |name: &BenchmarkName| {
            name.consent().is_some_and(|consent| {
                consent.relation.oid == table && consent.relation.name.schema == name.schema
            })
        };
        names.extend(triggers::benchmarks_of(table).into_iter().filter(is_bound));
    }

    for name in names {
        if name.tables().count() == TABLES.len() && name.is_owned_by(catalog::current_user()) {
            // The owner may have lost access to the tables, or they are damaged. That must not keep
            // anybody from dropping them.
            let _ = attempt_unless_locked(|| remember_dropped(&name, &dropped));
        }
    }
}

/// Runs before a benchmark is dropped. If it has lost its source, any column of the tables with its
/// triggers may have been published. Skips the tables that are `dropped` together with it.
pub fn remember_dropped(name: &BenchmarkName, dropped: &[Oid]) {
    name.owner_switch().run(|| {
        let value = ValueColumns::of_benchmark(name);
        let mut columns = match &value {
            Some(value) => significant(value).clone(),
            None => {
                let tables = triggers::tables(name).into_iter();
                tables.map(|table| (table.to_u32(), ANY_COLUMN)).collect()
            }
        };
        columns.retain(|(table, _)| !dropped.contains(&(*table).into()));
        remember(name, &columns, &value.unwrap_or_default(), String::new());
    });
}

/// Runs when the value of a benchmark is computed from the `current` columns instead of `former`.
pub fn remember_replaced(name: &BenchmarkName, former: &ValueColumns, current: &ValueColumns) {
    remember(
        name,
        &(significant(former) - &current.all),
        former,
        name.view(),
    );
}

fn significant(columns: &ValueColumns) -> &BTreeSet<ColumnOrigin> {
    if columns.numbers.is_subset(&columns.auxiliary) {
        &columns.all
    } else {
        &columns.numbers
    }
}

fn remember(
    name: &BenchmarkName,
    columns: &BTreeSet<ColumnOrigin>,
    value: &ValueColumns,
    partner: String,
) {
    if columns.is_empty() || name.tables().count() < TABLES.len() {
        return;
    }
    let shows_brackets = option::value(name).is_some() && option::may_have_published(name);
    let arguments = [(!unread::contains(name)).into(), shows_brackets.into()];
    let Some(until) = name.rows(LAST_COOLDOWN, &arguments, |row| row.get::<f64>(1))[0] else {
        return;
    };

    let stored = current();
    for origin @ (table, column) in columns {
        // A role that may only read a table must not be able to delay its owner's benchmarks.
        let Some(table) = Table::of((*table).into()).filter(Table::is_owned_by_caller) else {
            continue;
        };
        let key = RuleKey {
            kind: KIND.to_owned(),
            name: lookup::column_name(table.oid, *column).unwrap_or_default(),
            table: table.name.to_string(),
            partner: partner.clone(),
        };
        let mut publication = Publication {
            column: *column,
            until,
            is_auxiliary: value.auxiliary.contains(origin),
        };
        if let Some((_, earlier)) = stored.iter().find(|(rule, _)| rule.key == key) {
            publication.until = until.max(earlier.until);
            publication.is_auxiliary &= earlier.is_auxiliary;
        }
        if !table.is_temporary() {
            key.store_without_trigger(&serde_json::json!(publication).to_string());
        }
    }
}

/// Finds the predecessors of the benchmark `name`, whose value is now computed from `columns`. An
/// existing benchmark passes its `former` columns, and knows whom it has published itself.
pub fn find(
    name: &BenchmarkName,
    columns: &ValueColumns,
    former: Option<&ValueColumns>,
) -> Option<Predecessors> {
    let mut gained = Vec::new();
    for origin @ (table, number) in &columns.all {
        if !former.is_some_and(|former| former.all.contains(origin)) {
            let table = Table::of((*table).into())?;
            gained.push((lookup::column_name(table.oid, *number)?, *number, table));
        }
    }

    let mut rules = current();
    rules.retain(|(rule, publication)| {
        let is_own = former.is_some() && rule.key.partner == name.view();
        let is_gained = gained.iter().any(|(column, number, table)| {
            let is_auxiliary = columns.auxiliary.contains(&(table.oid.to_u32(), *number));
            is_about(rule, table)
                && !(is_auxiliary && publication.is_auxiliary)
                && (rule.key.name == *column || [ANY_COLUMN, *number].contains(&publication.column))
        });
        is_gained && !is_own
    });
    let table = rules.first()?.0.key.table.clone();
    Some(Predecessors { table, rules })
}

impl Predecessors {
    /// Makes the benchmark exclude everybody. It stores the cooldown itself from now on.
    pub fn start_cooldown(self, name: &BenchmarkName) {
        let ends = self.rules.iter().map(|(_, publication)| publication.until);
        let end = query::value("SELECT to_timestamp($1)", &[ends.reduce(f64::max).into()]);
        cooldown::suppress_all_blocks(name);
        cooldown::start_until(name, end, Some(CooldownCause::Predecessor));
        for (rule, publication) in &self.rules {
            if publication.column != ANY_COLUMN {
                stored_rules::forget_row(rule);
            }
        }
        errors::has_predecessor(&name.view(), &self.table).report(PgLogLevel::NOTICE);
    }
}

/// Forgets the publications of the table's columns, and returns their number.
pub fn forget_publications(table: &Table) -> i64 {
    let mut forgotten = 0;
    for (rule, _) in current().iter().filter(|(rule, _)| is_about(rule, table)) {
        stored_rules::forget_row(rule);
        forgotten += 1;
    }
    forgotten
}

/// Implements `forget_rules()`: forgets the publications of the table's columns, and ends the
/// cooldowns that they have caused in the caller's benchmarks. Returns the number of both.
pub fn forget(table: &Table) -> i64 {
    let mut forgotten = forget_publications(table);
    for name in overlap::readers_of(&[table.oid]) {
        if name.is_complete() && name.is_owned_by(catalog::current_user()) {
            name.owner_switch().run(|| {
                if cooldown::has_cause(&name, CooldownCause::Predecessor) {
                    layout::lock_out_refreshes(&name);
                    forgotten += i64::from(cooldown::end_for_everybody(
                        &name,
                        CooldownCause::Predecessor,
                    ));
                    cooldown::suppress_all_blocks(&name);
                }
            });
        }
    }
    forgotten
}
