//! Finds the views that `create_bracket_view()` has created. They are marked by the name of a WITH
//! query, which survives every kind of dump, unlike a comment.

use crate::attachment::table::Table;
use crate::pg::query::{self, Snapshot};
use pgrx::pg_sys::Oid;

/// Starts from the callers of `is_anonymous_guest()`, to avoid reading the tree of every view.
const VIEWS: &str = "
WITH caller AS (
    SELECT classid, objid FROM pg_proc f JOIN pg_depend ON (refclassid, refobjid) = (f.tableoid, f.oid)
    WHERE proname = 'is_anonymous_guest' AND pronamespace = 'community_core'::regnamespace)
SELECT (SELECT ev_class FROM pg_rewrite WHERE (tableoid, oid) = (classid, objid)
        AND strpos(ev_action::text, ':ctename community_core_brackets ') > 0)
FROM caller WHERE $1 IS NULL
   OR (classid, objid) IN (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = ANY ($1))";

/// Returns the bracket views that read one of the `tables`, or all bracket views for `None`.
pub fn views(tables: Option<&[Oid]>) -> Vec<Table> {
    let tables = tables.map(<[Oid]>::to_vec);
    let found = Snapshot::Latest.run(|| query::values(VIEWS, &[tables.into()]));
    found.into_iter().filter_map(Table::of).collect()
}
