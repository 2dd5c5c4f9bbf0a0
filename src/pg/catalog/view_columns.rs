//! Lists the columns that a view reads, directly or through other views.

use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::rewrite;
use pgrx::pg_sys::Oid;

const COLUMNS: &str = "
SELECT ARRAY[d.refobjid, d.refobjsubid::oid, r.ev_class]
FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid)
WHERE r.ev_class = ANY ($1) AND r.ev_type = '1' AND d.refobjsubid > 0";

pub struct ReadColumn {
    pub relation: Oid,
    pub number: i16,
    /// The view whose own definition names the column.
    pub reader: Oid,
}

pub fn of(view: Oid) -> Vec<ReadColumn> {
    let rows = Snapshot::Latest
        .run(|| query::values::<Vec<Oid>>(COLUMNS, &[rewrite::relations_of_view(view).into()]));
    let column = |row: Vec<Oid>| ReadColumn {
        relation: row[0],
        number: row[1].to_u32() as i16,
        reader: row[2],
    };
    rows.into_iter().map(column).collect()
}
