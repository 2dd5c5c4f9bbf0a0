//! Describes an assumed key in the form that the checks of real foreign keys need.
//!
//! `comments.target_id` can reference posts and videos, while a foreign key has one parent table.
//! So a polymorphic reference becomes one key for each parent table that the revert needs.

use super::assumed_reference::{AssumedReference, ParentTable};
use super::packed_row::PackedRow;
use crate::engines::audit::image::plain_text;
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;
use std::collections::HashSet;
use std::rc::Rc;

/// The table and the primary key as text of each parent that another transaction has deleted since
/// the request began. All keys of a call share it, and the search for evidence fills it.
pub type DeletedParents = Rc<OnceCell<HashSet<(Oid, String)>>>;

#[derive(Clone)]
pub struct AssumedKey {
    pub reference: Rc<AssumedReference>,
    pub parent: Rc<ParentTable>,
    pub deleted: DeletedParents,
}

impl AssumedKey {
    /// Returns the primary key that a row references, if it is one of this key's parent table.
    pub fn parent_of<'a>(&self, value: impl Fn(&str) -> Option<&'a str>) -> Option<PackedRow> {
        let (table, key) = self.reference.parent(value)?;
        (table == self.parent.oid).then_some(key)
    }

    /// `key` has the single column of the parent table's primary key.
    pub fn is_parent_deleted(&self, key: &PackedRow) -> bool {
        let (Some(deleted), Some(id)) = (self.deleted.get(), key.get(&self.parent.key)) else {
            return false;
        };
        deleted.contains(&(self.parent.oid, plain_text(id)))
    }
}
