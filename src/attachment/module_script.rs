//! Tracks whether the installer is running a module's SQL script. Calls such as `protect_columns()`
//! then omit their advisory messages, because the database's owner did not write those calls.

use std::cell::Cell;

backend_state! {
    static IS_RUNNING: Cell<bool> = const { Cell::new(false) };
}

/// Makes [`is_running`] return true until this guard is dropped. Holds the previous value.
pub struct RunningScript(bool);

impl RunningScript {
    pub fn start() -> RunningScript {
        RunningScript(IS_RUNNING.replace(true))
    }
}

impl Drop for RunningScript {
    fn drop(&mut self) {
        IS_RUNNING.set(self.0);
    }
}

pub fn is_running() -> bool {
    IS_RUNNING.get()
}
