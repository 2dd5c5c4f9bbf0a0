//! Remembers the extension's superuser settings in `community_state.setting`, so that `status()`
//! can report those that a copy of the database has lost.
//!
//! `ALTER DATABASE … SET community_core.consent_gates` is omitted by `pg_restore` without
//! `--create`, and by CREATE DATABASE with a template. `pg_upgrade` and a standby keep it, but have
//! their own `postgresql.conf`. The rows of the table reach all these copies.
//!
//! Each row has the *origin* at which the setting was seen. A setting that is no longer set at its
//! origin was reset on purpose, and is forgotten. Anywhere else it is lost, and its row stays until
//! the setting has a value again.

use super::{has_table, restore};
use crate::pg::configuration::{self, ConfiguredSetting, SettingScope};
use crate::pg::query::{self, Uncached};

const TABLE: &str = "setting";

/// Returns the origins of this database's settings and of this server's. A standby has its
/// primary's system identifier and OIDs, so only the timeline, which a promotion changes, shows
/// that the configuration files are those of another server.
const ORIGINS: &str = "
SELECT origin, origin || '/' || CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END
FROM pg_control_system() AS cluster, pg_database d, concat(cluster.system_identifier, '/', d.oid) AS origin
WHERE d.datname = current_database()";

/// Stores the settings with the names $1, the origins $2 and the values $3. Deletes their rows of
/// other origins, and the rows of this database's origins $4 whose settings were reset. Unchanged
/// rows are not locked, so that `maintain()` does not wait for a running installation.
const REMEMBER: &str = "
WITH present AS (SELECT * FROM unnest($1, $2, $3) AS present (name, origin, value)),
     outdated AS (DELETE FROM community_state.setting
                  WHERE (name = ANY ($1) OR origin = ANY ($4)) AND (name, origin) NOT IN (SELECT name, origin FROM present))
INSERT INTO community_state.setting (name, origin, database_name, value)
SELECT name, origin, current_database()::text COLLATE \"default\", value FROM present
EXCEPT SELECT name, origin, database_name, value FROM community_state.setting
ON CONFLICT (name, origin) DO UPDATE SET database_name = excluded.database_name, value = excluded.value";

/// Returns the settings that were remembered at other origins than $2, and are not among $1. Only
/// the extension's own names count, because the database's owner can write the table, and a
/// superuser runs the statement.
const LOST: &str = "
SELECT DISTINCT ON (name) name, value, database_name,
       format('ALTER DATABASE %I SET %s = %L', current_database(), name, value)
FROM community_state.setting
WHERE name <> ALL ($1) AND origin <> ALL ($2)
  AND name IN (SELECT name FROM pg_settings WHERE starts_with(name, 'community_core.'))
ORDER BY name, origin";

/// A setting that the original database had, and that is not set in this copy of it.
pub struct LostSetting {
    pub name: String,
    pub value: String,
    pub original_database: String,
    /// The ALTER DATABASE that sets it again.
    pub statement: String,
}

#[derive(Default)]
struct Origins {
    of_database: String,
    of_server: String,
}

impl Origins {
    fn current() -> Origins {
        let mut found = query::rows(ORIGINS, &[], |row| Origins {
            of_database: row.required(1),
            of_server: row.required(2),
        });
        found.pop().unwrap_or_default()
    }

    fn of(&self, setting: &ConfiguredSetting) -> String {
        match setting.scope {
            SettingScope::Database => self.of_database.clone(),
            SettingScope::Server => self.of_server.clone(),
        }
    }

    fn both(self) -> Vec<String> {
        vec![self.of_database, self.of_server]
    }
}

/// Updates `community_state.setting`. Does nothing if the table is missing, as before ALTER
/// EXTENSION UPDATE, or while a restore is unfinished. Must run within `as_state_owner`.
pub fn remember() {
    if !has_table(TABLE) || restore::table_without_key().is_some() {
        return;
    }

    let here = Origins::current();
    let mut names = Vec::new();
    let mut origins = Vec::new();
    let mut values = Vec::new();
    for setting in configuration::superuser_settings() {
        origins.push(here.of(&setting));
        names.push(setting.name);
        values.push(setting.value);
    }

    let arguments = [
        names.into(),
        origins.into(),
        values.into(),
        here.both().into(),
    ];
    query::execute(Uncached(REMEMBER), &arguments);
}

/// Returns the remembered settings that this copy of the database lacks. Must run within
/// `as_state_owner`.
pub fn lost() -> Vec<LostSetting> {
    let present = configuration::superuser_settings().into_iter();
    let names: Vec<_> = present.map(|setting| setting.name).collect();
    let arguments = [names.into(), Origins::current().both().into()];
    query::rows(Uncached(LOST), &arguments, |row| LostSetting {
        name: row.required(1),
        value: row.required(2),
        original_database: row.required(3),
        statement: row.required(4),
    })
}
