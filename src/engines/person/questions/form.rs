//! The wording of the questions that `doctor()` asks about the personal data map. A [`Form`] asks
//! one question about many columns. It prints one statement, which calls `declare_personal_data`
//! for each row of a VALUES list, such as `('public.letters', 'sender_id', NULL)`. The user
//! replaces each NULL with an answer.

use crate::pg::catalog::quote_literal;

#[derive(PartialEq)]
pub struct Form {
    pub heading: &'static str,
    pub explanation: &'static str,
    pub instruction: &'static str,
    /// The SQL arguments of `declare_personal_data` after the table and the column, such as
    /// `exported => own::bool`.
    arguments: &'static str,
    /// The name of the VALUES column that the user fills in. `None` if there is nothing to fill in,
    /// because running the statement confirms the only answer.
    answer: Option<&'static str>,
}

pub const OWNER: Form = Form {
    heading: "Whose rows are these?",
    explanation: "A user's own rows are exported, and erased from the log, with that user.",
    instruction: "replace NULL with true for the owner, or false for a user only mentioned",
    arguments: "exported => own::bool",
    answer: Some("own"),
};

/// Asks who owns the rows, for a key that references a person by a unique name, or through a table
/// such as `logins`. It does not contain the person's id, so it needs `holds => 'parent'`.
pub const INDIRECT_OWNER: Form = Form {
    arguments: "holds => 'parent', exported => own::bool",
    ..OWNER
};

pub const SECRET_TABLE: Form = Form {
    heading: "May users export these rows?",
    explanation: "The tables seem to contain secrets, such as sessions or tokens.",
    instruction: "replace NULL with true if no column is secret, or else with false",
    ..OWNER
};

pub const OWNER_OR_EDITOR: Form = Form {
    heading: "Do these users own the rows, or only edit them?",
    instruction: "replace NULL with true for the owner, or false for a user who only edited the row",
    arguments: "exported => own::bool, stays => NOT own::bool, \
                erasure => CASE WHEN NOT own::bool THEN 'The entries stay.' END",
    ..OWNER
};

pub const MENTION: Form = Form {
    heading: "Do these rows only mention a user?",
    explanation: "The rows are not part of that user's export.",
    instruction: "remove any column that identifies the owner of the row, and confirm",
    arguments: "exported => false",
    answer: None,
};

pub const EDITOR: Form = Form {
    heading: "Did these users only edit or review the rows?",
    explanation: "The rows are neither exported nor erased from the log with that user. \
                  If a user owns the rows, call declare_personal_data(table, column) instead.",
    arguments: "exported => false, stays => true, erasure => 'The entries stay.'",
    ..MENTION
};

pub const UNDECLARED_ID: Form = Form {
    heading: "Do these columns identify a user?",
    explanation: "Export and erasure ignore them until you answer.",
    instruction: "replace NULL with 'owner' if the row belongs to the user, with 'mention' if it only mentions the user, \
                  or with 'nobody'",
    arguments: "exported => answer = 'owner',\n    \
                holds => CASE WHEN answer IN ('owner', 'mention') THEN 'person' ELSE answer END",
    answer: Some("answer"),
};

pub const CHILD_OF_ANOTHER: Form = Form {
    heading: "Can these rows hold another user's data?",
    explanation: "Each refers to a row of another user, as an edit refers to a post.",
    instruction: "replace NULL with 'parent' to erase the history of deleted rows with that user too, \
                  or with 'nobody' to keep it",
    arguments: "holds => answer, exported => false",
    answer: Some("answer"),
};

pub const CHILD_OF_ACCOUNT: Form = Form {
    heading: "Do these rows belong to the user of their parent?",
    explanation: "Each refers to a row that belongs to an account.",
    instruction: "replace NULL with 'parent' to export and erase them with that account, or with 'nobody'",
    arguments: "holds => answer",
    answer: Some("answer"),
};

pub const SUBTYPE: Form = Form {
    heading: "Are these rows part of a user's row?",
    explanation: "Each shares its primary key with an exported row, but is not exported itself.",
    instruction: "replace NULL with true to export and erase them with that row, or else with false",
    ..INDIRECT_OWNER
};

pub const NOBODYS_TABLE: Form = Form {
    heading: "Are these tables free of personal data?",
    explanation: "No erasure reaches them, unless you link them to a user with declare_personal_data or declare_parent.",
    instruction: "remove any that hold such data, and confirm",
    arguments: "holds => 'nobody'",
    answer: None,
};

impl Form {
    /// Returns the statement for pairs of a table and a column. An answer that is still NULL
    /// declares nothing.
    pub fn statement(&self, columns: &[[String; 2]]) -> String {
        let call = format!(
            "SELECT community_core.declare_personal_data(t, c, {})",
            self.arguments
        );
        match self.answer {
            Some(answer) => format!(
                "{call}\n{} AS answers (t, c, {answer}) WHERE {answer} IS NOT NULL",
                from_values(columns, ", NULL")
            ),
            None => format!("{call}\n{} AS answers (t, c)", from_values(columns, "")),
        }
    }
}

/// Returns `FROM (VALUES …)` with one line for each pair of strings. `rest` is SQL to append within
/// each row, such as `, NULL`.
pub fn from_values(rows: &[[String; 2]], rest: &str) -> String {
    let line = |[first, second]: &[String; 2]| {
        format!(
            "    ({}, {}{rest})",
            quote_literal(first),
            quote_literal(second)
        )
    };
    let lines: Vec<_> = rows.iter().map(line).collect();
    format!("FROM (VALUES\n{}\n)", lines.join(",\n"))
}
