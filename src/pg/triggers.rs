//! Reads and creates the triggers of a table. It reads them from the relation cache, which also has triggers that were
//! committed after the snapshot of a REPEATABLE READ transaction.

use crate::pg::catalog::{self, run};
use pgrx::{PgRelation, pg_sys};
use std::ffi::{CStr, c_char};

pub struct Trigger {
    pub name: String,
    pub arguments: Vec<String>,
}

pub fn triggers(table: &PgRelation) -> Vec<Trigger> {
    // SAFETY: the relation is open; a table without triggers has no descriptor.
    let triggers = unsafe {
        match (*table.as_ptr()).trigdesc.as_ref() {
            Some(all) => std::slice::from_raw_parts(all.triggers, all.numtriggers as usize),
            None => &[],
        }
    };
    let text = |text: *const c_char| {
        // SAFETY: names and arguments are NUL-terminated.
        let text = unsafe { CStr::from_ptr(text) };
        text.to_string_lossy().into_owned()
    };
    let one = |trigger: &pg_sys::Trigger| Trigger {
        name: text(trigger.tgname),
        // SAFETY: there are as many arguments as the trigger says.
        arguments: (0..trigger.tgnargs as usize)
            .map(|i| text(unsafe { *trigger.tgargs.add(i) }))
            .collect(),
    };
    triggers.iter().map(one).collect()
}

/// Creates the triggers by which an engine sees all rows that a statement writes, as `old_rows` and `new_rows`. Their names
/// are that of the function and the event.
pub fn create_statement_triggers(table: &str, function: &str, argument: &str) {
    let (old, new) = ("OLD TABLE AS old_rows", "NEW TABLE AS new_rows");
    for (event, rows) in [
        ("insert", format!("REFERENCING {new}")),
        ("update", format!("REFERENCING {old} {new}")),
        ("delete", format!("REFERENCING {old}")),
        ("truncate", String::new()),
    ] {
        run(&format!(
            "CREATE OR REPLACE TRIGGER {function}_{event} AFTER {event} ON {table} {rows} \
             FOR EACH STATEMENT EXECUTE FUNCTION community_core.{function}({argument})"
        ));
    }
}

/// Drops the triggers with this function of the extension from a table of the caller's. Returns whether there were any.
pub fn drop_triggers(table: pg_sys::Oid, function: &str) -> bool {
    catalog::require_owner(&catalog::open(table));
    let drops = "SELECT format('DROP TRIGGER %I ON %s', t.tgname, t.tgrelid::regclass) FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid
                 WHERE t.tgrelid = $1 AND f.proname = $2 AND f.pronamespace = to_regnamespace('community_core')";
    let drops = catalog::values::<String>(drops, &[table.into(), function.into()]);
    drops.iter().for_each(|statement| run(statement));
    !drops.is_empty()
}
