//! Describes a call of `revert_changes` or `undo_transaction`.
//!
//! An *entry* is a row of the audit log. Its *context* groups the transactions of a request.

use crate::attachment::literal::text_array;
use crate::engines::audit::table_name;
use crate::error::{self, undo as errors};
use crate::pg::catalog::quote_literal;
use pgrx::pg_sys::Oid;

/// The item of `confirm` that is needed if anything stays as it is.
pub const PARTIAL: &str = "partial";
/// Begins an item of `confirm` such as `inexact public.albums`.
pub const INEXACT: &str = "inexact ";
/// Begins an item of `confirm` such as `set null pages.updated_by_id`.
pub const SET_NULL: &str = "set null ";
/// Begins an item of `confirm` such as `skip jobs`.
pub const SKIP: &str = "skip ";

#[derive(Clone, Copy)]
pub enum UndoSelection<'a> {
    Entry(&'a str),
    /// An array of entries as text, such as `{7,8,12}`.
    Entries(&'a str),
    Context(&'a str),
}

impl<'a> UndoSelection<'a> {
    /// Raises 22023 unless the caller passed exactly one of the two arguments.
    pub fn of(entry: Option<&'a str>, context: Option<&'a str>) -> Self {
        match (entry, context) {
            (Some(list), None) if list.starts_with('{') => UndoSelection::Entries(list),
            (Some(entry), None) => UndoSelection::Entry(entry),
            (None, Some(context)) if !context.is_empty() => UndoSelection::Context(context),
            _ => error::raise(errors::entry_or_context()),
        }
    }
}

pub struct UndoRequest<'a> {
    /// The table that the request was about, or the audit log.
    pub target: Oid,
    pub selection: UndoSelection<'a>,
    pub confirm: &'a [String],
}

impl UndoRequest<'_> {
    /// Raises 22023 for an item of `confirm` that has none of the known forms.
    pub fn require_known_items(&self) {
        for item in self.confirm {
            let is_count = item.split_once(' ').is_some_and(|(count, noun)| {
                count.parse::<u64>().is_ok() && ["consent", "consents"].contains(&noun)
            });
            let prefixes = [INEXACT, SET_NULL, SKIP, "tree "];
            if !(item == PARTIAL || is_count || prefixes.iter().any(|one| item.starts_with(one))) {
                error::raise(errors::unknown_confirmation(item));
            }
        }
    }

    /// Returns the arguments with which `revert_changes` repeats this call, for a hint.
    pub fn as_arguments(&self) -> String {
        self.as_arguments_with(self.confirm)
    }

    pub fn as_arguments_with(&self, confirm: &[String]) -> String {
        let (name, value) = match self.selection {
            UndoSelection::Entry(entry) | UndoSelection::Entries(entry) => ("entry", entry),
            UndoSelection::Context(context) => ("context", context),
        };
        let target = quote_literal(&table_name(self.target));
        let mut arguments = format!("{target}, {name} => {}", quote_literal(value));
        if !confirm.is_empty() {
            arguments += &format!(", confirm => {}", text_array(confirm));
        }
        arguments
    }

    /// Returns the rest of each item of `confirm` that begins with `prefix`.
    pub fn items(&self, prefix: &'static str) -> impl Iterator<Item = &str> {
        let items = self.confirm.iter();
        items.filter_map(move |item| item.strip_prefix(prefix))
    }
}
