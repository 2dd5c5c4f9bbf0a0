//! Lets the caller of `undo_changes` confirm a result that is otherwise refused, by passing an item
//! such as `check of 11 consents` or `check of tree public.pages` in the argument `skip`.
//! `revert_changes` needs the same confirmations, but spells them without `check of`.
//!
//! The last line of the refusal's DETAIL contains the item, after `Confirmation for undo_changes:`.
//! Conflicts use the prefix `Arguments for undo_changes:`. The prefixes must differ, because
//! programs retry with a conflict's arguments without asking the user.

use crate::attachment::literal::text_array;
use crate::engines::audit::table_name;
use crate::error;
use crate::pg::catalog::quote_literal;
use crate::undo::arguments::{UndoArguments, UndoRequest, UndoSelection};
use pgrx::pg_sys::{Oid, panic::ErrorReport};

pub struct Confirmation {
    pub subject: ConfirmedSubject,
    refusal: ErrorReport,
    /// The admin of older Django packages shows this as the label of a checkbox.
    pub explanation: String,
}

pub enum ConfirmedSubject {
    Consents(usize),
    Tree { table: Oid, name: String },
}

impl Confirmation {
    pub fn of_consents(count: usize, refusal: ErrorReport) -> Confirmation {
        Confirmation {
            subject: ConfirmedSubject::Consents(count),
            refusal,
            explanation: error::undo::restored_consents(count),
        }
    }

    pub fn of_tree(table: Oid, name: &str) -> Confirmation {
        Confirmation {
            subject: ConfirmedSubject::Tree {
                table,
                name: name.to_owned(),
            },
            refusal: error::undo::broken_tree(name),
            explanation: error::undo::tree_to_rebuild(name),
        }
    }

    /// Returns the item for the argument `skip` of `undo_changes`.
    fn item(&self) -> String {
        match &self.subject {
            ConfirmedSubject::Consents(count) => format!("check of {count} consents"),
            ConfirmedSubject::Tree { name, .. } => format!("check of tree {name}"),
        }
    }

    /// Returns the item for the argument `confirm` of `revert_changes`.
    pub fn revert_item(&self) -> String {
        match &self.subject {
            ConfirmedSubject::Consents(1) => "1 consent".to_owned(),
            ConfirmedSubject::Consents(count) => format!("{count} consents"),
            ConfirmedSubject::Tree { name, .. } => format!("tree {name}"),
        }
    }
}

/// Raises the refusal of the first `needed` confirmation that the caller has not passed. Its offer
/// omits the passed confirmations that are not needed, such as one with a wrong count.
pub fn require(needed: Vec<Confirmation>, request: &UndoRequest, arguments: &UndoArguments) {
    let passed = &arguments.confirmations;
    let mut skip = request.skip.to_vec();
    skip.retain(|item| !passed.contains(item) || needed.iter().any(|one| one.item() == *item));
    let Some(missing) = needed.into_iter().find(|one| !passed.contains(&one.item())) else {
        return;
    };
    skip.push(missing.item());

    let selection = match request.selection {
        UndoSelection::Entry(entry) | UndoSelection::Entries(entry) => {
            format!("entry => {}", quote_literal(entry))
        }
        UndoSelection::Context(context) => format!("context => {}", quote_literal(context)),
    };
    let hint = format!(
        "To confirm this, run: SELECT * FROM community_core.undo_changes({}, {selection}, keep_later => {}, skip => {});",
        quote_literal(&table_name(request.target)),
        text_array(request.keep_later),
        text_array(&skip),
    );
    let json = serde_json::json!({"keep_later": request.keep_later, "skip": skip});
    let detail = format!(
        "{}\nConfirmation for undo_changes: {json}",
        missing.explanation
    );
    error::raise(missing.refusal.set_detail(detail).set_hint(hint));
}
