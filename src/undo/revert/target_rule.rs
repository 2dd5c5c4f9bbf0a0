//! Keeps a transaction or a whole request as it is, if none of its changes to the revert's
//! *target* can be reverted. The target is the table that the request was about.
//!
//! A transaction deletes a recording, and takes its id off a playlist. If the recording cannot be
//! restored, putting the id back would only damage the playlist. Where rows of the target were
//! inserted or deleted, only they count, because its updates are then mostly consequences, such as
//! the new positions of a deleted page's siblings.

use crate::undo::model::outcome::{ChangeWeight, UndoneRow};
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayReason, joined_causes};
use pgrx::pg_sys::Oid;

/// Returns the reason for keeping a transaction whole, if there is one. `rows` are those of its
/// rows that will not be written, and `plan` has the others. `target` is `None` for the log.
pub fn obstacle(target: Option<Oid>, rows: &[UndoneRow], plan: &UndoPlan) -> Option<Stay> {
    let target = target?;
    if !rows.iter().any(|row| row.table_id == target) {
        return None;
    }
    let writes = plan.writes.iter();
    let own = writes.filter(|write| plan.targets[write.table].table.oid == target);
    let written = own
        .map(|write| UndoneRow::written(plan, write).weight)
        .max();
    obstacle_among(target, rows, written)
}

/// Applies the rule to the result of a whole call. Returns true if it has marked all written `rows`
/// as staying, so that their writes must be rolled back.
pub fn keep_whole_call(target: Option<Oid>, rows: &mut [UndoneRow]) -> bool {
    let Some(stay) = target.and_then(|target| obstacle_among(target, rows, None)) else {
        return false;
    };
    for row in rows.iter_mut().filter(|row| row.is_written) {
        row.mark_staying(&stay);
    }
    true
}

/// `pending` is the greatest weight among the target's writes that are not in `rows` yet.
fn obstacle_among(target: Oid, rows: &[UndoneRow], pending: Option<ChangeWeight>) -> Option<Stay> {
    let own = rows.iter().filter(|row| row.table_id == target);
    let is_revertible =
        |row: &&UndoneRow| row.is_written || row.stays.iter().any(Stay::is_already_reverted);
    let revertible = own
        .clone()
        .filter(is_revertible)
        .map(|row| row.weight)
        .max();
    let greatest = own.clone().map(|row| row.weight).max()?;
    if greatest == ChangeWeight::Touch || revertible.max(pending) >= Some(greatest) {
        return None;
    }

    let stays = own
        .filter(|row| row.weight == greatest)
        .flat_map(|row| &row.stays);
    let causes = joined_causes(stays.map(|stay| &stay.causes));
    Some(Stay::sharing(StayReason::WithTransaction, causes))
}
