//! Removes engines whose tables were dropped.

use super::attachment::{Attachment, Engine, latest, text};
use super::{names, partitions};
use crate::pg::catalog::run;
use crate::pg::keeper::as_owner;
use crate::pg::lookup::{self, Name};
use crate::pg::side_table;
use pgrx::pg_sys::Oid;
use serde_json::json;

/// Removes the parts that lost a table by CASCADE, and returns them.
pub fn detach(mut attachment: Attachment) -> Vec<Attachment> {
    let (whole, broken): (Vec<_>, Vec<_>) = attachment
        .parts()
        .into_iter()
        .partition(|part| names::missing(part).is_empty());
    for part in &broken {
        pgrx::notice!("drop cascades to the {}", part.title());
        clean_up(part);
    }
    if whole.is_empty() {
        partitions::drop_triggers(&attachment);
    } else if attachment.engine == Engine::Counter {
        attachment.spec["counters"] = json!(Vec::from_iter(
            whole.iter().map(|part| &part.spec["counters"][0])
        ));
        partitions::write(&attachment);
    }
    broken
}

const UNCOMMENT: &str = "
SELECT format('COMMENT ON COLUMN %s.%I IS NULL', attrelid::regclass, attname) FROM pg_attribute
WHERE attrelid = $1 AND attname = $2::name AND col_description(attrelid, attnum) = $3";

/// Removes what a part has made beside its triggers.
pub fn clean_up(part: &Attachment) {
    let is_own = |table: &Oid| lookup::owner(*table) == Some(part.owner);
    match part.engine {
        Engine::Choice => {
            if let Some(side) = side_table::find(part.table, text(&part.spec["side_tables"][0])) {
                as_owner(part.owner, || side.drop_table());
            }
        }
        Engine::Counter => {
            let counter = &part.spec["counters"][0];
            let parent = Name::parse(text(&counter["parent"]))
                .and_then(|name| name.find())
                .filter(is_own);
            let arguments = [
                parent.into(),
                text(&counter["column"]).into(),
                crate::engines::counter::spec::COUNTER_COMMENT.into(),
            ];
            for statement in latest::<String>(UNCOMMENT, &arguments) {
                as_owner(part.owner, || run(&statement));
            }
        }
        _ => (),
    }
}

/// Checks whether $1 is a side table of the caller's whose table has no triggers of the extension.
const IS_UNUSED: &str = "
SELECT true FROM pg_depend d JOIN pg_class c ON c.oid = d.objid
WHERE (d.classid, d.objid, d.objsubid, d.refclassid, d.deptype) = ('pg_class'::regclass, $1, 0, 'pg_class'::regclass, 'i')
  AND c.relkind = 'r' AND pg_has_role(c.relowner, 'USAGE')
  AND NOT EXISTS (SELECT FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
                  WHERE t.tgrelid IN ($1, d.refobjid) AND f.pronamespace = to_regnamespace('community_core'))";

/// Lets a side table be dropped alone once its engine is gone. `pg_restore --clean` drops triggers, then each table.
pub fn release_if_unused(table: Oid) {
    if !latest::<bool>(IS_UNUSED, &[table.into()]).is_empty() {
        side_table::release(table);
    }
}
