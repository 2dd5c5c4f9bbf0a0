//! A *line* of the statement that `doctor()` prints, such as
//! `('public.letters', 'sender_id', NULL, 'or recipient_id')`, asks whether a table's rows are a
//! person's. An [`Offer`] is one column that such a line can propose.

use crate::attachment::table::Table;
use crate::engines::person::map::column_names::{is_target, refers_plainly_to};
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::pg::catalog::columns;
use pgrx::pg_sys::Oid;

#[derive(Clone, Copy, PartialEq)]
pub enum OfferKind {
    /// A key to people that is on the map by default, such as `letters.sender_id`.
    Party,
    /// A column that the map ignores until it is declared: a `user_id` without a foreign key, or
    /// with one to `auth.users`. It has no default to fall back on, so it gets its own line.
    Unmapped,
    /// A key to a row of this parent table, such as `media.post_id`.
    Child(Oid),
    /// A key from this table that references the row, as `posts.poll_id` does for `polls`.
    Referencing(Oid),
}

/// The order in which a line proposes the columns of its table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Preference {
    /// A key that is named after the table of people, such as `user_id`.
    PlainKey,
    OtherKey,
    /// A key to or from another table, which is this many lines away from the person.
    Related(usize),
    /// A key like `updated_by`.
    ActingKey,
    /// A key like `blocked_id`. The export would tell that person who has blocked them.
    TargetKey,
}

pub struct Offer {
    pub kind: OfferKind,
    pub table: Table,
    /// A column of `table`, except for [`OfferKind::Referencing`].
    pub column: ColumnRef,
    /// The number decides between columns of equal preference. The lowest is proposed.
    pub rank: (Preference, usize),
    pub note: String,
}

impl Offer {
    /// Offers a column that contains a person's id or name.
    pub fn of_key(link: &Link, kind: OfferKind, note: &str) -> Offer {
        let mut people = link.people.iter().filter_map(|people| Table::of(*people));
        let preference = if link.is_acting() {
            Preference::ActingKey
        } else if people.any(|one| refers_plainly_to(&link.column.name, &one.name.relation)) {
            Preference::PlainKey
        } else if is_target(&link.column.name) {
            Preference::TargetKey
        } else {
            Preference::OtherKey
        };

        let columns = columns::all(link.table.oid);
        let position = columns.iter().position(|one| one.name == link.column.name);
        Offer {
            kind,
            table: link.table.clone(),
            column: link.column.clone(),
            rank: (preference, position.unwrap_or_default()),
            note: note.to_owned(),
        }
    }

    /// Returns the argument `column_name` of `declare_rows`.
    pub fn column_name(&self) -> String {
        match Table::of(self.column.table) {
            Some(other) if other.oid != self.table.oid => {
                format!("{}.{}", other.name, self.column.name)
            }
            _ => self.column.name.clone(),
        }
    }

    /// Returns the table through which the column leads to a person, unless it does so directly.
    pub fn parent(&self) -> Option<Oid> {
        match self.kind {
            OfferKind::Party | OfferKind::Unmapped => None,
            OfferKind::Child(table) | OfferKind::Referencing(table) => Some(table),
        }
    }
}
