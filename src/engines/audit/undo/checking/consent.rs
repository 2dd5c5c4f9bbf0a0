//! Refuses an undo or `restore_row` that would restore a person's consent to group statistics, or
//! their yes in a mutual choice. These features report who consents, before and after the writes.

use crate::attachment::store::Attachment;
use crate::engines::audit::reading::image::plain_text;
use crate::engines::audit::recording::operation::Operation;
use crate::engines::audit::undo::planning::target::UndoTarget;
use crate::engines::audit::undo::planning::write::{UndoWrite, by_table};
use crate::error::{self, undo as errors};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// Runs `work`, which makes the writes, and raises 55000 if a person consents afterwards who did
/// not before.
pub fn refusing_new_consents<T>(
    attachments: &[Attachment],
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    work: impl FnOnce() -> T,
) -> T {
    // Cache the column values, such as `user_id`, that select the people to check. The writes can
    // change or delete them, and the checks before and after must cover the same people.
    let known = RefCell::new(BTreeMap::new());
    let consents = || {
        let mut all = BTreeSet::new();
        for (index, own) in by_table(writes) {
            let target = &targets[index];
            let rows = |column: &str| {
                let mut known = known.borrow_mut();
                let entry = known.entry((index, column.to_owned()));
                entry
                    .or_insert_with(|| column_values(target, own, column))
                    .clone()
            };
            for one in attachments
                .iter()
                .filter(|one| target.relatives.contains(&one.table.oid))
            {
                let found = one.spec.consents(&one.table, &rows);
                all.extend(found.into_iter().map(|consent| (index, consent)));
            }
        }
        all
    };

    let before = consents();
    let result = work();
    if let Some((index, consent)) = consents().difference(&before).next() {
        error::raise(errors::consent(&targets[*index].name, &consent.action));
    }
    result
}

/// Returns the non-NULL values that `column` has in the rows before and after their writes. Returns
/// `None` if one is not known in advance, as in a generated column. The whole table is then
/// checked.
fn column_values(target: &UndoTarget, writes: &[UndoWrite], column: &str) -> Option<Vec<String>> {
    if target.columns.get(column)?.is_computed() {
        return None;
    }

    let mut values = BTreeSet::new();
    let mut live = Vec::new();
    for write in writes {
        match write.operation {
            Operation::Insert if !write.wanted.has(column) => return None,
            Operation::Insert => (),
            _ => live.push(&write.expected),
        }
        values.extend(write.wanted.get(column).map(str::to_owned));
    }

    target.each_image(&live, &[column.to_owned()], "", &mut |_, row| {
        values.extend(row.get(column).map(str::to_owned))
    });
    values.remove("null");
    Some(values.iter().map(|value| plain_text(value)).collect())
}
