//! Chooses the collation under which a rollup compares its keys. As in a foreign key, it is that of
//! the referenced column: if `tags.name` ignores case, the link `spam` belongs to the tag `Spam`.
//! That column is in the parent table if tags count their links, and in the child table if links
//! copy a value from their tag.

use super::spec::Rollup;
use crate::pg::catalog::operators::collate;
use crate::pg::catalog::{Column, columns, constraints};
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;

/// Returns the COLLATE clauses for a key column of the parent and of the child. At least one is
/// empty.
pub fn clauses(parent: &Column, child: &Column, is_copy: bool) -> (String, String) {
    if parent.collation == child.collation {
        (String::new(), String::new())
    } else if is_copy && disagree(parent, child) {
        (collate(child.collation), String::new())
    } else {
        // If both collations give the same result, a copy uses the parent's too, so that the index
        // on the links can find those of a changed tag.
        (String::new(), collate(parent.collation))
    }
}

/// Checks whether two strings can be equal under one column's collation, and not under the other's.
fn disagree(a: &Column, b: &Column) -> bool {
    let sql = "SELECT NOT collisdeterministic FROM pg_collation WHERE oid IN ($1, $2)";
    a.collation != b.collation
        && Snapshot::Latest.run(|| query::is_true(sql, &[a.collation.into(), b.collation.into()]))
}

/// Checks whether the parent's key has a foreign key to the child that compares it differently.
/// Even a unique column can then contain `spam` and `SPAM`, which both reference the tag `Spam`.
pub fn references_by_other_collation(rollup: &Rollup, child: Oid, parent: Oid) -> bool {
    let differs = |(of_child, of_parent): &(String, String)| {
        let both = columns::named(child, of_child).zip(columns::named(parent, of_parent));
        both.is_some_and(|(a, b)| disagree(&a, &b))
    };
    rollup.key.iter().any(differs)
        && constraints::foreign_keys(parent).iter().any(|key| {
            let mut pairs = key.referenced_names().into_iter().zip(key.column_names());
            key.referenced == child && pairs.all(|pair| rollup.key.contains(&pair))
        })
}
