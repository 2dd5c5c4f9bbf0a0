//! Empties the bracket views of releases before 0.14.0 whose consent has changed its meaning.
//!
//! On a citext column, `answer IS DISTINCT FROM 'no'` was stored as a comparison of texts, so the view
//! includes the people who said `No`. A plain view runs no code of ours that could check this. So an
//! update or a restore adds `LIMIT 0`, which stays until the create call is repeated.

use crate::attachment::table::Table;
use crate::engines::benchmark::brackets::existing;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::comparisons;
use pgrx::pg_sys::Oid;

const CREATED: &str =
    "SELECT objid FROM pg_event_trigger_ddl_commands() WHERE classid = 'pg_class'::regclass";

const WITH_LIMIT: &str = "
SELECT format('CREATE OR REPLACE VIEW %s %s AS %s LIMIT 0', oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')',
              rtrim(pg_get_viewdef(oid), ';'))
FROM pg_class WHERE oid = $1 AND pg_has_role(relowner, 'USAGE')";

/// Runs in an update.
pub fn empty_misread_views() {
    existing::views(None).iter().for_each(empty);
}

/// Runs after each CREATE VIEW of a restore.
pub fn empty_restored_view() {
    for view in query::values::<Oid>(CREATED, &[]) {
        if existing::is_bracket_view(view) {
            empty(&Table::existing(view));
        }
    }
}

fn empty(view: &Table) {
    let is_misread = comparisons::in_view(view.oid).is_some_and(|one| one.has_lost_operator);
    if !is_misread || existing::is_emptied(view.oid) {
        return;
    }
    for statement in query::values::<String>(WITH_LIMIT, &[view.oid.into()]) {
        // The owner may have lost CREATE on the view's schema. That must not fail an update, and
        // `status()` still reports the view.
        let _ = attempt_unless_locked(|| as_owner(view.owner, || query::execute_ddl(&statement)));
    }
}
