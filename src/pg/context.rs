//! Runs code with other settings, and restores them afterwards, even after an error.

use crate::pg::unguarded;
use pgrx::pg_sys;
use std::ffi::{CStr, CString};
use std::mem::DropGuard;

/// The name of a setting, and a value for it.
pub type Setting<'a> = (&'a CStr, &'a str);

/// A nest level of the settings, which ends when this is dropped.
pub(super) struct SettingsLevel {
    number: i32,
    /// If true, a SET that runs within the level outlasts it. If false, it is reverted.
    keeps_changes: bool,
}

impl SettingsLevel {
    pub fn open(keeps_changes: bool) -> SettingsLevel {
        // SAFETY: `drop` closes the level on every way out.
        let number = unsafe { pg_sys::NewGUCNestLevel() };
        SettingsLevel {
            number,
            keeps_changes,
        }
    }
}

impl Drop for SettingsLevel {
    #[inline(never)]
    fn drop(&mut self) {
        // SAFETY: `open` opened the level. After an ERROR the transaction's abort closes it again,
        // which is harmless.
        unsafe { pg_sys::AtEOXact_GUC(self.keeps_changes, self.number) }
    }
}

/// Returns `statement_timestamp()`, which is the same for all statements of one client message.
pub fn message_start() -> pg_sys::TimestampTz {
    // SAFETY: reads backend state.
    unsafe { pg_sys::GetCurrentStatementStartTimestamp() }
}

/// The settings that change how PostgreSQL reads and prints SQL, with their defaults.
const STANDARD_SQL: [(&CStr, &str); 4] = [
    (c"standard_conforming_strings", "on"),
    (c"quote_all_identifiers", "off"),
    (c"array_nulls", "on"),
    (c"transform_null_equals", "off"),
];

fn is_standard_sql() -> bool {
    // SAFETY: reads the variables of these settings, which costs less than to look them up.
    unsafe {
        // From PostgreSQL 19 on, this setting is always on, and has no variable.
        #[cfg(not(feature = "pg19"))]
        if !pg_sys::standard_conforming_strings {
            return false;
        }
        !pg_sys::quote_all_identifiers && pg_sys::Array_nulls && !pg_sys::Transform_null_equals
    }
}

/// Runs `work` with `settings`, as a function with SET clauses does. Also resets the settings of
/// [`STANDARD_SQL`], such as `standard_conforming_strings`, so that stored SQL means the same in
/// every session.
pub fn with_settings<T>(settings: &[Setting], work: impl FnOnce() -> T) -> T {
    let _level = apply(settings);
    work()
}

/// Applies the settings of [`with_settings`] until the result is dropped.
#[inline(never)]
pub(super) fn apply(settings: &[Setting]) -> Option<SettingsLevel> {
    // Closing a level visits every setting on PostgreSQL 15, so one is opened only for a change.
    let mut level = None;
    let standard = if is_standard_sql() {
        &[][..]
    } else {
        &STANDARD_SQL
    };

    for (name, value) in standard.iter().chain(settings) {
        if is_known_to_be(name, value) {
            continue;
        }
        let value = CString::new(*value).unwrap_or_default();
        if *name != SAFE_SEARCH_PATH.0 && is_set_to(name, &value) {
            continue;
        }
        level.get_or_insert_with(|| SettingsLevel::open(true));
        set(name, &value, pg_sys::GucContext::PGC_USERSET);
    }
    level
}

/// Changes a setting until the innermost [`SettingsLevel`] is dropped.
fn set(name: &CStr, value: &CStr, rights: pg_sys::GucContext::Type) {
    let (source, action) = (
        pg_sys::GucSource::PGC_S_SESSION,
        pg_sys::GucAction::GUC_ACTION_SAVE,
    );
    // SAFETY: name and value are NUL-terminated and copied by set_config_option.
    unsafe {
        pg_sys::set_config_option(
            name.as_ptr(),
            value.as_ptr(),
            rights,
            source,
            action,
            true,
            0,
            false,
        )
    };
}

/// Runs deferred `work` with triggers enabled, even if the session has set
/// `session_replication_role = replica` since the write that requested it.
pub fn as_origin(work: impl FnOnce()) {
    // SAFETY: reads the variable of a setting.
    let is_replica = unsafe { pg_sys::SessionReplicationRole }
        == pg_sys::SESSION_REPLICATION_ROLE_REPLICA as i32;
    let _level = is_replica.then(|| SettingsLevel::open(true));
    if is_replica {
        set(
            c"session_replication_role",
            c"origin",
            pg_sys::GucContext::PGC_SUSET,
        );
    }
    work();
}

