//! The kind of statement that an entry (a row of an audit log) records.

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

    /// Infers the operation from whether an entry has an old and a new row, for a log without an
    /// operation column. An entry with only a new row is an INSERT.
    pub fn between<T>(old: Option<T>, new: Option<T>) -> Operation {
        match (old, new) {
            (None, Some(_)) => Operation::Insert,
            (Some(_), None) => Operation::Delete,
            _ => Operation::Update,
        }
    }

    /// Returns the text that is stored in the log's operation column, such as `INSERT`.
    pub fn name(self) -> &'static str {
        match self {
            Operation::Insert => "INSERT",
            Operation::Update => "UPDATE",
            Operation::Delete => "DELETE",
            Operation::Truncate => "TRUNCATE",
        }
    }

    /// Parses the log's operation column. An application that inserts entries itself can use other
    /// words, such as `login`, which count as updates.
    pub fn parse(name: &str) -> Operation {
        Operation::ALL
            .into_iter()
            .find(|operation| operation.name() == name)
            .unwrap_or(Operation::Update)
    }
}
