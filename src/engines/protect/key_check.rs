//! Adds an AFTER INSERT trigger to the tables on which a client's key could otherwise be stored.
//!
//! An INSERT keeps a protected `author_id` if the row conflicts on `(author_id, slug)`, so that an
//! upsert finds its row. A BEFORE INSERT trigger of the application can end that conflict, by
//! changing `slug` or deleting the stored row. Only an AFTER trigger sees that the row was inserted.
//!
//! Other tables are spared the cost of that trigger. A table that needs it and lacks it, as after a
//! later CREATE UNIQUE INDEX, refuses a conflicting key.

use super::spec::Protection;
use crate::attachment::feature::FeatureSpec;
use crate::attachment::store;
use crate::pg::catalog::alter::{self, TriggerCopy};
use crate::pg::catalog::{lookup, triggers};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;

pub const TRIGGER: &str = "_protect_keys";
/// The AFTER INSERT trigger for `initial` and `functions`. It checks the keys too.
pub const INITIAL_TRIGGER: &str = "_protect_initial";

/// Finds an immediate unique index on one of the tables $1 that uses one of the columns $2.
const HAS_KEY: &str = "
SELECT true FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attname::text = ANY ($2)
WHERE indrelid = ANY ($1) AND indisunique AND indimmediate
  AND (attnum = ANY (indkey) OR indexprs IS NOT NULL AND EXISTS (
       SELECT FROM pg_depend WHERE (classid, objid, refobjid, refobjsubid) = ('pg_class'::regclass, indexrelid, indrelid, attnum)))
LIMIT 1";

pub fn has_trigger(table: Oid) -> bool {
    triggers::on(&[table]).iter().any(|one| one.name == TRIGGER)
}

/// Checks whether an enabled AFTER INSERT trigger looks for kept keys.
pub fn is_active(table: Oid) -> bool {
    let all = triggers::on(&[table]);
    all.iter()
        .any(|one| one.is_enabled && [TRIGGER, INITIAL_TRIGGER].contains(&one.name.as_str()))
}

/// Adds [`TRIGGER`] if the table is protected and needs it.
pub fn add_trigger(table: Oid) {
    let Some(attachment) = store::attachments::<Protection>(table).pop() else {
        return;
    };
    let own = &attachment.triggers;
    let (Some(lists), Some(model)) = (
        attachment.typed::<Protection>(),
        own.iter().find(|one| !one.is_inherited),
    ) else {
        return;
    };
    if own.iter().any(|one| one.name == TRIGGER)
        || lists.triggers().iter().all(|one| one.name != TRIGGER)
    {
        return;
    }

    let family = [vec![table], lookup::partitions(table)].concat();
    if !triggers::may_fill_new_rows(&family) {
        return;
    }
    let ignored = [&lists.maintained[..], &lists.server].concat();
    let arguments = [family.into(), ignored.into()];
    if Snapshot::Latest.run(|| query::is_true(HAS_KEY, &arguments)) {
        with_settings(&[SAFE_SEARCH_PATH], || {
            alter::copy_trigger(model.oid, table, TriggerCopy::AfterEachInsert(TRIGGER))
        });
    }
}
