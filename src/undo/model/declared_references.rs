//! Finds the references that the owner has declared for the personal data map.
//!
//! After `declare_parent('lines', 'purchase_id', 'orders')`, a revert knows that `purchase_id`
//! references `orders`, which no rule about names could tell.

use crate::attachment::store;
use crate::engines::person::map::{self, link::Link};
use crate::engines::person::spec::{Entry, Holds};
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;
use std::collections::HashMap;

/// Reads the map at most once, and only for a table that has a declaration.
#[derive(Default)]
pub struct DeclaredReferences(OnceCell<Vec<Link>>);

impl DeclaredReferences {
    /// Returns the referenced table for each declared column of `table`. A declaration with a
    /// condition is omitted, because it holds only for some rows.
    pub fn of(&self, table: Oid) -> HashMap<String, Oid> {
        let mut parents = HashMap::new();
        if !store::has::<Entry>(table) {
            return parents;
        }

        let links = self.0.get_or_init(map::links).iter();
        for link in links.filter(|link| link.table.oid == table) {
            let is_reference = !link.is_default() && !link.is_owned() && !link.is_key_of_people();
            let parent = match (&link.parent, &link.people[..]) {
                (Some(parent), _) => parent.table,
                (None, [people]) if link.entry.holds == Holds::Person => *people,
                _ => continue,
            };
            if is_reference && link.entry.condition.is_none() {
                parents.insert(link.column.name.clone(), parent);
            }
        }
        parents
    }
}
