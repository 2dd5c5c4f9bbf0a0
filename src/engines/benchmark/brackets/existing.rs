//! Finds the views that `create_bracket_view()` has created. They are marked by the name of a WITH
//! query, which survives every kind of dump, unlike a comment.

use crate::attachment::table::Table;
use crate::pg::catalog::{self, lookup, view_columns};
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
   OR ARRAY(SELECT refobjid FROM pg_depend d
            WHERE (d.classid, d.objid, d.refclassid) = (caller.classid, caller.objid, 'pg_class'::regclass)) && $1";

const IS_MARKED: &str = "
SELECT strpos(ev_action::text, ':ctename community_core_brackets ') > 0 FROM pg_rewrite WHERE ev_class = $1";

const HAS_LIMIT: &str =
    "SELECT strpos(ev_action::text, ':limitCount {') > 0 FROM pg_rewrite WHERE ev_class = $1";

const USES_RUST: &str = "
SELECT true FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = (r.tableoid, r.oid)
JOIN pg_proc f ON (f.tableoid, f.oid) = (refclassid, refobjid)
WHERE ev_class = $1 AND proname = 'bracket_statistics' AND pronamespace = 'community_core'::regnamespace";

/// Checks whether an update has added `LIMIT 0`, because the view's consent had changed its meaning.
pub fn is_emptied(view: Oid) -> bool {
    Snapshot::Latest.run(|| query::is_true(HAS_LIMIT, &[view.into()]))
}

/// Checks whether a release before 0.15.0 has created the view, which then contains its arithmetic.
pub fn has_former_arithmetic(view: Oid) -> bool {
    !Snapshot::Latest.run(|| query::is_true(USES_RUST, &[view.into()]))
}

pub fn is_bracket_view(relation: Oid) -> bool {
    lookup::is_view(relation)
        && Snapshot::Latest.run(|| query::is_true(IS_MARKED, &[relation.into()]))
}

/// Returns the table whose values a bracket view publishes, without locking it. The view may also
/// read `auth.users`, to exclude anonymous accounts.
pub fn table_of(view: Oid) -> Option<Table> {
    let accounts = catalog::find("auth", "users");
    let columns = view_columns::of(view).into_iter();
    let tables = columns
        .filter(|column| column.reader == view)
        .map(|column| column.relation);
    Table::of(tables.min_by_key(|table| Some(*table) == accounts)?)
}

/// Returns the bracket views that read one of the `tables`, or all bracket views for `None`.
pub fn views(tables: Option<&[Oid]>) -> Vec<Table> {
    let tables = tables.map(<[Oid]>::to_vec);
    let found = Snapshot::Latest.run(|| query::values(VIEWS, &[tables.into()]));
    found.into_iter().filter_map(Table::of).collect()
}
