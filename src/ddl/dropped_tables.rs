//! Handles DROP of a table that an attachment needs, such as a rollup's parent or an audit log.
//!
//! An attachment is one feature configured on one table, such as a rollup, stored as the JSON
//! argument of its triggers. All rollups of a child table share one attachment, and each is a
//! *part* of it. Other features have a single part.

use crate::attachment::feature::CascadeAction;
use crate::attachment::store::Attachment;
use crate::attachment::{check, partitions, trigger};
use crate::error::ddl as errors;
use crate::pg::catalog::{self, lookup, scan, side_table};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Removes the parts that need a table that DROP … CASCADE has dropped, and returns them. Returns
/// `None` if the feature instead chooses to stay, with its triggers enabled or disabled.
pub fn after_cascade(mut attachment: Attachment) -> Option<Vec<Attachment>> {
    match attachment.spec.on_cascade(&attachment.table) {
        CascadeAction::Detach => (),
        CascadeAction::Keep(effect) => {
            errors::cascaded(&format!("{}: {effect}", attachment.title()))
                .report(PgLogLevel::NOTICE);
            return None;
        }
        CascadeAction::Suspend => {
            partitions::disable(&attachment);
            let problem = &check::problems_without_warnings(&attachment, None)
                .pop()?
                .cause
                .to_string();
            errors::suspended(&attachment.title(), problem, &attachment.detach_call())
                .report(PgLogLevel::WARNING);
            return None;
        }
    }

    let mut parts = attachment.detachable_parts();
    let is_whole: Vec<_> = parts.iter().map(|part| part.missing() == 0).collect();
    let mut verdicts = is_whole.iter();
    parts.retain(|_| verdicts.next() == Some(&false));
    for part in &parts {
        errors::cascaded(&part.title()).report(PgLogLevel::NOTICE);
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

/// Allows DROP TABLE of an internal table such as `audit_log_seal`, by removing its dependency on
/// its main table, if neither has a trigger of the extension any more. `pg_restore --clean` needs
/// this, because it drops the triggers and then each table separately.
pub fn release_if_unused(side: Oid) {
    if let Some(table) = scan::owning_relation(side)
        && lookup::is_table(side)
        && lookup::owner(side)
            .is_some_and(|owner| catalog::has_privileges_of(catalog::current_user(), owner))
        && trigger::on(&[side, table]).is_empty()
    {
        side_table::release(side);
    }
}
