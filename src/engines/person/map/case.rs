//! Decides which entries a person's erasure takes through one column. Contains no calls to PostgreSQL.
//!
//! An erasure cannot be undone. So the less a case knows about the rows, the fewer entries it takes.

use super::column_names::{is_creator, only_acts};
use crate::pg::catalog::constraints::KeyAction;
use serde::{Deserialize, Serialize};

/// The rows of a link whose entries an erasure takes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ErasureScope {
    Nothing,
    Deleted,
    /// Deleted rows, and live ones that still name the person.
    Named,
    /// Also live rows that named the person last.
    All,
}

/// The owner's statement on the rows of a declared column.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Declaration {
    Exported,
    Unexported,
    /// The entry has `stays`, or its column leads to no person.
    Kept,
}

/// The reason why a column is a link.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LinkCase {
    Declared(Declaration),
    /// The other end of an `owned` entry. Its parent is the table that has the foreign key.
    OwnedRow(Declaration),
    /// The primary key of a table that is declared to have nobody's rows.
    NobodysTable,
    /// The table's only key to people.
    LoneKey,
    /// The table's only key to people, which does not cascade and is named like `created_by`.
    LoneCreator,
    /// The table's only key to people, which does not cascade and is named like `updated_by`.
    LoneActor,
    /// Such a key beside other keys to people, or in a table of another owner.
    FurtherActor,
    /// Any other of several keys to people.
    OneOfSeveral,
    /// A key to a row that goes with the person, in a table that names people only by acting keys.
    Child,
    /// A key in a table that has another owner than the people.
    OtherOwner,
    /// A column that is not on the map, such as one that is only named like a key. Questions and verification read it.
    Unmapped,
}

impl LinkCase {
    /// Narrows the case that the foreign keys give by the column's name. A cascade counts more than any name.
    pub fn with_name(self, column: &str, on_delete: Option<KeyAction>) -> LinkCase {
        if matches!(on_delete, None | Some(KeyAction::Cascade)) {
            return self;
        }
        match self {
            Self::LoneKey if only_acts(column) => Self::LoneActor,
            Self::LoneKey if is_creator(column) => Self::LoneCreator,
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
                Declaration::Unexported => ErasureScope::Deleted,
                Declaration::Kept => ErasureScope::Nothing,
            },
            Self::LoneKey if is_reset => ErasureScope::All,
            Self::LoneKey => ErasureScope::Named,
            Self::LoneCreator => ErasureScope::Deleted,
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

/// The constraints that say whether a row can outlive its person.
pub struct KeyRules {
    /// The effect of the column's foreign key, if it has one.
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

    /// Returns the decisions under CASCADE, NO ACTION with NOT NULL, NO ACTION without it, and SET NULL.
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
            (LoneKey, "created_by", [Named, Deleted, Deleted, Deleted]),
            (LoneKey, "user_id", [Named, Named, Named, All]),
            (Child, "post_id", of_deleted_rows),
            (Child, "reviewer_note_id", of_deleted_rows),
            (Unmapped, "user_id", [Nothing; 4]),
            (Declared(Exported), "updated_by", [All; 4]),
            (Declared(Unexported), "user_id", of_deleted_rows),
            (Declared(Kept), "user_id", [Nothing; 4]),
            (OwnedRow(Exported), "id", [All; 4]),
            (NobodysTable, "id", [Nothing; 4]),
        ] {
            assert_eq!(taken(case, column), expected, "{case:?} {column}");
        }
    }
}
