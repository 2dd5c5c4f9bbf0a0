//! The statements that a recording sees.

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    Insert,
    Update,
    Delete,
    Truncate,
}

impl Operation {
    pub const ON_ROWS: [Operation; 3] = [Operation::Insert, Operation::Update, Operation::Delete];

    /// Returns the word that entries have for it.
    pub fn name(self) -> &'static str {
        match self {
            Operation::Insert => "INSERT",
            Operation::Update => "UPDATE",
            Operation::Delete => "DELETE",
            Operation::Truncate => "TRUNCATE",
        }
    }

    /// Reads the word of an entry. An application that writes entries itself can have other words, which count as updates.
    pub fn parse(name: &str) -> Operation {
        let all = Operation::ON_ROWS.into_iter().chain([Operation::Truncate]);
        all.into_iter()
            .find(|operation| operation.name() == name)
            .unwrap_or(Operation::Update)
    }
}
