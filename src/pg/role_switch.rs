//! Runs code with another role's privileges, as PostgreSQL's own foreign key triggers run. Row
//! policies that are forced on the owner do not apply. The caller's role and settings come back
//! also after an ERROR.

use crate::pg::context::{self, SAFE_SEARCH_PATH, Setting, SettingsLevel};
use crate::pg::unguarded;
use crate::pg::unwinding::callbacks::Watch;
use pgrx::pg_sys::{self, Oid};

/// The settings for code that runs as an owner: `search_path = pg_catalog, pg_temp`.
pub const SAFE_PATH: &[Setting] = &[SAFE_SEARCH_PATH];

#[derive(Clone, Copy)]
#[must_use]
pub struct RoleSwitch<'a> {
    role: Oid,
    is_restricted: bool,
    /// `None` keeps all settings of the caller.
    settings: Option<&'a [Setting<'a>]>,
}

impl<'a> RoleSwitch<'a> {
    /// Switches to `role` in a security-restricted context. The work can then leave no setting or
    /// deferred trigger behind, which would later act with the caller's privileges. If the caller
    /// already is `role`, nothing is restricted.
    pub fn restricted(role: Oid) -> Self {
        RoleSwitch {
            role,
            is_restricted: true,
            settings: None,
        }
    }

    /// Switches to `role` as SECURITY DEFINER does, so the work may defer triggers. This is for
    /// triggers, whose caller has chosen to write the role's table.
    pub fn unrestricted(role: Oid) -> Self {
        RoleSwitch {
            role,
            is_restricted: false,
            settings: None,
        }
    }

    /// Applies the settings as [`context::with_settings`] does.
    pub fn with_settings(self, settings: &'a [Setting<'a>]) -> Self {
        RoleSwitch {
            settings: Some(settings),
            ..self
        }
    }

    pub fn run<T>(self, work: impl FnOnce() -> T) -> T {
        let _switched = self.enter();
        work()
    }

    #[inline(never)]
    fn enter(self) -> Switched {
        let (mut caller, mut caller_flags) = (pg_sys::InvalidOid, 0);
        // SAFETY: only copies two variables of this backend.
        unsafe { unguarded::GetUserIdAndSecContext(&mut caller, &mut caller_flags) };
        let restricts = self.is_restricted && caller != self.role;
        let mut switched = Switched {
            caller,
            caller_flags,
            settings: None,
            _restriction: restricts.then(|| SettingsLevel::open(false)),
            _watch: Watch::begin(),
        };

        let mut flags = pg_sys::SECURITY_LOCAL_USERID_CHANGE | pg_sys::SECURITY_NOFORCE_RLS;
        if restricts {
            flags |= pg_sys::SECURITY_RESTRICTED_OPERATION;
        }
        // SAFETY: only sets these two variables. `switched` puts them back on every way out.
        unsafe { unguarded::SetUserIdAndSecContext(self.role, caller_flags | flags as i32) };
        switched.settings = self.settings.and_then(context::apply);
        switched
    }
}

/// A switch in force, which ends when this is dropped.
struct Switched {
    caller: Oid,
    caller_flags: i32,
    settings: Option<SettingsLevel>,
    /// In a security-restricted context, reverts every SET of the work when it is dropped.
    _restriction: Option<SettingsLevel>,
    /// Hides the rows that PostgreSQL prints into errors with the privileges of the new role.
    _watch: Watch,
}

impl Drop for Switched {
    #[inline(never)]
    fn drop(&mut self) {
        self.settings = None;
        // SAFETY: the values were read by GetUserIdAndSecContext in this backend.
        unsafe { unguarded::SetUserIdAndSecContext(self.caller, self.caller_flags) }
    }
}