/// Checks whether a setting already has `value` by reading its C variable, which is cheaper than a
/// lookup by name. Covers the settings that every audited write needs, and returns false for
/// others. Debian and Docker spell UTC `Etc/UTC`.
fn is_known_to_be(name: &CStr, value: &str) -> bool {
    // SAFETY: reads backend state. The session has a search path and a time zone, whose texts are
    // NUL-terminated.
    unsafe {
        match (name.to_bytes(), value) {
            (b"DateStyle", "ISO, MDY") => {
                pg_sys::DateStyle == pg_sys::USE_ISO_DATES as i32
                    && pg_sys::DateOrder == pg_sys::DATEORDER_MDY as i32
            }
            (b"TimeZone", "UTC") => {
                let zone = unguarded::pg_get_timezone_name(pg_sys::session_timezone);
                [c"UTC", c"Etc/UTC"].contains(&CStr::from_ptr(zone))
            }
            (b"search_path", _) => {
                CStr::from_ptr(pg_sys::namespace_search_path).to_bytes() == value.as_bytes()
            }
            (b"extra_float_digits", "1") => pg_sys::extra_float_digits == 1,
            (b"client_encoding", "UTF8") => {
                unguarded::pg_get_client_encoding() == pg_sys::pg_enc::PG_UTF8 as i32
            }
            _ => false,
        }
    }
}

/// Checks whether the setting has this value already, which costs less than to set it.
fn is_set_to(name: &CStr, value: &CStr) -> bool {
    // SAFETY: GetConfigOption returns NULL for a setting that does not exist, or a NUL-terminated
    // string that stays valid until its next call or a change of the setting.
    unsafe {
        let current = pg_sys::GetConfigOption(name.as_ptr(), true, false);
        !current.is_null() && CStr::from_ptr(current) == value
    }
}

/// Runs `work` with the default values of the settings that change how SQL is read and printed.
pub fn with_standard_sql<T>(work: impl FnOnce() -> T) -> T {
    with_settings(&[], work)
}

/// Runs `work` with `enable_seqscan` off, and with the default settings for parsing SQL.
pub fn preferring_indexes<T>(work: impl FnOnce() -> T) -> T {
    // SAFETY: this is the variable of a setting without hooks.
    unsafe {
        with_variable(&raw mut pg_sys::enable_seqscan, false, || {
            with_standard_sql(work)
        })
    }
}

/// Runs `work` with another value in the variable of a setting, which costs far less than
/// [`with_settings`].
///
/// # Safety
/// `variable` is a static variable of PostgreSQL, from which no hook derives other state.
pub(in crate::pg) unsafe fn with_variable<V: Copy, T>(
    variable: *mut V,
    value: V,
    work: impl FnOnce() -> T,
) -> T {
    // SAFETY: the caller guarantees that `variable` is static, and that no hook depends on it.
    let before = unsafe { variable.replace(value) };
    // SAFETY: the variable gets back the value that it had.
    let _restore = DropGuard::new(before, |before| unsafe { *variable = before });
    work()
}

/// The search path for code that runs as an owner. It finds only PostgreSQL's own objects, and
/// after them the session's temporary tables and types.
pub const SAFE_SEARCH_PATH: (&CStr, &str) = (c"search_path", "pg_catalog, pg_temp");

/// Makes the planner read a page of rows from an index in order, even if it expects few rows.
pub const IN_INDEX_ORDER: &[Setting] = &[(c"enable_sort", "off")];

/// The planner setting for a join of two large sets, such as all posts and their likes. If the
/// planner expects a filter to pass one row, as after a bulk UPDATE of the filtered column, it would
/// otherwise compare each row of one side with each row of the other.
pub const NO_NESTED_LOOP: Setting = (c"enable_nestloop", "off");

/// Runs `work` so that CREATE makes ordinary objects and not members of the extension, also in a
/// script of the extension.
///
/// The modules' tables must not become members, so this is needed as long as CREATE EXTENSION
/// installs them. The test is `only_code_and_one_empty_table_are_members_of_the_extension`.
pub fn with_ordinary_objects<T>(work: impl FnOnce() -> T) -> T {
    // SAFETY: a plain flag of this backend.
    unsafe { with_variable(&raw mut pg_sys::creating_extension, false, work) }
}

/// Checks whether a script of CREATE EXTENSION or ALTER EXTENSION UPDATE is running.
pub fn is_extension_script() -> bool {
    // SAFETY: reads a plain flag of this backend.
    unsafe { pg_sys::creating_extension }
}
