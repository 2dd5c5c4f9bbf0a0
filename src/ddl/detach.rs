//! Handles attachments whose tables were dropped.

use crate::attachment::kind::Loss;
use crate::attachment::store::Attachment;
use crate::attachment::{check, partitions, trigger};
use crate::error::ddl as errors;
use crate::pg::catalog::latest;
use crate::pg::catalog::side_table;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Removes the parts that lost a table by CASCADE, and returns them. Returns `None` if the attachment stays.
pub fn after_loss(mut attachment: Attachment) -> Option<Vec<Attachment>> {
    match attachment.spec.on_loss(&attachment.table) {
        Loss::Detach => (),
        Loss::Keep(effect) => {
            pgrx::notice!("drop cascades to the {}: {effect}", attachment.title());
            return None;
        }
        Loss::Suspend => {
            partitions::disable(&attachment);
            let problem = &check::damage(&attachment, None).pop()?.text;
            errors::suspended(&attachment.title(), problem, &attachment.undo())
                .report(PgLogLevel::WARNING);
            return None;
        }
    }
    let mut parts = attachment.parts();
    let is_whole = Vec::from_iter(parts.iter().map(|part| part.missing() == 0));
    let mut verdicts = is_whole.iter();
    parts.retain(|_| verdicts.next() == Some(&false));
    for part in &parts {
        pgrx::notice!("drop cascades to the {}", part.title());
        part.spec.clean_up(&part.table);
    }
    if is_whole.contains(&true) {
        attachment.spec.keep_parts(&is_whole);
        partitions::write(&attachment);
    } else {
        partitions::drop_triggers(&attachment);
    }
    Some(parts)
}

/// Finds the table to which $1, a side table of the caller's, is bound.
const BOUND_TO: &str = "
SELECT d.refobjid FROM pg_depend d JOIN pg_class c ON c.oid = d.objid
WHERE (d.classid, d.objid, d.objsubid, d.refclassid, d.deptype) = ('pg_class'::regclass, $1, 0, 'pg_class'::regclass, 'i')
  AND c.relkind = 'r' AND pg_has_role(c.relowner, 'USAGE')";

/// Lets a side table be dropped alone once its engine is gone. `pg_restore --clean` drops triggers, then each table.
pub fn release_if_unused(side: Oid) {
    if let Some(table) = latest::<Oid>(BOUND_TO, &[side.into()]).pop()
        && trigger::on(&[side, table]).is_empty()
    {
        side_table::release(side);
    }
}
