//! Corrects rollups after ATTACH or DETACH PARTITION, which fire no triggers. If `likes_2025` is
//! attached to the child table `likes`, only the `posts` that its rows reference are corrected.
//! Where that is impossible, the caller recounts the whole parent table.

use super::inspect;
use crate::attachment::table::Table;
use crate::attachment::{check, store};
use crate::engines::rollup::queries::changes::{self, Delta, PresentSets, row_names};
use crate::engines::rollup::queries::group::{ALL_DIGITS, Group};
use crate::engines::rollup::resolve::groups;
use crate::engines::rollup::spec::Rollups;
use crate::engines::rollup::write::levels;
use crate::engines::rollup::write::recount;
use crate::engines::rollup::write::{child_triggers, target};
use crate::pg::catalog::{lookup, open};
use crate::pg::context::with_settings;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Statement, snapshot};
use crate::pg::rollup_write::as_rollup_write;
use pgrx::pg_sys::Oid;

/// Returns a query for the rows of the partition that was attached or detached. Its LIMIT tells the
/// planner the exact row count.
///
/// Returns `None` if `moved` is not one partition with its subpartitions, or if we may not see all
/// its rows: it was dropped, has another owner, or the transaction uses REPEATABLE READ.
fn moved_rows_query(table: &Table, moved: &[Oid]) -> Option<String> {
    let is_top = |one: &&Oid| !lookup::ancestors(**one).iter().any(|up| moved.contains(up));
    let [top] = moved.iter().filter(is_top).collect::<Vec<_>>()[..] else {
        return None;
    };
    let top = Table::of(*top).filter(|top| top.owner == table.owner)?;
    if snapshot::is_repeatable_read() {
        return None;
    }

    let count = format!("SELECT count(*) FROM {}", top.name);
    let count = as_owner(table.owner, || query::values::<i64>(&count, &[])).pop()?;
    Some(format!("SELECT * FROM {} LIMIT {count}", top.name))
}

/// Applies the rows of a child table's partition as if they had been inserted (`is_added`) or
/// deleted. Returns false if all parents need a recount instead.
pub fn of_child(child: &Table, spec: &Rollups, moved: &[Oid], is_added: bool) -> bool {
    // Request a full recount if the table is its own parent, because the moved rows are then
    // parents too. Also do so if the migration has temporarily removed a table or column that a
    // rollup uses.
    let name = child.name.to_string();
    if spec.counters.iter().any(|one| one.parent == name) || !check::is_resolved(child.oid, spec) {
        return false;
    }
    let Some(rows) = moved_rows_query(child, moved) else {
        return false;
    };

    let name = &row_names(child.oid)[usize::from(is_added)];
    let sets = PresentSets {
        has_old: !is_added,
        has_new: is_added,
        has_new_parents: false,
    };
    let statement = |sql: String| {
        let sql = format!("WITH {name} AS NOT MATERIALIZED ({rows}) {sql}");
        Statement::new(sql, &[]).unpinned()
    };

    levels::flush(child.oid);
    as_owner(child.owner, || {
        let all = groups(spec, &open(child.oid));
        for same in all.chunk_by(|a, b| a.parent_oid == b.parent_oid) {
            let deltas: Vec<_> = same.iter().map(|group| Delta(group, sets)).collect();
            let lock = statement(changes::lock(&deltas));
            query::connect(|connection| target::lock_all(connection, &lock, 0, &same[0].parent));

            for delta in deltas {
                let sql = if delta.0.is_indexed {
                    delta.apply()
                } else {
                    delta.0.correct(&delta.parents())
                };
                let update = statement(sql).planned_under(delta.0.planner_settings());
                with_settings(&[ALL_DIGITS], || {
                    query::connect(|connection| {
                        as_rollup_write(|| delta.0.update_parents(connection, &update, &[]))
                    })
                });
            }
        }
    });
    true
}

/// Recounts the parents in an attached partition. Returns false if all parents need a recount.
pub fn of_parent(parent: &Table, added: &[Oid]) -> bool {
    // Request a full recount if this table is also a child table, as when `people` sums
    // `posts.like_count`. Correcting an attached post now would add the difference to a sum that
    // may not include that post yet.
    if store::has::<Rollups>(parent.oid) {
        return false;
    }

    let all = as_owner(parent.owner, || inspect::of_caller(Some(parent.oid)));
    if !all
        .iter()
        .all(|(child, spec)| check::is_resolved(child.oid, spec))
    {
        return false;
    }
    let Some(rows) = moved_rows_query(parent, added) else {
        return false;
    };

    for (child, spec) in all {
        child_triggers::before_recount(child.oid);
        as_owner(child.owner, || {
            for group in groups(&spec, &open(child.oid)) {
                recount_parents(&group, &rows);
            }
        });
    }
    true
}

fn recount_parents(group: &Group, rows: &str) {
    let is_it = group.is_new_parent();
    let is_new = format!("EXISTS (SELECT FROM ({rows}) AS n WHERE {is_it})");
    let can_lack_key = group.can_lack_key();
    let without_key = can_lack_key.then(|| group.lacks_key());
    for condition in [is_new].into_iter().chain(without_key) {
        query::connect(|connection| {
            as_rollup_write(|| recount::correct(connection, group, Some(&condition), None))
        });
    }
}
