//! The result of one step, which is one transaction, of a task of `maintain()`.

pub enum TaskOutcome {
    Done,
    /// Work remains, so the task gets another step after this one is committed.
    HasMore,
    /// The task ended with an error, or a verification found wrong rows. `status()` reports the
    /// text.
    Problem(String),
}

impl TaskOutcome {
    pub fn faults(count: usize) -> TaskOutcome {
        TaskOutcome::Problem(format!("{count} faults"))
    }

    pub fn problem(&self) -> Option<&str> {
        match self {
            TaskOutcome::Problem(problem) => Some(problem),
            _ => None,
        }
    }
}
