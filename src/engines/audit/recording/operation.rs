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
    pub const ALL: [Operation; 4] = [
        Operation::Insert,
        Operation::Update,
        Operation::Delete,
        Operation::Truncate,
    ];

    /// Infers the operation from the images, for a log that does not record it.
    pub fn between<T>(old: Option<T>, new: Option<T>) -> Operation {
        match (old, new) {
            (None, Some(_)) => Operation::Insert,
            (Some(_), None) => Operation::Delete,
            _ => Operation::Update,
        }
    }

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
        Operation::ALL
            .into_iter()
            .find(|operation| operation.name() == name)
            .unwrap_or(Operation::Update)
    }
}
