//! Lists attachments with their problems, for `attachments()` and `status()`. An attachment is one
//! feature configured on one table, such as a rollup, stored as the JSON argument of its triggers.

use super::bypass;
use super::cause::Cause;
use super::check;
use super::feature::Engine;
use super::store::{self, Attachment, UnreadableTrigger};
use super::table::Table;
use super::trigger;
use crate::pg::catalog::quote_ident;

pub struct ListedAttachment {
    pub table: String,
    pub engine: &'static str,
    pub name: Option<String>,
    pub detach_call: String,
    pub causes: Vec<Cause>,
    /// `None` if the trigger's argument cannot be parsed.
    pub part: Option<Attachment>,
}

/// Lists the attachments of all tables whose owner's privileges the current user has. Each rollup
/// is listed separately.
pub fn all(engines: &[&'static Engine]) -> Vec<ListedAttachment> {
    let (found, unreadable) = store::group(engines, trigger::on(&trigger::tables()));
    let originals = found.iter().filter(|one| !one.is_partition_copy());
    of(
        originals.flat_map(Attachment::detachable_parts).collect(),
        unreadable,
    )
}

pub fn of(parts: Vec<Attachment>, unreadable: Vec<UnreadableTrigger>) -> Vec<ListedAttachment> {
    let parts = parts
        .into_iter()
        .filter(|part| part.table.is_owned_by_caller());
    let mut all: Vec<_> = parts
        .map(|part| ListedAttachment {
            table: part.table.name.to_string(),
            engine: part.engine.name,
            name: part.label(),
            detach_call: part.detach_call(),
            causes: causes(&part),
            part: Some(part),
        })
        .collect();
    all.extend(unreadable.into_iter().filter_map(invalid));

    all.sort_by_cached_key(|one| {
        (
            one.table.clone(),
            one.engine,
            one.name.clone(),
            one.detach_call.clone(),
        )
    });
    all
}

/// Returns the part's own problems or, if it has none but warnings, also the writes that bypass it.
/// The error of a broken feature has its own fix, which the advice on a bypass must not replace.
fn causes(part: &Attachment) -> Vec<Cause> {
    let mut causes = check::causes(part);
    if causes.iter().all(Cause::is_uncertain) {
        causes.extend(bypass::causes(part));
    }
    causes
}

fn invalid(found: UnreadableTrigger) -> Option<ListedAttachment> {
    let table = Table::of(found.trigger.table)
        .filter(Table::is_owned_by_caller)?
        .name;
    let name = found.trigger.name;
    Some(ListedAttachment {
        table: table.to_string(),
        engine: found.engine.name,
        detach_call: format!("DROP TRIGGER {} ON {table}", quote_ident(&name)),
        causes: vec![Cause::Other(format!(
            "trigger {name} has invalid arguments: {}",
            found.reason
        ))],
        name: Some(name),
        part: None,
    })
}
