//! The result of one step of a task.

pub enum TaskOutcome {
    Done,
    /// The step is committed, and the task gets another.
    HasMore,
    /// The task ended with an error or found faults.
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
