//! Detects that an undo or `restore_row` has broken a tree that an ORM stores in a table.
//!
//! In a nested set, as of django-mptt, a page has the bounds `lft` and `rght`, which enclose those
//! of its descendants. If the page (4, 5) is deleted and another branch grows into these numbers,
//! restoring it violates no constraint, but moves it into that branch. With materialized paths, as
//! of treebeard, `00010002` is a child of `0001`, which counts its children in `numchild`.

use crate::error::undo as errors;
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::undo::model::column::INTEGERS;
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::findings::Warnings;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use pgrx::pg_sys::Oid;

/// The trees whose structure a call changes. The states between a request's transactions need not
/// be sound.
#[derive(Default)]
pub struct ChangedTrees(Vec<StoredTree>);

impl ChangedTrees {
    /// Remembers each tree that `plan` will change, and whether it is sound now. Call it before
    /// each transaction's writes.
    pub fn add(&mut self, plan: &UndoPlan) {
        for (index, writes) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            if self.0.iter().all(|tree| tree.table != target.table.oid) {
                self.0.extend(StoredTree::changed_by(target, writes));
            }
        }
    }

    /// Returns a confirmation for each tree that was sound before the call and is broken now, if
    /// another transaction has changed its structure or the call has left one of its rows unchanged
    /// (`has_staying_row`). Otherwise the undo has only restored a state that was already broken,
    /// as when it undoes a repair. The log is read last, because it is usually much larger than the
    /// tree.
    pub fn confirmations(
        &self,
        log: &LogActivity,
        warnings: &mut Warnings,
        has_staying_row: impl Fn(Oid) -> bool,
    ) -> Vec<Confirmation> {
        let mut needed = Vec::new();
        for tree in &self.0 {
            if !tree.was_broken(warnings) {
                continue;
            }
            let mut has_changed = has_staying_row(tree.table);
            log.each_change(
                tree.table,
                &tree.columns,
                None,
                log.since,
                &mut |entry, source| {
                    has_changed |= source == ChangeSource::Other && !log.is_cancelled(&entry)
                },
            );
            if has_changed {
                needed.push(Confirmation::Tree {
                    table: tree.table,
                    name: tree.name.clone(),
                });
            }
        }
        needed
    }
}

pub struct StoredTree {
    table: Oid,
    name: String,
    owner: Oid,
    /// The columns that store the structure.
    columns: Vec<String>,
    encoding: TreeEncoding,
    was_sound: bool,
}

enum TreeEncoding {
    /// Has the query for the fields of each [`NestedNode`], ordered by tree and left bound.
    NestedSet(String),
    Paths,
}

impl StoredTree {
    /// Recognizes a tree by its columns, and checks it. Call this before the `writes` run. Returns
    /// `None` for any other table, and if the writes leave the structure unchanged.
    pub fn changed_by(target: &UndoTarget, writes: &[UndoWrite]) -> Option<StoredTree> {
        let column = |name: &'static str| target.columns.contains_key(name).then_some(name);
        let right = column("rght").or(column("rgt"));
        let parent = column("parent_id");
        let tree = column("tree_id");
        let paths = ["path", "depth", "numchild"].map(column);

        let (columns, encoding) = if let Some(right) = right
            && column("lft").is_some()
            && parent.or(tree).or(column("depth")).is_some()
        {
            let mut levels = ["depth", "level"].into_iter().filter_map(column);
            let level = levels.find(|name| INTEGERS.contains(&target.columns[*name].base_type));
            let id = match &target.key[..] {
                [name] => Some(name.as_str()),
                _ => column("id"),
            };
            let links = match parent.and(id) {
                Some(id) => format!("{}::text, parent_id::text", quote_ident(id)),
                None => "NULL::text, NULL::text".to_owned(),
            };
            let sql = format!(
                "SELECT {}::text COLLATE \"C\", lft::int8, {right}::int8, {}::int8, {links} FROM {} ORDER BY 1, 2",
                tree.unwrap_or("NULL"),
                level.unwrap_or("NULL"),
                target.name
            );
            (
                vec![Some("lft"), Some(right), parent, tree, level],
                TreeEncoding::NestedSet(sql),
            )
        } else if !paths.contains(&None) {
            (paths.to_vec(), TreeEncoding::Paths)
        } else {
            return None;
        };

        let columns: Vec<_> = columns.into_iter().flatten().map(str::to_owned).collect();
        if !writes.iter().any(|write| write.changes(&columns)) {
            return None;
        }
        let mut tree = StoredTree {
            table: target.table.oid,
            name: target.name.clone(),
            owner: target.table.owner,
            columns,
            encoding,
            was_sound: false,
        };
        tree.was_sound = tree.is_sound()?;
        Some(tree)
    }

    /// Checks whether the tree was sound before the writes, and is not now. Warns if it is sound
    /// neither before nor after them, because any further damage then goes unnoticed.
    pub fn was_broken(&self, warnings: &mut Warnings) -> bool {
        if self.is_sound() == Some(true) {
            return false;
        }
        if !self.was_sound {
            warnings.add(errors::unchecked_tree(&self.name));
        }
        self.was_sound
    }

    /// Reads all committed nodes, also those hidden from the caller. Returns `None` if the query
    /// fails, because the columns only have a tree's names but other types.
    fn is_sound(&self) -> Option<bool> {
        let check = || match &self.encoding {
            TreeEncoding::NestedSet(sql) => has_sound_bounds(sql),
            TreeEncoding::Paths => has_sound_paths(&self.name),
        };
        attempt_unless_locked(|| as_owner(self.owner, || Snapshot::Latest.run(check))).ok()
    }
}

/// A field is `None` if the table lacks its column.
struct NestedNode {
    tree: Option<String>,
    left: i64,
    right: i64,
    level: Option<i64>,
    id: Option<String>,
    parent_id: Option<String>,
}

fn has_sound_bounds(sql: &String) -> bool {
    let mut is_sound = true;
    let mut ancestors = Vec::<NestedNode>::new();
    // Some libraries begin at level 0, and others at 1.
    let mut root_level = None;
    query::for_each(sql, &[], |row| {
        let node = NestedNode {
            tree: row.text(1),
            left: row.value(2),
            right: row.value(3),
            level: row.get(4),
            id: row.text(5),
            parent_id: row.text(6),
        };
        while ancestors
            .last()
            .is_some_and(|last| last.tree != node.tree || last.right < node.left)
        {
            ancestors.pop();
        }

        is_sound &= node.left < node.right;
        is_sound &= match ancestors.last() {
            Some(parent) => {
                parent.left < node.left
                    && node.right < parent.right
                    && node.parent_id == parent.id
                    && node.level == parent.level.map(|level| level.saturating_add(1))
            }
            None => {
                matches!(node.parent_id.as_deref(), None | Some("0"))
                    && node.level == *root_level.get_or_insert(node.level)
            }
        };
        ancestors.push(node);
    });
    is_sound
}

/// Each step of a path has the same length. The FULL JOIN gives a missing parent a NULL `numchild`.
fn has_sound_paths(table: &str) -> bool {
    let sql = format!(
        "SELECT count(*) = 0 FROM {table} node
         FULL JOIN (SELECT left(path, -length(path) / depth::int), count(*) FROM {table} WHERE depth > 1 GROUP BY 1)
                   children (path, total) ON children.path = node.path
         WHERE node.numchild IS DISTINCT FROM coalesce(children.total, 0)"
    );
    query::is_true(&sql, &[])
}
