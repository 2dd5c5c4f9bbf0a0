//! Finds the extension's superuser settings that apply to every session of this database, because
//! ALTER DATABASE or the server's configuration sets them. A value of one role or session does not
//! count.

use crate::pg::query;
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use pgrx::pg_sys;

/// Returns the name and value of each such setting, and whether the database sets it.
///
/// `pg_db_role_setting` is read directly, because ALTER DATABASE affects only new sessions.
/// `pg_settings` shows the server's value unless the session has one that takes precedence. Only in
/// that case are the configuration files read. `ALTER ROLE ALL SET` counts as a server's setting.
const SUPERUSER_SETTINGS: &str = "
WITH own AS (
    SELECT name, setting, source FROM pg_settings WHERE starts_with(name, 'community_core.') AND context = 'superuser'
), overridden AS (
    SELECT name FROM own WHERE source NOT IN ('default', 'configuration file', 'command line')
), candidate (name, value, precedence, line) AS (
    SELECT lower(option_name), option_value, CASE setdatabase WHEN 0 THEN 2 ELSE 1 END, 0
    FROM pg_db_role_setting, pg_options_to_table(setconfig)
    WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
    UNION ALL
    SELECT name, setting, 3, 0 FROM own WHERE source IN ('configuration file', 'command line')
    UNION ALL
    SELECT lower(name), setting, 3, seqno FROM pg_file_settings
    WHERE EXISTS (TABLE overridden) AND lower(name) IN (TABLE overridden) AND error IS NULL
)
SELECT DISTINCT ON (name) name, value, precedence = 1 FROM candidate WHERE name IN (SELECT name FROM own)
ORDER BY name, precedence, line DESC";

pub enum SettingScope {
    Database,
    Server,
}

pub struct ConfiguredSetting {
    pub name: String,
    pub value: String,
    pub scope: SettingScope,
}

/// Acts as a superuser, to read `pg_file_settings`. It returns only the extension's own settings,
/// which every role can SHOW. The test is `a_copy_reports_each_setting_that_it_has_lost`.
pub fn superuser_settings() -> Vec<ConfiguredSetting> {
    let read = || {
        query::rows(SUPERUSER_SETTINGS, &[], |row| ConfiguredSetting {
            name: row.required(1),
            value: row.required(2),
            scope: if row.required(3) {
                SettingScope::Database
            } else {
                SettingScope::Server
            },
        })
    };
    RoleSwitch::restricted(pg_sys::BOOTSTRAP_SUPERUSERID.into())
        .with_settings(SAFE_PATH)
        .run(read)
}
