//! Collects the rows that must stay as they are, because a later change conflicts with their writes.

use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::{UndoRowId, UndoTarget};
use std::collections::HashMap;

/// Each row has the first reason that was found, with all causes of that kind.
#[derive(Default)]
pub struct Conflicts(HashMap<UndoRowId, (StayReason, Vec<StayCause>)>);

impl Conflicts {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn add(
        &mut self,
        target: &UndoTarget,
        row: &PackedRow,
        reason: StayReason,
        cause: Option<StayCause>,
    ) {
        let known = self.0.entry(target.id_of(row));
        let (first_reason, causes) = known.or_insert((reason, Vec::new()));
        if *first_reason == reason {
            causes.extend(cause);
        }
    }

    pub fn into_stays(self) -> HashMap<UndoRowId, Stay> {
        let rows = self.0.into_iter();
        rows.map(|(row, (reason, causes))| (row, Stay::sharing(reason, causes.into())))
            .collect()
    }
}
