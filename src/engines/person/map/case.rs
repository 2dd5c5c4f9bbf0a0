//! Decides which rows have their audit log entries erased when a person is deleted. Contains no
//! calls to PostgreSQL.
//!
//! A *link* is a column of the personal data map that references a person, directly
//! (`orders.user_id`) or through parent rows (`items.order_id`). An erasure cannot be undone, so
//! the less certain it is that a link identifies the row's owner, the less it erases.

use super::column_names::only_acts;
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

/// Classifies a link by its declaration, or else by its name and its table's foreign keys. The case
/// determines the [`ErasureScope`]: a lone `user_id` erases more than a `reviewer_id`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LinkCase {
    Declared(Declaration),
    /// The reverse of a column declared with `holds => 'owned'`. For `orders.address_id`, this link
    /// is `addresses.id`, and `orders` counts as its parent.
    OwnedRow(Declaration),
    /// The first primary key column, declared with `holds => 'nobody'`. The map then derives no
    /// links from the table's foreign keys.
    NobodysTable,
    /// The table's only foreign key to people, such as `orders.user_id`, or a person's id that is
    /// the table's primary key. The row is assumed to belong to that person.
    LoneKey,
    /// The table's only key to people, whose rows may be somebody else's, as those of
    /// `patients.physician_id` or of a non-cascading `created_by` are.
    DoubtedKey,
    /// The table's only key to people, which does not cascade and is named like `updated_by`.
    LoneActor,
    /// A key that does not cascade and is named like `updated_by`, in a table that has other keys
    /// to people, or has a different owner than the table of people.
    FurtherActor,
    /// One of a table's several keys to people, such as `sender_id` beside `recipient_id`. At most
    /// the entries of deleted rows are erased.
    OneOfSeveral,
    /// A key to a row that should not outlive the person, such as `items.order_id`. Its table has
    /// no key to people, other than keys like `updated_by`.
    Child,
    /// An undeclared key in a table that belongs to a different role than the table of people.
    /// Erasures skip it until it is declared.
    OtherOwner,
    /// A column that is not on the map, such as a `user_id` without a foreign key. It erases
    /// nothing, but `status()` asks about it and `verify_erasure` searches it.
    Unmapped,
}

impl LinkCase {
    /// Refines the case by the column's name: a `LoneKey` named `updated_by` becomes a `LoneActor`.
    /// The name is ignored if the column has ON DELETE CASCADE, or no foreign key.
    pub fn with_name(self, column: &str, on_delete: Option<KeyAction>) -> LinkCase {
        if matches!(on_delete, None | Some(KeyAction::Cascade)) {
            return self;
        }
        match self {
            Self::LoneKey if only_acts(column) => Self::LoneActor,
            Self::OneOfSeveral | Self::OtherOwner if only_acts(column) => Self::FurtherActor,
            _ => self,
        }
    }

    pub fn is_actor(self) -> bool {
        matches!(self, Self::LoneActor | Self::FurtherActor)
    }

    pub fn erasure_scope(self, key: KeyRules) -> ErasureScope {
        let is_reset = key.on_delete == Some(KeyAction::Reset);
        match self {
            Self::Declared(declaration) | Self::OwnedRow(declaration) => match declaration {
                Declaration::Exported => ErasureScope::All,
                Declaration::Unexported if is_reset => ErasureScope::Nothing,
                Declaration::Shared | Declaration::Unexported => ErasureScope::Deleted,
                Declaration::Kept => ErasureScope::Nothing,
            },
            Self::LoneKey if is_reset => ErasureScope::All,
            Self::LoneKey => ErasureScope::Named,
            Self::DoubtedKey => ErasureScope::Deleted,
            Self::LoneActor | Self::FurtherActor if is_reset || key.is_nullable => {
                ErasureScope::Nothing
            }
            Self::LoneActor | Self::FurtherActor => ErasureScope::Deleted,
            Self::OneOfSeveral | Self::Child | Self::OtherOwner if is_reset => {
                ErasureScope::Nothing
            }
            Self::OneOfSeveral | Self::Child | Self::OtherOwner => ErasureScope::Deleted,
            Self::NobodysTable | Self::Unmapped => ErasureScope::Nothing,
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

#[cfg(test)]
mod claims_of_cases {
    use super::Declaration::*;
    use super::ErasureScope::*;
    use super::KeyAction::*;
    use super::LinkCase::*;
    use super::*;

    /// Returns the column's erasure scope for four kinds of foreign key: ON DELETE CASCADE, NO
    /// ACTION with NOT NULL, NO ACTION on a nullable column, and SET NULL.
    fn taken(case: LinkCase, column: &str) -> [ErasureScope; 4] {
        let keys = [
            (Cascade, false),
            (Refuse, false),
            (Refuse, true),
            (Reset, true),
        ];
        keys.map(|(action, is_nullable)| {
            let on_delete = Some(action);
            case.with_name(column, on_delete).erasure_scope(KeyRules {
                on_delete,
                is_nullable,
            })
        })
    }

    #[test]
    fn each_column_takes_the_entries_that_the_manual_lists() {
        let of_deleted_rows = [Deleted, Deleted, Deleted, Nothing];
        for (case, column, expected) in [
            (LoneKey, "updated_by", [Named, Deleted, Nothing, Nothing]),
            (LoneKey, "reviewer_id", [Named, Deleted, Nothing, Nothing]),
            (OneOfSeveral, "editor", [Deleted, Deleted, Nothing, Nothing]),
            (OneOfSeveral, "recipient_id", of_deleted_rows),
            (OneOfSeveral, "created_by", of_deleted_rows),
            (DoubtedKey, "physician_id", [Deleted; 4]),
            (LoneKey, "user_id", [Named, Named, Named, All]),
            (Child, "post_id", of_deleted_rows),
            (Child, "reviewer_note_id", of_deleted_rows),
            (Unmapped, "user_id", [Nothing; 4]),
            (Declared(Exported), "updated_by", [All; 4]),
            (Declared(Unexported), "user_id", of_deleted_rows),
            (Declared(Shared), "user_id", [Deleted; 4]),
            (Declared(Kept), "user_id", [Nothing; 4]),
            (OwnedRow(Exported), "id", [All; 4]),
            (NobodysTable, "id", [Nothing; 4]),
        ] {
            assert_eq!(taken(case, column), expected, "{case:?} {column}");
        }
    }
}
