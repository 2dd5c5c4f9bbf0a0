//! The result of one step of a task.

pub enum Outcome {
    Done,
    /// The step is committed, and the task gets another.
    HasMore,
    /// The task ended with an error or found faults.
    Problem(String),
}

impl Outcome {
    pub fn faults(count: usize) -> Outcome {
        Outcome::Problem(format!("{count} faults"))
    }

    pub fn problem(&self) -> Option<&str> {
        match self {
            Outcome::Problem(problem) => Some(problem),
            _ => None,
        }
    }
}
