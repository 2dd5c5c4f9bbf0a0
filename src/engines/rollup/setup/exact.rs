//! Lets a module's installation or repair restore its rollups exactly as its script defines them,
//! even if the owner has since enabled `protect` or `at_commit`.

use std::cell::Cell;

backend_state! {
    static IS_ON: Cell<bool> = const { Cell::new(false) };
}

/// While this guard exists, `create_counter`, `create_sum` and `create_average` turn off `protect`
/// and `at_commit`, instead of inheriting them from the rollup that they replace.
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
