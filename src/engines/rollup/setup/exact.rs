//! Lets the repair of a module restore its counters as they are defined, without `protect` and `at_commit`.

use std::cell::Cell;

backend_state! {
    static IS_ON: Cell<bool> = const { Cell::new(false) };
}

/// While this lives, the released create calls keep nothing of the rollup that they replace.
pub struct ExactCalls {
    was_on: bool,
}

impl ExactCalls {
    pub fn begin() -> ExactCalls {
        let was_on = IS_ON.replace(true);
        ExactCalls { was_on }
    }

    pub fn are_on() -> bool {
        IS_ON.get()
    }
}

impl Drop for ExactCalls {
    fn drop(&mut self) {
        IS_ON.set(self.was_on);
    }
}
