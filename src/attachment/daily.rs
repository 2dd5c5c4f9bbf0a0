//! Checks that read a table's rows, for example to find two users who chose each other but have no
//! match. Bulk loads and restores bypass triggers, so `maintain()` runs each check in its first
//! call and then daily. The result (the *finding*) is stored in `community_state.daily_check`, from
//! where `status()` reports it without reading the table. Other daily work, such as analyzing audit
//! logs, is scheduled in the same way.

use super::table::Table;
use crate::pg::query::{self, Snapshot, Uncached};
use crate::state;
use pgrx::JsonB;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::HashSet;

const TABLE: &str = "daily_check";

/// Returns the tables for which check $1 is not due. The interval is an hour less than a day, so
/// that a job that runs at the same time each day never skips one.
const RECENT: &str = "
SELECT object FROM community_state.daily_check WHERE name = $1 AND checked_at > now() - interval '23 hours'";

const STORE_FINDING: &str = "
INSERT INTO community_state.daily_check VALUES ($1, $2, now(), $3)
ON CONFLICT (name, object) DO UPDATE SET checked_at = excluded.checked_at, finding = excluded.finding RETURNING true";

const FINDING: &str =
    "SELECT finding FROM community_state.daily_check WHERE (name, object) = ($1, $2)";

const DELETE_FINDING: &str =
    "DELETE FROM community_state.daily_check WHERE (name, object) = ($1, $2) RETURNING true";

pub struct DailyCheck {
    pub name: &'static str,
    /// Lists the tables to check. Every call of `maintain()` runs this, so it must read only the
    /// catalog.
    pub subjects: fn() -> Vec<Table>,
    /// Checks one table, and is called as the owner of `community_state`. The check stays due until
    /// it calls [`DailyCheck::store_finding`].
    pub run: fn(&Table),
}

impl DailyCheck {
    /// Returns the tables to check whose owner's privileges the current user has, except temporary
    /// ones.
    pub fn own_subjects(&self) -> Vec<Table> {
        let mut subjects = (self.subjects)();
        subjects.retain(|table| table.is_owned_by_caller() && !table.is_temporary());
        subjects
    }

    /// Returns the current user's tables that were not checked in the last 23 hours. Returns none
    /// if `community_state.daily_check` is missing, as before ALTER EXTENSION UPDATE.
    pub fn due_subjects(&self) -> Vec<Table> {
        let mut subjects = self.own_subjects();
        if subjects.is_empty() {
            return subjects;
        }
        let read = || query::values(RECENT, &[self.name.into()]);
        let Some(recent) = state::as_owner_of(TABLE, read) else {
            return Vec::new();
        };
        let recent: HashSet<String> = HashSet::from_iter(recent);
        subjects.retain(|table| !recent.contains(&table.name.to_string()));
        subjects
    }

    pub fn store_finding(&self, table: &Table, finding: &impl Serialize) {
        let finding = JsonB(serde_json::json!(finding));
        let arguments = [
            self.name.into(),
            table.name.to_string().into(),
            finding.into(),
        ];
        state::as_owner_of(TABLE, || {
            query::execute(Uncached(STORE_FINDING), &arguments)
        });
    }

    /// Deletes the stored finding, so that the next `maintain()` checks the table again.
    pub fn delete_finding(&self, table: &Table) {
        let arguments = [self.name.into(), table.name.to_string().into()];
        state::as_owner_of(TABLE, || {
            query::execute(Uncached(DELETE_FINDING), &arguments)
        });
    }

    pub fn finding<T: DeserializeOwned>(&self, table: &Table) -> Option<T> {
        let arguments = [self.name.into(), table.name.to_string().into()];
        let stored = state::as_owner_of(TABLE, || {
            Snapshot::Latest.run(|| query::values::<JsonB>(FINDING, &arguments))
        });
        serde_json::from_value(stored?.pop()?.0).ok()
    }

    /// Returns the stored findings of the tables whose owner's privileges the current user has.
    pub fn findings<T: DeserializeOwned>(&self) -> Vec<(Table, T)> {
        let mut findings = Vec::new();
        for table in self.own_subjects() {
            if let Some(finding) = self.finding(&table) {
                findings.push((table, finding));
            }
        }
        findings
    }
}
