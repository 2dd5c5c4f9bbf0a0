//! Decides which rows have their audit log entries erased when a person is deleted. Contains no
//! calls to PostgreSQL.
//!
//! An erasure cannot be undone, so only a stored answer erases the entries of a live row.

use crate::pg::catalog::constraints::KeyAction;
use serde::{Deserialize, Serialize};

/// Which of the rows that a link leads to have their log entries erased: from none, through only
/// the deleted ones, to live rows too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ErasureScope {
    Nothing,
    Deleted,
    /// Deleted rows, and live rows that still reference the person.
    Named,
    /// Every row, deleted or live, whose last non-NULL value references the person. This includes
    /// an order whose `user_id` was cleared by ON DELETE SET NULL.
    All,
}

/// What `declare_personal_data` said about a column's rows: `exported => true`,
/// `exported => false`, or that their log entries are retained.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Declaration {
    Exported,
    /// The answer `shared` of `declare_rows`: the rows are exported, but remain in use by other
    /// people, as a public post does.
    Shared,
    Unexported,
    /// Nothing is erased through the column: it was declared with `stays => true`,
    /// `holds => 'nobody'` or `holds => 'owned'`. The last erases the referenced rows through a
    /// separate link instead.
    Kept,
}

/// Says which answer a link has, which determines its [`ErasureScope`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LinkCase {
    Declared(Declaration),
    /// The reverse of a column declared with `holds => 'owned'`. For `orders.address_id`, this link
    /// is `addresses.id`, and `orders` counts as its parent.
    OwnedRow(Declaration),
    /// The first primary key column, declared with `holds => 'nobody'`. The map then derives no
    /// links from the table's foreign keys.
    NobodysTable,
    /// A foreign key such as `orders.user_id`, whose answer `declare_people` has stored.
    Plain,
    /// A foreign key without an answer. It exports nothing.
    Open,
    /// An undeclared key from a table of people to its own people, such as `users.inviter_id`. It
    /// needs no answer, because one person's row is never another's.
    WithinPeople,
    /// An undeclared key in a table that belongs to a different role than the table of people.
    OtherOwner,
    /// A column that is not on the map, such as a `user_id` without a foreign key. It erases
    /// nothing, but `status()` asks about it and `verify_erasure` searches it.
    Unmapped,
}

impl LinkCase {
    pub fn erasure_scope(self, key: KeyRules) -> ErasureScope {
        let is_reset = key.on_delete == Some(KeyAction::Reset);
        match self {
            Self::Declared(declaration) | Self::OwnedRow(declaration) => match declaration {
                Declaration::Exported => ErasureScope::All,
                Declaration::Unexported if is_reset => ErasureScope::Nothing,
                Declaration::Shared | Declaration::Unexported => ErasureScope::Deleted,
                Declaration::Kept => ErasureScope::Nothing,
            },
            Self::Plain => ErasureScope::Named,
            Self::Open if key.is_required() => ErasureScope::Deleted,
            Self::Open
            | Self::WithinPeople
            | Self::OtherOwner
            | Self::NobodysTable
            | Self::Unmapped => ErasureScope::Nothing,
        }
    }
}

/// The constraints of a link's column, which show whether its row can remain after the person is
/// deleted, as with ON DELETE SET NULL.
pub struct KeyRules {
    /// `None` if the column has no foreign key.
    pub on_delete: Option<KeyAction>,
    pub is_nullable: bool,
}

impl KeyRules {
    /// Checks whether the row must be deleted, or get another value, with the row that it references.
    fn is_required(&self) -> bool {
        match self.on_delete {
            Some(KeyAction::Cascade) => true,
            Some(KeyAction::Reset) => false,
            Some(KeyAction::Refuse) | None => !self.is_nullable,
        }
    }
}

#[cfg(test)]
mod claims_of_cases {
    use super::Declaration::*;
    use super::ErasureScope::*;
    use super::KeyAction::*;
    use super::LinkCase::*;
    use super::*;

    /// Returns the column's erasure scope for four kinds of foreign key: ON DELETE CASCADE, NO
    /// ACTION with NOT NULL, NO ACTION on a nullable column, and SET NULL.
    fn taken(case: LinkCase) -> [ErasureScope; 4] {
        let keys = [
            (Cascade, false),
            (Refuse, false),
            (Refuse, true),
            (Reset, true),
        ];
        keys.map(|(action, is_nullable)| {
            case.erasure_scope(KeyRules {
                on_delete: Some(action),
                is_nullable,
            })
        })
    }

    #[test]
    fn each_column_takes_the_entries_that_the_manual_lists() {
        for (case, expected) in [
            (Plain, [Named; 4]),
            (Open, [Deleted, Deleted, Nothing, Nothing]),
            (WithinPeople, [Nothing; 4]),
            (OtherOwner, [Nothing; 4]),
            (Unmapped, [Nothing; 4]),
            (Declared(Exported), [All; 4]),
            (Declared(Unexported), [Deleted, Deleted, Deleted, Nothing]),
            (Declared(Shared), [Deleted; 4]),
            (Declared(Kept), [Nothing; 4]),
            (OwnedRow(Exported), [All; 4]),
            (NobodysTable, [Nothing; 4]),
        ] {
            assert_eq!(taken(case), expected, "{case:?}");
        }
    }
}
