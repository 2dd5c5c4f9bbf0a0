//! Marks the create calls of a module's script. They give no advice, because the owner did not write them.

use std::cell::Cell;

backend_state! {
    static IS_RUNNING: Cell<bool> = const { Cell::new(false) };
}

/// A script runs until this is dropped.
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
